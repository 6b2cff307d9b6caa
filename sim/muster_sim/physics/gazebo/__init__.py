# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gazebo Harmonic as the physics engine, stepped by muster through Gazebo's Python bindings.

May import `sdf` and the engine's interface. `server` runs in Gazebo's own Python, and may import
only the standard library and Gazebo.
"""
