# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long the three of a hand-over wait for each other, in virtual time.

Each seed rehearses the scenario `mixed` without its fault, with the humanoids at other places.
"""

from __future__ import annotations

import random
from collections import defaultdict
from dataclasses import replace

from harness import Report, parser, percentile, publish

from muster.core.ledger.hand_over.meetings import parts_with
from muster.core.ledger.hand_over.parts import (
    AWAITS_LOAD,
    AWAITS_UNLOAD,
    LOADER_MEETS,
    UNLOADER_MEETS,
)
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import find_config
from muster.scenarios.play.rehearsal import Rehearsal

SEEDS = 20
LOOK_S = 0.1
ARRIVALS = {
    'loader': (0, LOADER_MEETS),
    'empty': (1, AWAITS_LOAD),
    'loaded': (1, AWAITS_UNLOAD),
    'unloader': (2, UNLOADER_MEETS),
}
"""The part and the step at which each has reached a meeting."""


def measure(seed: int) -> dict[str, float]:
    """[s] of one order. A wait lasts from one's own arrival to that of the partner."""
    stage = read_scenario(find_config('mixed', 'scenarios'))
    free = [at for name, at in stage.world.places.items() if name != 'garage']
    places = random.Random(seed).sample(free, len(stage.team.robots))
    robots = tuple(
        one.model_copy(update={'start': (at.x, at.y, 0.0)})
        for one, at in zip(stage.team.robots, places, strict=True)
    )
    team = stage.team.model_copy(update={'robots': robots})
    scenario = stage.scenario.model_copy(update={'faults': ()})
    rehearsal = Rehearsal(replace(stage, team=team, scenario=scenario), seed)
    run, came = rehearsal.team_run, {}

    def look() -> None:
        run.agenda.after(LOOK_S, look)
        for task in run.ledger.open_tasks() if run.leader else ():
            for name, (part, step) in ARRIVALS.items():
                progress = parts_with(run.ledger, task)[part].progress
                if progress is not None and progress.step >= step:
                    came.setdefault(name, run.agenda.now)

    look()
    if violation := rehearsal.run().violation:
        raise SystemExit(f'seed {seed}: {violation}')
    *_, order = run.ledger.tasks.values()
    at_load, at_unload = came['empty'] - came['loader'], came['loaded'] - came['unloader']
    return {
        'order_s': order.ended_at - order.submitted_at,
        'loader_waits_s': max(at_load, 0.0),
        'unloader_waits_s': max(at_unload, 0.0),
        'vehicle_waits_s': max(-at_load, 0.0) + max(-at_unload, 0.0),
    }


def main() -> None:
    options = parser(__doc__.split('\n\n')[0]).parse_args()
    figures = defaultdict(list)
    for seed in range(1 if options.quick else SEEDS):
        for name, seconds in measure(seed).items():
            figures[name].append(seconds)
    report = Report('hand_over', 'Waiting in a hand-over', ('figure', 'median', 'longest'))
    for name, values in figures.items():
        report.figures[name] = percentile(values, 50)
        report.row(name, f'{report.figures[name]:.1f}', f'{max(values):.1f}')
    publish(report, options.json)


if __name__ == '__main__':
    main()
