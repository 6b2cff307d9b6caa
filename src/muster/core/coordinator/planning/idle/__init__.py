# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets the team's leader prepare robots for expected work, under `idle: forecast`.

May import `planning`, `base` and `core.demand`.
"""
