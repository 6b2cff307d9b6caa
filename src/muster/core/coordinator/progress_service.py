# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the monitor of progress beside the traffic controller, and words its alerts."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial

from msgspec.structs import replace

from muster.core.alerts import Cause, Condition, Facts, Subject, cause_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.status.explanation import Explanation
from muster.core.coordinator.status.stations import StationAlerts
from muster.core.coordinator.status.stuck_tasks import CODE as TASKS_BLOCKED
from muster.core.coordinator.status.stuck_tasks import REPORTED, Robots, StuckTasks
from muster.core.floor.evacuation import RollCall
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Immobility
from muster.core.floor.walker import Walker
from muster.core.ledger.hand_over.meetings import awaited_partners
from muster.core.ledger.jobs.claims import awaited_claimants
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.setbacks import failing_tasks
from muster.core.progress.alerts import (
    BARRIER_KINDS,
    CODES,
    KEEPS_RESTARTING,
    STATION_BLOCKED,
    RobotAlerts,
    about_barrier,
    about_failures,
    subject_of,
)
from muster.core.progress.monitor import Finding, Halts, ProgressMonitor
from muster.core.remedies import Remedy
from muster.core.site.rules import RouteConditions
from muster.core.types import Instant, RobotId, TaskId
from muster.core.waits import WaitKind

EVACUATION = 'evacuation_incomplete'
NOT_READY = 'planner_not_ready'
ALERTS = (*CODES, EVACUATION, NOT_READY)
COMPILING = (
    'the leader is still compiling its traffic planner, so robots whose paths cross wait. This '
    'ends by itself within minutes; to avoid it, run `muster prepare` before the first start'
)
NOT_ALL = 'not every robot can evacuate'
_OWN_STATES = (Immobility.FALLEN, Immobility.STOPPED, Immobility.UNFIT, Immobility.PAUSED)


class ProgressService:
    """Lives on the team's leader for one term."""

    def __init__(
        self,
        graph: FloorGraph,
        walkers: Mapping[RobotId, Walker],
        explain: Callable[[TaskId], Explanation | None],
        now: float,
    ) -> None:
        self.monitor = ProgressMonitor(graph, walkers, now)
        self.alerts: list[Warn] = []
        """As of the last look."""
        self._robot_alerts = RobotAlerts()
        self._tasks = StuckTasks(explain)
        self._stations = StationAlerts()
        self._roll_call = RollCall()

    def tick(
        self,
        config: CoordinatorConfig,
        ledger: Ledger,
        now: Instant,
        more: Callable[[], Iterable[Cause]] = tuple,
        has_broker: bool = True,
    ) -> list[Warn]:
        """The state of all its alerts, or nothing if no look is due. The ledger is the team's."""
        monitor, walkers = self.monitor, self.monitor.walkers
        halts = {name: _halt_of(name, ledger) for name in ledger.vehicles}
        monitor.table = config.recovery
        monitor.crossing = [k for k, x in ledger.duty.crossings.items() if now.node < x.due_at]
        monitor.idle = [name for name in ledger.vehicles if not ledger.held_by(name)]
        monitor.partners = dict(awaited_partners(ledger))
        monitor.claimants = partial(awaited_claimants, ledger)
        lanes = RouteConditions(ledger.closed_lanes, ledger.blockers)
        if not monitor.tick(config.roadmap, lanes, halts, now.work):
            return []
        findings = [one for one in monitor.findings if not _is_resumed(one, ledger)]
        lines = self._robot_alerts.lines(
            findings, walkers, config.roadmap, now.work, ledger.former_members()
        )
        named = {one.subject.name for one in lines}
        lines += map(about_barrier, monitor.barriers.known)
        lines += more()
        restarting = {one.subject.name for one in lines if one.code == KEEPS_RESTARTING}
        lines += about_failures(
            one
            for one in (*monitor.failing(), *failing_tasks(ledger, now.node))
            if one.task_id in ledger.index.open and one.task_id not in restarting
        )
        robots = Robots(
            idle={name for name, one in walkers.items() if one.can_make_room},
            hindered={
                x.walker.name: x.stall.cause
                for x in monitor.findings
                if x.stall.cause and not monitor.is_unhindered(x.walker.name)
            },
            unhindered=set(filter(monitor.is_unhindered, walkers)),
            present=walkers.keys(),
            has_stood=monitor.has_stood,
            named=named,
            is_any_at_work=any(
                _is_at_work(x) for k, x in walkers.items() if k not in monitor.stuck
            ),
        )
        lines += self._tasks.lines(config, ledger, robots, now.work, now.node)
        if not has_broker:  # That has its own alert, and no vehicle is to blame for its silence.
            lines = [one for one in lines if one.subject.kind != 'vehicle']
            self._tasks.forget('vehicle')
        lines = [_with_steps(x, ledger) for one in lines for x in _unless_cleared(one, ledger)]
        if not ledger.duty.is_shut_down:
            lines += self._stations.lines(
                ledger, config.recovery.station.alert_s, now.work, now.node
            )
        if ledger.duty.shutdown is not None:
            lines = [one for one in lines if not _is_planned(one, walkers, ledger)]
        alerts, undecided = [], self._undecided(robots, ledger) | self._stations.undecided
        for code in CODES:
            causes = (one for one in lines if one.code == code)
            unsure = self._tasks.undecided if code == TASKS_BLOCKED else undecided
            alerts.append(Warn.about(code, causes, undecided=unsure))
        is_awaited = monitor.is_loading and any(
            one.path and monitor.has_stood(name) for name, one in walkers.items()
        )
        not_ready = Warn(NOT_READY, is_awaited, COMPILING if is_awaited else '')
        alerts += self._evacuation(ledger, now.work), not_ready
        ruled_out = frozenset(self._ruled_out(halts))
        self.alerts = [replace(one, ruled_out=ruled_out) for one in alerts]
        return self.alerts

    def _ruled_out(self, halts: Halts) -> Iterator[tuple[str, Condition]]:
        """Yield the states that a robot's own report contradicts, or the ledger for a vehicle."""
        monitor = self.monitor
        for name in filter(monitor.has_reported, monitor.walkers):
            state = self._condition_of(monitor.walkers[name])
            yield from ((name, one) for one in REPORTED if one is not state)
        for name in (name for name, halt in halts.items() if halt not in _OWN_STATES):
            yield from ((name, one) for one in (Condition.STOPPED, Condition.PAUSED))

    def _undecided(self, robots: Robots, ledger: Ledger) -> frozenset[Subject]:
        """Bodies that stand and have no alert yet. A barrier is only found by walking up to it,
        so one may be there for as long as the team has work."""
        bodies = (
            subject_of(one)
            for name, one in self.monitor.walkers.items()
            if name not in robots.named
            and (one.is_silent or name in robots.hindered or robots.has_stood(name))
        )
        kinds = BARRIER_KINDS.values() if len(ledger.tasks) > ledger.count_ended else ()
        return frozenset((*bodies, *(Subject(kind, '') for kind in kinds)))

    def _evacuation(self, ledger: Ledger, now: float) -> Warn:
        walkers = {k: x for k, x in self.monitor.walkers.items() if not _is_cleared(k, ledger)}
        duty = ledger.duty
        missing = self._roll_call.missing(walkers, duty.is_evacuating, duty.paused, now)
        causes = tuple(
            Cause(
                subject_of(walkers[name]),
                f'{NOT_ALL}. {name} {why}',
                remedies,
                facts=Facts(self._condition_of(walkers[name])),
            )
            for name, (why, remedies) in missing.items()
        )
        lines = [f'{name} {why}' for name, (why, _) in missing.items()]
        text = '. '.join([NOT_ALL, *lines]) if lines else ''
        remedies = tuple(x for one in causes for x in one.remedies)
        return Warn(EVACUATION, bool(causes), text, True, remedies, causes)

    def _condition_of(self, walker: Walker) -> Condition:
        """Return the state that keeps a robot from moving; `NOT_EVACUATED` if it has none."""
        if walker.is_silent:
            return Condition.SILENT
        cause = self.monitor.stall_of(walker.name).cause
        return Condition[cause.name] if cause and cause in _OWN_STATES else Condition.NOT_EVACUATED


def _with_steps(line: Cause, ledger: Ledger) -> Cause:
    """Have each confirmation name its step, so that an old button cannot confirm a later one."""
    remedies = []
    for one in line.remedies:
        task = ledger.tasks.get(str(one.arguments.get('task_id')))
        if one.operation == 'confirm' and task and task.progress:
            one = Remedy(
                one.label, one.operation, one.arguments | {'step': str(task.progress.step + 1)}
            )
        remedies.append(one)
    return replace(line, remedies=tuple(remedies))


def _is_cleared(robot: RobotId, ledger: Ledger) -> bool:
    return robot in ledger.floor and ledger.floor[robot].is_cleared


def _unless_cleared(line: Cause, ledger: Ledger) -> Iterator[Cause]:
    """Nobody is asked a second time to clear a floor. A line stays only if others are held up."""
    name, asks = line.subject.name, (x.operation == 'clear_floor' for x in line.remedies)
    if not (any(asks) and _is_cleared(name, ledger)):
        yield line
    elif line.code in ('floor_blocked', TASKS_BLOCKED):
        what = f'the floor of {name} is cleared, and stays held until it cannot be retreating'
        has_left = name in ledger.former_members()
        facts = Facts(Condition.HAS_LEFT if has_left else Condition.OFF_THE_FLOOR)
        yield cause_of(line.subject, what, 'wait for that', code=line.code, facts=facts)


def _is_resumed(finding: Finding, ledger: Ledger) -> bool:
    """A robot that was out of touch reports a pause until its ledger has caught up."""
    if finding.stall.cause is Immobility.TEAM_PAUSED:
        return not ledger.duty.pause
    is_paused = finding.stall.cause is Immobility.PAUSED and not finding.walker.is_vehicle
    return is_paused and finding.walker.name not in ledger.duty.paused


def _is_planned(line: Cause, walkers: Mapping[RobotId, Walker], ledger: Ledger) -> bool:
    """Whether a shutdown explains an alert. A robot that is heard and in trouble keeps its own."""
    wait = line.facts.wait if line.facts else None
    if line.code == TASKS_BLOCKED and ledger.duty.is_shut_down:
        return wait is None or wait.kind is not WaitKind.EVACUATION  # No start-up ends that.
    if line.code == TASKS_BLOCKED and line.subject.kind == 'robot':
        return ledger.duty.may_be_off(line.subject.name)
    if line.code == TASKS_BLOCKED and wait is not None and wait.kind is WaitKind.ROBOT:
        return True  # One that is still off may take the task.
    names = line.involved if line.code == STATION_BLOCKED else (line.subject.name,)
    return any(x in walkers and walkers[x].is_silent and ledger.duty.may_be_off(x) for x in names)


def _is_at_work(walker: Walker) -> bool:
    is_heard = walker.is_crossing or not (walker.is_vehicle or walker.is_silent)
    return is_heard and bool(walker.goals or walker.request.is_working)


def _halt_of(vehicle: RobotId, ledger: Ledger) -> Immobility | None:
    """Why a vehicle does not drive; None if it does whenever it has work or is in the way."""
    if ledger.vehicles[vehicle].is_stopped:
        return Immobility.STOPPED
    if vehicle in ledger.duty.paused:
        return Immobility.PAUSED
    is_unconfirmed = any(map(awaits_confirmation, ledger.held_by(vehicle)))
    return None if ledger.commands_vehicle(vehicle) and not is_unconfirmed else Immobility.PARKED
