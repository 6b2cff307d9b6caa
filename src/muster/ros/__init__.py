# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ROS 2 nodes of a robot. They translate messages and drive the core.

Waking Python for a message costs more than handling it. The coordinator and the skill server
therefore read a simulator's `/clock` only when they need the time, and an idle robot reads only
the newest odometry in each step.

Each of those nodes has a thread. A third fetches and serves the files of roll-outs, sites and
results. A fourth sends Raft's heartbeats for up to 1 s while the coordinator computes, and extends
no lease. Models run in a process of their own, `muster_inference`.

`muster up` and `ros2 launch` derive the same processes from the team file. `muster up` and `muster
demo` fork them from one process that has done their imports, which halves the start-up.

May import all of muster but `cli` and `dashboard`. Inside: robot > coordinator | skills |
inference > faults > base.
"""
