# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The monitor of progress: who makes none, who blocks whom, and what an operator can do about it
(invariants I15 and I16, docs/design/progress.md).

Several stages lie between a skill and `cmd_vel`. The one that stops the body gives the cause.

- The skill commands no walk: None, since it is working. After 30 s without progress, `skill`.
- `Navigator` or Nav2 holds back, a wall or a range sensor stops the body, or the skill reports an
  obstacle: `obstacle`.
- Zones, doors, lifts and areas: `zone`, `door`, `lift` or `area`.
- The held floor: `floor` or `leader`; `partner` under a shared load.
- The body was told to walk over 0.4 m, and has not moved 0.2 m in 3 s: `obstacle`.

A robot's own errands count like tasks: going home, docking, making room, leaving a zone and
setting a load down. Trying one again is no progress. Between its attempts, the robot names the
closed lane or the area that leaves no route, or else why the last attempt failed. It still steps
aside for others.

Imports only `core.floor`, `core.site`, `core.remedies`, `core.waits` and `core.types`.
"""
