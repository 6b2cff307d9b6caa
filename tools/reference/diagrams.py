# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Schematic drawings of rules: leases, held floor, the takeover of a mission."""

from __future__ import annotations

from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Circle, Rectangle

from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

Point = tuple[float, float]
BLUE, GREEN, YELLOW, RED, GREY = '#a6c8ea', '#a9d8b4', '#f5dd92', '#f2b1b1', '#e4e4e4'
INK = '#37474f'


def leases() -> Figure:
    """One robot is cut off, with the lease and grace of the team `warehouse`."""
    timing = read_team(find_config('warehouse', 'teams'))[0].coordination
    lease_s, grace_s, drift = timing.lease_s, timing.lease_grace_s, timing.clock_drift
    wait_s = lease_s * (1 + drift) / (1 - drift) + grace_s
    delay_s = 0.25  # Far more than on a real network, so that the arrows can be seen.
    released = delay_s + wait_s
    figure, axes = _canvas((10, 3.8), (-1.5, 5.9), (-0.9, 3.0))
    for y, name in ((2, 'robot A'), (1, 'leader'), (0, 'robot B')):
        axes.text(-0.75, y, name, ha='right', va='center', weight='bold')
    _bar(axes, -0.6, 0, 2, '', GREEN)
    _bar(axes, 0, lease_s, 2, f'works on the task under its lease: {lease_s:g} s', GREEN)
    _bar(axes, lease_s, lease_s + grace_s, 2, f'grace\n{grace_s:g} s', YELLOW)
    _bar(axes, lease_s + grace_s, 5.8, 2, 'stands still', GREY)
    _bar(axes, delay_s, released, 1, f'hears nothing from A, and waits {wait_s:.1f} s', BLUE)
    _bar(axes, released + delay_s, 5.8, 0, 'works on the task', GREEN)
    _arrow(axes, (0, 1.78), (delay_s, 1.22))
    _arrow(axes, (delay_s, 1.22), (2 * delay_s, 1.78))
    _arrow(axes, (released, 0.78), (released + delay_s, 0.22))
    axes.text(0.05, 1.45, 'last heartbeat', ha='right', va='center', size=9)
    axes.text(0.45, 1.45, 'grant', va='center', size=9)
    axes.text(released + 0.2, 0.55, 'awards the task again', va='center', size=9)
    for x, text in ((0.55, 'A is cut off'), (lease_s, "A's lease expires")):
        axes.plot((x, x), (2.22, 2.6), color=INK, linestyle=':')
        axes.text(x, 2.65, text, ha='center', size=9)
    _arrow(axes, (-0.6, -0.6), (5.8, -0.6))
    axes.text(5.8, -0.85, 'time', ha='right', size=9)
    return figure


def reservations() -> Figure:
    """Two robots take turns in a corridor."""
    figure, axes = _canvas((10, 2.9), (-3.6, 12.6), (-2.1, 2.1))
    axes.set_aspect('equal')
    for side in (-2.0, 0.6):
        axes.add_patch(Rectangle((0, side), 9, 1.4, color='0.8'))
    robots = (
        ('A', BLUE, [(3.0, 0), (6.2, 0)], [(6.2, 0), (12.0, 0)]),
        ('B', YELLOW, [(10.4, 1.3)] * 2, [(10.4, 1.3), (9.4, 0.12), (-3.0, 0.12)]),
    )
    for name, colour, held, planned in robots:
        axes.plot(*zip(*held, strict=True), color=colour, lw=38, alpha=0.5, solid_capstyle='round')
        axes.plot(*zip(*planned, strict=True), color=INK, lw=1, ls='--')
        _arrow(axes, (planned[-1][0] * 0.98, planned[-1][1]), planned[-1])
        axes.add_patch(Circle(held[0], 0.25, fc=colour, ec=INK, zorder=3))
        axes.text(*held[0], name, ha='center', va='center', weight='bold')
    axes.text(4.5, -1.3, 'A holds the strip ahead of it. Dashed lines are plans.', ha='center')
    axes.text(4.5, 1.3, 'B is planned after A, and waits beside the lane.', ha='center')
    return figure


def takeover() -> Figure:
    """The mission of docs/reference/missions.md loses its robot between `pick` and `drop`."""
    figure, axes = _canvas((10, 3.3), (-1.2, 10.6), (-0.5, 2.75))
    for y, name in ((2, 'g1_1'), (1, 'ledger'), (0, 'g1_2')):
        axes.text(-0.2, y, name, ha='right', va='center', weight='bold')
    _bar(axes, 0, 1.6, 2, '1 pick', GREEN)
    _bar(axes, 1.6, 3.0, 2, '2 go_to', RED)
    axes.text(3.1, 2, 'g1_1 is lost while it carries the parcel', va='center', size=9)
    _bar(axes, 0, 1.6, 1, 'step 1', BLUE)
    _bar(axes, 1.6, 4.2, 1, 'step 2', BLUE)
    for number, kind in enumerate(('pick', 'go_to', 'confirm', 'drop'), start=1):
        start = 4.2 + 1.55 * (number - 1)
        _bar(axes, start, start + 1.55, 1, f'step {number}', BLUE)
        _bar(axes, start, start + 1.55, 0, f'{number} {kind}', YELLOW if number == 3 else GREEN)
        _arrow(axes, (start + 0.1, 0.78), (start + 0.1, 0.22))
    for start in (0.1, 1.7):
        _arrow(axes, (start, 1.22), (start, 1.78))
    axes.text(1.8, 1.5, 'each step is recorded before it begins', va='center', size=9)
    note = 'The parcel was not dropped, so attempt 2 begins\nat pick, and fetches it where it lies'
    axes.text(4.1, 0, note, ha='right', va='center', size=9)
    for start, end, text in ((0, 4.2, 'attempt 1'), (4.2, 10.4, 'attempt 2')):
        axes.annotate('', (start, 2.5), (end, 2.5), arrowprops={'arrowstyle': '<->', 'color': INK})
        axes.text((start + end) / 2, 2.58, text, ha='center', size=9)
    return figure


def _canvas(inches: Point, x_range: Point, y_range: Point) -> tuple[Figure, Axes]:
    figure = Figure(figsize=inches, layout='constrained')
    axes = figure.add_subplot(xlim=x_range, ylim=y_range)
    axes.set_axis_off()
    return figure, axes


def _bar(axes: Axes, start: float, end: float, y: float, text: str, colour: str) -> None:
    axes.add_patch(Rectangle((start, y - 0.22), end - start, 0.44, fc=colour, ec=INK, lw=0.8))
    axes.text((start + end) / 2, y, text, ha='center', va='center', size=9.5)


def _arrow(axes: Axes, start: Point, end: Point) -> None:
    style = {'arrowstyle': '-|>', 'color': INK, 'shrinkA': 0, 'shrinkB': 0}
    axes.annotate('', end, start, arrowprops=style)
