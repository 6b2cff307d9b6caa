# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""On generated sites, robots do other work instead of standing in line at an occupied station."""

import itertools
import random
from functools import partial
from statistics import mean

import pytest

from muster.core.coordinator.planning import planner
from muster.core.floor.dead_ends import DeadEnds
from muster.core.ledger.task import Task
from muster.core.types import Stop, Submit, TaskSpec, TaskState
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.selftest.floors.generator import Site, draw_site
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

ROBOTS = ('r1', 'r2', 'r3')
LONG_JOBS, LONG_S, LONG_AT = 4, 90.0, 3.0
SHORT_JOBS, SHORT_S, SHORT_AT = 6, 3.0, 15.0


def team_on(site: Site) -> GivenTeam:
    starts = dict(zip(ROBOTS, site.starts, strict=True))
    robots = [
        {'name': name, 'squad': 'alpha', 'start': (at.x, at.y, at.yaw)}
        for name, at in starts.items()
    ]
    skills: dict[str, object] = {'go_to': {}, 'inspect': {}}
    team = Team.model_validate(
        {'team': 'three', 'world': site.world.name, 'robots': robots, 'skills': skills}
    )
    configs = {name: coordinator_config(team, site.world, name) for name in ROBOTS}
    return GivenTeam(configs, upper_groups(team), starts, world=site.world, skills=REAL_SKILLS)


def play(seed: int, until_s: tuple[float, ...]) -> tuple[list[Task], list[Task]]:
    """The long jobs at one station and the short ones elsewhere, once those of some durations have
    ended. The long jobs come at once for odd seeds, else one by one."""
    site = draw_site(random.Random(f'{seed}/site'), len(ROBOTS))
    stations = list(site.stations)
    random.Random(seed).shuffle(stations)
    station, elsewhere = stations[0], itertools.cycle(stations[1:])
    apart_s = 0.0 if seed % 2 else 2.0
    jobs = [(LONG_AT + apart_s * number, station, LONG_S) for number in range(LONG_JOBS)]
    jobs += [(SHORT_AT, next(elsewhere), SHORT_S) for _ in range(SHORT_JOBS)]
    run = SimulatedRun(team_on(site), seed, 1500.0)
    for number, (at, place, seconds) in enumerate(jobs):
        spec = TaskSpec(kind='inspect', stops=(Stop(place=place),), duration_s=seconds)
        run.agenda.at(at, partial(run.operators.ask, Submit(f'job_{number}', spec)))

    def lasting(*seconds: float) -> list[Task]:
        return [task for task in run.ledger.tasks.values() if task.spec.duration_s in seconds]

    run.is_over = lambda: (
        len(run.ledger.tasks) == len(jobs)
        and all(task.state.is_final for task in lasting(*until_s))
    )
    assert run.run().violation == '', seed
    assert {task.state for task in lasting(*until_s)} == {TaskState.DONE}, seed
    return lasting(LONG_S), lasting(SHORT_S)


def mean_time_s(tasks: list[Task]) -> float:
    return mean(task.ended_at - task.submitted_at for task in tasks)


@pytest.mark.sweep('long runs')
def test_short_jobs_end_much_earlier_and_the_station_stays_busy(breadth, monkeypatch):
    priced, unpriced = [], []
    for seed in range(breadth(4, soak=8)):
        long, short = play(seed, (LONG_S, SHORT_S))
        ends = sorted(task.ended_at for task in long)
        assert max(b - a for a, b in itertools.pairwise(ends)) < LONG_S + 2.0, seed
        assert not any(task.failures for task in long), seed
        priced.append(mean_time_s(short))
        with monkeypatch.context() as patch:  # The baseline is a team that ignores queues.
            patch.setattr(DeadEnds, 'at', lambda *_: None)
            patch.setattr(planner, 'visit_of', lambda *_: None)
            unpriced.append(mean_time_s(play(seed, (SHORT_S,))[1]))
        print(f'layout {seed}: {priced[-1]:.0f} s against {unpriced[-1]:.0f} s')
        assert priced[-1] <= unpriced[-1], seed
    assert sum(priced) < 0.6 * sum(unpriced)
