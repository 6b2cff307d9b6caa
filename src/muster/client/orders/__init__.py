# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Order lists: reading them from CSV, Excel and JSON Lines, sending them, and exporting tasks.

May import the rest of `client`, and everything below it.
"""
