# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The replicated ledger of tasks and robots; what `muster.core.raft` agrees on.

May import `core.types` and `core.site`.
"""
