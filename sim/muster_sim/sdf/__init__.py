# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Worlds and robots as SDF, the format that Gazebo reads.

May import the descriptions in `bodies` and `walking`; no engine, and not the world.
"""
