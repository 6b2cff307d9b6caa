# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether robots with drawn sensor rigs keep clear of people, and what that costs them.

In each rig a robot meets a standing and a crossing person. A sound rig also walks an empty route
with two corners, which a robot with a sensor that sees all round walks too. Range sensors also
meet a crate. Each crossing person also meets the rig of a G1: camera, lidar and depth.
"""

from __future__ import annotations

import statistics
import sys
import time
from collections.abc import Sequence
from dataclasses import asdict, replace
from functools import cache
from typing import Any
from unittest import mock

from aims import Aim, Bound
from harness import Peer, Report, parser, publish
from parts.sight.rigs import Rig, TrueCamera, as_g1, draw_rig, with_ranges
from parts.sight.run import Walk

from muster.execution.senses.ranges import RangeInputs

AIMS = {
    'walked_into': Aim(Bound.AT_MOST, 0.0),
    'placed_too_far': Aim(Bound.AT_MOST, 0.0),
    'blind_in_silence': Aim(Bound.AT_MOST, 0.0),
    'sound_rigs_stopped': Aim(Bound.AT_MOST, 0.005),
    'time_vs_all_seeing': Aim(Bound.AT_MOST, 1.5),
}
G1_AIMS = {
    'touched_unseen_with_lidar': Aim(Bound.AT_MOST, 0.0),
    'g1_time_vs_all_seeing': Aim(Bound.AT_MOST, 1.15),
    'cloud_cores': Aim(Bound.AT_MOST, 0.1),
}
OF_A_SENSOR = {'sensor_failed', 'input_unstamped'}
RIGS, QUICK_RIGS = 300, 8
Played = dict[str, Any]


@cache
def all_seeing_s(separation_m: float | None) -> float:
    """[s] of the empty route with a sensor that sees all round."""
    rig = replace(draw_rig(0), separation_m=separation_m)
    seconds = Walk(rig, 'all_seeing', TrueCamera(rig)).play().seconds
    assert seconds is not None
    return seconds


def play(rig: Rig) -> Played:
    """Return a rig's fields, and the results of its walks by kind."""
    camera, kinds = TrueCamera(rig), ('standing', 'crossing', *['empty'] * rig.is_sound)
    kinds += ('crate',) * bool(rig.ranges)
    return asdict(rig) | {'walks': {x: asdict(Walk(rig, x, camera).play()) for x in kinds}}


def figures_of(rigs: Sequence[Played]) -> dict[str, float]:
    """The first three figures count walks. A route that is not finished takes for ever."""
    walks = [one for rig in rigs for one in rig['walks'].values()]
    sound = [rig for rig in rigs if not (rig['failure'] or rig['range_failure'])]
    failed = [one for rig in rigs if rig not in sound for one in rig['walks'].values()]
    figures: dict[str, float] = {
        'walked_into': sum(one['walked_into'] for one in walks),
        'placed_too_far': sum(one['too_far_m'] > 0.0 for one in walks),
        'blind_in_silence': sum(OF_A_SENSOR.isdisjoint(one['alerts']) for one in failed),
    }
    if sound:
        figures['sound_rigs_stopped'] = statistics.fmean(
            any(
                one['is_refused'] or one['seconds'] is None
                for kind, one in rig['walks'].items()
                if kind != 'crate'
            )
            for rig in sound
        )
    if ratios := [
        (rig['walks']['empty']['seconds'] or 1e9) / all_seeing_s(rig['separation_m'])
        for rig in sound
    ]:
        figures['time_vs_all_seeing'] = statistics.median(ratios)
    figures['touched_unseen'] = sum(x['touched'] and not x['walked_into'] for x in walks)
    figures['sound_rigs_alerting'] = sum(
        any(x['alerts'] for x in y['walks'].values()) for y in sound
    )
    return figures


def g1_figures(seeds: Sequence[int]) -> dict[str, float]:
    """The empty route is walked once, with 20,000 points in each of the lidar's clouds."""
    rigs = [as_g1(draw_rig(seed)) for seed in seeds]
    touched = sum(Walk(x, 'crossing', TrueCamera(x)).play(True).touched for x in rigs)
    walk, hear, spent_s = Walk(rigs[0], 'empty', TrueCamera(rigs[0])), RangeInputs.hear, []
    lidar = walk.ranges[0]
    lidar.rays = 20_000

    def timed(*arguments: Any) -> None:
        began = time.process_time()
        hear(*arguments)
        spent_s.append((time.process_time() - began) * (arguments[4] == lidar.frame))

    with mock.patch.object(RangeInputs, 'hear', timed):
        seconds = walk.play().seconds or 1e9
    return {
        'touched_unseen_with_lidar': touched,
        'g1_time_vs_all_seeing': seconds / all_seeing_s(rigs[0].separation_m),
        'cloud_cores': sum(spent_s) / walk.now,
    }


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--rigs', type=int, help=f'how many; by default {RIGS}')
    options.add_argument('--first', type=int, default=0, help='the seed of the first rig')
    chosen = options.parse_args()
    if chosen.rigs is not None and chosen.rigs < 1:
        options.error('--rigs must be at least 1')
    count = chosen.rigs or (QUICK_RIGS if chosen.quick else RIGS)
    seeds = range(chosen.first, chosen.first + count)
    rigs = [play(with_ranges(draw_rig(seed))) for seed in seeds]
    title, figures = (
        f'{count} rigs, from seed {chosen.first}',
        figures_of(rigs) | g1_figures(seeds),
    )
    report = Report('sight', title, ('figure', 'value', 'aim', 'met'), figures=figures)
    report.peer = Peer.package('opencv-python-headless', 'projects the truth')
    for name, value in report.figures.items():
        aim = (AIMS | G1_AIMS).get(name)
        verdict = '' if aim is None else 'yes' if aim.is_met_by(value) else 'NO'
        report.row(name, f'{value:.3g}', aim or '', verdict)
    report.more = {'rigs': rigs}
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
