# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Buffers, validates and answers operators' requests, and makes the team's own.

A refusal is committed before it is answered. Only an invalid id or a request above 16 KiB is
refused without a record.

May import `status`, `execution`, `leaderless`, `planning`, `peers` and `base`.
"""
