# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An operator clears the floor of a robot that died on another's goal and was carried away."""

from __future__ import annotations

import pytest

from muster.core.types import ClearFloor, Pose2D, Stop, Submit, TaskSpec, TaskState, separation
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import Crash
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

HALL = World.model_validate(
    {
        'name': 'hall',
        'bounds': (-4, -4, 14, 4),
        'places': {'west': {'x': 0, 'y': 0}, 'goal': {'x': 10, 'y': 0}},
        'lanes': [('west', 'goal')],
    }
)
STARTS = {
    'walker': Pose2D(0.0, 0.0),
    'idle_1': Pose2D(0.0, 2.0),
    'idle_2': Pose2D(2.0, 2.0),
    'dead': Pose2D(10.0, 0.0),
    'idle_3': Pose2D(0.0, -2.0),
    'idle_4': Pose2D(2.0, -2.0),
}
DIES_AT, SUBMITTED_AT, CLEARED_AT = 12.0, 20.0, 80.0


def team_run(squads: int, seconds: float) -> SimulatedRun:
    """Robots that do not sense each other, of which `dead` stays on the goal and dies there."""
    robots = [
        {'name': name, 'squad': f'squad_{rank * squads // len(STARTS)}', 'start': (at.x, at.y, 0)}
        for rank, (name, at) in enumerate(STARTS.items())
    ]
    skills = {'go_to': {}, 'inspect': {}}
    team = Team.model_validate(
        {'team': 'six', 'world': 'hall', 'robots': robots, 'skills': skills}
    )
    configs = {name: coordinator_config(team, HALL, name) for name in STARTS}
    given = GivenTeam(
        configs, upper_groups(team), STARTS, world=HALL, skills=REAL_SKILLS, has_neighbours=False
    )
    run = SimulatedRun(given, 1, seconds, (Crash(DIES_AT, 1e6, ('dead',)),))
    stay = TaskSpec(kind='inspect', stops=(Stop(place='goal'),), robot='dead', duration_s=1e3)
    run.agenda.at(0.5, lambda: run.operators.ask(Submit('stay', stay)))
    return run


def told(run: SimulatedRun, words: str) -> int:
    return sum(words in line for line in run.trace)


@pytest.mark.parametrize('squads', [1, 2])
def test_a_robot_waits_for_a_dead_one_until_its_floor_is_cleared(squads: int) -> None:
    run = team_run(squads, CLEARED_AT + 40.0)
    go = TaskSpec(kind='go_to', stops=(Stop(place='goal'),), robot='walker')
    walker, dead = run.robots['walker'].body, run.robots['dead'].body
    before = []

    def carry_away_and_clear() -> None:
        task = run.ledger.tasks[run.operators.answers['go'].task_id]
        before.append((task.state, task.failures, separation(dead.pose, STARTS['dead']) < 0.3))
        dead.carried_to(Pose2D(13.0, 3.0))
        run.traffic.crowd.appears('dead', dead.pose)
        run.operators.ask(ClearFloor('alice/1', 'dead'))

    run.agenda.at(SUBMITTED_AT, lambda: run.operators.ask(Submit('go', go)))
    run.agenda.at(CLEARED_AT, carry_away_and_clear)
    run.agenda.at(CLEARED_AT + 5.0, lambda: run.operators.ask(ClearFloor('alice/1', 'dead')))
    run.agenda.at(CLEARED_AT + 5.0, lambda: run.operators.ask(ClearFloor('alice/2', 'dead')))
    assert run.run().violation == ''

    assert before == [(TaskState.PENDING, 0, True)]
    task = run.ledger.tasks[run.operators.answers['go'].task_id]
    assert (task.state, task.attempt, task.failures) == (TaskState.DONE, 2, 0)
    assert run.operators.answers['alice/1'].accepted
    assert told(run, 'answers alice/1') > 1
    assert told(run, 'floor_cleared dead') == 1
    assert run.operators.answers['alice/2'].reason == (
        "robot: 'dead' holds no floor; those that do are idle_1, idle_2, idle_3, idle_4, walker"
    )
    assert walker.pose.x > 8.0


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('after_s', [2.0, 3.5])
def test_floor_that_is_cleared_soon_after_a_death_stays_free(squads: int, after_s: float) -> None:
    run = team_run(squads, SUBMITTED_AT + 35.0)
    go = TaskSpec(kind='go_to', stops=(Stop(place='goal'),), robot='walker')
    dead = run.robots['dead'].body

    def carry_away_and_clear() -> None:
        dead.carried_to(Pose2D(13.0, 3.0))
        run.traffic.crowd.appears('dead', dead.pose)
        run.operators.ask(ClearFloor('clear', 'dead'))

    run.agenda.at(DIES_AT + after_s, carry_away_and_clear)
    run.agenda.at(SUBMITTED_AT, lambda: run.operators.ask(Submit('go', go)))
    assert run.run().violation == ''
    assert run.operators.answers['clear'].accepted
    assert run.ledger.tasks[run.operators.answers['go'].task_id].state is TaskState.DONE
