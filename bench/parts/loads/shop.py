# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team of `loads.py`, with its machines and an operator who acts only on alerts."""

from __future__ import annotations

import json
import re
import tempfile
from functools import partial
from pathlib import Path
from typing import Any

from parts.loads.jobs import MACHINES, RACK, ROBOTS, WORLD, Case, Steps

from muster.client import RefusedError
from muster.core.alerts import Cause
from muster.core.ledger.task import Task
from muster.core.loads import named_load
from muster.core.stations import StationCommand, steps_of
from muster.core.types import CONFIRM, separation
from muster.selftest.shifts.crew import Crew
from muster.simulation.bodies.parcels import TrueMove
from muster.simulation.referees.checker import place_at
from muster.simulation.referees.judge import Judge
from muster.testing import VirtualTeam

CYCLE_S = {'press': 14.0, 'oven': 6.0, 'hatch': 3.0}
RECEIVE_S = 3.0
"""[s] after which a receiver takes a load, and again after which they confirm that."""
VISIT_S = 8.0
"""[s] between two rounds of the operator."""
SKILLS = {'go_to': {'stops': [1, 8]}, 'carry_parcel': {'stops': [2, 2]}, 'pick': {}, 'drop': {}}


def team_file(case: Case) -> dict[str, Any]:
    """A witness lets the team go on without one robot."""
    starts = [-2.5, 0, 0], [10, 0, 3.142]
    robots = [
        {'name': name, 'squad': squad, 'start': start, 'quantities': {'loads': case.hands}}
        for name, squad, start in zip(
            ROBOTS, 'aa' if case.squads == 1 else 'ab', starts, strict=True
        )
    ]
    return {
        'team': 'shop',
        'world': './world.yaml',
        'robots': robots,
        'witnesses': [{'name': 'w', 'squad': 'a' if case.squads == 1 else 'b'}],
        'skills': SKILLS,
        'stations': case.stations(),
        'coordination': {'load_wait_s': 20},
    }


class Shop(VirtualTeam, Judge):
    """Call `tick` about twice a second."""

    def __init__(self, case: Case, seed: int) -> None:
        handling = {'grasp_s': 2, 'release_s': 2, 'sight_m': 4, 'containers': ['box*']}
        scenario = {
            'title': 'loads',
            'team': './team.yaml',
            'time_limit_s': 9000,
            'handling': handling | {'holds_on': case.rng.random() < 0.5},
            'tasks': [{'name': 'never', 'at': 8000, 'kind': 'go_to', 'stops': ['west']}],
        }
        with tempfile.TemporaryDirectory() as folder:
            for name, content in ('world', WORLD), ('team', team_file(case)), ('run', scenario):
                Path(folder, f'{name}.yaml').write_text(json.dumps(content))
            file = Path(folder, 'run.yaml')
            super().__init__(
                scenario=file,
                seed=seed,
                start=1.8e9,
                loads=case.loads,
                slow_heartbeats=True,
            )
        self.crew, self.agenda = Crew(self._rehearsal, self._stage), self.simulation.agenda
        self.parcels = self.simulation.terrain.parcels
        self.overfilled: list[str] = []
        self._lifted: dict[str, tuple[str, set[str]]] = {}
        """Where each load was last grasped, and what lay there. Putting it back adds nothing."""
        self.pressed_twice: list[str] = []
        self._pressed: dict[tuple[str, str], list[Task]] = {}
        """By machine and load: the orders that have had it work on that."""
        self.refusals: list[str] = []
        self.unsent = 0
        """Orders that no leader has answered yet."""
        self.pending = 0
        """Orders of the operator whose second half is still to come."""
        self._new_loads = 0
        self._started: dict[int, float] = {}
        """When each command has reached its machine."""
        self._ended: set[int] = set()
        self._waited_s = self._asked_at = self._visited_at = 0.0
        self.simulation.checks.attach(self)

    def _admit_fault(self, cause: str) -> None:
        """No figure depends on how soon the team reacts, so slow heartbeats will do."""

    # What people see and do

    def lying_in(self, place: str) -> list[str]:
        poses = ((name, self.parcels.lying_at(name)) for name in self.parcels.poses)
        return [name for name, at in poses if place_at(self.simulation, at) == place]

    def has_room(self, place: str) -> bool:
        station = self._stage.team.stations.get(place)
        return station is None or len(self.lying_in(place)) < station.capacity

    def bring_load(self, place: str) -> None:
        self._new_loads += 1
        self.add_load(f'N{self._new_loads}', place)

    def ask(self, method: str, *arguments: Any, **options: Any) -> None:
        """Call the client without waiting for its answer."""
        what = ' '.join(map(str, (method, *arguments, *options.values())))
        self.crew.ask(what, lambda _: getattr(self.crew.client, method)(*arguments, **options))

    def report(self, place: str) -> None:
        """Say what a station truly holds."""
        if place in self._stage.team.stations:
            loads = self.lying_in(place)
            state = 'empty' if not loads else 'ready' if self.has_room(place) else 'full'
            self.ask('report_station', place, state, count=len(loads), loads=loads)

    def order(self, steps: Steps, request_id: str) -> None:
        """Submit a job, again until a leader has answered."""
        client, first = self.crew.client, steps[0]

        async def submit(_: str) -> None:
            options = {'parameters': first.get('parameters', {}), 'request_id': request_id}
            try:
                if len(steps) > 1:
                    await client.submit_mission(steps, request_id=request_id)
                else:
                    await client.submit(first['kind'], first['stops'], **options)
            except RefusedError as error:
                self.refusals.append(str(error))
            self.unsent -= 1

        again = partial(self.agenda.after, VISIT_S, partial(self.order, steps, request_id))
        self.crew.ask(f'submit {steps}', submit, again)

    @property
    def open_tasks(self) -> list[Task]:
        return list(self.simulation.ledger.open_tasks())

    @property
    def alerts(self) -> list[tuple[str, Cause]]:
        """The code and the cause of each."""
        observer = self._link.observer
        observer.end_orphaned_alerts()
        return [(x.code, x.cause) for key in observer.alerts for x in observer.by_subject(*key)]

    def load_moved(self, move: TrueMove) -> None:
        place = place_at(self.simulation, move.after)
        self.simulation.note(f'truth: {move.how} of {move.name} {move.robot} {place}')
        station = self._stage.team.stations.get(place)
        if move.how == 'person':  # They may have put it back among the blanks.
            self._pressed = {k: x for k, x in self._pressed.items() if k[1] != move.name}
        if move.how == 'grasp':
            source = place_at(self.simulation, move.before)
            self._lifted[move.name] = source, {move.name, *self.lying_in(source)}
        if move.how != 'release' or not station or len(self.lying_in(place)) <= station.capacity:
            return
        if self._lifted.get(move.name) != (place, set(self.lying_in(place))):
            self.overfilled.append(f'{place} holds {", ".join(self.lying_in(place))}')

    def tick(self, seconds: float) -> None:
        self.run(seconds)
        now = self.agenda.now
        if self.leader and now - self._asked_at >= 1.0:
            self._asked_at = now
            for name, station in self.simulation.ledger.stations.items():
                if station.command is not None and station.command.is_open:
                    self._serve(name, station.command)
            self._receive()
        if now - self._visited_at >= VISIT_S:
            self._visited_at = now
            for code, cause in self.alerts:
                self.simulation.note(f'the operator reads {code}: {cause.text}')
                self._answer(code, cause)

    # Machines and receivers

    def _serve(self, name: str, command: StationCommand) -> None:
        number, now = command.number, self.agenda.now
        if command.state == 'pending':
            self.ask('report_command', name, number, 'sent')
        elif number in self._ended:
            self.ask('report_command', name, number, 'done')
        elif now - self._started.setdefault(number, now) >= CYCLE_S[name]:
            self._ended.add(number)
            self._note_pressed(name, command)
            if command.name == 'dispense' and self.has_room(name):
                self.bring_load(name)
                self.report(name)
            elif command.name == 'ingest':
                self._take_from_robots_at(name)

    def _note_pressed(self, name: str, command: StationCommand) -> None:
        """A warm-up is ordered whatever lies in the machine, so it does not count. Two orders may
        each have a cycle for one load if either has named it."""
        tasks = self.simulation.ledger.tasks
        order = tasks[command.task_id]
        while order.revives:
            order = tasks[order.revives]
        if command.name != 'cycle' or all(one.kind != 'drop' for one in order.spec.steps):
            return
        for part in self.lying_in(name):
            earlier = self._pressed.setdefault((name, part), [])
            is_named = part in (named_load(x.spec.steps[0].parameters) for x in (order, *earlier))
            if earlier and (not is_named or any(one.id == order.id for one in earlier)):
                self.pressed_twice.append(f'{name} has worked on {part} again')
            earlier.append(order)

    def _take_from_robots_at(self, place: str) -> None:
        for robot in ROBOTS:
            if separation(self.pose(robot), self.parcels.places[place]) < 1.0:
                for name in self.parcels.all_held_by(robot):
                    self.remove_load(name)

    def _receive(self) -> None:
        begun = (one for one in self.open_tasks if one.progress and one.is_held)
        waiting = [x for x in begun if x.spec.steps[x.progress.step].kind == CONFIRM]
        self._waited_s = self._waited_s + 1.0 if waiting else 0.0
        if waiting and self._waited_s == RECEIVE_S:
            self._take_from_robots_at('bench')
        elif waiting and self._waited_s == 2 * RECEIVE_S:
            self._waited_s = 0.0
            self.ask('confirm', waiting[0].id)

    # The operator

    def _answer(self, code: str, cause: Cause) -> None:
        subject, remedies = cause.subject, {x.operation: x for x in cause.remedies}
        if code == 'stray_load':
            self._see_to_load(subject.name)
        elif 'clear_floor' in remedies:
            self._see_to_robot(str(remedies['clear_floor'].arguments['robot']))
        elif 'help_take' in remedies:
            self.crew.repair(subject.name)
            self.ask('perform', 'help_retry', robot=subject.name)
        elif 'locate' in remedies:
            self.crew.locate(subject.name)
        elif code == 'station_blocked':
            self._see_to_station(subject.name, cause.text)
        elif code == 'outcome_unknown':
            self.crew.apply(next(x for x in cause.remedies if x.arguments['outcome'] == 'repeat'))
        elif code in ('task_keeps_failing', 'unknown_work') and subject.kind == 'task':
            self.ask('cancel', subject.name)
        else:
            for remedy in cause.remedies[:1]:
                self.crew.apply(remedy)
            if subject.name in ROBOTS and not self.crew.is_dismissed(subject.name):
                self.crew.repair(subject.name)

    def _see_to_robot(self, robot: str) -> None:
        if not self.crew.is_dismissed(robot):
            self.crew.repair(robot)
            return
        self.crew.take_away(robot, 9000.0)
        self.ask('clear_floor', robot)

    def _see_to_load(self, name: str) -> None:
        """Say where it lies if that is a proper place, or else take it away."""
        place = place_at(self.simulation, self.parcels.lying_at(name))
        if place and not place.startswith('aisle'):
            self.ask('find_load', name, place)
            return
        if name in self.parcels.poses:
            self.remove_load(name)
        self.ask('remove_load', name)

    def _see_to_station(self, name: str, text: str) -> None:
        """Look first. Fill or empty it only if the team is right about it."""
        stations = self.simulation.ledger.stations
        members = [x for x in (RACK if name == 'rack' else (name,)) if x in stations]
        members = [x for x in members if not (stations[x].command and stations[x].command.is_open)]
        wrong = [x for x in members if stations[x].count != len(self.lying_in(x))]
        words = set(re.findall(r'\w+', text))
        for place in members[:1] if not wrong else ():
            if 'full' in words:
                for load in self.lying_in(place):
                    self.remove_load(load)
            elif 'needs' in words or 'without' in words:
                self._bring_named_loads(name, place, text)
            elif 'empty' in words and self.has_room(place):
                self.bring_load(place)
        for place in wrong or members[:1]:
            self.report(place)

    def _bring_named_loads(self, wanted: str, place: str, text: str) -> None:
        """Bring what tasks wait for at a station. Cancel those for which that is impossible."""
        ledger, needs = self.simulation.ledger, dict(re.findall(r'(\w+) needs (\w+) there', text))
        for task_id, wait, _ in list(ledger.job_records.waits()):
            spec = ledger.tasks[task_id].spec
            name = named_load(steps_of(spec)[0].parameters) if wait.blocked_by == wanted else ''
            name = needs.get(task_id, name)
            source = place_at(self.simulation, self.parcels.lying_at(name))
            if source not in ('', *MACHINES) and self.has_room(place):
                self.move_load(name, place)
                self.report(source)
            elif name and source != place:
                self.ask('cancel', task_id)
