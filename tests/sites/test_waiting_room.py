# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster check` on sites with too little room for their team."""

from __future__ import annotations

import itertools
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml
from click.testing import CliRunner

from muster.cli.main import cli
from muster.sites.checking import check_file

Starts = Sequence[tuple[float, float]]
THREE = ((0, 0), (2, 0), (4, 0))


def site(bounds: Sequence[float], lanes: str, **places: tuple[Any, ...]) -> dict[str, Any]:
    """Lanes are chains such as `a-b-c`; a place is x, y, and optionally its kind."""
    return {
        'name': 'site',
        'bounds': list(bounds),
        'places': {
            name: dict(zip(('x', 'y', 'kind'), at, strict=False)) for name, at in places.items()
        },
        'lanes': [list(x) for one in lanes.split() for x in itertools.pairwise(one.split('-'))],
    }


def corridor(half_m: float = 0.7, lanes: str = 'a-b', **places: tuple[Any, ...]) -> dict[str, Any]:
    return site((-0.7, -half_m, 20.7, half_m), lanes, a=(0, 0), b=(10, 0), **places)


def hall_and_passage(lanes: str, **places: tuple[Any, ...]) -> dict[str, Any]:
    """An open hall, and behind the zone b - c a passage without room beside its lanes."""
    world = site((-3, -3, 31, 3), f'a-b-c {lanes}', a=(0, 0), b=(10, 0), c=(14, 0), **places)
    boxes = [
        {'name': f'box_{y > 0}', 'center': [21, y], 'size': [20, 2.3, 2]} for y in (-1.85, 1.85)
    ]
    return world | {'boxes': boxes, 'zones': {'door': {'lanes': [['b', 'c']]}}}


def team_file(folder: Path, world: dict[str, Any], starts: Starts, **fields: Any) -> Path:
    robots = [{'name': f'r{n}', 'start': [*at, 0]} for n, at in enumerate(starts, 1)]
    team = {'team': 'one', 'world': 'world.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    (folder / 'world.yaml').write_text(yaml.safe_dump(world, sort_keys=False))
    (folder / 'team.yaml').write_text(yaml.safe_dump(team | fields))
    return folder / 'team.yaml'


def said(folder: Path, world: dict[str, Any], starts: Starts = THREE, **fields: Any) -> list[str]:
    findings = check_file(team_file(folder, world, starts, **fields)).findings
    findings = [one for one in findings if one.rule != 'no_evacuation_place']
    return [f'{one.severity.value} {one.rule}: {one.message}' for one in findings]


def test_a_narrow_site_is_named_and_still_accepted(tmp_path: Path) -> None:
    (warning,) = said(tmp_path, corridor())
    assert warning == (
        'warning few_waiting_spots: places a, b: this part of the site has 1 waiting spot for the '
        '3 robots that can get there, so they may jam; add parking places, widen the floor beside '
        'the lanes, or use fewer robots'
    )
    assert CliRunner().invoke(cli, ['check', str(tmp_path / 'team.yaml')]).exit_code == 0


def test_wider_floor_or_fewer_robots_end_the_warning(tmp_path: Path) -> None:
    assert said(tmp_path, corridor(1.6)) == []
    assert said(tmp_path, corridor(), THREE[:1]) == []


def test_larger_bodies_need_wider_floor(tmp_path: Path) -> None:
    (warning,) = said(tmp_path, corridor(1.6), body={'radius_m': 0.5})
    assert 'few_waiting_spots' in warning


def test_parking_places_count(tmp_path: Path) -> None:
    bays = {f'p{x}': (x, 1.1, 'parking') for x in (2, 4, 6)}
    stops = {f'm{x}': (x, 0) for x in (2, 4, 6)}
    lanes = 'a-m2-m4-m6-b m2-p2 m4-p4 m6-p6'
    world = site((-0.7, -0.7, 10.7, 1.52), lanes, a=(0, 0), b=(10, 0), **bays, **stops)
    world['boxes'] = [
        {'name': f'box_{x}', 'center': [x, 1.2], 'size': [width, 0.8, 2]}
        for x, width in ((0.3, 2), (3, 0.6), (5, 0.6), (8.7, 4))
    ]
    assert said(tmp_path, world) == []
    assert 'has 3 waiting spots for the 4 robots' in said(tmp_path, world, (*THREE, (6, 0)))[0]


def test_parking_places_behind_each_other_count_once(tmp_path: Path) -> None:
    row = {f'p{n}': (x, 0, 'parking') for n, x in enumerate((14, 17, 20))}
    (warning,) = said(tmp_path, corridor(lanes='a-b-p0-p1-p2', **row))
    assert 'has 1 waiting spot for the 3 robots' in warning


def test_a_spot_without_a_way_back_does_not_count(tmp_path: Path) -> None:
    world = corridor(lanes='a-b-p', p=(20, 0, 'parking')) | {'one_way': [['b', 'p']]}
    assert any('has 0 waiting spots' in one for one in said(tmp_path, world))


def test_only_the_part_behind_a_zone_is_named(tmp_path: Path) -> None:
    (warning,) = said(tmp_path, hall_and_passage('c-d-e', d=(22, 0), e=(30, 0)))
    assert 'places c, d, e: this part of the site has 0 waiting spots for the 3 robots' in warning


@pytest.mark.parametrize(
    'world',
    [hall_and_passage('c-d', d=(30, 0)), hall_and_passage('c-d-e', d=(16, 0), e=(17.5, 0))],
)
def test_a_closet_needs_no_waiting_spots(world: dict[str, Any], tmp_path: Path) -> None:
    assert said(tmp_path, world) == []


def test_the_level_is_named(tmp_path: Path) -> None:
    world = site((-3, -3, 23, 3), 'a-b-lift a2-b2-c2-lift2', a=(0, 0), b=(10, 0), lift=(20, 0))
    upstairs = {'a2': 0, 'b2': 8, 'c2': 15, 'lift2': 20}
    world['places'] |= {name: {'x': x, 'y': 0, 'level': 'up'} for name, x in upstairs.items()}
    world['levels'] = {'down': {}, 'up': {'elevation': 3}}
    world['lifts'] = {'lift': {'places': ['lift', 'lift2']}}
    world['walls'] = [{'start': [-3, y], 'end': [19, y], 'level': 'up'} for y in (-0.8, 0.8)]
    (warning,) = said(tmp_path, world)
    assert 'few_waiting_spots: level up, places a2, b2, c2: ' in warning


def test_robots_that_start_too_close_are_named(tmp_path: Path) -> None:
    (warning,) = said(tmp_path, corridor(2), ((0, 0), (0.8, 0), (1.8, 0)))
    assert warning == (
        'warning starts_close: robots r1, r2: they start 0.80 m apart, but routes keep 1 m from '
        'other robots, so one may block the other; move one'
    )


@pytest.mark.slow
@pytest.mark.parametrize(('robots', 'is_warned'), [(128, False), (129, True)])
def test_a_team_that_is_too_large_for_one_leader_is_named(tmp_path, robots, is_warned):
    starts = [(1.1 * (n % 65), 1.1 * (n // 65)) for n in range(robots)]
    world = site((-3, -5, 75, 5), 'a-b', a=(0, 0), b=(72, 0))
    warnings = [one for one in said(tmp_path, world, starts) if 'team_too_large' in one]
    assert len(warnings) == is_warned
    assert all(one.startswith('warning') and f'{robots}' in one for one in warnings)
