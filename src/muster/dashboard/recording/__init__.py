# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team says, kept in MCAP files as ROS 2 tools know them, read back, and said again.

May import the rest of `dashboard` but `report`.
"""
