# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I4: work is awarded within a bounded time, that of a dead robot too.

`Waits` times and judges the waits of every run. In virtual time, the referees tell it which waits
the team could end; the rest of this module reads that from a recorded history.

There, the clock of a waiting task runs only while the team could award it: a majority of the
robots lives, and a capable one that is fit and not sent home has room in its schedule. It also
stands while a lane is closed, and once the site has changed: whether a way leads to the task is
then more than a history tells. It runs in work time, the slower of the recorder's steady clock and
simulated time: leases and elections go by the one, and faults and busy bodies by the other.

A task that is given back or refused because a robot blocks it waits until that one is back. This
counts only while an injected fault has felled, killed, frozen, blinded or cut off that robot.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Iterable
from dataclasses import dataclass, field

from muster.core.types import ConfigurationError, RobotId, TaskId
from muster.core.waits import blocker_in
from muster.core.work_clock import WorkClock
from muster.invariants.record import (
    FAULT_INJECTED,
    PROCESS_EXITED,
    PROCESS_STARTED,
    RADIO_CHANGED,
    History,
    LedgerTask,
    Record,
    ledger_of,
)
from muster.invariants.verdict import Offence, Verdict

IMMOBILISING = ('partition', 'message_loss', 'process_pause', 'sensor_dropout')
DEAD_SPOT = 'the dead spot at '
"""Begins the name of a blocker that is no robot."""


@dataclass(frozen=True)
class ProgressBounds:
    """What counts as progress, from the team's configuration."""

    robots: tuple[RobotId, ...]
    """The voters of the squad."""
    schedule_capacity: int
    """Awarded and executing tasks that a robot holds at most."""
    reaward_s: float
    """[s] from the death of a robot to the next award of its work: lease, election and one
    auction."""
    award_s: float
    """[s] from a task's becoming pending to its award."""

    def __post_init__(self) -> None:
        for name in ('reaward_s', 'award_s'):
            if getattr(self, name) <= 0:
                raise ConfigurationError(f'{name} is {getattr(self, name)}, but must be positive')


class Waits:
    """Counts the time in which the team could have ended each wait, and compares it to a bound."""

    def __init__(self) -> None:
        self.lasted_s: dict[Hashable, float] = {}

    def elapse(self, seconds: float, avoidable: Iterable[Hashable]) -> None:
        """Let time pass for some waits. The others stand still."""
        for key in avoidable:
            self.lasted_s[key] = self.lasted_s.get(key, 0.0) + seconds

    def is_overdue(self, key: Hashable, bound_s: float) -> bool:
        return self.lasted_s.setdefault(key, 0.0) > bound_s


@dataclass(eq=False)
class _Wait:
    """A task that nobody works on."""

    task_id: TaskId
    since: Record
    is_orphan: bool
    """It was the work of a robot that died."""
    blocker: RobotId = ''
    """The robot that was in its way."""


@dataclass
class _Team:
    """Who lives, who is fit and who holds what, as the history tells."""

    alive: set[RobotId] = field(default_factory=set)
    dead: set[RobotId] = field(default_factory=set)
    """Robots whose process has exited and not been started again."""
    unfit: set[RobotId] = field(default_factory=set)
    down_until: dict[RobotId, float] = field(default_factory=dict)
    """The node time at which the injected fault that keeps each robot from moving ends."""
    offline: set[RobotId] = field(default_factory=set)
    """Robots that the simulator leaves without radio."""
    has_dead_spot: bool = False
    at_home: set[RobotId] = field(default_factory=set)
    """Robots that an operator has sent there."""
    paused: set[RobotId] = field(default_factory=set)
    taken: set[RobotId] = field(default_factory=set)
    halts: set[str] = field(default_factory=set)
    """Interrupted tasks, and reasons for which no task need be awarded."""
    closed_lanes: set[str] = field(default_factory=set)
    holds: dict[TaskId, tuple[RobotId, ...]] = field(default_factory=dict)
    attempts: dict[TaskId, int] = field(default_factory=dict)
    over: set[TaskId] = field(default_factory=set)

    def is_down(self, robot: RobotId, node_time: float) -> bool:
        if robot in self.offline or (self.has_dead_spot and robot.startswith(DEAD_SPOT)):
            return True
        return robot in self.dead or node_time < self.down_until.get(robot, -math.inf)

    def room(self, robot: RobotId, capacity: int) -> bool:
        held = sum(robot in crew for crew in self.holds.values())
        away = self.unfit | self.at_home | self.paused | self.taken | self.offline
        return robot in self.alive - away and held < capacity


def check_progress(history: History, bounds: ProgressBounds) -> Verdict:
    """Check I4 over a whole run."""
    replay = _Replay(bounds, ledger_of(history))
    before: Record | None = None
    clock, lag_s, newest_at = WorkClock(), 0.0, -math.inf
    for record in history:
        newest_at = max(newest_at, record.at)  # robots' events arrive in any order
        lost_s = clock.lag_s(record.steady, newest_at) - lag_s
        lag_s += lost_s
        if before is not None:
            replay.elapse(before.at, max(0.0, record.steady - before.steady - lost_s))
        replay.apply(record)
        before = record
    return replay.verdict()


class _Replay:
    """Walks through a history, timing what waits."""

    def __init__(self, bounds: ProgressBounds, ledger: dict[TaskId, LedgerTask]) -> None:
        self._bounds = bounds
        self._ledger = ledger
        self._team = _Team()
        self._waits: dict[TaskId, _Wait] = {}
        self._timer, self._awards = Waits(), list[_Wait]()
        self._offences: list[Offence] = []
        self._steps: dict[str, Callable[[Record], None]] = {
            'task_submitted': self._submitted,
            'task_awarded': self._awarded,
            'task_released': self._released,
            'auction_closed': self._refused,
            'task_done': self._over,
            'task_failed': self._over,
            'task_cancelled': self._over,
            'robot_joined': lambda one: self._team.alive.add(one.subject or one.robot),
            'robot_fit': self._fit,
            'robot_unfit': lambda one: self._team.unfit.add(one.subject or one.robot),
            'robot_sent_home': lambda record: self._team.at_home.add(record.subject),
            'robot_called_back': lambda record: self._team.at_home.discard(record.subject),
            'robot_paused': lambda record: self._team.paused.add(record.subject),
            'robot_resumed': lambda record: self._team.paused.discard(record.subject),
            'robot_taken': lambda record: self._team.taken.add(record.subject),
            'robot_given_back': lambda record: self._team.taken.discard(record.subject),
            'lane_closed': lambda record: self._team.closed_lanes.add(record.detail),
            'lane_opened': lambda record: self._team.closed_lanes.discard(record.detail),
            'robot_leaving': lambda record: self._team.alive.discard(record.subject),
            'task_interrupted': lambda record: self._team.halts.add(record.task_id),
            'task_resumed': lambda record: self._team.halts.discard(record.task_id),
            'evacuation_started': lambda record: self._team.halts.add('evacuation'),
            'evacuation_ended': lambda record: self._team.halts.discard('evacuation'),
            'site_changed': lambda record: self._team.halts.add('site'),
            FAULT_INJECTED: self._hit,
            RADIO_CHANGED: self._radio_changed,
            PROCESS_EXITED: self._died,
            PROCESS_STARTED: lambda record: self._team.dead.discard(record.subject),
        }

    def elapse(self, node_time: float, seconds: float) -> None:
        """Time passes between two records; it counts for those tasks that the team could award."""
        alive = self._team.alive.intersection(self._bounds.robots) - self._team.offline
        if 2 * len(alive) <= len(self._bounds.robots) or self._team.closed_lanes:
            return
        free = (x for x in self._waits.values() if not self._team.is_down(x.blocker, node_time))
        self._timer.elapse(seconds, (x for x in free if self._is_awardable(x.task_id, node_time)))

    def apply(self, record: Record) -> None:
        if step := self._steps.get(record.kind):
            step(record)

    def verdict(self) -> Verdict:
        """The run is over: what still waits has waited until here."""
        for wait in self._waits.values():
            self._judge(wait, None)
        orphans = [wait for wait in self._awards if wait.is_orphan]
        evidence = f'{len(self._awards)} awards, {len(orphans)} of them of work of dead robots'
        for name, waits, bound in (
            ('wait', [w for w in self._awards if not w.is_orphan], self._bounds.award_s),
            ('re-award', orphans, self._bounds.reaward_s),
        ):
            if waits:
                worst = max(waits, key=self._timer.lasted_s.__getitem__)
                took = f'{self._timer.lasted_s[worst]:.2f} s'
                evidence += f'; longest {name} {took} ({worst.task_id}, bound {bound:.2f} s)'
        if blocked := sum(bool(wait.blocker) for wait in self._awards):
            evidence += f'; {blocked} not timed while a disabled robot was in the way'
        return Verdict(
            invariant='I4',
            promise='progress',
            checked=len(self._awards),
            evidence=evidence,
            offences=tuple(self._offences),
        )

    def _is_awardable(self, task_id: TaskId, node_time: float) -> bool:
        task = self._ledger.get(task_id)
        if task is None or self._team.halts & {task_id, 'evacuation', 'site'}:
            return False
        if node_time < task.earliest_start_s or not self._team.over.issuperset(task.predecessors):
            return False
        if task.starts_with:
            return False  # whether its partners could be had too is more than a history tells
        able = sum(
            self._team.room(robot, self._bounds.schedule_capacity) for robot in task.capable
        )
        return able >= (task.robots_needed if task.robots_needed == 1 else len(task.capable))

    def _submitted(self, record: Record) -> None:
        if record.task_id not in self._team.attempts:
            self._team.attempts[record.task_id] = 0
            self._wait(record.task_id, record, is_orphan=False)

    def _awarded(self, record: Record) -> None:
        known = self._team.attempts.get(record.task_id, 0)
        if record.attempt <= known or record.task_id in self._team.over:
            return
        self._team.attempts[record.task_id] = record.attempt
        wait = self._waits.pop(record.task_id, None)
        if wait is not None:
            self._judge(wait, record)
            self._awards.append(wait)
        crew = tuple(record.data.get('crew', (record.subject,)))
        if self._team.dead.intersection(crew):
            # Nobody had noticed yet: the wait begins anew, as that of any work of a dead robot.
            self._wait(record.task_id, record, is_orphan=True)
        else:
            self._team.holds[record.task_id] = crew
            self._team.alive.update(crew)

    def _released(self, record: Record) -> None:
        # A leader elected later may tell of a release that an award has overtaken.
        if record.attempt < self._team.attempts.get(record.task_id, 0):
            return
        if self._team.holds.pop(record.task_id, None) is not None:
            self._wait(record.task_id, record, is_orphan=False)
        self._note_blocker(record.task_id, record.detail, record.at)

    def _refused(self, record: Record) -> None:
        for task_id, reasons in record.data.get('refusals', {}).items():
            for reason in reasons.values():
                self._note_blocker(task_id, reason, record.at)

    def _note_blocker(self, task_id: TaskId, reason: str, node_time: float) -> None:
        robot = blocker_in(reason)
        if task_id in self._waits and self._team.is_down(robot, node_time):
            self._waits[task_id].blocker = robot

    def _radio_changed(self, record: Record) -> None:
        self._team.offline = set(record.data)

    def _hit(self, record: Record) -> None:
        self._team.has_dead_spot |= record.data.get('failure') == 'dead_spot'
        if record.data.get('has_fallen'):
            self._team.down_until[record.subject] = math.inf
        elif record.data.get('has_bitten') and record.data.get('failure') in IMMOBILISING:
            for robot in (record.subject, *record.data.get('companions', ())):
                self._team.down_until[robot] = record.at + (
                    record.data.get('duration_s') or math.inf
                )

    def _over(self, record: Record) -> None:
        self._team.over.add(record.task_id)
        self._team.holds.pop(record.task_id, None)
        self._waits.pop(record.task_id, None)

    def _fit(self, record: Record) -> None:
        self._team.unfit.discard(record.subject or record.robot)
        self._team.down_until.pop(record.subject or record.robot, None)

    def _died(self, record: Record) -> None:
        self._team.dead.add(record.subject)
        self._team.alive.discard(record.subject)
        # It says so itself when its next life begins unfit.
        self._team.unfit.discard(record.subject)
        if record.subject in self._team.offline:
            return  # Nobody can know of this death, so its tasks are timed from their release.
        orphaned = [task for task, crew in self._team.holds.items() if record.subject in crew]
        for task_id in orphaned:
            del self._team.holds[task_id]
            self._wait(task_id, record, is_orphan=True)

    def _wait(self, task_id: TaskId, since: Record, *, is_orphan: bool) -> None:
        if task_id not in self._team.over:
            self._waits.setdefault(task_id, _Wait(task_id, since, is_orphan))

    def _judge(self, wait: _Wait, award: Record | None) -> None:
        bound = self._bounds.reaward_s if wait.is_orphan else self._bounds.award_s
        if not self._timer.is_overdue(wait, bound):
            return
        why = f'after the death of {wait.since.subject}' if wait.is_orphan else wait.since.kind
        ended = 'was awarded' if award is not None else 'was still not awarded'
        text = (
            f'{wait.task_id} ({why}) {ended} after {self._timer.lasted_s[wait]:.2f} s in which a '
            f'capable robot had room; bound {bound:.2f} s'
        )
        self._offences.append(Offence(text, (wait.since, award) if award else (wait.since,)))
