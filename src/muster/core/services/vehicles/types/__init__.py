# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The vehicles' configuration, messages and records, and what follows from them.

May import nothing of the ledger or the coordinator.
"""
