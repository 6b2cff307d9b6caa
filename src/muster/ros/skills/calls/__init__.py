# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Skills that a ROS action or service performs, as the team file describes them.

`mapping`, `messages` and `answers` translate, `servers` and `goals` talk to the server, `skill`
steps an attempt, `watchdog` cancels goals when the robot's process cannot, and `host` joins them.

May import `base`.
"""
