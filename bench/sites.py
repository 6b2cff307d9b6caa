# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What large sites cost: loading a roadmap, deriving one, and awarding work on one.

Each figure's peer is the same code on a small site, in the same run.
"""

from __future__ import annotations

import json
import math
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from aims import Aim, Bound
from award_team import AwardTeam, TeamError, grid_world
from harness import Report, parser, publish
from sites_derive import measure_derivation

FOLDER = Path(__file__).resolve().parents[1] / 'build' / 'bench' / 'sites'
AIMS = {
    'load_large_s': Aim(Bound.AT_MOST, 3.0),
    'load_large_mb': Aim(Bound.AT_MOST, 300.0),
    'load_large_vs_tenth': Aim(Bound.AT_MOST, 15.0),
    'derive_from_walls_s': Aim(Bound.AT_MOST, 20.0),
    'derive_from_map_s': Aim(Bound.AT_MOST, 20.0),
    'award_latency_large_vs_25': Aim(Bound.AT_MOST, 3.0),
}
LOAD = """
import json, pathlib, sys, time
import scipy.sparse.csgraph
from muster.runtime.files.world_file import read_world
began = time.perf_counter()
roadmap = read_world(pathlib.Path(sys.argv[1])).roadmap()
first, *_, last = roadmap.places.values()
assert roadmap.route(first, last)
took_s = time.perf_counter() - began
peak = next(line for line in open('/proc/self/status') if line.startswith('VmHWM'))
print(json.dumps([took_s, int(peak.split()[1]) / 1024]))
"""


def side_for(places: int) -> int:
    return math.ceil(math.sqrt(places))


def load(folder: Path, places: int, repeats: int) -> tuple[float, float]:
    """Median seconds and peak MB of a new process that reads a world and finds one route."""
    path = folder / f'grid_{places}.yaml'
    path.write_text(grid_world(side_for(places)))
    command = (sys.executable, '-c', LOAD, str(path))
    runs = [json.loads(subprocess.check_output(command)) for _ in range(repeats)]
    return statistics.median(one[0] for one in runs), max(one[1] for one in runs)


def award_latency_ms(folder: Path, places: int, tasks: int, domain: int) -> float:
    """The median of five coordinator processes, with each task at another place."""
    folder = folder / f'team_{places}'
    folder.mkdir()
    taken = []
    with AwardTeam(folder, domain, side=side_for(places)) as team:
        team.settle()
        for number in range(tasks):
            request = f'one {number}'
            asked_at = team.submit([request], first=997 * number)
            team.until(lambda name=request: name in team.awarded_at, f'the award of {request}')
            taken.append(1000.0 * (team.awarded_at[request] - asked_at))
            team.spin(0.02)
    return statistics.median(taken)


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--domain', type=int, default=93, help='ROS domain to use, by default 93')
    options.add_argument(
        '--folder', type=Path, default=FOLDER, help='by default build/bench/sites'
    )
    chosen = options.parse_args()
    places, side_m, tasks, repeats = (400, 25, 5, 1) if chosen.quick else (20_000, 200, 100, 3)
    chosen.folder.mkdir(parents=True, exist_ok=True)
    folder = Path(tempfile.mkdtemp(dir=chosen.folder))
    (tenth_s, _), (large_s, large_mb) = (load(folder, n, repeats) for n in (places // 10, places))
    derived = measure_derivation(side_m)
    try:
        small_ms, large_ms = (
            award_latency_ms(folder, n, tasks, chosen.domain) for n in (25, places)
        )
    except TeamError as error:
        print(error, file=sys.stderr)
        return 1
    report = Report('sites', f'A site of {places:,} places', ('figure', 'value', 'aim', 'met'))
    report.figures = {
        'load_large_s': large_s,
        'load_large_mb': large_mb,
        'load_large_vs_tenth': large_s / tenth_s,
        'derive_from_walls_s': derived['from_walls_s'],
        'derive_from_map_s': derived['from_map_s'],
        'award_latency_25_ms': small_ms,
        'award_latency_large_ms': large_ms,
        'award_latency_large_vs_25': large_ms / small_ms,
    }
    for name, value in report.figures.items():
        aim = AIMS.get(name)
        verdict = '' if aim is None else 'yes' if aim.is_met_by(value) else 'NO'
        report.row(name, f'{value:.3g}', aim or '', verdict)
    report.notes.append(f'The derived floor is {side_m} m x {side_m} m, of halls with shelves.')
    publish(report, chosen.json)
    shutil.rmtree(folder)
    return 0


if __name__ == '__main__':
    sys.exit(main())
