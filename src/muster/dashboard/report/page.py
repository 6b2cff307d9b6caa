# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page: one HTML file with its pictures inside, for a mail or an archive."""

from __future__ import annotations

import base64
import itertools
import math
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import timedelta
from html import escape
from io import BytesIO
from pathlib import Path

from muster.core.types import RobotId, Severity, TaskState
from muster.dashboard.fallbacks import fallbacks_in
from muster.dashboard.paths import draw_paths
from muster.dashboard.recorder import ROBOT_POSE
from muster.dashboard.recording.history import MODEL_CHANGED
from muster.dashboard.recording.spool import spooled_ledger
from muster.dashboard.report.energy import draw_energy
from muster.dashboard.report.figures import beginning, reigns, robot_figures
from muster.dashboard.report.traffic import draw_heat, draw_throughput, has_activities, traffic_of
from muster.dashboard.timeline import draw_timeline
from muster.dashboard.traffic.summary import Waited
from muster.invariants import History, Record
from muster.invariants.record import (
    ALERT_RAISED,
    CAMERA_JUDGED,
    CAMERA_RESULT,
    COMMANDS_MEASURED,
    DELIVERIES_JUDGED,
    ENCOUNTERS_JUDGED,
    LEDGER_TASK,
    OFFLINE_MOTION_JUDGED,
    SEPARATION_MEASURED,
)
from muster.invariants.retelling import Retelling
from muster.runtime.files.world_file import World

STYLE = Path(__file__).with_name('style.css')
UNTOLD = {
    ROBOT_POSE,
    CAMERA_RESULT,
    CAMERA_JUDGED,
    COMMANDS_MEASURED,
    SEPARATION_MEASURED,
    OFFLINE_MOTION_JUDGED,
    DELIVERIES_JUDGED,
    ENCOUNTERS_JUDGED,
    LEDGER_TASK,
    MODEL_CHANGED,
}
"""Kinds of records that are charts and tables, not news."""


def robots_in(history: History) -> tuple[RobotId, ...]:
    """All robots that told where they are."""
    return tuple(sorted({one.subject for one in history if one.kind == ROBOT_POSE}))


def page(title: str, history: History, world: World | None) -> str:
    """The whole report.

    Parameters
    ----------
    history : at least one record.
    world : for the map; None when it is not known.
    """
    return ''.join(page_lines(title, history, world))


def page_lines(title: str, history: History, world: World | None) -> Iterator[str]:
    """The same, piece by piece, so that a long history's tables need not fit into memory."""
    yield (
        '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">\n'
        '<meta name="viewport" content="width=device-width">\n'
        f'<title>{escape(title)}</title>\n<style>\n{STYLE.read_text(encoding="utf-8")}</style>\n'
    )
    sections = [_overview(title, history), _pictures(history, world), _traffic(history, world)]
    sections += (draw(history) for draw in (_leaders, _robots, _tasks, _models, _news))
    for section in sections:
        for line in section:
            yield f'{line}\n'
    yield '</html>\n'


def _overview(title: str, history: History) -> Iterable[str]:
    states = Counter(task.state for task in spooled_ledger(history).values())
    counts = [
        f'{states[state.name]} {state.name.lower()}' for state in TaskState if state.name in states
    ]
    tasks = f'Tasks: {", ".join(counts)}. ' if counts else ''
    lasted = timedelta(seconds=round(history[-1].at - beginning(history)))
    yield f'<h1>{escape(title)}</h1>'
    yield f'<p>{lasted} long. {tasks}Times count from when the team was ready.</p>'
    rows = ((', '.join(one.robots), one.cause) for one in fallbacks_in(history))
    yield from _table('Fallbacks', ('robots', 'cause'), rows)


def _pictures(history: History, world: World | None) -> Iterable[str]:
    robots = robots_in(history)
    if not robots:
        return
    start, end = beginning(history), history[-1].at
    picture = BytesIO()
    draw_timeline(history, robots, start, end, picture)
    yield _picture('Who did what', picture, 'A row for each robot, a bar for each task')
    if world is not None:
        picture = BytesIO()
        draw_paths(history, robots, world, picture)
        yield _picture('Where they walked', picture, 'The map with the path of each robot')
    picture = BytesIO()
    draw_energy(history, robots, start, end, picture)
    yield _picture('Batteries', picture, 'The charge of each battery over time')


def _traffic(history: History, world: World | None) -> Iterable[str]:
    traffic = traffic_of(history, world)
    if not traffic.span_s:
        return
    picture = BytesIO()
    draw_throughput(traffic, picture)
    yield _picture('Tasks per hour', picture, 'Finished tasks per hour over time')
    span = timedelta(seconds=round(traffic.span_s))
    yield f'<p>{traffic.tasks_per_hour:.0f} tasks per hour: {traffic.done} done in {span}.</p>'
    yield '<h2>Waiting by cause</h2>'
    if not has_activities(history):
        yield '<p>Unknown: this run did not record what the robots were doing.</p>'
        return
    if not traffic.causes:
        yield '<p>No robot waited.</p>'
        return
    yield (
        f'<p>Robots waited for {_seconds(traffic.waited_s)} in all, '
        f'{traffic.waited_share:.1%} of their working time.</p>'
    )
    headings = ('cause', '#waited', '#of working time')
    yield from _table('', headings, [_waited(one) for one in traffic.causes])
    rows = [(one.name, *_waited(one)) for one in traffic.resources]
    yield from _table('Most waited for', ('name', *headings), rows)
    if len(traffic.levels) > 1:
        rows = [(on.level, *_waited(one)) for on in traffic.levels for one in on.causes]
        yield from _table('Waiting by level', ('level', *headings), rows)
        rows = [(on.level, f'{on.tasks_per_hour:.0f}') for on in traffic.levels]
        yield from _table('Tasks by level', ('level', '#tasks per hour'), rows)
    if any(on.cells for on in traffic.levels):
        picture = BytesIO()
        draw_heat(traffic, world, picture)
        yield _picture('Where they waited', picture, 'A heat map of the time that robots waited')


def _waited(waited: Waited) -> tuple[str, ...]:
    return waited.cause, _seconds(waited.seconds), f'{waited.share:.1%}'


def _leaders(history: History) -> Iterable[str]:
    rows = [
        (
            _seconds(one.at_s),
            one.leader,
            str(one.term or ''),
            '' if one.without_s is None else f'{one.without_s:.2f} s',
        )
        for one in reigns(history)
    ]
    yield from _table('Leaders', ('#from', 'robot', '#term', '#without a leader before'), rows)


def _robots(history: History) -> Iterable[str]:
    rows = [
        (
            one.robot,
            str(one.done),
            f'{one.busy:.0%}',
            f'{one.walked_m:.0f} m',
            'unknown'
            if math.isnan(one.battery[0])
            else f'{one.battery[0]:.0%} → {one.battery[1]:.0%}',
            f'{one.spent:.1%}',
            f'{one.charged:.1%}',
        )
        for one in robot_figures(history, robots_in(history))
    ]
    headings = ('robot', '#done', '#at work', '#walked', '#battery', '#used', '#charged')
    yield from _table('Robots', headings, rows)


def _tasks(history: History) -> Iterable[str]:
    start = beginning(history)
    rows = (
        (
            task_id,
            f'{task.kind} {" > ".join(task.stops)}',
            task.state.lower(),
            task.robot,
            str(task.attempt),
            _seconds(task.submitted_at_s - start),
            _seconds(task.ended_at_s - start) if task.ended_at_s else '',
            task.award_reason if task.state == TaskState.DONE.name else task.detail,
        )
        for task_id, task in spooled_ledger(history).items()
    )
    headings = ('task', 'what', 'state', 'robot', '#attempts', '#submitted', '#ended', 'why')
    yield from _table('Tasks', headings, rows)


def _models(history: History) -> Iterable[str]:
    start = beginning(history)
    # A record that was made from diagnostics has `rung`, and a robot's own event has `after`.
    rows = (
        (
            _seconds(one.at - start),
            one.subject,
            one.data['ladder'],
            one.data.get('rung') or one.data['after'],
        )
        for one in history
        if one.kind == MODEL_CHANGED
    )
    yield from _table('Models', ('#from', 'robot', 'ladder', 'answered by'), rows)


def _news(history: History) -> Iterable[str]:
    bad = (
        one for one in _events(history) if one.severity > Severity.INFO or one.kind == ALERT_RAISED
    )
    start = beginning(history)
    headings = ('#at', 'robot', 'event', 'task', 'detail')
    yield from _table('Warnings', headings, (_line(one, start) for one in bad))
    yield f'<details><summary>All {sum(1 for _ in _events(history))} events</summary>'
    yield from _table('', headings, (_line(one, start) for one in _events(history)))
    yield '</details>'


def _events(history: History) -> Iterator[Record]:
    retelling = Retelling()
    for one in history:
        if one.kind not in UNTOLD and one.severity > Severity.DEBUG and retelling.is_first(one):
            yield one


def _line(record: Record, start: float) -> Sequence[str]:
    words = record.kind.replace('_', ' ')
    return (
        _seconds(record.at - start),
        record.subject or record.robot,
        words,
        record.task_id,
        record.detail,
    )


def _table(title: str, headings: Sequence[str], rows: Iterable[Sequence[str]]) -> Iterator[str]:
    """Columns whose heading begins with # hold numbers; nothing without rows."""
    rows = iter(rows)
    if (first := next(rows, None)) is None:
        return
    kinds = [' class="number"' if heading.startswith('#') else '' for heading in headings]
    head = ''.join(
        f'<th{kind}>{escape(heading.removeprefix("#"))}</th>'
        for kind, heading in zip(kinds, headings, strict=True)
    )
    if title:
        yield f'<h2>{escape(title)}</h2>'
    yield f'<div class="scrolled"><table><tr>{head}</tr>'
    for row in itertools.chain((first,), rows):
        cells = (f'<td{kind}>{escape(cell)}</td>' for kind, cell in zip(kinds, row, strict=True))
        yield f'<tr>{"".join(cells)}</tr>'
    yield '</table></div>'


def _picture(title: str, picture: BytesIO, words: str) -> str:
    data = base64.b64encode(picture.getvalue()).decode()
    return (
        f'<h2>{escape(title)}</h2>\n<img alt="{escape(words)}" src="data:image/png;base64,{data}">'
    )


def _seconds(seconds: float) -> str:
    return f'{seconds:.1f} s'
