# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws a world from above, one panel per level."""

from __future__ import annotations

import io
import math

import numpy as np
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.figure import Figure
from matplotlib.patches import Rectangle
from matplotlib.transforms import Affine2D

from muster.runtime.charts import plain_text
from muster.runtime.files.occupancy import decode_map
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Point, World

PANEL_INCHES = 11.0
MAX_LABELS = 150
"""Of one level; more would hide the roadmap."""
MARKERS = {
    WAYPOINT: ('.', 'tab:blue', 14),
    'station': ('o', 'tab:red', 30),
    DOCK: ('s', 'tab:green', 40),
    PARKING: ('D', 'tab:cyan', 25),
    'lift': ('^', 'tab:purple', 70),
}
"""Marker, colour and size by kind of place."""


def world_picture(world: World, image_format: str = 'png') -> bytes:
    """The picture as the content of a PNG, SVG or PDF file."""
    levels = list(world.levels) or ['']
    x_min, y_min, x_max, y_max = world.bounds
    aspect = min(max((y_max - y_min) / max(x_max - x_min, 1e-3), 0.3), 1.5)
    columns = 1 if aspect < 0.6 else math.ceil(math.sqrt(len(levels)))
    rows = math.ceil(len(levels) / columns)
    inches = min(PANEL_INCHES, 60 / max(rows, columns))
    buffer = io.BytesIO()
    with plain_text():
        figure = Figure(figsize=(columns * inches, rows * (inches * aspect + 1)))
        for number, level in enumerate(levels, start=1):
            axes = figure.add_subplot(rows, columns, number)
            _draw_solids(axes, world, level)
            _draw_rules(axes, world, level)
            _draw_lanes(axes, world, level)
            _draw_places(axes, world, level)
            axes.set(xlim=(x_min, x_max), ylim=(y_min, y_max), xlabel='x [m]', ylabel='y [m]')
            axes.set(aspect='equal', title=f'{world.name}: {level}' if level else world.name)
            if axes.get_legend_handles_labels()[0]:
                axes.legend(loc='upper left', bbox_to_anchor=(1, 1), fontsize=8)
        figure.savefig(buffer, format=image_format, dpi=130, bbox_inches='tight')
    return buffer.getvalue()


def _lines(axes: Axes, lines: list[list[Point]], label: str, colour: str, width: float) -> None:
    if lines:
        axes.add_collection(LineCollection(lines, colors=colour, linewidths=width, label=label))


def _draw_solids(axes: Axes, world: World, level: str) -> None:
    for grid in world.maps:
        if world.level_of(grid.level) == level:
            cells = decode_map(grid)
            x, y, yaw = grid.origin
            placed = Affine2D().scale(grid.resolution).rotate(yaw).translate(x, y)
            axes.imshow(
                cells,
                cmap='gray',
                vmin=0,
                vmax=255,
                origin='lower',
                extent=(0, cells.shape[1], 0, cells.shape[0]),
                transform=placed + axes.transData,
            )
    for box in world.boxes:
        if world.level_of(box.level) == level:
            (x, y), (length, width, _) = box.center, box.size
            corner, angle = (x - length / 2, y - width / 2), math.degrees(box.yaw)
            axes.add_patch(
                Rectangle(corner, length, width, angle=angle, rotation_point='center', color='0.6')
            )
    walls = [wall for wall in world.barriers() if world.level_of(wall.level) == level]
    _lines(axes, [[wall.start, wall.end] for wall in walls], 'wall', 'black', 1.5)
    doors = []
    for leaf in map(world.leaf, world.doors):
        if leaf.level == level:
            (x, y), half = leaf.center, leaf.size[1] / 2
            dx, dy = -half * math.sin(leaf.yaw), half * math.cos(leaf.yaw)
            doors.append([(x - dx, y - dy), (x + dx, y + dy)])
    _lines(axes, doors, 'door', 'tab:orange', 3)


def _draw_rules(axes: Axes, world: World, level: str) -> None:
    book, labelled = world.roadmap().rules.local, set()
    for rule in (*book.areas, *book.restrictions):
        label, colour = ('slow area', 'gold') if rule.speed else ('keep-out area', 'tab:red')
        label, colour = ('restriction', 'tab:pink') if rule.is_restriction else (label, colour)
        for corners in rule.regions[level].polygons if level in rule.regions else ():
            name = None if label in labelled else label
            axes.fill(corners.real, corners.imag, color=colour, alpha=0.35, label=name)
            labelled.add(label)


def _draw_lanes(axes: Axes, world: World, level: str) -> None:
    def lines(lanes: tuple[tuple[str, str], ...]) -> list[list[Point]]:
        ends = ([world.pose_of(name) for name in lane] for lane in lanes)
        return [[(a.x, a.y), (b.x, b.y)] for a, b in ends if a.level == level]

    narrow = tuple(lane for zone in world.zones.values() for lane in zone.lanes)
    _lines(axes, lines(narrow), 'zone', 'gold', 6)
    _lines(axes, lines(world.lanes), 'lane', 'tab:blue', 0.9)
    arrows = np.array([line for line in lines(world.one_way) if line[0] != line[1]])
    if len(arrows):
        along = arrows[:, 1] - arrows[:, 0]
        axes.quiver(
            *arrows.mean(axis=1).T,
            *(along.T / np.hypot(*along.T)),
            color='tab:blue',
            pivot='middle',
            angles='xy',
            units='inches',
            scale=8,
            width=0.015,
            headwidth=5,
        )


def _draw_places(axes: Axes, world: World, level: str) -> None:
    lifts = {stop: name for name, lift in world.lifts.items() for stop in lift.places}
    by_kind: dict[str, list[Point]] = {}
    labels = []
    for name, place in world.places.items():
        if world.level_of(place.level) == level:
            kind = 'lift' if name in lifts else place.kind if place.kind in MARKERS else 'station'
            by_kind.setdefault(kind, []).append((place.x, place.y))
            labels.append((kind == WAYPOINT, lifts.get(name, name), (place.x, place.y)))
    for kind, points in by_kind.items():
        marker, colour, size = MARKERS[kind]
        x, y = np.array(points).T
        axes.scatter(x, y, s=size, c=colour, marker=marker, label=kind, zorder=3)
    if len(labels) > MAX_LABELS:
        labels = [label for label in labels if not label[0]][:MAX_LABELS]
    for is_waypoint, text, at in labels:
        size, colour = (5, '0.4') if is_waypoint else (7, 'black')
        axes.annotate(text, at, (3, 3), textcoords='offset points', size=size, color=colour)
