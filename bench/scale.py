# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What grows with a team, and what does not: talk, the time to give out very much work, and the
time until a crash is noticed.

Figures, and how each is measured: `README.md` in this folder.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from dataclasses import replace

from aims import Aim, Bound
from harness import Report, parser, publish
from parts.scale.trials import FULL, QUICK, TRIALS, Effort, Figure

AIMS = {
    'msgs_per_robot_s': Aim(Bound.AT_MOST, 20.0),
    'bytes_per_robot_s': Aim(Bound.AT_MOST, 10_000.0),
    'msgs_growth': Aim(Bound.AT_MOST, 1.2),
    'bytes_growth': Aim(Bound.AT_MOST, 1.2),
    'virtual_s_to_allocate': Aim(Bound.AT_MOST, 10.0),
    'wall_s_for_it': Aim(Bound.AT_MOST, 120.0),
    'detect_s_p50': Aim(Bound.AT_MOST, 1.5),
    'detect_s_p99': Aim(Bound.AT_MOST, 3.0),
    'false_alarms': Aim(Bound.AT_MOST, 0.0),
}


def measure(effort: Effort, only: list[str]) -> Iterator[Figure]:
    """All figures, each told on standard error as soon as it is known."""
    for name in only:
        for figure in TRIALS[name](effort, tell):
            tell(f'  {figure.label}: {figure.value:,.4g}')
            yield figure


def tell(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


def arguments() -> argparse.Namespace:
    options = parser(__doc__.split('\n\n')[0].replace('\n', ' '))
    options.add_argument(
        '--only',
        nargs='+',
        choices=TRIALS,
        default=list(TRIALS),
        help='measure these: %(choices)s',
    )
    options.add_argument(
        '--sizes', nargs='+', type=int, metavar='ROBOTS', help='teams whose talk is measured'
    )
    options.add_argument(
        '--work', nargs=2, type=int, metavar=('ROBOTS', 'TASKS'), help='what is given out to whom'
    )
    options.add_argument('--crash', type=int, metavar='ROBOTS', help='team in which robots crash')
    options.add_argument(
        '--loss',
        nargs=2,
        type=int,
        metavar=('ROBOTS', 'SECONDS'),
        help='team on a network that loses a tenth of everything, and for how long',
    )
    chosen = options.parse_args()
    for name in ('sizes', 'work', 'crash', 'loss'):
        given = getattr(chosen, name)
        numbers = given if isinstance(given, list) else [given]
        robots = numbers if name == 'sizes' else numbers[:1]
        if given is not None and (min(robots) < 8 or min(numbers) < 1):
            options.error(f'--{name}: {given}, but a team of several squads has 8 robots or more')
    return chosen


def main() -> int:
    options = arguments()
    given = {
        name: getattr(options, name)
        for name in ('sizes', 'work', 'crash', 'loss')
        if getattr(options, name) is not None
    }
    effort = replace(QUICK if options.quick else FULL, **given)
    report = Report(
        'scale',
        'Teams of several squads, in virtual time, profile wifi',
        ('figure', 'value', 'aim', 'met', 'how'),
    )
    try:
        for figure in measure(effort, options.only):
            aim = AIMS.get(figure.name)
            met = '' if aim is None else 'yes' if aim.is_met_by(figure.value) else 'NO'
            report.figures[figure.label] = figure.value
            report.row(figure.label, f'{figure.value:,.4g}', aim or '', met, figure.how)
    except KeyboardInterrupt:
        tell('interrupted')
        return 130
    publish(report, options.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
