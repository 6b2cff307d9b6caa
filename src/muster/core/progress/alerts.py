# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the monitor's findings into alerts. Each robot is named in at most one of them, with its
place and the remedy.

A new leader counts the silence of a lost robot of its own squad from that loss, and any other
silence from its election.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from muster.core.alerts import MOST_NAMED, TEAM, Cause, Condition, Facts, Subject, cause_of
from muster.core.floor.coverage import marked_area_of
from muster.core.floor.messages import FailingTask, Immobility
from muster.core.floor.walker import Walker
from muster.core.progress.barriers import Barrier
from muster.core.progress.monitor import NEEDS_A_PERSON, Finding
from muster.core.remedies import Remedy, remedy_for
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, RobotId, TaskId, separation
from muster.core.waits import LANE_MARK, Wait, WaitKind

UNHEARD_S = 10.0
"""[s] that a robot gets for its first report."""
KEEPS_FAILING = 'task_keeps_failing'
KEEPS_RESTARTING, DEAD_SPOT = 'task_keeps_restarting', 'dead_spot'
STATION_BLOCKED, OUTCOME_UNKNOWN = 'station_blocked', 'outcome_unknown'
CODES = (
    STATION_BLOCKED,
    OUTCOME_UNKNOWN,
    KEEPS_RESTARTING,
    DEAD_SPOT,
    KEEPS_FAILING,
    'floor_blocked',
    'robot_down',
    'robot_stuck',
    'tasks_blocked',
    'member_unheard',
    'pose_doubted',
)
BARRIER_KINDS = {WaitKind.OBSTACLE: 'obstacle', WaitKind.DOOR: 'door', WaitKind.LIFT: 'lift'}
_CLEAR = 'take it off the floor and run `muster floor clear {robot}`'
_STATES = {
    Immobility.SILENT: ('is silent', f'restart it, or {_CLEAR}'),
    Immobility.FALLEN: (
        'has fallen',
        f'run `muster get-up {{robot}}`, or switch it off, {_CLEAR}',
    ),
    Immobility.STOPPED: ('is stopped', 'run `muster estop {robot} --release`'),
    Immobility.UNFIT: ('is unfit', f'repair it, or switch it off, {_CLEAR}'),
    Immobility.PAUSED: ('is paused', 'run `muster resume --robot {robot}`'),
    Immobility.TEAM_PAUSED: ('stands while the team is paused', 'run `muster resume`'),
    Immobility.PARKED: ('stands and cannot be asked to make room', 'move it away'),
    Immobility.WAITING: ('is stuck', 'take its task back'),
}
"""What a robot is said to do, and what an operator can do about it."""
_HAS_LEFT = ('has left the team, and keeps its floor', _CLEAR)
_OPERATIONS = {
    Immobility.SILENT: 'clear_floor',
    Immobility.FALLEN: 'get_up',
    Immobility.STOPPED: 'release_estop',
    Immobility.PAUSED: 'resume_robot',
    Immobility.TEAM_PAUSED: 'resume',
}
_AFTER_WAITS = {
    WaitKind.OBSTACLE: 'take the obstacle away, or close the lane',
    WaitKind.PERSON: 'ask them to step away, or take its task back',
    WaitKind.INPUT: 'check that input, or take its task back',
    WaitKind.AREA: 'remove the area, or take its task back',
    WaitKind.RADIO: 'switch more members on, or take its task back',
    WaitKind.ROUTE: 'open that lane',
    WaitKind.OTHER: 'remove that cause, or move the robot',
    WaitKind.DOOR: 'check the door, or close its lane',
    WaitKind.LIFT: 'check the lift',
    WaitKind.PARTNER: 'its partner cannot come while it stands there: take its task back',
    WaitKind.STATION: 'the task that has claimed it cannot get past: take its task back',
    WaitKind.HELP: 'answer it with `muster assist`',
    WaitKind.CONFIRMATION: 'confirm or cancel its task',
    WaitKind.SKILL: 'check the skill, or take its task back',
}
_DOUBTED = 'its position is in doubt, so it stands, and holds every place where it may be'
_UNHEARD = (
    'has never reported its position, so its start stays blocked (after a restore, the whole '
    'floor)'
)
_JAMMED = 'the traffic is jammed: take its task back, or move a robot away'


class _Place(NamedTuple):
    relation: str
    name: str


def subject_of(walker: Walker) -> Subject:
    """A robot or a vehicle as the subject of an alert."""
    return Subject('vehicle' if walker.is_vehicle else 'robot', walker.name)


class RobotAlerts:
    """Words the findings of one monitor."""

    def __init__(self) -> None:
        self._places: dict[RobotId, tuple[Pose2D, str]] = {}

    def lines(
        self,
        findings: Sequence[Finding],
        walkers: Mapping[RobotId, Walker],
        roadmap: Roadmap,
        now: float,
        former_members: Container[RobotId] = (),
    ) -> list[Cause]:
        """The lines about the robots that need an operator."""
        # The monitor also counts the silence before a change of the site.
        silent_s = {
            x.walker.name: x.stall.seconds for x in findings if x.stall.cause is Immobility.SILENT
        }
        due = {one.walker.name for one in findings if _code(one)}
        lines = list(_about_positions(walkers, silent_s, due, now))
        named = {one.subject.name for one in lines}
        for finding in sorted(findings, key=lambda one: one.walker.name):
            if finding.walker.name not in named and (code := _code(finding)):
                place = self._place(finding.walker, roadmap)
                has_left = finding.walker.name in former_members
                lines.append(_line(code, finding, place, roadmap, has_left))
        named = {one.subject.name for one in lines}
        self._places = {name: x for name, x in self._places.items() if name in named}
        return lines

    def _place(self, walker: Walker, roadmap: Roadmap) -> _Place:
        """A robot that paces keeps its place, because a new text must be acknowledged anew."""
        held = walker.request.held
        at, count = held.line[0], len(held.line)
        if walker.request.number < 0:  # It may be anywhere on the floor that the ledger records.
            at = (held.line[(count - 1) // 2] + held.line[count // 2]) / 2
        pose = Pose2D(at.real, at.imag, 0.0, held.level)
        if lift := roadmap.lift_at(pose):  # The cabin may carry it on to any level.
            return _Place('in lift', lift)
        known = self._places.get(walker.name)
        if known is None or separation(known[0], pose) > roadmap.access_m:
            known = self._places[walker.name] = pose, roadmap.name_near(pose)
        return _Place('near', known[1])


def about_barrier(barrier: Barrier) -> Cause:
    """The line about something that is no teammate, and leaves no route."""
    advice = _AFTER_WAITS[barrier.wait.kind]
    why = f' ({barrier.wait.detail})' if barrier.wait.detail else ''
    name, blocker = barrier.obstruction.robot, barrier.obstruction.barrier
    subject = Subject(BARRIER_KINDS[barrier.wait.kind], barrier.wait.blocked_by or name)
    what, where = f'{name} blocks the way{why}', blocker.at if blocker else None
    return cause_of(subject, what, advice, code='floor_blocked', where=where)


def about_failures(failing: Iterable[FailingTask]) -> Iterator[Cause]:
    """One line for each task that keeps failing, from the last word on it."""
    for task_id, one in sorted({x.task_id: x for x in failing}.items()):
        robots = tuple(one.robots[:MOST_NAMED])
        yield cause_of(
            Subject('task', task_id),
            f'{task_id} keeps failing on {", ".join(robots)}: {one.detail}',
            'remove the cause, or cancel the task',
            Remedy(f'Cancel {task_id}', 'cancel', {'task_id': task_id}),
            code=KEEPS_FAILING,
            involved=robots,
        )


def _about_positions(
    walkers: Mapping[RobotId, Walker],
    silent_s: Mapping[RobotId, float],
    due: Container[RobotId],
    now: float,
) -> Iterator[Cause]:
    for name, one in sorted(walkers.items()):
        unheard_s = max(now - one.heard_at, silent_s.get(name, 0))
        # Silence counts in whole seconds, and must not have another alert for the tenth of them.
        is_overdue = unheard_s > UNHEARD_S or (name in due and unheard_s >= UNHEARD_S)
        if one.doubt is not None and one.doubt.elsewhere and not one.is_vehicle:
            remedy = Remedy(f'Tell {name} where it stands', 'locate', {'robot': name})
            what, advice = f'{name}: {_DOUBTED}', f'run `muster locate {name}`'
            if name in silent_s:  # It would not hear where it stands.
                remedy = remedy_for('clear_floor', name)
                advice = f'it is silent: start it and {advice}, or {_CLEAR.format(robot=name)}'
            yield cause_of(subject_of(one), what, advice, remedy, code='pose_doubted')
        elif is_overdue and (one.number < 0 or one.may_be_anywhere):
            clear = remedy_for('clear_floor', name)
            advice = f'start it and its driver, or {_CLEAR.format(robot=name)}'
            what = f'{name}: {_UNHEARD}'
            yield cause_of(subject_of(one), what, advice, clear, code='member_unheard')


def advice_for(
    robot: RobotId, cause: Immobility, detail: str = '', is_vehicle: bool = False
) -> tuple[str, str, tuple[Remedy, ...]]:
    """The state of a robot that cannot move, what to do about it, and the buttons for that."""
    state, advice = (x.format(robot=robot) for x in _STATES[cause])
    if is_vehicle and cause is Immobility.STOPPED:
        state = 'has been told to stop'  # The order may not have reached it.
    elif is_vehicle and cause is Immobility.PAUSED:  # A hand-over that is given up pauses it.
        advice = f'take off any load whose task has ended, and {advice}'
    remedies = (remedy_for(_OPERATIONS[cause], robot),) if cause in _OPERATIONS else ()
    return f'{state} ({detail})' if detail else state, advice, remedies


def _code(finding: Finding) -> str:
    stall = finding.stall
    if finding.is_blocking:
        return 'floor_blocked'
    if not finding.is_due or finding.walker.is_vehicle:
        return ''
    if stall.cause in NEEDS_A_PERSON:
        return 'robot_down'
    keeps_work = stall.cause in (Immobility.PAUSED, Immobility.STOPPED) and stall.task
    return 'robot_stuck' if keeps_work or stall.cause in (None, Immobility.WAITING) else ''


def _line(code: str, finding: Finding, place: _Place, roadmap: Roadmap, has_left: bool) -> Cause:
    robot, stall = finding.walker.name, finding.stall
    is_jam, missing = False, ''
    if stall.cause is not None and stall.cause is not Immobility.WAITING:
        is_vehicle = finding.walker.is_vehicle
        state, advice, remedies = advice_for(robot, stall.cause, stall.detail, is_vehicle)
    else:
        wait = stall.wait or Wait(WaitKind.OTHER)
        state = f'waits for {wait.words}' if stall.cause else 'gets no further'
        advice, remedies = _AFTER_WAITS.get(wait.kind, _JAMMED), _ends_of(wait, robot, stall.task)
        is_jam = wait.kind not in _AFTER_WAITS
        if wait.kind is WaitKind.RADIO and (missing := finding.walker.lacks_voter):
            advice = f'switch {missing} on, or take its task back'
    is_silent = stall.cause is Immobility.SILENT
    if is_silent and has_left:
        state, advice = (x.format(robot=robot) for x in _HAS_LEFT)
    elif is_silent and (area := marked_area_of(finding.walker, roadmap.rules.local)):
        levels = ', on any level' if len(area.regions) > 1 else ''
        advice = (
            f'it may be in {area.words}{levels}, and cannot leave by itself even after a restart: '
            f'fetch it, and then run `muster locate {robot}`, or {_CLEAR.format(robot=robot)}'
        )
    blocks = ', and blocks others' if finding.is_blocking else ''
    what = f'{robot}, {place.relation} {place.name}, {state}{blocks}'
    condition = Condition[stall.cause.name] if stall.cause else Condition.STALLED
    condition = Condition.HAS_LEFT if is_silent and has_left else condition
    facts = Facts(condition, stall.wait, near=place.name, is_jam=is_jam)
    is_paused = stall.wait is not None and stall.wait.kind is WaitKind.PAUSE
    involved = (TEAM.name,) * (is_paused or condition is Condition.TEAM_PAUSED)
    involved += (finding.obstacle,) * bool(finding.obstacle and condition is Condition.WAITING)
    involved += (missing,) * bool(missing)
    subject = subject_of(finding.walker)
    return cause_of(subject, what, advice, *remedies, code=code, facts=facts, involved=involved)


def _ends_of(wait: Wait, robot: RobotId, task: TaskId) -> tuple[Remedy, ...]:
    if wait.kind is WaitKind.HELP:
        return (remedy_for('help_take', robot),)
    if wait.kind is WaitKind.ROUTE and LANE_MARK in wait.blocked_by:
        a, b = wait.blocked_by.split(LANE_MARK, 1)
        return (Remedy(f'Open {a} to {b}', 'open_lane', {'a': a, 'b': b}),)
    if not task:
        return ()
    if wait.kind is WaitKind.CONFIRMATION:
        return (Remedy(f'Confirm {task}', 'confirm', {'task_id': task}),)
    return (Remedy(f'Take {task} back', 'take_back', {'task_id': task}),)
