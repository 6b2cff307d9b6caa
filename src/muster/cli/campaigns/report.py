# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The report of a campaign: one HTML file with its charts inside, and its table as CSV."""

from __future__ import annotations

import base64
import csv
import itertools
from collections.abc import Iterable, Iterator, Sequence
from html import escape
from importlib.resources import files
from io import BytesIO
from pathlib import Path

from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure

from muster.cli.campaigns.analysis import Estimate, estimates, rows, smallest_teams
from muster.cli.campaigns.campaign_file import METRICS, Configuration, Plan, label
from muster.cli.campaigns.staging import described
from muster.cli.campaigns.store import Store
from muster.cli.terminal.exits import FailedError
from muster.runtime.charts import plain_text

MOST_ROWS = 2000
"""Of a table on the page; the CSV file has all."""
MOST_TICKS = 12
VERDICTS = {True: 'yes', False: 'no', None: ''}


def write_report(plan: Plan, store: Store, folder: Path, notes: Sequence[str] = ()) -> None:
    """Write report.html and results.csv; `notes` are what the runs ignored."""
    try:
        with (folder / 'results.csv').open('w', encoding='utf-8', newline='') as table:
            csv.writer(table).writerows(_csv(plan, store))
        with (folder / 'report.html').open('w', encoding='utf-8') as page:
            page.writelines(f'{part}\n' for part in _page(plan, store, notes))
    except OSError as error:
        raise FailedError(
            f'{folder}: the report cannot be written ({error.strerror}); the results are kept, so '
            'make room and run this again'
        ) from error


def verdict(others: Configuration, team: Configuration | None) -> str:
    """One of `smallest_teams`, in words."""
    found = 'no team meets the goal' if team is None else described(team) or 'the given team'
    return f'{described(others)}: {found}' if others else found


def _csv(plan: Plan, store: Store) -> Iterator[list[object]]:
    columns = [f'{name}{end}' for name in METRICS for end in ('', '_low', '_high')]
    yield [*plan.campaign.axes, 'runs', *columns, 'meets_goal']
    for row in rows(plan, store):
        numbers = [
            '' if value is None else f'{value:.6g}'
            for one in map(row.estimates.get, METRICS)
            for value in ((one.mean, one.low, one.high) if one else (None,) * 3)
        ]
        yield [
            *map(label, row.configuration.values()),
            row.runs,
            *numbers,
            VERDICTS[row.meets_goal],
        ]


def _page(plan: Plan, store: Store, notes: Sequence[str]) -> Iterator[str]:
    campaign, counts = plan.campaign, store.counts()
    title = escape(campaign.title or 'Campaign')
    style = (files('muster.dashboard') / 'report' / 'style.css').read_text(encoding='utf-8')
    yield '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">'
    yield '<meta name="viewport" content="width=device-width">'
    yield f'<title>{title}</title>\n<style>\n{style}</style>\n<h1>{title}</h1>'
    told = ', '.join(f'{count} {status}' for status, count in counts.items()) or 'none made'
    engine = 'PyBullet' if campaign.engine == 'pybullet' else 'virtual time'
    yield (
        f'<p>{plan.size} runs in {engine}: {told}. Figures are means over {campaign.seeds} seeds, '
        'with 95 % confidence intervals.</p>'
    )
    if notes:
        yield f'<p>Ignored or approximated: {escape("; ".join(notes))}.</p>'
    if (goal := campaign.goal) is not None:
        limits = [f'{name} ≥ {value:g}' for name, value in goal.at_least.items()]
        limits += [f'{name} ≤ {value:g}' for name, value in goal.at_most.items()]
        yield f'<h2>Smallest team</h2>\n<p>Goal: {escape(", ".join(limits))}.</p>\n<ul>'
        for one in smallest_teams(rows(plan, store))[:MOST_ROWS]:
            yield f'<li>{escape(verdict(*one))}</li>'
        yield '</ul>'
    for axis, values in campaign.axes.items():
        found = {name: estimates(store.of_axis(axis, name))[1] for name in map(label, values)}
        yield f'<h2>By {escape(axis)}</h2>\n<p>Averaged over the other axes.</p>'
        yield f'<img alt="Each metric against {escape(axis)}" src="{_chart(axis, found)}">'
        lines = ([name, *_cells(one)] for name, one in found.items())
        yield from _table([axis, *METRICS.values()], lines)
    yield '<h2>Configurations</h2>'
    lines = (
        [*map(label, one.configuration.values()), str(one.runs), *_cells(one.estimates)]
        + ([VERDICTS[one.meets_goal]] if goal else [])
        for one in rows(plan, store)
    )
    last = ['Meets the goal'] if goal else []
    yield from _table([*campaign.axes, 'Runs', *METRICS.values(), *last], lines)
    if problems := store.problems(MOST_ROWS + 1):
        yield '<h2>Runs that failed</h2>'
        yield from _table(['Status', 'Cause', 'Command that repeats it'], problems)
    yield '</html>'


def _cells(found: dict[str, Estimate]) -> Iterator[str]:
    for one in map(found.get, METRICS):
        if one is None:
            yield ''
        elif one.low is None or one.high is None or one.low == one.high:
            yield _number(one.mean)
        else:
            yield f'{_number(one.mean)} ({_number(one.low)} to {_number(one.high)})'


def _number(value: float) -> str:
    return f'{value:,.0f}' if value >= 100 else f'{value:.3g}'


def _table(headings: Sequence[str], lines: Iterable[Sequence[str]]) -> Iterator[str]:
    head = ''.join(f'<th>{escape(one)}</th>' for one in headings)
    yield f'<div class="scrolled"><table><tr>{head}</tr>'
    lines = iter(lines)
    for line in itertools.islice(lines, MOST_ROWS):
        yield f'<tr>{"".join(f"<td>{escape(cell)}</td>" for cell in line)}</tr>'
    yield '</table></div>'
    if next(lines, None) is not None:
        yield f'<p>These are the first {MOST_ROWS}; results.csv and results.sqlite have all.</p>'


@plain_text()
def _chart(axis: str, found: dict[str, dict[str, Estimate]]) -> str:
    figure = Figure(figsize=(13, 5), layout='constrained')
    FigureCanvasAgg(figure)
    ticks = range(0, len(found), -(-len(found) // MOST_TICKS))
    for index, (name, heading) in enumerate(METRICS.items(), start=1):
        axes = figure.add_subplot(2, 4, index)
        points = {x: one[name] for x, one in enumerate(found.values()) if name in one}
        axes.plot(list(points), [one.mean for one in points.values()], marker='o')
        bars = [(x, one.low, one.high) for x, one in points.items() if one.low is not None]
        if bars:
            axes.vlines(*zip(*bars, strict=True), alpha=0.4, linewidth=4)
        axes.set_xticks(ticks, [value[:16] for value in list(found)[:: ticks.step]])
        axes.set_title(heading, fontsize=10)
        axes.set_xlabel(axis)
        axes.set_ylim(bottom=0)
        axes.spines[['top', 'right']].set_visible(False)
    picture = BytesIO()
    figure.savefig(picture, dpi=100, format='png')
    return f'data:image/png;base64,{base64.b64encode(picture.getvalue()).decode()}'
