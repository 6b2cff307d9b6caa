# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One team on one generated site, from its seed to its verdict, and the shrinking of a failure.

Bodies run the real skills, and know their pose only with an error and a lag. A run fails if an
invariant is broken, or a task is not done in time.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import msgspec

from muster.core.ledger.task import Task
from muster.core.types import RobotId, Stop, Submit, TaskSpec, TaskState
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.simulation import faults
from muster.simulation.campaign import CampaignResult, sum_up
from muster.simulation.crew import results_of
from muster.simulation.floors.generator import Site, draw_site
from muster.simulation.floors.rule_generator import equipment, with_rules
from muster.simulation.given_team import GivenTeam, GivenTeamRun
from muster.simulation.run import REAL_SKILLS, RunResult
from muster.simulation.shrink import promise_of, shrink_schedule

ROBOTS = (2, 16)
MOST_IN_SQUAD = 8
POSE_ERROR_M, POSE_LAG_S = 0.05, 0.1
DRAIN_S = 900.0
"""[s] after the last arrival within which all tasks must be done."""
NEMESIS = (
    *(faults.Crash, faults.Stall, faults.BodyFault, faults.SlowDisk, faults.DiskFailure),
    *(faults.Partition, faults.DeafLink, faults.BadWeather, faults.ThinNetwork),
)
"""The kinds of faults that leave the team's members and files as they are."""


@dataclass(frozen=True)
class Case:
    """Everything that a run is made of."""

    seed: int
    seconds: float
    site: Site
    robots: tuple[int, ...]
    """Those that take part, by the number of their start."""
    tasks: tuple[tuple[float, Submit], ...]
    """Each with its time of arrival [s]."""
    faults: tuple[faults.Fault, ...]
    has_neighbours: bool
    has_rules: bool = False


def draw_case(
    seed: int, robots: int | None, seconds: float, has_neighbours: bool, has_rules: bool = False
) -> Case:
    """The case that a seed stands for. Tasks and faults come in the first 60 % of `seconds`."""
    count = robots or random.Random(f'{seed}/robots').randint(*ROBOTS)
    site = draw_site(random.Random(f'{seed}/site'), count)
    if has_rules:
        site = with_rules(random.Random(f'{seed}/rules'), site, seconds)
    case = draw_case_on(site, seed, seconds)
    return replace(case, has_neighbours=has_neighbours, has_rules=has_rules)


def draw_case_on(site: Site, seed: int, seconds: float) -> Case:
    """Draw tasks and faults for a robot on each start of a site."""
    count = len(site.starts)
    rng, tasks = random.Random(f'{seed}/tasks'), []
    for number in range(count + 2):
        stops = tuple(Stop(place=one) for one in rng.sample(site.stations, 2))
        looks = TaskSpec(kind='inspect', stops=stops[:1], duration_s=rng.choice((3.0, 20.0)))
        spec = rng.choice((looks, TaskSpec(kind='go_to', stops=stops)))
        tasks.append((round(rng.uniform(1.0, 0.6 * seconds), 3), Submit(f'job_{number}', spec)))
    names = tuple(map(_name, range(count)))
    schedule = faults.draw_schedule(
        random.Random(f'{seed}/faults'), names, 0.6 * seconds, seconds, _squads(count)
    )
    drawn = tuple(one for one in schedule if type(one) in NEMESIS)
    return Case(seed, seconds, site, tuple(range(count)), tuple(tasks), drawn, False)


def run_case(case: Case) -> RunResult:
    """Play a case until its tasks have ended."""
    run = GivenTeamRun(given_team(case), case.seed, case.seconds + DRAIN_S, case.faults)
    run.draw_computers()
    run.checks.is_strict = True
    features = ', '.join(sorted(case.site.features)) or 'open corridors'
    run.note(f'{len(case.robots)} robots and {len(case.tasks)} tasks on a site with {features}')
    for at, submit in case.tasks:
        run.agenda.at(at, partial(run.operators.ask, submit))
    run.is_over = partial(have_ended, run, len(case.tasks))
    result = run.run()
    return judged(run, result, case, lambda task: task.state is TaskState.DONE)


def have_ended(run: GivenTeamRun, tasks: int) -> bool:
    """Whether so many tasks have ended, and the team has a leader."""
    ended = sum(n for state, n in run.ledger.count_tasks().items() if state.is_final)
    return ended >= tasks and bool(run.leader)


def judged(
    run: GivenTeamRun, result: RunResult, case: Case, is_as_asked: Callable[[Task], bool]
) -> RunResult:
    """The result of a case, which is a failure also if a task has not ended as it should."""
    undone = [task for task in run.ledger.tasks.values() if not is_as_asked(task)]
    violation = result.violation
    if undone and not violation:
        task = undone[0]
        violation = f'not done at {run.agenda.now:.3f} s: {task.id} is {task.state.name}'
        violation += f': {task.detail}' if task.detail else ''
        run.note(violation)
    return msgspec.structs.replace(
        result, violation=violation, trace=tuple(run.trace), seconds=case.seconds
    )


def shrink_case(
    case: Case, result: RunResult, run: Callable[[Any], RunResult] | None = None
) -> RunResult:
    """The same kind of failure with as few faults, tasks and robots as possible."""
    promise = promise_of(result)

    def still_fails(field: str, kept: tuple[Any, ...]) -> bool:
        nonlocal case, result
        changes: dict[str, Any] = {field: kept}
        smaller = replace(case, **changes)
        if not (smaller.robots and smaller.tasks):
            return False
        again = (run or run_case)(smaller)
        if promise_of(again) == promise:
            case, result = smaller, again
        return result is again

    for field in ('faults', 'tasks'):
        if getattr(case, field) and not (field == 'faults' and still_fails(field, ())):
            shrink_schedule(getattr(case, field), partial(still_fails, field))
    if not case.faults:  # a fault names its robots
        shrink_schedule(case.robots, partial(still_fails, 'robots'))
    return result


def run_floors(
    seeds: Iterable[int],
    robots: int | None,
    seconds: float,
    has_neighbours: bool = False,
    jobs: int = 1,
    on_progress: Callable[[int, RunResult], None] = lambda done, result: None,
    scheduler: str = '',
    has_rules: bool = False,
) -> CampaignResult:
    """Run one case for each seed, up to the first that fails, and shrink that one."""
    wanted = ((seed, robots, seconds, has_neighbours, has_rules) for seed in seeds)
    result = sum_up(results_of(_run_one, wanted, jobs, scheduler), on_progress)
    if result.failure is None:
        return result
    case = draw_case(result.failure.seed, robots, seconds, has_neighbours, has_rules)
    return msgspec.structs.replace(result, failure=shrink_case(case, result.failure))


def _run_one(job: tuple[int, int | None, float, bool, bool]) -> RunResult:
    return run_case(draw_case(*job))


def _name(number: int) -> RobotId:
    return f'robot_{number + 1}'


def _squads(robots: int) -> int:
    return -(-robots // MOST_IN_SQUAD)


def team_file_of(case: Case) -> Team:
    """Return the team file of a case."""
    world, count = case.site.world, len(case.robots)
    entries = [
        {
            'name': _name(number),
            'squad': f'squad_{rank * _squads(count) // count + 1}',
            'start': (at.x, at.y, at.yaw),
            **(equipment(case.seed, number) if case.has_rules else {}),
        }
        for rank, number in enumerate(case.robots)
        for at in (case.site.starts[number],)
    ]
    return Team.model_validate(
        {
            'team': 'simulated',
            'world': world.name,
            'robots': entries,
            'skills': {'go_to': {'stops': (1, 2)}, 'inspect': {}, 'charge': {}},
            'motion': {'battery_j': 5e5, 'charge_w': 1e4},
        }
    )


def given_team(case: Case, team: Team | None = None) -> GivenTeam:
    """Return the robots of a case, ready to run."""
    team, world = team or team_file_of(case), case.site.world
    starts = {_name(number): case.site.starts[number] for number in case.robots}
    return GivenTeam(
        {name: coordinator_config(team, world, name) for name in starts},
        upper_groups(team),
        starts,
        {name: random.Random(f'{case.seed}/{name}').uniform(0.25, 1.0) for name in starts},
        world=world,
        skills=REAL_SKILLS,
        has_neighbours=case.has_neighbours,
        pose_error_m=POSE_ERROR_M,
        pose_lag_s=POSE_LAG_S,
        vda5050=team.vda5050,
    )
