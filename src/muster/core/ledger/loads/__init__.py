# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table that says where each load is, and the rules that change it.

Imports only the ledger and the shared types of the core.
"""
