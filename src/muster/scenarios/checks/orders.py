# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The record of what people have ordered and done, against which the team's word is checked."""

from __future__ import annotations

from muster.core.operations.table import operation_of
from muster.core.types import CloseLaneUntil, Pose2D, Request, RequestId, RobotId, SetLane
from muster.simulation.simulated_run import SimulatedRun

NEWS_S = 60.0
"""[s] for which the team may still take a robot to be where it was before it was located."""
ENDS = {
    'resume': ('pause', 'hold'),
    'end_evacuation': ('evacuate',),
    'resume_robot': ('pause_robot',),
    'call_back': ('send_home',),
    'open_lane': ('close_lane',),
    'resume_task': ('interrupt',),
}
"""The orders that each operation ends."""


def lane_name(a: str, b: str) -> str:
    """The name of the lane between two places, in either direction."""
    return '~'.join(sorted((a, b)))


class Orders:
    """An order may be in force from when it is sent until its end has been accepted."""

    def __init__(self, run: SimulatedRun) -> None:
        self.in_workshop: set[RobotId] = set()
        self.moved_loads: set[str] = set()
        """Those that people have moved or taken off the site."""
        self.taken_from: dict[RobotId, list[Pose2D]] = {}
        """Where people have picked each robot up, until they have told the team where it is."""
        self.to_confirm: set[RobotId] = set()
        """Robots that have restarted at an unknown place, until people have located them."""
        self.just_located: set[RobotId] = set()
        """Robots that people have carried off and located since the checkers last looked."""
        self._run, run.on_located = run, self._located
        self._sent: dict[tuple[str, str], dict[RequestId, RequestId]] = {}
        """By operation and subject: each request, and the later one that was to end it."""
        self._unanswered: dict[RequestId, tuple[str, str]] = {}

    def note(self, request: Request) -> None:
        """Take a request that was sent, perhaps not for the first time."""
        operation = operation_of(request).name
        subject = getattr(request, 'robot', '') or getattr(request, 'task_id', '')
        if isinstance(request, SetLane | CloseLaneUntil):
            subject = lane_name(request.a, request.b)
            operation = 'close_lane' if isinstance(request, CloseLaneUntil) else operation
        if request.request_id not in (sent := self._sent.setdefault((operation, subject), {})):
            sent[request.request_id] = ''
            self._unanswered[request.request_id] = operation, subject
            for ended in (self._sent.get((one, subject), {}) for one in ENDS.get(operation, ())):
                answered = filter(self._run.ledger.answer_to, ended)
                ended |= dict.fromkeys(answered, request.request_id)

    def has(self, operation: str, subject: str = '') -> bool:
        """Whether an order about a robot, a task or a lane may be in force."""
        ends = self._sent.get((operation, subject), {}).values()
        return not all(x and x.accepted for x in (self._run.ledger.answer_to(y) for y in ends))

    def take_accepted(self) -> list[tuple[str, str]]:
        """Return the operation and subject of each order accepted since the last call."""
        answers = filter(None, map(self._run.ledger.answer_to, list(self._unanswered)))
        answered = [(self._unanswered.pop(one.request_id), one.accepted) for one in answers]
        return [order for order, is_accepted in answered if is_accepted]

    def _located(self, robot: RobotId) -> None:
        self.to_confirm.discard(robot)
        known = self.taken_from.get(robot)
        self.just_located |= {robot} if known else set()

        def forget() -> None:
            if self.taken_from.get(robot) is known:
                self.taken_from.pop(robot, None)

        self._run.agenda.after(NEWS_S, forget)

    def is_dismissed(self, robot: RobotId) -> bool:
        """Whether the team has accepted that a robot leaves, and it has not joined again."""
        ledger = self._run.ledger
        is_gone = not ledger.is_of_units and bool(ledger.members) and robot not in ledger.members
        return is_gone or robot in {*ledger.leaving, *ledger.duty.leaving, *ledger.duty.left}
