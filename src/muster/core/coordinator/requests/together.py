# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work that keeps a squad together: tasks for several robots, of which it has enough only as a
whole.

Squads do not mix, so what was accepted because one squad could do it would wait for ever if that
one were split. Robots are judged as at intake, by what they have when nothing is wrong with them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TypeAlias

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.requests.company import count_missing
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import TOGETHER
from muster.core.types import GroupId, RobotId, RobotProfile, TaskId

Crews: TypeAlias = Mapping[GroupId, Mapping[RobotId, RobotProfile]]


def task_that_needs(
    now: Crews, after: Crews, ledger: Ledger, skills: Mapping[str, SkillProfile]
) -> TaskId:
    """A task in hand that a squad can do as they are now, and none could after a change; empty
    when there is none."""

    def is_within(crews: Crews, company: tuple[Task, ...]) -> bool:
        specs = [task.spec for task in company]
        return any(not count_missing(specs, skills, crew)[1] for crew in crews.values())

    for company in _companies(ledger):
        if is_within(now, company) and not is_within(after, company):
            return company[0].id
    return ''


def _companies(ledger: Ledger) -> Iterator[tuple[Task, ...]]:
    """What takes several robots at one moment. Any other task can follow its robot."""
    for task in ledger.index.marked(TOGETHER):
        mates = ledger.setting_out_with(task)
        if len(mates) > 1 and mates[0].id == task.id:
            yield mates
        elif task.spec.robots_needed > 1:
            yield (task,)
