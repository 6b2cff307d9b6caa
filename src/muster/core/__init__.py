# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All decisions of muster, without I/O: events and time go in, effects come out.

Imports nothing else of muster, and no clock, thread, file, socket or ROS.
"""
