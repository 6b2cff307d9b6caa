# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The final report of a run, for people."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable

from rich import box
from rich.console import RenderableType
from rich.table import Table
from rich.text import Text

from muster.core.types import TaskState
from muster.dashboard.tables import STATE_STYLES
from muster.invariants import Verdict
from muster.invariants.camera_walk import CameraWalk
from muster.scenarios.play.summary import INVARIANTS, ApartLine, Failover, Return, RunSummary

OFFENCES_SHOWN = 5
IN_WORDS = {
    'I1': 'no task ran on two robots at once',
    'I2': 'no task was lost',
    'I3': 'each request made one task',
    'I4': 'no task waited too long',
    'I9': 'no robots touched',
    'I17': 'every delivery arrived',
}


def report(summary: RunSummary) -> Iterable[RenderableType]:
    """The parts of the report, top to bottom."""
    if summary.tasks:
        yield _tasks(summary)
    if summary.faults:
        yield _faults(summary)
    yield from map(_failover_line, summary.failovers)
    yield from map(_return_line, summary.returns)
    for request in summary.requests:
        yield Text(f'Request: {request}', style='red' if request.problem else '')
    if summary.missed_deadlines:
        yield Text(f'Hard deadlines MISSED: {", ".join(summary.missed_deadlines)}', style='red')
    yield Text(summary.sensed)
    for walk in summary.cameras:
        yield from _camera(walk)
    if summary.apart:
        yield _apart(summary.apart)
    yield _verdicts(summary.verdicts)
    yield from _offences(summary.verdicts)
    yield Text(f'Not checked: {", ".join(summary.unchecked)}')
    yield from _ending(summary)


def verdict_in_words(summary: RunSummary) -> Iterable[RenderableType]:
    """What follows a demo's plot. It keeps every warning of the report, and its last lines."""
    if summary.missed_deadlines:
        yield Text(f'Hard deadlines MISSED: {", ".join(summary.missed_deadlines)}', style='red')
    for walk in summary.cameras:
        yield from _camera(walk)
    judged = [one for one in summary.verdicts if one.holds and one.invariant in INVARIANTS]
    held = [IN_WORDS.get(one.invariant, one.promise) for one in judged if one.checked]
    if held:
        yield Text(textwrap.fill(f'Checked: {", ".join(held)}.', 80))
    others = len(summary.unchecked) + len(judged) - len(held)
    yield Text(f'This run does not test {others} other invariants. `muster report` has details.')
    yield from _ending(summary)


def _ending(summary: RunSummary) -> Iterable[Text]:
    for fallback in summary.fallbacks:
        if not fallback.is_defect:  # defects are among the shortcomings
            yield Text(f'Fallback: {fallback}', style='yellow')
    if summary.passed:
        asked = sum(one.state == 'DONE' and not one.is_own for one in summary.tasks)
        yield Text(
            f'PASSED: {asked} of {asked} tasks done in {summary.lasted_s:.0f} s, '
            'every checked invariant held',
            style='bold green',
        )
        return
    yield Text('FAILED', style='bold red')
    for shortcoming in summary.shortcomings:
        yield Text(f'  {shortcoming}', style='red')


def _tasks(summary: RunSummary) -> Table:
    table = titled_table('Tasks')
    for heading in ('task', 'what', 'state', 'robot'):
        table.add_column(heading, no_wrap=True)
    for heading in ('attempts', 'waited', 'took'):
        table.add_column(heading, justify='right')
    table.add_column('why this robot')
    for line in summary.tasks:
        table.add_row(
            line.task_id,
            line.what,
            Text(line.state.lower(), style=STATE_STYLES[TaskState[line.state]]),
            line.robot,
            str(line.attempts),
            _seconds(line.waited_s),
            _seconds(line.took_s),
            Text(line.why, style='dim'),
        )
    return table


def _faults(summary: RunSummary) -> Table:
    table = titled_table('Faults', 'at', 'robot', 'failure', 'took effect', 'measured')
    table.columns[0].justify = 'right'
    for fault in summary.faults:
        what = fault.failure.replace('_', ' ') + (' (the leader)' if fault.was_leader else '')
        bit = Text('yes', style='green') if fault.has_bitten else Text('NO', style='bold red')
        table.add_row(_seconds(fault.at_s), fault.robot, what, bit, fault.detail)
    return table


def _camera(walk: CameraWalk) -> Iterable[RenderableType]:
    table = titled_table(f'{walk.robot}: {walk.ladder}', 'results from', 'time', 'true speed')
    for source in dict.fromkeys(one.source for one in walk.stretches):
        stretches = [one for one in walk.stretches if one.source == source]
        seconds = sum(one.until_s - one.from_s for one in stretches)
        speed = sum(one.metres for one in stretches) / seconds if seconds else 0.0
        table.add_row(source, _seconds(seconds), f'{speed:.2f} m/s')
    yield table
    nearest = 'none' if walk.nearest_person_m is None else f'{walk.nearest_person_m:.2f} m'
    yield Text(
        f'Blind beyond braking: {walk.blind_m:.2f} m; nearest person: {nearest}; '
        f'falls: {walk.falls}; elections: {walk.elections}'
    )


def _apart(lines: Iterable[ApartLine]) -> Table:
    table = titled_table('Done without a leader', 'robot', 'task', 'outcome')
    for line in lines:
        style = '' if line.became == 'counts' else 'yellow'
        table.add_row(line.robot, line.task_id, Text(line.why, style=style))
    return table


def _verdicts(verdicts: Iterable[Verdict]) -> Table:
    table = titled_table(
        'Invariants, from the recorded events', '', 'invariant', 'verdict', 'evidence'
    )
    for verdict in verdicts:
        evidence = Text(verdict.evidence, style='dim')
        table.add_row(verdict.invariant, verdict.promise, _verdict_word(verdict), evidence)
    return table


def _verdict_word(verdict: Verdict) -> Text:
    if not verdict.holds:
        return Text('BROKEN', style='bold red')
    if not verdict.checked:
        return Text('not tested', style='yellow')
    return Text('held', style='green')


def _offences(verdicts: Iterable[Verdict]) -> Iterable[Text]:
    for verdict in verdicts:
        for offence in verdict.offences[:OFFENCES_SHOWN]:
            yield Text(f'  {verdict.invariant}: {offence.text}', style='red')
        left = len(verdict.offences) - OFFENCES_SHOWN
        if left > 0:
            yield Text(f'  {verdict.invariant}: and {left} more', style='red')


def _failover_line(failover: Failover) -> Text:
    if failover.took_s is None:
        return Text(f'Failover: nobody took over from {failover.died}', style='bold red')
    return Text(
        f'Failover: {failover.died} died as leader at {failover.at_s:.1f} s; '
        f'{failover.successor} led {failover.took_s:.2f} s later'
    )


def _return_line(back: Return) -> Text:
    ending = 'did not rejoin'
    if back.joined:
        ending = f'joined again and was awarded {back.awards_since} tasks since'
    return Text(f'Return: {back.robot} was away for {back.away_s:.1f} s, {ending}')


def titled_table(title: str, *headings: str) -> Table:
    """An empty table in the style of the report."""
    return Table(*headings, title=title, title_justify='left', box=box.SIMPLE_HEAD, pad_edge=False)


def _seconds(duration: float | None) -> str:
    return '' if duration is None else f'{duration:.1f} s'
