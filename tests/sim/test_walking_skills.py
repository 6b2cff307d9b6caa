# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""go_to and inspect, on bodies without physics."""

import math
import random

import pytest

from muster.core.types import ConfigurationError, Outcome, Stop, TaskSpec
from muster.execution.skills import Trouble, Twist2D, installed_skills
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo
from muster.skills.hold import Hold
from muster.skills.inspect import Inspect

from .crew import Crew
from .stage import warehouse
from .tasks import task

TOUCH_M = 0.55
"""[m] between two centres at which bodies may touch."""


@pytest.fixture(scope='module')
def world() -> World:
    return warehouse()


def _near(pose: object, x: float, y: float, within: float = 0.2) -> bool:
    return math.hypot(pose.x - x, pose.y - y) <= within


def test_the_skills_are_found_by_their_task_kind() -> None:
    assert {'go_to', 'inspect', 'carry_parcel'} <= set(installed_skills())


def test_go_to_visits_all_stops_in_order_and_tells_how_far_it_is(world: World) -> None:
    crew = Crew({'a': (-4.8, 3.4, 0.0)})
    body = crew.perform('a', GoTo(task('go_to', 'middle_west', 'south_mid', 'north_east'), world))
    told = []
    while not crew.run(0.05) and crew.now_s < 120.0:
        told.append(body.step.progress)
        assert body.step.activity.startswith('walking to ')
        assert _near(body.step.path[-1], 5.2, 3.4, 1e-6)
    assert body.end is not None
    assert body.end.outcome is Outcome.SUCCEEDED
    assert told == sorted(told)
    assert told[0] < 0.05
    assert body.end.progress == 1.0
    passed = [
        next(i for i, pose in enumerate(body.trail) if _near(pose, x, y))
        for x, y in ((-4.8, 0.0), (0.2, -3.4), (5.2, 3.4))
    ]
    assert passed == sorted(passed)


@pytest.mark.parametrize('yaw', [0.0, 1.83])
def test_go_to_ends_with_the_heading_that_it_is_given(world: World, yaw: float) -> None:
    crew = Crew({'a': (-4.8, 3.4, 0.0)})
    spec = TaskSpec(kind='go_to', stops=(Stop('middle_west'),), parameters=f'{{"yaw": {yaw}}}')
    body = crew.perform('a', GoTo(spec, world))
    assert crew.run(60.0)
    assert abs(math.remainder(body.trail[-1].yaw - yaw, math.tau)) < 0.2


def test_two_that_meet_head_on_pass_each_other_on_the_right(world: World) -> None:
    crew = Crew({'east': (-4.8, 0.0, 0.0), 'west': (5.2, 0.0, math.pi)})
    crew.perform('east', GoTo(task('go_to', 'middle_east'), world))
    crew.perform('west', GoTo(task('go_to', 'middle_west'), world))
    assert crew.run(60.0)
    for name in ('east', 'west'):
        assert crew[name].end.outcome is Outcome.SUCCEEDED
    assert crew.closest_m > TOUCH_M
    east, west = crew['east'].trail, crew['west'].trail
    meeting = min(range(len(east)), key=lambda i: abs(east[i].x - west[i].x))
    assert east[meeting].y < west[meeting].y


@pytest.mark.parametrize('places', [('north_east', 'south_west', 'south_east', 'north_west')])
def test_four_that_cross_in_the_middle_all_get_through(world: World, places: tuple) -> None:
    starts = {
        'north': (0.2, 2.0, -1.57),
        'south': (0.2, -2.0, 1.57),
        'east': (2.2, 0.0, 3.14),
        'west': (-1.8, 0.0, 0.0),
    }
    goals = {
        'north': 'south_mid',
        'south': 'north_mid',
        'east': 'middle_west',
        'west': 'middle_east',
    }
    crew = Crew(starts)
    for name, goal in goals.items():
        crew.perform(name, GoTo(task('go_to', goal), world))
    assert crew.run(90.0)
    assert all(crew[name].end.outcome is Outcome.SUCCEEDED for name in starts)
    assert crew.closest_m > TOUCH_M


def test_somebody_who_stands_in_the_lane_is_walked_around(world: World) -> None:
    crew = Crew({'a': (-4.8, 0.0, 0.0), 'idle': (0.2, 0.0, 0.0)})
    crew.perform('a', GoTo(task('go_to', 'middle_east'), world))
    assert crew.run(60.0)
    assert crew['a'].end.outcome is Outcome.SUCCEEDED
    assert crew.closest_m > TOUCH_M


def test_a_lane_that_is_blocked_is_left_for_another(world: World) -> None:
    row = {f'fallen_{i}': (2.6, y, 0.0) for i, y in enumerate((-1.0, -0.5, 0.0, 0.5, 1.0))}
    crew = Crew({'a': (0.2, 0.0, 0.0), **row})
    crew.perform('a', GoTo(task('go_to', 'middle_east'), world))
    assert crew.run(120.0)
    assert crew['a'].end.outcome is Outcome.SUCCEEDED
    gaps = [
        math.hypot(pose.x - 2.6, pose.y - y)
        for pose in crew['a'].trail
        for y in (-1.0, -0.5, 0.0, 0.5, 1.0)
    ]
    assert min(gaps) > TOUCH_M


def test_a_goal_on_which_somebody_stands_is_not_reached(world: World) -> None:
    crew = Crew({'a': (0.2, 3.4, 0.0), 'idle': (5.2, 3.4, 0.0)})
    crew.perform('a', GoTo(task('go_to', 'north_east'), world))
    assert crew.run(120.0)
    assert crew['a'].end.outcome is not Outcome.SUCCEEDED
    assert crew['a'].end.trouble is Trouble.OCCUPIED
    assert _near(crew['a'].pose, 5.2, 3.4, 1.4)
    assert crew.closest_m > TOUCH_M


def test_a_place_to_which_no_way_leads_fails_the_task() -> None:
    walled = World(
        name='walled',
        bounds=(-5, -5, 5, 5),
        walls=({'start': (0, -5), 'end': (0, 5)},),
        places={'here': {'x': -2, 'y': 0}, 'there': {'x': 2, 'y': 0}},
    )
    crew = Crew({'a': (-3.0, 0.0, 0.0)})
    crew.perform('a', GoTo(task('go_to', 'there'), walled))
    assert crew.run(5.0)
    assert crew['a'].end.outcome is Outcome.TASK_FAILED
    assert 'no way' in crew['a'].end.detail


@pytest.mark.parametrize(
    ('stops', 'says'),
    [
        (('cellar',), "no place 'cellar'; there are dock_north, dock_south, middle_east"),
        (((2.6, 1.7),), 'too near to shelf_b'),
        (((6.9, 0.0),), 'too near to a wall'),
        (((20.0, 0.0),), 'the edge of the floor'),
        ((), 'at least one stop'),
    ],
)
def test_a_stop_where_nobody_can_stand_is_refused(world: World, stops: tuple, says: str) -> None:
    with pytest.raises(ConfigurationError, match=says):
        GoTo(task('go_to', *stops), world)


def test_a_fall_ends_the_attempt_as_the_robots_failure(world: World) -> None:
    crew = Crew({'a': (-4.8, 0.0, 0.0)})
    body = crew.perform('a', GoTo(task('go_to', 'middle_east'), world))
    crew.run(3.0)
    body.has_fallen = True
    assert crew.run(0.1)
    assert body.end.outcome is Outcome.ROBOT_FAILED
    assert body.end.command == Twist2D()


def test_silent_sensors_stop_the_robot_and_then_end_the_attempt(world: World) -> None:
    crew = Crew({'a': (-4.8, 0.0, 0.0)})
    body = crew.perform('a', GoTo(task('go_to', 'middle_east'), world))
    crew.run(3.0)
    assert body.step.command.vx > 0.3
    body.sensed_age_s = 1.0
    crew.run(0.1)
    assert body.step.command == Twist2D()
    assert body.end is None
    body.sensed_age_s = 3.5
    assert crew.run(0.1)
    assert body.end.outcome is Outcome.ROBOT_FAILED
    assert 'odometry' in body.end.detail


def test_inspect_faces_the_place_and_looks_as_long_as_asked(world: World) -> None:
    crew = Crew({'a': (0.2, 3.4, 0.0)})
    body = crew.perform('a', Inspect(task('inspect', 'shelf_a_north', duration_s=5.0), world))
    while not body.step.activity.startswith('looking') and crew.now_s < 60.0:
        crew.run(0.05)
    began_s = crew.now_s
    assert _near(body.pose, -2.2, 3.2)
    assert math.cos(body.pose.yaw - (-1.571)) > math.cos(0.2)
    assert crew.run(10.0)
    assert body.end.outcome is Outcome.SUCCEEDED
    assert crew.now_s - began_s == pytest.approx(5.0, abs=0.2)


def test_inspect_tells_what_was_in_sight(world: World) -> None:
    """Not what is behind the robot, nor behind the shelf."""
    things = {'crate': (-2.6, 2.6), 'behind_it': (-2.2, 4.4), 'behind_the_shelf': (-2.2, 0.4)}
    crew = Crew({'a': (-2.2, 3.4, 0.0)}, things)
    body = crew.perform('a', Inspect(task('inspect', 'shelf_a_north'), world))
    assert crew.run(20.0)
    assert body.end.detail == 'looked at shelf_a_north, saw crate'


def test_hold_stands_at_a_place_for_as_long_as_asked(world: World) -> None:
    crew = Crew({'a': (-4.8, 3.4, 0.0)})
    body = crew.perform('a', Hold(task('hold', 'middle_west', duration_s=30.0), world))
    assert not crew.run(30.0)
    assert _near(body.pose, -4.8, 0.0)
    assert body.step.activity == 'standing at middle_west'
    assert crew.run(15.0)
    assert body.end.outcome is Outcome.SUCCEEDED


def test_inspect_wants_one_place(world: World) -> None:
    with pytest.raises(ConfigurationError, match='exactly one stop, not 2'):
        Inspect(task('inspect', 'north_mid', 'south_mid'), world)


@pytest.mark.sweep('long runs')
@pytest.mark.slow
@pytest.mark.parametrize('seed', [0, *(pytest.param(n, marks=pytest.mark.soak) for n in (1, 2))])
def test_a_busy_team_neither_bumps_nor_gets_stuck(world: World, seed: int) -> None:
    """Four robots, ten minutes, one random place after the other."""
    dice = random.Random(seed)
    places = sorted(world.places)
    starts = {'a': (-4.8, 3.4), 'b': (-4.8, -3.4), 'c': (5.2, 3.4), 'd': (5.2, -3.4)}
    crew = Crew({name: (*at, 0.0) for name, at in starts.items()})
    done = 0
    while crew.now_s < 600.0:
        for name, body in crew.bodies.items():
            if body.executor.execution is None:
                if body.end is not None:
                    assert body.end.outcome is Outcome.SUCCEEDED, body.end.detail
                    done += 1
                crew.perform(name, GoTo(task('go_to', dice.choice(places)), world))
        crew.run(0.05)
    assert done > 80
    assert crew.closest_m > TOUCH_M
