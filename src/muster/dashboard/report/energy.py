# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The charge of each battery over time."""

from __future__ import annotations

from pathlib import Path
from typing import BinaryIO

from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure

from muster.core.types import RobotId
from muster.dashboard.palette import ROBOT_COLOURS
from muster.dashboard.recorder import ROBOT_POSE, battery_of
from muster.invariants import History
from muster.runtime.charts import plain_text

POINTS = 2000
"""Of a line, however long the history."""


@plain_text()
def draw_energy(
    history: History, robots: tuple[RobotId, ...], start: float, end: float, file: Path | BinaryIO
) -> None:
    """Write the chart of node times `start` to `end` as a PNG picture, as wide as the timeline."""
    figure = Figure(figsize=(13, 3), layout='constrained')
    FigureCanvasAgg(figure)
    axes = figure.add_subplot()
    step_s = max(end - start, 1.0) / POINTS
    lines: dict[RobotId, dict[float, tuple[float, float]]] = {robot: {} for robot in robots}
    for one in history:
        if one.kind == ROBOT_POSE and one.subject in lines:
            point = one.at - start, 100 * battery_of(one.data)
            lines[one.subject][point[0] // step_s] = point
    for index, robot in enumerate(robots):
        axes.plot(
            [at for at, _ in lines[robot].values()],
            [percent for _, percent in lines[robot].values()],
            color=ROBOT_COLOURS[index % len(ROBOT_COLOURS)],
            linestyle=('-', '--', ':')[index // len(ROBOT_COLOURS) % 3],
            label=robot,
        )
    axes.set_xlim(0, max(end - start, 1.0))
    axes.set_ylim(0, 102)
    axes.set_xlabel('seconds')
    axes.set_ylabel('battery [%]')
    axes.grid(color='#eeeeee')
    for side in ('top', 'right'):
        axes.spines[side].set_visible(False)
    figure.legend(loc='outside upper center', ncols=10, frameon=False)
    figure.savefig(file, dpi=130)
