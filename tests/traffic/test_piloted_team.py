# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that walk by a pilot obey lanes, doors and held floor, in virtual time."""

import cmath
import itertools

import pytest

from muster.core.types import Pose2D, SetLane, TaskState, separation
from muster.execution.building_status import Needs
from muster.execution.executor import SkillExecutor
from muster.execution.piloted import Getting, Leg, Piloting, piloted_skills
from muster.execution.values import Twist2D
from muster.simulation.bodies import executor_body

from .floors import Site, hall, two_rooms


class Pilot:
    """Plans like Nav2: it knows walls, obstacles and shut doors, but no rule of any lane."""

    def __init__(self, world):
        self.roadmap = world.model_copy(update={'one_way': ()}).roadmap()
        self.shows_plan = True
        self.is_behind_door = lambda here, goal: False
        self.goals, self.plans = [], []

    def set_out(self, goal):
        self.goals.append(goal)
        return Journey(self, goal)

    def screen(self, command):
        return command

    def can_dock(self):
        return False


class Journey:
    def __init__(self, pilot, goal):
        self.pilot, self.goal = pilot, goal
        self.route = pilot.roadmap.route(pilot.here, goal)
        pilot.plans.append(self.route)

    def step(self):
        here = self.pilot.here
        if not self.route or self.pilot.is_behind_door(here, self.goal):
            return Leg(Getting.NOWHERE, detail='no path')
        if separation(here, self.goal) < 0.2:
            return Leg(Getting.THERE)
        if separation(here, self.route[0]) < 0.2:
            self.route = self.route[1:]
        to = self.route[0]
        turn = cmath.phase(complex(to.x - here.x, to.y - here.y) * cmath.rect(1, -here.yaw))
        command = Twist2D(0.5 if abs(turn) < 0.3 else 0.0, 0.0, max(-0.8, min(0.8, 2 * turn)))
        return Leg(command=command, path=(here, *self.route) if self.pilot.shows_plan else ())


@pytest.fixture
def pilots(monkeypatch):
    """Gives every simulated robot a pilot, which records the robot's `track`."""
    made = []

    class Piloted(SkillExecutor):
        def __init__(self, world, skills, authority, zones, **more):
            self.pilot = pilot = Pilot(world)
            pilot.track = []
            made.append(pilot)
            skills = {**skills, **piloted_skills(pilot)}
            super().__init__(world, skills, authority, zones, Piloting(pilot, world), **more)

        def step(self, view, *times):
            self.pilot.here = view.pose
            self.pilot.track.append(view.pose)
            return super().step(view, *times)

    monkeypatch.setattr(executor_body, 'SkillExecutor', Piloted)
    return made


def ladder(rows, **more):
    """Aisles `wN` to `eN` of 6 m, 3 m apart, that are joined at both ends."""
    places = {
        f'{side}{n}': {'x': x, 'y': 1 + 3 * n}
        for n in range(rows)
        for side, x in (('w', 1), ('e', 7))
    }
    lanes = [[f'w{n}', f'e{n}'] for n in range(rows)]
    lanes += [[f'{side}{n}', f'{side}{n + 1}'] for side in 'we' for n in range(rows - 1)]
    boxes = [
        {'name': f's{n}', 'center': [4, 2.5 + 3 * n], 'size': [4, 1, 1.6]} for n in range(rows - 1)
    ]
    bounds = [0, 0, 8, 3 * rows - 1]
    return {'name': 'w', 'bounds': bounds, 'boxes': boxes, 'places': places, 'lanes': lanes} | more


def eastward_m(pilot, row):
    """How far the robot has walked east in an aisle."""
    steps = itertools.pairwise(pilot.track)
    return sum(max(0, b.x - a.x) for a, b in steps if abs(a.y - 1 - 3 * row) < 1 and a.x > 1.3)


def barred_ladder(folder, pilots, rows, rule):
    """The pilot finds aisle 0 blocked, and the team forbids walking east in aisle 1."""
    one_way = [['e1', 'w1']] if rule == 'one_way' else []
    site = Site(folder, ladder(rows, one_way=one_way), [(1, 1)], has_neighbours=False)
    if rule == 'closed':
        site.run.operators.ask(SetLane('close', 'w1', 'e1', True))
        site.run.agenda.run(site.run.agenda.now + 2)
    pilots[0].roadmap.close('w0', 'e0')
    return site


@pytest.mark.parametrize('kind', ['go_to', 'inspect'])
@pytest.mark.parametrize('rule', ['one_way', 'closed'])
def test_a_forbidden_detour_gives_way_to_an_allowed_route(tmp_path, pilots, rule, kind):
    site = barred_ladder(tmp_path, pilots, 3, rule)
    site.submit('e0', kind=kind)
    site.until_all_done(90)
    assert site.world.pose_of('e1') in pilots[0].plans[0], 'the pilot wanted the detour'
    assert eastward_m(pilots[0], 1) < 0.1
    assert eastward_m(pilots[0], 2) > 5


@pytest.mark.parametrize(
    ('rule', 'most_m'), [('one_way', 1.5), ('closed', 0.3)], ids=['one_way', 'closed']
)
def test_a_pilot_that_hides_its_plan_is_stopped_in_the_forbidden_lane(
    tmp_path, pilots, rule, most_m
):
    site = barred_ladder(tmp_path, pilots, 3, rule)
    pilots[0].shows_plan = False
    site.run.robots['r0'].body.executor.guard = None  # held floor would stop it sooner
    site.submit('e0')
    site.until(lambda: site.pose('r0').y > 3.5 and site.pose('r0').x > 1.1, 30)
    site.run.agenda.run(site.run.agenda.now + 90)
    assert max(at.x - 1 for at in pilots[0].track if abs(at.y - 4) < 1) < most_m


def test_without_an_allowed_route_the_task_fails_and_the_robot_stays(tmp_path, pilots):
    site = barred_ladder(tmp_path, pilots, 2, 'one_way')
    site.submit('e0')
    site.until(lambda: site.ended() or site.ended(TaskState.FAILED), 400)
    assert site.ended(TaskState.FAILED)
    assert separation(site.pose('r0'), Pose2D(1, 1)) < 0.5


def test_a_detour_in_the_direction_of_a_one_way_lane_is_walked(tmp_path, pilots):
    site = Site(tmp_path, ladder(2, one_way=[['w1', 'e1']]), [(1, 1)], has_neighbours=False)
    pilots[0].roadmap.close('w0', 'e0')
    site.submit('e0')
    site.until_all_done(60)
    assert eastward_m(pilots[0], 1) > 5
    assert set(pilots[0].goals) == {site.world.pose_of('e0')}


def with_door(folder, pilots, **door):
    world = two_rooms() | {'doors': [{'name': 'door', 'lane': ['before', 'behind'], **door}]}
    site = Site(folder, world, [(1, 3)], has_neighbours=False)
    shut = site.run.terrain.building.shut
    pilots[0].is_behind_door = lambda here, goal: 'door' in shut and here.x < 4 < goal.x
    assert 'door' in shut
    return site


def test_a_pilot_gets_its_goal_behind_an_automatic_door_once_that_is_open(tmp_path, pilots):
    site = with_door(tmp_path, pilots, automatic=True)
    site.submit('east')
    site.until_all_done(30)
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())


def test_a_pilot_gets_no_goal_behind_a_door_that_nobody_opens(tmp_path, pilots):
    site = with_door(tmp_path, pilots)
    site.submit('east')
    site.until(lambda: site.ended(TaskState.FAILED), 120)
    assert not [goal for goal in pilots[0].goals if goal.x > 4]


def test_a_pilot_is_sent_into_a_lift_only_while_that_stands_open(tmp_path, pilots):
    places = {
        f'{name}_{level}': {'x': x, 'y': 0, 'level': level}
        for name, x in (('hall', 0), ('cabin', 6))
        for level in ('low', 'top')
    }
    world = {
        'name': 'w',
        'bounds': [-2, -3, 8, 3],
        'levels': {'low': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': places,
        'lanes': [['hall_low', 'cabin_low'], ['hall_top', 'cabin_top']],
        'lifts': {'lift': {'places': ['cabin_low', 'cabin_top'], 'wait_s': 4, 'travel_s': 3}},
    }
    site = Site(tmp_path, world, [(0, 0)], has_neighbours=False)
    lifts = site.run.robots['r0'].body.executor.building

    def is_shut():
        return lifts.lift_open_at.get('lift') != 'low'

    site.run.terrain.building.ask('visitor', Needs(lift='lift', level='top'))
    site.until(lambda: lifts.lift_open_at.get('lift') == 'top', 20)
    pilots[0].is_behind_door = lambda here, goal: is_shut() and here.x < 5 < goal.x
    site.submit('hall_top')
    site.until_all_done(90)
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())


def test_robots_that_are_led_past_each_other_keep_their_distance_and_direction(tmp_path, pilots):
    """The simulation fails by itself if two bodies touch."""
    world = ladder(3, one_way=[['e1', 'w1']])
    site = Site(tmp_path, world, [(1, 1), (7, 1), (7, 4)], has_neighbours=False)
    for robot, places in {'r0': 'e0 w1', 'r1': 'w0 e2', 'r2': 'w2 e0'}.items():
        site.submit(*places.split(), robot=robot)
    executors = [one.body.executor for one in site.run.robots.values()]
    site.until(lambda: any(one.guard.is_led for one in executors), 20)
    site.until_all_done(150)
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())
    assert max(eastward_m(pilot, 1) for pilot in pilots) < 1.0


def test_robots_of_one_task_stop_beside_each_other(tmp_path, pilots):
    site = Site(tmp_path, hall(3, 2), [(0, 0), (0, 2)], has_neighbours=False)
    site.submit('p2_0', robots=2)
    site.until_all_done(60)
    assert max(separation(site.pose(name), Pose2D(4, 0)) for name in ('r0', 'r1')) < 2.5
