# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Submits an order list, and prints what became of it.

May import the layers of `cli` below it; no command.
"""
