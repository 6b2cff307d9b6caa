# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fits a user's robot to the simulator: drafts its model file, and measures how it walks.

May import the world and the simulator's parts; not `process` or `ros`.
"""
