# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adds to the page's document what leaders show while it is watched.

    waits  the typed waits of tasks that have not started, by id

The row of a robot gets `held` and `route` from the traffic controller, and `waits_for`: the robot
that holds it up. What a leader has not repeated lately is left out, because it may be wrong.

Leaders explain 40 tasks a second, of the newest 500 that wait, and only while a page is open.

The expected end of a running task never moves before its first estimate, because a skill's
progress need not be proportional to time.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from muster.core.coordinator.base.views import ResourceView
from muster.core.coordinator.status.outlook import FloorUse, Line, Outlook
from muster.core.types import GroupId, RobotId, TaskId
from muster.core.waits import Wait
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.rows import wait_row

FRESH_S = 4.0
"""[s] for which an outlook counts. A leader on a congested network sends one every 2 s."""


class Outlooks:
    """The newest outlook of each group."""

    def __init__(self) -> None:
        self._heard: dict[GroupId, tuple[Outlook, float]] = {}

    def hear(self, outlook: Outlook, steady: float) -> None:
        """Take an outlook, unless it is from a leader that has been replaced."""
        known, at = self._heard.get(outlook.group, (outlook, steady))
        if outlook.term >= known.term or steady - at > FRESH_S:
            self._heard[outlook.group] = outlook, steady

    def add_to(
        self, document: Document, resources: Collection[ResourceView], steady: float
    ) -> Document:
        """A copy of the document with the outlooks."""
        waits: dict[TaskId, tuple[Wait, ...]] = {}
        floor: Mapping[RobotId, FloorUse] = {}
        # The team's comes first: a squad knows better why a task of its own waits.
        for _, (outlook, at) in sorted(self._heard.items()):
            if steady - at <= FRESH_S:
                waits |= outlook.waits
                floor = outlook.floor or floor
        names = document['robots'].keys() | document['vehicles'].keys()
        users = {one.name: one.user for one in resources}
        queued_behind = {robot: one.user for one in resources for robot in one.waiting}

        def completed(name: RobotId, row: Document) -> Document:
            use, by = floor.get(name), row.get('wait', {}).get('by', '')
            holders = [by if by in names else '', *map(users.get, by.split(', '))]
            if 'wait' in row:
                holders += (use.waits_for if use else '', queued_behind.get(name))
            other = next((one for one in holders if one and one != name), '')
            return row | (_floor_of(use) if use else {}) | ({'waits_for': other} if other else {})

        bodies = {
            part: {name: completed(name, row) for name, row in document[part].items()}
            for part in ('robots', 'vehicles')
        }
        shown = {task: [*map(wait_row, some)] for task, some in waits.items() if some}
        return {**document, **bodies, 'waits': shown}


def _floor_of(use: FloorUse) -> Document:
    held = [{'line': _points(one.line, one.level), 'radius': one.radius_m} for one in use.held]
    return {'held': held, 'route': _points(use.route, use.level)}


def _points(line: Line, level: str) -> list[list[float | str]]:
    return [[x, y, level] if level else [x, y] for x, y in line]
