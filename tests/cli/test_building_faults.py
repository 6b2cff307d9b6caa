# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Silent controllers, fire alarms and dead robots at doors and lifts, with the real skills."""

import pytest

from muster.core.types import ClearFloor, Pose2D, Submit, TaskState, separation
from muster.runtime.files.scenario_file import Arrival
from muster.scenarios.play.rehearsal import Rehearsal
from muster.simulation.bodies.supervisors import Supervisors
from muster.simulation.faults import Crash, LiftRecall, Partition, SilentBuilding

from .test_rehearsal import GO, stage_in
from .test_rehearsed_lifts import CABIN_M, building

CABIN_X, CLEAR_M, FOR_EVER = 6.0, CABIN_M + 0.7, 1e6
UP = GO | {'stops': ['room_a_top']}
TEAM = ({}, {'start': [-2, -2, 0]}, {'start': [-2, 2, 0]})
DOOR = {
    'walls': [{'start': [2, -3], 'end': [2, -0.9]}, {'start': [2, 6], 'end': [2, 0.9]}],
    'doors': [{'name': 'gate', 'posts': [[2, -0.9], [2, 0.9]], 'automatic': True}],
    'places': {'a': {'x': 0, 'y': 0}, 'b': {'x': 7, 'y': 0}},
    'lanes': [['a', 'b']],
}


class Site:
    """A rehearsal in a building with Open-RMF's supervisors, advanced by the test."""

    def __init__(self, folder, world, task=UP, robots=({},), senses_others=False):
        stage = stage_in(folder, robots, world, tasks=[task], time_limit_s=1000)
        self.run = Rehearsal(stage, 0).team_run
        self.building = self.run.terrain.building
        self.sessions = self.building.supervisors = Supervisors()
        self.run.terrain.shows_neighbours = senses_others
        self.body = self.run.robots['r1'].body
        self.run.begin()
        self.until(lambda: self.run.leader)
        self.run.operators.ask(Submit('go', stage.scenario.tasks[0].spec(0.0)))

    @property
    def cabin_m(self):
        at = self.body.pose
        return separation(at, Pose2D(CABIN_X, 0, 0, at.level))

    @property
    def is_done(self):
        return any(one.state is TaskState.DONE for one in self.run.ledger.tasks.values())

    def until(self, condition, within_s=90.0):
        deadline = self.run.agenda.now + within_s
        while not condition():
            assert self.run.agenda.now < deadline, (self.body.pose, self.body.last.activity)
            self.run.agenda.run(self.run.agenda.now + 0.05)

    def always(self, condition, seconds):
        end = self.run.agenda.now + seconds
        self.until(lambda: not condition() or self.run.agenda.now >= end, seconds + 1)
        assert condition(), (self.body.pose, self.body.last.activity)

    def kill(self, lasts_s=FOR_EVER):
        self.run.inflict(Crash(0.0, lasts_s, ('r1',)))
        assert self.body.executor is None


def test_a_robot_does_not_enter_a_lift_whose_controller_has_fallen_silent(tmp_path):
    site = Site(tmp_path, building('a'), robots=[{'start': [-0.5, 0, 0]}])
    site.until(lambda: site.body.pose.x > -0.3)
    assert site.body.executor.building.lift_open_at == {'a': 'ground'}
    site.run.inflict(SilentBuilding(0.0, 40.0))
    site.always(lambda: site.cabin_m > CABIN_M + 0.3, 39.0)
    assert site.cabin_m < 2.2
    site.until(lambda: site.is_done)


def test_a_robot_does_not_pass_a_door_whose_controller_has_fallen_silent(tmp_path):
    site = Site(
        tmp_path,
        DOOR | {'places': {**DOOR['places'], 'a': {'x': -2, 'y': 0}}},
        GO,
        [{'start': [-2, 0, 0]}],
    )
    site.run.inflict(SilentBuilding(0.0, 15.0))
    site.always(lambda: site.body.pose.x < 1.7, 14.0)
    assert 'gate' not in site.building.shut
    site.until(lambda: site.is_done)


MOMENTS = {
    'before the door': lambda site: site.cabin_m < CABIN_M + 0.6,
    'in the door': lambda site: site.cabin_m < CABIN_M + 0.1,
    'in the cabin': lambda site: site.cabin_m < 0.6,
    'riding': lambda site: 'riding' in site.body.last.activity,
    'leaving': lambda site: site.body.pose.level == 'top' and site.cabin_m > 0.3,
}


@pytest.mark.parametrize(
    ('moment', 'level'),
    [*((one, 'ground') for one in MOMENTS), ('before the door', 'top'), ('riding', 'top')],
)
def test_in_a_fire_a_robot_gets_clear_of_the_lift_and_stops_calling_it(tmp_path, moment, level):
    site = Site(tmp_path, building('a'))
    site.until(lambda: MOMENTS[moment](site))
    assert site.sessions.lifts == {'a'}
    site.run.inflict(LiftRecall(0.0, 60.0, 'a', level))
    site.until(lambda: not site.sessions.lifts, 0.5)
    site.always(lambda: not site.sessions.lifts, 30.0)
    site.always(lambda: site.cabin_m > CLEAR_M and not site.sessions.lifts, 25.0)
    assert site.body.pose.level == ('ground' if moment == 'before the door' else level)
    site.until(lambda: site.is_done)


def test_a_robot_that_has_left_a_recalled_lift_takes_another(tmp_path):
    site = Site(tmp_path, building('a', 'b'))
    site.until(lambda: MOMENTS['in the door'](site))
    site.run.inflict(LiftRecall(0.0, FOR_EVER, 'a', 'ground'))
    site.until(lambda: site.sessions.lifts == {'b'})
    site.until(lambda: site.is_done)


def team_in(folder, world, task, **more):
    """Only r1 can do the task."""
    return Site(folder, world, task | {'robot': 'r1'}, TEAM, **more)


def test_the_team_ends_the_session_of_a_robot_that_died_while_the_lift_came(tmp_path):
    site = team_in(tmp_path, building('a'), UP)
    site.run.inflict(SilentBuilding(0.0, 20.0))  # keeps the robot waiting outside
    site.until(lambda: site.sessions.lifts and not site.building.is_silent and site.cabin_m < 2.2)
    site.kill()
    site.until(lambda: not site.sessions.lifts, 20.0)


@pytest.mark.parametrize('moment', ['in the door', 'riding'])
@pytest.mark.parametrize('senses_others', [False, True])
def test_a_lift_with_a_dead_robot_is_kept_until_its_floor_is_cleared(
    tmp_path, moment, senses_others
):
    site = team_in(tmp_path, building('a'), UP, senses_others=senses_others)
    site.until(lambda: MOMENTS[moment](site))
    site.kill()
    site.always(lambda: site.sessions.lifts, 40.0)
    site.run.operators.ask(ClearFloor('clear', 'r1'))
    site.until(lambda: not site.sessions.lifts, 15.0)


def test_a_teammate_does_not_call_a_lift_away_from_a_dead_robot_in_its_door(tmp_path):
    robots = [{}, {'level': 'top'}, {'start': [-2, 2, 0], 'level': 'top'}]
    site = Site(tmp_path, building('a'), UP | {'robot': 'r1'}, robots, True)
    site.until(lambda: site.cabin_m < CABIN_M + 0.6)
    site.kill()
    other = site.run.robots['r2'].body
    down = GO | {'stops': ('room_a_ground',), 'robot': 'r2'}
    site.run.operators.ask(Submit('down', Arrival(**down).spec(0.0)))
    site.until(lambda: other.pose.x > 3.5)
    site.always(lambda: other.executor.building.lift_open_at == {'a': 'ground'}, 30.0)
    assert site.sessions.lifts


def test_a_robot_that_is_cut_off_in_the_door_of_a_lift_keeps_the_lift(tmp_path):
    site = team_in(tmp_path, building('a'), UP)
    site.until(lambda: site.cabin_m < CABIN_M + 0.6)
    site.run.inflict(Partition(0.0, 30.0, ('r1',)))
    site.always(lambda: site.sessions.lifts, 25.0)
    assert site.cabin_m < CABIN_M + 0.3


def test_a_door_with_a_dead_robot_stays_open_until_its_floor_is_cleared(tmp_path):
    site = team_in(tmp_path, DOOR, GO)
    site.until(lambda: site.body.pose.x > 1.5)
    site.kill()
    site.always(lambda: 'gate' not in site.building.shut, 40.0)
    site.run.operators.ask(ClearFloor('clear', 'r1'))
    site.until(lambda: 'gate' in site.building.shut, 5.0)


def test_a_door_is_released_after_its_robot_has_restarted_beyond_it(tmp_path):
    site = team_in(tmp_path, DOOR, GO)
    site.until(lambda: site.body.pose.x > 2.3)
    site.kill(lasts_s=3.0)
    site.always(lambda: site.sessions.doors, 5.0)
    site.until(lambda: 'gate' in site.building.shut, 15.0)
