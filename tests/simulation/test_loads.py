# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where interrupted deliveries leave their loads, and areas that are added to a working team."""

import pytest
import yaml

from muster.core.types import Pose2D, TaskState, separation
from muster.core.waits import WaitKind
from muster.testing import VirtualTeam

DOOR = Pose2D(6.0, 0.0)
PLACES = {'store': (2, 0), 'inside': (4.5, 0), 'outside': (7.5, 0), 'desk': (12, 0)}
PLACES |= {'exit': (12, 4), 'back': (-2, 0), 'corner': (-2, 4)}
LANES = (
    'store inside',
    'inside outside',
    'outside desk',
    'desk exit',
    'back store',
    'back corner',
)
ROOMS = {
    'name': 'rooms',
    'bounds': [-5, -5, 15, 7],
    'walls': [{'start': [6, -5], 'end': [6, -0.8]}, {'start': [6, 0.8], 'end': [6, 7]}],
    'places': {name: {'x': x, 'y': y} for name, (x, y) in PLACES.items()},
    'lanes': [one.split() for one in LANES],
    'parcels': [{'name': 'box', 'place': 'store'}],
}
ROOMS['places']['exit']['kind'] = 'evacuation'
WITH_DOOR = {'doors': [{'name': 'gate', 'lane': ['inside', 'outside'], 'automatic': True}]}
WITH_LIFT = {
    'levels': {'ground': {}, 'top': {'elevation': 4}},
    'walls': [],
    'places': ROOMS['places']
    | {x: {'x': at, 'y': 0, 'level': 'top'} for x, at in (('cabin', 12), ('ward', 4))},
    'lanes': [one.split() for one in (*LANES[:3], *LANES[4:], 'cabin ward', 'exit outside')],
    'lifts': {'lift': {'places': ['desk', 'cabin'], 'wait_s': 1, 'travel_s': 6}},
}


def start(folder, squads=1, **changes):
    """r0 stands at the store. With two squads, each has one robot."""
    starts = [(1, 0, 0), (-2, 4, 0)][:squads]
    robots = [
        {'name': f'r{n}', 'squad': f's{n}', 'start': list(at)} for n, at in enumerate(starts)
    ]
    skills = {
        'go_to': {},
        'carry_parcel': {'stops': [2, 2]},
        'pick': {},
        'drop': {'stops': [0, 1]},
    }
    team = {'team': 't', 'world': 'world.yaml', 'robots': robots, 'skills': skills}
    (folder / 'world.yaml').write_text(yaml.safe_dump(ROOMS | changes, sort_keys=False))
    (folder / 'team.yaml').write_text(yaml.safe_dump(team))
    return VirtualTeam(folder / 'team.yaml')


def record(team):
    return next(iter(team.simulation.ledger.tasks.values()))


def where_it_lies(team):
    """The parcel's true position, once the team has recorded that it was left there."""
    team.run_until(lambda: record(team).cargo and record(team).cargo.left_at, 40)
    team.run(2)
    parcels = team.simulation.terrain.parcels
    assert not parcels.held_by('r0')
    assert separation(parcels.poses['box'], record(team).cargo.at) < 0.7
    return parcels.poses['box']


def block(team, folder, *spans):
    """Keep robots out of these ranges of x."""
    areas = {
        f'spill_{n}': {'kind': 'keep_out', 'polygon': [[a, -1], [b, -1], [b, 1], [a, 1]]}
        for n, (a, b) in enumerate(spans)
    }
    (folder / 'new.yaml').write_text(yaml.safe_dump(ROOMS | {'areas': areas}, sort_keys=False))
    team.client.apply_site(folder / 'new.yaml')


def waits_of(team, task):
    return [one.kind for one in team.client.explain(task.id).waits]


@pytest.mark.parametrize(('changes', 'squads'), [(WITH_DOOR, 1), ({}, 2)])
def test_an_evacuation_leaves_no_load_in_a_door_or_a_doorway(changes, squads, tmp_path):
    with start(tmp_path, squads, **changes) as team:
        task = team.client.submit('carry_parcel', ['store', 'desk'], robot='r0')
        team.run_until(lambda: team.pose('r0').x > 5.8, 60)
        team.client.evacuate()
        assert separation(where_it_lies(team), DOOR) > 1.2
        team.client.end_evacuation()
        assert task.wait(timeout=120).state is TaskState.DONE
        assert record(team).failures == 0


def test_a_mission_that_is_cancelled_while_it_waits_in_a_door_carries_its_load_out(tmp_path):
    steps = [
        {'kind': 'pick', 'stops': ['store']},
        {'kind': 'go_to', 'stops': ['6,0']},
        {'kind': 'confirm'},
        {'kind': 'drop', 'stops': ['desk']},
    ]
    with start(tmp_path, **WITH_DOOR) as team:
        task = team.client.submit_mission(steps)
        team.run_until(lambda: record(team).progress and record(team).progress.step == 2, 60)
        team.client.cancel(task.id)
        assert separation(where_it_lies(team), DOOR) > 1.2


def test_a_delivery_that_is_cancelled_during_a_ride_names_the_true_level(tmp_path):
    with start(tmp_path, **WITH_LIFT) as team:
        task = team.client.submit('carry_parcel', ['store', 'ward'])
        team.run_until(
            lambda: team.simulation.robots['r0'].body.executor.whereabouts.is_riding, 90
        )
        team.client.cancel(task.id)
        at = where_it_lies(team)
        assert (at.level, at.x < 10) == ('top', True)
        assert '@top' in team.client.task(task.id).detail


@pytest.mark.parametrize('squads', [1, 2])
def test_a_robot_leaves_a_new_area_with_its_load_and_all_its_tasks_wait(squads, tmp_path):
    with start(tmp_path, squads) as team:
        task = team.client.submit('carry_parcel', ['store', 'desk'], robot='r0')
        team.run_until(lambda: team.pose('r0').x > 7.5, 60)
        block(team, tmp_path, (7.5, 13))
        assert team.pose('r0').x > 7.5
        assert where_it_lies(team).x < 7
        later = team.client.submit('go_to', ['desk'], robot='r0')
        team.run(10)
        assert waits_of(team, task) == waits_of(team, later) == [WaitKind.AREA]
        block(team, tmp_path)
        assert task.wait(timeout=120).state is TaskState.DONE
        assert record(team).failures == 0


@pytest.mark.parametrize('squads', [1, 2])
def test_a_task_waits_while_its_load_lies_in_an_area(squads, tmp_path):
    with start(tmp_path, squads) as team:
        task = team.client.submit('carry_parcel', ['store', 'desk'], robot='r0')
        team.run_until(lambda: team.pose('r0').x > 9, 60)
        team.client.evacuate()
        assert 8.5 < where_it_lies(team).x < 10.5
        # Its goal stays within reach by another lane.
        ring = ROOMS['lanes'] + [['outside', 'exit']]
        area = {'kind': 'keep_out', 'polygon': [[9, -0.5], [10, -0.5], [10, 0.3], [9, 0.3]]}
        text = yaml.safe_dump(ROOMS | {'lanes': ring, 'areas': {'spill': area}}, sort_keys=False)
        (tmp_path / 'new.yaml').write_text(text)
        team.client.apply_site(tmp_path / 'new.yaml')
        team.client.end_evacuation()
        team.run(20)
        assert waits_of(team, task) == [WaitKind.AREA]
        block(team, tmp_path)
        assert task.wait(timeout=120).state is TaskState.DONE
        assert record(team).failures == 0
