# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot walks where its sources have looked, and forgets nobody whose place it has not seen."""

import cmath
import math
from dataclasses import replace

import pytest
from pytest import approx
from tests.plane import pose
from tests.small_sites import street

from muster.core.floor.people import CREEP_SPEED, PeopleConfig
from muster.core.floor.sight import SEEN_S, view_speed
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.core.types import RobotReport
from muster.core.waits import WaitKind
from muster.execution.people.memory import KEEP_S
from muster.execution.skills import SkillStep, Twist2D

from .body import BODY, WALKS, walk
from .robot import Robot

PEOPLE = PeopleConfig()


class Camera:
    """Shows a part of a ring around the robot, and everybody in it."""

    def __init__(self, robot, name='front', near_m=0.0, far_m=4.0, yaw=0.0, people=()):
        self.robot, self.name, self.people, self.fields = robot, name, list(people), {}
        self.near_m, self.far_m, self.yaw, self.half_rad = near_m, far_m, yaw, 0.6
        robot.seen.expect_camera(2.0, True, False, name)
        robot.drivers[name] = self.shoot

    @property
    def floor(self):
        rays = [cmath.rect(1, self.yaw + self.half_rad * n / 4) for n in range(-4, 5)]
        return (*(self.far_m * x for x in rays), *(self.near_m * x for x in reversed(rays)))

    def shoot(self):
        robot = self.robot
        people = tuple(
            SeenPerson(at)
            for at in ((one - robot.at) * cmath.rect(1, -robot.yaw) for one in self.people)
            if self.near_m < abs(at) < self.far_m
            if abs(cmath.phase(at * cmath.rect(1, -self.yaw))) < self.half_rad
        )
        reading = replace(PeopleReading(self.name, people, self.floor), **self.fields)
        robot.seen.hear_camera(reading, robot.now)


def among(wish=None, people=PEOPLE, **more):
    robot = Robot(wish or walk(9), people=people, **more)
    robot.seen.expect_people(people is not None, bool(people and people.separation_m))
    return robot


def speed(robot):
    command = robot.steps[-1].command
    return math.hypot(command.vx, command.vy)


def known(robot):
    return [complex(round(at.x, 2), round(at.y, 2)) for at in robot.view.neighbours]


@pytest.mark.parametrize('people', [None, PEOPLE])
@pytest.mark.parametrize('command', [Twist2D(-0.3), Twist2D(vy=0.3, wz=0.1)])
def test_a_robot_creeps_over_unseen_floor(people, command):
    robot = among(SkillStep(command), people)
    Camera(robot)
    robot.walked(1)
    assert speed(robot) == approx(CREEP_SPEED)
    assert robot.steps[-1].command.wz == command.wz


def test_floor_counts_as_seen_for_a_stated_time():
    robot = among(SkillStep(Twist2D(-0.3)))
    camera = Camera(robot, yaw=math.pi)
    robot.walked(1)
    camera.yaw = 0.0
    robot.walked(SEEN_S - 0.5)
    assert speed(robot) == approx(0.3)
    robot.walked(0.75)
    assert speed(robot) == approx(CREEP_SPEED)


@pytest.mark.parametrize('far_m', [0.9, 1.1, 1.5, 4.0])
def test_the_end_of_the_view_sets_the_speed_that_is_announced(far_m):
    robot = among(SkillStep(Twist2D(3.0)))
    camera = Camera(robot, far_m=far_m)
    robot.walked(1)
    assert CREEP_SPEED < speed(robot) < 3.0
    assert BODY.stopping_m(speed(robot)) < far_m - 0.5
    assert speed(robot) == approx(view_speed(camera.floor, 0.0, BODY), abs=0.15)


def test_a_wall_hides_the_floor_behind_it():
    speeds = []
    for walls in [], [{'start': (3.0, -2), 'end': (3.0, 2)}]:
        robot = among(world=street(walls=walls))
        Camera(robot, far_m=4.0)
        robot.walked(SEEN_S + 1)
        speeds.append(speed(robot))
    assert speeds[0] == WALKS.vx > speeds[1]


def test_sight_m_claims_no_more_than_the_camera_shows():
    speeds = []
    for sight_m, far_m in (5.0, 5.0), (5.0, 2.6), (2.6, 5.0):
        robot = among(people=PeopleConfig(1.0, sight_m=sight_m))
        Camera(robot, far_m=far_m)
        robot.walked(2)
        speeds.append(speed(robot))
    assert speeds[0] == WALKS.vx and speeds[1] == approx(speeds[2], abs=0.05) and speeds[1] < 0.35


def test_a_driver_of_people_keeps_its_stated_view_beside_a_camera():
    robot = among(SkillStep(Twist2D(-0.3)))
    Camera(robot)
    robot.senses.require(['people'])
    robot.drivers['people'] = lambda: robot.seen.hear_bodies('people', (), robot.now)
    assert robot.walked(2) == approx(0.6)


@pytest.mark.parametrize('name', ['rear', 'people', 'neighbours'])
def test_each_source_is_watched_by_itself_and_erases_nobody_of_another(name):
    robot = among()
    Camera(robot, people=[3.5])
    Camera(robot, name)
    robot.drivers['driver'] = lambda: robot.seen.hear_bodies('neighbours', (), robot.now, 0, True)
    assert robot.walks() and known(robot) == [3.5]
    del robot.drivers[name]
    assert robot.stops(2.25) and f'ladder {name} ' in robot.alerts['sensor_failed'].text


@pytest.mark.parametrize('fields', [{'blindness': 'all black'}, {'eye': complex(math.nan)}])
def test_a_blind_robot_stands_says_so_and_goes_on_when_it_sees(fields):
    robot = among()
    camera = Camera(robot)
    assert robot.walks()
    camera.fields = fields
    assert robot.stops(0 if 'blindness' in fields else 2.125) and not robot.flaw
    assert fields.get('blindness', 'no fresh') in robot.alerts['sensor_failed'].text
    camera.fields = {}
    assert robot.walks() and not robot.alerts and robot.attempts == 1


def test_an_unknown_delay_slows_the_robot_and_brings_people_nearer():
    robot = among()
    camera = Camera(robot, people=[4])
    camera.fields = {'is_delay_unknown': True}
    robot.walked(4)
    assert 0 < speed(robot) <= CREEP_SPEED and 'input_unstamped' in robot.alerts
    assert min(at.real for at in known(robot)) < 3.8


@pytest.mark.parametrize('away', [{'yaw': 1.22}, {'far_m': 0.5}, {'far_m': 0.0}])
def test_a_camera_that_shows_no_floor_ahead_stops_the_robot(away):
    robot = among()
    camera = Camera(robot)
    assert robot.walks()
    vars(camera).update(away)
    assert robot.walked(SEEN_S + 0.5) < 0.9 and robot.stops(0)
    assert 'no floor ahead' in robot.alerts['sensor_failed'].text
    robot.walked(20)
    assert bool(robot.flaw) == (away != {'far_m': 0.5})  # What it faces may be a shelf.
    camera.yaw, camera.far_m = 0.0, 4.0
    robot.walked(0.25)
    assert robot.walks() and not robot.alerts


def test_pictures_that_may_have_a_late_clock_stop_a_robot():
    robot = among()
    camera = Camera(robot)
    reading = PeopleReading('front', (), camera.floor, is_delay_unknown=True)
    robot.drivers['front'] = lambda: robot.seen.hear_camera(reading, robot.now - 5)
    robot.walked(15)
    assert speed(robot) == 0.0
    assert 'input_unstamped' in robot.alerts
    assert 'sensor_failed' in robot.alerts


def test_a_head_that_stays_turned_stops_the_robot_also_on_seen_floor():
    robot = among()
    camera = Camera(robot)
    assert robot.walks()
    camera.yaw = 1.22
    robot.walked(2)
    assert speed(robot) == approx(CREEP_SPEED)
    robot.walked(1.5)
    assert not speed(robot)


@pytest.mark.parametrize('people', [None, PEOPLE])
@pytest.mark.parametrize('step_m', [0.0, 0.06])
def test_a_robot_lets_somebody_pass_who_has_walked_out_of_sight_near_it(people, step_m):
    robot = among(SkillStep(), people)
    camera = Camera(robot)
    for number in range(12, 0, -1):
        camera.people = [1.3 + 0.85j + step_m * number]
        robot.walked()
    camera.half_rad, camera.people, robot.skill.wish = 0.3, [], walk(9)
    assert (robot.walked(3) < 0.5) == bool(step_m)
    assert robot.walked(12) > 2.0 and not robot.alerts


def test_a_robot_that_stands_may_look_anywhere():
    robot = among(SkillStep())
    Camera(robot, yaw=1.22)
    robot.walked(40)
    assert not (robot.alerts or robot.flaw)


def test_only_somebody_off_the_path_lapses():
    robot = among(SkillStep(path=(pose(9),)))
    camera = Camera(robot, people=[3, 3 + 1.5j])
    robot.walked(1)
    camera.yaw, camera.people = math.pi, []
    robot.walked(KEEP_S - 1)
    assert known(robot) == [3, 3 + 1.5j]
    robot.walked(KEEP_S)
    assert known(robot) == [3]
    camera.yaw = 0.0
    robot.walked()
    assert known(robot) == [3]  # A detector may overlook somebody once.
    robot.walked()
    assert known(robot) == []


def test_a_place_behind_a_teammate_is_not_seen_free():
    robot = among(SkillStep(path=(pose(9),)))
    camera, mates = Camera(robot, people=[3]), [pose(1.5)]
    robot.drivers['driver'] = lambda: robot.seen.hear_bodies('neighbours', mates, robot.now)
    robot.walked(1)
    camera.people = []
    robot.walked(1)
    assert 3 in known(robot)
    mates.clear()
    robot.walked(0.5)
    assert known(robot) == []


def test_somebody_behind_a_wall_is_remembered_but_keeps_no_robot_from_coming_to_look():
    world = street(walls=[{'start': (1.2, 0.45), 'end': (1.2, 3)}])
    robot = among(SkillStep(path=(pose(9),)), PeopleConfig(1.0), world=world)
    camera = Camera(robot, people=[1.6 + 0.9j])
    robot.walked(1)
    camera.people, robot.skill.wish = [], walk(9)
    assert robot.walked(1) > 0.1 and known(robot) == [1.6 + 0.9j]


def test_a_separation_keeps_no_robot_from_a_place_beyond_the_reach_of_its_camera():
    robot = among(people=PeopleConfig(1.0))
    camera = Camera(robot, far_m=2.2, people=[1.9])
    assert robot.walked(2) < 0.1
    camera.people, camera.far_m = [], 1.7
    assert robot.walked(8) > 0.9 and known(robot) == []


def test_somebody_who_walks_through_the_view_leaves_no_trail():
    robot = among(SkillStep())
    camera = Camera(robot)
    for step in range(10):
        camera.people = [3.5 - 0.2 * step]
        robot.walked()
        assert known(robot) == approx(camera.people)


def test_a_bound_moves_nobody_away_from_where_they_were_measured():
    robot = among()
    camera = Camera(robot, people=[2])
    robot.walked(1)
    camera.fields = {'people': (SeenPerson(1.2, 1.5),), 'floor': (0j, 1.2 - 0.5j, 1.2 + 0.5j)}
    robot.walked(10)
    assert 2 in known(robot) and 1.0 < robot.at.real < 1.5


def test_a_robot_that_has_walked_into_a_bound_has_that_person_before_it():
    robot = among()
    Camera(robot)
    assert robot.walked(4) == approx(2.0)
    del robot.drivers['front']
    late = PeopleReading('front', (SeenPerson(0.4 + 0j, 2 + 0j),))
    robot.seen.hear_camera(late, robot.now - 1.5)
    assert robot.walked(0.25) == 0 and 2.0 < known(robot)[0].real < 2.3


def test_a_robot_stops_short_of_somebody_whom_its_team_calls_an_obstacle():
    robot = among(people=None)
    Camera(robot, people=[3])
    robot.walked(10)
    assert 2.0 < robot.at.real < 2.4 and robot.steps[-1].wait.kind == 'obstacle'


def test_a_vague_bound_is_no_nearer_than_somebody_can_have_walked():
    robot = among(SkillStep())
    camera = Camera(robot, people=[3 + 2j])
    robot.walked(1)
    camera.fields = {'people': (SeenPerson(0.2 + 0.13j, 3.3 + 2.2j),)}
    robot.walked(0.5)
    assert min(map(abs, known(robot))) == approx(abs(3 + 2j) - 0.5 * PEOPLE.speed, abs=0.02)
    robot.walked(2)
    assert min(map(abs, known(robot))) < 0.3
    camera.fields, camera.yaw = {}, -0.5
    robot.walked()
    assert known(robot) == [3 + 2j]


def test_a_driver_with_a_narrow_view_remembers_too():
    robot = among(SkillStep(path=(pose(9),)), people=PeopleConfig(view_deg=90))
    people = [pose(2), pose(3 + 2j)]
    robot.drivers['people'] = lambda: robot.seen.hear_bodies('people', people, robot.now)
    robot.walked(1)
    robot.yaw = 2.0
    people.clear()
    robot.walked(2 * KEEP_S)
    assert known(robot) == [2]
    robot.yaw = 0.0
    robot.walked()
    assert known(robot) == []


def test_a_robot_turns_to_look_for_somebody_who_has_left_unseen():
    robot = among(SkillStep(Twist2D(vy=0.15)))
    camera = Camera(robot, yaw=1.57, people=[0.8j])
    robot.walked(1)
    camera.yaw, camera.people = 0.0, []
    robot.walked(2.5)
    assert known(robot) == [0.8j] and not speed(robot) and not robot.yaw
    robot.walked(4)
    assert known(robot) == [] and speed(robot) and robot.yaw > 0.9


def test_a_look_for_somebody_is_not_blamed_on_the_skill():
    robot = among(SkillStep(Twist2D(vy=0.15)))
    camera = Camera(robot, yaw=2.5, people=[-0.4 + 0.6j])
    robot.walked(1)
    camera.yaw, camera.people = 0.0, []
    causes = set()
    for _ in range(60):
        robot.walked(0.1)
        if robot.steps[-1].command.wz and known(robot):
            causes.add(robot.executor.sensed(RobotReport()).cause.kind)
    assert causes == {WaitKind.PERSON}


def test_a_skill_that_pauses_between_its_tries_gets_a_look_too():
    robot = among(SkillStep())
    camera = Camera(robot, yaw=1.57, people=[0.6j])
    robot.walked(1)
    camera.yaw, camera.people = 0.0, []
    for wish in [SkillStep(), SkillStep(Twist2D(vy=0.15))] * 16:
        robot.skill.wish = wish
        robot.walked(0.25)
    assert known(robot) == []


def walked_up_to_somebody(near_m):
    robot = among()
    camera = Camera(robot, near_m=near_m, people=[3.9])
    while robot.walked(0.5):
        pass
    assert known(robot) == [3.9] and 2.9 < robot.at.real < 3.4
    camera.people = []
    return robot


def test_a_robot_creeps_back_to_see_the_place_at_its_feet():
    robot = walked_up_to_somebody(near_m=1.2)
    robot.walked(15)
    assert min(one.command.vx for one in robot.steps) == approx(-CREEP_SPEED)
    assert robot.at.real > 4.5 and not robot.alerts


def test_an_alert_has_the_remedy_if_no_look_helps():
    robot = walked_up_to_somebody(near_m=2.8)
    robot.walked(35)
    alert = robot.alerts['person_unseen']
    assert '(3.9, 0.0)' in alert.text and alert.remedies[0].operation == 'confirm_pose'
    assert robot.at.real < 3.4
    robot.senses.forget()
    assert robot.walked(1) == approx(CREEP_SPEED) and not robot.alerts


def two_drivers(topic):
    robot = among()
    robot.senses.require([topic])

    def start(name, *bodies):
        robot.drivers[name] = lambda: robot.seen.hear_bodies(topic, bodies, robot.now, sender=name)

    start('front', pose(-5))
    start('rear')
    assert robot.walked(3) and known(robot) == [-5]
    return robot, start


@pytest.mark.parametrize('topic', ['neighbours', 'people'])
@pytest.mark.parametrize('remedy', ['restart', 'confirm'])
def test_drivers_on_one_topic_are_each_watched(topic, remedy):
    robot, start = two_drivers(topic)
    del robot.drivers['front']
    assert robot.stops() and 'one of the drivers' in robot.alerts['sensor_failed'].text
    start('front again') if remedy == 'restart' else robot.senses.forget()
    robot.walked(0.25)
    assert robot.walks() and known(robot) == [] and not robot.alerts


def test_a_driver_that_is_replaced_without_a_gap_stops_nobody():
    robot, start = two_drivers('people')
    start('front again', pose(-6))
    robot.walked(0.5)
    del robot.drivers['front']
    assert robot.walked(4) == approx(2.0) and known(robot) == [-6]
