# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client's connection to a simulated team, in process and in virtual time, without ROS.

May import the simulation, and those parts of the client that import no ROS.
"""
