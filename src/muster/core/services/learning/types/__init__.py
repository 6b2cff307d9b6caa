# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What learning stores and sends, and how planners read it.

May import nothing of the ledger or the coordinator.
"""
