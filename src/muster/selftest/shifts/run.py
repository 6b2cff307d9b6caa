# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a shift to its verdict.

A run fails if an invariant is broken, or if a task has not ended as it should some time after the
last event, although the operator has done all that the alerts asked for. It also fails if it does
not reach the situations that its shift names.
"""

from __future__ import annotations

import math
import random
import tempfile
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import msgspec

from muster.core.operations.table import OPERATIONS
from muster.core.types import RemoveSchedule, RobotId, Submit, TaskSpec
from muster.extensions.vehicles.simulation.faults import FleetFault
from muster.runtime.faults.failures import Failure
from muster.runtime.files.scenario_file import Stage
from muster.scenarios.checks.shown_state import ShownStateChecker
from muster.scenarios.checks.truth import PERIOD_S
from muster.scenarios.play.rehearsal import Rehearsal, RehearsalResult
from muster.selftest.operators.staff import Staff
from muster.selftest.shifts.crew import Crew, renamed
from muster.selftest.shifts.endings import has_ended_well
from muster.selftest.shifts.measuring import MEASURE, Measure
from muster.selftest.shifts.operator import WORKSHOP_S, Operator
from muster.selftest.shifts.shift import Event, Happening, Moment, Shift
from muster.selftest.shifts.shift_file import shift_in, stage_of
from muster.selftest.shifts.situations import SituationWatch
from muster.simulation.clock import NODE_TIME_S
from muster.simulation.computer_faults import AnyFault
from muster.simulation.faults import Crash, LiftRecall, SilentBuilding
from muster.simulation.result import RunResult

UNLOADS_S = 5.0
SPARE_TASKS = 1
"""Open tasks beyond one for each body, so that a robot finds the next when it has ended one."""
OFF_THE_FLOOR = ('clear_floor', 'leave')
"""Operations by which an operator states that a robot has been taken away."""


class ShiftRun(Rehearsal):
    """A rehearsal with the events, the crew and the operator of a shift."""

    def __init__(self, shift: Shift, stage: Stage | None = None) -> None:
        self._shift = shift
        with tempfile.TemporaryDirectory() as folder:
            stage = stage or stage_of(shift, Path(folder))
            super().__init__(
                stage,
                shift.seed,
                supplies_parcels=True,
                has_clients=True,
                skills={MEASURE: Measure},
                start_s=NODE_TIME_S,
                vehicles=shift.vehicles,
                faults=shift.faults,
            )
        assert self.link is not None
        link = self._link = self.link
        self.team = self.team_run
        self.team.limit_waits(not shift.operator_s)
        self.team.draw_computers()
        Staff(self.team)
        self.shown = ShownStateChecker(self.team, link.observer)
        self.crew = Crew(self, stage)
        self._watch = SituationWatch(self.referee.truth, self.referee.waits)
        rng = random.Random(f'{shift.seed}/operator')
        self.operator = Operator(link, self.crew, rng, shift.operator_s)
        self._events = list(shift.events)
        self._backlog = list(reversed(shift.backlog))
        self._fed: list[Event] = []
        """The orders that came from the backlog."""
        self._busy_until = shift.seconds
        self.orders = 0
        """Tasks that it has submitted."""
        self._alerts: dict[tuple[RobotId, str], str] = {}

    def run(self) -> RehearsalResult:
        """Play until all work has ended, or to the first violation."""
        self.team.note(f'features: {", ".join(self._shift.features) or "none"}')
        return msgspec.structs.replace(
            super().run(),
            seconds=self._shift.seconds,
            faults=tuple(sorted((*self._shift.events, *self._fed), key=lambda one: one.at)),
            situations=dict.fromkeys(sorted(one.value for one in self._watch.reached), 1),
        )

    def _complaints(self) -> Iterator[str]:
        when = f'at {self.team.agenda.now:.3f} s'
        for answer in map(self.team.operators.answers.get, self.asked_at):
            if answer and not (answer.accepted or self._shift.operator_s):
                yield f'not accepted {when}: {answer}'
        for task in self.team.ledger.tasks.values():
            if not has_ended_well(task, self.referee.truth):
                yield f'not done {when}: {task.id} is {task.state.name}: {task.detail}'.rstrip(
                    ': '
                )
        if not self._is_over():
            yield f'not over {when}: requests are unanswered'
        if missed := [x.value for x in self._shift.situations if x not in self._watch.reached]:
            yield f'not reached {when}: {"; ".join(missed)}'

    def order(self, spec: TaskSpec) -> None:
        """Submit a task whose times count from now."""
        answer = self.team.operators.answers.get(f'order_{self.orders}')
        previous = tuple(x for x in self.referee.truth.tasks if answer and x == answer.task_id)
        for name in ('predecessors', 'starts_with'):
            if getattr(spec, name) == ('previous',):
                spec = msgspec.structs.replace(spec, **{name: previous})
        self.orders += 1
        times = ('earliest_start_s', 'deadline_s')
        absolute = {x: self.team.node_time + getattr(spec, x) for x in times if getattr(spec, x)}
        spec = msgspec.structs.replace(spec, **absolute)
        self.asked_at[f'order_{self.orders}'] = self.team.node_time
        self.team.operators.ask(Submit(f'order_{self.orders}', spec))

    def _tick(self) -> None:
        team, observer = self.team, self._link.observer
        if self.elapsed_s > 0:
            self._play_due_events()
            self._feed()
        if self.elapsed_s > self._shift.seconds:
            for name in self._spent_schedules() if team.agenda.now % 10 < PERIOD_S else ():
                team.operators.ask(RemoveSchedule(f'end_{name}_{team.agenda.now:.0f}', name))
        observer.end_orphaned_alerts()
        alerts = {key: one.detail for key, one in observer.alerts.items()}
        for (robot, code), text in sorted(alerts.items() - self._alerts.items()):
            team.note(f'{robot} alert {code}: {text}')
        self._alerts = alerts
        super()._tick()
        self._watch.look()
        if self._shift.operator_s:
            self.operator.look()
        elif team.agenda.now % UNLOADS_S < PERIOD_S:
            self.crew.unload_vehicles()

    def _spent_schedules(self) -> list[str]:
        """Return all schedules but the standing orders whose source is still to be reported."""
        reports = (one for one in self._events if one.operation == 'report_station')
        sources = {one.arguments['name'] for one in reports}
        schedules = self.team.ledger.schedules
        return [name for name, one in schedules.items() if one.schedule.whenever not in sources]

    def _is_ready(self) -> bool:
        return bool(self._shift.faults) or super()._is_ready()  # Those wait for nobody.

    def _play_due_events(self) -> None:
        for event in [one for one in self._events if one.at <= self.elapsed_s]:
            if (aimed := self._aim(event)) is not None:
                self._events.remove(event)
                self._busy_until = max(self._busy_until, self.elapsed_s + self._shift.busy_s)
                self._happen(aimed)

    def _aim(self, event: Event) -> Event | None:
        """An event with the robot that it is to strike; None while it waits for its moment."""
        if number := event.arguments.get('order'):
            answer = self.team.operators.answers.get(f'order_{number}')
            if answer is None:
                return None
            return msgspec.structs.replace(event, arguments={'task_id': answer.task_id})
        if event.when is None:
            return event
        is_late = self.elapsed_s > event.at + self._shift.moment_s
        drawn = event.arguments.get('robot')
        wanted = Moment.WORKS if is_late else event.when
        robots = [name for name, moments in self._watch.moments.items() if wanted in moments]
        if not robots:
            return event if is_late else None
        if drawn is None or drawn in robots:
            return event
        return msgspec.structs.replace(event, arguments=event.arguments | {'robot': robots[0]})

    def _feed(self) -> None:
        """Order a task from the backlog if there are few, or if those leave a robot idle."""
        if not self._backlog or not (self._events or self.elapsed_s < self._busy_until):
            return
        truth = self.referee.truth
        is_any_idle = any(not (x.work or truth.is_immobile(k)) for k, x in truth.bodies.items())
        wanted = len(truth.tracks) + SPARE_TASKS + is_any_idle * math.ceil(len(truth.bodies) / 2)
        is_answered = not self.orders or f'order_{self.orders}' in self.team.operators.answers
        if is_answered and len(truth.tasks) < (self._shift.open_tasks or wanted):
            self._fed.append(Event(self.elapsed_s, Happening.ORDER, {'spec': self._backlog.pop()}))
            self._happen(self._fed[-1])

    def _happen(self, event: Event) -> None:
        team, arguments = self.team, event.arguments
        names = team.ledger.duty.sites.former_names if team.ledger.duty.sites else {}
        match event.kind:
            case Happening.ORDER:
                self.order(msgspec.convert(renamed(arguments['spec'], names), TaskSpec))
            case Happening.REQUEST:
                self._request(event.operation, renamed(arguments, names))
            case Happening.SPILL:
                self.crew.mark_spill(arguments['place'])
            case Happening.RENAME:
                self.crew.rename(arguments['place'], arguments['to'])
            case Happening.CRATES:
                self.crew.leave_crates(*arguments['lane'])
            case Happening.OTHER_LOADS:
                for name in arguments['places']:
                    self.put_load(f'stock at {name}', team.terrain.world.pose_of(name))
            case Happening.LOAD_MOVED:
                self.crew.take_load_from(arguments['robot'])
            case Happening.SLOW_LIFT:
                building, lift = team.terrain.building, arguments['lift']
                building.busy_s[lift] = arguments['busy_s']
                if arguments['early_s']:
                    building.early_s[lift] = arguments['early_s']
            case Happening.BAD_GAUGE:
                team.bites['false charges'] += 1
                battery = team.robots[arguments['robot']].body.battery
                battery.misread(arguments['reading'], arguments['seconds'])
            case Happening.POWER_ON:
                for robot in team.robots.values():
                    robot.boot()
            case Happening.CARRIED:
                if arguments['robot'] not in self.crew.in_workshop:
                    self.crew.move_by_hand(arguments['robot'])
            case _:
                team.injector.inject(self._fault_of(event))

    def _fault_of(self, event: Event) -> AnyFault:
        """Convert an event for the table of faults. An endless fault waits for the operator."""
        team, given, world = self.team, event.arguments, self.team.terrain.world
        match event.kind:
            case Happening.POWER_CUT:
                team.bites['power cuts'] += 1
                running = tuple(name for name, one in team.robots.items() if one.is_up)
                return Crash(event.at, given['seconds'], running)
            case Happening.POWER_LOSS:
                return Failure(given['robot'], 'power_loss')
            case Happening.BUILDING_FAULT:
                team.bites['building faults'] += 1
                if not (lift := given['lift']):
                    return SilentBuilding(event.at, math.inf)
                level = world.pose_of(world.lifts[lift].places[0]).level
                return LiftRecall(event.at, math.inf, lift, level)
            case Happening.VEHICLE_FAULT:
                fault: FleetFault = msgspec.convert(given, FleetFault)
                return msgspec.structs.replace(fault, lasts_s=fault.lasts_s or math.inf)
        return Failure(**given)

    def _request(self, operation: str, arguments: dict[str, Any]) -> None:
        client, tasks = self.crew.client, sorted(self.team.ledger.tasks)
        if isinstance(number := arguments.get('task_id'), int):
            arguments['task_id'] = tasks[number % len(tasks)] if tasks else 'task_0001'
        if operation in OFF_THE_FLOOR:
            self.crew.take_away(arguments['robot'], WORKSHOP_S)
        if operation not in OPERATIONS:
            self.crew.ask(operation, lambda _: getattr(client, operation)(*arguments.values()))
        else:
            perform = partial(client.perform, operation, **arguments)
            self.crew.ask(operation, lambda request_id: perform(request_id=request_id))

    @property
    def _is_played(self) -> bool:
        is_due = self.elapsed_s > self._shift.seconds and super()._is_played
        return is_due and not (self._events or self.crew.busy)


def run_shift(shift: Shift) -> RunResult:
    """Play one shift."""
    return ShiftRun(shift).run()


def rehearse_shift(job: tuple[Stage, int]) -> RehearsalResult:
    """Play a scenario that has a shift, with a seed."""
    return ShiftRun(shift_in(*job), job[0]).run()
