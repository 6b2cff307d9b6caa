# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ROS 2 nodes of a robot. They translate messages and drive the core.

May import all of muster but `cli` and `dashboard`. Inside: robot > coordinator | skills |
inference > faults > base.
"""
