# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The processor time of each feature through each interface, on a small and a large input.

Teams run in virtual time, so a row that calls one includes its three robots and their checkers.
Rows that begin with `muster` or `python` are new processes. The peers are bare Python, rclpy,
urllib, libyaml and networkx, each in the row beside muster's.
"""

from __future__ import annotations

import gc
import os
import platform
import shutil
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).parents[1]))

from harness import Peer, Report, exit_status, parser, publish
from parts.breadth.meter import Meter
from parts.breadth.orders import measure_orders
from parts.breadth.site import measure_site
from parts.breadth.start import measure_start
from parts.breadth.views import measure_feed, measure_history, measure_page

from muster.core.warm_up import warm


class Part(NamedTuple):
    """Some rows, and the sizes of their input."""

    measure: Callable[[Meter, int], None]
    quick: tuple[int, ...]
    full: tuple[int, ...]


class Ratio(NamedTuple):
    """One row over another of the same size."""

    row: str
    over: str
    size: int
    aim: float | None = None


PARTS = {
    'start': Part(measure_start, (1,), (1,)),
    'orders': Part(measure_orders, (100, 1000), (100, 10_000)),
    'site': Part(measure_site, (100, 1000), (100, 1000, 5000)),
    'history': Part(measure_history, (200, 1000), (200, 2000)),
    'feed': Part(measure_feed, (100, 1000), (100, 10_000)),
    'page': Part(measure_page, (100, 1000), (100, 50_000)),
}
RATIOS = {
    'estop_url_vs_version': Ratio('muster estop --all --url', 'muster --version', 100, 2.5),
    'tasks_url_vs_version': Ratio('muster tasks --url', 'muster --version', 100, 2.5),
    'new_place_vs_start': Ratio('apply_site: add a place', 'start a team on that site', 1000, 0.1),
    'check_vs_new_project': Ratio('muster check, that site', 'muster check, new project', 1000, 2),
    'tasks_url_vs_urllib': Ratio('muster tasks --url', '100 tasks by urllib (peer)', 100),
    'read_site_vs_libyaml': Ratio('read a site', 'read a site, libyaml (peer)', 1000),
}
LEAST_S = 0.01
"""[s] below which a time is too noisy for its growth to mean anything."""


def report_of(meter: Meter) -> Report:
    columns = 'processor seconds', 'small', 's', 'large', 's', 'growth'
    peer = Peer('Python, and the libraries in the rows marked as peers', platform.python_version())
    report = Report('breadth', 'Each feature through each interface', columns, peer)
    for row, times in meter.seconds.items():
        (few, short), (many, long) = min(times.items()), max(times.items())
        growth = f'{long / short * few / many:.2f}' if short >= LEAST_S else ''
        large = (many, f'{long:.3f}', growth) if many > few else ()
        report.row(row, few if few > 1 else '', f'{short:.3f}', *large)
    report.notes.append('Growth is the ratio of the times over that of the sizes: 1 is linear.')
    for name, ratio in RATIOS.items():
        own, other = (meter.seconds.get(row, {}).get(ratio.size) for row in ratio[:2])
        if own and other:
            report.figures[name] = own / other
            aim = f', and the aim is at most {ratio.aim:g}' if ratio.aim else ''
            report.notes.append(f'{name} is {own / other:.2f}{aim}.')
    report.more['seconds'] = meter.seconds
    return report


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--only', nargs='+', choices=PARTS, default=list(PARTS))
    options.add_argument('--sizes', type=int, nargs='+', help='in place of those of each part')
    options.add_argument('--profile', nargs='+', default=(), metavar='ROW', help='profile rows')
    options.add_argument('--domain', default='87', help='a ROS domain that no team uses')
    chosen = options.parse_args()
    parts = [one for one in chosen.only if one != 'page' or shutil.which('chromium')]
    with tempfile.TemporaryDirectory() as folder:
        os.environ.update(ROS_DOMAIN_ID=chosen.domain, ROS_AUTOMATIC_DISCOVERY_RANGE='LOCALHOST')
        os.environ.update(XDG_RUNTIME_DIR=folder, XDG_CONFIG_HOME=folder, ROS_LOG_DIR=folder)
        meter = Meter(Path(folder), 3 if chosen.quick else 7, chosen.profile)
        warm()
        for name in parts:
            part = PARTS[name]
            sizes = part.quick if chosen.quick else part.full
            for size in sizes if name == 'start' else chosen.sizes or sizes:
                gc.collect()
                gc.freeze()  # A row does not pay for the objects of earlier parts.
                part.measure(meter, size)
    report = report_of(meter)
    if parts != chosen.only:
        report.notes.append('The page was not measured, because Chromium is not installed.')
    publish(report, chosen.json)
    return exit_status(meter.failures)


if __name__ == '__main__':
    sys.exit(main())
