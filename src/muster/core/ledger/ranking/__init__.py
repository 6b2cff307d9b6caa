# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which open task goes first: by its priority, its successors and its age.

May import the ledger's tasks and state, and `core.queues`.
"""
