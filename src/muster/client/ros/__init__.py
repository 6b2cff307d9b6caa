# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The client's side of ROS: finds a team, follows its topics, and sends it requests.

May import `muster.ros`, and the client's errors and data types.
"""
