# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking G1s and T1s in PyBullet arrive at a stop from every angle.

Each robot walks back and forth on a lane of its own, by the real executor and `go_to` skill. Half
of them are led along a planned route, and the skill steers the others.
"""

from __future__ import annotations

import itertools
import json
import math
import statistics
import sys
from collections.abc import Iterator, Sequence
from contextlib import closing
from typing import NamedTuple

from harness import Report, parser, publish

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.messages import FloorGrant, Strip
from muster.core.site.zones import Zones
from muster.core.types import Outcome, Pose2D, Stop, TaskSpec, separation
from muster.execution.authority import Authority
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.files.team_file import SHIPPED_MODELS
from muster.runtime.files.world_file import World as Floor
from muster.skills.go_to import GoTo
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

WALK_M, APART_M = 3.0, 4.0
ON_STOP_M = 0.2
"""[m] from its stop within which a body counts as settling."""
PERIOD_S, RESTS_S, PATIENCE_S = 0.1, 1.0, 30.0
"""[s] between two steps, until the pose after a walk is measured, and until a walk is given up."""


class Case(NamedTuple):
    """One robot."""

    model: str
    is_led: bool


class Trip(NamedTuple):
    """One walk, and where the body came to rest after it."""

    case: Case
    has_succeeded: bool
    seconds: float
    settling_s: float
    miss_m: float
    miss_deg: float


class Walker:
    """Steers one body of a simulation."""

    def __init__(self, world: World, floor: Floor, number: int, case: Case) -> None:
        self.trips: list[Trip] = []
        self._world, self._number, self._case = world, number, case
        self._authority = Authority()
        body = FloorConfig() if case.is_led else None
        self._executor = SkillExecutor(
            floor, {'go_to': GoTo}, self._authority, Zones(), floor=body
        )

    def walk(self, angles: Sequence[float]) -> Iterator[bool]:
        """Arrive once with each angle [rad] to the lane. It yields after each period."""
        world = self._world
        for count, angle in enumerate(angles):
            yaw = math.remainder(angle + count * math.pi, math.tau)
            goal = Pose2D(0.0 if count % 2 else WALK_M, self._number * APART_M, yaw)
            self._begin(count + 1, goal)
            began_s, settling_s, outcome = world.time_s, 0.0, None
            while outcome is None:
                if world.time_s - began_s > PATIENCE_S:
                    self._executor.stop('it takes too long')
                settling_s += PERIOD_S * (separation(world.pose(self._number), goal) < ON_STOP_M)
                outcome = self._step()
                yield True
            seconds = world.time_s - began_s
            for _ in range(round(RESTS_S / PERIOD_S)):
                self._step()
                yield True
            at = world.pose(self._number)
            miss = separation(at, goal), math.degrees(abs(math.remainder(at.yaw - yaw, math.tau)))
            is_done = outcome is Outcome.SUCCEEDED
            self.trips.append(Trip(self._case, is_done, seconds, settling_s, *miss))
        world.command(self._number, 0.0, 0.0, 0.0)

    def _begin(self, attempt: int, goal: Pose2D) -> None:
        if self._case.is_led:
            ends = [complex(at.x, at.y) for at in (self._world.pose(self._number), goal)]
            strip = Strip.of('', ends, TRACK_M)
            grant = FloorGrant(1, self._world.time_s, attempt, strip, is_led=True)
            self._authority.grant_floor(GrantFloor(grant, math.inf))
        parameters = json.dumps({'yaw': goal.yaw})
        spec = TaskSpec(kind='go_to', stops=(Stop(pose=goal),), parameters=parameters)
        self._executor.begin('walk', attempt, spec, Limits(1.0, 1.0))

    def _step(self) -> Outcome | None:
        world, number, now = self._world, self._number, self._world.time_s
        vx, vy, _ = world.robots.velocity[number].tolist()
        velocity = Twist2D(vx, vy, float(world.robots.rotation_rate[number, 2]))
        is_down = bool(world.is_down[number])
        view = BodyView(now, world.pose(number), velocity, 1.0, is_down)
        self._authority.renew(now, 1.0)
        step = self._executor.step(view, now).step
        world.command(number, step.command.vx, step.command.vy, step.command.wz)
        return step.outcome


def arrive(
    cases: Sequence[Case], angles: Sequence[float], seed: int = 0
) -> tuple[list[Trip], int]:
    """Return the trips of all robots, and the number of falls."""
    places = {f'p{n}': {'x': 0.0, 'y': n * APART_M} for n in range(len(cases))}
    bounds = (-3.0, -3.0, WALK_M + 3.0, len(cases) * APART_M)
    floor = Floor(name='lanes', bounds=bounds, places=places, access_m=2 * WALK_M)
    starts = tuple(
        RobotStart(f'r{n}', (0.0, n * APART_M, 0.0), model=case.model)
        for n, case in enumerate(cases)
    )
    falls = 0
    with closing(World(Setup(floor, starts, seed=seed))) as world:
        walkers = [Walker(world, floor, n, case) for n, case in enumerate(cases)]
        for _ in itertools.zip_longest(*(one.walk(angles) for one in walkers)):
            world.step(round(PERIOD_S * world.ticks_per_second))
            falls += sum(event.kind == 'fell' for event in world.events())
    return [trip for one in walkers for trip in one.trips], falls


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--angles', type=int, default=24, help='by default 24')
    chosen = options.parse_args()
    count = 1 if chosen.quick else chosen.angles
    cases = [Case(*x) for x in itertools.product(SHIPPED_MODELS, (False, True))]
    trips, falls = arrive(cases, [math.tau * n / count for n in range(count)])
    found: dict[str, float] = {'arrivals': len(trips), 'falls': falls}
    found['failed'] = sum(not one.has_succeeded for one in trips)
    for name in SHIPPED_MODELS:
        own = [x for x in trips if x.case.model == name]
        found[f'walk_s_{name}'] = statistics.fmean(one.seconds for one in own)
        found[f'settling_s_{name}'] = statistics.fmean(one.settling_s for one in own)
        found[f'worst_miss_m_{name}'] = max(one.miss_m for one in own)
        found[f'worst_miss_deg_{name}'] = max(one.miss_deg for one in own)
    report = Report('arrivals', f'Arrivals from {count} angles', ('figure', 'value'))
    report.figures = found
    for name, value in found.items():
        report.row(name, f'{value:.3g}')
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
