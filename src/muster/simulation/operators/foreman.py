# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An operator who has the team pause, sends robots home, and pins squads, for a while each."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TypeAlias

from muster.core.types import Pause, PauseRobot, Pin, Request, RequestId, SetHome, SetPause
from muster.extensions.vehicles.simulation.faults import VehicleHalt
from muster.simulation.faults import HomeStay, Pinning, TeamPause
from muster.simulation.operators.workload import REPEAT_S
from muster.simulation.robot import Surroundings

Order: TypeAlias = TeamPause | HomeStay | Pinning | VehicleHalt
BITES = {
    TeamPause: 'pauses',
    HomeStay: 'ways home',
    Pinning: 'pins',
    VehicleHalt: 'pauses of vehicles',
}
"""What is counted when the team has granted it."""


class Foreman:
    """Asks all robots until one answers, and takes everything back in the end."""

    def __init__(self, shared: Surroundings) -> None:
        self._shared = shared
        self._asked = 0

    def give(self, order: Order) -> None:
        """Give an order, and end it some time after it was accepted."""

        def accepted() -> None:
            self._shared.bites[BITES[type(order)]] += 1
            self._shared.agenda.after(order.lasts_s, partial(self._set, order, False))

        self._set(order, True, accepted)

    def _set(self, order: Order, is_on: bool, then: Callable[[], None] = lambda: None) -> None:
        self._asked += 1
        self._ask(_request(f'foreman_{self._asked}', order, is_on), then)

    def _ask(self, request: Request, then: Callable[[], None]) -> None:
        if (answer := self._shared.ask_all(request)) is None:
            self._shared.agenda.after(REPEAT_S, partial(self._ask, request, then))
        elif answer.accepted:
            then()


def _request(request_id: RequestId, order: Order, is_on: bool) -> Request:
    match order:
        case TeamPause():
            kind = Pause.HOLDING if order.is_hold else Pause.FINISHING
            return SetPause(request_id, kind if is_on else Pause.NONE)
        case HomeStay():
            return SetHome(request_id, order.robot, is_home=is_on)
        case Pinning():
            return Pin(request_id, order.name, order.squad if is_on else '', is_pinned=is_on)
    return PauseRobot(request_id, order.vehicle, is_paused=is_on)
