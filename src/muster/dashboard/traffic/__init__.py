# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Throughput and waiting, measured in the same way for the live page and for reports.

A robot's waiting is counted under these causes.

- `aisle`: Waits for its turn at a dead end.
- `zone`, `door`, `lift`: Waits for a door or lift, or stands still in the queue for a zone or
  lift. A ride is not waiting.
- `dock`, `tool`: Stands still in the queue for one, with no running task.
- `partners`: Stands still until the others can start a joint task, or waits for its mate at a
  load.
- `blocked`: Waits for floor, or has a path and stands still.
- `other`: Has any other wait, except for a pause, an evacuation or a confirmation.

Standing still means moving less than 0.2 m and turning less than 0.5 rad for 3 s or more. Idle,
unfit and silent robots are not counted as waiting. The percentages of waiting are of working time:
the time that robots spent on a task or waiting. For a custom skill to count as `blocked`, report
its `path`.

Heat map squares are 0.5 m wide, and become larger if robots have waited in thousands of different
squares. The dashboard draws the 400 squares of each level with the longest waits.

Percentages are of working time, so idle, unfit and silent robots do not count. A custom skill
counts as `blocked` only if it reports its `path`.

May import `muster.core`, `muster.invariants` and `muster.runtime`; nothing of ROS.
"""
