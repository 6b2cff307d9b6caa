# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The history of orders that the ledger keeps.

May import nothing of the ledger or the coordinator.
"""
