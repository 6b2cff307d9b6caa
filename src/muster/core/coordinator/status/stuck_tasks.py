# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the tasks that wait for something that only a person can end (invariant I16).

A cause that a robot's own alert names already, such as a fallen robot, is left to that alert. The
search goes through a long backlog a few tasks at a time, and keeps one task for each cause that it
has found.

The leader looks at four tasks a second, so it finds a cause late if only one task of a long
backlog has it.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import partial

from msgspec.structs import replace

from muster.core.alerts import TEAM, Cause, Condition, Facts, Subject, cause_of
from muster.core.allocation.capabilities import shortfall
from muster.core.allocation.mission_profile import skill_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import vehicle_profiles
from muster.core.coordinator.planning.blocked_routes import lasting_areas, route_waits
from muster.core.coordinator.status.explanation import Explanation
from muster.core.floor.messages import Immobility
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.progress.alerts import advice_for
from muster.core.progress.obstructions import Obstructions
from muster.core.progress.recovery import STALL_S
from muster.core.remedies import Remedy, remedy_for
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.types import Pause, RobotId, RobotProfile, TaskId, TaskState
from muster.core.waits import LANE_MARK, Wait, WaitKind

CODE = 'tasks_blocked'
_blocked = partial(cause_of, code=CODE)
_KINDS = ('team', 'task', 'lane', 'area', 'robot', 'vehicle')
REPORTED = (
    Condition.SILENT,
    Condition.FALLEN,
    Condition.UNFIT,
    Condition.STOPPED,
    Condition.PAUSED,
)
"""The states that a robot's next report ends."""
PERIOD_S = 2.0
TASKS_PER_LOOK = 8
LINGERS_S = 5.0
"""[s] for which a cause may be unseen, as while a squad tries a task and gives it back."""
UNTAKEN_S = 60.0
"""[s] for which idle robots may leave a task alone: they rest after failures of their bodies."""


@dataclass(frozen=True)
class Robots:
    """What the monitor of progress knows of the robots and vehicles on the floor."""

    idle: Collection[RobotId]
    hindered: Mapping[RobotId, Immobility]
    unhindered: Collection[RobotId]
    """Those that are heard, and can move."""
    present: Collection[RobotId]
    has_stood: Callable[[RobotId], bool]
    named: Collection[RobotId]
    """Those that an alert names."""
    is_any_at_work: bool


@dataclass
class _Cause:
    line: Cause
    task_id: TaskId
    due_at: float
    seen_at: float

    def is_due(self, now: float) -> bool:
        """Whether it has lasted. One that was no longer seen by then may be over."""
        return now >= self.due_at and self.seen_at >= self.due_at - PERIOD_S


class StuckTasks:
    """Kept by the team's leader for one term."""

    def __init__(self, explain: Callable[[TaskId], Explanation | None]) -> None:
        self._explain = explain
        self._causes: dict[tuple[str, ...], _Cause] = {}
        self._queue: Iterator[TaskId] = iter(())
        self._due = 0.0
        self._passes = 0
        """Through the backlog, that have begun."""

    @property
    def undecided(self) -> frozenset[Subject]:
        """The subjects of all causes, however new; any subject until each task was looked at."""
        if self._passes < 2:
            return frozenset(Subject(kind, '') for kind in _KINDS)
        return frozenset(one.line.subject for one in self._causes.values())

    def lines(
        self, config: CoordinatorConfig, ledger: Ledger, robots: Robots, now: float, at: float
    ) -> list[Cause]:
        """One line for each cause that has lasted, at a steady time and a team time."""
        if now >= self._due:
            self._due = now + PERIOD_S
            known = [one.task_id for one in self._causes.values()]
            for task in map(ledger.tasks.get, dict.fromkeys((*known, *self._next(ledger)))):
                if task is not None and _is_watched(task, ledger):
                    self._look(task, config, ledger, robots, now, at)
            self._causes = {k: x for k, x in self._causes.items() if now - x.seen_at < LINGERS_S}
        causes = self._causes.items()
        self._causes = {k: x for k, x in causes if not _is_over(x.line, robots, ledger)}
        return [one.line for _, one in sorted(self._causes.items()) if one.is_due(now)]

    def forget(self, kind: str) -> None:
        """Drop the causes with one kind of subject, so that their time counts anew."""
        self._causes = {k: x for k, x in self._causes.items() if x.line.subject.kind != kind}

    def _next(self, ledger: Ledger) -> list[TaskId]:
        some = list(itertools.islice(self._queue, TASKS_PER_LOOK))
        if len(some) < TASKS_PER_LOOK:
            self._passes += 1
            self._queue = (task.id for task in ledger.open_tasks())
            some += itertools.islice(self._queue, TASKS_PER_LOOK - len(some))
        return some

    def _look(
        self,
        task: Task,
        config: CoordinatorConfig,
        ledger: Ledger,
        robots: Robots,
        now: float,
        at: float,
    ) -> None:
        explanation = self._explain(task.id)
        if explanation is None or task.spec.earliest_start_s > at:
            return
        waits, found = explanation.waits, list[tuple[Cause, float]]()
        alert_s = config.recovery.other.alert_s
        halt = Wait(WaitKind.EVACUATION if ledger.duty.is_evacuating else WaitKind.PAUSE)
        if task.state is TaskState.EXECUTING and task.robot not in ledger.vehicles:
            waits = (halt,) * (ledger.duty.is_evacuating or not robots.is_any_at_work)
        elif task.state is TaskState.EXECUTING and robots.has_stood(task.robot):
            waits += (Wait(WaitKind.AREA), *route_waits(task, config, ledger, Obstructions()))
            waits += (halt,) * (ledger.duty.team_pause is Pause.HOLDING)
            found += ((x, alert_s - STALL_S) for x in _of_held_robot(task.robot, ledger, robots))
        for wait in waits:
            if wait.kind is WaitKind.LOAD:
                held = _of_held_robot(wait.blocked_by, ledger, robots)
                found += ((x, alert_s - STALL_S) for x in held)
            lines = _of_wait(wait, task, config, ledger)
            left_s = alert_s - _barred_s(task, ledger, at) * (wait.kind is WaitKind.AREA)
            found += [
                (replace(x, facts=Facts(wait=wait, robot=task.robot)), left_s) for x in lines
            ]
        is_unexplained = not (found or any(map(_ends_by_itself, waits)))
        if task.state is TaskState.PENDING and is_unexplained and not _has_timed_area(config, at):
            found = list(_of_robots(task, explanation, config, ledger, robots))
        for line, after_s in found:
            has_one_state = line.subject.kind in ('robot', 'vehicle')
            remedies = () if has_one_state else line.remedies
            key = line.subject.kind, line.subject.name, *(x.operation for x in remedies)
            cause = self._causes.setdefault(key, _Cause(line, task.id, now + after_s, now))
            if cause.seen_at != now:
                cause.line, cause.task_id, cause.seen_at = line, task.id, now


def _is_over(line: Cause, robots: Robots, ledger: Ledger) -> bool:
    """Whether a line is about a task that has ended, or blames a robot that can move again."""
    if line.subject.kind == 'task':
        return line.subject.name not in ledger.index.open
    is_of_state = isinstance(line.facts, Facts) and line.facts.condition in REPORTED
    return is_of_state and line.subject.name in robots.unhindered


def _barred_s(task: Task, ledger: Ledger, at: float) -> float:
    """For how long the site has been as it is while a task has waited. Leaders may change more
    often than an alert takes, so they do not count that for themselves."""
    changed_at = ledger.duty.sites.current.at if ledger.duty.sites is not None else 0.0
    return max(at - max(task.submitted_at, task.awarded_at, changed_at), 0.0)


def _is_watched(task: Task, ledger: Ledger) -> bool:
    """A robot reports what holds up its running task. A vehicle does not, and no alert about a
    robot says that a task which had begun waits for the team to go on."""
    if task.state is TaskState.EXECUTING:
        return task.robot in ledger.vehicles or bool(ledger.duty.team_pause)
    return task.state in (TaskState.PENDING, TaskState.AWARDED)


def _ends_by_itself(wait: Wait) -> bool:
    """Or has another alert, as the robot that blocks the floor has."""
    return wait.kind not in (WaitKind.ROBOT, WaitKind.PAUSE, WaitKind.AREA)


def _of_wait(wait: Wait, task: Task, config: CoordinatorConfig, ledger: Ledger) -> Iterator[Cause]:
    match wait.kind:
        case WaitKind.EVACUATION:
            what = 'tasks wait for the end of the evacuation'
            yield _blocked(TEAM, what, 'run `muster evacuate --end`', remedy_for('end_evacuation'))
        case WaitKind.PAUSE if not (wait.blocked_by or ledger.duty.is_evacuating):
            what = 'tasks wait because the team is paused'
            yield _blocked(TEAM, what, 'run `muster resume`', remedy_for('resume'))
        case WaitKind.RESUMPTION if not task.may_have_been_done:
            advice = f'run `muster interrupt {task.id} --resume`'
            yield _about_task(task, f'{task.id} is interrupted', advice, 'Resume', 'resume_task')
        case WaitKind.ROUTE:
            for a, b in (x for x in ledger.closed_lanes if LANE_MARK.join(x) == wait.blocked_by):
                yield _blocked(
                    Subject('lane', f'{a} to {b}'),
                    f'tasks wait for the closed lane {a} to {b}',
                    f'run `muster lane open {a} {b}`',
                    Remedy(f'Open {a} to {b}', 'open_lane', {'a': a, 'b': b}),
                )
        case WaitKind.AREA:
            for area in lasting_areas(task, config, ledger):
                advice = 'remove it from the site when the floor is free again'
                yield _blocked(Subject('area', area.name), f'tasks wait for {area.words}', advice)
        case WaitKind.CONFIRMATION:
            step = f' --step {task.progress.step + 1}' if task.progress else ''
            advice = f'run `muster confirm {task.id}{step}`'
            what = f'{task.robot} waits for the confirmation of {task.id}'
            yield _about_task(task, what, advice, 'Confirm', 'confirm')


def _of_held_robot(name: RobotId, ledger: Ledger, robots: Robots) -> Iterator[Cause]:
    """The cause of a task that waits for one robot, if an operator has stopped or paused that."""
    state = robots.hindered.get(name)
    if state in (Immobility.STOPPED, Immobility.PAUSED) and name not in robots.named:
        yield _about_robot(name, state, ledger)


def _of_robots(
    task: Task,
    explanation: Explanation,
    config: CoordinatorConfig,
    ledger: Ledger,
    robots: Robots,
) -> Iterator[tuple[Cause, float]]:
    """The causes of a task that no robot at work will ever get to."""
    able = [
        name for name, has in _workers(config, ledger).items() if _can(task, name, has, config)
    ]
    parked = {x for x in ledger.vehicles if x not in robots.hindered and not ledger.held_by(x)}
    unsuited = parked & explanation.refusals.keys()
    needs_hands = task.hand_over and VEHICLE not in task.spec.capabilities
    unsuited.update(ledger.vehicles if task.spec.robots_needed > 1 or needs_hands else ())
    able, duty = [name for name in able if name not in unsuited], ledger.duty
    out = [x for x in able if x in robots.hindered or x not in robots.present or x in duty.at_home]
    free = [name for name in able if name not in out]
    is_untaken = all(name in robots.idle or name in parked for name in free)
    # A coalition needs its robots in one squad, so idle ones in others may not help.
    is_split = is_untaken and ledger.is_of_units and task.spec.robots_needed > 1
    if out and (is_split or len(free) < max(task.spec.robots_needed, 1)):
        for name in (x for x in out if x not in robots.named):
            cause = robots.hindered.get(name)  # the monitor has taken some time to find it
            after_s = config.recovery.other.alert_s - STALL_S * (cause is not None)
            yield _about_robot(name, cause, ledger), after_s
    elif task.spec.robot and ledger.has_left(task.spec.robot):
        line = _about_task(task, f'{task.id} needs {task.spec.robot}, which has left the team')
        yield replace(line, involved=(task.spec.robot,)), config.recovery.other.alert_s
    elif is_untaken:
        refusals = dict(list(explanation.refusals.items())[:4])
        whys = '; '.join(f'{x} {why}' for x, why in refusals.items())
        what = f'no robot takes {task.id}: {whys or "none of them bids"}'
        facts = Facts(wait=Wait(WaitKind.ROBOT, detail=whys), refusing=tuple(refusals))
        yield replace(_about_task(task, what), facts=facts), UNTAKEN_S


def _has_timed_area(config: CoordinatorConfig, at: float) -> bool:
    """Whether a keep-out area is in force that will end, and may be why nobody bids."""
    book = config.roadmap.rules.local
    names = book.areas_at(config.date_at(at), config.next_cron)[0] - book.permanent
    return any(one.name in names and not one.speed for one in book.areas)


def _about_robot(name: RobotId, cause: Immobility | None, ledger: Ledger) -> Cause:
    if cause is not None:
        state, advice, remedies = advice_for(name, cause, is_vehicle=name in ledger.vehicles)
        condition = Condition[cause.name]
    elif name in ledger.duty.at_home:
        state, advice = 'is sent home', f'run `muster home {name} --release`'
        remedies = (Remedy(f'Call {name} back', 'call_back', {'robot': name}),)
        condition = Condition.SENT_HOME
    else:
        state, advice, remedies = 'is off the floor', 'start it, or amend its tasks', ()
        condition = Condition.OFF_THE_FLOOR
    subject = Subject('vehicle' if name in ledger.vehicles else 'robot', name)
    what = f'tasks wait for {name}, which {state}'
    return _blocked(subject, what, advice, *remedies, facts=Facts(condition))


def _workers(config: CoordinatorConfig, ledger: Ledger) -> dict[RobotId, RobotProfile]:
    """With several squads, the team's ledger has no profiles, so those of the team file count."""
    members = config.founders if ledger.is_of_units else ledger.members
    gone = {*ledger.leaving, *ledger.duty.leaving, *ledger.duty.left}
    robots = {k: x for k, x in members.items() if not x.is_witness and k not in gone}
    return robots | vehicle_profiles(config, ledger)


def _can(task: Task, name: RobotId, has: RobotProfile, config: CoordinatorConfig) -> bool:
    spec, skill = task.spec, skill_of(task.spec, config.skills)
    if skill is None or spec.robot not in ('', name):
        return False
    roles = spec.roles or (None,)
    return any(not shortfall(spec, skill, x, has.capabilities, has.quantities) for x in roles)


def _about_task(
    task: Task,
    what: str,
    advice: str = 'amend or cancel it',
    verb: str = 'Cancel',
    operation: str = 'cancel',
) -> Cause:
    remedy = Remedy(f'{verb} {task.id}', operation, {'task_id': task.id})
    return _blocked(Subject('task', task.id), what, advice, remedy)
