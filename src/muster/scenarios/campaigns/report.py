# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The report of a campaign: one HTML file with its charts inside, and its table as CSV."""

from __future__ import annotations

import csv
import io
import itertools
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from html import escape
from importlib.resources import files
from pathlib import Path
from typing import TextIO

from muster.client.exits import FailedError
from muster.runtime.files.table import as_text
from muster.runtime.whole_file import open_replacement
from muster.scenarios.campaigns.analysis import smallest_teams
from muster.scenarios.campaigns.campaign_file import (
    FIRST_METRICS,
    LATER_METRICS,
    ORDER_TIME,
    Plan,
    label,
)
from muster.scenarios.campaigns.charts import MOST_LINES, Line, chart
from muster.scenarios.campaigns.comparison import comparisons
from muster.scenarios.campaigns.estimates import Estimate, estimates
from muster.scenarios.campaigns.judging import CAPACITY, THROUGHPUT, Verdict
from muster.scenarios.campaigns.rows import Row, rows
from muster.scenarios.campaigns.staging import described
from muster.scenarios.campaigns.store import Store
from muster.scenarios.campaigns.study import runs_in_all
from muster.scenarios.campaigns.wording import (
    SHOWN,
    VERDICTS,
    caveats,
    fallback_notes,
    finding,
    limits,
    named,
    reasons,
    tally,
    verdict,
    warnings,
)

MOST_ROWS = 2000
"""Of a table on the page; the CSV file has all."""
MOST_WARNINGS = 20
YES_NO = {True: 'yes', False: 'no', None: ''}
STYLE = (
    'td small { color: var(--faint); display: block; white-space: nowrap; }\n'
    'body { max-width: 90rem; } th { font-size: .85rem; }\n'
    'h3 { font-size: 1rem; margin: 1rem 0 0; } ul { margin: .25rem 0 .75rem; }\n'
)
HEADINGS = [one.heading for one in SHOWN.values()]


def write_report(plan: Plan, store: Store, folder: Path, notes: Sequence[str] = ()) -> None:
    """Write report.html and results.csv; `notes` are what the runs ignored."""
    # Without a byte order mark, Excel assumes another encoding.
    is_ascii = str(plan.campaign.axes).isascii()
    try:
        with _replacing(folder / 'results.csv', 'utf-8' if is_ascii else 'utf-8-sig') as table:
            csv.writer(table).writerows(_csv(plan, store))
        with _replacing(folder / 'report.html', 'utf-8') as page:
            page.writelines(f'{part}\n' for part in _page(plan, store, notes))
    except OSError as error:
        raise FailedError(
            f'{folder}: the report cannot be written ({error.strerror}); the results are kept, so '
            'make room and run this again'
        ) from error


@contextmanager
def _replacing(path: Path, encoding: str) -> Iterator[TextIO]:
    with open_replacement(path) as file:
        yield (text := io.TextIOWrapper(file, encoding, newline=''))
        text.detach()


def _csv(plan: Plan, store: Store) -> Iterator[list[object]]:
    first, later, last = (
        [f'{name}{end}' for name in names for end in ('', '_low', '_high')]
        for names in (FIRST_METRICS, LATER_METRICS, (ORDER_TIME,))
    )
    yield [
        *(*map(as_text, plan.campaign.axes), 'runs', *first, 'meets_goal', 'is_smallest', *later),
        *('verdict', 'overloaded', 'needed_duration_s', 'bottleneck', 'bottleneck_name'),
        'fallbacks',
        *last,
    ]
    for row, is_smallest in _marked(plan, store):
        values, judgement = row.configuration.values(), row.judgement
        yield [
            *(as_text(one) if isinstance(one, str) else label(one) for one in values),
            row.runs,
            *_numbers(row, FIRST_METRICS),
            YES_NO[row.meets_goal],
            YES_NO[is_smallest],
            *_numbers(row, LATER_METRICS),
            row.verdict.value,
            YES_NO[judgement.is_overloaded if row.runs > 1 and row.doing else None],
            math.ceil(judgement.needed_s) or '',
            *((row.bottleneck.kind, as_text(row.bottleneck.name)) if row.bottleneck else ('', '')),
            '; '.join(map(str, row.fallbacks)),
            *_numbers(row, (ORDER_TIME,)),
        ]


def _numbers(row: Row, metrics: Sequence[str]) -> Iterator[str]:
    for one in map(row.estimates.get, metrics):
        for value in (one.mean, one.low, one.high) if one else (None,) * 3:
            yield '' if value is None or value == math.inf else f'{value:.6g}'


def _marked(plan: Plan, store: Store) -> Iterator[tuple[Row, bool | None]]:
    """Each row, and whether it is one of the smallest teams."""
    if plan.campaign.goal is None:
        yield from ((row, None) for row in rows(plan, store))
    for answer in smallest_teams(plan, store):
        yield from ((row, row == answer.team) for row in rows(plan, store, answer.given))


def _page(plan: Plan, store: Store, notes: Sequence[str]) -> Iterator[str]:
    campaign = plan.campaign
    title = escape(campaign.title or 'Campaign')
    style = (files('muster.dashboard') / 'report' / 'style.css').read_text(encoding='utf-8')
    yield '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">'
    yield '<meta name="viewport" content="width=device-width">'
    yield f'<title>{title}</title>\n<style>\n{style}{STYLE}</style>\n<h1>{title}</h1>'
    yield from (
        f'<p>{escape(one)}</p>' for one in (*_summary(plan, store, notes), *store.check_notes())
    )
    if fallbacks := store.fallbacks():
        yield f'<h2>Fallbacks</h2>\n{_list(fallback_notes(fallbacks))}'
    yield from _answers(plan, store)
    if compared := list(itertools.islice(comparisons(plan, store), MOST_ROWS)):
        yield f'<h2>Seed by seed</h2>\n{_list(map(str, compared))}'
    yield '<h2>Configurations</h2>'
    lines: Iterable[list[str]] = (
        [
            *(escape(label(value)) for value in one.configuration.values()),
            f'{one.runs}{_fallback_mark(one)}',
            f'<span title="{escape(finding(plan, one))}">{VERDICTS[one.verdict]}</span>',
            escape(named(one.bottleneck)) if one.bottleneck else '',
            *_cells(one.estimates),
        ]
        for one in rows(plan, store)
        if one.verdict is not Verdict.NOT_TRIED
    )
    yield from _table([*campaign.axes, 'Runs', 'Verdict', 'Bottleneck', *HEADINGS], lines)
    for axis in campaign.axes:
        yield from _by_axis(plan, store, axis)
    if problems := store.problems(MOST_ROWS + 1):
        yield '<h2>Runs that failed</h2>'
        lines = (list(map(escape, one)) for one in problems)
        yield from _table(['Status', 'Cause', 'Command that repeats it'], lines)
    yield '<h2>What is measured</h2>'
    yield from _table(['Metric', 'Meaning'], ([one.title, one.meaning] for one in SHOWN.values()))
    yield '</html>'


def _fallback_mark(row: Row) -> str:
    causes = escape('; '.join(map(str, row.fallbacks)))
    return f' <small title="{causes}">with fallbacks</small>' if causes else ''


def _answers(plan: Plan, store: Store) -> Iterator[str]:
    """The smallest teams; without a goal, the configurations whose figures could mislead."""
    answers = list(itertools.islice(smallest_teams(plan, store), MOST_ROWS))
    if (goal := plan.campaign.goal) is not None:
        yield f'<h2>Smallest team</h2>\n<p>The goal: {escape("; ".join(limits(goal)))}.</p>'
        yield (
            '<p>A team meets it if its whole confidence interval does, it keeps up with its work, '
            'and its runs were long enough to tell.</p>'
        )
        for answer in answers:
            yield f'<h3>{escape(verdict(answer))}</h3>'
            yield _list(reasons(plan, answer))
    elif found := list(itertools.islice(warnings(plan, rows(plan, store)), MOST_WARNINGS)):
        yield f'<h2>Warnings</h2>\n{_list(found)}'
    yield from (f'<p><b>{escape(one)}</b></p>' for one in caveats(plan, answers))


def _list(texts: Iterable[str]) -> str:
    return f'<ul>{"".join(f"<li>{escape(one)}</li>" for one in texts)}</ul>'


def _summary(plan: Plan, store: Store, notes: Sequence[str]) -> Iterator[str]:
    campaign, counts = plan.campaign, store.counts()
    work = [f'{one.per_hour:g} {one.kind} an hour' for one in campaign.workload.rates]
    if work:
        work[-1] += f', for {campaign.duration_s:g} s'
    if plan.orders:
        work.append(f'{len(plan.orders)} orders of {Path(campaign.workload.orders).name}')
    yield f'Site: {Path(campaign.site or campaign.team).name}. Work: {", ".join(work)}.'
    if fixed := campaign.fixed_conditions():
        yield f'In every run: {described(fixed)}.'
    engine = 'PyBullet' if campaign.engine == 'pybullet' else 'virtual time'
    size = runs_in_all(plan, store)
    yield f'In {engine}, {tally(size, counts)}.'
    if campaign.search:
        state = 'is not finished' if size > sum(counts.values()) else 'chose the teams to try'
        yield f'The search {state}. Each gets {campaign.seeds} to {plan.most_seeds} seeds.'
    if plan.warmup_s and plan.judges_steady_state:
        yield f'The first {plan.warmup_s:g} s of each run are a warm-up, and are not measured.'
    yield (
        'Figures stand above their 95 % confidence intervals over the seeds.'
        if plan.most_seeds > 1
        else 'One seed gives no confidence intervals, and no verdict.'
    )
    if notes:
        yield f'Ignored or approximated: {"; ".join(notes)}.'


def _by_axis(plan: Plan, store: Store, axis: str) -> Iterator[str]:
    """A line for each combination of the other axes; where those are too many, their mean."""
    axes = plan.campaign.axes
    values = [label(one) for one in axes[axis]]
    others = [name for name in axes if name != axis and len(axes[name]) > 1]
    is_averaged = math.prod(len(axes[name]) for name in others) > MOST_LINES
    if is_averaged and plan.campaign.search:
        return  # a mean over the teams that happened to be tried would mislead
    lines: dict[str, Line] = {}
    yield f'<h2>By {escape(axis)}</h2>'
    if is_averaged:
        yield f'<p>Averaged over {escape(", ".join(others))}.</p>'
        lines[''] = {value: estimates(store.of_axis(axis, value))[1] for value in values}
    else:
        for given in plan.combinations(others):
            found = rows(plan, store, given)
            line = {label(one.configuration[axis]): one.estimates for one in found}
            if any(line.values()):
                lines[described(given)] = line
    goal = plan.campaign.goal
    if plan.campaign.search and lines:
        values = [one for one in values if any(line.get(one) for line in lines.values())]
    if goal and THROUGHPUT in goal.at_least and not plan.orders and plan.judges_steady_state:
        judged = {CAPACITY if name == THROUGHPUT else name: x for name, x in goal.at_least.items()}
        goal = goal.model_copy(update={'at_least': judged})
    marked = {label(x[axis]) for x in plan.configurations() if store.fallbacks(plan.key(x))}
    picture = chart(axis, values, lines, goal, marked)
    yield f'<img alt="Each metric against {escape(axis)}" src="{picture}">'
    if is_averaged:
        table = ([escape(value), *_cells(one)] for value, one in lines[''].items())
        yield from _table([axis, *HEADINGS], table)


def _cells(found: Mapping[str, Estimate]) -> Iterator[str]:
    for name, shown in SHOWN.items():
        if (one := found.get(name)) is None:
            yield ''
        elif one.high == math.inf:
            yield f'over {shown.number(one.mean)}'
        elif one.low is None or one.high is None or one.low == one.high:
            yield shown.number(one.mean)
        else:
            interval = f'{shown.number(one.low)} to {shown.number(one.high)}'
            yield f'{shown.number(one.mean)} <small>{interval}</small>'


def _table(headings: Sequence[str], lines: Iterable[Sequence[str]]) -> Iterator[str]:
    """The headings are text, and the cells HTML."""
    head = ''.join(f'<th>{escape(one)}</th>' for one in headings)
    yield f'<div class="scrolled"><table><tr>{head}</tr>'
    lines = iter(lines)
    for line in itertools.islice(lines, MOST_ROWS):
        yield f'<tr>{"".join(f"<td>{cell}</td>" for cell in line)}</tr>'
    yield '</table></div>'
    if next(lines, None) is not None:
        yield f'<p>These are the first {MOST_ROWS}; results.csv and results.sqlite have all.</p>'
