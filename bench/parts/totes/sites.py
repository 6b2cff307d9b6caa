# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The projects of `totes.py`: what `muster init --job` writes, on one of several sites."""

from __future__ import annotations

import cmath
import itertools
import random
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

JOBS = {'totes': 'totes', 'kits': 'kitting', 'machines': 'machine'}
"""Each job, and its name in `muster init`."""
STOCK_STARTS = (-2 - 3j, -3j, 2 - 3j, -4 - 3j, 4 - 3j, -3 - 4.2j, -1 - 4.2j, 1 - 4.2j)
STOCK_ROLES = {
    'totes': (['conveyor'], [], ['slot_1', 'slot_2', 'slot_3']),
    'kits': (['bolts', 'gears'], ['table'], ['line']),
    'machines': (['blank_1', 'blank_2'], ['press'], ['tray_1', 'tray_2']),
}
GRID_M, SPUR_M = 3.0, 2.0
Spur = tuple[complex, complex]
"""A junction at the edge of the lanes, and the direction in which its station lies."""


@dataclass(frozen=True)
class Project:
    """A team file, and what its stations are for."""

    job: str
    file: Path
    robots: int
    places: dict[str, complex]
    sources: list[str]
    middles: list[str]
    """The machines, or the tables on which kits are packed."""
    sinks: list[str]
    groups: dict[str, str]
    """The group of each station that has one."""

    def bins_for(self, table: str) -> list[str]:
        """Return the two sources from which a table's kits are packed."""
        return sorted(self.sources, key=lambda x: abs(self.places[x] - self.places[table]))[:2]


def write_project(folder: Path, job: str, site: str, robots: int) -> Project:
    """Make a new project. `site` is `stock`, `hall`, or the seed of a drawn hall."""
    program = Path(sys.executable).with_name('muster')
    subprocess.run([program, 'init', folder, '--job', JOBS[job]], check=True, capture_output=True)
    files = folder / 'team.yaml', folder / 'world.yaml'
    team, world = (yaml.safe_load(one.read_text()) for one in files)
    del world['parcels']
    if site == 'stock':
        roles, starts = STOCK_ROLES[job], list(STOCK_STARTS)
    else:
        junctions, spurs = _hall(job) if site == 'hall' else _drawn(job, site, robots)
        roles = _lay_out(world, junctions, spurs)
        team['stations'] = _stations(job, *roles)
        inner = sorted(junctions, key=lambda at: (at.real not in (-6, -3, 0, 3), at.real, at.imag))
        starts = inner if site == 'hall' else random.Random(site).sample(junctions, robots)
    team['robots'] = [
        {**team['robots'][0], 'name': f'robot_{n + 1}', 'start': [at.real, at.imag, 1.57]}
        for n, at in enumerate(starts[:robots])
    ]
    for file, content in zip(files, (team, world), strict=True):
        file.write_text(yaml.safe_dump(content, sort_keys=False))
    places = {name: complex(at['x'], at['y']) for name, at in world['places'].items()}
    groups = {name: one['group'] for name, one in team['stations'].items() if 'group' in one}
    return Project(job, files[0], len(team['robots']), places, *roles, groups)


def _grid(columns: int, rows: int) -> list[complex]:
    cells = itertools.product(range(columns), range(rows))
    return [GRID_M * complex(i - (columns - 1) / 2, j - (rows - 1) / 2) for i, j in cells]


def _hall(job: str) -> tuple[list[complex], Sequence[Sequence[Spur]]]:
    """Four sources in the west. Twelve more stations are listed from the far end."""
    ys = -4.5, -1.5, 1.5, 4.5
    east = [(complex(9, y), 1 + 0j) for y in ys]
    sides = [(complex(x, 4.5 * side), 1j * side) for side in (1, -1) for x in (-3, 0, 3, 6)]
    middles = [] if job == 'totes' else sides[::2]
    sinks = [one for one in (*east, *sides) if one not in middles]
    return _grid(7, 4), ([(complex(-9, y), -1 + 0j) for y in ys], middles, sinks)


def _drawn(job: str, seed: str, robots: int) -> tuple[list[complex], Sequence[Sequence[Spur]]]:
    """A hall that suits the team's size, with its stations anywhere along the walls."""
    rng, least = random.Random(f'{seed}/{robots}'), 3 + robots // 6
    junctions = _grid(least + rng.randint(1, 3), least + rng.randint(0, 1))
    spurs = [
        (at, side)
        for at in junctions
        for side in (1 + 0j, 1j, -1 + 0j, -1j)
        if at + GRID_M * side not in junctions
    ]
    rng.shuffle(spurs)
    count = 1 + robots // 3
    sources, middles = max(2, count), 0 if job == 'totes' else count
    ends = itertools.accumulate((0, sources, middles, count + rng.randint(2, 2 + count)))
    return junctions, [spurs[first:last] for first, last in itertools.pairwise(ends)]


def _lay_out(
    world: dict[str, Any], junctions: Sequence[complex], spurs: Sequence[Sequence[Spur]]
) -> tuple[list[str], list[str], list[str]]:
    """Replace a world's floor, and return the names of its sources, middles and sinks."""
    names = {at: f'p{n}' for n, at in enumerate(junctions)}
    places: dict[str, Any] = {name: {'x': at.real, 'y': at.imag} for at, name in names.items()}
    pairs = itertools.combinations(junctions, 2)
    lanes = [[names[a], names[b]] for a, b in pairs if abs(a - b) == GRID_M]
    roles: tuple[list[str], list[str], list[str]] = [], [], []
    for role, listed, some in zip(('source', 'middle', 'sink'), roles, spurs, strict=True):
        for number, (junction, side) in enumerate(some):
            at, yaw, name = junction + SPUR_M * side, cmath.phase(side), f'{role}_{number}'
            places[name] = {'x': at.real, 'y': at.imag, 'yaw': round(yaw, 2), 'kind': 'station'}
            lanes.append([name, names[junction]])
            listed.append(name)
    x, y = junctions[-1].real + 3.5, junctions[-1].imag + 3.5
    world |= {'bounds': [-x, -y, x, y], 'places': places, 'lanes': lanes}
    return roles


def _stations(
    job: str, sources: Sequence[str], middles: Sequence[str], sinks: Sequence[str]
) -> dict[str, Any]:
    """As in the job's own project: the bins of kits never run dry, so they are no stations."""
    source = {'totes': {'reported': True}, 'machines': {'group': 'blanks', 'count': 1}}.get(job)
    middle = {'count': 1} if job == 'kits' else {'group': 'presses', 'reported': True}
    stations = {name: dict(source) for name in sources} if source else {}
    stations |= {name: dict(middle) for name in middles}
    return stations | {name: {'group': 'rack'} for name in sinks}
