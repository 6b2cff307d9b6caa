# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The plans, orders and reports of roll-outs.

May import nothing of the ledger or the coordinator.
"""
