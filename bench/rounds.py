# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long the rounds are that muster orders by itself, beside those of PyVRP."""

from __future__ import annotations

import json
import random
import statistics
import subprocess
import sys
import time
from itertools import pairwise, product
from pathlib import Path

import numpy as np
from harness import Peer, Report, parser, publish
from numpy.typing import NDArray

from muster.core.site.shortest_round import shortest_round
from muster.runtime.files.world_file import World

HERE = Path(__file__).parent
SITES = ('hall', 'aisles', 'one-way aisles')
AISLES, BAYS, SPACING_M = 12, 20, 3.0


def draw_costs(site: str, stops: int, seed: int) -> NDArray[np.float64]:
    """Return the distances between a start and the stops of a round."""
    grid = {(x, y): f'p{x}_{y}' for x, y in product(range(AISLES), range(BAYS))}
    along = [(grid[x, y], grid[x, y + 1])[:: (-1) ** x] for x, y in grid if y + 1 < BAYS]
    rows = range(BAYS) if site == 'hall' else (0, BAYS // 2, BAYS - 1)
    across = [(grid[x, y], grid[x + 1, y]) for x, y in product(range(AISLES - 1), rows)]
    world = World.model_validate(
        {
            'name': 'site',
            'bounds': (-3, -3, SPACING_M * AISLES, SPACING_M * BAYS),
            'places': {k: {'x': SPACING_M * x, 'y': SPACING_M * y} for (x, y), k in grid.items()},
            'lanes': along + across,
            'one_way': along if site == 'one-way aisles' else [],
        }
    )
    names = random.Random(seed).sample(sorted(world.places), stops + 1)
    return world.roadmap().matrix([world.pose_of(name) for name in names])


def own_length_m(costs: NDArray[np.float64]) -> float:
    search = shortest_round(costs)
    while True:
        try:
            next(search)
        except StopIteration as done:
            return float(sum(costs[a, b] for a, b in pairwise((0, *done.value))))


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--first', type=int, default=0, help='the first seed')
    options.add_argument('--stops', type=int, default=30)
    options.add_argument(
        '--python',
        type=Path,
        default=HERE.parent / 'build/bench/solvers/bin/python',
        help='an interpreter that has PyVRP',
    )
    given = options.parse_args()
    seeds = range(given.first, given.first + (1 if given.quick else 10))
    rounds = [draw_costs(site, given.stops, seed) for site in SITES for seed in seeds]
    began = time.process_time()
    lengths = list(map(own_length_m, rounds))
    report = Report('rounds', f'{len(rounds)} rounds of {given.stops} stops', ('figure', 'value'))
    report.figures['search_ms'] = 1000 * (time.process_time() - began) / len(rounds)
    if given.python.exists():
        command = [given.python, HERE / 'peers/pyvrp_round.py', '1']
        matrices = json.dumps([one.tolist() for one in rounds])
        peer = json.loads(subprocess.check_output(command, input=matrices, text=True))
        ratios = [own / best for own, best in zip(lengths, peer['lengths'], strict=True)]
        report.peer = Peer('pyvrp, with 1 s for each round', peer['version'])
        report.figures['length_vs_peer'] = statistics.mean(ratios)
        report.figures['worst_length_vs_peer'] = max(ratios)
    else:
        report.notes.append('PyVRP was not measured: `make bench` installs it.')
    for name, value in report.figures.items():
        report.row(name, f'{value:.4g}')
    publish(report, given.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
