# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team says, kept in MCAP files as ROS 2 tools know them, read back, and said again.

`muster record` records status, tasks, events, alerts, requests, diagnostics, loads, stations,
controls, schedules and waits. It also records all that the shipped layouts draw: the map, `/tf`
and the robots' descriptions. If no dashboard runs, the recorder draws the map itself.

Files are MCAP with the ROS message definitions. Each starts with the latest message of every
latched topic, so it can be read alone. Other tools need a file's index, which is missing if the
recorder was killed. The next recording in that folder restores it, as does `--mend`.

May import the rest of `dashboard` but `report`.
"""
