# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plots a robot's camera ladder over time: the rung, the age of the result, and the true speed."""

from __future__ import annotations

from pathlib import Path

import numpy as np
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure

from muster.dashboard.timeline import KIND_COLOURS, UNFIT_COLOUR
from muster.invariants import History
from muster.invariants.camera_walk import BLIND, CameraWalk, results_in
from muster.invariants.record import FAULT_INJECTED
from muster.runtime.charts import plain_text

OWN, LENT, LIMIT = (KIND_COLOURS[one] for one in (0, 1, 3))


@plain_text()
def draw_camera_walk(history: History, walk: CameraWalk, start: float, file: Path) -> None:
    """Write it as a PNG picture. `start` [s] is the node time at which the team was ready."""
    figure = Figure(figsize=(9, 5.6), layout='constrained')
    FigureCanvasAgg(figure)
    rungs, ages, speeds = figure.subplots(3, sharex=True)
    rows = (*walk.rungs, BLIND)
    for one in walk.stretches:
        if one.rung in rows:
            label = f'borrowed from {one.lender}' if one.lender else 'own'
            look = {'color': LENT if one.lender else OWN, 'label': label}
            look = {'color': LIMIT} if one.rung == BLIND else look
            rungs.barh(rows.index(one.rung), one.until_s - one.from_s, 0.6, one.from_s, **look)
        for axes in (ages, speeds) if one.rung == BLIND else ():
            axes.axvspan(one.from_s, one.until_s, color=UNFIT_COLOUR, linewidth=0)
    rungs.set_yticks(range(len(rows)), rows)
    rungs.set(ylim=(len(rows) - 0.4, -0.6), ylabel='rung')

    times, true_speeds = np.array(walk.speeds).T
    results = results_in(history, walk.robot, walk.ladder)
    heard = np.array([-np.inf, *(at - start for at, _ in results)])
    taken = heard - [np.nan, *(one.age_s for _, one in results)]
    moments = np.linspace(0.0, times[-1], 2000)
    ages.plot(moments, moments - taken[np.searchsorted(heard, moments) - 1], color=OWN, lw=1)
    ages.axhline(walk.max_age_s, color=LIMIT, linestyle='--', linewidth=1, label='max_age_s')
    ages.set(ylim=(0, 2 * walk.max_age_s), ylabel='age of the result [s]')
    speeds.plot(times, true_speeds, color=OWN)
    speeds.set(xlim=(0, max(times[-1], 1.0)), ylim=(0, max(0.7, 1.1 * true_speeds.max())))
    speeds.set(ylabel='true speed [m/s]', xlabel='seconds since the team was ready')

    for fault in (one for one in history if one.kind == FAULT_INJECTED):
        for axes in (rungs, ages, speeds):
            axes.axvline(fault.at - start, color='#999999', linestyle=':')
        text = '\n'.join((fault.subject, *str(fault.data.get('failure', '')).split('_')))
        rungs.text(fault.at - start, -0.7, text, fontsize=8, va='bottom', ha='center')
    for axes in (rungs, ages, speeds):
        axes.spines[['top', 'right']].set_visible(False)
    looks = [*rungs.containers, *ages.lines]
    named = {one.get_label(): one for one in looks if not one.get_label().startswith('_')}
    figure.legend(named.values(), named, loc='outside lower center', ncols=4, frameon=False)
    figure.suptitle(f'{walk.robot}: {walk.ladder}', x=0.01, ha='left')
    figure.savefig(file, dpi=110)
