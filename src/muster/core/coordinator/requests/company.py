# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks that several robots do together: whether the team has enough distinct robots for them, and
whether they could ever set out.

A coalition is one task for several robots; tasks that start with one another are several tasks
that set out at one moment. Either way all must be filled at once, each by a robot of its own, so
one robot that fits two of the slots is not enough.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import TypeAlias

from muster.core.allocation.capabilities import (
    Lack,
    LackCode,
    in_words,
    shortfall,
    slots,
    unfilled,
)
from muster.core.allocation.config import SkillProfile
from muster.core.allocation.mission_profile import skill_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import Roster, vehicle_profiles
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.services.vehicles.types.config import needs_vehicle
from muster.core.text import no_such_robot
from muster.core.types import WITNESS, RobotId, RobotProfile, Role, TaskId, TaskSpec, TaskState

Robots: TypeAlias = Mapping[RobotId, RobotProfile]


def objections_to_company(
    spec: TaskSpec, config: CoordinatorConfig, ledger: Ledger
) -> Iterator[str]:
    """Why a task cannot be filled or synchronised, field by field."""
    roster = Roster(config, ledger)
    robots = roster.workers()
    yield from _form(spec, len(robots))
    if spec.robot in roster and roster[spec.robot].is_witness:
        yield f'robot: {spec.robot} {WITNESS}; name a robot, or none'
    elif spec.robot and spec.robot not in robots:
        yield f'robot: {no_such_robot(spec.robot)}'
    elif skill := skill_of(spec, config.skills):
        yield from _gaps(spec, skill, {spec.robot: robots[spec.robot]} if spec.robot else robots)
    if spec.starts_with:
        yield from _partners(spec, ledger)
        yield from _whole_company(spec, config.skills, robots, ledger)


def _form(spec: TaskSpec, most: int) -> Iterator[str]:
    if not 1 <= spec.robots_needed <= most:
        yield (
            f'robots_needed: {spec.robots_needed}, but the team has {most} robots; '
            f'ask for 1 to {most}'
        )
    if spec.robot and spec.robots_needed > 1:
        yield f'robot: {spec.robot} alone is named, but the task takes {spec.robots_needed}'
    if spec.roles and len(spec.roles) != spec.robots_needed:
        yield (
            f'roles: {len(spec.roles)} of them for {spec.robots_needed} robots; '
            'give one for each robot, or none'
        )
    for index, role in enumerate(spec.roles):
        if not role.name:
            yield f'roles[{index}]: has no name; the skill is told it'
    if spec.robots_needed > 1 and not spec.exclusive:
        yield 'exclusive: false, but only a leader can gather several robots; leave it true'


def _gaps(spec: TaskSpec, skill: SkillProfile, robots: Robots) -> Iterator[str]:
    """Slots that nobody of the team could fill, then too few robots for all of them together."""
    wanted = slots(spec)
    able = []
    for index, role in enumerate(wanted):
        lacks = lacks_by_robot(spec, role, skill, robots)
        able.append([not one for one in lacks.values()])
        if all(lacks.values()):
            nearest = min(lacks.values(), key=len, default=())
            who = spec.robot or 'no robot of the team has all; the nearest'
            yield f'{_field(index, role, nearest)}: {who} lacks {in_words(nearest)}'
    for index in unfilled(able) if len(wanted) > 1 else ():
        names = [name for name, is_able in zip(robots, able[index], strict=True) if is_able]
        if not spec.roles:
            yield (
                f'robots_needed: {spec.robots_needed}, but only {", ".join(names)} can do it; '
                f'ask for {len(names)}, or for less of each'
            )
        else:
            yield (
                f'roles[{index}] ({spec.roles[index].name}): only {", ".join(names)} can take it, '
                'who cannot take other roles as well; ask for less in one of them'
            )


def lacks_by_robot(
    spec: TaskSpec, role: Role | None, skill: SkillProfile, robots: Robots
) -> dict[str, tuple[Lack, ...]]:
    """What each robot of the team lacks for a slot when nothing is wrong with it, in the order of
    the team."""
    return {
        robot: shortfall(spec, skill, role, has.capabilities, has.quantities)
        for robot, has in robots.items()
    }


def _field(index: int, role: Role | None, lacks: tuple[Lack, ...]) -> str:
    if role is not None:
        return f'roles[{index}] ({role.name})'
    is_amount = bool(lacks) and lacks[0].code >= LackCode.TOO_LITTLE
    return 'quantities' if is_amount else 'capabilities'


# Tasks that set out together


def _partners(spec: TaskSpec, ledger: Ledger) -> Iterator[str]:
    for task_id in spec.starts_with:
        task = ledger.tasks.get(task_id)
        if task is None:
            yield f'starts_with: there is no task {task_id!r}'
        elif task.state >= TaskState.EXECUTING:
            yield (
                f'starts_with: {task_id} is {task.state.name}, so nothing can set out with it any '
                'more; leave it out'
            )
        elif task.is_interrupted or task.spec.steps:
            yield f'starts_with: {task_id} is interrupted or a mission; leave it out'
        elif task.spec.exclusive != spec.exclusive:
            yield (
                f'starts_with: {task_id} is {"" if task.spec.exclusive else "not "}exclusive, '
                'unlike this task; make both alike'
            )
    together = company_of(spec.starts_with, ledger)
    for task_id in sorted(together & all_before(spec.predecessors, ledger)):
        yield (
            f'starts_with: {task_id} would have to be done before this task, and to set out with '
            'it; drop it there or among the predecessors'
        )


def _whole_company(
    spec: TaskSpec, skills: Mapping[str, SkillProfile], robots: Robots, ledger: Ledger
) -> Iterator[str]:
    partners = [ledger.tasks[one].spec for one in sorted(company_of(spec.starts_with, ledger))]
    taken, missing = count_missing((*partners, spec), skills, robots)
    if missing:
        yield (
            f'starts_with: the tasks take {taken} robots at one moment, and the team has '
            f'{missing} too few that can do them; start fewer together'
        )


def count_missing(
    specs: Iterable[TaskSpec], skills: Mapping[str, SkillProfile], robots: Robots
) -> tuple[int, int]:
    """How many robots tasks take that are done at one moment, and how many of these there are not
    among some robots."""
    able = [
        [
            not lacks and one.robot in ('', robot)
            for robot, lacks in lacks_by_robot(one, role, skill, robots).items()
        ]
        for one in specs
        if (skill := skill_of(one, skills))
        for role in slots(one)
    ]
    return len(able), len(unfilled(able))


def is_for_vehicle(task: Task, config: CoordinatorConfig, ledger: Ledger) -> bool:
    """Whether a task asks for a vehicle, or sets out with others and only a vehicle is able."""
    if needs_vehicle(task.spec, ledger.vehicles):
        return True
    if not (task.group and ledger.vehicles):
        return False
    teams = config.founders, vehicle_profiles(config, ledger)
    robots, vehicles = (count_missing([task.spec], config.skills, one)[1] for one in teams)
    return robots > 0 and not vehicles


def is_beyond(task_id: TaskId, config: CoordinatorConfig, ledger: Ledger) -> bool:
    """Whether a task that was taken up, with all that set out with it, takes robots that the team
    no longer has. It waits: others may join."""
    robots = Roster(config, ledger).workers()
    specs = [ledger.tasks[one].spec for one in sorted(company_of((task_id,), ledger))]
    return count_missing(specs, config.skills, robots)[1] > 0


def company_of(task_ids: tuple[TaskId, ...], ledger: Ledger) -> set[TaskId]:
    """These tasks and all that set out with them, directly or through others."""
    found: set[TaskId] = set()
    to_see = [one for one in task_ids if one in ledger.tasks]
    while to_see:
        one = to_see.pop()
        if one not in found:
            found.add(one)
            to_see.extend(ledger.index.partners.get(one, ()))
            if one in ledger.index.open:
                to_see.extend(ledger.tasks[one].spec.starts_with)
    return found


def all_before(task_ids: tuple[TaskId, ...], ledger: Ledger) -> set[TaskId]:
    """Tasks that must set out, at the latest, before these are done: also those that set out with
    one of them."""
    found: set[TaskId] = set()
    to_see = list(task_ids)
    while to_see:
        one = to_see.pop()
        task = ledger.tasks.get(one)
        if task is None or task.state.is_final or one in found:
            continue
        found.add(one)
        to_see.extend((task.amended or task.spec).predecessors)
        to_see.extend(company_of((one,), ledger))
    return found
