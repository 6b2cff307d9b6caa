# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Missions and schedules under the nemesis, and across squads."""

from collections import Counter
from functools import partial

import pytest

from muster.core.coordinator.execution import mission
from muster.core.types import Confirm, Step, Stop, Submit, TaskSpec, TaskState
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash, TeamPause


def go(place):
    return Step(kind='go_to', stops=(Stop(place=place),))


def bites_of(seeds, **options):
    bites = Counter()
    for seed in seeds:
        result = TeamRun(seed, has_jobs=True, **options).run()
        assert result.violation == '', seed
        bites.update(result.bites)
    return bites


@pytest.mark.slow
def test_missions_and_schedules_hold_under_faults():
    bites = bites_of((0, 1, 20))
    assert bites['missions done'] and bites['occurrences']


@pytest.mark.soak
@pytest.mark.parametrize(('robots', 'squads'), [(5, 1), (6, 2), (12, 4)])
def test_they_hold_for_many_seeds(robots, squads):
    bites = bites_of(range(20), robots=robots, squads=squads)
    assert bites['missions taken over after their first step']


def test_the_referee_notices_a_step_that_is_left_out(monkeypatch):
    advance = mission.MissionRun._advance

    def hasty(run, *outcome):
        run._index = min(run._index + 1, len(run._steps) - 1)
        return advance(run, *outcome)

    monkeypatch.setattr(mission.MissionRun, '_advance', hasty)
    assert TeamRun(0, faults=(), has_jobs=True).run().violation.startswith('I11')


@pytest.mark.slow
def test_another_squad_goes_on_from_the_step_that_a_lost_squad_had_reached():
    team = TeamRun(1, 9, 60.0, (), squads=3, has_operators=False, has_zones=False)
    steps = (go('place_01'), go('place_11'), Step(kind='confirm'), go('place_21'))
    named = TaskSpec(kind='go_to', stops=steps[0].stops, robot='robot_8')
    team.agenda.at(
        4.0, partial(team.operators.ask, Submit('m', TaskSpec(kind='mission', steps=steps)))
    )
    team.agenda.at(4.5, partial(team.operators.ask, Submit('named', named)))
    waited, begun = [], []
    team.referee.on_began = lambda robot, start: begun.append((start, robot))

    def look():
        task = team._newest().tasks.get('task_0001')
        at = task and task.state is TaskState.EXECUTING and task.progress
        if at and not at.is_cleared and at.robot not in waited:
            waited.append(at.robot)
            if len(waited) > 1:
                team.operators.ask(Confirm(f'yes {at.robot}', task.id))
            else:
                squad = [name for name, one in team.robots.items() if one.host.squad == task.robot]
                team.inflict(Crash(at=team.agenda.now, lasts_s=40.0, robots=tuple(squad)))
        team.agenda.after(0.25, look)

    team.agenda.at(5.0, look)
    result = team.run()
    assert (result.violation, result.tasks) == ('', {'DONE': 2})
    first, second = waited
    of_mission = [
        (robot, one.spec.first_step) for one, robot in begun if one.task_id == 'task_0001'
    ]
    assert of_mission == [(first, 0), (first, 1), (second, 1), (second, 3)]
    assert {robot for one, robot in begun if one.task_id == 'task_0002'} == {'robot_8'}


@pytest.mark.slow
def test_a_mission_follows_its_named_robot_into_another_squad():
    faults = (TeamPause(8.0, 12.0, True), Crash(14.0, 8.0, ('robot_1',)))
    result = TeamRun(5, 9, 40.0, faults, 3, has_jobs=True).run()
    assert result.violation == ''
    assert result.bites['squads merged'] and result.bites['missions done']
