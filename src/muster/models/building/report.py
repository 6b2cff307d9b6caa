# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shows the candidates of a ladder as a table, and as a plot of quality against latency."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from matplotlib.figure import Figure

from muster.models.building.selection import Candidate
from muster.runtime.charts import plain_text


def table(candidates: Sequence[Candidate], metric: str) -> list[list[str]]:
    """The headings, then one row per candidate."""
    rows = [['rung', metric, 'median ms', 'slowest ms', 'memory MB', 'file MB', 'result']]
    for one in candidates:
        sizes = (one.median_ms, one.slowest_ms, one.memory_mb, one.file_mb)
        rows.append(
            [
                one.name,
                '' if one.quality is None else f'{one.quality:.4f}',
                *('' if size is None else f'{float(f"{size:.3g}"):g}' for size in sizes),
                f'dropped: {one.dropped}' if one.dropped else 'kept',
            ]
        )
    for heading, values in (
        ('walking', [one.walking for one in candidates]),
        ('precision', [one.precision for one in candidates]),
    ):
        cells = ['' if one is None else f'{one:.2f}' for one in values]
        for row, cell in zip(rows, (heading, *cells), strict=True) if any(cells) else ():
            row.insert(2, cell)
    return rows


def write_table(candidates: Sequence[Candidate], metric: str, method: str, path: Path) -> None:
    """Write the table as Markdown, below a sentence on how it was measured."""
    headings, *rows = table(candidates, metric)
    lines = [
        '| ' + ' | '.join(cell.replace('|', r'\|') for cell in row) + ' |'
        for row in (headings, ['---'] * len(headings), *rows)
    ]
    path.write_text('\n'.join((method, '', *lines, '')), encoding='utf-8')


@plain_text()
def write_plot(candidates: Sequence[Candidate], metric: str, title: str, path: Path) -> None:
    """Write a PNG with the rungs joined in their order, and dropped candidates as crosses."""
    figure = Figure(figsize=(6.4, 4.0), layout='constrained')
    axes = figure.subplots()
    points = [
        (one, one.median_ms, one.quality)
        for one in candidates
        if one.median_ms is not None and one.quality is not None
    ]
    for label, style, is_dropped in (('kept', 'o-C0', False), ('dropped', 'xC3', True)):
        chosen = [(x, y) for one, x, y in points if bool(one.dropped) == is_dropped]
        if chosen:
            axes.plot(*zip(*chosen, strict=True), style, label=label)
    for one, x, y in points:
        axes.annotate(one.name, (x, y), xytext=(0, 7), textcoords='offset points', ha='center')
    axes.margins(0.15)
    axes.set_xlim(left=0.0)
    axes.set(title=title, xlabel='median latency [ms]', ylabel=metric)
    axes.grid(alpha=0.3)
    axes.legend()
    figure.savefig(path, dpi=120)
