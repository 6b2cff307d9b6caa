# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Body nodes for real humanoids: `python -m muster.ros.bodies`.

`node` speaks ROS, and `link` runs the maker's library in a process of its own, since that library
brings a DDS of its own that cannot share a process with that of ROS. `maker` is what the link
needs of a robot, and `unitree_g1` and `booster_t1` provide it.

May import `base`.
"""
