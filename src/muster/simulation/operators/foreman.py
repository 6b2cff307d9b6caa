# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An operator who has the team pause, sends robots home, and pins squads, for a while each."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from functools import partial

from muster.core.types import (
    Pause,
    PauseRobot,
    Pin,
    Request,
    RequestId,
    Response,
    RobotId,
    SetHome,
    SetPause,
)
from muster.simulation.agenda import Agenda
from muster.simulation.faults import HomeStay, Pinning, TeamPause
from muster.simulation.robot import SimulatedRobot
from muster.simulation.vehicles.faults import VehicleHalt

REPEAT_S = 1.0
"""Between attempts."""
BITES = {
    TeamPause: 'pauses',
    HomeStay: 'ways home',
    Pinning: 'pins',
    VehicleHalt: 'pauses of vehicles',
}
"""What is counted when the team has granted it."""


class Foreman:
    """Asks all robots until one answers, and takes everything back in the end."""

    def __init__(
        self, agenda: Agenda, robots: dict[RobotId, SimulatedRobot], bites: Counter[str]
    ) -> None:
        self._agenda = agenda
        self._robots = robots
        self._bites = bites
        self._answers: dict[RequestId, Response] = {}
        self._asked = 0

    def answered(self, response: Response) -> None:
        self._answers[response.request_id] = response

    def pause(self, pause: TeamPause) -> None:
        """Have the team pause, and go on."""
        kind = Pause.HOLDING if pause.is_hold else Pause.FINISHING
        self._for_a_while(
            lambda name: SetPause(name, kind), lambda name: SetPause(name, Pause.NONE), pause
        )

    def pause_vehicle(self, halt: VehicleHalt) -> None:
        """Have a vehicle pause, and go on."""
        self._for_a_while(
            lambda name: PauseRobot(name, halt.vehicle, is_paused=True),
            lambda name: PauseRobot(name, halt.vehicle, is_paused=False),
            halt,
        )

    def send_home(self, stay: HomeStay) -> None:
        """Have a robot go home, and work again."""
        robot = stay.robot
        self._for_a_while(
            lambda name: SetHome(name, robot, is_home=True),
            lambda name: SetHome(name, robot, is_home=False),
            stay,
        )

    def pin(self, pinning: Pinning) -> None:
        """Fix who belongs to a squad, and let that be."""
        fixed, squad = pinning.name, pinning.squad
        self._for_a_while(
            lambda name: Pin(name, fixed, squad, is_pinned=True),
            lambda name: Pin(name, fixed, is_pinned=False),
            pinning,
        )

    def _for_a_while(
        self,
        begin: Callable[[RequestId], Request],
        end: Callable[[RequestId], Request],
        fault: TeamPause | HomeStay | Pinning | VehicleHalt,
    ) -> None:
        def then(accepted: bool) -> None:
            if accepted:
                self._bites[BITES[type(fault)]] += 1
                self._agenda.after(fault.lasts_s, partial(self._order, end, lambda accepted: None))

        self._order(begin, then)

    def _order(self, make: Callable[[RequestId], Request], then: Callable[[bool], None]) -> None:
        self._asked += 1
        self._ask(make(f'foreman_{self._asked}'), then)

    def _ask(self, request: Request, then: Callable[[bool], None]) -> None:
        answer = self._answers.get(request.request_id)
        if answer is not None:
            then(answer.accepted)
            return
        for robot in self._robots.values():
            robot.request(request)
        self._agenda.after(REPEAT_S, partial(self._ask, request, then))
