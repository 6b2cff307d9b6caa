# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The traffic of a history: its figures, the chart of throughput, and the heat map of waiting."""

from __future__ import annotations

import itertools
from typing import BinaryIO

from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.collections import PatchCollection
from matplotlib.colors import LinearSegmentedColormap, PowerNorm
from matplotlib.figure import Figure
from matplotlib.patches import Rectangle

from muster.dashboard.palette import ROBOT_COLOURS
from muster.dashboard.paths import MARGIN_M, draw_world
from muster.dashboard.recorder import ROBOT_POSE
from muster.dashboard.recording.spool import spooled_ledger
from muster.dashboard.traffic.meter import TrafficMeter
from muster.dashboard.traffic.old_activities import with_wait
from muster.dashboard.traffic.summary import Traffic
from muster.invariants import History
from muster.invariants.record import RUN_READY
from muster.runtime.charts import plain_text
from muster.runtime.files.world_file import World

HEAT = LinearSegmentedColormap.from_list('waiting', ('#ffe08a', '#f07c1e', '#a50f15'))


def traffic_of(history: History, world: World | None) -> Traffic:
    """From when the team was ready to the end."""
    meter = TrafficMeter(world, spooled_ledger(history).get, is_rolling=False)
    ready = next((index for index, one in enumerate(history) if one.kind == RUN_READY), 0)
    for record in itertools.islice(history, ready, None):
        if record.kind == ROBOT_POSE:
            meter.add_status(record.subject, with_wait(record.data), record.at, record.steady)
        elif record.kind == 'task_done':
            meter.add_done(record.task_id, record.subject)
    return meter.summary()


def has_activities(history: History) -> bool:
    """False for the run folders of earlier releases, in which waiting cannot be told from work."""
    return any(one.kind == ROBOT_POSE and 'activity' in one.data for one in history)


@plain_text()
def draw_throughput(traffic: Traffic, file: BinaryIO) -> None:
    """Write the chart of tasks per hour as a PNG picture, as wide as the timeline."""
    figure = Figure(figsize=(13, 2.6), layout='constrained')
    FigureCanvasAgg(figure)
    axes = figure.add_subplot()
    ends, rates = zip(*traffic.trend, strict=True)
    label = f'mean of up to {traffic.trend_s / 60:.0f} minutes'
    axes.stairs(rates, (0, *ends), baseline=None, color=ROBOT_COLOURS[0], lw=2, label=label)
    axes.axhline(traffic.tasks_per_hour, color='#777777', linestyle=':', label='whole run')
    axes.set_xlim(0, max(traffic.span_s, 1.0))
    axes.set_ylim(0, 1.1 * max(*rates, 1.0))
    axes.set_xlabel('seconds')
    axes.set_ylabel('tasks per hour')
    axes.grid(color='#eeeeee')
    axes.set_axisbelow(True)
    axes.spines[['top', 'right']].set_visible(False)
    figure.legend(loc='outside upper center', ncols=2, frameon=False)
    figure.savefig(file, dpi=130)


@plain_text()
def draw_heat(traffic: Traffic, world: World | None, file: BinaryIO) -> None:
    """Write a PNG picture with a map of each level on which robots waited; there must be one."""
    levels = [one for one in traffic.levels if one.cells]
    aspect = 0.5
    if world is not None:
        x_min, y_min, x_max, y_max = world.bounds
        aspect = min((y_max - y_min) / (x_max - x_min), 1.0)
    figure = Figure(figsize=(13, (11 * aspect + 1) * len(levels)), layout='constrained')
    FigureCanvasAgg(figure)
    scale = PowerNorm(0.5, 0, max(one.cells[0][2] for one in levels))
    side = traffic.cell_m
    for level, axes in zip(levels, figure.subplots(len(levels), squeeze=False).flat, strict=True):
        squares = [Rectangle((i * side, j * side), side, side) for i, j, _ in level.cells]
        heat = PatchCollection(squares, cmap=HEAT, norm=scale, alpha=0.9, zorder=2.5)
        heat.set_array([seconds for _, _, seconds in level.cells])
        axes.add_collection(heat)
        if world is None:
            axes.margins(0.5)
            axes.set_aspect('equal', adjustable='datalim')
        else:
            draw_world(axes, world, level.level)
            axes.set_xlim(x_min - MARGIN_M, x_max + MARGIN_M)
            axes.set_ylim(y_min - MARGIN_M, y_max + MARGIN_M)
            axes.set_aspect('equal')
        axes.set(xlabel='x [m]', ylabel='y [m]', title=level.level)
        figure.colorbar(heat, ax=axes, label='seconds waited', shrink=0.7)
    figure.savefig(file, dpi=130)
