# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The protective field, judged by where a robot and a person truly are."""

import cmath
import math
import random

import pytest

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PeopleConfig
from muster.core.floor.people_speed import Walk, speed_within_sight
from muster.core.types import Pose2D, TaskState
from muster.execution.people.speed import crossing_speed, speed_near_people
from muster.execution.people.tracks import PeopleTracks, Track
from muster.execution.skills import SensedPeople
from muster.runtime.files.team_file import read_team
from muster.sites.people_checks import people_notes

from .test_people import AISLE, DOORWAY, HALL, STEP_S, follow, team_in, where

FIELD, SEPARATION = {'field_m': 1.0}, {'separation_m': 1.0}
SENSING = {'robots': [{'name': 'r1', 'start': [0, 0, 0], 'sensors': ['people']}]}


def seconds_for(team, place):
    order, began = team.client.submit('go_to', [place]), team.now
    assert order.wait(timeout=200).state is TaskState.DONE
    return team.now - began


@pytest.mark.parametrize(('aside_m', 'creeps'), [(0.8, True), (1.2, False)])
def test_a_skill_creeps_only_while_it_approaches_somebody_within_the_field(
    tmp_path, aside_m, creeps
):
    with team_in(tmp_path, FIELD) as team:
        team.client.submit('charge_on', ['c'])
        metres, speeds = follow(team, 17, lambda now: complex(4, aside_m))
        nearest = metres.argmin()
        assert where(team).real > 6
        assert all(speeds[:nearest][metres[:nearest] < 1.0] < CREEP_SPEED + 0.01)
        assert (speeds[nearest - 10 : nearest].max() < 0.2) == creeps


@pytest.mark.parametrize('seed', range(6))
def test_a_robot_stands_before_it_would_walk_at_somebody_who_crosses_its_field(tmp_path, seed):
    draw = random.Random(seed).uniform
    velocity, meets_at = cmath.rect(draw(0.5, 1.5), draw(0, math.tau)), complex(4, draw(-0.8, 0.8))
    with team_in(tmp_path, FIELD, bounds=[-3, -8, 12, 8]) as team:
        team.client.submit('charge_on', ['c'])
        team.run_until(lambda: where(team).real > 1.6, timeout=20)
        nearest_m = math.inf
        for number in range(70):
            at, before = meets_at + velocity * (number * STEP_S - 4), where(team)
            team.place_person('ann', (at.real, at.imag))
            team.run(STEP_S)
            nearest_m = min(nearest_m, metres := abs(at - where(team)))
            closing = ((where(team) - before) * (at - before).conjugate()).real / STEP_S
            assert metres > 1.0 or closing < 0.05 * metres
        assert nearest_m < 2.0


@pytest.mark.parametrize('seed', range(40))
def test_a_body_can_stop_outside_the_field_of_somebody_who_strays_from_their_course(seed):
    draw, body, age_s = random.Random(seed).uniform, FloorConfig(), 0.2
    velocity = cmath.rect(draw(0.5, 1.5), draw(0, math.tau))
    at = cmath.rect(draw(1.1, 1.5), draw(-1.4, 1.4)) + 0.4 - velocity * 1.2
    walk, person = Walk(0j, 0.0, 1, 0.6), Track(at, velocity, at, 0.0)
    speed = min(0.6, speed_near_people(walk, [person], age_s, body, PeopleConfig(**FIELD)))
    stop_s = body.reaction_s + speed / body.deceleration
    for seconds in (stop_s * number / 20 for number in range(20) if speed):
        braked_m = body.deceleration * max(seconds - body.reaction_s, 0.0) ** 2 / 2
        offset = at + velocity * (age_s + seconds) - speed * seconds + braked_m
        assert offset.real < 0.0 or abs(offset) - 0.2 * (age_s + seconds) > 1.0


@pytest.mark.parametrize('velocity', [0j, -0.8 + 0.3j])
@pytest.mark.parametrize(('degrees', 'leaves'), [(100, False), (115, False), (135, True)])
def test_within_the_field_a_body_walks_only_clearly_away(velocity, degrees, leaves):
    """A body that sets off at a slant can be 30 degrees off the direction of its command."""
    at = cmath.rect(0.6, math.radians(degrees))
    walk, person = Walk(0j, -0.25, 1, 0.6), Track(at, velocity, at, 0.0)
    speed = speed_near_people(walk, [person], 0.0, FloorConfig(), PeopleConfig(**FIELD))
    assert min(speed, 0.6) == (0.6 if leaves else 0.0 if velocity else CREEP_SPEED)


@pytest.mark.parametrize(('yaw', 'speed'), [(0.0, 0.56), (-0.46, 0.0)])
def test_a_body_sets_off_at_no_slant_beside_somebody_who_is_about_to_enter_its_field(yaw, speed):
    at, walk = 0.11 + 1.42j, Walk(0j, yaw, 1, 0.56, 0.13)
    person = Track(at, -0.55 - 1j, at, 0.0)
    assert speed_near_people(walk, [person], 0.22, FloorConfig(), PeopleConfig(**FIELD)) == speed


@pytest.mark.parametrize('jump', [0j, -0.3, -0.75, -0.6 + 0.5j])
def test_a_body_creeps_towards_a_walker_only_once_they_have_been_seen_to_stand(jump):
    """The detected place of somebody whose feet leave the picture jumps, and then stays."""
    people, walk, speeds = PeopleTracks(1.6), Walk(0j, 0.0, 1, 0.6), []
    last = 0.8 - jump
    places = [last + 0.24 * number for number in range(5, -1, -1)] + [0.8 + 0j] * 8
    for number, at in enumerate(places):
        people.update(SensedPeople((Pose2D(at.real, at.imag),), 0.0), 0.2 * number)
        config = PeopleConfig(**FIELD)
        speeds.append(speed_near_people(walk, people.tracks, 0.0, FloorConfig(), config))
    assert not any(speeds[6 : 10 if jump else 8])
    assert speeds[-1] == CREEP_SPEED


def test_a_robot_creeps_up_to_somebody_beside_its_stop(tmp_path):
    with team_in(tmp_path, FIELD) as team:
        team.place_person('ann', (5.85, 0))
        assert seconds_for(team, 'b') < 25


@pytest.mark.parametrize('walls', [DOORWAY, AISLE])
def test_an_empty_doorway_or_aisle_costs_nothing(tmp_path, walls):
    seconds = []
    for people in ({}, FIELD):
        with team_in(tmp_path, people, walls=walls) as team:
            seconds.append(seconds_for(team, 'c'))
    assert seconds[1] < 1.05 * seconds[0]


@pytest.mark.parametrize('seed', range(20))
def test_a_body_can_stop_before_anybody_who_stands_behind_a_corner(seed):
    draw, body = random.Random(seed).uniform, FloorConfig()
    corner = complex(draw(0.3, 1.3), draw(0.25, 0.6))
    speed = speed_within_sight(Walk(0j, 0.0, 1, 0.6), [corner], 0.2, body, PeopleConfig(**FIELD))
    stops_at = body.stopping_m(speed := min(speed, 0.6)) + 0.2 * speed
    hidden = corner * (1 + 0.25 / abs(corner))
    assert speed == CREEP_SPEED or abs(hidden - min(stops_at, hidden.real)) > 0.5


@pytest.mark.parametrize(('people', 'aside_m'), [(FIELD, 0.7), (SEPARATION, 2.0)])
def test_a_robot_goes_round_somebody_who_would_slow_or_stop_it(tmp_path, people, aside_m):
    with team_in(tmp_path, people) as team:
        team.place_person('ann', (5, aside_m))
        assert seconds_for(team, 'c') < (23 if people is FIELD else 45)
        assert team.encounters['nearest_m'] > 1.0


def test_the_announced_end_counts_the_corners_and_the_task_says_why_it_is_slow(tmp_path):
    with team_in(tmp_path, SEPARATION, walls=DOORWAY) as team:
        order, began = team.client.submit('go_to', ['c']), team.now
        team.run_until(lambda: order.id in team.client.expected_ends(), timeout=20)
        announced_s = team.client.expected_ends()[order.id] - began
        team.run_until(lambda: where(team).real > 3, timeout=60)
        assert 'out of sight' in team.client.status().robots['r1'].activity
        order.wait(timeout=200)
        assert team.now - began == pytest.approx(announced_s, rel=0.25)
        assert announced_s > 40


def test_the_nearer_robot_loses_a_task_if_somebody_stands_in_its_way(tmp_path):
    winners = []
    for is_there in (False, True):
        with team_in(tmp_path, SEPARATION, ((1, 0, 0), (11.5, 0, 3.14))) as team:
            if is_there:
                team.place_person('ann', (3, 1.5))
            team.run(3)
            winners.append(team.client.submit('go_to', ['b']).wait(timeout=90).robot)
    assert winners == ['r1', 'r2']


@pytest.mark.parametrize(('people', 'least', 'most'), [(FIELD, 1, 1.1), (SEPARATION, 2, 4)])
def test_check_says_what_the_rule_costs(tmp_path, people, least, most):
    team_in(tmp_path, people, walls=DOORWAY)
    (note,) = people_notes(*read_team(tmp_path / 'team.yaml'))
    assert least <= float(note.split(' times')[0].split()[-1]) <= most


def test_a_robot_does_other_work_while_a_person_has_its_stop(tmp_path):
    places = HALL['places'] | {'d': {'x': 0, 'y': 3}}
    world = {'places': places, 'lanes': [*HALL['lanes'], ['a', 'd']]}
    with team_in(tmp_path, FIELD, more=SENSING, **world) as team:
        team.place_person('ann', (5, 0))
        first = team.client.submit('go_to', ['b'])
        team.run(5)
        second = team.client.submit('go_to', ['d'])
        team.run(35)
        assert team.client.task(second.id).state is TaskState.DONE
        team.place_person('ann', (11, 3))
        assert first.wait(timeout=60).state is second.wait(timeout=60).state is TaskState.DONE
        assert not team.simulation.ledger.tasks[first.id].failed_on


def test_a_robot_beside_a_person_bids_for_work_that_follows_on_another_level(tmp_path):
    upstairs = {x: {'x': at, 'y': 0, 'level': 'top'} for x, at in (('cabin', 10), ('ward', 5))}
    building = {
        'levels': {'ground': {}, 'top': {'elevation': 4}},
        'places': HALL['places'] | upstairs,
        'lanes': [*HALL['lanes'], ['cabin', 'ward']],
        'lifts': {'lift': {'places': ['c', 'cabin'], 'wait_s': 1, 'travel_s': 6}},
    }
    with team_in(tmp_path, FIELD, more=SENSING, **building) as team:
        team.place_person('ann', (3, 1.6))
        first = team.client.submit('go_to', ['ward'])
        team.run_until(lambda: where(team).real > 2, timeout=20)
        second = team.client.submit('go_to', ['ward'])
        assert {one.wait(timeout=200).state for one in (first, second)} == {TaskState.DONE}


@pytest.mark.parametrize(
    ('at', 'heading', 'speed'),
    [(1 - 0.8j, 1j, CREEP_SPEED), (1 + 0.8j, 1j, 0.6), (1 - 0.9j, -1, 0.6), (-1 - 0.8j, 1j, 0.6)],
    ids=['before them', 'past their course', 'along it', 'behind them'],
)
def test_a_body_creeps_only_across_the_course_of_somebody_who_has_stopped(at, heading, speed):
    people = PeopleTracks(1.6)
    for number in range(-15, 30):
        pose = Pose2D(min(number, 0) / 10, 0.04 * (-1) ** number * (number > 5))
        people.update(SensedPeople((pose,)), 2 + number / 10)
    walk = Walk(at, cmath.phase(heading), heading, 0.6, 0.6)
    assert crossing_speed(walk, people.tracks, 1.6, FloorConfig()) == pytest.approx(speed)
