# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether operators of generated shifts are shown each cause once, truly and in time."""

from __future__ import annotations

import sys
from concurrent.futures import ProcessPoolExecutor

from harness import Report, exit_status, parser, publish
from parts.incidents.judge import JudgedShift, Verdict
from parts.incidents.stop import stop_loaded_vs_calm

from muster.selftest.shifts.generator import draw_shift

FIRST, SHIFTS, QUICK, SECONDS = 1_040_000, 100, 3, 60.0


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--first', type=int, default=FIRST, help='the first seed')
    options.add_argument('--shifts', type=int, help=f'by default {SHIFTS}')
    options.add_argument('--jobs', type=int, default=1, help='worker processes')
    options.add_argument('--no-stop', action='store_true', help='leave out the real team')
    given = options.parse_args()
    count = (QUICK if given.quick else SHIFTS) if given.shifts is None else given.shifts
    if count < 1 or given.jobs < 1 or given.first < 0:
        options.error('--shifts and --jobs must be at least 1, and --first at least 0')
    seeds = range(given.first, given.first + count)
    if given.jobs == 1:
        verdicts = list(map(play, seeds))
    else:
        with ProcessPoolExecutor(given.jobs) as pool:
            verdicts = list(pool.map(play, seeds))
    report = report_of(verdicts)
    if not given.no_stop:
        for name, seconds in stop_loaded_vs_calm(2 if given.quick else 5).items():
            report.figures[name] = seconds
            report.row(name, f'{seconds:.3f}')
    publish(report, given.json)
    return exit_status([f'seed {x.seed}: {x.violation}' for x in verdicts if x.violation])


def play(seed: int) -> Verdict:
    return JudgedShift(draw_shift(seed, None, SECONDS)).judge()


def report_of(verdicts: list[Verdict]) -> Report:
    report = Report('incidents', f'Incidents of {len(verdicts)} shifts', ('figure', 'value'))
    shown, causes = sum(x.incidents for x in verdicts), sum(x.causes for x in verdicts)
    delays = [seconds for one in verdicts for seconds in one.banner_s]
    report.figures = {
        'incidents': shown,
        'causes': causes,
        **({'incidents_per_cause': shown / causes} if causes else {}),
        'causes_missed': sum(len(one.missed) for one in verdicts),
        'false_incidents': sum(len(one.false) for one in verdicts),
        'stale_shown_as_current': sum(len(one.stale) for one in verdicts),
        'banners': len(delays),
        **({'seconds_to_banner': max(delays)} if delays else {}),
    }
    for name, value in report.figures.items():
        report.row(name, f'{value:.4g}')
    for one in verdicts:
        late = [f'{seconds:.1f} s' for seconds in one.banner_s if seconds > 2.0]
        findings = {'missed': one.missed, 'false': one.false, 'repeated': one.repeated}
        findings['stale'] = one.stale
        for what, texts in {**findings, 'late banner': late}.items():
            report.notes += (f'seed {one.seed}, {what}: {text}' for text in texts)
    return report


if __name__ == '__main__':
    sys.exit(main())
