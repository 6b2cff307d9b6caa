# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs on ROS 2: model files between robots, and each robot's model status for operators.

May import `ros.base`, `ros.faults`, `runtime` and `core`.
"""
