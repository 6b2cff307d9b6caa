# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lifts that do not come, and tasks that change during a ride, with the real skills."""

import pytest

from muster.core.types import Amend, Cancel, Pose2D, separation
from muster.core.waits import WaitKind
from muster.scenarios.play.rehearsal import Rehearsal
from muster.simulation.bodies.building import Building
from muster.simulation.bodies.lifts import Lifts

from .test_rehearsal import GO, stage_in

CABIN_M = 1.0


def building(*lifts, **more):
    """A room, a lobby and a cabin in a row for each lift, on two levels."""
    places, lanes = {}, []
    for level in ('ground', 'top'):
        for row, lift in enumerate(lifts):
            for name, x in (('room', 0), ('lobby', 3), ('cabin', 6)):
                places[f'{name}_{lift}_{level}'] = {'x': x, 'y': 4 * row, 'level': level}
            lanes += [[f'{x}_{lift}_{level}', f'lobby_{lift}_{level}'] for x in ('room', 'cabin')]
            lanes += [[f'lobby_{one}_{level}' for one in lifts]] if row else []
    return {
        'bounds': [-3, -3, 9, 7],
        'levels': {'ground': {}, 'top': {'elevation': 4}},
        'places': places,
        'lanes': lanes,
        'lifts': {one: {'places': [f'cabin_{one}_ground', f'cabin_{one}_top']} for one in lifts},
    } | more


class Watched:
    """A rehearsal of one robot, whose levels are noted, and which is asked for more in a lift."""

    def __init__(self, stage, during_ride=None):
        self.rehearsal = Rehearsal(stage, 0)
        self.run, self.levels = self.rehearsal.team_run, []
        self.body, self.request = self.run.robots['r1'].body, during_ride
        self.run.agenda.at(0.0, self._look)
        self.result = self.rehearsal.run()
        self.run.agenda.run(self.run.agenda.now + 30)

    def _look(self):
        self.run.agenda.after(0.1, self._look)
        if self.levels[-1:] != [self.body.pose.level]:
            self.levels.append(self.body.pose.level)
        if self.request is not None and 'riding' in self.body.last.activity:
            self.run.operators.ask(self.request)
            self.request = None


def test_a_task_that_is_amended_during_a_ride_goes_on_where_the_ride_ends(tmp_path):
    task = GO | {'stops': ['room_a_top']}
    stage = stage_in(tmp_path, world=building('a', 'b'), tasks=[task])
    spec = stage.scenario.tasks[0].model_copy(update={'stops': ('room_b_top',)}).spec(0.0)
    seen = Watched(stage, Amend('change', 'task_0001', spec))
    assert (seen.request, seen.result.violation, seen.levels) == (None, '', ['ground', 'top'])
    assert separation(seen.body.pose, Pose2D(0, 4, 0, 'top')) < 0.2


@pytest.mark.parametrize('is_mission', [False, True])
def test_a_delivery_that_is_cancelled_during_a_ride_leaves_nothing_in_the_cabin(
    tmp_path, is_mission
):
    stops = ['room_a_ground', 'room_a_top']
    steps = [{'kind': 'pick', 'stops': stops[:1]}, {'kind': 'drop', 'stops': stops[1:]}]
    work = {'kind': 'mission', 'steps': steps, 'stops': []}
    task = GO | (work if is_mission else {'kind': 'carry_parcel', 'stops': stops})
    world = building('a', parcels=[{'name': 'crate', 'place': 'room_a_ground'}])
    seen = Watched(stage_in(tmp_path, world=world, tasks=[task]), Cancel('no', 'task_0001'))
    assert 'CANCELLED' in seen.result.violation
    assert seen.levels == ['ground', 'top']
    parcels, cabin = seen.run.terrain.parcels, Pose2D(6, 0, 0, 'top')
    assert not parcels.held_by('r1')
    assert CABIN_M < separation(parcels.poses['crate'], cabin) < 5
    assert CABIN_M < separation(seen.body.pose, cabin) < 5


@pytest.mark.parametrize(('start', 'goal'), [('ground', 'top'), ('top', 'ground')])
def test_the_team_avoids_a_lift_that_does_not_come(tmp_path, monkeypatch, start, goal):
    open_at = Lifts.open_at
    monkeypatch.setattr(Lifts, 'open_at', lambda self: ('', open_at(self)[1]))
    task = GO | {'stops': [f'room_a_{goal}'], 'retries': 0}
    stage = stage_in(
        tmp_path, [{'level': start}], building('a', 'b'), tasks=[task], time_limit_s=110
    )
    seen = Watched(stage)
    assert (seen.result.violation, seen.levels) == ('', [start, goal])
    assert [one.lanes for one in seen.run.ledger.blockers] == [
        ((f'cabin_a_{start}', f'lobby_a_{start}'),)
    ]


@pytest.mark.parametrize('lifts', ['a', 'ab'])
def test_a_task_waits_with_the_reason_when_no_lift_comes(tmp_path, monkeypatch, lifts):
    monkeypatch.setattr(Lifts, 'open_at', lambda self: ('',) * len(lifts))
    task = GO | {'stops': ['room_a_top'], 'retries': 0}
    stage = stage_in(tmp_path, world=building(*lifts), tasks=[task], time_limit_s=300)
    seen = Watched(stage)
    task, wait = seen.run.ledger.tasks['task_0001'], seen.body.executor.wait
    assert (task.state.is_final, task.failures, task.attempt) == (False, 0, 1)
    assert wait.kind is WaitKind.LIFT and wait.blocked_by in lifts


def test_a_robot_between_two_busy_lifts_keeps_one_call_until_it_is_served(tmp_path, monkeypatch):
    def start(self, *arguments, start=Building.__init__):
        start(self, *arguments)
        for name in 'ab':
            self._lifts.call(name, 'top')
            self.busy_s[name] = 170

    monkeypatch.setattr(Building, '__init__', start)
    task = GO | {'stops': ['room_a_top'], 'retries': 0}
    seen = Watched(stage_in(tmp_path, world=building('a', 'b'), tasks=[task], time_limit_s=400))
    assert (seen.result.violation, seen.levels) == ('', ['ground', 'top'])


def test_a_parcel_can_be_delivered_right_beside_a_lift(tmp_path):
    task = GO | {'kind': 'carry_parcel', 'stops': ['room_a_ground', [4.5, 0.0]], 'retries': 0}
    world = building('a', parcels=[{'name': 'crate', 'place': 'room_a_ground'}])
    seen = Watched(stage_in(tmp_path, world=world, tasks=[task]))
    assert (seen.result.violation, seen.result.executions) == ('', 1)
    assert separation(seen.run.terrain.parcels.poses['crate'], Pose2D(4.5, 0, 0, 'ground')) < 0.6
