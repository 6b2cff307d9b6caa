# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A run as a chart over time: one row per robot, a bar per execution, marks where something
broke."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path
from typing import BinaryIO

from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch

from muster.core.types import RobotId, TaskId
from muster.dashboard.recording.spool import SpooledMapping
from muster.invariants import History
from muster.invariants.record import (
    FAULT_INJECTED,
    LEDGER_TASK,
    PROCESS_EXITED,
    PROCESS_STARTED,
    RUN_READY,
)
from muster.invariants.single_execution import stream_executions
from muster.runtime.charts import plain_text

KIND_COLOURS = ('#4477aa', '#ccbb44', '#228833', '#aa3377', '#66ccee', '#ee6677')
"""Told apart by colour-blind people too (Paul Tol's bright scheme)."""
ERRAND_COLOUR = '#999999'
DOWN_COLOUR = '#dddddd'
UNFIT_COLOUR = '#ffdcc8'
HOLD_COLOUR = '#e3d6f2'
SPLIT_COLOUR = '#f4f4c8'
ABSENCES = (
    ('robot_unfit', ('robot_fit', PROCESS_EXITED), UNFIT_COLOUR),
    ('lease_lapsed', ('lease_restored', PROCESS_EXITED), HOLD_COLOUR),
    (PROCESS_EXITED, (PROCESS_STARTED,), DOWN_COLOUR),
)
"""What begins an absence, what ends it, and its colour."""
LEADER_COLOUR = '#222222'
FAULT_MARKS = {'process_kill': 'X', 'push': '>', 'torque_loss': 'v', 'partition': 'D'}
OTHER_MARK = 'o'
"""Of all other failures."""
COMMAND_TIMEOUT_S = 0.5
BAR_HEIGHT = 0.5
LABELLED = 1 / 150
"""Share of the chart's width from which a bar has room for its task's number."""
PIXEL = 1 / 1500
"""Share of the chart's width below which bars and gaps cannot be told apart."""


@plain_text()
def draw_timeline(
    history: History, robots: tuple[RobotId, ...], start: float, end: float, file: Path | BinaryIO
) -> None:
    """Write the chart of node times `start` to `end` as a PNG picture."""
    figure = Figure(figsize=(13, 1.6 + 0.75 * len(robots)), layout='constrained')
    FigureCanvasAgg(figure)
    axes = figure.add_subplot()
    rows = {robot: row for row, robot in enumerate(robots)}
    kinds = _kinds(history)
    colours = {
        kind: KIND_COLOURS[index % len(KIND_COLOURS)]
        for index, kind in enumerate(sorted(set(kinds.values())))
    }
    _draw_absences(axes, history, rows, start, end)
    _draw_executions(axes, history, rows, kinds, colours, start, end)
    _draw_leaders(axes, history, rows, start, end)
    _draw_faults(axes, history, rows, start)
    axes.set_yticks(range(len(robots)), robots)
    axes.set_ylim(len(robots) - 0.5, -0.6)
    axes.set_xlim(0, max(end - start, 1.0))
    axes.set_xlabel('seconds since the team was ready')
    axes.grid(axis='x', color='#eeeeee')
    axes.set_axisbelow(True)
    for side in ('top', 'right', 'left'):
        axes.spines[side].set_visible(False)
    figure.legend(handles=_legend(colours), loc='outside upper center', ncols=8, frameon=False)
    figure.savefig(file, dpi=130)


def _kinds(history: History) -> Mapping[TaskId, str]:
    """What each task is, from the ledger or from the events about it."""
    kinds = (
        (record.task_id, str(record.data['kind']))
        for record in history
        if record.kind in ('task_submitted', LEDGER_TASK) and 'kind' in record.data
    )
    return SpooledMapping(kinds, str)


def _draw_executions(
    axes: Axes,
    history: History,
    rows: dict[RobotId, int],
    kinds: Mapping[TaskId, str],
    colours: dict[str, str],
    start: float,
    end: float,
) -> None:
    done = (f'{one.task_id}/{one.attempt}' for one in history if one.kind == 'task_done')
    finished = SpooledMapping(((key, True) for key in done), bool)
    bars: dict[tuple[int, str, bool], list[tuple[float, float]]] = defaultdict(list)
    for one in stream_executions(history, COMMAND_TIMEOUT_S):
        if one.robot not in rows:
            continue
        is_errand = '@' in one.task_id  # such as making way, whose end no ledger records
        is_done = is_errand or f'{one.task_id}/{one.attempt}' in finished
        until = end if math.isinf(one.end) else one.end
        colour = colours.get(kinds.get(one.task_id, ''), ERRAND_COLOUR)
        _add_bar(bars[rows[one.robot], colour, is_done], one.begin, until, start, end)
        if is_errand or until - one.begin < LABELLED * (end - start):
            continue
        axes.text(
            (one.begin + until) / 2 - start,
            rows[one.robot],
            one.task_id.removeprefix('task_').lstrip('0') or one.task_id,
            ha='center',
            va='center',
            fontsize=8,
            color='white',
            clip_on=True,
        )
    for (row, colour, is_done), spans in bars.items():
        is_crowded = is_done and len(spans) * LABELLED > 1  # edges would hide the bars
        axes.broken_barh(
            spans,
            (row - BAR_HEIGHT / 2, BAR_HEIGHT),
            facecolor=colour,
            edgecolor='white' if is_done else 'red',
            hatch=None if is_done else '///',
            linewidth=0.0 if is_crowded else 1.0,
        )


def _add_bar(
    bars: list[tuple[float, float]], since: float, until: float, start: float, end: float
) -> None:
    """Bars are offsets and widths. One that is too thin to see extends its neighbour, so that the
    chart's width limits their number."""
    pixel_s = PIXEL * (end - start)
    if bars and until - since < pixel_s and abs(since - start - sum(bars[-1])) < pixel_s:
        bars[-1] = bars[-1][0], max(until - start - bars[-1][0], bars[-1][1])
    else:
        bars.append((since - start, until - since))


def _draw_absences(
    axes: Axes, history: History, rows: dict[RobotId, int], start: float, end: float
) -> None:
    """What keeps a robot from working: its process is down, or its body unfit."""
    for begins, ends, colour in ABSENCES:
        since: dict[RobotId, float] = {}
        bars: dict[RobotId, list[tuple[float, float]]] = defaultdict(list)
        for record in history:
            if record.subject not in rows:
                continue
            if record.kind == begins:
                since.setdefault(record.subject, record.at)
            elif record.kind in ends and record.subject in since:
                _add_bar(bars[record.subject], since.pop(record.subject), record.at, start, end)
        for robot, at in since.items():
            _add_bar(bars[robot], at, end, start, end)
        for robot, spans in bars.items():
            axes.broken_barh(spans, (rows[robot] - 0.43, 0.86), facecolor=colour, zorder=0)


def _draw_leaders(
    axes: Axes, history: History, rows: dict[RobotId, int], start: float, end: float
) -> None:
    """A line above the row of whoever leads."""
    leads = [
        (record.at, record.subject or record.robot)
        for record in history
        if record.kind in ('leader_elected', RUN_READY)
    ]
    exits = [(record.at, record.subject) for record in history if record.kind == PROCESS_EXITED]
    for index, (since, leader) in enumerate(leads):
        until = leads[index + 1][0] if index + 1 < len(leads) else end
        deaths = [at for at, robot in exits if robot == leader and at >= since]
        until = min([until, *deaths])
        if leader in rows:
            level = rows[leader] - 0.36
            span = [max(since - start, 0.0), until - start]
            axes.plot(
                span, [level, level], color=LEADER_COLOUR, linewidth=3, solid_capstyle='butt'
            )


def _draw_faults(axes: Axes, history: History, rows: dict[RobotId, int], start: float) -> None:
    for record in history:
        if record.kind == FAULT_INJECTED and record.subject in rows:
            failure = str(record.data.get('failure', ''))
            if failure == 'partition':
                since = record.at - start
                until = since + float(record.data.get('duration_s', 0.0))
                axes.axvspan(since, until, color=SPLIT_COLOUR, zorder=-1)
            axes.plot(
                record.at - start,
                rows[record.subject] - 0.36,
                marker=FAULT_MARKS.get(failure, OTHER_MARK),
                markersize=11,
                color='red',
                markeredgecolor='white',
                linestyle='none',
                zorder=5,
            )


def _legend(colours: dict[str, str]) -> list[Patch | Line2D]:
    entries: list[Patch | Line2D] = [
        Patch(color=colour, label=kind) for kind, colour in colours.items()
    ]
    entries.append(
        Patch(facecolor='white', edgecolor='red', hatch='///', label='attempt cut short')
    )
    entries.append(Patch(color=ERRAND_COLOUR, label='own errand'))
    entries.append(Patch(color=DOWN_COLOUR, label='process down'))
    entries.append(Patch(color=UNFIT_COLOUR, label='unfit'))
    entries.append(Patch(color=HOLD_COLOUR, label='no authority'))
    entries.append(Patch(color=SPLIT_COLOUR, label='network split'))
    entries.append(Line2D([], [], color=LEADER_COLOUR, linewidth=3, label='leads'))
    entries += [
        Line2D([], [], color='red', marker=mark, linestyle='none', label=failure.replace('_', ' '))
        for failure, mark in {**FAULT_MARKS, 'other failure': OTHER_MARK}.items()
    ]
    return entries
