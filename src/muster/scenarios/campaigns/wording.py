# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Metrics, goals and answers in words, for the report and the terminal."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from muster.core.shift.bottleneck import DOCKS, ROBOTS, Bottleneck
from muster.scenarios.campaigns.analysis import SIZE_AXES, Answer
from muster.scenarios.campaigns.campaign_file import Configuration, Goal, Plan, label
from muster.scenarios.campaigns.judging import CAPACITY, THROUGHPUT, Verdict
from muster.scenarios.campaigns.measuring import CHARGING, EMPTY
from muster.scenarios.campaigns.rows import Row
from muster.scenarios.campaigns.staging import described
from muster.scenarios.campaigns.store import CountedFallback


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
        digits = 0 if abs(value) >= 100 or not value else 1 if abs(value) >= 1 else 2
        return f'{value:,.{digits}f}'


SHOWN = {
    'tasks_per_hour': Shown(
        'Throughput', 'tasks per hour', 1, 'Tasks done. It cannot exceed the work that arrives.'
    ),
    'capacity_per_hour': Shown(
        'Capacity',
        'tasks per hour',
        1,
        'The throughput at which the robots, or a station, lift or zone, would be in use all the '
        'time. Far above the measured throughput, it is only a rough guide.',
    ),
    'robot_use': Shown(
        'Use of robots',
        '%',
        100,
        'Their time that is not idle: at work, charging or out of order.',
    ),
    'backlog_per_hour': Shown(
        'Backlog growth', 'tasks per hour', 1, 'The trend of the number of tasks that wait.'
    ),
    'order_time_s': Shown(
        'Order to done',
        's',
        1,
        "The mean time from a task's arrival until it is done, or else until the run ends.",
    ),
    'wait_mean_s': Shown('Waiting, mean', 's', 1, "From a task's arrival to its start."),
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
"""In the order in which the report shows them."""
VERDICTS = {
    Verdict.NONE: '',
    Verdict.MEETS: 'meets the goal',
    Verdict.MISSES: 'misses the goal',
    Verdict.OVERLOADED: 'overloaded',
    Verdict.OPEN: 'undecided',
    Verdict.TOO_SHORT: 'runs too short',
    Verdict.INCOMPLETE: 'runs missing',
    Verdict.NOT_TRIED: 'not tried yet',
}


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
        found = 'no team ' + ('is shown to meet' if answer.undecided else 'meets') + ' the goal'
    if answer.undecided is not None:
        found += f' ({_team(answer.undecided.configuration)} may do)'
    return f'with {described(answer.given)}: {found}' if answer.given else found


def reasons(plan: Plan, answer: Answer) -> Iterator[str]:
    """What was found of the smallest team, and of those that come nearest below it."""
    for row in (answer.team, answer.undecided, answer.rejected):
        if row is not None:
            yield f'{_team(row.configuration)}: {finding(plan, row)}'


def warnings(plan: Plan, rows: Iterable[Row]) -> Iterator[str]:
    """Of the configurations whose figures depend on the length of the runs."""
    for row in rows:
        if row.verdict in (Verdict.OVERLOADED, Verdict.TOO_SHORT):
            yield f'{described(row.configuration) or "the team"}: {finding(plan, row)}'


def finding(plan: Plan, row: Row) -> str:
    """A verdict with its cause or remedy, and the bottleneck."""
    parts = [_explained(plan, row)]
    if row.judgement.is_overloaded and row.verdict is not Verdict.OVERLOADED:
        parts.append(f'While work arrives, it is {_overload(plan, row)}')
    if row.bottleneck is not None and row.runs > 1:
        role = 'First limit with more work' if row.meets_goal else 'Bottleneck'
        role = 'Bottleneck' if row.judgement.is_overloaded else role
        parts.append(f'{role}: {named(row.bottleneck)}{_evidence(row.bottleneck)}')
    if row.doing.get(EMPTY):
        parts.append('Batteries ran empty')
    parts += (str(one) for one in row.fallbacks if one.is_defect)
    return '. '.join(filter(None, parts)) + '.'


def _explained(plan: Plan, row: Row) -> str:
    match row.verdict:
        case Verdict.OVERLOADED:
            return _overload(plan, row)
        case Verdict.MISSES:
            return f'misses the goal ({"; ".join(_stated(row, x) for x in row.judgement.missed)})'
        case Verdict.TOO_SHORT:
            return f'the runs are too short to judge; {_remedy(row)}'
        case Verdict.OPEN:
            why = 'one seed shows nothing' if row.runs == 1 else f'{row.runs} seeds do not tell'
            return f'undecided, as {why}; raise {"max_" * plan.campaign.search}seeds'
        case Verdict.MEETS if CAPACITY in row.estimates:
            return f'meets the goal, and could do about {_value(row, CAPACITY)}'
    return VERDICTS[row.verdict]


def _remedy(row: Row) -> str:
    if not (needed_s := row.judgement.needed_s):
        return 'too many tasks had not started at their end, so raise drain_s'
    step = 10 ** max(math.floor(math.log10(needed_s)) - 1, 0)
    return f'raise duration_s to {math.ceil(needed_s / step) * step} or more'


def _overload(plan: Plan, row: Row) -> str:
    offered = f'{plan.offered_per_hour(row.configuration):,.0f}'
    if (row.judgement.load or 0.0) > 1:
        return f'overloaded: it can do {_value(row, CAPACITY)}, but {offered} arrive'
    growth = _value(row, 'backlog_per_hour')
    return f'overloaded: its backlog grows by {growth}. Check that it is able to do every task'


def _stated(row: Row, metric: str) -> str:
    return f'{SHOWN[metric].title.lower()}: {_value(row, metric)}'


def _value(row: Row, metric: str) -> str:
    shown, one = SHOWN[metric], row.estimates[metric]
    return f'{"over " * (one.high == math.inf)}{shown.number(one.mean)} {shown.unit}'


def named(resource: Bottleneck) -> str:
    """`the lift east`"""
    return f'the {resource.kind} {resource.name}'.strip()


def _evidence(found: Bottleneck) -> str:
    told = [f'in use {found.use:.0%} of the time'] if found.use else []
    if found.kind != ROBOTS and found.waiting >= 0.005:
        kind = found.kind if found.kind == DOCKS else f'{found.kind}s'
        told.append(f'robots spend {found.waiting:.0%} of their time waiting for {kind}')
    return f' ({"; ".join(told)})'.replace('%', ' %') if told else ''


def fallback_notes(fallbacks: Sequence[CountedFallback]) -> Iterator[str]:
    """A line for each, and the remedy if runs failed because of them."""
    yield from map(str, fallbacks)
    if any(one.is_defect for one in fallbacks):
        yield 'Runs in which a plug-in failed have no figures. Correct it, and use --retry.'


def caveats(plan: Plan, answers: Iterable[Answer]) -> Iterator[str]:
    """What a planner must know before relying on the smallest teams."""
    if not plan.judges_steady_state:
        yield (
            f'These results are of muster {plan.release}, which discarded no warm-up and did not '
            'test for overload. Run the campaign again before you rely on them.'
        )
    elif plan.release:
        yield f'These results are of muster {plan.release}. Run the campaign again to update them.'
    has_costs = plan.team.get('costs') or any('costs' in axis for axis in plan.campaign.axes)
    if has_costs and not plan.records_fallbacks:
        yield 'That release did not record whether a custom cost failed.'
    goal = plan.campaign.goal
    wanted = goal.at_least.get(THROUGHPUT, 0.0) if goal and not plan.orders else 0.0
    never_charges = is_extrapolated = False
    for team in (one.team for one in answers if one.team and one.team.bottleneck):
        never_charges |= not (team.doing.get(CHARGING) or plan.orders)
        is_extrapolated |= wanted > plan.offered_per_hour(team.configuration)
    if never_charges:
        yield (
            'No robot had to charge in these runs, so a whole shift may need more robots. To '
            'include charging, raise duration_s until batteries run low.'
        )
    if is_extrapolated:
        yield (
            'The goal asks for more throughput than arrives, so it is judged by estimated '
            'capacity. To measure it, raise the rates.'
        )


def _team(configuration: Configuration) -> str:
    parts = (
        f'{label(count)} {axis[:-1] if count == 1 else axis}'
        for axis in SIZE_AXES
        if (count := configuration.get(axis)) is not None
    )
    return ', '.join(parts) or 'the given team'
