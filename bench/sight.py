# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether robots with drawn camera rigs keep clear of people, and what that costs them.

In each rig a robot meets a standing and a crossing person. A sound rig also walks an empty route
with two corners, which a robot with a sensor that sees all round walks too.
"""

from __future__ import annotations

import statistics
import sys
from collections.abc import Sequence
from dataclasses import asdict, replace
from functools import cache
from typing import Any

from aims import Aim, Bound
from harness import Peer, Report, parser, publish
from sight_rigs import Rig, TrueCamera, draw_rig
from sight_run import Walk

AIMS = {
    'walked_into': Aim(Bound.AT_MOST, 0.0),
    'placed_too_far': Aim(Bound.AT_MOST, 0.0),
    'blind_in_silence': Aim(Bound.AT_MOST, 0.0),
    'sound_rigs_stopped': Aim(Bound.AT_MOST, 0.02),
    'time_vs_all_seeing': Aim(Bound.AT_MOST, 1.5),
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
    camera, kinds = TrueCamera(rig), ('standing', 'crossing', *['empty'] * (not rig.failure))
    return asdict(rig) | {'walks': {x: asdict(Walk(rig, x, camera).play()) for x in kinds}}


def figures_of(rigs: Sequence[Played]) -> dict[str, float]:
    """The first three figures count walks. A route that is not finished takes for ever."""
    walks = [one for rig in rigs for one in rig['walks'].values()]
    failed = [one for rig in rigs if rig['failure'] for one in rig['walks'].values()]
    sound = [rig for rig in rigs if not rig['failure']]
    figures: dict[str, float] = {
        'walked_into': sum(one['walked_into'] for one in walks),
        'placed_too_far': sum(one['too_far_m'] > 0.0 for one in walks),
        'blind_in_silence': sum(OF_A_SENSOR.isdisjoint(one['alerts']) for one in failed),
    }
    if sound:
        figures['sound_rigs_stopped'] = statistics.fmean(
            any(one['is_refused'] or one['seconds'] is None for one in rig['walks'].values())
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


def main() -> int:
    options = parser(__doc__.split('\n\n')[0])
    options.add_argument('--rigs', type=int, help=f'how many; by default {RIGS}')
    options.add_argument('--first', type=int, default=0, help='the seed of the first rig')
    chosen = options.parse_args()
    if chosen.rigs is not None and chosen.rigs < 1:
        options.error('--rigs must be at least 1')
    count = chosen.rigs or (QUICK_RIGS if chosen.quick else RIGS)
    rigs = [play(draw_rig(seed)) for seed in range(chosen.first, chosen.first + count)]
    title = f'{count} camera rigs, from seed {chosen.first}'
    report = Report('sight', title, ('figure', 'value', 'aim', 'met'), figures=figures_of(rigs))
    report.peer = Peer.package('opencv-python-headless', 'projects the truth')
    for name, value in report.figures.items():
        aim = AIMS.get(name)
        verdict = '' if aim is None else 'yes' if aim.is_met_by(value) else 'NO'
        report.row(name, f'{value:.3g}', aim or '', verdict)
    report.more = {'rigs': rigs}
    publish(report, chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
