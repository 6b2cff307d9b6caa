# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rows of `breadth.py` for a hall with lanes every 3 m, and a shelf in each square."""

from __future__ import annotations

import itertools
import json
import math
import random
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import networkx
import yaml
from parts.breadth.meter import START, Meter
from tests.core.floor.desk import Desk

from muster.core.types import TaskState
from muster.runtime.files.world_file import read_world
from muster.testing import VirtualTeam

Site = dict[str, Any]
ROUND_STOPS = 30


def measure_site(meter: Meter, size: int) -> None:
    site, folder = hall(size), meter.folder / f'site_{size}'
    folder.mkdir()
    team_file = folder / 'team.yaml'
    robots = [{'name': f'r{n}', 'start': [3 * n, 0, 0]} for n in range(3)]
    skills = {'go_to': {'stops': [1, ROUND_STOPS]}}
    team = {'team': 'hall', 'world': './world.yaml', 'robots': robots, 'skills': skills}
    team_file.write_text(json.dumps(team))
    _written(site, folder / 'world.yaml')
    _commands(meter, size, site, team_file)
    _work(meter, size, site, team_file)
    _recall(meter, size, folder / 'world.yaml')
    _routes(meter, size, _written({**site, 'name': 'unread'}, folder / 'unread.yaml'))


def hall(places: int) -> Site:
    side = round(math.sqrt(places))
    cells = list(itertools.product(range(side), repeat=2))
    pairs = [((i, j), to) for i, j in cells for to in ((i + 1, j), (i, j + 1)) if max(to) < side]
    return {
        'name': 'hall',
        'bounds': [-4, -2, 3 * side - 1, 3 * side - 1],
        'places': {f'p{i}_{j}': {'x': 3 * i, 'y': 3 * j} for i, j in cells},
        'lanes': [[f'p{i}_{j}' for i, j in ends] for ends in pairs],
        'boxes': [
            {'name': f'b{i}_{j}', 'center': [3 * i + 1.5, 3 * j + 1.5], 'size': [0.8, 0.8, 1.6]}
            for i, j in cells
            if max(i, j) < side - 1
        ],
    }


def _written(site: Site, file: Path) -> Path:
    file.write_text(yaml.dump(site, Dumper=yaml.CDumper, default_flow_style=None, sort_keys=False))
    return file


def _routes(meter: Meter, size: int, file: Path) -> None:
    with meter.timed('read a site, libyaml (peer)', size):
        site = yaml.load(file.read_text(), yaml.CSafeLoader)
    with meter.timed('read a site', size):
        world = read_world(file)
    first, *_, last = site['places']
    with meter.timed('graph and first route, networkx (peer)', size):
        graph = networkx.Graph((a, b, {'weight': 3.0}) for a, b in site['lanes'])
        networkx.dijkstra_path(graph, first, last)
    with meter.timed('graph and first route', size):
        world.roadmap().route(world.pose_of(first), world.pose_of(last))


def _commands(meter: Meter, size: int, site: Site, team_file: Path) -> None:
    shop, graph = team_file.with_name('shop'), team_file.with_name('graph.geojson')
    meter.command('muster init', 1, 'muster', 'init', shop, '--job', 'totes')
    for _ in range(min(meter.repeats, 3)):
        meter.command('muster check, new project', size, 'muster', 'check', shop / 'team.yaml')
        meter.command('muster check, that site', size, 'muster', 'check', team_file)
    graph.write_text(json.dumps({'type': 'FeatureCollection', 'features': [*_features(site)]}))
    imported = 'muster', 'import', graph, '-o', team_file.with_name('imported.yaml')
    meter.command('muster import, a route graph', size, *imported)
    moved = 'muster', 'site', 'move', '--team', team_file, '--origin', '5,-3,0.5'
    meter.command('muster site move', size, *moved)


def _features(site: Site) -> Iterator[dict[str, Any]]:
    """Those of a route graph of Nav2."""
    numbers = {name: number for number, name in enumerate(site['places'])}
    for name, at in site['places'].items():
        point = {'type': 'Point', 'coordinates': [at['x'], at['y']]}
        yield {'type': 'Feature', 'properties': {'id': numbers[name]}, 'geometry': point}
    ways = (way for ends in site['lanes'] for way in (ends, ends[::-1]))
    for number, (a, b) in enumerate(ways, len(numbers)):
        edge = {'id': number, 'startid': numbers[a], 'endid': numbers[b]}
        yield {'type': 'Feature', 'properties': edge, 'geometry': {'type': 'MultiLineString'}}


def _edits(site: Site) -> Iterator[tuple[str, Site]]:
    """Versions that each differ from the one before by one small edit."""
    lanes = [*site['lanes'], ['new', 'p0_3']]
    new = {**site, 'places': {**site['places'], 'new': {'x': -2.5, 'y': 9}}, 'lanes': lanes}
    yield 'add a place', new
    new = {**new, 'places': {**site['places'], 'new': {'x': -2.5, 'y': 10}}}
    yield 'move a place', new
    new = {**new, 'lanes': [*lanes, ['new', 'p0_4']]}
    yield 'add a lane', new
    box = {'name': 'pallet', 'center': [-2.5, 18], 'size': [1.2, 0.8, 1.0]}
    new = {**new, 'boxes': [*site['boxes'], box]}
    yield 'add a box', new
    area = {'kind': 'slow', 'speed': 0.2, 'polygon': [[14, 14], [16, 14], [16, 16]]}
    new = {**new, 'areas': {'spill': area}}
    yield 'add an area', new
    yield 'remove a place', {**new, 'places': site['places'], 'lanes': site['lanes']}


def _work(meter: Meter, size: int, site: Site, team_file: Path) -> None:
    with ExitStack() as stack:
        with meter.timed('start a team on that site', size):
            team = stack.enter_context(VirtualTeam(team_file, start=START))
        client, places = team.client, list(site['places'])
        with meter.timed('from the first order until a robot walks', size):
            client.submit('go_to', places[-1:], robot='r2')
            team.run_until(lambda: math.hypot(team.pose('r2').x - 6, team.pose('r2').y) > 0.3)
        with meter.timed('a virtual second on that site', size, 3):
            team.run(3)
        with meter.timed('close a lane', size):
            client.close_lane('p5_5', 'p5_6')
            team.run(1)
        for row, edited in _edits(site):
            file = _written(edited, team_file.with_name('edited.yaml'))
            with meter.timed(f'apply_site: {row}', size):
                client.apply_site(file)
                team.run(1)
        with meter.timed('roll the site back', size):
            client.roll_back_site()
            team.run(1)
        stops = random.Random(0).sample(places, ROUND_STOPS)
        with meter.timed(f'start a round of {ROUND_STOPS} stops in any order', size):
            task = client.submit('go_to', stops, any_order=True, robot='r1')
            team.run_until(lambda: client.task(task.id).state is TaskState.EXECUTING)


def _recall(meter: Meter, size: int, file: Path) -> None:
    desk = Desk(read_world(file))
    desk.report('other', 5.5)
    desk.ask(0, 4)
    with meter.timed('recall the floor on which a robot has fallen', size):
        desk.report('other', 5.5, is_fallen=True, radius_cm=150)
        desk.decide()
    if not desk.answer().is_recalled:
        meter.failures.append(f'no floor was recalled on the site of {size} places')
