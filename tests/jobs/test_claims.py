# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Random histories of one ledger with stations, against a plain count of the true loads."""

import random

import pytest

from muster.core.ledger import commands as c
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.ledger import Ledger
from muster.core.stations import StationConfig
from muster.core.types import (
    Cargo,
    Outcome,
    Progress,
    ReportStation,
    Step,
    Stop,
    TaskSpec,
    TaskState,
)

CONFIGS = {
    'a': StationConfig(capacity=3, count=3),
    'b': StationConfig(capacity=1),
    'c': StationConfig(capacity=2, count=1, group='rack'),
    'd': StationConfig(capacity=1, group='rack'),
}
STOPS = Stop('a'), Stop('b'), Stop('c', group='rack')


class Site:
    def __init__(self):
        self.ledger, self.twin = Ledger(), Ledger()
        self.counts = {name: one.count for name, one in CONFIGS.items()}
        self.moved, self.chosen = set(), 0
        for command in (
            c.EnableFeatures(SUPPORTED, 1),
            c.JoinRobot('r', 1, 1),
            c.ReviewStations(1.0, CONFIGS),
        ):
            self.apply(command)

    def apply(self, command):
        self.twin.restore(self.ledger.encode())
        result = self.ledger.apply(command)
        assert self.twin.apply(command) == result
        return result

    def submit(self, key, rng):
        source, between, goal = rng.sample(STOPS, 3)
        stops = rng.choice([(source, goal), (source, between, between, goal)])
        steps = tuple(Step(kind=('pick', 'drop')[n % 2], stops=(x,)) for n, x in enumerate(stops))
        self.apply(
            c.SubmitTask(
                key, TaskSpec(kind='mission', steps=steps, priority=rng.choice((1, 200))), 1.0
            )
        )

    def choose(self, task, rng):
        """Propose any stations for any step, as a leader with an old view might."""
        stations, is_due = tuple(rng.sample(sorted(CONFIGS), 4)), rng.random() < 0.7
        steps = range(len(task.spec.steps))
        choices = (c.StationChoice(task.id, task.attempt, n, 0, stations, is_due) for n in steps)
        self.chosen += len(self.apply(c.ChooseStations(tuple(choices))).changes)

    def advance(self, task):
        """Do what a robot would do next."""
        about, index = (task.id, task.attempt, 'r'), task.spec.first_step
        if task.state is TaskState.PENDING:
            return self.apply(c.AwardTasks((c.Award(task.id, task.attempt + 1, 'r', 0, ''),), 1.0))
        if task.state is TaskState.EXECUTING:
            assert task.progress.is_cleared, 'a task has to wait in spite of its claim'
            action, index = task.progress.action, task.progress.step + 1
            if (task.id, index) not in self.moved:
                self.moved.add((task.id, index))
                self.counts[action.stops[0].place] += 1 if action.kind == 'drop' else -1
            if action.kind == 'pick' and not action.status:
                cargo = Cargo(task.id, 'r', task.attempt, action.stops[0], step=index - 1)
                self.apply(c.NoteCargo(task.id, 'r', cargo))
        if index == len(task.spec.steps):
            return self.apply(c.EndTask(*about, Outcome.SUCCEEDED))
        return self.apply(
            c.NoteStep(*about, Progress(step=index, attempt=task.attempt, robot='r'))
        )


@pytest.mark.parametrize('seed', range(30))
def test_no_station_is_overfilled_or_overdrawn(seed):
    assert play(seed).moved


@pytest.mark.parametrize('first', range(0, 12, 4))
def test_neither_does_a_choice_of_stations_overfill_or_overdraw_one(first):
    assert sum(play(seed, choices=2).chosen for seed in range(first, first + 4))


def play(seed, choices=0):
    rng, site = random.Random(seed), Site()
    for turn in range(150):
        ledger, chance = site.ledger, rng.random()
        tasks = [*ledger.waiting_tasks(), *ledger.held_tasks()]
        task = rng.choice(tasks) if tasks else None
        if chance < 0.1 or not ledger.open_tasks():
            site.submit(f'q{turn}', rng)
        elif task is None:
            name = rng.choice(sorted(CONFIGS))
            site.counts[name] = rng.randint(0, CONFIGS[name].capacity)
            report = ReportStation(f'q{turn}', name, 'ready', site.counts[name])
            site.apply(c.ApplyRequest(report.request_id, report, 1.0))
        elif chance < 0.13:
            site.apply(c.CancelTask(f'q{turn}', task.id, 1.0))
        elif chance < 0.23:
            site.apply(c.EndTask(task.id, task.attempt, 'r', Outcome.STOPPED))
        else:
            site.advance(task)
        for one in [x for x in ledger.open_tasks() if x.id in ledger.job_records][:choices]:
            site.choose(one, rng)
        assert {name: one.count for name, one in ledger.stations.items()} == site.counts
        before = ledger.waiting_tasks()
        site.apply(c.ReviewStations(1.0))
        assert ledger.waiting_tasks() == before, 'a task was left waiting for a free station'
    return site
