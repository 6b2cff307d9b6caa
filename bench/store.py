# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Totes an hour in PyBullet, with G1s that have only their camera and their lidar.

It plays the scenario `store` among its two people and on the empty floor. All totes wait on the
conveyor from the start, the rack has room for them, and no robot is killed.
"""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import yaml
from harness import Report, exit_status, parser, publish

from muster.invariants.record import ALERT_RAISED, RUN_READY
from muster.runtime.files.share import find_config

TOTES, QUICK_TOTES = 9, 2
LIMIT_S = 80.0
"""[s] for each tote, after which a run has failed."""


def write_scenario(folder: Path, totes: int, has_people: bool) -> Path:
    world, team, scenario = (
        yaml.safe_load(find_config('store', kind).read_text(encoding='utf-8'))
        for kind in ('worlds', 'teams', 'scenarios')
    )
    names = [f'tote_{number + 1}' for number in range(totes)]
    schedule, report = scenario['requests'][:2]
    report['arguments']['loads'] = names
    for station in team['stations'].values():
        station['capacity'] = totes
    files = {
        'world': world | ({} if has_people else {'people': []}),
        'team': team | {'world': './world.yaml'},
        'scenario': scenario
        | {
            'title': f'{totes} totes wait on the conveyor',
            'team': './team.yaml',
            'time_limit_s': LIMIT_S * totes,
            'loads': [{'name': name, 'to': 'conveyor'} for name in names[1:]],
            'requests': [schedule, report],
            'faults': [],
        },
    }
    for name, content in files.items():
        (folder / f'{name}.yaml').write_text(yaml.safe_dump(content), encoding='utf-8')
    return folder / 'scenario.yaml'


def play(totes: int, has_people: bool, seed: int, runs: Path) -> tuple[dict[str, float], str]:
    """Return the figures of one run, and why it has failed, if so."""
    with tempfile.TemporaryDirectory() as folder:
        scenario = write_scenario(Path(folder), totes, has_people)
        command = [Path(sys.executable).with_name('muster'), 'demo', scenario, '--json']
        command += ['--seed', str(seed), '--runs', runs]
        finished = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if not finished.stdout:
        raise SystemExit('muster demo has not run')
    summary = json.loads(finished.stdout)
    lines = (Path(summary['folder']) / 'events.jsonl').read_text(encoding='utf-8').splitlines()
    kinds = [json.loads(one)['kind'] for one in lines]
    states = Counter(one['state'] for one in summary['tasks'])
    figures = {
        'totes_an_hour': 3600.0 * states['DONE'] / summary['lasted_s'],
        'totes': states['DONE'],
        'failed_tasks': states['FAILED'],
        'alerts': kinds[kinds.index(RUN_READY) :].count(ALERT_RAISED),
        'falls': sum(one['falls'] for one in summary['cameras']),
    }
    if has_people:
        figures['nearest_m'] = min(one['nearest_person_m'] for one in summary['cameras'])
    is_complete = summary['passed'] and states['DONE'] == totes
    return figures, '' if is_complete else f'see {summary["folder"]}'


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--seed', type=int, default=0)
    options.add_argument('--runs', type=Path, default=Path('build/bench/store'), help='folder')
    chosen = options.parse_args()
    totes = QUICK_TOTES if chosen.quick else TOTES
    report = Report('store', f'{totes} totes, in simulated time', ('figure', 'people', 'empty'))
    (among, failure), (empty, other) = (
        play(totes, has_people, chosen.seed, chosen.runs) for has_people in (True, False)
    )
    for name, value in among.items():
        report.row(name, f'{value:.3g}', f'{empty[name]:.3g}' if name in empty else '')
    report.figures = among | {f'{name}_empty': value for name, value in empty.items()}
    publish(report, chosen.json)
    return exit_status([one for one in (failure, other) if one])


if __name__ == '__main__':
    sys.exit(main())
