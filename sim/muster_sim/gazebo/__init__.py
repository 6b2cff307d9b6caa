# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gazebo through `ros_gz_bridge`, for installations without Gazebo's Python bindings.

A robot walks by its gait, which runs beside Gazebo, or else glides upright at the velocity that it
is told. Everything above the body is the same: coordinators, skills, topics.

Compared with PyBullet:

- Hands and the hoist hold by springs, so a load hangs about 1 cm lower.
- Up to 15 loads pass through each other, and cannot be stacked. Further ones may collide.
- PyBullet still draws the cameras' pictures, from Gazebo's poses.

May import the rest of the simulator but its commands.
"""
