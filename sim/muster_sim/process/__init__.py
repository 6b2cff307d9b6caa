# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the physics in a process of its own, at a set pace.

May import the world; not `ros`.
"""
