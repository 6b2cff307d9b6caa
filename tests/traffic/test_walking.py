# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Real coordinators and the real walking skill on tight floors, in virtual time."""

import importlib
from functools import partial
from pathlib import Path

import pytest

from .floors import closet, two_rooms

pytestmark = pytest.mark.slow


@pytest.fixture
def team_on(monkeypatch):
    """The benchmark's team, with short searches."""
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / 'bench')
    return partial(importlib.import_module('traffic_run').TrafficRun, search_steps=20)


@pytest.mark.sweep
@pytest.mark.parametrize('floor', [closet(), two_rooms()])
def test_four_robots_that_share_a_doorway_keep_working(team_on, floor):
    placed = [[x, y, 0] for x in (1, 2.5) for y in (1.5, 4.5)]
    result = team_on(floor, placed, (['east'], ['west']), seed=0).play(100)
    assert result.done >= 4
    assert result.longest_standstill_s <= 60
    assert (result.contacts, result.failures.total()) == (0, 0)


@pytest.mark.sweep('long runs')
def test_zones_in_a_row_keep_admitting_one_robot_each_without_a_jam(team_on):
    from traffic_floor import starts, warehouse

    floor = warehouse(2, has_zones=True)
    stops = [[x for x in floor['places'] if x.startswith(kind)] for kind in ('pick', 'station')]
    run = team_on(floor, starts(floor['bounds'][3], 7), stops, seed=0)
    zones = run.world.one_at_a_time()
    for second in range(1, 151):
        result = run.play(second)
        inside = list(filter(None, (zones.at(body.pose) for body in run.bodies)))
        assert len(inside) == len(set(inside))
    assert result.done >= 7
    assert (result.contacts, result.failures.total()) == (0, 0)
