# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans the routes of all robots through space and time (docs/design/traffic.md). Safety needs no
plan.

Planning shares the thread of Raft and the leases, so it runs in short rounds. A search that takes
too long is repeated in a greedier form, which may find a longer route, and is then put off to a
later round. Robots without a route come before better routes, so an overloaded leader makes robots
wait, but still sends its heartbeats. A robot that others wait for is granted less floor ahead, so
that more of its plan can still change.

Every robot builds the graph of spots and the roadmap on another thread, before it needs them. A
site change therefore holds up no command or stop, and a new leader lacks only the plans.

A robot whose goal is taken waits on a spot beside the lanes near that goal, and moves up when a
nearer spot becomes free. Waiting robots are served in the order of all queues. A robot that passes
its goal, or stays there for at most 5 s, lets the next follow at once. A robot that stays longer
may go before a distant one, if its work ends before that one arrives. Robots of one multi-robot
task stop beside each other. A robot with further tasks at the station where it stands goes on with
them, and each counts as an overtake. It steps back between two tasks if a waiting robot outranks
the next.

A robot that is expected to wait on lanes for more than 15 s, such as before a one-lane dead end,
waits beside them instead. It leaves its spot just in time to keep its turn. If those ahead of it
are later than planned, or no such spot keeps its turn, it still waits on a lane.

Imports only `core.floor`, and what that may import.
"""
