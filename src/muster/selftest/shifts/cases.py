# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws shifts that are about traffic: up to 16 robots, or robots and vehicles, on a large site.

Their faults end by themselves, so they have no operator, and I4 and I10 hold throughout.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

import msgspec

from muster.core.types import RequestId, RobotId, Stop, Submit, TaskSpec
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.selftest.floors import vehicle_generator
from muster.selftest.floors.generator import Site, draw_site
from muster.selftest.floors.rule_generator import equipment, with_rules
from muster.selftest.shifts.run import run_shift
from muster.selftest.shifts.shift import Event, Happening, Shift
from muster.selftest.shrink import promise_of, shrink_schedule
from muster.selftest.teams.schedule import draw_schedule
from muster.simulation import faults
from muster.simulation.crew import results_of
from muster.simulation.result import CampaignResult, RunResult, sum_up

ROBOTS = (2, 16)
MOST_IN_SQUAD = 8
POSE_ERROR_M, POSE_LAG_S = 0.05, 0.1
MIXED_ROBOTS, VEHICLES = (2, 6), (1, 3)
WATCHED = 0.3
"""Share of the runs with several vehicles in which one is only watched."""
CANCELLED = 0.2
"""Share of the vehicles' tasks that an operator cancels."""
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
    vehicles: dict[RobotId, VehicleSetup] = field(default_factory=dict)
    dialects: dict[RobotId, str | None] = field(default_factory=dict)
    watched: tuple[RobotId, ...] = ()
    cancellations: dict[RequestId, float] = field(default_factory=dict)
    """[s] after its arrival at which each of these tasks is cancelled."""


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
    schedule = draw_schedule(
        random.Random(f'{seed}/faults'), names, 0.6 * seconds, seconds, _squads(count)
    )
    drawn = tuple(one for one in schedule if type(one) in NEMESIS)
    return Case(seed, seconds, site, tuple(range(count)), tuple(tasks), drawn, False)


def draw_mixed_case(seed: int, robots: int | None, seconds: float) -> Case:
    """The case with vehicles that a seed stands for. Its robots sense nobody."""
    case, rng = draw_plain_case(seed, robots, seconds), random.Random(f'{seed}/habits')
    commanded = [name for name in case.vehicles if name not in case.watched]
    drawn = {name: vehicle_generator.with_habits(rng, case.vehicles[name]) for name in commanded}
    troubles = vehicle_generator.draw_order_troubles(rng, commanded, 0.6 * seconds)
    return replace(
        case,
        vehicles={**case.vehicles, **{name: setup for name, (setup, _) in drawn.items()}},
        dialects={name: dialect for name, (_, dialect) in drawn.items()},
        faults=tuple(sorted((*case.faults, *troubles), key=lambda one: one.at)),
    )


def draw_plain_case(seed: int, robots: int | None, seconds: float) -> Case:
    """The same with vehicles that follow the standard and their orders."""
    rng, until_s = random.Random(f'{seed}/vehicles'), 0.6 * seconds
    count = robots or random.Random(f'{seed}/robots').randint(*MIXED_ROBOTS)
    vehicles = {
        f'cart_{n + 1}': vehicle_generator.draw_setup(rng) for n in range(rng.randint(*VEHICLES))
    }
    watched = tuple(vehicles)[1:][-1:] if rng.random() < WATCHED else ()
    commanded = [name for name in vehicles if name not in watched]
    site = vehicle_generator.draw_mixed_site(
        rng, count, list(map(vehicle_generator.home_of, vehicles))
    )
    case = draw_case_on(site, seed, seconds)
    tasks, cancellations = list(case.tasks), {}
    for number in range(2 * len(commanded) + 1):
        submit = Submit(f'haul_{number}', vehicle_generator.draw_work(rng, site, commanded))
        tasks.append((round(rng.uniform(1.0, until_s / 2), 3), submit))
        if rng.random() < CANCELLED:
            cancellations[submit.request_id] = round(rng.uniform(1.0, until_s / 2), 3)
    members = list(map(_name, case.robots))
    drawn = (*case.faults, *vehicle_generator.draw_faults(rng, members, commanded, until_s))
    case = replace(case, tasks=tuple(tasks), faults=tuple(sorted(drawn, key=lambda one: one.at)))
    return replace(case, vehicles=vehicles, watched=watched, cancellations=cancellations)


def run_case(case: Case) -> RunResult:
    """Play a case until its tasks have ended."""
    return msgspec.structs.replace(run_shift(shift_of(case)), faults=case.faults)


def shrink_case(case: Case, result: RunResult) -> RunResult:
    """The same kind of failure with as few faults, tasks and robots as possible."""
    promise = promise_of(result)

    def still_fails(part: str, kept: tuple[Any, ...]) -> bool:
        nonlocal case, result
        changes: dict[str, Any] = {part: kept}
        smaller = replace(case, **changes)
        if not (smaller.robots and smaller.tasks):
            return False
        again = run_case(smaller)
        if promise_of(again) == promise:
            case, result = smaller, again
        return result is again

    for part in ('faults', 'tasks'):
        if getattr(case, part) and not (part == 'faults' and still_fails(part, ())):
            shrink_schedule(getattr(case, part), partial(still_fails, part))
    if not case.faults:  # a fault names its robots
        shrink_schedule(case.robots, partial(still_fails, 'robots'))
    return result


def run_cases(
    draw: Callable[[int], Case],
    seeds: Iterable[int],
    jobs: int,
    on_progress: Callable[[int, RunResult], None],
    scheduler: str,
) -> CampaignResult:
    """Run one case for each seed, up to the first that fails, and shrink that one."""
    result = sum_up(results_of(run_case, map(draw, seeds), jobs, scheduler), on_progress)
    shrunk = result.failure and shrink_case(draw(result.failure.seed), result.failure)
    return msgspec.structs.replace(result, failure=shrunk)


def _name(number: int) -> RobotId:
    return f'robot_{number + 1}'


def _squads(robots: int) -> int:
    return -(-robots // MOST_IN_SQUAD)


def shift_of(case: Case) -> Shift:
    """Return a case in the form that the runner plays."""
    events = []
    for number, (at, submit) in enumerate(sorted(case.tasks, key=lambda one: one[0]), start=1):
        events.append(Event(at, Happening.ORDER, {'spec': msgspec.to_builtins(submit.spec)}))
        if after_s := case.cancellations.get(submit.request_id):
            events.append(Event(at + after_s, Happening.REQUEST, {'order': number}, 'cancel'))
    flaws = {'pose_error_m': POSE_ERROR_M, 'pose_lag_s': POSE_LAG_S}
    return Shift(
        seed=case.seed,
        seconds=max((one.at for one in events), default=case.seconds),
        world=case.site.world.model_dump(mode='json', exclude_defaults=True),
        team=_team(case),
        events=tuple(events),
        faults=case.faults,
        features=tuple(sorted(case.site.features)),
        sensors={'only_odometry': not case.has_neighbours, **flaws},
        vehicles=case.vehicles,
        operator_s=(),
    )


def _team(case: Case) -> dict[str, Any]:
    count = len(case.robots)
    robots = [
        {
            'name': _name(number),
            'squad': f'squad_{rank * _squads(count) // count + 1}',
            'start': (at.x, at.y, at.yaw),
            'battery': random.Random(f'{case.seed}/{_name(number)}').uniform(0.25, 1.0),
            **(equipment(case.seed, number) if case.has_rules else {}),
        }
        for rank, number in enumerate(case.robots)
        for at in (case.site.starts[number],)
    ]
    team: dict[str, Any] = {
        'team': 'simulated',
        'world': case.site.world.name,
        'robots': robots,
        'skills': {'go_to': {'stops': (1, 2)}, 'inspect': {}, 'charge': {}},
        'motion': {'battery_j': 5e5, 'charge_w': 1e4},
    }
    vehicles = [
        {
            'name': name,
            'manufacturer': 'simulated',
            'serial_number': name,
            'control': 'watch' if name in case.watched else 'command',
            'dialect': case.dialects.get(name),
            'home': vehicle_generator.home_of(name),
            'charger': vehicle_generator.home_of(name),
        }
        for name in case.vehicles
    ]
    if vehicles:
        team['skills'] |= {'pick': {}, 'drop': {}, 'carry_parcel': {'stops': (2, 2)}}
        team['vda5050'] = {'broker': {'host': 'localhost'}, 'vehicles': vehicles}
    return team
