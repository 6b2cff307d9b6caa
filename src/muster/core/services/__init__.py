# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The kernel's side of the optional features, which are in `muster.extensions`.

`interface` has the hooks. Each feature's `types` are those that the ledger stores, the wire
carries or the configuration holds. They are always loaded, because every replica applies every
entry. A feature's rules may import the coordinator below `leader`.
"""
