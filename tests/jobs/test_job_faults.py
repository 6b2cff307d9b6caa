# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Random faults and requests against missions with rules. Nothing runs twice, and all ends."""

import contextlib
import random
from collections import Counter

import pytest
from tests.virtual_plant import Plant, step, work

from muster.client import NoTeamError, OutcomeUnknownError, RefusedError
from muster.core.ledger.jobs import review
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.missions import set_step_status
from muster.simulation.referees.referee import InvariantViolationError

CYCLE = step('command', station='presses', command='cycle')
STATIONS = {'press': {'group': 'presses'}, 'gauge': {'group': 'presses'}}


class Nemesis:
    def __init__(self, plant, rng):
        self.plant, self.rng = plant, rng
        self.missions, self.cycles = {}, Counter()

    def draw_step(self):
        tag = f'once_{self.rng.random()}'
        return self.rng.choice(
            [
                work(tag, s=2, once=True),
                work(tag, s=2, once=True, station='presses'),
                work('plain'),
                work('bad', fails=999, optional=True, retries=1),
                work('skipped', when={'step': 'step_1', 'status': 'failed'}),
                step('follow_up', task=work('made')),
                CYCLE,
            ]
        )

    def submit(self):
        steps = [work('first'), *(self.draw_step() for _ in range(4))]
        self.missions[self.plant.client.submit_mission(steps).id] = steps

    def kill(self, robot):
        self.plant.switch_off(robot)
        self.plant.run(self.rng.uniform(0.5, 5))
        self.plant.switch_on(robot)

    def meddle(self):
        plant, client, rng = self.plant, self.plant.client, self.rng
        robot, task = (
            rng.choice(sorted(plant.simulation.robots)),
            rng.choice(sorted(self.missions)),
        )
        steps = [
            *self.missions[task][: rng.randint(1, 5)],
            *[self.draw_step()] * rng.randint(0, 1),
        ]
        rng.choice(
            [
                lambda: self.kill(robot),
                lambda: plant.inject('partition', robot, duration_s=rng.uniform(1, 8)),
                lambda: client.take_back(task),
                lambda: client.amend(task, steps=steps) and self.missions.update({task: steps}),
                lambda: client.report_station(rng.choice(sorted(STATIONS)), 'faulty'),
            ]
        )()

    def serve(self):
        """Act as the equipment, and as an operator who finds out what has truly happened."""
        client = self.plant.client
        status = client.status()
        for station in status.stations:
            command = station.command
            if station.state == 'faulty':
                client.report_station(station.name, 'ready')
            elif command and command.state == 'pending':
                client.report_command(station.name, command.number, 'sent')
                self.cycles[command.task_id, command.step] += 1
            elif command and command.is_open:
                client.report_command(station.name, command.number, 'done')
        for alert in (one for one in status.alerts if one.code == 'outcome_unknown'):
            number = int(alert.remedies[0].arguments['step'])
            asked = client.task(alert.subject).spec.steps[number - 1].parameters
            has_run = any(f'"{tag}"' in asked for tag in self.plant.worked)
            client.confirm(alert.subject, step=number, outcome='done' if has_run else 'repeat')


def check_seed(folder, seed):
    rng = random.Random(seed)
    with Plant(folder, rng.choice(('aaa', 'aabb')), stations=STATIONS) as plant:
        nemesis = Nemesis(plant, rng)
        for _ in range(5):
            nemesis.submit()
        nemesis.kill(plant.leader)
        for turn in range(200):
            with contextlib.suppress(RefusedError, NoTeamError, OutcomeUnknownError):
                if turn < 20:
                    nemesis.meddle()
            plant.run(rng.uniform(0.2, 2))
            with contextlib.suppress(RefusedError, NoTeamError, OutcomeUnknownError):
                nemesis.serve()
            ledger, copy = plant.simulation.ledger, Ledger()
            copy.restore(ledger.encode())
            assert (copy.job_records, copy.waiting_tasks()) == (
                ledger.job_records,
                ledger.waiting_tasks(),
            )
            if not ledger.open_tasks():
                break
    tasks = ledger.tasks.values()
    assert {task.state.name for task in tasks} == {'DONE'}, '\n'.join(plant.trace)
    assert (
        max(
            one.coordinator.replica.incarnation
            for one in plant.simulation.robots.values()
            if one.coordinator
        )
        > 1
    )
    steps = [one for task in tasks for one in task.spec.steps]
    once = [tag for tag in plant.worked if tag.startswith('once')]
    assert len(once) == len(set(once)) == sum(one.once for one in steps)
    assert max(nemesis.cycles.values(), default=1) == 1
    assert 'skipped' not in plant.worked and not ledger.job_records


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize('seed', range(24))
def test_missions_with_rules_survive_random_faults(tmp_path, seed):
    check_seed(tmp_path, seed)


@pytest.mark.slow
@pytest.mark.parametrize('seed', [11, 14], ids=['no_station_left', 'current_step_removed'])
def test_missions_survive_amendments_that_remove_steps(tmp_path, seed):
    check_seed(tmp_path, seed)


def test_the_referee_catches_a_ledger_that_forgets_a_start(tmp_path, monkeypatch):
    begin_step = review.begin_step

    def forgetful(state, task, index, *more):
        changes = begin_step(state, task, index, *more)
        set_step_status(state, state.tasks[task.id], index, '')
        return changes

    monkeypatch.setattr(review, 'begin_step', forgetful)
    with pytest.raises(InvariantViolationError, match='I18'), Plant(tmp_path) as plant:
        order = plant.client.submit_mission([work('press', s=8, once=True)])
        plant.run_until(lambda: plant.log)
        plant.restart_robot_of(order)
