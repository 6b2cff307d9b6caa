# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The chart of every metric against one axis."""

from __future__ import annotations

import base64
import math
from collections.abc import Collection, Mapping, Sequence
from io import BytesIO

from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from muster.dashboard.timeline import KIND_COLOURS
from muster.runtime.charts import plain_text
from muster.scenarios.campaigns.campaign_file import Goal
from muster.scenarios.campaigns.estimates import SIGNED, Estimate
from muster.scenarios.campaigns.wording import SHOWN

MOST_LINES = len(KIND_COLOURS)
MOST_TICKS = 12
Line = Mapping[str, Mapping[str, Estimate]]
"""Estimates by the label of the axis' value, and by metric."""


@plain_text()
def chart(
    axis: str,
    values: Sequence[str],
    lines: Mapping[str, Line],
    goal: Goal | None,
    marked: Collection[str] = (),
) -> str:
    """A PNG picture as a data URL. `lines` are keyed by their name in the legend, and the
    `marked` values had runs with fallbacks."""
    figure = Figure(figsize=(13, 8.6), layout='constrained')
    FigureCanvasAgg(figure)
    rows = math.ceil(len(SHOWN) / 4)
    grid = figure.add_gridspec(rows + 1, 4, height_ratios=[3] * rows + [1])
    ticks = range(0, len(values), -(-len(values) // MOST_TICKS))
    labels = [_shortened(values[x], 16) + '*' * (values[x] in marked) for x in ticks]
    limits = [*goal.at_least.items(), *goal.at_most.items()] if goal else []
    for index, (name, shown) in enumerate(SHOWN.items()):
        axes = figure.add_subplot(grid[index])
        for number, line in enumerate(lines.values()):
            colour, shift = KIND_COLOURS[number], 0.05 * (number - (len(lines) - 1) / 2)
            points = {
                x + shift: line[value][name]
                for x, value in enumerate(values)
                if name in line.get(value, ())
            }
            means = [shown.factor * one.mean for one in points.values()]
            axes.plot(
                list(points), means, marker='o', color=colour, clip_on=False, in_layout=False
            )
            for x, one in points.items():
                if one.low is not None and one.high is not None:
                    high = one.high if math.isfinite(one.high) else one.mean
                    ends = shown.factor * one.low, shown.factor * high
                    axes.plot((x, x), ends, color=colour, alpha=0.35, linewidth=3)
        for limit in (value for metric, value in limits if metric == name):
            axes.axhline(shown.factor * limit, color='red', linestyle=':')
        axes.set_xticks(ticks, labels, rotation=30 if len(''.join(labels)) > 30 else 0)
        axes.set_title(shown.heading, fontsize=10)
        axes.set_xlabel(axis)
        axes.set_xlim(-0.3, len(values) - 0.7)
        axes.set_ylim(min(axes.get_ylim()[0], 0) * (name in SIGNED), max(axes.get_ylim()[1], 1.0))
        axes.spines[['top', 'right']].set_visible(False)
    legend = {
        _shortened(name, 40) or 'mean': Line2D([], [], color=colour, marker='o')
        for name, colour in zip(lines, KIND_COLOURS, strict=False)
    }
    legend['95 % confidence interval'] = Line2D([], [], color='grey', alpha=0.35, linewidth=3)
    if limits:
        legend['goal'] = Line2D([], [], color='red', linestyle=':')
    if marked:
        legend['* has runs with fallbacks'] = Line2D([], [], linestyle='')
    corner = figure.add_subplot(grid[-1, :])
    corner.set_axis_off()
    corner.legend(legend.values(), legend, loc='center', frameon=False, ncol=4)
    picture = BytesIO()
    figure.savefig(picture, dpi=100, format='png')
    return f'data:image/png;base64,{base64.b64encode(picture.getvalue()).decode()}'


def _shortened(text: str, most: int) -> str:
    return text if len(text) <= most else f'{text[: most // 2]}…{text[1 - most // 2 :]}'
