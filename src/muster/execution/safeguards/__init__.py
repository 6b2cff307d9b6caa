# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that the executor applies under every skill: obstacles, drift and doubtful poses.

May import the values and the skill interface of `execution`, `runtime` and `core`.
"""
