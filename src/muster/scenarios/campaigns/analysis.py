# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The result of each configuration, and the smallest team that meets a goal."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from muster.scenarios.campaigns.bottleneck import Bottleneck, bottleneck
from muster.scenarios.campaigns.campaign_file import Configuration, Plan
from muster.scenarios.campaigns.estimates import Estimate, Summary, estimates
from muster.scenarios.campaigns.judging import Judgement, Verdict, judge
from muster.scenarios.campaigns.store import Store

__all__ = ['SIZE_AXES', 'Answer', 'Estimate', 'Row', 'estimates', 'row_of', 'rows']
__all__ += ['smallest_teams', 'team_of']

SIZE_AXES = ('robots', 'docks', 'squads')
"""What makes a team small, the most important first."""


@dataclass(frozen=True)
class Row:
    """One configuration over its seeds."""

    configuration: Configuration
    runs: int
    """That were measured."""
    estimates: dict[str, Estimate]
    meets_goal: bool | None
    """None without a goal."""
    may_meet_goal: bool = False
    """It is not shown to miss it."""
    judgement: Judgement = Judgement(Verdict.NONE)  # noqa: RUF009
    bottleneck: Bottleneck | None = None
    doing: Mapping[str, float] = field(default_factory=dict)
    """Shares of the robots' time."""

    @property
    def verdict(self) -> Verdict:
        return self.judgement.verdict


@dataclass(frozen=True)
class Answer:
    """The smallest team for one combination of the other axes."""

    given: Configuration
    team: Row | None
    """None: no team is shown to meet the goal."""
    undecided: Row | None
    """The smallest team below that one which more or longer runs may show to meet it."""
    rejected: Row | None = None
    """The largest team below that one which misses it."""


def row_of(plan: Plan, store: Store, configuration: Configuration) -> Row:
    """From the runs that are stored."""
    key, summary = plan.key(configuration), Summary()
    for values, details in store.of_configuration(key):
        summary.add(values, details)
    found, made = summary.estimates(), store.seeds_of(key)
    if plan.campaign.search and not made:
        judgement = Judgement(Verdict.NOT_TRIED)
    else:
        is_complete = summary.runs == plan.seeds_beyond(max(made, default=0))
        judgement = judge(plan, configuration, summary, found, is_complete)
    has_goal, is_met = plan.campaign.goal is not None, judgement.verdict is Verdict.MEETS
    return Row(
        configuration,
        summary.runs,
        found,
        is_met if has_goal else None,
        has_goal and (is_met or judgement.verdict.is_undecided),
        judgement,
        bottleneck(summary.use, summary.waiting),
        summary.doing,
    )


def rows(plan: Plan, store: Store, given: Configuration | None = None) -> Iterator[Row]:
    """One for each configuration, or for each with some given values."""
    return (row_of(plan, store, one) for one in plan.configurations(given))


def smallest_teams(plan: Plan, store: Store) -> Iterator[Answer]:
    """For each combination of the other axes, the fewest robots, then docks, then squads that meet
    the goal. None without a goal."""
    if plan.campaign.goal is None:
        return
    for given in plan.combinations([one for one in plan.campaign.axes if one not in SIZE_AXES]):
        team = undecided = rejected = None
        for row in sorted(rows(plan, store, given), key=_size):
            if row.meets_goal:
                team = row
                break
            if row.may_meet_goal:
                undecided = undecided or row
            elif row.runs:
                rejected = row
        yield Answer(given, team, undecided, rejected)


def team_of(row: Row) -> Configuration:
    """The values that make up its size."""
    return {axis: row.configuration[axis] for axis in SIZE_AXES if axis in row.configuration}


def _size(row: Row) -> list[float]:
    return [math.inf if one is None else float(one) for one in team_of(row).values()]
