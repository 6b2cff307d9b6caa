# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The smallest team that meets a goal."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass

from muster.core.shift.bottleneck import ROBOTS
from muster.scenarios.campaigns.campaign_file import Configuration, Plan
from muster.scenarios.campaigns.rows import Row, rows
from muster.scenarios.campaigns.search import next_jobs
from muster.scenarios.campaigns.store import Store

SIZE_AXES = ('robots', 'docks', 'squads')
"""What makes a team small, the most important first."""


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


def smallest_teams(plan: Plan, store: Store) -> Iterator[Answer]:
    """For each combination of the other axes, the fewest robots, then docks, then squads that meet
    the goal. None without a goal."""
    if plan.campaign.goal is None:
        return
    searched = next_jobs(plan, store) if plan.campaign.search else ()
    pending = {plan.key(job.configuration) for job in searched}
    for given in plan.combinations([one for one in plan.campaign.axes if one not in SIZE_AXES]):
        team = rejected = None
        undecided: list[Row] = []
        for row in sorted(rows(plan, store, given), key=_size):
            if row.meets_goal:
                team = row
                break
            if row.may_meet_goal or (pending and plan.key(row.configuration) in pending):
                undecided.append(row)
            elif row.runs:
                rejected = row
                if row.fails_for_lack and row.limit == ROBOTS:
                    undecided = [one for one in undecided if not _has_fewer_robots(one, row)]
        yield Answer(given, team, next(iter(undecided), None), rejected)


def _has_fewer_robots(one: Row, other: Row) -> bool:
    """Whether that is all that sets a smaller team apart."""
    return one.configuration | {'robots': 0} == other.configuration | {'robots': 0}


def team_of(row: Row) -> Configuration:
    """The values that make up its size."""
    return {axis: row.configuration[axis] for axis in SIZE_AXES if axis in row.configuration}


def _size(row: Row) -> list[float]:
    return [math.inf if one is None else float(one) for one in team_of(row).values()]
