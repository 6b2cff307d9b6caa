# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Wheeled vehicles that speak VDA 5050.

Each part says what it may import.
"""
