# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides where a robot stands without work, and when it waits for a station.

May import the other modules of `execution`, `planning` and `base`.
"""
