# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads and validates team, world, scenario and health files.

May import `faults`.
"""
