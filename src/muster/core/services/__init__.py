# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The optional features. Each has one package, whose `hooks` module joins it to the kernel.

A package's `types` are those that the ledger stores, the wire carries or the configuration holds.
They are always loaded, because every replica applies every entry. The rest of the core may import
only those, `interface` and `table`. A service may import the coordinator below `leader`.
"""
