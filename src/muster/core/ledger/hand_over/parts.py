# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The three missions that a `hand_over` order becomes.

The loader and the vehicle set out together. The unloader sets out when the vehicle is loaded, and
its mission stands for the order, since it is done exactly when the parcel has arrived.

The order becomes three missions, whose label `hand_over_part` is `load`, `carry` or `unload`. The
answer names the last, which is done only when the parcel has arrived. All three have its id as the
label `hand_over`.

Capabilities are asked of the two humanoids, and amounts such as `payload_kg` of all three. A hard
deadline binds only until the vehicle is loaded; after that the parcel is delivered even if it is
late. An order cannot be amended, apart from the priority and labels of each mission.

A meeting place needs a spot beside it that is clear of all lanes by both radii and 0.8 m, and is
refused without one.
"""

from __future__ import annotations

from typing import Annotated

import msgspec
from msgspec.structs import replace

from muster.core.missions import DROP, GO_TO, PICK
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.types import MEET, MISSION, Step, TaskSpec

SKILLS = (GO_TO, PICK, DROP)
"""What the team file must declare."""
STOPS = 'where the parcel lies, where the vehicle is loaded, where it is unloaded, and the goal'
PART = 'hand_over_part'
"""The label that says which mission a task is: `load`, `carry` or `unload`."""
MEETING_S = 8.0
"""[s] that a wait at a meeting is planned with."""
REACH, DECK = 'reach_m', 'on_vehicle_at'
"""Parameters that `pick` and `drop` get in a hand-over."""
MOST_REACH_M = 2.0
"""[m] from a humanoid to the centre of the vehicle that it loads or unloads."""

LOADER_MEETS = 2
UNLOADER_MEETS, DELIVERS = 1, 3
AWAITS_LOAD, AWAITS_UNLOAD = 1, 3
"""Indexes of steps. A humanoid walks beside the place in the step before its meeting, and reaches
over the vehicle in the step after it."""


class Options(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The parameters of an order."""

    parcel: str = ''
    """Empty: the one that lies at the first stop."""
    vehicle: str = ''
    """Empty: the auction chooses."""
    patience_s: Annotated[float, msgspec.Meta(gt=0, le=1e9)] = 600.0
    """[s] for which any of the three waits at a meeting before the order fails."""


def options_of(order: TaskSpec) -> Options:
    """Read an order's parameters. Raises what `UNREADABLE` lists."""
    return msgspec.json.decode(order.parameters or '{}', type=Options)


def parts_of(order: TaskSpec) -> tuple[TaskSpec, TaskSpec, TaskSpec]:
    """The missions of the loader, the vehicle and the unloader, not yet tied to each other.

    A hard deadline binds only the loader, so that it leaves no parcel on a vehicle.
    """
    source, load_at, unload_at, goal = ((stop,) for stop in order.stops)
    options = options_of(order)
    named = msgspec.json.encode({'parcel': options.parcel}).decode() if options.parcel else ''
    meet = Step(kind=MEET, duration_s=MEETING_S, timeout_s=options.patience_s)

    def part(name: str, *steps: Step) -> TaskSpec:
        labels = {**order.labels, PART: name}
        return replace(order, kind=MISSION, steps=steps, parameters='', labels=labels)

    load = part(
        'load',
        Step(kind=PICK, stops=source, parameters=named),
        Step(kind=GO_TO, stops=load_at),
        meet,
        Step(kind=DROP, stops=load_at),
    )
    carry = part(
        'carry', Step(kind=GO_TO, stops=load_at), meet, Step(kind=GO_TO, stops=unload_at), meet
    )
    unload = part(
        'unload',
        Step(kind=GO_TO, stops=unload_at),
        meet,
        Step(kind=PICK, stops=unload_at, parameters=named, restart_from=1),
        Step(kind=DROP, stops=goal, restart_from=3),
    )
    return (
        load,
        replace(
            carry,
            capabilities=(VEHICLE,),
            robot=options.vehicle,
            deadline_s=0.0,
            deadline_is_soft=False,
        ),
        replace(unload, predecessors=(), deadline_is_soft=bool(order.deadline_s)),
    )
