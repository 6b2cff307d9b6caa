# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The leader's duties for stations: their status, their alerts, and when a review is due."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from muster.core.alerts import MOST_NAMED, TEAM, Cause, Subject, cause_of
from muster.core.conditions import values_needed
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.floor.geometry import segments, to_segment
from muster.core.floor.messages import Hold
from muster.core.ledger.commands import NoteCargo, ReviewStations
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.claims import IN_USE, NOT_THERE, ClaimTable, awaited_claimants
from muster.core.ledger.jobs.exclusion import OCCUPIED
from muster.core.ledger.jobs.reach import intruders, unsent
from muster.core.ledger.jobs.reports import has_expired, is_command_overdue
from muster.core.ledger.jobs.steps import RUNNING
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.loads.history import container_of
from muster.core.ledger.loads.table import Location
from muster.core.ledger.missions import steps_done
from muster.core.ledger.task import Task
from muster.core.loads import UNNAMED, LoadEvent
from muster.core.missions import step_in_words
from muster.core.progress.alerts import OUTCOME_UNKNOWN, STATION_BLOCKED
from muster.core.remedies import Remedy
from muster.core.stations import (
    ANYBODY,
    MOST_MISSES,
    OCCUPIED_M,
    OUT_OF_SERVICE,
    Station,
    StationConfig,
    StationStatus,
    members_of,
)
from muster.core.types import Pause, Pose2D, RobotId, StepStatus, TaskId
from muster.core.waits import Wait, WaitKind

MOST_NEEDS = 3
"""Loads that an alert names for one station."""
COMMAND_S = 300.0
"""[s] for which a command may run without an alert, if its step states no `duration_s`."""
SUPPLY_S = 120.0
"""[s] for which a source may report `empty` without an alert: it may be between two loads."""
_blocked = partial(cause_of, code=STATION_BLOCKED)


def station_statuses(ledger: Ledger, config: CoordinatorConfig) -> tuple[StationStatus, ...]:
    """Return all stations, in the order of the team file."""
    keeper, duty = config.stops, ledger.duty
    is_stopped = ledger.stations and keeper and keeper.is_team_stopped(duty.stops, config.vehicles)
    is_held = is_stopped or duty.team_pause is Pause.HOLDING
    table = ClaimTable(ledger)
    waiting: Counter[str] = Counter()
    for _, wait, count in ledger.job_records.waits():
        if wait.kind is WaitKind.STATION and wait.detail != RUNNING:
            waiting[wait.blocked_by] += count
    return tuple(
        StationStatus(
            name=name,
            capacity=one.config.capacity,
            group=one.config.group,
            state=one.state,
            count=None if one.state == 'unknown' else one.count,
            loads=one.loads,
            values=one.values,
            reason=one.reason,
            claims=table.claimants(name),
            waiting=waiting[name] + waiting[one.config.group],
            command=one.command,
            valid_until=one.valid_until,
            may_start=not (is_held or intruders(ledger, name)),
        )
        for name, one in ledger.stations.items()
    )


def due_review(
    config: CoordinatorConfig, ledger: Ledger, at: float, enabling: int = 0
) -> ReviewStations | None:
    """Return what the leader is to propose about stations at a team time, behind its entry that
    is `enabling` some features."""
    if not (config.stations or ledger.stations):
        return None
    configs = ledger.wanted_stations(_described(config, ledger.enabled | enabling))
    if configs != ledger.station_configs():
        return ReviewStations(at, configs)
    if occupants := dict(_changed_occupants(config, ledger)):
        return ReviewStations(at, occupants=occupants)
    is_due = any(has_expired(x, at) or is_command_overdue(x, at) for x in ledger.stations.values())
    is_due = is_due or bool(ledger.job_records.starting_by(at))
    is_due = is_due or any(
        ledger.tasks[task_id].spec.earliest_start_s <= at
        for task_id, job in ledger.job_records.active().items()
        if job.wait is not None and job.wait.kind is WaitKind.START_TIME
    )
    return ReviewStations(at) if is_due else None


def _described(config: CoordinatorConfig, features: int) -> Mapping[str, StationConfig]:
    """Return the team file's stations, with their reach if the team can keep that clear."""
    if config.floor is not None and features & Feature.REACH.value:
        return config.stations
    return {name: replace(one, reach=UNSET) for name, one in config.stations.items()}


def _changed_occupants(
    config: CoordinatorConfig, ledger: Ledger
) -> Iterator[tuple[str, tuple[RobotId, ...]]]:
    """A robot remains at a station for as long as it holds floor there."""
    for name, station in ledger.stations.items():
        if not station.occupants:
            continue
        at = config.roadmap.places.get(name)
        suspects = ledger.floor if station.occupants == ANYBODY else station.occupants
        holds = ((x, ledger.floor.get(x)) for x in suspects if x not in ledger.vehicles)
        there = tuple(sorted(x for x, hold in holds if at and hold and _is_at(hold, at)))
        if there != station.occupants:
            yield name, there


def _is_at(hold: Hold, station: Pose2D) -> bool:
    point = complex(station.x, station.y)
    return any(
        to_segment(point, a, b) < OCCUPIED_M + strip.room_m
        for strip in hold.strips
        if strip.level == station.level
        for a, b in segments(strip.line)
    )


def given_up_loads(ledger: Ledger, is_lost: Callable[[RobotId], bool]) -> Iterator[NoteCargo]:
    """Yield the reports by which tasks stop waiting for lost robots to set their loads down."""
    for row in ledger.loads.under_way.values():
        if row.report.is_kept and row.task_id in ledger.tasks and is_lost(row.holder):
            later = math.nextafter(row.report.time, math.inf)
            yield NoteCargo(
                row.task_id, row.holder, replace(row.report, is_kept=False, time=later)
            )


class StationAlerts:
    """Finds the waits for stations and outcomes that no task will end."""

    def __init__(self) -> None:
        self._since: dict[Subject, float] = {}

    @property
    def undecided(self) -> frozenset[Subject]:
        """The subjects of all causes, including those that are too new for an alert."""
        return frozenset(self._since)

    def lines(self, ledger: Ledger, alert_s: float, now: float, at: float) -> list[Cause]:
        """Return a line for each cause that has lasted, at a work time and a team time."""
        found = {line.subject: line for line in _causes(ledger, at)}
        self._since = {subject: self._since.get(subject, now) for subject in found}
        sources = _awaited_sources(ledger) if found else ()
        return [
            line
            for subject, line in found.items()
            if line.code == OUTCOME_UNKNOWN
            or now - self._since[subject] >= max(alert_s, SUPPLY_S * (subject.name in sources))
        ]


def _awaited_sources(ledger: Ledger) -> set[str]:
    """The stations and groups whose equipment is sound, and only has no load yet."""
    waits = (wait for _, wait, _ in ledger.job_records.waits() if wait.kind is WaitKind.STATION)
    configs, stations = ledger.station_configs(), ledger.stations
    return {
        name
        for name in {wait.blocked_by for wait in waits if wait.detail == 'empty'}
        for members in ([stations[x] for x in members_of(name, configs)],)
        if all(x.config.is_reported and not (x.misses or x.open_command) for x in members)
        and all(x.state == 'empty' for x in members)
    }


def _causes(ledger: Ledger, at: float) -> Iterator[Cause]:
    """Of several causes with one subject, the last is shown."""
    awaited: dict[str, Wait] = {}
    needed: dict[str, list[str]] = {}
    for task_id, wait, _ in ledger.job_records.waits():
        if wait.kind is WaitKind.OUTCOME:
            yield _about_outcome(ledger.tasks[task_id])
        elif wait.kind is WaitKind.STATION and wait.detail == OCCUPIED:
            yield _about_occupants(wait.blocked_by, ledger)
        elif wait.kind is WaitKind.STATION and wait.detail not in (IN_USE, RUNNING):
            awaited[wait.blocked_by] = wait
            needed.setdefault(wait.blocked_by, []).extend(_named_needs(ledger, task_id, wait))
    for name, wait in awaited.items():
        first = next(iter(members_of(name, ledger.station_configs())), name)
        advice = f'see to it, and run `muster station set {first}`'
        advice += ''.join(f'; {one}' for one in needed[name][:MOST_NEEDS])
        remedy = Remedy(
            f'I have emptied {first}', 'report_station', {'name': first, 'state': 'empty'}
        )
        remedies = (remedy,) if wait.detail == 'full' else ()
        yield _blocked(Subject('station', name), f'tasks wait for {wait.words}', advice, *remedies)
    yield from _about_deadlocks(ledger)
    for name, station in ledger.stations.items():
        if words := _trouble(name, station, ledger, at):
            buttons = _command_remedies(name, station)
            subject, involved = Subject('station', name), (TEAM.name,) * _is_held(station, ledger)
            yield _blocked(subject, *words, *buttons, involved=involved)
    yield from (_about_occupants(name, ledger) for name in unsent(ledger))
    for name, entry in ledger.schedules.items():
        if entry.failures > MOST_MISSES:
            what = f'the tasks of the schedule {name} keep failing'
            yield _blocked(Subject('schedule', name), what, 'see `muster tasks`')


def _about_deadlocks(ledger: Ledger) -> Iterator[Cause]:
    """The rules of claims allow no cycle, so one that arises needs a person."""
    jobs = ledger.job_records.active().items()
    awaited = {k: x.wait.blocked_by for k, x in jobs if x.wait and x.wait.detail == IN_USE}
    holders = [x for x in awaited if any(one.station for one in ledger.job_records[x].visits)]
    blockers = {task_id: awaited_claimants(ledger, task_id) for task_id in holders}
    stuck = {task_id for task_id, others in blockers.items() if others}
    while True:
        ahead = {one for task_id in stuck for one in blockers[task_id]}
        if (rest := {x for x in stuck & ahead if blockers[x] <= stuck}) == stuck:
            break
        stuck = rest
    if tasks := sorted(stuck)[:MOST_NAMED]:
        yield _blocked(
            Subject('station', awaited[tasks[0]]),
            f'{" and ".join(tasks)} each wait for a station that another of them has claimed',
            'cancel one of them, and revive it',
            *(Remedy(f'Cancel {one}', 'cancel', {'task_id': one}) for one in tasks),
        )


def _named_needs(ledger: Ledger, task_id: TaskId, wait: Wait) -> Iterator[str]:
    """Say which load a task waits for, because no other would help it."""
    if wait.detail not in ('empty', NOT_THERE):
        return
    task, name = ledger.tasks[task_id], wait.blocked_by
    there = [one.name for one in ledger.loads.held_by(Location.STATION, name)]
    takes = (x for x in ledger.job_records[task_id].visits if x.action == 'take' and not x.is_over)
    wanted = [load for visit in takes if visit.wanted == name for load in visit.loads]
    missed = (x for x in task.findings or () if (x.event, x.place) == (LoadEvent.ABSENT, name))
    wanted += [one.name for one in missed if one.name != UNNAMED]
    drops = (x for x in task.spec.steps[steps_done(task) :] if x.into and x.stops)
    wanted += [container_of(task, x) for x in drops if x.stops[-1].place == name]
    if lacking := [one for one in dict.fromkeys(wanted) if one not in there]:
        yield from (f'{task_id} needs {load} there' for load in lacking)
    elif there:
        yield f'{task_id} takes another load besides {", ".join(there[:MOST_NEEDS])}'


def _about_occupants(name: str, ledger: Ledger) -> Cause:
    station = ledger.stations[name]
    robots = station.in_reach or tuple(filter(None, station.occupants))
    return _blocked(
        Subject('station', name),
        f'a command waits until {" and ".join(robots) or "every robot"} has left the reach of '
        f'{name}',
        'let it go on, or move it away and run `muster floor clear`',
        *(Remedy(f'I have moved {x} away', 'clear_floor', {'robot': x}) for x in robots),
        involved=robots,
    )


def _command_remedies(name: str, station: Station) -> tuple[Remedy, ...]:
    command = station.open_command
    if command is None or not command.is_abandoned:
        return ()
    label = f'{name} stands, and I have cleared its request'
    return (
        Remedy(
            label,
            'report_command',
            {'name': name, 'number': str(command.number), 'outcome': 'failed'},
        ),
    )


def _is_held(station: Station, ledger: Ledger) -> bool:
    """Whether an emergency stop may be what keeps a command from being sent."""
    command, stops = station.open_command, ledger.duty.stops
    return bool(command and command.state == 'pending' and stops and stops.open)


def _trouble(name: str, station: Station, ledger: Ledger, at: float) -> tuple[str, str] | None:
    """Say what is wrong with a station, and what to do."""
    if station.state in OUT_OF_SERVICE:
        reason = station.reason and f' ({station.reason})'
        return f'{name} is {station.state}{reason}', 'check it, or run `muster station set`'
    if station.misses > MOST_MISSES and station.available and not station.config.is_reported:
        return f'robots miss a load in {name}', 'count its loads, and run `muster station set`'
    if station.misses > MOST_MISSES:
        return f'{name} reports a load, but robots find none', 'check its sensor and its place'
    if (command := station.command) is None or not command.is_open:
        return None
    if _is_held(station, ledger):
        return (
            f'{command.name} is not sent to {name}',
            (
                'end any stop of all with `muster estop --all --release`, and check the link '
                'to its equipment'
            ),
        )
    if command.state == 'pending':
        return f'nothing sends {command.name} to {name}', 'start the link to its equipment'
    task = ledger.tasks.get(command.task_id)
    is_orphan = task is None or task.state.is_final or command.is_abandoned
    steps = task.spec.steps[command.step - 1 :] if task else ()
    planned_s = steps[0].duration_s if steps else 0.0
    is_late = command.state == 'sent' and command.age_s(at) > (planned_s or COMMAND_S)
    if is_late or (is_orphan and command.state == 'unknown'):
        return (
            f'{name} has not reported the end of {command.name}',
            (
                'make sure that it neither runs nor still has the request, and run '
                f'`muster station command {name} {command.number} done`, or `failed`'
            ),
        )
    return None


def _about_outcome(task: Task) -> Cause:
    steps = task.spec.steps
    index = [one.status for one in steps].index(StepStatus.STARTED)
    what = f'{step_in_words(steps, index)} of {task.id} may have run, and its outcome is unknown'
    advice = (
        f'find out, and run `muster confirm {task.id} --step {index + 1} --outcome done`, '
        '`repeat` or `failed`'
    )
    if needed := values_needed(steps, index):
        advice += f'; `done` needs `--values` with {", ".join(needed)}, which later steps use'
    if steps[index].command:
        advice += '; before `repeat`, make sure that the machine no longer has the first request'
    labels = {'done': 'It was done', 'repeat': 'It was not done: run it', 'failed': 'Give it up'}
    remedies = tuple(
        Remedy(label, 'confirm', {'task_id': task.id, 'step': str(index + 1), 'outcome': outcome})
        for outcome, label in labels.items()
    )
    return cause_of(Subject('task', task.id), what, advice, *remedies, code=OUTCOME_UNKNOWN)
