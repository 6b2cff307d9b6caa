# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I15 and I16 on the bodies' true state. It shares no code with the monitor of progress.

I15: a task that a healthy robot could do is done, whatever blocks other tasks.
I16: whatever makes no progress has a true cause, and an alert if only a person can end it.
"""

from __future__ import annotations

import itertools
import math
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

from muster.core.ledger.task import Task
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, RobotId, TaskId, TaskState, separation
from muster.scenarios.virtual.link import VirtualLink
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.referee import InvariantViolationError

PERIOD_S = 1.0
CAUSE_S, AGAIN_S = 35.0, 12.0
"""[s] without progress after which a robot or a task must state a cause, and between two
questions to a task that has none."""
ALERT_S = 50.0
"""[s] under one leader after which an alert must name a robot that is down."""
SILENCE_S = 150.0
"""[s] for which open work may stand still everywhere without any alert."""
LOCAL_S = 90.0
"""[s] for which a robot may be unproductive while it could do a task that waits."""
STALE_S = 20.0
"""[s] for which an alert may outlast its cause, and a task wait after its way has opened."""
UNSEEN_S = 240.0
"""[s] for which an alert may outlast an obstacle, since nobody sees that go away."""
STRIDE_M, PASSES = 0.7, 4
AROUND_M = 2.5
"""[m] from a robot that cannot move within which no lane counts as free."""
FALLEN_M = 1.8
"""[m] from a fallen robot within which no route passes."""
NEVER_TRUE = (
    'files_differ',
    'other_constants',
    'two_teams',
    'floor_unprotected',
    'vehicle_message_dropped',
    'vehicle_size_unknown',
)
"""Alerts for which no shift gives a cause."""
ABOUT_ROBOTS = ('floor_blocked', 'robot_down', 'robot_stuck')


@dataclass
class _Track:
    """The true progress of one body."""

    work: object = None
    share: float = 0.0
    marks: list[Pose2D] = field(default_factory=list)
    advanced_at: float = 0.0
    """When its work last got on."""
    stalled_at: float = -math.inf
    """When it last could not move, or had got nowhere for a while."""
    explained_at: float = 0.0
    down_since: float = math.inf
    free_since: float = math.inf
    """Since when it has been healthy, and idle or behind a robot that cannot move."""

    def note(self, body: KinematicBody, now: float) -> None:
        work, last = body.work, body.last
        if work != self.work:
            self.work, self.share, self.marks, self.advanced_at = work, 0.0, [body.pose], now
        if work is None:
            return
        if last.progress > self.share and not last.path:
            self.share, self.advanced_at = last.progress, now
        if separation(self.marks[-1], body.pose) > STRIDE_M:
            if sum(separation(x, body.pose) < STRIDE_M for x in self.marks) <= 2 * PASSES:
                self.advanced_at = now
            self.marks.append(body.pose)


class ShiftReferee:
    """Watches one run; call `check` every `PERIOD_S`."""

    def __init__(self, link: VirtualLink) -> None:
        self.only_counts = False
        """Violations are counted in `found`, but do not end the run."""
        self.found: Counter[str] = Counter()
        self.notes: list[str] = []
        self._link, self._run = link, link.run
        bodies = {name: one.body for name, one in self._run.robots.items()}
        self._bodies = {k: x for k, x in bodies.items() if isinstance(x, KinematicBody)}
        self._tracks = {name: _Track() for name in self._bodies}
        self._leader: tuple[RobotId, float] = ('', 0.0)
        self._tasks: dict[TaskId, tuple[object, float]] = {}
        """The state of each open task, and since when."""
        self._heard_at = 0.0
        """When something last got on, or an alert was active."""
        self._asked: dict[TaskId, float] = {}
        self._unexplained: set[TaskId] = set()
        self._doable: dict[TaskId, float] = {}
        """Since when a free robot could have done each waiting task."""
        self._active: set[object] = set()
        self._crates: dict[Pose2D, float] = {}
        """When crates last lay at each spot."""
        self._building_failed_at = -math.inf

    def check(self) -> None:
        """Raise `InvariantViolationError` for the first violation."""
        run, now = self._run, self._run.agenda.now
        if run.leader != self._leader[0]:
            self._leader = run.leader, now
        if run.terrain.building.is_silent or run.terrain.building.recalled:
            self._building_failed_at = now
        self._crates |= dict.fromkeys(run.terrain.obstacles, now)
        before_tasks, self._tasks = self._tasks, {}
        for task in run.ledger.open_tasks():
            state, known = (task.state, task.attempt, task.progress), before_tasks.get(task.id)
            self._tasks[task.id] = known if known and known[0] == state else (state, now)
        for name, body in self._bodies.items():
            self._follow(name, body, now)
        found = [*self._silences(now), *self._false_alerts(now), *self._neglected(now)]
        before, self._active = self._active, {key for key, _ in found}
        for key, text in found:
            if key not in before:
                self.found[key[0]] += 1
                self.notes.append(f'{now:.0f} s: {text}')
                if not self.only_counts:
                    invariant = 'I15' if key[0] == 'neglected tasks' else 'I16'
                    raise InvariantViolationError(invariant, now, text)

    def _follow(self, name: RobotId, body: KinematicBody, now: float) -> None:
        track, robot = self._tracks[name], self._run.robots[name]
        track.note(body, now)
        is_recorded = name in self._run.ledger.floor
        is_down = is_recorded and (body.has_fallen or not robot.is_up or robot.is_stalled)
        track.down_since = min(track.down_since, now) if is_down else math.inf
        is_stalled = body.work is not None and now - track.advanced_at > 5.0
        is_between_steps = body.work is None and robot.coordinator and robot.coordinator.is_at_work
        if is_stalled or is_between_steps or self._is_immobile(name):
            track.stalled_at = now
        wait = body.executor.wait if body.executor is not None else None
        is_behind = is_stalled and wait is not None and self._is_immobile(wait.blocked_by)
        is_free = not self._is_immobile(name) and (is_behind or self._is_idle(name))
        track.free_since = min(track.free_since, now) if is_free else math.inf

    def _is_immobile(self, name: RobotId) -> bool:
        if name not in self._bodies:
            return False
        robot, duty = self._run.robots[name], self._run.ledger.duty
        if robot.coordinator is None or not robot.takes_part or self._bodies[name].unfit_reason:
            return True
        is_held = (
            bool(duty.team_pause) or name in duty.paused or not robot.coordinator.report.is_fit
        )
        return is_held or not robot.coordinator.has_lease(robot.now().steady) or self._is_cut()

    def _is_cut(self) -> bool:
        network = self._run.shared.network
        return bool(network.partitions or network.weather)

    def _is_idle(self, name: RobotId) -> bool:
        robot, ledger = self._run.robots[name], self._run.ledger
        assert robot.host is not None
        is_available = not ledger.duty.reason_to_pass_over(name) and name not in ledger.leaving
        is_idle = self._bodies[name].work is None and not robot.host.coordinator.is_at_work
        return is_available and is_idle and robot.host.robot_view(robot.now()).wait is None

    def _named(self, codes: tuple[str, ...] = ()) -> set[str]:
        alerts = self._link.observer.alerts.items()
        texts = (x.detail for (_, code), x in alerts if code in codes or not codes)
        return {word for text in texts for word in re.findall(r'\w+', text)}

    def _silences(self, now: float) -> Iterator[tuple[tuple[str, str], str]]:
        run, kind, named = self._run, 'silent stalls', self._named()
        led_s = now - self._leader[1] if run.leader else 0.0
        for name, track in self._tracks.items():
            if min(now - track.down_since, led_s) > ALERT_S and name not in named:
                yield (kind, name), f'{name} is down, and no alert names it'
            is_stalled = track.work is not None and now - track.advanced_at > CAUSE_S
            host = self._link.observer.hosts.get(name) if is_stalled else None
            if host is None or host.robot_view(run.robots[name].now()).wait is not None:
                track.explained_at = now
            elif now - track.explained_at > AGAIN_S:  # it may just have set out
                yield (kind, name), f'{name} makes no progress, and states no cause'
        for task_id, (_, since) in self._tasks.items() if led_s > CAUSE_S else ():
            if now - max(since, self._asked.get(task_id, 0.0)) > CAUSE_S:
                self._asked = {k: x for k, x in self._asked.items() if k in self._tasks}
                self._asked[task_id] = now
                if self._has_cause(task_id):
                    self._unexplained.discard(task_id)
                elif task_id in self._unexplained:
                    yield (kind, task_id), f'{task_id} makes no progress, and states no cause'
                else:  # its turn may just have come, so it is asked once more
                    self._unexplained.add(task_id)
                    self._asked[task_id] = now - CAUSE_S + AGAIN_S
        due = (run.ledger.tasks[one] for one in self._tasks)
        # While no robot runs, an API server posts `team_silent`.
        is_told = self._link.observer.alerts or not self._link.observer.hosts
        if is_told or all(x.spec.earliest_start_s > run.node_time for x in due):
            self._heard_at = now
        moved = (one.advanced_at for one in self._tracks.values())
        changed = (since for _, since in self._tasks.values())
        if now - max(self._heard_at, *moved, *changed) > SILENCE_S and not self._vehicles_drive():
            yield (
                (kind, ''),
                f'nothing gets on, no alert is active, and {min(self._tasks)} is open',
            )

    def _vehicles_drive(self) -> bool:
        fleet = self._run.fleet
        return fleet is not None and any(one.target is not None for one in fleet.vehicles.values())

    def _has_cause(self, task_id: TaskId) -> bool:
        """A task under way has its robot's cause, which is checked there."""
        hosts = self._link.observer.hosts.values()
        found = [x for x in (host.explain(task_id) for host in hosts) if x is not None]
        return any(x.waits or x.state is TaskState.EXECUTING or x.state.is_final for x in found)

    def _false_alerts(self, now: float) -> Iterator[tuple[tuple[str, str], str]]:
        for (raiser, code), alert in self._link.observer.alerts.items():
            if code in ABOUT_ROBOTS and self._run.robots[raiser].takes_part:
                for name in (line.partition(',')[0] for line in alert.detail.split('. ')):
                    if name in self._tracks and now - self._tracks[name].stalled_at > STALE_S:
                        yield (
                            ('false alerts', name),
                            f'{name} is well, but {code} says: {alert.detail}',
                        )
            is_about_crates = code == 'floor_blocked' and 'an obstacle near' in alert.detail
            is_stale = is_about_crates and all(now - x > UNSEEN_S for x in self._crates.values())
            if code in NEVER_TRUE or is_stale:
                yield ('false alerts', code), f'{code} says: {alert.detail}'
            if code == 'robot_stuck' and 'jammed' in alert.detail:
                yield ('jams', ''), alert.detail

    def _neglected(self, now: float) -> Iterator[tuple[tuple[str, str], str]]:
        run = self._run
        free = [name for name, x in self._tracks.items() if now - x.free_since > LOCAL_S]
        before, self._doable = self._doable, {}
        for task_id, (_, since) in self._tasks.items() if free else ():
            task = run.ledger.tasks[task_id]
            is_waiting = task.state is TaskState.PENDING or (
                task.state is TaskState.AWARDED and task.robot in free
            )
            able = (x for x in free if self._could_do(x, task))
            if is_waiting and now - since > LOCAL_S and (name := next(able, '')):
                self._doable[task_id] = before.get(task_id, now)
                if now - self._doable[task_id] > STALE_S:
                    text = f'{name} has been free for {LOCAL_S:g} s, and could do {task_id}'
                    yield ('neglected tasks', task_id), text

    def _could_do(self, name: RobotId, task: Task) -> bool:
        """Whether a robot could certainly do a task now."""
        run, spec, body = self._run, task.spec, self._bodies[name]
        coordinator = run.robots[name].coordinator
        assert coordinator is not None
        skills = [coordinator.config.skills.get(x.kind) for x in spec.steps or (spec,)]
        needs = {*spec.capabilities, *(x for one in skills if one for x in one.requires)}
        has = set(coordinator.config.profile.capabilities).difference(body.lost_capabilities)
        is_plain = spec.robots_needed <= 1 and spec.robot in ('', name) and not spec.predecessors
        is_due = spec.earliest_start_s + LOCAL_S < run.node_time and not task.is_interrupted
        is_equipped = needs <= has and not any(one and one.tools for one in skills)
        if not (is_plain and is_due and is_equipped and body.battery.level > 0.5) or task.cargo:
            return False
        roadmap = coordinator.own_roadmap
        stuck = [x.pose for k, x in run.terrain.bodies.items() if self._stands_fast(k, name)]
        stuck += (at for at, when in self._crates.items() if run.agenda.now - when < UNSEEN_S / 2)
        stuck += (  # A robot whose position is in doubt also blocks the place where it was.
            Pose2D(at.real, at.imag, 0.0, strip.level)
            for hold in run.ledger.floor.values()
            if hold.doubt is not None
            for strip in hold.strips
            for at in strip.line
        )
        lanes = {ends for at in stuck for ends, _ in roadmap.lanes_near(at, AROUND_M)}
        if run.agenda.now - self._building_failed_at < UNSEEN_S / 2:
            world = run.terrain.world
            cabins = {place for lift in world.lifts.values() for place in lift.places}
            lanes.update(ends for ends in roadmap.lanes if not cabins.isdisjoint(ends))
            lanes.update(door.lane for door in world.doors if door.lane)
        known = roadmap.conditions
        free = roadmap.under(RouteConditions(known.closed | lanes, rules=known.rules))
        docks = [roadmap.places[one] for one in coordinator.config.docks]
        way = [body.pose, *filter(None, map(roadmap.pose_of, spec.stops))]
        # A robot beside a closed lane may still join it, in order to leave along it.
        joins = free.route(way[0], way[1])[:1] if len(way) > 1 else ()
        return (
            all(separation(at, one) > AROUND_M for at in way for one in stuck)
            and all(separation(at, one) > FALLEN_M for at in joins for one in stuck)
            and all(math.isfinite(free.distance(*leg)) for leg in itertools.pairwise(way))
            and any(math.isfinite(free.distance(way[-1], dock)) for dock in docks)
        )

    def _stands_fast(self, other: RobotId, asker: RobotId) -> bool:
        """Whether a body has lately been unable to make room. Vehicles always count."""
        track = self._tracks.get(other)
        is_recent = track is None or self._run.agenda.now - track.stalled_at < LOCAL_S
        return other != asker and is_recent
