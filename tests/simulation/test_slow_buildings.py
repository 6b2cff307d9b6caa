# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot waits for a slow door or a busy lift, and believes no early arrival."""

import json

import pytest

from muster.execution.lift_journey import Journey
from muster.testing import VirtualTeam

PLACES = {'room': 0, 'hall': 5, 'cabin': 9}


def team_in(folder, **more):
    world = {
        'name': 'tower',
        'bounds': [-3, -3, 12, 3],
        'levels': {'low': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': {
            f'{name}_{level}': {'x': x, 'y': 0, 'level': level}
            for name, x in PLACES.items()
            for level in ('low', 'top')
        },
        'lanes': [
            [f'hall_{x}', f'{end}_{x}'] for x in ('low', 'top') for end in ('room', 'cabin')
        ],
        'lifts': {'lift': {'places': ['cabin_low', 'cabin_top']}},
    }
    robot = {'name': 'r1', 'start': [5, 0, 0], 'level': 'low', 'capabilities': ['walk']}
    team = {'team': 'lab', 'world': 'world.yaml', 'robots': [robot], 'skills': {'go_to': {}}}
    (folder / 'world.yaml').write_text(json.dumps(world | more))
    (folder / 'team.yaml').write_text(json.dumps(team))
    return VirtualTeam(folder / 'team.yaml')


def test_a_robot_keeps_its_call_until_a_busy_lift_comes(tmp_path):
    with team_in(tmp_path) as team:
        building = team.simulation.terrain.building
        building.recall('lift', 'top')
        building.recalled.clear()
        building.busy_s['lift'] = 150
        order = team.client.submit('go_to', ['room_top'])
        team.run(145)
        assert [one.subject for one in team.client.alerts()] == ['r1']
        assert building.is_held_by_people('lift', 'r1', 'low')
        assert not building.is_held_by_people('lift', 'r1', 'top')
        team.run(60)
        task = team.client.task(order.id)
        assert (task.state.name, task.attempt) == ('DONE', 1)


def test_a_robot_without_a_level_topic_leaves_only_after_the_ride(tmp_path):
    with team_in(tmp_path) as team:
        team.inject('input_silent', 'r1', sensor='level')
        team.simulation.terrain.building.early_s['lift'] = 8
        order = team.client.submit('go_to', ['hall_top'])
        team.run(45)
        assert (team.client.task(order.id).state.name, team.pose('r1').level) == ('DONE', 'top')


@pytest.mark.parametrize('x', [2.55, 2.75])
def test_a_door_opens_for_a_stop_at_its_leaf(tmp_path, x):
    door = {'name': 'gate', 'lane': ['hall_low', 'room_low'], 'automatic': True}
    with team_in(tmp_path, doors=[door]) as team:
        task = team.client.submit('go_to', [f'{x},0@low']).wait(30)
        assert (task.state.name, task.attempt) == ('DONE', 1)
        assert team.simulation.robots['r1'].body.bumped_at < 0


def test_a_door_is_not_late_within_its_opening_time(tmp_path):
    door = {'name': 'gate', 'lane': ['hall_low', 'room_low'], 'automatic': True}
    with team_in(tmp_path, doors=[door | {'opening_s': 70}]) as team:
        order = team.client.submit('go_to', ['room_low'])
        team.run(70)
        assert team.pose('r1').x > 2.5 and not team.client.alerts()
        team.run(20)
        task = team.client.task(order.id)
        assert (task.state.name, task.attempt) == ('DONE', 1)


@pytest.mark.parametrize(
    ('lacks_radio', 'before_silence', 'arrives'),
    [
        (False, 'low', False),
        (False, 'top', False),
        (False, '', True),
        (True, 'low', True),
        (True, 'top', False),
    ],
)
def test_silence_is_no_ride_while_the_doors_may_be_open(lacks_radio, before_silence, arrives):
    journey = Journey()
    for now, level in enumerate(['low', before_silence, *[None] * 10, 'top']):
        journey.follow(None if level is None else not level, lacks_radio, now)
        has_arrived = level == 'top' and journey.can_have_ended(4.0, now)
    assert has_arrived == arrives
