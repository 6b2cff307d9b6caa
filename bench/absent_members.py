# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The real time of `muster estop` while the computers of six members are off, against all on.

Two robots and a witness run in network namespaces. The other six computers run no process in
either case, so that both cases put the same load on this machine. The command names the robots:
`--all` would wait for absent robots until its timeout, because they might be moving.
"""

from __future__ import annotations

import json
import statistics
import sys
import tempfile
import time
from pathlib import Path

# The hosts are those of the network's tests.
sys.path.insert(0, str(Path(__file__).parents[1]))

from tests.network.hosts import CABLE, Host, reason_to_skip
from tests.network.test_lab import Lab, muster

ABSENT = tuple(f'10.83.0.{number}' for number in range(21, 27))


class _Team(Lab):
    def _write_files(self) -> Path:
        path = super()._write_files()
        more = ''.join(f'  - {{name: w{n}, address: {one}}}\n' for n, one in enumerate(ABSENT))
        path.write_text(path.read_text().replace('witnesses:\n', f'witnesses:\n{more}'))
        return path

    def is_whole(self) -> bool:
        return len(self.robots) == len(self.names)

    def estop_s(self, *words: str) -> float:
        began, desk = time.monotonic(), self.hosts['operator']
        with muster(desk, 'estop', 'r1', 'r2', *words, MUSTER_TEAM=str(self.team_file)) as command:
            if command.wait():
                raise RuntimeError('the robots did not answer')
        return time.monotonic() - began


def stop_with_absent_vs_all(repeats: int = 7) -> dict[str, float]:
    """The medians of alternating trials, and their ratio; empty without network namespaces."""
    if reason_to_skip():
        return {}
    times: dict[bool, list[float]] = {True: [], False: []}
    with (
        tempfile.TemporaryDirectory() as folder,
        _Team(Path(folder)) as team,
        Host('others', ABSENT[0], team.switch) as others,
    ):
        for address in ABSENT[1:]:
            others.run('ip', 'address', 'add', f'{address}/24', 'dev', CABLE)
        for are_on in (True, False) * repeats:
            others.set_radio(are_on, team.hosts.values())
            team.estop_s('--release')
            team.last(2.0)  # Announcements pile up meanwhile.
            times[are_on].append(team.estop_s())
    on_s, off_s = map(statistics.median, times.values())
    return {
        'stop_with_absent_vs_all': off_s / on_s,
        'stop_all_s': on_s,
        'stop_with_absent_s': off_s,
    }


if __name__ == '__main__':
    print(json.dumps(stop_with_absent_vs_all()))
