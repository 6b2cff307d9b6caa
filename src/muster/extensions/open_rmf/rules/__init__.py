# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Between the words of Open-RMF's task API and those of a team, as pure functions.

JSON comes in and requests to the team come out; tasks and robots come in and the states that RMF's
dashboards show come out. Nothing in here knows ROS or does I/O: `adapter` puts it on the topics
of RMF.

May import `core`.
"""
