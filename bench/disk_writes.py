# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a working robot writes to its disk, beside release 0.4.0.

Three real robots of `muster up` inspect shelves. Linux charges a process for each piece of the
page cache that it changes, though a file system may send less of that piece to the device. With
`--folder` on a device that nothing else writes to, that device's own count is reported too.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import psutil
from campaign_speed import ROOT, environment_for, prepared_source
from harness import Report, parser, publish

RELEASE = '6bd86fe2'
ROBOTS = 3
SETTLE_S = 12.0
"""[s] in which the robots get their work, and archive that."""
SHELVES = [f'shelf_{row}_{side}' for side in ('north', 'south') for row in 'adbc']
MUSTER = 'import sys; from muster.cli.main import main; sys.exit(main())'
SUBMIT = """
import sys
from muster.client import Client
with Client() as client:
    for place in sys.argv[1:]:
        client.submit('inspect', [place])
        client.submit('go_to', ['station_1' if 'south' in place else 'station_2', place])
"""


def versus_release(
    release: Path, seconds: float = 30.0, folder: Path | None = None
) -> dict[str, float]:
    """Run this checkout and then the release's; return the rates of one robot and their ratio."""
    own, old = (rates(source, seconds, folder) for source in (ROOT, release))
    figures = {}
    for name in own:
        figures[f'{name}_vs_release'] = own[name] / old[name]
        figures[f'{name}_kb_s'], figures[f'{name}_kb_s_of_release'] = own[name], old[name]
    return figures


def rates(source: Path, seconds: float, folder: Path | None = None) -> dict[str, float]:
    """Return what the mean robot of a checkout writes [kB/s], by each count."""
    with tempfile.TemporaryDirectory(dir=folder) as runs, tempfile.TemporaryDirectory() as home:
        environment = environment_for(source) | {'XDG_RUNTIME_DIR': home, 'XDG_CONFIG_HOME': home}
        command = [sys.executable, '-c', MUSTER, 'up', 'trio', '--runs', runs, '--json']
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE) as team:
            try:
                if team.stdout is None or not (ready := team.stdout.readline()):
                    raise SystemExit(f'the team of {source} did not start: see the error above')
                events = Path(json.loads(ready)['folder'], 'events.jsonl')
                places = SHELVES * (1 + int(seconds / 40))
                submit = [sys.executable, '-c', SUBMIT, *places]
                subprocess.run(submit, env=environment, check=True)
                time.sleep(SETTLE_S)
                robots = _robots(events)
                before, done = _written(robots, folder), len(_records(events, 'task_done'))
                time.sleep(seconds)
                after = _written(robots, folder)
                if len(_records(events, 'task_done')) == done:
                    raise SystemExit(f'the team of {source} ended no task: measure for longer')
            finally:
                team.terminate()
    if after['disk_writes'] == before['disk_writes']:
        raise SystemExit(f'{runs} is on no disk: set TMPDIR to a folder that is')
    return {name: (after[name] - before[name]) / ROBOTS / seconds / 1000 for name in after}


def _records(events: Path, kind: str) -> list[str]:
    return [line for line in events.read_text().splitlines() if f'"{kind}"' in line]


def _robots(events: Path) -> list[psutil.Process]:
    started = map(json.loads, _records(events, 'process_started'))
    return [psutil.Process(one['data']['pid']) for one in started if one['subject'] != 'simulator']


def _written(robots: list[psutil.Process], folder: Path | None) -> dict[str, int]:
    counts = {'disk_writes': sum(one.io_counters().write_bytes for one in robots)}
    if folder is not None:
        subprocess.run(['sync', '--file-system', folder], check=True)
        device = folder.stat().st_dev
        stat = Path(f'/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat').read_text()
        counts['device_writes'] = 512 * int(stat.split()[6])
    return counts


def main() -> None:
    options = parser(__doc__)
    options.add_argument('--against', default=RELEASE, help='a commit or a checkout')
    options.add_argument('--folder', type=Path, help='on a device that nothing else writes to')
    given = options.parse_args()
    report = Report('disk_writes', 'Writes of a working robot', ('figure', 'value'))
    seconds = 30.0 if given.quick else 120.0
    report.figures = versus_release(prepared_source(given.against), seconds, given.folder)
    for name, value in report.figures.items():
        report.row(name, f'{value:.2f}')
    publish(report, given.json)


if __name__ == '__main__':
    main()
