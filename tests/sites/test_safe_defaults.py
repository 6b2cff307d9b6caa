# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A site's rules hold as its owner meant them, without any further key."""

import json
import time
from datetime import datetime
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from muster.client import RefusedError
from muster.core.types import ConfigurationError
from muster.runtime.files.local_time import with_local_zone
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import World, read_stored_world, read_world
from muster.simulation.referees.referee import InvariantViolationError
from muster.sites.derivation import derive_roadmap
from muster.sites.world_checks import check_world
from muster.sites.writing import world_text
from muster.testing import VirtualTeam

CHICAGO = 'America/Chicago'
AT_14 = datetime(2027, 3, 1, 14, tzinfo=ZoneInfo(CHICAGO)).timestamp()
LANE = ['west', 'east']
HALL = {
    'name': 'hall',
    'bounds': [-3, -3, 17, 3],
    'places': {'west': {'x': 0, 'y': 0}, 'east': {'x': 14, 'y': 0}},
    'lanes': [LANE],
}


def area(west=2, east=12, **more):
    polygon = [[west, -2], [east, -2], [east, 2], [west, 2]]
    return {'kind': 'keep_out', 'polygon': polygon, 'cron': '0 14 * * *', 'duration_s': 60} | more


def with_kind(kind):
    return HALL | {'places': HALL['places'] | {'east': {'x': 14, 'y': 0, 'kind': kind}}}


def team_file(folder, world, **robot):
    team = {
        'team': 'lab',
        'world': 'world.yaml',
        'robots': [{'name': 'r1', 'start': [0, 0, 0], **robot}],
        'skills': {'go_to': {'stops': [1, 8]}},
        'coordination': {'timing': 'wifi'},
    }
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team))
    return folder / 'team.yaml'


@pytest.fixture
def set_zone(monkeypatch):
    def change(name):
        monkeypatch.setenv('TZ', name)
        time.tzset()

    change(CHICAGO)
    yield change
    monkeypatch.undo()
    time.tzset()


@pytest.mark.parametrize(
    ('kind', 'meant'),
    [
        *((one, 'evacuation') for one in ('evacuaton', 'evac', 'Evacuation point', 'evacuate')),
        *((one, 'dock') for one in ('dok', 'dcok', 'docks', 'dack', 'docking')),
        ('parkign', 'parking'),
        ('saet', 'seat'),
        *((one, '') for one in ('Dock', 'door', 'rack', 'packing', 'east', 'station', '')),
    ],
)
def test_a_kind_that_resembles_a_known_one_is_an_error(kind, meant):
    findings = check_world(World.model_validate(with_kind(kind)))
    messages = [one.message for one in findings if one.rule == 'misspelt_kind']
    assert [f'write {meant}' in one for one in messages] == ([True] if meant else [])


def test_no_team_takes_a_misspelt_kind_but_a_stored_site_opens(tmp_path):
    with pytest.raises(ConfigurationError, match='write dock'):
        VirtualTeam(team_file(tmp_path, with_kind('dok'))).__enter__()
    assert read_stored_world(tmp_path / 'world.yaml').places['east'].kind == 'dok'
    with VirtualTeam(team_file(tmp_path, HALL)) as team, pytest.raises(RefusedError, match='dok'):
        team.client.apply_site(json.dumps(with_kind('dok')))


@pytest.mark.parametrize(
    'areas',
    [
        (
            '\n  a:\n    kind: keep_out  # à\n'
            '    polygon: P\n    cron: 0 14 * * *\n    duration_s: 1h'
        ),
        (
            '\r\n  a:\r\n    kind: keep_out\r\n'
            '    polygon: P\r\n    cron: 0 1 * * *\r\n    duration_s: 9'
        ),
        '\n  é: &x {cron: 0 14 * * *, duration_s: 1h, kind: keep_out, polygon: P}\n  a: *x',
        (
            '\n  b: &x\n    kind: keep_out\n    polygon: P\n'
            '  a: {<<: *x, cron: 0 1 * * *, duration_s: 9}'
        ),
    ],
)
def test_the_text_that_a_team_stores_states_the_local_zone(tmp_path, set_zone, areas):
    text = world_text(World.model_validate(HALL)) + 'areas:'
    text += areas.replace('P', '[[2, 0], [3, 0], [3, 1]]')
    (own := tmp_path / 'own.yaml').write_text(text)
    (stored := tmp_path / 'stored.yaml').write_text(with_local_zone(text))
    meant = read_world(own)
    assert meant.areas['a'].time_zone == CHICAGO
    assert read_stored_world(own).areas['a'].period.time_zone == 'UTC'
    set_zone('Asia/Seoul')
    assert read_stored_world(stored) == meant


def test_robots_in_different_zones_have_different_digests_unless_it_is_stated(tmp_path, set_zone):
    def digests(zone, **stated):
        set_zone(zone)
        team_file(tmp_path, HALL | {'areas': {'crane': area(**stated)}})
        return read_world(tmp_path / 'world.yaml').digests()

    assert digests(CHICAGO) == digests('UTC', time_zone=CHICAGO) != digests('UTC')
    assert digests('UTC') == digests(CHICAGO, time_zone='UTC')
    with pytest.raises(ConfigurationError, match='time_zone'):
        digests('XYZ-3')


def test_a_stated_utc_survives_rewriting():
    world = World.model_validate(HALL | {'areas': {'crane': area(time_zone='UTC')}})
    assert 'time_zone: UTC' in world_text(world)


def test_an_applied_site_follows_local_time(tmp_path, set_zone):
    with VirtualTeam(team_file(tmp_path, HALL), start=AT_14) as team:
        team.client.apply_site(json.dumps(HALL | {'areas': {'crane': area(duration_s=600)}}))
        team.client.submit('go_to', ['east'])
        team.run(15)
        assert team.pose('r1').x < 2


@pytest.mark.parametrize(
    ('more', 'robot', 'before_s', 'crosses'),
    [
        ({}, {}, 45, True),
        ({}, {}, 37, None),
        ({}, {}, 10, False),
        ({}, {'max_speed': 0.2}, 45, False),
        ({'speed_limits': [{'speed': 0.2, 'lanes': [LANE]}]}, {}, 45, False),
        ({'areas': {'a': area(2, 7), 'b': area(7.5, 12)}}, {}, 22, False),
    ],
)
def test_a_robot_enters_only_if_it_leaves_in_time(
    tmp_path, set_zone, more, robot, before_s, crosses
):
    file = team_file(tmp_path, HALL | {'areas': {'crane': area()}} | more, **robot)
    with VirtualTeam(file, start=AT_14 - 60) as team:
        team.run(AT_14 - before_s - team.now)
        team.client.submit('go_to', ['east'])
        team.run(before_s)
        x = team.pose('r1').x
        assert {True: x > 12.3, False: x < 1.7, None: not 1.7 < x < 12.3}[crosses]
        team.run_until(lambda: team.pose('r1').x > 13.5, 150)


def test_an_idle_robot_has_left_when_an_area_closes(tmp_path, set_zone):
    file = team_file(tmp_path, HALL | {'areas': {'crane': area()}}, start=[7, 0, 1.5])
    with VirtualTeam(file, start=AT_14 - 50) as team:
        team.run(AT_14 - team.now)
        assert not 1.8 < team.pose('r1').x < 12.2


def test_the_referee_finds_a_robot_that_enters_just_before_an_area_closes(tmp_path, monkeypatch):
    monkeypatch.setattr('muster.runtime.rulebook.clearing_times', lambda *_: {})
    file = team_file(
        tmp_path, HALL | {'areas': {'late': area(time_zone='UTC', cron='0 20 * * *')}}
    )
    with (
        pytest.raises(InvariantViolationError, match='walks into'),
        VirtualTeam(file, start=AT_14 - 30) as team,
    ):
        team.run(AT_14 - 6 - team.now)
        team.client.submit('go_to', ['east'])
        team.run(10)


def caught(team):
    return [one for one in team.client.alerts() if one.code == 'caught_in_area']


def test_people_learn_in_time_of_a_stopped_robot_in_an_area_that_closes(tmp_path, set_zone):
    file = team_file(tmp_path, HALL | {'areas': {'crane': area()}}, start=[7, 0, 1.5])
    with VirtualTeam(file, start=AT_14 - 90) as team:
        team.run(10)
        assert not caught(team)
        team.client.estop('r1')
        team.run(10)
        (alert,) = caught(team)
        assert alert.subject == 'r1' and 'crane' in alert.text
        team.run(AT_14 + 5 - team.now)
        assert caught(team) and team.pose('r1').x == pytest.approx(7, abs=0.1)
        team.client.release_estop('r1')
        team.run_until(lambda: not caught(team), 40)
        assert not 2 < team.pose('r1').x < 12


@pytest.mark.parametrize('had_area', [True, False])
@pytest.mark.parametrize('has_area', [True, False])
def test_a_restarted_robot_without_a_leader_warns_of_the_areas_of_the_teams_site(
    tmp_path, set_zone, had_area, has_area
):
    old, new = (HALL | {'areas': {'crane': area()} if x else {}} for x in (had_area, has_area))
    file = team_file(tmp_path, old, start=[7, 0, 1.5])
    given = json.loads(file.read_text())
    given['robots'].append({'name': 'r2', 'start': [0, 0, 0]})
    file.write_text(json.dumps(given))
    (tmp_path / 'new.yaml').write_text(json.dumps(new | {'bounds': [-9, -9, 30, 9]}))
    with VirtualTeam(file, start=AT_14 - 90) as team:
        team.client.estop('r1')
        team.client.apply_site(tmp_path / 'new.yaml')
        team.run(10)
        team.cut_power('r2')
        team.switch_off('r1')
        team.switch_on('r1')
        team.run(AT_14 + 5 - team.now)
        assert bool(caught(team)) == has_area


@pytest.mark.parametrize('is_shut_in', [True, False])
def test_people_learn_before_it_closes_of_a_robot_that_is_shut_in(tmp_path, set_zone, is_shut_in):
    places = HALL['places'] | {'cell': {'x': 7, 'y': 0}}
    lanes = [['west', 'cell'], ['cell', 'east']]
    doors = [{'name': a, 'lane': [a, b], 'width': 4, 'is_open': not is_shut_in} for a, b in lanes]
    world = HALL | {'places': places, 'lanes': lanes, 'doors': doors, 'bounds': [-3, -2, 17, 2]}
    file = team_file(tmp_path, world | {'areas': {'crane': area()}}, start=[7, 0, 1.5])
    with VirtualTeam(file, start=AT_14 - 50) as team:
        team.run_until(lambda: caught(team) or team.now > AT_14)
        assert (team.now < AT_14) == bool(caught(team)) == is_shut_in


def test_an_area_that_is_never_open_for_long_enough_is_reported():
    def rules(cron):
        world = World.model_validate(HALL | {'areas': {'crane': area(cron=cron, duration_s=40)}})
        return {one.rule for one in check_world(world)}

    assert rules('* * * * *') - rules('*/5 * * * *') == {'never_open'}


@pytest.mark.parametrize(
    'rule',
    [
        {'speed_limits': [{'speed': 0.2, 'lanes': [LANE]}]},
        {'one_way': [LANE]},
        {'zones': {'aisle': {'lanes': [LANE]}}},
        {'layout': [{'id': 'e', 'places': LANE, 'nodes': ['1', '2']}]},
    ],
)
def test_deriving_a_roadmap_keeps_a_rule_or_refuses(rule):
    def corridor(metres):
        places = {'west': {'x': 0, 'y': 0}, 'east': {'x': metres, 'y': 0}}
        places['end'] = {'x': metres + 2, 'y': 0}
        fields = {'bounds': [-1, -1, metres + 3, 1], 'lanes': [LANE, ['east', 'end']]}
        return World.model_validate(HALL | fields | {'places': places} | rule)

    (key,) = rule
    with pytest.raises(ConfigurationError, match=key):
        derive_roadmap(corridor(8))
    assert getattr(derive_roadmap(corridor(2)), key) == getattr(corridor(2), key)


@pytest.mark.parametrize('name', ['warehouse.yaml', './warehouse.yaml', './warehouse'])
def test_a_missing_file_is_not_replaced_by_a_shipped_one(tmp_path, name):
    with pytest.raises(ConfigurationError, match='no file'):
        find_config(name, 'worlds', beside=tmp_path)


def test_a_world_beside_the_team_wins_over_a_shipped_one(tmp_path: Path):
    (own := tmp_path / 'warehouse.yaml').write_text('team: lab\nworld: warehouse\n')
    assert find_config('warehouse', 'worlds', beside=tmp_path) != own
    own.write_text(json.dumps(HALL))
    assert find_config('warehouse', 'worlds', beside=tmp_path) == own
