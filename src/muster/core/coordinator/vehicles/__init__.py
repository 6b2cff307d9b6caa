# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Speaks for wheeled vehicles, which run no process of muster (docs/vehicles.md).

The leader decides, and publishes through its own connection to the broker. If it has none, it asks
another member to speak for it. In a team of several squads, only members that keep the whole
team's ledger can speak.

1. An edge is granted in the ledger, then the order's update is recorded there, and only then is it
  published.
2. The next update is recorded only after the vehicle has shown the last one. The ledger's newest
  update is thus either the vehicle's present one, whose repetition it ignores, or the next.
3. All ids come from the ledger. A new leader asks for the vehicle's state, and repeats the same
  message if that is missing.
4. In that case a copy from the former speaker may still be on its way. The new one waits 8 s
  before it sends anything later.

Rehearsals and simulations check the guarantee for vehicles (I14):

- Every order that is published is committed in the ledger, and a watched vehicle is sent nothing.
- No pick or drop of a task's step is done twice, and a task that is done has had its actions.
- A vehicle that is full with the load of an unfinished task picks for no other.
- A vehicle refuses no order. Refusals are only counted if the vehicle has restarted or was put in
  manual mode.
- Nobody is granted floor that a vehicle is on or has been released, and an exclusive task leaves a
  vehicle only after it has reported the end of its order. Only `muster floor clear` lifts these
  two.

May import the coordinator's `planning` and `base`.
"""
