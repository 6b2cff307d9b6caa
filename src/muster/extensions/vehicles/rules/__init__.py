# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Speaks for wheeled vehicles, which run no process of muster (docs/reference/vehicles.md).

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

A commanded vehicle reacts as follows.

- Its task is cancelled, changed or taken back: It gets `cancelOrder`, and keeps its load. The task
  moves only after the vehicle has stopped.
- It is paused: It gets `startPause`, and keeps its task and its floor.
- `muster estop`: Every member that reaches the broker sends `startPause` within 0.42 s, also
  without a leader. The release needs a leader, and also ends a pause that was begun at the
  vehicle.
- The site is evacuated: Unless it is charging, it finishes its base, and drives to an evacuation
  place, a parking place or its home.
- It has a fatal error, is in manual mode or is off its lanes: It gives its tasks back, except one
  whose load it carries or whose action is released.

Nothing here knows a wire format: `vda5050` translates to and from VDA 5050. May import what
any service may.
"""
