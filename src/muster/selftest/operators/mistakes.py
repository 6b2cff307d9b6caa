# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Injects operators' mistakes: robots with differing files, and request ids used twice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import msgspec

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.refusals import ID_REUSED
from muster.core.site.roadmap import Roadmap
from muster.core.types import RequestId, Response, RobotId, Stop, Submit, TaskSpec
from muster.simulation.faults import OtherFiles, ReusedId
from muster.simulation.operators.workload import REPEAT_S
from muster.simulation.robot import SimulatedRobot, Surroundings

MOST_ACCEPTED = 12
"""Rounds in which a reused id may be answered as accepted: late copies of the first request are
answered under the same id."""
REMOVED_PLACE = 'place_21'


class Mistakes:
    """Makes the mistakes of one run, and checks that a reused id is refused."""

    def __init__(self, shared: Surroundings) -> None:
        self._shared = shared
        self._count = 0
        self._answers: dict[RequestId, Response] = {}
        self._refusals: dict[RequestId, str] = {}
        self._accepted: Counter[RequestId] = Counter()
        self._pass_on, shared.on_response = shared.on_response, self._answered

    def _answered(self, robot: RobotId, response: Response) -> None:
        self._pass_on(robot, response)
        if response.code == ID_REUSED:
            self._refusals[response.request_id] = response.reason
        else:
            self._answers[response.request_id] = response

    def edit_files(self, fault: OtherFiles) -> Callable[[], None]:
        """Restart robots with edited files; returns the function that undoes it."""
        shared, originals = self._shared, {}
        shared.edited_files += 1
        for name in fault.robots:
            robot = shared.robots[name]
            edits = _edits(robot.config, fault.change)
            originals[name] = {field: getattr(robot.config, field) for field in edits}
            _restart(robot, edits)
            shared.bites['files edited'] += 1

        def undo() -> None:
            shared.edited_files -= 1
            for name, fields in originals.items():
                _restart(shared.robots[name], fields)

        return undo

    def reuse_id(self, fault: ReusedId) -> None:
        """Submit a task, then other work under its id."""
        self._count += 1
        self._submit(f'reused_{self._count}', fault.lasts_s)

    def _submit(self, request_id: RequestId, pause_s: float) -> None:
        first = self._answers.pop(request_id, None)
        if first is None:
            self._send(request_id, 'place_00')
            self._shared.agenda.after(REPEAT_S, lambda: self._submit(request_id, pause_s))
        else:
            self._shared.referee.reused.add(request_id)
            self._shared.agenda.after(pause_s, lambda: self._reuse(first))

    def _reuse(self, first: Response) -> None:
        request_id, agenda = first.request_id, self._shared.agenda
        refusal = self._refusals.get(request_id)
        if refusal is not None and first.task_id in refusal:
            self._shared.bites['reused ids refused'] += 1
            return
        self._accepted[request_id] += self._answers.pop(request_id, None) is not None
        if refusal is not None or self._accepted[request_id] > MOST_ACCEPTED:
            text = f'other work under the id {request_id} is not refused, naming {first.task_id}'
            self._shared.referee.fail('I3', text)
        self._send(request_id, 'place_22')
        agenda.after(REPEAT_S, lambda: self._reuse(first))

    def _send(self, request_id: RequestId, place: str) -> None:
        spec = TaskSpec(kind='go_to', stops=(Stop(place=place),), requester='operator')
        for robot in self._shared.robots.values():
            robot.request(Submit(request_id, spec))


def _restart(robot: SimulatedRobot, fields: dict[str, Any]) -> None:
    """A robot that is down reads its files when it is started."""
    robot.config = replace(robot.config, **fields)
    if robot.is_up:
        robot.crash()
        robot.boot()


def _edits(config: CoordinatorConfig, change: str) -> dict[str, Any]:
    """The fields that an edit changes. One that does not fit the site removes a skill instead."""
    skills, roadmap = config.skills, config.roadmap
    if change == 'place' and not (config.zones or config.floor):
        places = {name: at for name, at in roadmap.places.items() if name != REMOVED_PLACE}
        lanes = [ends for ends in sorted(roadmap.lanes) if REMOVED_PLACE not in ends]
        return {'roadmap': Roadmap(places, lanes, roadmap.access_m)}
    if change == 'tool' and config.tools:
        return {'tools': config.tools[1:]}
    if change == 'dock':
        return {'docks': config.docks[1:]}
    if change == 'cost':
        return {'costs': {'toll': _Toll()}}
    if change == 'capability':
        own = msgspec.structs.replace(config.profile, capabilities=('walk',))
        return {'founders': {**config.founders, config.me: own}}
    if change == 'requirement':
        return {'skills': {**skills, 'inspect': replace(skills['inspect'], requires=('sonar',))}}
    return {'skills': {kind: skill for kind, skill in skills.items() if kind != 'inspect'}}


class _Toll:
    """A custom cost that only some robots have."""

    def cost(self, task: TaskSpec, robot: object, context: object) -> dict[str, float]:
        return {'toll': 5.0}
