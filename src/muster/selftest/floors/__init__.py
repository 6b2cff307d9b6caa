# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Generates sites, their rules and their vehicles, which put the safety of the floor to the test.

May import `simulation`.
"""
