# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Buffers, validates and answers operators' requests, and makes the team's own.

May import `status`, `execution`, `leaderless`, `planning`, `peers` and `base`.
"""
