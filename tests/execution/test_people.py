# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots among people, judged by the true positions of both (invariant I22)."""

import cmath
import dataclasses
import json
import math
import random

import numpy as np
import pytest

from muster.core.floor import geometry
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PeopleConfig, separating_speed
from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskState
from muster.execution.people.speed import (
    Walk,
    contact_speed,
    speed_near_people,
    speed_within_sight,
)
from muster.execution.people.tracks import PeopleTracks, Track
from muster.execution.skills import SensedPeople, SkillStep, Trouble, Twist2D
from muster.runtime.files.corners import blind_corners
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.testing import VirtualTeam

STEP_S = 0.1
HALL = {
    'name': 'hall',
    'bounds': [-2, -3.5, 12, 3.5],
    'places': {'a': {'x': 0, 'y': 0}, 'b': {'x': 5, 'y': 0}, 'c': {'x': 10, 'y': 0}},
    'lanes': [['a', 'b'], ['b', 'c']],
}
AISLE = [{'start': [2, y], 'end': [8, y]} for y in (-0.7, 0.7)]
DOORWAY = [{'start': [4, 0.6 * side], 'end': [4, 3.5 * side]} for side in (-1, 1)]


class Charge:
    """A user's skill that walks straight on, whoever is there."""

    def __init__(self, spec, world):
        pass

    def step(self, body):
        return SkillStep(Twist2D(0.6))


class GiveUp(Charge):
    """A user's skill that takes whoever is near for a lasting obstacle."""

    def step(self, body):
        if not body.neighbours:
            return SkillStep(outcome=Outcome.SUCCEEDED)
        at, outcome = body.neighbours[0], Outcome.TASK_FAILED
        return SkillStep(outcome=outcome, trouble=Trouble.WAY_BLOCKED, obstacle=at)


def team_in(folder, people, starts=((0, 0, 0),), more=None, seed=0, **world):
    team = {
        'team': 'among',
        'world': 'world.yaml',
        'robots': [{'name': f'r{n}', 'start': at} for n, at in enumerate(starts, 1)],
        'skills': {'go_to': {}, 'inspect': {}, 'pick': {}, 'charge_on': {}, 'give_up': {}},
        'people': people,
    }
    (folder / 'world.yaml').write_text(json.dumps(HALL | world))
    (folder / 'team.yaml').write_text(json.dumps(team | (more or {})))
    return VirtualTeam(
        folder / 'team.yaml',
        skills={'charge_on': Charge, 'give_up': GiveUp},
        seed=seed,
        start=1.8e9,
        strict=True,
    )


def where(team, robot='r1'):
    return complex(team.pose(robot).x, team.pose(robot).y)


def follow(team, seconds, person):
    """Move a person by the time. Returns each distance between the two, and the robot's speed."""
    rows = []
    for number in range(round(seconds / STEP_S)):
        at, before = person(number * STEP_S), where(team)
        team.place_person('ann', (at.real, at.imag))
        team.run(STEP_S)
        rows.append((abs(at - where(team)), abs(where(team) - before) / STEP_S))
    return np.array(rows).T


@pytest.mark.parametrize('seed', range(20))
def test_a_body_at_the_allowed_speed_stands_when_the_distance_is_used_up(seed):
    draw = random.Random(seed).uniform
    body = FloorConfig(reaction_s=draw(0, 1), deceleration=draw(0.3, 2))
    spare_m, age_s, person_speed = draw(3.5, 8), draw(0, 0.5), draw(0.5, 2)
    speed = separating_speed(spare_m, 1.0, age_s, body, person_speed)
    stands_s = age_s + body.reaction_s + speed / body.deceleration
    used_m = body.stopping_m(speed) + person_speed * stands_s + body.pose_error_m
    assert used_m == pytest.approx(spare_m)
    assert separating_speed(spare_m, 1.0, age_s + 0.5, body, person_speed) < speed


def test_a_body_creeps_away_only_over_floor_in_its_view():
    near, body = [Track(1 + 0j, 0j, 1 + 0j, 0.0)], FloorConfig()
    for yaw, heading, wanted in ((0, 1, 0.0), (0, -1, 0.0), (math.pi, -1, CREEP_SPEED)):
        walk, config = Walk(0j, yaw, complex(heading), 0.5), PeopleConfig(1.0, view_deg=120)
        assert speed_near_people(walk, near, 0.1, body, config) == wanted


@pytest.mark.parametrize('velocity', [1.2, 1.2j, 0.5 - 0.5j])
def test_a_body_stands_while_somebody_walks_past_close_behind_it(velocity):
    passing, walk = [Track(-0.3 + 0.3j, velocity, 0j, 0.0)], Walk(0j, 0.0, 1 + 0j, 0.3)
    assert contact_speed(walk, passing, 0.1, FloorConfig()) == 0.0
    assert speed_near_people(walk, passing, 0.1, FloorConfig(), PeopleConfig(1.0)) == 0.0


@pytest.mark.parametrize('yaw', [0.0, 0.4, 2.0])
def test_a_corner_slows_a_body_and_a_plain_wall_does_not(yaw):
    def speed(end_m, sight_m=5.0):
        ends = [cmath.rect(1, yaw) * complex(x, 0.8) for x in (-9, end_m)]
        wall = dict(zip(('start', 'end'), ((x.real, x.imag) for x in ends), strict=True))
        world = World(
            **HALL | {'bounds': [-20, -20, 20, 20], 'places': {}, 'lanes': []}, walls=[wall]
        )
        corners = blind_corners(floor_of(world), 0j, sight_m)
        walk, config = Walk(0j, yaw, cmath.rect(1, yaw), 0.6), PeopleConfig(0.8, sight_m=sight_m)
        return speed_within_sight(walk, corners, 0.1, FloorConfig(), config)

    assert speed(1.0) == CREEP_SPEED < speed(2.8) < 0.6 < speed(15.0)
    assert speed(15.0, sight_m=3.0) < 0.6
    assert speed(-1.0) == CREEP_SPEED < speed(-2.5) < 0.6, 'the corner is behind it'


@pytest.mark.parametrize('aside_m', [0.0, 0.35])
def test_no_skill_walks_into_a_person(tmp_path, aside_m):
    with team_in(tmp_path, {}) as team:
        team.client.submit('charge_on', ['c'])
        gaps, speeds = follow(team, 12, lambda _: complex(3, aside_m))
        assert speeds.max() > 0.5 and speeds[-1] == 0 and 0.55 < gaps.min() < 0.9
        team.remove_person('ann')
        team.run_until(lambda: where(team).real > 4, 6)


@pytest.mark.parametrize('is_of_area', [False, True])
def test_a_robot_stands_before_somebody_who_comes_at_it_is_too_near(tmp_path, is_of_area):
    people = {'separation_m': 1.0}
    area = {'kind': 'slow', 'speed': 1.0, 'polygon': [[-1, -3], [9, -3], [9, 3], [-1, 3]]}
    areas = {'packing': area | {'people': people}} if is_of_area else {}
    with team_in(tmp_path, None if is_of_area else people, areas=areas) as team:
        task = team.client.submit('go_to', ['c'])
        team.run_until(lambda: where(team).real > 1)
        gaps, speeds = follow(team, 7.5, lambda t: complex(11 - 1.6 * t, 0.7))
        assert speeds.max() > 0.5 and gaps.min() < 1.0
        approaching = np.arange(len(gaps)) <= gaps.argmin()
        assert speeds[approaching & (gaps < 1.0)].max() < 0.02
        team.remove_person('ann')
        assert team.client.wait(task.id).state is TaskState.DONE


def test_a_team_with_a_separation_passes_a_corner_slowly(tmp_path):
    walls = [{'start': [1.5, 0.8], 'end': [1.5, 3.5]}]
    with team_in(tmp_path, {'separation_m': 1.0}, ((0, 0, 0), (-1, -2, 0)), walls=walls) as team:
        task = team.client.submit('go_to', ['b'], robot='r1')
        team.run(8)
        assert 0.5 < where(team).real < 8 * CREEP_SPEED
        assert team.client.wait(task.id).state is TaskState.DONE


def test_a_robot_passes_behind_somebody_who_crosses(tmp_path):
    with team_in(tmp_path, {}) as team:
        team.client.submit('charge_on', ['c'])
        team.run_until(lambda: where(team).real > 1)
        ahead_m = where(team).real + 1.8  # Both would be there after 3 s.
        gaps, _ = follow(team, 6, lambda t: complex(ahead_m, t - 3))
        assert gaps.min() > 0.55 and where(team).real > ahead_m


@pytest.mark.slow
def test_a_robot_waits_beside_the_lane_for_its_stop_and_a_teammate_passes(tmp_path):
    with team_in(tmp_path, {}, starts=((0, 0, 0), (-1, 2, 0))) as team:
        team.place_person('ann', 'b')
        waiting = team.client.submit('go_to', ['b'], robot='r1')
        team.run(15)
        assert abs(where(team).imag) > 1.0 and abs(where(team) - 5) < 3
        passing = team.client.submit('go_to', ['c'], robot='r2')
        assert team.client.wait(passing.id).state is TaskState.DONE
        assert team.now - team.start < 55 and not team.client.alerts()
        team.run_until(lambda: [one.code for one in team.client.alerts()] == ['robot_stuck'], 60)
        team.run(30)
        team.remove_person('ann')
        done = team.client.wait(waiting.id, timeout=15)
        assert (done.state, done.attempt) == (TaskState.DONE, 1)


def test_a_waiting_robot_gives_way_to_the_person_who_leaves_its_stop(tmp_path):
    with team_in(tmp_path, {}) as team:
        team.place_person('ann', 'b')
        team.client.submit('go_to', ['b'])
        team.run(15)
        spot = where(team)
        at = 5 + (spot - 5) / abs(spot - 5) * 0.6
        gaps, _ = follow(team, 8, lambda _: at)
        assert gaps[0] < 1.15 < gaps[-1]


@pytest.mark.parametrize(('walls', 'from_m', 'mouth_m'), [(DOORWAY, 1.5, 4), (AISLE, 3.0, 2)])
def test_a_robot_leaves_a_narrow_place_to_somebody_who_comes_the_other_way(
    tmp_path, walls, from_m, mouth_m
):
    with team_in(tmp_path, {}, walls=walls) as team:
        task = team.client.submit('go_to', ['c'])
        team.run_until(lambda: where(team).real > from_m)
        at = from_m + 4.4
        while at > -1.5:  # She waits for the robot whenever it is in her way.
            assert team.now - team.start < 40
            is_free = abs(where(team) - at) > 1.0 or abs(where(team).imag) > 0.7
            at -= 0.1 * is_free
            follow(team, STEP_S, lambda _, at=at: complex(at))
            assert abs(at - mouth_m) > 0.2 or where(team).real < mouth_m - 0.3
        done = team.client.wait(task.id)
        assert (done.state, done.attempt) == (TaskState.DONE, 1)


def test_a_robot_that_the_separation_has_stopped_creeps_out_of_an_aisle(tmp_path):
    places = HALL['places'] | {'start': {'x': 3.5, 'y': 0, 'kind': 'parking'}}
    world = {
        'walls': AISLE,
        'places': places,
        'lanes': [['a', 'start'], ['start', 'b'], ['b', 'c']],
    }
    with team_in(tmp_path, {'separation_m': 1.0}, ((3.5, 0, 0),), **world) as team:
        team.place_person('ann', 'b')
        team.client.submit('go_to', ['c'])
        gaps, speeds = follow(team, 18, lambda _: 5 + 0j)
        assert where(team).real < 2 and speeds[gaps < 2.2].max() < CREEP_SPEED + 0.02


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize('people', [{}, {'separation_m': 1.0}, {'view_deg': 120}])
def test_somebody_who_stands_in_an_aisle_closes_no_lane_and_uses_no_retry(tmp_path, people):
    with team_in(tmp_path, people, walls=AISLE, bounds=[-2, -1, 12, 1]) as team:
        team.place_person('ann', 'b')
        task = team.client.submit('go_to', ['c'])
        team.run(50)
        assert where(team).real < 4.5 and not team.client.alerts()
        team.run(40)
        assert [one.code for one in team.client.alerts()] == ['robot_stuck']
        assert not team.simulation.robots['r1'].coordinator.ledger.blockers
        team.remove_person('ann')
        done = team.client.wait(task.id, timeout=60)
        assert (done.state, done.attempt) == (TaskState.DONE, 1)


def test_a_skill_that_gives_up_before_a_person_fails_no_task(tmp_path):
    with team_in(tmp_path, {}) as team:
        team.place_person('ann', (1.0, 0.0))
        team.run(1)
        task = team.client.submit('give_up', ['c'], retries=0)
        team.run(5)
        assert team.client.task(task.id).attempt > 1
        assert not team.simulation.robots['r1'].coordinator.ledger.blockers
        team.remove_person('ann')
        assert team.client.wait(task.id).state is TaskState.DONE


def test_a_wait_for_a_person_is_not_learned(tmp_path):
    with team_in(tmp_path, {}) as team:
        coordinator = team.simulation.robots['r1'].coordinator
        team.place_person('ann', 'b')
        task = team.client.submit('go_to', ['b'])
        team.run(25)
        team.remove_person('ann')
        team.client.wait(task.id)
        delayed = coordinator.services.by_name['learning'].own.memory
        team.client.wait(team.client.submit('go_to', ['c']).id)
        assert (
            not (delayed and delayed.records)
            and len(coordinator.services.by_name['learning'].own.memory.records) == 1
        )


def test_a_correction_of_team_time_is_not_learned(tmp_path):
    with team_in(tmp_path, {}) as team:
        coordinator = team.simulation.robots['r1'].coordinator
        task = team.client.submit('go_to', ['b'])
        team.run(3)
        team.client.perform('set_time', to=team.now + 60)
        assert team.client.wait(task.id).state is TaskState.DONE
        team.client.wait(team.client.submit('go_to', ['c']).id)
        assert [
            one.seconds < 60 for one in coordinator.services.by_name['learning'].own.memory.records
        ] == [True]


def test_people_in_an_area_that_robots_keep_out_of_are_a_mistake(tmp_path):
    area = {'kind': 'keep_out', 'polygon': [[0, 2], [1, 2], [1, 3]], 'people': {'separation_m': 1}}
    with pytest.raises(ConfigurationError, match='slow'):
        team_in(tmp_path, {}, areas={'cell': area})


@pytest.mark.parametrize('side', [-1, 1])
def test_a_body_leaves_room_for_somebody_who_may_swerve_into_its_path(side):
    walk, at = Walk(0j, 0.0, 1 + 0j, 0.6), 1.8 + 0.75j * side
    oncoming, standing = Track(at, -1 + 0j, at, 0.0), Track(at - 1.3, 0j, at, 0.0)
    assert contact_speed(walk, [oncoming], 0.2, FloorConfig()) < 0.3
    assert contact_speed(walk, [standing], 0.2, FloorConfig()) == 0.6


@pytest.mark.parametrize(('at', 'speed'), [(-0.22 + 0.22j, CREEP_SPEED), (-0.8, 0.6)])
def test_a_body_only_creeps_away_from_somebody_who_touches_it(at, speed):
    standing, walk = [Track(at, 0j, at, 0.0)], Walk(0j, 0.0, 1 + 0j, 0.6)
    assert contact_speed(walk, standing, 0.25, FloorConfig()) == speed


def test_a_body_leaves_more_room_for_somebody_who_steps_to_and_fro():
    def speed(sway_m):
        people = PeopleTracks(1.6)
        for number in range(20):
            at = Pose2D(0.5, 0.72 + sway_m * (1 - number % 2))
            people.update(SensedPeople((at,), 0.2), 1.0 + number * STEP_S)
        steady = [dataclasses.replace(one, velocity=0j) for one in people.tracks]
        return contact_speed(Walk(0j, 0.0, 1 + 0j, 0.6), steady, 0.2, FloorConfig())

    assert speed(0.0) == 0.6 and speed(0.08) < 0.6


def test_a_body_that_must_slow_down_first_looks_further_ahead():
    oncoming = [Track(2.6 + 0j, -1.4 + 0j, 0j, 0.0)]
    slow, fast = (Walk(0j, 0.0, 1 + 0j, 0.6, present) for present in (0.1, 0.6))
    assert contact_speed(slow, oncoming, 0.2, FloorConfig()) > 0.0
    assert contact_speed(fast, oncoming, 0.2, FloorConfig()) == 0.0


@pytest.mark.parametrize(('people', 'stands'), [({}, False), ({'separation_m': 1.0}, True)])
def test_with_odometry_alone_a_robot_stands_only_where_a_separation_applies(
    tmp_path, people, stands
):
    with team_in(tmp_path, people) as team:
        team.simulation.terrain.shows_neighbours = False
        team.run(1)
        task = team.client.submit('go_to', ['b'])
        team.run(8)
        assert (abs(where(team)) < 0.05) == stands
        team.simulation.terrain.shows_neighbours = True
        done = team.client.wait(task.id, timeout=30)
        assert (done.state, done.attempt) == (TaskState.DONE, 1)


@pytest.mark.parametrize('passed_m', [0.3, 0.6])
def test_the_separation_is_kept_from_somebody_who_steps_out_behind_a_robot(tmp_path, passed_m):
    walls = [{'start': [x, 0.55], 'end': [x, 3.5], 'thickness': 0.1} for x in (2.8, 4.0)]
    with team_in(tmp_path, {'separation_m': 1.0}, ((3.4, 0, 0),), walls=walls) as team:
        team.client.submit('go_to', ['c'])
        team.run_until(lambda: where(team).real > 4 + passed_m)
        line = [3.7 + 1.2j, 3.7 + 0.2j, 4.1 + 0.2j]
        gaps, speeds = follow(team, 1.5, lambda now: geometry.prefix(line, 1.6 * now)[-1])
        assert gaps.min() < 1.0 and speeds[gaps < 1.0].max() < CREEP_SPEED + 0.02
