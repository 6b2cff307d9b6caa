# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that a robot of which a person has control moves only as that person drives it.

The checker knows which requests the team has accepted, which links work, and the true poses. It
asks neither a robot nor the ledger's orders who has control. A robot is bound once it has been in
touch with a majority for `HEAR_S`, and from then on whatever happens to its task, its process and
its radio.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from muster.core.coordinator.base.config import DRIVE
from muster.core.ledger.commands import AnswerHelp, ApplyRequest, Command
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.types import Pose2D, RequestId, RobotId, TakeControl, separation
from muster.simulation.referees.checker import Checker, Report, Run

LOOK_S, HEAR_S = 0.25, 3.0
SLACK_M = 0.1
TAKES = ('take', 'take_over')
GIVES_BACK = ('retry', 'skip', 'done', 'give_up')


@dataclass
class _Taken:
    since: float
    pose: Pose2D
    alone_at: float
    """When it was last out of touch with a majority, as during a crossing."""
    is_bound: bool = False
    walked_m: float = 0.0


class ControlChecker(Checker):
    """Finds bodies that walk by themselves while they are taken."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._taken: dict[RobotId, _Taken] = {}
        self._seen: set[RequestId] = set()

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        request = command.request if isinstance(command, ApplyRequest) else command
        if not isinstance(request, TakeControl | AnswerHelp) or request.request_id in self._seen:
            return
        self._seen.add(request.request_id)
        name, answer = request.robot, ledger.answer_to(request.request_id)
        if not (answer and answer.accepted and ledger.all_have(Feature.KEPT_FACTS)):
            return
        if isinstance(request, AnswerHelp) and request.action not in TAKES:
            if request.action in GIVES_BACK:
                self._taken.pop(name, None)
        elif name in self._bodies and name not in self._taken:
            now = self._run.agenda.now
            self._taken[name] = _Taken(now, self._bodies[name].pose, now)
            self._run.agenda.after(LOOK_S, partial(self._look, name, self._taken[name]))

    def _look(self, name: RobotId, taken: _Taken) -> None:
        run, body = self._run, self._bodies[name]
        if self._taken.get(name) is not taken:
            return
        if run.ledger.has_left(name):
            del self._taken[name]
            return
        run.agenda.after(LOOK_S, partial(self._look, name, taken))
        metres, taken.pose = separation(taken.pose, body.pose), body.pose
        if not taken.is_bound:
            run.links.update()
            now = run.agenda.now
            taken.alone_at = taken.alone_at if run.links.is_linked(name) else now
            taken.is_bound = min(run.links.linked_s(name), now - taken.alone_at) > HEAR_S
            return
        is_driven = body.work is not None and body.work.spec.kind == DRIVE
        velocity = body.legs.velocity
        if (velocity.vx or velocity.vy) and body.is_commanded_to_walk() and not is_driven:
            taken.walked_m += metres
        if taken.walked_m > SLACK_M:
            since = f'a person has had control of it since {taken.since:.1f} s'
            self._report(name, f'{name} walks by itself, although {since}')
