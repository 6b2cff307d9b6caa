# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The same worlds and teams for Gazebo: SDF, and what bridges its topics to ROS 2.

Gazebo has no walking policy for these humanoids, so their bodies glide upright, at the velocity
that they are told. Everything above the body is the same: coordinators, skills, topics.

May import the rest of the simulator but its commands.
"""
