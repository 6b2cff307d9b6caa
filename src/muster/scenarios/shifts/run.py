# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a shift to its verdict, and shrinks one that fails.

A run fails if an invariant is broken, or if a task has not ended as it should some time after the
last event, although the operator has done all that the alerts asked for.
"""

from __future__ import annotations

import random
import tempfile
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import Any

import msgspec

from muster.core.ledger.task import Task
from muster.core.operations.table import OPERATIONS
from muster.core.types import RemoveSchedule, RobotId, Submit, TaskSpec, TaskState
from muster.runtime.faults.failures import Failure
from muster.runtime.files.scenario_file import Scenario, Sensors, Stage
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.scenarios.play.rehearsal import Rehearsal
from muster.scenarios.shifts.crew import Crew
from muster.scenarios.shifts.generator import draw_shift
from muster.scenarios.shifts.keep_out import KeepOutReferee
from muster.scenarios.shifts.operator import WORKSHOP_S, Operator
from muster.scenarios.shifts.referee import PERIOD_S, ShiftReferee
from muster.scenarios.shifts.shift import Event, Happening, Shift
from muster.simulation.campaign import CampaignResult, sum_up
from muster.simulation.clock import NODE_TIME_S
from muster.simulation.crew import results_of
from muster.simulation.run import RunResult
from muster.simulation.shrink import promise_of, shrink_schedule
from muster.simulation.vehicles.faults import FleetFault, VehicleTrouble
from muster.sites.writing import world_text

DRAIN_S = 1200.0
"""[s] after the last event within which all tasks must have ended."""
FAIR_FAILURES = (' gave up: ', 'fits through no route', 'its end is barred')
OFF_THE_FLOOR = ('clear_floor', 'leave')
"""Operations by which an operator states that a robot has been taken away."""


class ShiftRun:
    """One shift, once."""

    def __init__(self, shift: Shift) -> None:
        self._shift = shift
        world, team = World.model_validate(shift.world), Team.model_validate(shift.team)
        scenario = Scenario.model_construct(
            title='',
            team='',
            time_limit_s=shift.seconds + DRAIN_S,
            sensors=Sensors(**shift.sensors),
            switched_off=shift.switched_off,
        )
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, team.world).write_text(world_text(world), encoding='utf-8')
            file = Path(folder, 'team.yaml')
            stage = Stage(scenario, file, team, file, world)
            self._rehearsal = Rehearsal(
                stage,
                shift.seed,
                supplies_parcels=True,
                has_clients=True,
                start_s=NODE_TIME_S,
                vehicles=shift.vehicles,
            )
        assert self._rehearsal.link is not None
        link = self._link = self._rehearsal.link
        self.team = self._rehearsal.team_run
        self.team.is_over = self._is_over
        self.team.draw_computers()
        self.crew = Crew(self._rehearsal, stage)
        self.referee = ShiftReferee(link)
        self._keep_out = KeepOutReferee(self.team, self.crew)
        rng = random.Random(f'{shift.seed}/operator')
        self.operator = Operator(link, self.crew, rng, shift.operator_s)
        self._events = list(reversed(shift.events))
        self.orders = 0
        """Tasks that it has submitted."""
        self._alerts: dict[tuple[RobotId, str], str] = {}

    @property
    def elapsed_s(self) -> float:
        """[s] since the team became ready."""
        return self._rehearsal.elapsed_s

    def run(self) -> RunResult:
        """Play until all work has ended, or to the first violation."""
        team = self.team
        team.note(f'features: {", ".join(self._shift.features) or "none"}')
        team.agenda.after(PERIOD_S, self._tick)
        result = self._rehearsal.play()
        violation = result.violation
        undone = (task for task in team.ledger.tasks.values() if not _has_ended_well(task))
        if not violation and (task := next(undone, None)):
            violation = f'not done at {team.agenda.now:.3f} s: {task.id} is {task.state.name}'
            team.note(violation := violation + f': {task.detail}' * bool(task.detail))
        if not (violation or self._is_over()):
            team.note(violation := f'not over at {team.agenda.now:.3f} s: requests are unanswered')
        return msgspec.structs.replace(
            result,
            violation=violation,
            trace=tuple(team.trace),
            seconds=self._shift.seconds,
            faults=self._shift.events,
        )

    def order(self, spec: TaskSpec) -> None:
        """Submit a task whose times count from now."""
        self.orders += 1
        times = ('earliest_start_s', 'deadline_s')
        absolute = {x: self.team.node_time + getattr(spec, x) for x in times if getattr(spec, x)}
        spec = msgspec.structs.replace(spec, **absolute)
        self.team.operators.ask(Submit(f'order_{self.orders}', spec))

    def _tick(self) -> None:
        team, observer = self.team, self._link.observer
        team.agenda.after(PERIOD_S, self._tick)
        while self._events and 0 < self.elapsed_s >= self._events[-1].at:
            self._happen(self._events.pop())
        if not self._events and self.elapsed_s > self._shift.seconds:
            for name in team.ledger.schedules if team.agenda.now % 10 < PERIOD_S else ():
                team.operators.ask(RemoveSchedule(f'end_{name}_{team.agenda.now:.0f}', name))
        observer.end_orphaned_alerts()
        alerts = {key: one.detail for key, one in observer.alerts.items()}
        for (robot, code), text in sorted(alerts.items() - self._alerts.items()):
            team.note(f'{robot} alert {code}: {text}')
        self._alerts = alerts
        self.referee.check()
        self._keep_out.check()
        self.operator.look()

    def _happen(self, event: Event) -> None:
        team, arguments = self.team, event.arguments
        match event.kind:
            case Happening.ORDER:
                self.order(msgspec.convert(arguments['spec'], TaskSpec))
            case Happening.REQUEST:
                self._request(event.operation, dict(arguments))
            case Happening.FAILURE:
                self._rehearsal.injector.inject(Failure(**arguments))
            case Happening.SPILL:
                self.crew.mark_spill(arguments['place'])
            case Happening.BUILDING_FAULT:
                self.crew.break_building(arguments['lift'])
            case Happening.CRATES:
                self.crew.leave_crates(*arguments['lane'])
            case Happening.POWER_CUT:
                team.note('fault: the power is cut')
                team.bites['power cuts'] += 1
                for robot in [one for one in team.robots.values() if one.is_up]:
                    robot.crash()
                    team.agenda.after(arguments['seconds'], robot.boot)
            case Happening.VEHICLE_FAULT:
                self._trouble_vehicle(msgspec.convert(arguments, FleetFault))
            case Happening.CARRIED:
                if arguments['robot'] not in self.crew.in_workshop:
                    self.crew.move_by_hand(arguments['robot'])

    def _trouble_vehicle(self, fault: FleetFault) -> None:
        assert self.team.fleet is not None
        self.team.note(f'fault: {fault}')
        end = self.team.fleet.inflict(fault)
        if isinstance(fault, VehicleTrouble) and not fault.lasts_s:
            self.crew.vehicle_repairs.append((fault.vehicle, end))
        else:
            self.team.agenda.after(fault.lasts_s, end)

    def _request(self, operation: str, arguments: dict[str, Any]) -> None:
        client, tasks = self.crew.client, sorted(self.team.ledger.tasks)
        if isinstance(number := arguments.get('task_id'), int):
            arguments['task_id'] = tasks[number % len(tasks)] if tasks else 'task_0001'
        if operation in OFF_THE_FLOOR:
            self.crew.take_away(arguments['robot'], WORKSHOP_S)
        if operation not in OPERATIONS:
            self.crew.ask(operation, lambda _: getattr(client, operation)(arguments['robot']))
        else:
            perform = partial(client.perform, operation, **arguments)
            self.crew.ask(operation, lambda request_id: perform(request_id=request_id))

    def _is_over(self) -> bool:
        team, answers = self.team, self.team.operators.answers
        is_played = not (self._events or self.crew.busy) and self.elapsed_s > self._shift.seconds
        if not (is_played and team.leader) or any(team.ledger.open_tasks()):
            return False
        known = team.ledger
        found = (answers.get(f'order_{number + 1}') for number in range(self.orders))
        return all(
            x and (not x.accepted or x.task_id in known.tasks or known.has_forgotten(x.task_id))
            for x in found
        )


def _has_ended_well(task: Task) -> bool:
    """Operators may cancel a task or give it up, and a site may leave no way for a beam."""
    if task.state is TaskState.FAILED:
        return any(reason in task.detail for reason in FAIR_FAILURES)
    return task.state.is_final


def run_shift(shift: Shift) -> RunResult:
    """Play one shift."""
    return ShiftRun(shift).run()


def shrink_shift(shift: Shift, result: RunResult) -> tuple[Shift, RunResult]:
    """The same kind of failure with as few events as possible."""
    promise = promise_of(result)

    def still_fails(events: tuple[Event, ...]) -> bool:
        nonlocal shift, result
        smaller = msgspec.structs.replace(shift, events=events)
        if promise_of(again := run_shift(smaller)) == promise:
            shift, result = smaller, again
        return result is again

    shrink_schedule(shift.events, still_fails)
    return shift, result


def run_shifts(
    seeds: Iterable[int],
    robots: int | None,
    seconds: float,
    jobs: int = 1,
    on_progress: Callable[[int, RunResult], None] = lambda done, result: None,
    scheduler: str = '',
) -> CampaignResult:
    """Run one shift for each seed, up to the first that fails, and shrink that one."""
    wanted = ((seed, robots, seconds) for seed in seeds)
    result = sum_up(results_of(_run_one, wanted, jobs, scheduler), on_progress)
    if result.failure is None:
        return result
    _, shrunk = shrink_shift(draw_shift(result.failure.seed, robots, seconds), result.failure)
    return msgspec.structs.replace(result, failure=shrunk)


def _run_one(job: tuple[int, int | None, float]) -> RunResult:
    return run_shift(draw_shift(*job))
