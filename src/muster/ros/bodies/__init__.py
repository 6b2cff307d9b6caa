# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Body nodes for real humanoids: `python -m muster.ros.bodies`.

`node` speaks ROS, and `link` runs the maker's library in a process of its own, since that library
brings a DDS of its own that cannot share a process with that of ROS. `maker` is what the link
needs of a robot, and `unitree_g1` and `booster_t1` provide it.

The G1 takes `SetVelocity` with a duration, and reports on `rt/odommodestate` and `rt/lf/bmsstate`.
It has fallen at a roll or pitch above 1 rad, and gets up through the states 1 (damping) and 702.
It sits in state 706, a balanced squat, and counts as sitting after 5 s in state 706, 2 or 1. It
rises through the states 1 and 706.

The T1 takes `MoveCommand`, and reports on `rt/odometer_state`, `rt/battery_state` and
`rt/fall_down`. It goes down by `LieDown`, and gets up by `GetUp`. It counts as sitting after 5 s
in damping, or if it reports a fall, which muster then does not pass on.

May import `base`.
"""
