# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The paths that the robots walked, seen from above, on the map of the world."""

from __future__ import annotations

import math
from collections import deque
from pathlib import Path
from typing import BinaryIO

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.patches import Rectangle
from matplotlib.transforms import Affine2D

from muster.core.types import RobotId
from muster.dashboard.palette import ROBOT_COLOURS
from muster.dashboard.recorder import ROBOT_POSE
from muster.dashboard.timeline import FAULT_MARKS
from muster.invariants import History
from muster.invariants.record import FAULT_INJECTED, RUN_READY
from muster.runtime.charts import plain_text
from muster.runtime.files.occupancy import solid_boxes
from muster.runtime.files.world_file import Box, World

MARGIN_M = 0.4
STILL_M = 0.02
LEAP_M = 2.0
"""Farther than a robot walks between two records: it has lost or found its bearings."""
MOST_POINTS = 10_000
"""Of one robot's path. Earlier ones would be hidden under later ones."""


@plain_text()
def draw_paths(
    history: History, robots: tuple[RobotId, ...], world: World, file: Path | BinaryIO
) -> None:
    """Write the map with every robot's path as a PNG picture."""
    x_min, y_min, x_max, y_max = world.bounds
    scale = 12.0 / max(x_max - x_min, y_max - y_min)
    levels = tuple(world.levels) or ('',)
    figure = Figure(
        figsize=((x_max - x_min) * scale + 0.8, ((y_max - y_min) * scale + 1.0) * len(levels)),
        layout='constrained',
    )
    FigureCanvasAgg(figure)
    legend: dict[str, Artist] = {}
    for level, axes in zip(levels, figure.subplots(len(levels), squeeze=False).flat, strict=True):
        draw_world(axes, world, level)
        for index, robot in enumerate(robots):
            colour = ROBOT_COLOURS[index % len(ROBOT_COLOURS)]
            _draw_path(
                axes, history, robot, colour, {level, ''} if level == levels[0] else {level}
            )
        legend |= {
            name: line for line, name in zip(*axes.get_legend_handles_labels(), strict=True)
        }
        axes.set_xlim(x_min - MARGIN_M, x_max + MARGIN_M)
        axes.set_ylim(y_min - MARGIN_M, y_max + MARGIN_M)
        axes.set_aspect('equal')
        axes.set_xlabel('x [m]')
        axes.set_ylabel('y [m]')
        axes.set_title(level)
    if legend:
        figure.legend(
            legend.values(), legend, loc='outside upper center', ncols=len(legend), frameon=False
        )
    figure.savefig(file, dpi=130)


def draw_world(axes: Axes, world: World, level: str) -> None:
    """Draw the lanes, places and solids of one level."""

    def is_here(named: str) -> bool:
        return world.level_of(named) == level

    places = {name: place for name, place in world.places.items() if is_here(place.level)}
    for start, end in ((places[a], places[b]) for a, b in world.lanes if a in places):
        axes.plot([start.x, end.x], [start.y, end.y], color='#e4e4e4', linewidth=1, zorder=0)
    for name, place in places.items():
        is_named = place.kind != 'waypoint'
        axes.plot(
            place.x, place.y, 's' if is_named else '.', color='#aaaaaa', markersize=4, zorder=1
        )
        if is_named:
            axes.annotate(
                name,
                (place.x, place.y),
                textcoords='offset points',
                xytext=(0, 5),
                ha='center',
                fontsize=6,
                color='#777777',
            )
    for wall in (one for one in world.barriers() if is_here(one.level)):
        axes.plot(
            [wall.start[0], wall.end[0]],
            [wall.start[1], wall.end[1]],
            color='#444444',
            linewidth=3,
            zorder=2,
        )
    for stairs in (one for one in world.stairs if is_here(one.level)):
        for step in stairs.flights():
            _draw_box(axes, step, '#e4dccc')
    mapped = (box for grid in world.maps if is_here(grid.level) for box in solid_boxes(grid))
    for box in (*mapped, *(one for one in world.boxes if is_here(one.level))):
        _draw_box(axes, box, '#c8b090')


def _draw_box(axes: Axes, box: Box, colour: str) -> None:
    width, depth, _ = box.size
    turn = Affine2D().rotate_around(*box.center, box.yaw) + axes.transData
    corner = (box.center[0] - width / 2, box.center[1] - depth / 2)
    axes.add_patch(
        Rectangle(corner, width, depth, facecolor=colour, edgecolor='#806040', transform=turn)
    )


def _draw_path(
    axes: Axes, history: History, robot: RobotId, colour: str, levels: set[str]
) -> None:
    """The path on one level, its beginning (dot), its end (star) and where the robot was when it
    was hit."""
    is_here = True
    xs: deque[float] = deque(maxlen=MOST_POINTS)
    ys: deque[float] = deque(maxlen=MOST_POINTS)
    is_ready = all(record.kind != RUN_READY for record in history)
    for record in history:
        is_ready = is_ready or record.kind == RUN_READY
        if record.subject != robot or not is_ready:
            continue
        if record.kind == ROBOT_POSE:
            is_here = record.data.get('level', '') in levels
        if not is_here:
            continue
        if record.kind == ROBOT_POSE:
            x, y = float(record.data['x']), float(record.data['y'])
            step_m = math.hypot(x - xs[-1], y - ys[-1]) if xs else None
            if step_m is not None and step_m < STILL_M:
                continue
            if step_m is not None and step_m > LEAP_M:
                xs.append(math.nan)
                ys.append(math.nan)
            xs.append(x)
            ys.append(y)
        elif record.kind == FAULT_INJECTED and xs:
            mark = FAULT_MARKS.get(str(record.data.get('failure', '')), 'o')
            axes.plot(
                xs[-1], ys[-1], mark, color='red', markersize=11, markeredgecolor='white', zorder=6
            )
    if not xs:
        return
    axes.plot(xs, ys, color=colour, linewidth=1.8, alpha=0.85, label=robot, zorder=4)
    axes.plot(xs[0], ys[0], 'o', color=colour, markersize=6, zorder=5)
    axes.plot(xs[-1], ys[-1], '*', color=colour, markersize=13, markeredgecolor='white', zorder=5)
