# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Generates sites and their rules, which put the safety of the floor to the test.

May import the rest of the simulation.
"""
