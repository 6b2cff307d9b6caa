# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots with one load between them, as one body on the floor (docs/design/traffic.md).

Two robots lift a load only when they hold the floor between them. Idle robots make room for that,
and the pair waits for one that works there. If the first robot keeps the second from the far end,
as in a corridor, they swap ends.

The controller then plans one route for the pair, among the plans of all others. The follower walks
in the leader's track and the load is the straight line between them, so the leader swings out
before a door or a corner. The load keeps about 0.1 m from everything solid, whatever its height.
The route obeys the rules and the sizes of both robots. The leader slows down when the follower
lags, and keeps a zone until the follower has left it.

A pair walks forwards only. If it has no route, or a restriction keeps the follower off the floor
between the two, the other robot leads. If it still has none, the load is set down and the attempt
fails with `a door or a corner is too tight for it`. Bids and `muster check` do not foresee that.
Routes use the same spots as those of single robots, so a load may be refused where very careful
carriers could pass. While a skill steers round an obstacle, the load keeps clear of other robots.
Each carrier stops before the load would touch a wall, and the attempt then fails in the same way.
The follower waits for a person in its track, and does not walk round them.

Two robots lift a load only when they hold the floor between them. The controller plans one route
for both, on which the follower walks in the leader's track. A pair walks forwards only.

Imports only `core.floor`, and what that may import.
"""
