# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A floor graph that reuses an earlier version's layout equals one that is built from nothing."""

import copy
import itertools
import json
import random
from functools import partial

import numpy as np
import pytest

from muster.core.floor.config import FloorConfig
from muster.core.floor.graph import FloorGraph
from muster.runtime import site_traffic
from muster.runtime.files import yaml_file
from muster.runtime.files.floor import Floor, floor_of
from muster.runtime.files.world_file import World, read_world


def hall(seed: int, columns: int = 22, rows: int = 2) -> dict:
    """Odd seeds give an irregular hall. In a regular one, many distances are equal."""
    rng, cells = random.Random(seed), list(itertools.product(range(columns), range(rows)))
    off = partial(rng.uniform, -0.5 * (seed % 2), 0.5 * (seed % 2))
    return {
        'name': 'hall',
        'bounds': [-4, -4, 3 * columns + 1, 3 * rows + 1],
        'places': {f'p{i}_{j}': {'x': 3 * i + off(), 'y': 3 * j + off()} for i, j in cells},
        'lanes': [
            [f'p{i}_{j}', f'p{a}_{b}']
            for i, j in cells
            for a, b in ((i + 1, j), (i, j + 1))
            if (a, b) in cells and off() < 0.3
        ],
        'boxes': [box(3 * i + 1.5, 3 * j + 1.5, off()) for i, j in cells if rng.random() < 0.6],
    }


def box(x: float, y: float, yaw: float) -> dict:
    return {'name': 'shelf', 'center': [x, y], 'size': [0.8, 0.6, 1.6], 'yaw': yaw}


def edited(site: dict, kind: str, rng: random.Random) -> dict:
    site = copy.deepcopy(site)
    places, name = site['places'], rng.choice(sorted(site['places']))
    x, y = (places[name][axis] + rng.uniform(-2, 2) for axis in 'xy')
    other = f'{rng.choice("apz")}{rng.random()}'
    if kind == 'new place':
        places[other] = {'x': x, 'y': y}
        site['lanes'].append([other, name])
    elif kind == 'moved place':
        places[name] = {'x': x, 'y': y}
    elif kind == 'removed place':
        del places[name]
        site['lanes'] = [ends for ends in site['lanes'] if name not in ends]
    elif kind == 'renamed place':
        places[other] = places.pop(name)
        site['lanes'] = [[other if end == name else end for end in x] for x in site['lanes']]
    elif kind == 'new lane':
        nearest = sorted(places, key=lambda one: abs(places[one]['x'] - x))
        site['lanes'].append([name, rng.choice(nearest[:12])])
    elif kind == 'removed lane':
        site['lanes'].remove(rng.choice(site['lanes']))
    elif kind == 'new box':
        site['boxes'].append(box(x, y, rng.random()))
    elif kind == 'removed box':
        site['boxes'].remove(rng.choice(site['boxes']))
    elif kind == 'new area':
        site['areas'] = {
            other: {'kind': 'slow', 'polygon': [[x, y], [x + 2, y], [x, y + 2]], 'speed': 0.2}
        }
    elif kind == 'other bounds':
        site['bounds'][1] += rng.uniform(0.5, 1.0)
    else:
        assert kind == 'other access'
        site['access_m'] = rng.uniform(1.0, 3.0)
    return site


KINDS = (
    *('new place', 'moved place', 'removed place', 'renamed place', 'new lane', 'removed lane'),
    *('new box', 'removed box', 'new area', 'other bounds', 'other access'),
)


def graph_of(site: dict) -> FloorGraph:
    return site_traffic.floor_graph_of(World.model_validate(site), FloorConfig())


def from_nothing(site: dict) -> FloorGraph:
    world = World.model_validate(site)
    parts = world.roadmap(), lambda points, level: floor_of(world, level).clearance(points)
    return FloorGraph(*parts, world.one_at_a_time(), FloorConfig())


def contents(graph: FloorGraph) -> list[np.ndarray]:
    return [*graph.network, *graph._moves, graph.is_lane_arc, graph.rest_s]


def assert_follows(site: dict, kinds, rng: random.Random) -> None:
    graph_of(site)
    for kind in kinds:
        site = edited(site, kind, rng)
        for got, fresh in zip(contents(graph_of(site)), contents(from_nothing(site)), strict=True):
            np.testing.assert_array_equal(got, fresh, kind)


@pytest.mark.parametrize('kind', KINDS)
def test_an_edit_gives_the_floor_of_a_full_rebuild(kind):
    seed = KINDS.index(kind)
    assert_follows(hall(seed), [kind], random.Random(seed))


@pytest.mark.slow
def test_a_series_of_edits_gives_the_floor_of_a_full_rebuild(sweep):
    for seed in sweep(range(8), soak=range(200)):
        rng = random.Random(seed)
        assert_follows(hall(seed, rows=5), rng.choices(KINDS[:8], k=4), rng)


@pytest.mark.parametrize('kind', ['new place', 'moved place', 'new lane', 'new box', 'new area'])
def test_an_edit_measures_little_of_the_floor_again(kind, monkeypatch):
    site, counts, measure = hall(0, columns=48, rows=2), [], Floor.clearance
    graph_of(site)
    monkeypatch.setattr(Floor, 'clearance', lambda x, at: counts.append(len(at)) or measure(x, at))
    graph_of(site := edited(site, kind, random.Random(1)))
    of_edit = sum(counts)
    from_nothing(site)
    assert 0 < of_edit < (sum(counts) - of_edit) / 3


def test_a_large_file_is_parsed_once_for_each_text(tmp_path, monkeypatch):
    file, site = tmp_path / 'world.yaml', hall(1, rows=9)
    file.write_text(json.dumps(site))
    first = read_world(file)
    file.write_text(json.dumps(edited(site, 'new place', random.Random(0))))
    assert len(read_world(file).places) == len(first.places) + 1
    file.write_text(json.dumps(site))
    monkeypatch.delattr(yaml_file, 'parse_yaml')
    assert (again := read_world(file)) == first and again is not first
