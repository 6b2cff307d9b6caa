# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How well a campaign in virtual time predicts G1s that walk in PyBullet.

A team gets all its orders at the start, so tasks an hour is what it can do. Each run is made as
`muster campaign` makes it, and again with full heartbeats and with the bodies and parcels in
PyBullet. The physics is stepped with the virtual clock, so the computer's load has no effect.
"""

from __future__ import annotations

import json
import math
import random
import statistics
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest.mock import patch

from harness import Peer, Report, parser, publish
from traffic_run import WalkingLegs, physics_of, step_with

from muster.core.coordinator.base.effects import StartTask
from muster.core.types import Pose2D, RobotId, TaskSpec
from muster.execution.skills import TOP_SPEED, SkillStep
from muster.runtime.files.world_file import World
from muster.scenarios.campaigns.campaign_file import read_campaign
from muster.scenarios.campaigns.running import OK, Job, run_job
from muster.scenarios.play.rehearsal import Rehearsal
from muster.simulation.bodies.parcels import Parcels
from muster.simulation.bodies.physique import Physique
from muster.simulation.simulated_run import SimulatedRun
from muster.sites import load_site
from muster.sites.derivation import derive_roadmap
from muster.sites.writing import world_text

SITES = ('warehouse', 'office', 'disaster')
"""The first is shipped, and the others are generated."""
SMALL = {'office': {'rooms': 2}, 'disaster': {'width': 12, 'height': 8, 'victims': 2}}
"""Their sizes in a quick comparison."""
DELIVERIES = 0.4
"""Share of the orders; the others are inspections."""
SKILL_PERIOD_S, SAMPLE_S = 0.05, 0.1
"""[s] between two steps of a robot's skills node, and between two looks at what bodies do."""
PHASES = ('walking', 'turning', 'waiting', 'taking', 'setting down', 'inspecting', 'idle')


@dataclass(frozen=True)
class Size:
    """Of a comparison."""

    robots: int
    orders: int
    seeds: range


FULL, QUICK = Size(3, 24, range(4)), Size(1, 2, range(1))


@dataclass(frozen=True)
class Run:
    """What one run came to."""

    tasks_per_hour: float
    """The campaign's `capacity_per_hour`, which leaves out the idle time at the end."""
    whole_per_hour: float
    """Its `tasks_per_hour`, which depends on who happens to get the last task."""
    seconds: Counter[str]
    """That robots spent in each phase, for each task."""


class PhysicalParcels(Parcels):
    """Parcels that lie in PyBullet, and are lifted and lowered by the hands there."""

    def __init__(self, run: SimulatedRun, physics: Any) -> None:
        world, lying = run.terrain.world, run.terrain.parcels.poses
        spare = [one.name for one in world.parcels if one.name not in lying]
        hooks = self.on_taken, self.on_moved
        super().__init__(world, lambda: run.agenda.now, spare)
        self.on_taken, self.on_moved = hooks
        self._physics, self._numbers = physics, {name: n for n, name in enumerate(physics.names)}
        self._carried: dict[RobotId, str] = {}
        for name in spare:
            self._put(name, None)

    def held_by(self, robot: RobotId) -> str:
        return self._carried[robot] if self._numbers[robot] in self._physics.hands.holders else ''

    def all_held_by(self, robot: RobotId) -> tuple[str, ...]:
        return (name,) if (name := self.held_by(robot)) else ()

    def holders_of(self, name: str) -> list[RobotId]:
        return [robot for robot in self._carried if name in self.all_held_by(robot)]

    def supply(self, robot: RobotId, start: StartTask) -> TaskSpec:
        before = set(self.poses)
        spec = super().supply(robot, start)
        for name in self.poses.keys() - before:
            self._put(name, self.poses[name])
        return spec

    def take_away(self, robot: RobotId) -> None:
        if (name := self._carried.get(robot, '')) in self._supplied and not self.held_by(robot):
            del self._carried[robot], self.poses[name]
            self._put(name, None)

    def take(self, robot: RobotId, here: Pose2D) -> bool:
        hands, meant = self._physics.hands, self._meant.get(robot)
        within = [number for number, name in enumerate(hands.names) if meant in (name, None)]
        with patch.object(hands, '_single', within):
            if name := hands.take(self._numbers[robot]):
                self.on_taken(robot, name)
                self._carried[robot] = name
        return bool(name)

    def release(self, robot: RobotId, is_told: bool = False) -> None:
        self._physics.hands.set_down(self._numbers[robot])

    def follow(self, robot: RobotId, here: Pose2D) -> None:
        """The physics moves them."""

    def look(self) -> None:
        """Read where they are."""
        hands = self._physics.hands
        for name, (x, y, _) in zip(hands.names, hands.poses()[0].tolist(), strict=True):
            if name in self.poses:
                self.poses[name] = Pose2D(x, y)

    def _put(self, name: str, at: Pose2D | None) -> None:
        """At a pose; without one, outside the site. As in virtual time, several fit there."""
        import pybullet

        from muster_sim.bodies.joint_dynamics import LOOSE, STATIC

        hands, (left, bottom, *_) = self._physics.hands, self._world.bounds
        body, client = hands.bodies[hands.names.index(name)], self._physics.engine.client
        where = (at.x, at.y, 0.1) if at else (left - 5.0, bottom - 5.0, 0.1)
        pybullet.setCollisionFilterGroupMask(body, -1, LOOSE, STATIC, physicsClientId=client)
        pybullet.resetBasePositionAndOrientation(body, where, (0, 0, 0, 1), physicsClientId=client)


def _into_pybullet(rehearsal: Rehearsal) -> None:
    """The skills keep the speed and the rate that they have on a robot."""
    run = rehearsal.team_run
    physics = physics_of(rehearsal._stage.team, run.terrain.world, run.seed)
    parcels = run.terrain.parcels  # The checkers refer to this object, so it changes in place.
    parcels.__class__ = PhysicalParcels
    parcels.__init__(run, physics)
    for number, name in enumerate(physics.names):
        body = run.robots[name].body
        body.adopt(Physique())  # the physics takes the time to lower a parcel
        body.legs, body.period_s = WalkingLegs(physics, number), SKILL_PERIOD_S
        body.top_speed = TOP_SPEED

    def look() -> None:
        run.agenda.after(SAMPLE_S, look)
        parcels.look()
        assert not physics.is_down.any(), 'a robot fell'

    step_with(run.agenda, physics)
    run.agenda.at(0.0, look)


def _phase(step: SkillStep) -> str:
    for words, phase in (
        (('taking', 'lifting'), 'taking'),
        ('setting', 'setting down'),
        ('looking at', 'inspecting'),
    ):
        if step.activity.startswith(words):
            return phase
    if math.hypot(step.command.vx, step.command.vy):
        return 'walking'
    return 'turning' if step.command.wz else 'waiting'


def measure(job: Job, prepare: Callable[[Rehearsal], None] = lambda rehearsal: None) -> Run:
    """Make a run of a campaign, which `prepare` may change before it starts."""
    seconds: Counter[str] = Counter()
    play = Rehearsal.play

    def watched(rehearsal: Rehearsal) -> Any:
        run = rehearsal.team_run

        def sample() -> None:
            run.agenda.after(SAMPLE_S, sample)
            for body in (one.body for one in run.robots.values() if rehearsal.asked_at):
                phase = _phase(body.last) if body.doing[0].startswith('task') else 'idle'
                seconds[phase] += SAMPLE_S / len(job.plan.orders)

        prepare(rehearsal)
        run.agenda.at(SAMPLE_S / 3, sample)
        return play(rehearsal)

    with patch.object(Rehearsal, 'play', watched):
        outcome = run_job(job)
    if outcome.status != OK or outcome.metrics['undone']:
        raise SystemExit(f'seed {job.seed} did not end well: {outcome.detail or outcome.metrics}')
    return Run(outcome.metrics['capacity_per_hour'], outcome.metrics['tasks_per_hour'], seconds)


def site_of(name: str, is_small: bool = False) -> World:
    """As `muster sim world` generates it with seed 0; or a file, or a site that muster ships."""
    from muster.runtime.files.share import find_config
    from muster_sim.worlds.disaster import disaster
    from muster_sim.worlds.office import office

    if generate := {'office': office, 'disaster': disaster}.get(name):
        return derive_roadmap(generate(random.Random(0), **(SMALL[name] if is_small else {})))
    return load_site(find_config(name, 'worlds')).world


def jobs(world: World, size: Size, **fields: object) -> Iterator[Job]:
    """One for each seed, with orders of its own."""
    kinds = ('shelf', 'station', 'victim')
    places = sorted(name for name, one in world.places.items() if one.kind in kinds)
    deliveries = round(DELIVERIES * size.orders)
    for seed in size.seeds:
        rng = random.Random(seed)
        rows = [f'inspect,{rng.choice(places)}' for _ in range(size.orders - deliveries)]
        rows += [f'carry_parcel,{" ".join(rng.sample(places, 2))}' for _ in range(deliveries)]
        rng.shuffle(rows)
        fields |= {'site': './site.yaml', 'workload': {'orders': 'orders.csv'}}
        fields |= {'robots': size.robots, 'duration_s': 1, 'drain_s': 3600}
        with tempfile.TemporaryDirectory() as name:
            Path(name, 'site.yaml').write_text(world_text(world))
            Path(name, 'orders.csv').write_text('\n'.join(('kind,stops', *rows)))
            Path(name, 'campaign.yaml').write_text(json.dumps(fields))
            plan = read_campaign(Path(name, 'campaign.yaml'))
        yield Job(plan, {}, seed)


def compare(site: str, size: Size) -> list[tuple[Run, Run]]:
    """Each seed in virtual time and in PyBullet."""
    world = site_of(site, is_small=size == QUICK)
    both = zip(jobs(world, size), jobs(world, size, heartbeats='full'), strict=True)
    return [(measure(usual), measure(full, _into_pybullet)) for usual, full in both]


def error_of(pairs: Sequence[tuple[Run, Run]]) -> float:
    """By how much the mean of the tasks an hour is too high in virtual time, as a share."""
    virtual, physical = (sum(one.tasks_per_hour for one in x) for x in zip(*pairs, strict=True))
    return virtual / physical - 1


def virtual_vs_pybullet_error(quick: bool) -> float:
    """The error of tasks an hour on the worst of three sites."""
    return max(abs(error_of(compare(site, QUICK if quick else FULL))) for site in SITES)


def main() -> int:
    arguments = parser(__doc__)
    arguments.add_argument('--sites', nargs='+', default=SITES, help='also world files')
    options = arguments.parse_args()
    columns = ('', 'tasks an hour', 'with the end', *PHASES)
    report = Report('campaign_physics', 'Seconds a task', columns, Peer.package('pybullet'))
    for site in options.sites:
        pairs = compare(site, QUICK if options.quick else FULL)
        for engine, runs in zip(('virtual', 'PyBullet'), zip(*pairs, strict=True), strict=True):
            phases = (statistics.fmean(one.seconds[phase] for one in runs) for phase in PHASES)
            rate = statistics.fmean(one.tasks_per_hour for one in runs)
            whole = statistics.fmean(one.whole_per_hour for one in runs)
            rates = f'{rate:.0f}', f'{whole:.0f}'
            report.row(f'{site}, {engine}', *rates, *(f'{one:.2f}' for one in phases))
        report.figures[f'error_{site}'] = error_of(pairs)
        by_seed = ', '.join(f'{error_of([one]):+.1%}' for one in pairs)
        report.notes.append(f'{site}: error {error_of(pairs):+.1%}; by seed {by_seed}')
    report.figures['virtual_vs_pybullet_error'] = max(map(abs, report.figures.values()))
    publish(report, options.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
