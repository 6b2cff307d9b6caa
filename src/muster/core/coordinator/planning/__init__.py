# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the ledger into allocation problems, and prices tasks.

May import `peers` and `base`.
"""
