# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What came of a run, computed from its records alone, so that it can be said again from the
file."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypeVar

import msgspec

from muster.core.allocation.config import AuctionConfig
from muster.core.membership.config import MembershipConfig
from muster.core.types import TEAM, ConfigurationError, RobotId, TaskId, TaskState
from muster.dashboard.fallbacks import Fallback, defects, fallbacks_in
from muster.extensions.vehicles.simulation.vehicle import TOUCHED
from muster.invariants import History, Record, Verdict
from muster.invariants.camera_walk import CameraWalk
from muster.invariants.check import check_all
from muster.invariants.progress import ProgressBounds
from muster.invariants.record import (
    ALERT_RAISED,
    CAMERA_JUDGED,
    DELIVERIES_JUDGED,
    ENCOUNTERS_JUDGED,
    FAULT_INJECTED,
    OFFLINE_MOTION_JUDGED,
    PROCESS_EXITED,
    PROCESS_GIVEN_UP,
    PROCESS_STARTED,
    REQUEST_ANSWERED,
    REQUEST_PLAYED,
    RUN_ENDED,
    RUN_READY,
    RUN_STARTED,
    SEPARATION_MEASURED,
    LedgerTask,
    ledger_of,
)
from muster.invariants.separation import check_separation
from muster.runtime.files.scenario_file import Sensors
from muster.runtime.files.team_file import Coordination
from muster.scenarios.play.requests import RequestLine, cancelled_by
from muster.simulation.referees import table

T = TypeVar('T')
INVARIANTS = tuple(row.name for row in table.INVARIANTS)
SENSORS = Sensors(pose_error_m=0.01)
"""Those of the physics simulation."""
NEWS_S = 1.0
"""[s] for commits, messages and the recorder's own turn on a busy machine."""


class RunFacts(msgspec.Struct, frozen=True, kw_only=True):
    """The `data` of a `run_started` record: what was run, and what it is judged by."""

    title: str
    team: str
    world: str
    """Name or path of the world file."""
    team_file: str
    seed: int
    rate: float
    robots: tuple[RobotId, ...]
    expected_tasks: int
    schedule_capacity: int
    reaward_s: float
    award_s: float
    has_stock_drivers: bool = False
    """All robots have."""

    @property
    def bounds(self) -> ProgressBounds:
        return ProgressBounds(self.robots, self.schedule_capacity, self.reaward_s, self.award_s)


class TaskLine(msgspec.Struct, frozen=True, kw_only=True):
    """A task, as it ended."""

    task_id: TaskId
    request_id: str
    is_own: bool
    """The team itself asked for it."""
    what: str
    state: str
    robot: RobotId
    attempts: int
    waited_s: float | None
    """From submission to the start of the attempt that counts."""
    took_s: float | None
    """From that start to the end."""
    why: str


class FaultLine(msgspec.Struct, frozen=True, kw_only=True):
    """A fault that was injected on purpose."""

    at_s: float
    robot: RobotId
    failure: str
    was_leader: bool
    has_bitten: bool
    detail: str


class Failover(msgspec.Struct, frozen=True, kw_only=True):
    """A leader died and another took over."""

    at_s: float
    died: RobotId
    successor: RobotId
    """Empty when nobody took over."""
    took_s: float | None
    """[s] steady clock, from the end of the process to the news of the election."""


class Return(msgspec.Struct, frozen=True, kw_only=True):
    """A robot whose process died and was started again."""

    robot: RobotId
    away_s: float
    """[s] node clock, from the end of the process to the next start."""
    joined: bool
    """The team took it in again."""
    awards_since: int


class ApartLine(msgspec.Struct, frozen=True, kw_only=True):
    """What a robot did while nobody led it, and what became of that."""

    robot: RobotId
    task_id: TaskId
    became: str
    why: str


class RunSummary(msgspec.Struct, frozen=True, kw_only=True):
    """A run in figures. `shortcomings` is empty exactly when it passed."""

    facts: RunFacts
    lasted_s: float
    """[s] node clock, from ready to the end."""
    tasks: tuple[TaskLine, ...]
    faults: tuple[FaultLine, ...]
    failovers: tuple[Failover, ...]
    returns: tuple[Return, ...]
    verdicts: tuple[Verdict, ...]
    shortcomings: tuple[str, ...]
    apart: tuple[ApartLine, ...] = ()
    requests: tuple[RequestLine, ...] = ()
    missed_deadlines: tuple[TaskId, ...] = ()
    """The tasks that were not done by their hard deadline."""
    sensed: str = SENSORS.describe()
    fallbacks: tuple[Fallback, ...] = ()
    cameras: tuple[CameraWalk, ...] = ()
    """One for each camera ladder of each robot."""

    @property
    def unchecked(self) -> tuple[str, ...]:
        """The invariants for which the record lacks the facts."""
        judged = {one.invariant for one in self.verdicts}
        return tuple(name for name in INVARIANTS if name not in judged)

    @property
    def passed(self) -> bool:
        return not self.shortcomings


def progress_bounds(coordination: Coordination, stopping_s: float = 0.0) -> tuple[float, float]:
    """How long work may wait, from a team's time constants: `reaward_s` and `award_s`.

    Work of a dead robot is given away once its authority has certainly ended, and a leader elected
    meanwhile counts the silence from its own election. An award takes an auction, which waits for
    the bids of robots that seem alive, and is held again when nobody could bid; the leader may die
    at any moment of it.
    """
    election = 2 * coordination.election_max_s
    auction = coordination.bid_timeout_s + AuctionConfig().retry_s
    membership = MembershipConfig(
        report_s=coordination.report_s,
        detection_s=coordination.detection_s,
        lease_s=coordination.lease_s,
        clock_drift=coordination.clock_drift,
        grace_s=coordination.lease_grace_s,
        stopping_s=stopping_s,
    )
    reaward = membership.release_wait_s + election + auction + NEWS_S
    return reaward, coordination.detection_s + election + 2 * auction + NEWS_S


def summarise(history: History) -> RunSummary:
    """Judge a run.

    Raises
    ------
    ConfigurationError
        if the history has no `run_started` record, so nobody can say what was run.
    """
    facts = facts_of(history)
    ledger = ledger_of(history)
    start = next((record.at for record in history if record.kind == RUN_READY), 0.0)
    end = history[-1].at
    verdicts = check_all(history, facts.bounds)
    verdicts += tuple(check_separation(one) for one in history if one.kind == SEPARATION_MEASURED)
    verdicts += _decoded(
        history, Verdict, OFFLINE_MOTION_JUDGED, DELIVERIES_JUDGED, ENCOUNTERS_JUDGED
    )
    cameras = _decoded(history, CameraWalk, CAMERA_JUDGED)
    by_camera = ' Those with a camera ladder for people recognised them only by that.'
    stock = 'The robots had only the pose, clouds and pictures of the stock drivers of a G1.'
    sensed = stock if facts.has_stock_drivers else SENSORS.describe()
    summary = RunSummary(
        facts=facts,
        lasted_s=end - start,
        tasks=tuple(_task_line(task_id, task) for task_id, task in sorted(ledger.items())),
        faults=tuple(_fault_line(one, start) for one in history if one.kind == FAULT_INJECTED),
        failovers=tuple(_failovers(history, start)),
        returns=tuple(_returns(history)),
        verdicts=verdicts,
        apart=tuple(_apart(history)),
        requests=_decoded(history, RequestLine, REQUEST_PLAYED),
        missed_deadlines=tuple(key for key in sorted(ledger) if ledger[key].misses_deadline(end)),
        fallbacks=fallbacks_in(history),
        cameras=cameras,
        sensed=sensed + by_camera * any(one.guards for one in cameras),
        shortcomings=(),
    )
    return msgspec.structs.replace(summary, shortcomings=tuple(_shortcomings(history, summary)))


def facts_of(history: History) -> RunFacts:
    """What was run; ConfigurationError when the history does not say."""
    for record in history:
        if record.kind == RUN_STARTED:
            return msgspec.convert(record.data, RunFacts)
    raise ConfigurationError('the record has no run_started: it is not that of a demo')


def _shortcomings(history: History, run: RunSummary) -> Iterable[str]:
    """Everything that keeps a run from having passed, in words."""
    ending = next((record for record in history if record.kind == RUN_ENDED), None)
    if ending is None:
        yield 'the run was cut short'
    elif ending.detail:
        yield ending.detail
    told = ending.detail if ending is not None else ''
    asked = sum(not task.is_own for task in run.tasks)
    requests, expected = run.requests, run.facts.expected_tasks
    yield from (str(one) for one in requests if one.problem)
    if asked < expected or (asked > expected and not requests):
        yield f'{asked} tasks are in the ledger, but {expected} were asked for'
    for task in run.tasks:
        is_meant = task.is_own or task.task_id in cancelled_by(requests)
        is_void = is_meant and task.state == TaskState.CANCELLED.name
        if not TaskState[task.state].is_final:
            yield f'{task.task_id} ({task.what}) is not done: it is {task.state}'
        elif task.state != TaskState.DONE.name and not is_void:
            yield f'{task.task_id} ({task.what}) is {task.state}: {task.why}'
    for answer in history:
        if answer.kind == REQUEST_ANSWERED and not answer.data.get('accepted'):
            yield f'request {answer.data.get("request_id")} was refused: {answer.detail}'
    for fault in run.faults:
        if not fault.has_bitten:
            yield f'{fault.failure} of {fault.robot} had no effect: {fault.detail}'
    for failover in run.failovers:
        if failover.took_s is None:
            yield f'nobody took over from {failover.died}'
    for back in run.returns:
        if not back.joined:
            yield f'{back.robot} restarted but did not rejoin'
    for record in history:
        if record.kind == PROCESS_GIVEN_UP and record.detail not in told:
            yield record.detail
    alerts = (record.detail for record in history if record.kind == ALERT_RAISED)
    if contact := next((text for text in alerts if TOUCHED.description in text), ''):
        yield contact
    for verdict in run.verdicts:
        if not verdict.holds:
            yield f'{verdict.invariant} ({verdict.promise}) is broken: {verdict.offences[0].text}'
    yield from defects(run.fallbacks)
    yield from (text for one in run.cameras for text in one.offences)


def _decoded(history: History, as_type: type[T], *kinds: str) -> tuple[T, ...]:
    return tuple(msgspec.convert(one.data, as_type) for one in history if one.kind in kinds)


def _task_line(task_id: TaskId, task: LedgerTask) -> TaskLine:
    # An attempt that ended before its start was written has none: then the award is the start.
    started = task.started_at_s or task.awarded_at_s
    has_started, has_ended = started > 0, task.ended_at_s > 0
    return TaskLine(
        task_id=task_id,
        request_id=task.request_id,
        is_own=task.requester == TEAM,
        what=f'{task.kind} {" > ".join(task.stops)}'.rstrip(),
        state=task.state,
        robot=task.robot,
        attempts=task.attempt,
        waited_s=started - task.submitted_at_s if has_started else None,
        took_s=task.ended_at_s - started if has_started and has_ended else None,
        why=task.award_reason if task.state == TaskState.DONE.name else task.detail,
    )


def _fault_line(record: Record, start: float) -> FaultLine:
    return FaultLine(
        at_s=record.at - start,
        robot=record.subject,
        failure=str(record.data.get('failure', '')),
        was_leader=bool(record.data.get('was_leader')),
        has_bitten=bool(record.data.get('has_bitten')),
        detail=record.detail,
    )


def _failovers(history: History, start: float) -> Iterable[Failover]:
    leader = ''
    died: Record | None = None
    for record in history:
        if record.kind in ('leader_elected', RUN_READY):
            leader = record.subject or record.robot
            if died is not None and leader != died.subject:
                at_s, took = died.at - start, record.steady - died.steady
                yield Failover(at_s=at_s, died=died.subject, successor=leader, took_s=took)
                died = None
        elif record.kind == PROCESS_EXITED and leader and record.subject == leader:
            died = record
    if died is not None:
        yield Failover(at_s=died.at - start, died=died.subject, successor='', took_s=None)


def _apart(history: History) -> Iterable[ApartLine]:
    for record in history:
        if record.kind == 'reconciled':
            for task_id, one in record.data.items():
                yield ApartLine(
                    robot=record.subject, task_id=task_id, became=one['became'], why=one['why']
                )


def _returns(history: History) -> Iterable[Return]:
    exits: dict[RobotId, Record] = {}
    for index, record in enumerate(history):
        if record.kind == PROCESS_EXITED:
            exits[record.subject] = record
        elif record.kind == PROCESS_STARTED and record.subject in exits:
            later = [one for one in history[index:] if record.subject in (one.subject, one.robot)]
            yield Return(
                robot=record.subject,
                away_s=record.at - exits.pop(record.subject).at,
                joined=any(one.kind == 'robot_joined' for one in later),
                awards_since=sum(one.kind == 'task_awarded' for one in later),
            )
