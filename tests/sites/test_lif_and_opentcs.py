# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""LIF layouts and openTCS plant models."""

from __future__ import annotations

import math
from pathlib import Path

import pytest

from muster.core.types import Pose2D
from muster.runtime.files.site_entries import SpeedLimit
from muster.sites import connected_places, load_site

from .sample_files import LIF, PLANT_MODEL, edited


def test_lif_nodes_become_docks_and_stations() -> None:
    site = load_site(LIF)
    assert site.world.pose_of('A') == Pose2D(0.0, 0.0, 1.5, '0')
    assert [site.world.places[name].kind for name in 'ABC'] == ['dock', 'waypoint', 'station']
    assert 'station press is at C' in site.notes


def test_lif_edges_between_levels_become_a_lift() -> None:
    world = load_site(LIF).world
    assert world.lifts['lift_D'].places == ('D', 'E')
    assert set(connected_places(world)) == set(world.places)


def test_lanes_follow_a_lif_trajectory() -> None:
    world = load_site(LIF).world
    bends = [place for name, place in world.places.items() if name.startswith('B_C_')]
    assert [math.hypot(at.x, at.y) for at in bends] == pytest.approx([4.0] * 3, abs=0.001)
    assert ('B', 'B_C_1') in world.one_way


def test_a_lif_vehicle_type_selects_edges() -> None:
    assert ('A', 'B') not in load_site(LIF).world.one_way
    world = load_site(LIF, vehicle_type='walker').world
    assert ('A', 'B') in world.one_way
    assert world.speed_limits == (SpeedLimit(speed=0.4, lanes=(('A', 'B'),)),)


def test_opentcs_units_are_converted_and_locations_give_kinds() -> None:
    world = load_site(PLANT_MODEL).world
    assert world.pose_of('P 1') == Pose2D(0.0, 0.0, math.pi / 2)
    assert world.pose_of('P3') == Pose2D(5.25, -6.0)
    assert [at.kind for at in world.places.values()] == ['dock', 'station', 'waypoint', 'parking']


def test_opentcs_velocities_give_directions_and_limits() -> None:
    site = load_site(PLANT_MODEL)
    assert site.world.one_way == (('P2', 'P3'), ('P3', 'P4'), ('P4', 'P 1'))
    assert SpeedLimit(speed=0.3, lanes=(('P2', 'P 1'),), directed=True) in site.world.speed_limits
    assert site.world.zones['Corner'].lanes == (('P2', 'P3'),)
    assert site.left_out == ('path 13: it is locked',)


def test_older_opentcs_schemas_are_read(tmp_path: Path) -> None:
    text = PLANT_MODEL.read_text()
    for axis in 'xyz':
        text = text.replace(f'position{axis.upper()}', f'{axis}Position')
    (tmp_path / 'old.xml').write_text(text)
    assert load_site(tmp_path / 'old.xml').world == load_site(PLANT_MODEL).world


def test_opentcs_points_at_one_position_are_merged(tmp_path: Path) -> None:
    path = edited(PLANT_MODEL, tmp_path, ('"0" positionY="-6000"', '"5250" positionY="-6000"'))
    site = load_site(path)
    assert site.world.one_way == (('P2', 'P4'), ('P4', 'P 1'))
    assert 'P3: merged into P4, at the same position' in site.left_out
