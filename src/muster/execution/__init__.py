# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a skill, the readings of its body and the authority of its robot to commands.

The ROS skills node, the deterministic simulation and the benchmarks all drive this code, which
does no I/O.

May import `runtime` and `core`.
"""
