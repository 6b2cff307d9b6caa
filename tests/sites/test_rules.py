# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Areas and restrictions in world files: reading, checking and importing them."""

from __future__ import annotations

from datetime import datetime
from pathlib import Path

import numpy as np
import pytest
import yaml
from PIL import Image

from muster.core.floor.config import FloorConfig
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.world_file import World, read_world
from muster.sites import connected_places, load_site
from muster.sites.checking import check_file
from muster.sites.connectivity import under_rules
from muster.sites.derivation import derive_roadmap
from muster.sites.picture import world_picture
from muster.sites.world_checks import check_world
from muster.sites.writing import world_text

from .sample_files import LIF
from .test_check import LIFT, LINE, PLACES, TWO_LEVELS, scenario

SQUARE = [[7, -1], [8, -1], [8, 1], [7, 1]]
SPILL = {'kind': 'keep_out', 'polygon': SQUARE}
DOOR = {'lanes': [['c', 'b']], 'requires': ['key']}


def read(folder: Path, **fields) -> World:
    (folder / 'world.yaml').write_text(yaml.safe_dump(LINE | fields))
    return read_world(folder / 'world.yaml')


@pytest.mark.parametrize(
    ('changes', 'words'),
    [
        ({'kind': 'slow'}, 'speed'),
        ({'speed': 0.3}, 'speed'),
        ({'polygon': SQUARE[:2]}, 'polygon'),
        ({'polygon': [[0, 0], [1, 1], [3, 3]]}, 'no floor'),
        ({'polygon': [[0, 0], [1, 1], [1, 0], [0, 1]]}, 'crosses itself'),
        ({'polygon': [[1000 * x, 1000 * y] for x, y in SQUARE]}, 'outside bounds'),
        ({'polygon': [[0, 0], [1, 0], [float('nan'), 1]]}, 'polygon'),
        ({'level': 'roof'}, 'roof'),
        ({'until': '2h'}, 'offset'),
        ({'until': '2027-03-01'}, 'offset'),
        ({'until': '2027-03-01 17:00'}, 'offset'),
        ({'cron': '0 12 * * *'}, 'duration_s'),
        ({'cron': '0 25 * * *', 'duration_s': 60}, 'cron'),
        ({'cron': '@daily', 'duration_s': 60, 'time_zone': 'Mars/Base'}, 'Mars/Base'),
    ],
)
def test_a_wrong_area_is_named(tmp_path: Path, changes: dict, words: str) -> None:
    with pytest.raises(ConfigurationError, match=rf'areas\.spill.*{words}'):
        read(tmp_path, areas={'spill': SPILL | changes})


@pytest.mark.parametrize(
    'changes',
    [
        {'lanes': [['a', 'c']]},
        {'lanes': []},
        {'requires': []},
        {'lifts': ['x']},
        {'stairs': ['x']},
    ],
)
def test_a_wrong_restriction_is_named(tmp_path: Path, changes: dict) -> None:
    with pytest.raises(ConfigurationError, match=r'restrictions\.door'):
        read(tmp_path, restrictions={'door': DOOR | changes})


def test_a_schedule_follows_its_time_zone_until_the_area_ends(tmp_path: Path) -> None:
    period = {'cron': '0 22 * * *', 'duration_s': '8h', 'time_zone': 'Europe/Berlin'}
    world = read(tmp_path, areas={'night': SPILL | period | {'until': '2027-07-02T01:00Z'}})
    expected = {
        '01-10T20:59': False,
        '01-10T21:00': True,
        '01-11T04:59': True,
        '01-11T05:00': False,
        '07-01T20:00': True,
        '07-02T01:00': False,
        '07-02T21:00': False,
    }
    times = {at: datetime.fromisoformat(f'2027-{at}+00:00').timestamp() for at in expected}
    assert {at: world.areas['night'].is_in_force(x) for at, x in times.items()} == expected
    (tmp_path / 'again.yaml').write_text(world_text(world))
    assert read_world(tmp_path / 'again.yaml') == world


@pytest.mark.parametrize(
    ('changes', 'rule', 'words'),
    [
        ({'areas': {'spill': SPILL}}, 'cut_off', 'cuts off c;'),
        ({'areas': {'spill': SPILL | {'cron': '@daily', 'duration_s': 9}}}, 'cut_off', 'off c;'),
        ({'areas': {'spill': SPILL | {'until': '2020-01-01T00:00Z'}}}, 'rule_over', 'spill'),
        ({'restrictions': {'door': DOOR}}, 'cut_off', 'cuts off c;'),
        (
            TWO_LEVELS | LIFT | {'restrictions': {'x': {'lifts': ['lift'], 'max_width_m': 0.4}}},
            'cut_off',
            'cuts off a2, c, c2;',
        ),
        (
            {
                'places': PLACES | {'d': {'x': 5, 'y': 6}},
                'lanes': [*LINE['lanes'], ['b', 'd'], ['d', 'c']],
                'areas': {'spill': SPILL},
                'restrictions': {'door': DOOR | {'lanes': [['c', 'd']]}},
            },
            'cut_off',
            'all apply at once, they cut off c;',
        ),
        (
            {
                'places': PLACES | {'d': {'x': 5.5, 'y': 0}},
                'lanes': [['a', 'b'], ['b', 'd'], ['d', 'c'], ['a', 'c']],
                'restrictions': {'door': DOOR | {'lanes': [['b', 'd']]}},
            },
            'restriction_short',
            'between b and d',
        ),
    ],
)
def test_check_names_what_a_rule_does(changes: dict, rule: str, words: str) -> None:
    world = World.model_validate(LINE | changes)
    (finding,) = check_world(world)
    assert (finding.severity.value, finding.rule) == ('warning', rule)
    assert words in finding.message
    assert world_picture(world)


def test_check_finds_robots_and_tasks_that_the_rules_rule_out(tmp_path: Path) -> None:
    def found(world: dict, robot: dict) -> set[str]:
        findings = check_file(scenario(tmp_path, world, robot)).findings
        return {one.rule for one in findings} - {'no_evacuation_place'}

    door = {'restrictions': {'door': DOOR}}
    assert found(door, {}) == {'cut_off', 'nobody_admitted', 'task_impossible'}
    assert found(door, {'capabilities': ['walk', 'key']}) == {'cut_off'}
    assert found({'areas': {'spill': SPILL}}, {'start': [7.5, 0, 0]}) == {
        'cut_off',
        'start_forbidden',
    }


def test_trials_use_only_places_that_no_rule_cuts_off() -> None:
    assert connected_places(World.model_validate(LINE | {'areas': {'spill': SPILL}})) == ('a', 'b')


def test_deriving_a_roadmap_drops_no_restriction_silently() -> None:
    with pytest.raises(ConfigurationError, match='door'):
        derive_roadmap(World.model_validate(LINE | {'restrictions': {'door': DOOR}}))


def nav2_file(folder: Path, name: str, grey: np.ndarray, **fields) -> Path:
    """Cells of 0.1 m from the origin on, bottom row first."""
    Image.fromarray(grey[::-1].astype(np.uint8)).save(folder / f'{name}.pgm')
    entries = {'image': f'{name}.pgm', 'resolution': 0.1, 'origin': [0, 0, 0], 'negate': 0}
    entries |= {'free_thresh': 0.0, 'occupied_thresh': 1.0, 'mode': 'scale'}
    (folder / f'{name}.yaml').write_text(yaml.safe_dump(entries | fields))
    return folder / f'{name}.yaml'


def test_nav2_masks_become_areas_that_cover_their_cells(tmp_path: Path) -> None:
    y, x = (np.mgrid[:140, :200] + 0.5) / 10
    from_middle = np.hypot(x - 7, y - 7)
    ring = (from_middle > 1.5) & (from_middle < 3)
    wall = (y > 13) & (x > 18)
    site = load_site(
        nav2_file(tmp_path, 'map', np.where(wall, 0, 255)),
        keepout_mask=nav2_file(tmp_path, 'keepout', np.where(ring | wall, 0, 255)),
        speed_mask=nav2_file(tmp_path, 'speed', np.where((x > 15) & (y < 4), 102, 255)),
        speed_filter=(1, 100.0, -1.0),
    )
    world = site.world
    (slow,) = (area for area in world.areas.values() if area.kind == 'slow')
    assert slow.speed == 0.2, '40 % of 0.55 m/s'
    assert np.ptp(slow.polygon, axis=0) == pytest.approx((5, 4), abs=0.11)
    rules = world.roadmap().rules.local.areas
    metres = np.min([one.regions[''].distances(x + 1j * y) for one in rules if not one.speed], 0)
    assert metres[ring].max() < 0.1 and metres[(from_middle < 1.4) | (from_middle > 3.1)].min() > 0
    assert check_world(world) == [], 'the roadmap leads around the ring'
    roadmap = under_rules(world.roadmap(), world.areas, FloorConfig())
    assert 12 < roadmap.distance(Pose2D(1.5, 7), Pose2D(12.5, 7)) < 25


@pytest.mark.parametrize(
    ('options', 'words'),
    [
        ({'speed_mask': 'map.yaml'}, '--speed-filter'),
        ({'speed_mask': 'map.yaml', 'speed_filter': (3, 0, 1)}, '--speed-filter'),
        ({'keepout_mask': 'missing.yaml'}, '--keepout-mask'),
    ],
)
def test_a_wrong_mask_is_named(tmp_path: Path, monkeypatch, options: dict, words: str) -> None:
    monkeypatch.chdir(tmp_path)
    with pytest.raises(ConfigurationError, match=words):
        load_site(nav2_file(tmp_path, 'map', np.full((60, 60), 255)), **options)


def test_lif_edges_of_some_vehicle_types_become_restrictions() -> None:
    assert load_site(LIF).world.restrictions == {}
    site = load_site(LIF, restrict_types=True)
    (restriction,) = site.world.restrictions.values()
    assert restriction.requires == ('walker',)
    assert {('B', 'B_C_1'), ('C', 'A')} < set(restriction.lanes)
    assert ('A', 'B') not in restriction.lanes
    assert any('lift' in one for one in site.left_out)
