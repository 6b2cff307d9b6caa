# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Metrics, goals and answers in words, for the report and the terminal."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from muster.scenarios.campaigns.analysis import SIZE_AXES, Answer
from muster.scenarios.campaigns.campaign_file import Configuration, Goal, label
from muster.scenarios.campaigns.staging import described


class Shown(NamedTuple):
    """How people see a metric."""

    title: str
    unit: str
    factor: float
    """From the stored value to `unit`."""
    meaning: str

    @property
    def heading(self) -> str:
        return f'{self.title} [{self.unit}]'

    def number(self, value: float) -> str:
        value *= self.factor
        digits = 0 if value >= 100 or not value else 1 if value >= 1 else 2
        return f'{value:,.{digits}f}'


SHOWN = {
    'tasks_per_hour': Shown(
        'Throughput', 'tasks per hour', 1, 'Tasks done. It cannot exceed the work that arrives.'
    ),
    'wait_p50_s': Shown('Waiting, p50', 's', 1, 'Half of the tasks start within this time.'),
    'wait_p95_s': Shown('Waiting, p95', 's', 1, '95 % of the tasks start within this time.'),
    'missed_deadlines': Shown(
        'Missed deadlines', '%', 100, 'Of the tasks with a deadline, those late or not done.'
    ),
    'undone': Shown('Tasks not done', '%', 100, 'Failed, or still open at the end of the run.'),
    'energy_per_task_j': Shown(
        'Energy per task', 'kJ', 1e-3, 'From all batteries, those of idle robots included.'
    ),
    'broken_invariants': Shown(
        'Broken invariants',
        '% of runs',
        100,
        'A guarantee of muster failed, such as that no task is executed twice.',
    ),
}
"""In the order of `METRICS`."""


def limits(goal: Goal) -> Iterator[str]:
    """`Missed deadlines: at most 5 %`"""
    for side, given in (('at least', goal.at_least), ('at most', goal.at_most)):
        for name, value in given.items():
            shown = SHOWN[name]
            yield f'{shown.title}: {side} {value * shown.factor:g} {shown.unit}'


def tally(size: int, counts: Mapping[str, int]) -> str:
    """`8 runs: 5 ok, 3 not made yet`"""
    told = [f'{count} {status}' for status, count in counts.items()]
    if missing := size - sum(counts.values()):
        told.append(f'{missing} not made yet')
    return f'{size} {"run" if size == 1 else "runs"}: {", ".join(told)}'


def verdict(answer: Answer) -> str:
    """`with loss=0.2: 3 robots, 1 dock`"""
    if answer.team is not None:
        found = _team(answer.team.configuration)
    else:
        found = 'no team meets the goal' + (' so far' if answer.undecided else '')
    if answer.undecided is not None:
        found += f' ({_team(answer.undecided.configuration)} may do; more runs would tell)'
    return f'with {described(answer.given)}: {found}' if answer.given else found


def _team(configuration: Configuration) -> str:
    parts = (
        f'{label(count)} {axis[:-1] if count == 1 else axis}'
        for axis in SIZE_AXES
        if (count := configuration.get(axis)) is not None
    )
    return ', '.join(parts) or 'the given team'
