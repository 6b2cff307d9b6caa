# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operators: they repeat a request until it is answered, and sometimes after that."""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial

from muster.core.types import (
    Request,
    RequestId,
    Response,
    RobotId,
)
from muster.simulation.robot import Surroundings

REPEAT_S = 1.0
ANSWERS_LOST = 0.1


class Operators:
    """Everybody who asks the founders of the team for something, for new work until `until_s`."""

    def __init__(self, shared: Surroundings, founders: Sequence[RobotId], until_s: float) -> None:
        self.founders, self.until_s = founders, until_s
        self.answers: dict[RequestId, Response] = {}
        self._agenda = shared.agenda
        self.rng = shared.stream('operators')
        self._robots = [shared.robots[name] for name in founders]
        self._team_ahead_s = math.nan

    @property
    def team_now(self) -> float:
        """[s] the team's time, as its leader told it last; not a number before there was one."""
        for robot in self._robots:
            if robot.host is not None and robot.host.leads_team:
                self._team_ahead_s = robot.host.time.of(robot.now()).node - self._agenda.now
        return self._agenda.now + self._team_ahead_s

    def ask(self, request: Request, is_repeat: bool = False) -> None:
        """Ask for something of the caller's choice, again and again until it is answered."""
        is_answered = request.request_id in self.answers
        if is_answered and is_repeat and self.rng.random() < 0.7:
            return
        hearers = self.rng.sample(self._robots, self.rng.randint(1, len(self._robots)))
        for robot in hearers:
            delay = self.rng.uniform(0.001, 0.02)
            self._agenda.after(delay, partial(robot.request, request))
        self._agenda.after(REPEAT_S, partial(self.ask, request, is_repeat=True))

    def answered(self, response: Response) -> None:
        """An answer was published; not all of them arrive."""
        if self.rng.random() >= ANSWERS_LOST:
            self.answers[response.request_id] = response
