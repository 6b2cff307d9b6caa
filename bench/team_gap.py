# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How much later a running team finishes a batch of tasks than the search's own offline plan.

    python bench/team_gap.py [--robots 10] [--tasks 100] [--seeds 3]

The real coordinators run in virtual time on an open floor. Bodies move at their nominal speed, and
the leader's search gets `trade_budget_s` of processor time, as on a robot.
"""

from __future__ import annotations

import argparse
import json
import random
import tempfile
from pathlib import Path
from statistics import fmean
from typing import Any

import numpy as np
import yaml

from muster.core import kernel
from muster.core.allocation import search
from muster.core.allocation.problem import make_problem
from muster.core.types import Pose2D, Stop, Submit, TaskSpec
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import read_team
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

SIDE_M = 30.0
NEIGHBOURS = 12
"""Lanes from each place to the nearest others."""
WORK_S = 3.0
SUBMITTED_AT_S = 6.0
TIME_LIMIT_S = 3600.0
SEARCH_STEPS, OFFLINE_STEPS = 500, 10_000
"""Of a leader's search, and of the offline plan: about what 0.05 s and 1 s allow. Counting steps
instead of processor time makes a run the same on every computer."""


def measure(robots: int, tasks: int, one_squad: bool, seed: int) -> float:
    """The team's mean finishing time over that of the offline plan, on a random instance."""
    search.warm()
    kernel.use_compiled(True)
    rng = random.Random(seed)
    spots = [
        (round(rng.uniform(0, SIDE_M), 2), round(rng.uniform(0, SIDE_M), 2))
        for _ in range(robots + tasks)
    ]
    team, world = _files(spots, robots, one_squad)
    online = _team_finish(team, world, range(robots, robots + tasks), seed)
    roadmap = world.roadmap()
    ways = roadmap.matrix([Pose2D(*spot) for spot in spots])
    return online / _offline_finish(ways, robots, team.motion)


def gaps(seeds: range, robots: int = 10, tasks: int = 100) -> dict[str, float]:
    """The mean of `measure`, in one squad and in the squads that form by default."""
    return {
        name: fmean(measure(robots, tasks, one_squad, seed) for seed in seeds)
        for name, one_squad in (('team_gap_one_squad', True), ('team_gap_squads', False))
    }


def _files(spots: list[tuple[float, float]], robots: int, one_squad: bool) -> tuple[Any, Any]:
    points = np.array(spots)
    nearest = np.argsort(np.linalg.norm(points[:, None] - points, axis=2), axis=1)
    pairs = {
        (min(one, other), max(one, other))
        for one, row in enumerate(nearest.tolist())
        for other in row[1 : NEIGHBOURS + 1]
    }
    world = {
        'name': 'open',
        'bounds': [-2, -2, SIDE_M + 2, SIDE_M + 2],
        'places': {f'p{i}': {'x': x, 'y': y} for i, (x, y) in enumerate(spots)},
        'lanes': [[f'p{a}', f'p{b}'] for a, b in sorted(pairs)],
    }
    team = {
        'team': 'gap',
        'world': 'world.yaml',
        'robots': [
            {'name': f'r{i:02}', 'squad': 'alpha' if one_squad else '', 'start': [x, y, 0]}
            for i, (x, y) in enumerate(spots[:robots])
        ],
        'skills': {'inspect': {'duration_s': WORK_S}},
    }
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / 'world.yaml').write_text(yaml.safe_dump(world))
        (Path(folder) / 'team.yaml').write_text(yaml.safe_dump(team))
        return read_team(Path(folder) / 'team.yaml')


def _team_finish(team: Any, world: Any, places: range, seed: int) -> float:
    """[s] mean time from the submission of the batch to the end of a task."""
    names = [one.name for one in team.robots]
    given = GivenTeam(
        {name: coordinator_config(team, world, name) for name in names},
        upper_groups(team),
        {name: team.start_pose(name) for name in names},
    )
    run: Any = SimulatedRun(given, seed, TIME_LIMIT_S)
    ends: dict[str, float] = {}
    record = run.referee.execution_ended

    def ended(name: str, start: Any) -> None:
        if start.spec.kind == 'inspect':
            ends[start.task_id] = run.agenda.now - SUBMITTED_AT_S
        record(name, start)

    run.referee.execution_ended = ended
    for one in run.robots.values():
        one.search_steps = SEARCH_STEPS
    run.begin()
    run.agenda.run(SUBMITTED_AT_S)
    for place in places:
        spec = TaskSpec(kind='inspect', stops=(Stop(place=f'p{place}'),))
        run.operators.ask(Submit(f'q{place}', spec))
    while len(ends) < len(places):
        if run.agenda.now > TIME_LIMIT_S:
            raise RuntimeError(f'the team finished only {len(ends)} of {len(places)} tasks')
        run.agenda.run(run.agenda.now + 1)
    return fmean(ends.values())


def _offline_finish(ways: np.ndarray, robots: int, motion: Any) -> float:
    """[s] the same mean in the plan that the search finds with all tasks known."""
    problem = make_problem(
        ways,
        range(robots),
        range(robots, len(ways)),
        speed=motion.speed,
        work_s=WORK_S,
        joules_per_m=motion.walking_w / motion.speed,
        idle_w=motion.idle_w,
        w_sum=0,
        w_latency=1,
        w_energy=0.002,
    )
    plan = search.construct(problem, search.empty_plan(problem), range(problem.tasks))
    plan = search.improve(problem, plan, seed=0, is_over=lambda: False, iterations=OFFLINE_STEPS)
    ends = []
    for at, route in enumerate(plan.routes):
        path = [at, *(robots + task for task in route)]
        ends += list(np.cumsum(ways[path[:-1], path[1:]] / motion.speed + WORK_S))
    return fmean(ends)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--robots', type=int, default=10)
    parser.add_argument('--tasks', type=int, default=100)
    parser.add_argument('--seeds', type=int, default=3)
    options = parser.parse_args()
    print(json.dumps(gaps(range(options.seeds), options.robots, options.tasks)))


if __name__ == '__main__':
    main()
