# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How fast, and for how many bytes, five real robots award work.

Figures: docs/reference/benchmarks.md. How each is measured: `README.md` in this folder.
"""

from __future__ import annotations

import shutil
import statistics
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TypeVar

from aims import Aim, Bound
from award_team import AwardTeam, TeamError
from campaign_speed import ROOT, median_ratio, prepared_source
from harness import Peer, Report, parser, percentile, publish

LATENCIES = 200
"""Tasks asked for one after the other."""
BURST = 500
BATCH = 50
BATCHES = 6
IDLE_S = 3.0
RELEASE = '866afaf9'
FOLDER = ROOT / 'build' / 'bench' / 'awards'
AIMS = {
    'award_latency_ms_p50': Aim(Bound.AT_MOST, 20.0),
    'award_latency_ms_p99': Aim(Bound.AT_MOST, 60.0),
    'tasks_per_second_ros': Aim(Bound.AT_LEAST, 200.0),
    'tasks_per_second_after_start': Aim(Bound.AT_LEAST, 200.0),
    'bytes_per_task': Aim(Bound.AT_MOST, 600.0),
}
Measured = TypeVar('Measured')


@dataclass(frozen=True)
class Awards:
    """What a team of five came to."""

    latencies_ms: tuple[float, ...]
    """From asking for a task to hearing of its award, one at a time."""
    processor_ms: float
    """That each of these takes of all robots' processors, beside what they take when idle."""
    tasks_per_second: float
    """Awards of a burst, from its first request to its last award."""
    tasks_per_second_after_start: float
    """Likewise for a team that has just started, whose robots may not have all their kernels."""
    bytes_per_task: float
    """All that robots said to each other about batches, beside what they say when idle."""

    @property
    def figures(self) -> dict[str, float]:
        return {
            'award_latency_ms_p50': percentile(self.latencies_ms, 50),
            'award_latency_ms_p99': percentile(self.latencies_ms, 99),
            'tasks_per_second_ros': self.tasks_per_second,
            'tasks_per_second_after_start': self.tasks_per_second_after_start,
            'bytes_per_task': self.bytes_per_task,
            'processor_ms_per_award': self.processor_ms,
        }


def measure(
    folder: Path,
    domain: int,
    sources: Sequence[Path],
    tell: Callable[[str], None],
    share: float = 1.0,
) -> list[Awards]:
    """Measure each source with `share` of the tasks.

    Every measurement has a new team. The sources take turns, so that a change of the machine's
    speed affects all of them.
    """

    def in_turns(work: Callable[[AwardTeam], Measured], is_settled: bool = True) -> list[Measured]:
        found = []
        for source in sources:
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir(parents=True)
            with AwardTeam(folder, domain, source=source) as team:
                if is_settled:
                    team.settle()
                else:
                    team.calm_down()
                found.append(work(team))
        return found

    def listed(values: Iterable[float]) -> str:
        return ' against '.join(f'{value:.1f}' for value in values)

    singles = in_turns(partial(_latencies, count=round(LATENCIES * share)))
    tell(f'  processor time: {listed(used for _, used in singles)} ms an award')
    burst = partial(_rate, count=round(BURST * share))
    rates = in_turns(burst)
    tell(f'  burst: {listed(rates)} tasks a second')
    early_rates = in_turns(burst, is_settled=False)
    tell(f'  burst after the start: {listed(early_rates)} tasks a second')
    sizes = in_turns(_bytes)
    tell(f'  {listed(sizes)} bytes a task')
    return [
        Awards(tuple(latencies), used, *others)
        for (latencies, used), *others in zip(singles, rates, early_rates, sizes, strict=True)
    ]


def _latencies(team: AwardTeam, count: int) -> tuple[list[float], float]:
    before, began = team.processor_s(), time.monotonic()
    team.spin(IDLE_S)
    idle = (team.processor_s() - before) / (time.monotonic() - began)
    before, began = team.processor_s(), time.monotonic()
    taken = []
    for number in range(count):
        request_id = f'one {number}'
        asked_at = team.submit([request_id])
        team.until(lambda name=request_id: name in team.awarded_at, f'the award of {request_id}')
        taken.append(1000.0 * (team.awarded_at[request_id] - asked_at))
        team.spin(0.02)
    used = team.processor_s() - before - idle * (time.monotonic() - began)
    return taken, 1000.0 * used / count


def _rate(team: AwardTeam, count: int) -> float:
    names = [f'burst {number}' for number in range(count)]
    asked_at = team.submit(names)
    team.until(lambda: len(team.awarded_at) == count, f'all {count} awards of a burst')
    return count / (max(team.awarded_at.values()) - asked_at)


def _bytes(team: AwardTeam) -> float:
    team.count_bytes()
    team.spin(1.0)
    before = team.bytes_heard
    team.spin(IDLE_S)
    idle_rate = (team.bytes_heard - before) / IDLE_S
    before, began = team.bytes_heard, time.monotonic()
    for batch in range(BATCHES):
        names = [f'batch {batch} {number}' for number in range(BATCH)]
        team.submit(names)
        wanted = BATCH * (batch + 1)
        team.until(lambda wanted=wanted: len(team.awarded_at) >= wanted, 'the awards of a batch')
        team.spin(0.3)
    seconds = time.monotonic() - began
    return (team.bytes_heard - before - idle_rate * seconds) / (BATCH * BATCHES)


def report(runs: Sequence[Awards], peer_runs: Sequence[Awards], against: str) -> Report:
    """The table, with the aims. Figures are medians over the runs."""
    made = Report(
        'awards',
        'Awards by five robots on real DDS, every write synced',
        ('figure', 'value', against or 'peer', 'ratio', 'aim', 'met'),
        Peer('muster', against) if against else None,
    )
    for name in runs[0].figures:
        own, peers = ([one.figures[name] for one in some] for some in (runs, peer_runs))
        value = made.figures[name] = statistics.median(own)
        compared = ('', '')
        if peers:
            ratio = made.figures[f'{name}_vs_release'] = median_ratio(own, peers)
            compared = (_span(peers), f'{ratio:.2f}')
        aim = AIMS.get(name)
        judged = (str(aim), 'yes' if aim.is_met_by(value) else 'NO') if aim else ('', '')
        made.row(name, _span(own), *compared, *judged)
    made.notes += [
        'Latency: from publishing a request to hearing of its award, one task at a time.',
        'Processor: of all robots, for each of these, beside what they take when idle.',
        f'Tasks a second: a burst of {BURST}, from its first request to its last award.',
        'After start: the burst comes as soon as no robot is busy starting.',
        'Schedules hold them all, and nothing is begun.',
        f'Bytes: envelopes between robots for batches of {BATCH}, beside what is said when idle.',
        'All robots and the operator share this machine: its processors are the limit.',
    ]
    made.more['award_latency_ms'] = [round(ms, 2) for ms in sorted(runs[-1].latencies_ms)]
    return made


def _span(values: Sequence[float]) -> str:
    ends = (f'{one:.0f}' if one >= 100 else f'{one:.1f}' for one in (min(values), max(values)))
    return ' to '.join(dict.fromkeys(ends))


def main() -> int:
    options = parser(__doc__.split('\n\n')[0].replace('\n', ' '))
    options.add_argument('--domain', type=int, default=93, help='ROS domain to use, by default 93')
    options.add_argument(
        '--folder', type=Path, default=FOLDER, help='for the logs, by default build/bench/awards'
    )
    options.add_argument(
        '--against',
        default=RELEASE,
        help=f'the commit or checkout to compare with, by default {RELEASE}; empty for none',
    )
    options.add_argument('--runs', type=int, default=1, help='of each version, by default 1')
    chosen = options.parse_args()
    if chosen.runs < 1:
        options.error(f'--runs is {chosen.runs}, but must be at least 1')

    def tell(line: str) -> None:
        print(line, file=sys.stderr, flush=True)

    sources = [prepared_source(version) for version in (str(ROOT), chosen.against) if version]
    share = 0.2 if chosen.quick else 1.0
    try:
        runs = [
            measure(chosen.folder, chosen.domain, sources, tell, share) for _ in range(chosen.runs)
        ]
    except TeamError as error:
        tell(str(error))
        return 1
    own, peers = [run[0] for run in runs], [one for run in runs for one in run[1:]]
    publish(report(own, peers, chosen.against), chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
