# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Samples what the robots of a run in virtual time spend their time on, and what they occupy."""

from __future__ import annotations

import itertools
import math
from collections import Counter
from collections.abc import Collection, Sequence
from typing import NamedTuple

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.state import DOCK
from muster.core.shift.bottleneck import AISLE, DOCKS, LIFT, STATION, Resource
from muster.core.types import Pose2D, RobotId, TaskState, separation
from muster.core.waits import WaitKind
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import spots_of
from muster.scenarios.campaigns.measuring import CHARGING, DOWN, EMPTY, WORK, Usage
from muster.simulation.bodies.base import is_charge, is_errand
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.robot import SimulatedRobot
from muster.simulation.simulated_run import SimulatedRun

AT_PLACE_M = 1.0
"""[m] from a stop within which a robot occupies it."""
QUEUE_M = 6.0
"""[m] from its goal within which a robot that waits may be queueing for it."""
TAKEN_M = 2.0
"""[m] from a goal within which another robot keeps the next one from it."""
LOOKS_M = 8.0
"""[m] of a waiting robot's path on which a narrow aisle is taken for the cause."""


class _State(NamedTuple):
    """One robot at one moment."""

    doing: str = ''
    """Empty: it is idle, or waits."""
    occupies: tuple[Resource, ...] = ()
    awaits: Resource | None = None
    lacks_floor: bool = False


class ActivitySampler:
    """Looks at the robots of one run."""

    def __init__(self, run: SimulatedRun, world: World) -> None:
        self._run, self._world = run, world
        self._places = {name: world.pose_of(name) for name in world.places}
        self._docks = len(world.docks())
        self._bodies = {
            name: one.body
            for name, one in run.robots.items()
            if isinstance(one.body, ExecutorBody)
        }
        self._nearest: dict[tuple[int, int, str], str] = {}

    def sample(self, seconds: float, usages: Sequence[Usage]) -> None:
        """Count the present moment for so long in each of some sums."""
        awarded = {
            robot
            for task in self._run.ledger.open_tasks()
            if task.state is TaskState.AWARDED and not task.spec.predecessors
            for robot in task.crew
        }
        states = {
            name: self._state(self._run.robots[name], body, awarded)
            for name, body in self._bodies.items()
        }
        occupied = Counter(one for state in states.values() for one in state.occupies)
        awaited = [
            self._cause(x, states) if one.lacks_floor else one.awaits for x, one in states.items()
        ]
        for usage in usages:
            for resource, count in occupied.items():
                share = count / max(self._docks, 1) if resource.kind == DOCKS else 1.0
                usage.occupied_s[resource] += share * seconds
            for resource in filter(None, awaited):
                usage.waited_s[resource] += seconds
            for doing in filter(None, (one.doing for one in states.values())):
                usage.robots_s[doing] += seconds

    def _state(
        self, robot: SimulatedRobot, body: ExecutorBody, awarded: Collection[RobotId]
    ) -> _State:
        work, executor, coordinator = body.work, body.executor, robot.coordinator
        if not body.battery.level:
            return _State(EMPTY, awaits=Resource(DOCKS))
        if executor is None or coordinator is None or body.unfit_reason or not robot.takes_part:
            return _State(DOWN)
        if work is None or is_errand(work):
            is_queued = any(
                one.kind == DOCK and one.robot == robot.name and one.is_waiting
                for one in coordinator.ledger.reservations.values()
            )
            if is_queued or body.battery.level < robot.config.own_motion.charge_below:
                return _State(CHARGING, awaits=Resource(DOCKS))
            if place := coordinator.departure.waits_for:
                return _State(WORK, awaits=Resource(AISLE, f'near {place}'))
            return _State(WORK if robot.name in awarded else '')
        doing = CHARGING if is_charge(work) else WORK
        occupies = [Resource(DOCKS)] if doing == CHARGING else []
        if doing == WORK and (place := self._stop_at(work, body.pose)) and not body.last.path:
            occupies.append(Resource(STATION, place))
        zone = executor.whereabouts.zone
        if zone and (executor.whereabouts.is_inside or _holds(robot, zone)):
            occupies.append(self._zone(zone))
        elif zone:
            return _State(doing, tuple(occupies), self._zone(zone))
        lacks_floor = executor.guard is not None and executor.guard.is_waiting
        return _State(doing, tuple(occupies), lacks_floor=lacks_floor and bool(body.last.path))

    def _cause(self, name: RobotId, states: dict[RobotId, _State]) -> Resource:
        """What a robot without floor waits for: its goal if that is near and taken, and otherwise
        whatever holds up the head of its queue."""
        queue = [name]
        while True:
            body, state = self._bodies[queue[-1]], states[queue[-1]]
            if state.awaits is not None and state.awaits.kind != DOCKS:
                return state.awaits
            if not state.lacks_floor:
                break
            if (goal := self._taken_goal(body)) is not None:
                return goal
            wait = body.last.wait
            ahead = wait.blocked_by if wait is not None and wait.kind is WaitKind.FLOOR else ''
            if ahead not in states or ahead in queue:
                break
            queue.append(ahead)
        zones = (one for one in state.occupies if one.kind in (LIFT, AISLE))
        where = self._narrows_ahead(name) or body.pose
        return next(zones, None) or Resource(AISLE, f'near {self._near(where)}')

    def _narrows_ahead(self, name: RobotId) -> Pose2D | None:
        """The middle of the next stretch of a robot's path on which robots cannot pass."""
        body, is_in_aisle = self._bodies[name], spots_of(self._world).is_in_aisle
        points = (
            Pose2D(
                a.x + (b.x - a.x) * n / count, a.y + (b.y - a.y) * n / count, 0.0, body.pose.level
            )
            for a, b in itertools.pairwise((body.pose, *body.last.path))
            for count in [math.ceil(min(separation(a, b), 1e3))]
            for n in range(count)
        )
        for metres, at in enumerate(points):
            if is_in_aisle(at):
                inside = [at, *itertools.takewhile(is_in_aisle, points)]
                return inside[len(inside) // 2]
            if metres >= LOOKS_M:
                break
        return None

    def _taken_goal(self, body: ExecutorBody) -> Resource | None:
        goal = (body.last.stops or body.last.path[-1:])[0]
        if body.work is None or not (place := self._stop_at(body.work, goal)):
            return None
        others = (one.pose for one in self._bodies.values() if one is not body)
        if separation(body.pose, goal) > QUEUE_M or all(
            separation(x, goal) > TAKEN_M for x in others
        ):
            return None
        return Resource(DOCKS) if is_charge(body.work) else Resource(STATION, place)

    def _stop_at(self, work: StartTask, at: Pose2D) -> str:
        """The named stop of a task at a pose; empty for none."""
        stops = itertools.chain(work.spec.stops, *(step.stops for step in work.spec.steps))
        names = (stop.place for stop in stops)
        metres = {one: separation(self._places[one], at) for one in names if one in self._places}
        return min(
            (x for x in metres if metres[x] < AT_PLACE_M), key=metres.__getitem__, default=''
        )

    def _zone(self, name: str) -> Resource:
        """Zones that overlap are one, named `a+b`."""
        lifts = [one for one in name.split('+') if one in self._world.lifts]
        return Resource(LIFT, lifts[0]) if lifts else Resource(AISLE, name)

    def _near(self, at: Pose2D) -> str:
        cell, places = (round(at.x), round(at.y), at.level), self._places
        if cell not in self._nearest:
            self._nearest[cell] = min(places, key=lambda one: separation(places[one], at))
        return self._nearest[cell]


def _holds(robot: SimulatedRobot, zone: str) -> bool:
    turns = robot.coordinator.ledger.reservations.values() if robot.coordinator else ()
    return any(one.robot == robot.name and one.is_granted and zone in one.names for one in turns)
