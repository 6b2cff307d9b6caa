# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""LIF 2, the files of RMF's site editor, and buildings without lanes."""

import json

import pytest
import yaml

from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.site_entries import SpeedLimit
from muster.sites import connected_places, load_site

from .sample_files import BUILDING, LIF_2, SITE_FILE, edited


def changed(sample, folder, change):
    document = yaml.safe_load(sample.read_text())
    change(document)
    (folder / sample.name).write_text(json.dumps(document))
    return folder / sample.name


def test_lif_2_has_other_names_for_speeds_actions_and_limits():
    site = load_site(LIF_2)
    world = site.world
    assert (world.name, world.pose_of('A')) == ('plant', Pose2D(0.0, 0.0, 1.5))
    assert [world.places[name].kind for name in 'ABC'] == ['dock', 'waypoint', 'station']
    assert world.speed_limits == (SpeedLimit(speed=0.4, lanes=(('A', 'B'),)),)
    assert [edge.id for edge in world.layout] == ['AB', 'BA', 'BC', 'CB']
    for what in ('beep', 'height limits', 'forbidden actions'):
        assert any(what in line for line in site.left_out)


def test_a_lif_2_type_is_a_manufacturer_and_a_series():
    assert load_site(LIF_2, vehicle_type='acme.truck').world.lanes == (('A', 'B'),)
    (restriction,) = load_site(LIF_2, restrict_types=True).world.restrictions.values()
    assert (restriction.lanes, restriction.requires) == ((('B', 'C'),), ('acme.walker',))
    with pytest.raises(ConfigurationError, match=r'acme\.truck, acme\.walker'):
        load_site(LIF_2, vehicle_type='truck')


def test_nodes_of_two_origins_are_never_merged(tmp_path):
    def add_origin(document):
        text = json.dumps(document['origins'][0]).replace('north', 'south')
        for name in 'ABC':
            text = text.replace(f'"{name}"', f'"{name}2"')
        for edge in (origin := json.loads(text))['layouts'][0]['edges']:
            edge['edgeId'] += '2'
        document['origins'].append(origin)

    world = load_site(changed(LIF_2, tmp_path, add_origin)).world
    assert (world.places['A'].level, world.places['A2'].level) == ('north', 'south')


@pytest.mark.parametrize(
    ('sample', 'edits', 'named'),
    [
        (LIF_2, [('2.0.0', '3.0.0'), ('"origins"', '"sites"')], 'lifVersion: is 3.0.0'),
        (SITE_FILE, [('"0.1"', '"1.0"')], 'format_version: is 1.0'),
        (SITE_FILE, [('{', '(\n  format_version: "0.1",')], 'RON'),
        (SITE_FILE, [('[20, 21]', '[20, 99]')], r'lanes.70.anchors\[1\]: names anchor 99'),
        (SITE_FILE, [('"Disable"', '"Off"')], "lanes.74.reverse: is 'Off'"),
        (SITE_FILE, [('"visits": [1, 2]', '"visits": [1, 3]')], 'names level 3'),
    ],
)
def test_a_refusal_names_its_true_cause(tmp_path, sample, edits, named):
    with pytest.raises(ConfigurationError, match=named):
        load_site(edited(sample, tmp_path, *edits))


def test_a_site_file_has_places_directions_speeds_and_zones():
    world = load_site(SITE_FILE).world
    assert world.pose_of('007') == Pose2D(6.0, 3.0, 0.0, 'upper')
    kinds = [world.places[name].kind for name in ('charger', '007', 'ground_21')]
    assert kinds == ['dock', 'station', 'waypoint']
    assert len(world.one_way) == 3
    assert ('ground_21', 'ground_23') in world.one_way
    assert {one.speed: one.lanes for one in world.speed_limits} == {
        0.3: (('ground_21', 'ground_22'),),
        0.2: (('ground_22', 'ground_21'),),
    }
    assert world.zones['aisle'].lanes == (('ground_23', 'ground_24'),)


def test_the_lanes_of_a_site_file_lead_under_a_lintel_and_into_a_lift():
    world = load_site(SITE_FILE).world
    assert [(door.name, door.lane) for door in world.doors] == [
        ('ward_door', ('charger', 'ground_21'))
    ]
    stops = [world.pose_of(name) for name in world.lifts['east'].places]
    assert stops == [Pose2D(11.035, 3.0, 0.0, level) for level in ('ground', 'upper')]
    assert set(connected_places(world)) == set(world.places)


def test_a_graph_of_a_site_file_is_chosen_by_its_position():
    carts, cleaners = (load_site(SITE_FILE, graph=number).world for number in (0, 1))
    assert ('007' in carts.places, len(carts.one_way)) == (True, 0)
    assert ('007' in cleaners.places, len(cleaners.one_way)) == (False, 3)
    with pytest.raises(ConfigurationError, match=r'1 \(cleaners\)'):
        load_site(SITE_FILE, graph=2)


def without_lanes(site):
    site['navigation']['guided']['lanes'] = {}


def test_a_site_without_lanes_gets_a_roadmap_on_its_floors(tmp_path):
    world = load_site(changed(SITE_FILE, tmp_path, without_lanes)).world
    assert {'charger', '007', *world.lifts['east'].places} <= set(connected_places(world))
    assert world.docks() == ('charger',)
    assert world.doors[0].lane
    assert not world.maps
    for place in world.places.values():
        assert (0 if place.level == 'ground' else 4) < place.x < 12
        assert 0 < place.y < 6


def test_a_place_in_a_closed_room_is_left_out_of_a_derived_roadmap(tmp_path):
    def wall_up(site):
        without_lanes(site)
        del site['levels']['1']['walls']['34']['bottom']
        site['navigation']['guided']['locations']['82']['name'] = 'desk'

    site = load_site(changed(SITE_FILE, tmp_path, wall_up))
    assert {'desk', '007'} <= set(connected_places(site.world))
    assert any(line.startswith('charger: no way') for line in site.left_out)


def test_a_building_map_with_only_walls_gets_a_roadmap_between_them(tmp_path):
    def only_walls(building):
        del building['levels']['upper'], building['lifts'], building['levels']['ground']['lanes']
        ground = building['levels']['ground']
        ground['vertices'] = [*ground['vertices'][:12], [200, 100, 0, ''], [0, 100, 0, '']]
        ground['walls'] += [[0, 1, {}], [1, 12, {}], [12, 13, {}]]  # The west side is open.

    world = load_site(changed(BUILDING, tmp_path, only_walls)).world
    assert {'charger', '007', 'rest'} <= set(connected_places(world))
    assert all(0 < at.x < 20 and -10 < at.y < 0 for at in world.places.values())


def test_a_derived_roadmap_avoids_the_holes_of_a_building_map(tmp_path):
    corners = [(0, 0), (12, 0), (12, 12), (0, 12), (3, 3), (9, 3), (9, 9), (3, 9)]
    level = {
        'vertices': [[x, y, 0, ''] for x, y in corners],
        'floors': [{'vertices': [0, 1, 2, 3]}],
        'holes': [{'vertices': [4, 5, 6, 7]}],
    }
    file = tmp_path / 'atrium.building.yaml'
    file.write_text(json.dumps({'coordinate_system': 'cartesian_meters', 'levels': {'a': level}}))
    world = load_site(file).world
    assert len(world.lanes) >= len(world.places) >= 4  # a loop
    assert all(3 < max(abs(at.x - 6), abs(at.y - 6)) < 6 for at in world.places.values())
    del level['floors']
    file.write_text(json.dumps({'coordinate_system': 'cartesian_meters', 'levels': {'a': level}}))
    with pytest.raises(ConfigurationError, match='no lanes, and no walls or floors'):
        load_site(file)
