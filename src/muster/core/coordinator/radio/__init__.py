# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Crossings of areas without radio, retreats, and the dead spots that robots find.

May import the coordinator's `machine` and all below it.
"""
