# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work moves away from a robot that is held up, and does not bounce when nobody can take it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from muster.core.coordinator.execution.hold_up import HoldUp
from muster.core.ledger.task import Task
from muster.core.patches import patch_of
from muster.core.squads.sizes import SizeLimits
from muster.core.types import Confirm, Step, Stop, Submit, TaskSpec, TaskState
from muster.selftest.teams import body
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import LateConfirmation

STOPS = (Stop(place='place_11'),)
HELD_UP = 'robot_1'
"""It and robot_3 have arms. With two squads, robot_3 is in the other one."""
CONFIRMS = TaskSpec(kind='mission', steps=(Step(kind='confirm', duration_s=6.0),), robot=HELD_UP)


class Site:
    """Robots whose attempts take one second, unless a test says otherwise."""

    def __init__(self, squads: int, patch: pytest.MonkeyPatch, robots: int = 4) -> None:
        self.patch = patch
        patch.setattr(body, 'FAILURE_RATE', 0.0)
        patch.setattr(body, 'ANY_S', (1.0, 1.0))
        patch.setattr('muster.selftest.teams.run.CHARGED', (1.0, 1.0))
        patch.setattr('muster.selftest.teams.run.SQUAD_SIZES', (SizeLimits(),))
        self.run = TeamRun(1, robots, 0.0, (), squads=squads, has_operators=False, has_zones=False)
        self.run.begin()
        self.wait(4.0)

    def wait(self, seconds: float) -> None:
        self.run.agenda.run(self.run.agenda.now + seconds)

    def until(self, is_so: Callable[[], object], within_s: float) -> None:
        deadline = self.run.agenda.now + within_s
        while not is_so():
            assert self.run.agenda.now < deadline, '\n'.join(self.run.trace[-30:])
            self.wait(0.1)

    def submit(self, spec: TaskSpec) -> str:
        operators = self.run.operators
        request = f'request_{len(operators.answers)}'
        operators.ask(Submit(request, spec))
        self.until(lambda: request in operators.answers, 5.0)
        assert operators.answers[request].accepted, operators.answers[request]
        return operators.answers[request].task_id

    def task(self, task_id: str) -> Task:
        return self.run._newest().tasks[task_id]

    def hold_up(self, cause: str) -> str:
        """Start a task on `HELD_UP` that does not end by itself within a test."""
        self.patch.setattr(body, 'ANY_S', (500.0, 500.0))
        slow = TaskSpec(kind='inspect', stops=STOPS, robot=HELD_UP)
        task_id = self.submit(CONFIRMS if cause == 'confirm' else slow)
        self.until(lambda: self.task(task_id).state is TaskState.EXECUTING, 5.0)
        self.patch.setattr(body, 'ANY_S', (1.0, 1.0))
        return task_id

    def queue_behind(self, **fields: Any) -> str:
        """Submit a task for arms while the only other robot that has them is down."""
        self.run.robots['robot_3'].body.fall()
        self.wait(1.0)
        task_id = self.submit(
            TaskSpec(kind='go_to', stops=STOPS, capabilities=('arms',), **fields)
        )
        self.until(lambda: self.awards(task_id), 5.0)
        assert self.awards(task_id) == [HELD_UP]
        return task_id

    def awards(self, task_id: str) -> list[str]:
        """The robots that a task was awarded to, in order."""
        return [one for one in self.holders(task_id) if one.startswith('robot_')]

    def holders(self, task_id: str) -> list[str]:
        """The robots and squads that a task was awarded to, in order."""
        lines = (line.split() for line in self.run.trace)
        return [words[6] for words in lines if words[2:4] == ['task_awarded', task_id]]


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('cause', ['confirm', 'overrun'])
def test_a_queued_task_goes_to_the_first_robot_that_can_take_it(squads, cause, monkeypatch):
    site = Site(squads, monkeypatch)
    stuck = site.hold_up(cause)
    queued = site.queue_behind(priority=200, retries=0)  # squads do not trade urgent tasks
    site.until(lambda: site.task(queued).state is TaskState.PENDING, 60.0)
    holders = site.holders(queued)
    site.wait(15.0)
    assert site.holders(queued) == holders, 'it bounces although nobody can take it'
    site.run.robots['robot_3'].body.stand_up()
    site.until(lambda: site.task(queued).state is TaskState.DONE, 10.0)
    assert site.awards(queued) == [HELD_UP, 'robot_3']
    assert site.task(queued).failures == 0
    assert (site.task(stuck).state, site.awards(stuck)) == (TaskState.EXECUTING, [HELD_UP])


def test_a_robot_keeps_what_no_teammate_is_equipped_for(monkeypatch):
    site = Site(1, monkeypatch, robots=2)
    stuck = site.hold_up('confirm')
    queued = site.submit(TaskSpec(kind='go_to', stops=STOPS, capabilities=('arms',)))
    site.wait(20.0)
    assert site.run.robots[HELD_UP].coordinator.is_held_up
    site.run.operators.ask(Confirm('confirm', stuck))
    site.until(lambda: site.task(queued).state is TaskState.DONE, 10.0)
    assert site.awards(queued) == [HELD_UP]


@pytest.mark.parametrize('squads', [1, 2])
def test_a_robot_keeps_what_names_it_and_takes_work_again_afterwards(squads, monkeypatch):
    site = Site(squads, monkeypatch)
    stuck = site.hold_up('confirm')
    named = site.queue_behind(robot=HELD_UP)
    site.wait(8.0)
    later = site.submit(TaskSpec(kind='go_to', stops=STOPS, capabilities=('arms',)))
    site.wait(8.0)
    assert site.holders(later) == []
    site.run.operators.ask(Confirm('confirm', stuck))
    site.until(lambda: all(site.task(one).state is TaskState.DONE for one in (named, later)), 10.0)
    assert site.awards(named) == site.awards(later) == [HELD_UP]


@pytest.mark.parametrize('squads', [1, 2])
def test_the_robot_of_a_running_task_learns_its_new_priority_and_goes_on(squads, monkeypatch):
    site = Site(squads, monkeypatch)
    running = site.hold_up('overrun')
    for priority in (250, 7):
        site.run.operators.ask(patch_of(f'to_{priority}', running, {'priority': priority}))
        site.wait(3.0)
        own = site.run.robots[HELD_UP].coordinator.ledger.tasks[running]
        assert (own.spec.priority, own.state) == (priority, TaskState.EXECUTING)
    assert site.awards(running) == [HELD_UP]


def late_run(seed: int, squads: int = 1):
    faults = (LateConfirmation(1.0, 20.0),)
    return TeamRun(seed, 2 + 2 * squads, 20.0, faults, squads, has_zones=False).run()


@pytest.mark.parametrize('squads', [1, 2])
def test_work_goes_on_beside_a_late_confirmation(sweep, squads):
    for seed in sweep(range(2), soak=range(20)):
        result = late_run(seed, squads)
        assert result.violation == '', seed
        assert result.bites['seconds held up by a confirmation'] >= 15, seed


def test_work_that_stays_behind_a_confirmation_is_caught(monkeypatch):
    monkeypatch.setattr(HoldUp, 'tick', lambda *given, **named: None)
    assert any(late_run(seed).violation.startswith('I4') for seed in range(10))
