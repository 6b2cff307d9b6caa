# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots and vehicles on one generated site, from the seed to the verdict.

Robots do not sense vehicles or each other. A run fails if an invariant is broken, or a task has
not ended as it should some time after the last fault.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

import msgspec

from muster.core.ledger.task import Task
from muster.core.types import PauseRobot, RequestId, RobotId, Submit, TaskState
from muster.runtime.files.team_file import Team
from muster.simulation.campaign import CampaignResult, sum_up
from muster.simulation.crew import results_of
from muster.simulation.floors import run as floors
from muster.simulation.given_team import GivenTeamRun
from muster.simulation.run import RunResult
from muster.simulation.vehicles import faults, generator
from muster.simulation.vehicles.fleet import VehicleSetup

ROBOTS, VEHICLES = (2, 6), (1, 3)
WATCHED = 0.3
"""Share of the runs with several vehicles in which one is only watched."""
UNLOADS_S = 5.0
CANCELLED = 0.2
"""Share of the vehicles' tasks that an operator cancels."""


@dataclass(frozen=True)
class MixedCase(floors.Case):
    """A case with vehicles."""

    vehicles: Mapping[RobotId, VehicleSetup] = field(default_factory=dict)
    dialects: Mapping[RobotId, str | None] = field(default_factory=dict)
    watched: tuple[RobotId, ...] = ()
    cancellations: Mapping[RequestId, float] = field(default_factory=dict)
    """[s] after its arrival at which each of these tasks is cancelled."""


def draw_case(seed: int, robots: int | None, seconds: float) -> MixedCase:
    """The case that a seed stands for. Tasks and faults come in the first 60 % of `seconds`."""
    case, rng = draw_plain_case(seed, robots, seconds), random.Random(f'{seed}/habits')
    commanded = [name for name in case.vehicles if name not in case.watched]
    drawn = {name: generator.with_habits(rng, case.vehicles[name]) for name in commanded}
    troubles = generator.draw_order_troubles(rng, commanded, 0.6 * seconds)
    return replace(
        case,
        vehicles={**case.vehicles, **{name: setup for name, (setup, _) in drawn.items()}},
        dialects={name: dialect for name, (_, dialect) in drawn.items()},
        faults=tuple(sorted((*case.faults, *troubles), key=lambda one: one.at)),
    )


def draw_plain_case(seed: int, robots: int | None, seconds: float) -> MixedCase:
    """The same with vehicles that follow the standard and their orders."""
    rng, until_s = random.Random(f'{seed}/vehicles'), 0.6 * seconds
    count = robots or random.Random(f'{seed}/robots').randint(*ROBOTS)
    vehicles = {f'cart_{n + 1}': generator.draw_setup(rng) for n in range(rng.randint(*VEHICLES))}
    watched = tuple(vehicles)[1:][-1:] if rng.random() < WATCHED else ()
    commanded = [name for name in vehicles if name not in watched]
    site = generator.draw_mixed_site(rng, count, list(map(generator.home_of, vehicles)))
    case = floors.draw_case_on(site, seed, seconds)
    tasks, cancellations = list(case.tasks), {}
    for number in range(2 * len(commanded) + 1):
        submit = Submit(f'haul_{number}', generator.draw_work(rng, site, commanded))
        tasks.append((round(rng.uniform(1.0, until_s / 2), 3), submit))
        if rng.random() < CANCELLED:
            cancellations[submit.request_id] = round(rng.uniform(1.0, until_s / 2), 3)
    members = floors.team_file_of(case).member_names
    drawn = (*case.faults, *generator.draw_faults(rng, members, commanded, until_s))
    case = replace(case, tasks=tuple(tasks), faults=tuple(sorted(drawn, key=lambda one: one.at)))
    return MixedCase(**vars(case), vehicles=vehicles, watched=watched, cancellations=cancellations)


def prepare(case: MixedCase) -> GivenTeamRun:
    """The run of a case, which is over when its tasks have ended."""
    team = replace(floors.given_team(case, _team_file_of(case)), vehicles=case.vehicles)
    run = GivenTeamRun(team, case.seed, case.seconds + floors.DRAIN_S, case.faults)
    features = ', '.join(sorted(case.site.features)) or 'open corridors'
    run.note(f'{len(case.robots)} robots and {len(case.vehicles)} vehicles; {features}')

    def cancel(request: RequestId) -> None:
        if (answer := run.operators.answers.get(request)) is None:
            run.agenda.after(1.0, partial(cancel, request))
        elif answer.accepted:
            run.operators.give_up(answer.task_id)

    def unload(number: int = 0) -> None:
        """A person takes off the loads that no task will drop."""
        assert run.fleet is not None
        for name, record in run.ledger.vehicles.items():
            task = run.ledger.tasks.get(record.load.task_id) if record.load else None
            is_left = task is None or task.state.is_final or task.robot not in ('', name)
            if record.work is None and is_left and (record.load or record.is_full):
                run.bites['vehicles unloaded by hand'] += 1
                run.fleet.vehicles[name].loads = 0
                if record.load and name not in run.ledger.duty.paused:
                    run.operators.ask(PauseRobot(f'unloaded_{name}_{number}', name, False))
        run.agenda.after(UNLOADS_S, partial(unload, number + 1))

    run.agenda.after(UNLOADS_S, unload)
    for at, submit in case.tasks:
        run.agenda.at(at, partial(run.operators.ask, submit))
        if after_s := case.cancellations.get(submit.request_id):
            run.agenda.at(at + after_s, partial(cancel, submit.request_id))
    run.is_over = lambda: floors.have_ended(run, len(case.tasks))
    return run


def run_case(case: MixedCase) -> RunResult:
    """Play a case until its tasks have ended."""
    run = prepare(case)
    result = run.run()
    accepted = {task.request_id for task in run.ledger.tasks.values()}
    for _, submit in () if result.violation else case.tasks:
        if submit.request_id not in accepted:
            answer = run.operators.answers.get(submit.request_id)
            violation = f'not accepted at {run.agenda.now:.3f} s: {answer or submit.request_id}'
            result = msgspec.structs.replace(result, violation=violation)
    # A vehicle that has lost its order may have done its action, so nobody repeats the task.
    forgetful = {
        one.vehicle
        for one in case.faults
        if isinstance(one, faults.VehicleTrouble) and one.kind in faults.FORGETTING
    }

    def is_as_asked(task: Task) -> bool:
        if task.state is TaskState.FAILED:
            return task.robot in forgetful
        is_cancelled = task.state is TaskState.CANCELLED and task.request_id in case.cancellations
        return task.state is TaskState.DONE or is_cancelled

    return floors.judged(run, result, case, is_as_asked)


def run_vehicles(
    seeds: Iterable[int],
    robots: int | None,
    seconds: float,
    jobs: int = 1,
    on_progress: Callable[[int, RunResult], None] = lambda done, result: None,
    scheduler: str = '',
) -> CampaignResult:
    """Run one case for each seed, up to the first that fails, and shrink that one."""
    wanted = ((seed, robots, seconds) for seed in seeds)
    result = sum_up(results_of(_run_one, wanted, jobs, scheduler), on_progress)
    if result.failure is None:
        return result
    case = draw_case(result.failure.seed, robots, seconds)
    shrunk = floors.shrink_case(case, result.failure, run_case)
    return msgspec.structs.replace(result, failure=shrunk)


def _run_one(job: tuple[int, int | None, float]) -> RunResult:
    return run_case(draw_case(*job))


def _team_file_of(case: MixedCase) -> Team:
    document = floors.team_file_of(case).model_dump(exclude_unset=True)
    document['skills'] |= {'pick': {}, 'drop': {}, 'carry_parcel': {'stops': (2, 2)}}
    vehicles = [
        {
            'name': name,
            'manufacturer': 'simulated',
            'serial_number': name,
            'control': 'watch' if name in case.watched else 'command',
            'dialect': case.dialects.get(name),
            'home': generator.home_of(name),
            'charger': generator.home_of(name),
        }
        for name in case.vehicles
    ]
    section = {'broker': {'host': 'localhost'}, 'vehicles': vehicles}
    return Team.model_validate(document | {'vda5050': section})
