# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots publish when their tasks should end."""

from __future__ import annotations

import pytest

from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED, ExpectedEnds
from muster.core.types import Cancel

from .bodies import Bodies
from .team import Team, team_at_work


def expected_ends(team: Team) -> dict[str, float | None]:
    """[s] from now, for all tasks, as a listener to the events has them."""
    ends, now = ExpectedEnds(), team.instant.node
    for name, robot in team.robots.items():
        for report in robot.reports(ENDS_EXPECTED):
            ends.hear(name, report.data)
    found = {task.id: ends.of(task) for task in team[team.leader].machine.tasks()}
    return {task_id: end and end - now for task_id, end in found.items()}


@pytest.fixture
def bodies() -> Bodies:
    """Of one robot with two tasks of 100 s, whose skill reports half of its progress at once."""
    bodies = Bodies(team_at_work(1))
    bodies.works = lambda shift: False
    for name in ('first', 'second'):
        bodies.team.submit(name, duration_s=100.0)
        bodies.run(2.5)
    return bodies


def test_a_queued_task_ends_after_the_running_one(bodies: Bodies) -> None:
    ends = expected_ends(bodies.team)
    assert ends['task_0001'] == pytest.approx(116, abs=5)
    assert ends['task_0002'] == pytest.approx(ends['task_0001'] + 100, abs=5)


def test_a_task_with_a_start_time_ends_after_it() -> None:
    team = team_at_work(1)
    team.submit('late', duration_s=100.0, earliest_start_s=team.instant.node + 50)
    team.run(3.0)
    assert expected_ends(team)['task_0001'] == pytest.approx(147, abs=2)


def test_a_delay_moves_the_end_with_few_events(bodies: Bodies) -> None:
    robot = bodies.team[bodies.team.leader]
    before = len(robot.reports(ENDS_EXPECTED))
    bodies.run(90.0)
    assert expected_ends(bodies.team)['task_0001'] == pytest.approx(55, abs=10)
    assert len(robot.reports(ENDS_EXPECTED)) - before <= 40 / 5


def test_a_cancelled_task_has_no_end_and_the_next_moves_up(bodies: Bodies) -> None:
    bodies.team.ask(Cancel('cancel', 'task_0001'))
    bodies.run(3.0)
    assert expected_ends(bodies.team) == {
        'task_0001': None,
        'task_0002': pytest.approx(116, abs=5),
    }
