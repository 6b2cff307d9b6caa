# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulator's ROS nodes, topics and services.

May import everything else of the simulator but `gazebo` and the commands.
"""
