# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hand-overs: a humanoid loads a parcel onto a vehicle, and another one unloads and delivers it.

`parts` makes three missions of one order, `meetings` holds the ledger's rules for them, and
`turns` keeps them from waiting for each other in a circle. May import what `core.ledger` may.

The three missions, their steps, and when they set out:

- `load`: `pick`, walk beside the place, `meet`, `drop`. With the vehicle.
- `carry`: Drive, `meet`, drive, `meet`. With the loader.
- `unload`: Walk beside the place, `meet`, `pick`, `drop`. When the vehicle is loaded.

The auction plans the first two to start together, and the third to follow the first. It gives the
loader the unloading too only as a last resort. An idle unloader walks ahead, so as to arrive with
the vehicle. At a `meet` step the ledger lets each go on when its partner has come or is done. A
humanoid serves a vehicle that waits for it before any other task.

When one of the three drops out:

- The loader or the unloader is lost, or its attempt fails: The vehicle waits. Another humanoid
  fetches the parcel from where it lies, or finds it on the deck.
- The vehicle fails before the loading has begun: Another vehicle comes, and the loader waits for
  it.
- The vehicle fails later: It keeps its mission, and does nothing else first. A humanoid that
  reaches over it stops and begins again.
- The site is evacuated: All three break off, and go to their meetings again afterwards.
- The vehicle is silent: It keeps its mission. Its partner waits for `patience_s`.
- A mission is cancelled, or fails for good: The others end in the same way, and the order's detail
  says where the parcel is. A humanoid sets it down.
- The parcel may then still be on the vehicle: The team pauses the vehicle. Take the parcel off,
  and run `muster resume --robot VEHICLE`.
"""
