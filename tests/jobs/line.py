# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One ledger with stations, whose robots and machines a test moves step by step."""

import itertools
import json

from muster.core.ledger import commands as c
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.ledger import Ledger
from muster.core.loads import named_load
from muster.core.stations import StationConfig
from muster.core.types import (
    Cargo,
    Outcome,
    Progress,
    ReportCommand,
    ReportStation,
    Step,
    Stop,
    TaskSpec,
    TaskState,
)


def step(kind, *places, parcel='', **rules):
    parameters = json.dumps({'parcel': parcel}) if parcel else ''
    return Step(kind=kind, stops=tuple(map(Stop, places)), parameters=parameters, **rules)


def command(station, name='cycle', **rules):
    return step('command', station=station, command=name, **rules)


class Line:
    """Every command is also applied to a replica that has just restarted from a snapshot."""

    def __init__(self, features=SUPPORTED, **stations):
        self.ledger, self.clock, self.changes = Ledger(), itertools.count(1.0), []
        self.hands = {}
        self.apply(c.EnableFeatures(int(features), 1.0))
        self.apply(c.ReviewStations(1.0, {k: StationConfig(**x) for k, x in stations.items()}))
        self.apply(c.JoinRobot('r', 1, 1.0))

    def apply(self, entry):
        twin = Ledger()
        twin.restore(self.ledger.encode())
        result = self.ledger.apply(entry)
        assert twin.apply(entry) == result and twin.encode() == self.ledger.encode()
        self.changes += result.changes
        return result.response

    def ask(self, kind, *arguments, **options):
        at = next(self.clock)
        answer = self.apply(c.ApplyRequest(str(at), kind(str(at), *arguments, **options), at))
        assert answer.accepted, answer.reason

    def order(self, kind, *arguments, **options):
        at = next(self.clock)
        answer = self.apply(kind(str(at), *arguments, at, **options))
        assert answer.accepted, answer.reason
        return answer.task_id

    def submit(self, *steps, **fields):
        return self.order(c.SubmitTask, TaskSpec(kind='mission', steps=steps, **fields))

    def shows(self, station, *loads):
        self.ask(ReportStation, station, 'ready' if loads else 'empty', loads=loads)

    def answer(self, station, *outcomes, **options):
        for one in outcomes or ('sent', 'done'):
            self.ask(
                ReportCommand,
                station,
                self.ledger.stations[station].command.number,
                one,
                **options,
            )

    def stop(self, task_id):
        self.hands.pop(task_id, None)
        self.apply(c.EndTask(task_id, self.ledger.tasks[task_id].attempt, 'r', Outcome.STOPPED))

    def note(self, task_id, name, event, place, pick=0):
        at, attempt = next(self.clock), self.ledger.tasks[task_id].attempt
        cargo = Cargo(
            name,
            'r',
            attempt,
            Stop('source'),
            step=pick,
            event=event,
            number=int(at),
            time=at,
            place=place,
        )
        self.apply(c.NoteCargo(task_id, 'r', cargo))

    def advance(self, task_id):
        """Do what a robot would do next. Return False if it has to wait."""
        task = self.ledger.tasks[task_id]
        if task_id in self.ledger.waiting_ids():
            self.apply(
                c.AwardTasks((c.Award(task_id, task.attempt + 1, 'r', 0.0, ''),), next(self.clock))
            )
            return True
        index = task.spec.first_step
        if task.state is TaskState.EXECUTING and task.progress.is_cleared:
            self._perform(task, task.progress.step)
            index = task.progress.step + 1
        elif task.state is not TaskState.AWARDED:
            return False
        about, progress = (
            (task_id, task.attempt, 'r'),
            Progress(step=index, attempt=task.attempt, robot='r'),
        )
        is_done = index == len(task.spec.steps)
        self.apply(
            c.EndTask(*about, Outcome.SUCCEEDED) if is_done else c.NoteStep(*about, progress)
        )
        return True

    def _perform(self, task, index):
        action = task.progress.action or spec_for_attempt(self.ledger, task).steps[index]
        if action.kind == 'pick' and not action.status:
            name = named_load(action.parameters) or f'load of {task.id}'
            self.hands[task.id] = name, index
            self.note(task.id, name, 'picked', action.stops[0].place, index)
        elif action.kind == 'drop' and task.id in self.hands:
            name, pick = self.hands.pop(task.id)
            self.note(task.id, name, 'delivered', action.stops[0].place, pick)

    def run(self, task_id):
        while self.advance(task_id):
            pass
        return self.ledger.tasks[task_id]

    def forget(self):
        self.apply(c.ForgetTasks(0, 1e9, next(self.clock), 1e6))

    @property
    def where(self):
        return {name: (row.location, row.holder) for name, row in self.ledger.loads.rows.items()}

    @property
    def archived(self):
        events = (one for one in self.changes if one.kind == 'loads_archived')
        return {load['name']: load for one in events for load in one.data['loads']}
