# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The checks of I15 and I16. Each compares what the team says with the simulated truth.

They share no code with the router, the traffic controller or the monitor of progress. May import
`scenarios.virtual` and `simulation`.

A run fails in these cases:

- I15: a healthy robot has been idle, or behind one that cannot move, for 90 s, and has a free
  route to a waiting task.
- I16: a robot or a task states no cause after 35 s without progress. A new attempt is no progress;
  the first pick of a load is.
- I16: a stated cause has been false for 12 s.
- I16: a fact that an alert states is false, or, in a shift, the referee has no rule for it.
- I16: no alert names a robot that has been down or without radio for 50 s, unless it may still be
  crossing. One that a new leader has inherited counts.
- I16: a task stands for 150 s, and nothing that it waits for, directly or through others, gets on
  or is named by a true alert.
- I10: healthy robots have waited only for each other for 150 s, or an alert reports a jam.

For a team with `people`, a wait for a person is true if somebody is within 2.5 m of the robot or
its stops, or within 1 m of its route, beyond the separation. That time does not count towards I10,
and I15 expects no route past somebody who has stood for 20 s.

A person who stands still counts as an obstacle. A robot that has just moved, and restarts on its
start or on the map's origin, may be doubted until it is located. A statement may outlast its cause
by 20 s, or by 240 s for crates, people, doors and lifts, whose repair no robot sees. An alert
about a vehicle that was defective or stalled may last until it has driven again.

A vehicle's stated blocker must be near its route, the way to its tasks, or a lane within 8 m. If
none is stated, anything near its route, and any rule or pause in force, may excuse it.

The time limits on awards (I4) and on standing in traffic (I10) apply only while no fault or order
has been in force for 120 s.

The longer waits of a gap in the radio are allowed only for a cut-off robot that truly holds a
load, is near a pick-up, has worked on the spot, or is within 6 m of a marked area. Floor may be
closed only where a robot on a walk was truly cut off.
"""
