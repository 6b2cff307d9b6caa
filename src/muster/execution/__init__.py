# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a skill, the view of its body and the authority of its robot to a command, without I/O.

The ROS skills node, the deterministic simulation and the benchmarks all drive this code.

May import `runtime` and `core`.
"""
