# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nobody lies on the floor unattended: the team itself asks for somebody who stands by.

A task of the kind `stand_by` is made for each robot that has fallen, if the team has that skill.
Robots bid on it as on any other, of whichever squad they are. It is withdrawn when the robot is up
again before anybody had the task.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping

import msgspec

from muster.core.ledger.commands import CancelTask, Command, SubmitTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task_index import OWN
from muster.core.membership.watch import Watch
from muster.core.types import TEAM, Instant, Pose2D, RobotId, Stop, TaskSpec, TaskState

STAND_BY = 'stand_by'
"""The skill; its parameter `robot` names who has fallen."""
LIES_S = 1.0
"""[s] after which a fall counts: who is caught, or gets up at once, needs nobody."""
AGAIN_S = 30.0
"""[s] after one who stood by has gone before another is asked for."""
PRIORITY = 200


class Rescue:
    """Kept by the leader of the team for as long as it leads, if the team has the skill."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._fallen_since: dict[RobotId, float] = {}

    def due(
        self, fallen: Mapping[RobotId, Pose2D], standing: Collection[RobotId], now: Instant
    ) -> Iterator[tuple[str, Command]]:
        """What the ledger should take up, by keys that name the subject.

        Parameters
        ----------
        fallen : who lies on the floor, and where.
        standing : who is heard, and does not.
        """
        for robot, at in fallen.items():
            if self._is_alone(robot, now):
                request = f'{STAND_BY} {robot} {now.node:.0f}'
                yield f'{STAND_BY} {robot}', SubmitTask(request, _company_for(robot, at), now.node)
        for robot in self._fallen_since.keys() & standing:
            del self._fallen_since[robot]
        for task in self._ledger.index.marked(OWN):
            is_waiting = task.state is TaskState.PENDING and not task.is_interrupted
            if is_waiting and _is_about(task.spec, standing):
                request = f'{task.request_id} is up'
                yield f'up {task.id}', CancelTask(request, task.id, now.node)

    def _is_alone(self, robot: RobotId, now: Instant) -> bool:
        """It has lain for a while, and nobody is asked to come, or has just been there."""
        if now.work - self._fallen_since.setdefault(robot, now.work) < LIES_S:
            return False
        return not any(
            _is_about(task.spec, (robot,))
            and (not task.state.is_final or now.node - task.ended_at < AGAIN_S)
            for task in (*self._ledger.index.marked(OWN), *self._ledger.index.ended.values())
        )


def fallen_among(robots: Iterable[RobotId], watch: Watch, now: Instant) -> dict[RobotId, Pose2D]:
    """Who lies on the floor, and where, of those that are heard."""
    seen = {one: watch.sighting(one) for one in robots if watch.is_alive(one, now.steady)}
    return {one: its.report.pose for one, its in seen.items() if its and its.report.has_fallen}


def _company_for(robot: RobotId, at: Pose2D) -> TaskSpec:
    return TaskSpec(
        kind=STAND_BY,
        stops=(Stop(pose=at),),
        priority=PRIORITY,
        parameters=_parameters(robot),
        requester=TEAM,
    )


def _is_about(spec: TaskSpec, robots: Collection[RobotId]) -> bool:
    """The team itself has asked for company for one of them: operators may ask for the same, and
    mean it."""
    is_own = spec.kind == STAND_BY and spec.requester == TEAM
    return is_own and spec.parameters in map(_parameters, robots)


def _parameters(robot: RobotId) -> str:
    return msgspec.json.encode({'robot': robot}).decode()
