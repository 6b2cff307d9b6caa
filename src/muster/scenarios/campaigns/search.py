# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the runs that find the smallest team.

The choice depends on the stored results alone. A search therefore resumes, and makes the same runs
on any number of workers.

1. It runs the fewest robots with the most docks, and takes the next team from the capacity that it
  measures.
2. Once a team meets the goal, it halves the gap to the largest that does not.
3. It then looks for the fewest docks for those robots in the same way.

A run with arrival rates ends early once over 150 tasks wait and chance cannot explain that, unless
it has failures or the goal allows overload. A grid never does so, and therefore does not share the
results of long runs with a search.

The search assumes that more docks do no harm, and that a team which is short of robots would do no
better with fewer. It does not assume that of a team with another bottleneck. Each number of
squads, and each combination of the other axes, has a search of its own, and these run side by
side.

A team starts with `seeds` runs. While its verdict is open, the number of runs is doubled, up to
`max_seeds`. The search thus judges a team several times, so it wrongly passes one that is right at
a limit a little more often than a campaign without a search does.

The search assumes that more docks do no harm, and that a team which is short of robots would do no
better with fewer.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Generator, Iterator, Sequence

from muster.core.shift.bottleneck import ROBOTS
from muster.scenarios.campaigns.campaign_file import Configuration, Plan
from muster.scenarios.campaigns.judging import CAPACITY, THROUGHPUT, Verdict
from muster.scenarios.campaigns.rows import Row, row_of
from muster.scenarios.campaigns.running import Job
from muster.scenarios.campaigns.store import Store

SEARCHED = ('robots', 'docks')
"""Axes along which more is taken to be better, unless the runs show otherwise."""
MOST_STEP = 4
"""Factor by which a team may be larger than the largest that was tried."""


def next_jobs(plan: Plan, store: Store) -> Iterator[Job]:
    """The runs that can be made now; none once the search has ended.

    It finds the fewest robots with the most docks, and then the fewest docks for those robots.
    """
    axes = plan.campaign.axes
    searched = [one for one in SEARCHED if one in axes and None not in axes[one]]
    for given in plan.combinations([one for one in axes if one not in searched]):
        chosen: Configuration | None = given | {one: max(axes[one]) for one in searched}
        for axis in searched or ['']:
            if chosen is not None:
                fixed = {name: value for name, value in chosen.items() if name != axis}
                line = sorted(plan.configurations(fixed), key=lambda one: one.get(axis, 0))
                chosen = yield from _along(plan, store, axis, line)


def _along(
    plan: Plan, store: Store, axis: str, line: Sequence[Configuration]
) -> Generator[Job, None, Configuration | None]:
    """The next runs among teams of growing size. If none are needed, it returns the first team
    that meets the goal."""
    tried: dict[int, Row] = {}
    for index, configuration in enumerate(line):
        if made := store.seeds_of(plan.key(configuration)):
            row = tried[index] = row_of(plan, store, configuration)
            count = plan.seeds_beyond(max(made))
            if row.verdict is Verdict.OPEN:
                count = plan.seeds_beyond(count)
            if missing := [seed for seed in range(count) if seed not in made]:
                yield from (Job(plan, configuration, seed) for seed in missing)
                return None
            if row.meets_goal:
                break
    untried = _next_to_try(plan, axis, line, tried)
    if untried is None:
        return next((row.configuration for row in tried.values() if row.meets_goal), None)
    yield from (Job(plan, line[untried], seed) for seed in range(plan.campaign.seeds))
    return None


def _next_to_try(
    plan: Plan, axis: str, line: Sequence[Configuration], tried: dict[int, Row]
) -> int | None:
    """Small teams come first, because their runs are cheap and they show the capacity needed."""
    if not tried:
        return 0 if line else None
    first, last = min(tried), max(tried)
    if first and not _rules_out(axis, None, tried[first]):
        return 0
    for below, above in itertools.pairwise(tried):
        if above - below > 1 and not _rules_out(axis, tried[below], tried[above]):
            return (below + above) // 2
    if tried[last].meets_goal or last == len(line) - 1:
        return None
    size = line[last][axis]
    factor = min(_shortfall(plan, tried[last]), MOST_STEP)
    # Steps grow, so that a goal which is far beyond keeping up takes few of them.
    least = max(math.ceil(size * factor), size + 2 ** max(len(tried) - 2, 0))
    return next((index for index, one in enumerate(line) if one[axis] >= least), len(line) - 1)


def _rules_out(axis: str, below: Row | None, above: Row) -> bool:
    """Whether no team between two can be shown to meet the goal. Too many robots can fail by being
    in each other's way, so such a failure says nothing about fewer, unless those fail alike."""
    if above.fails_for_lack and (axis != 'robots' or above.limit == ROBOTS):
        return True
    if below is None or above.verdict in (Verdict.MEETS, Verdict.OPEN, Verdict.INCOMPLETE):
        return False
    if Verdict.TOO_SHORT in (below.verdict, above.verdict):
        return below.verdict is above.verdict
    if above.fails_for_lack:
        return below.fails_for_lack and below.limit == above.limit
    return not below.may_meet_goal and below.judgement.missed == above.judgement.missed


def _shortfall(plan: Plan, row: Row) -> float:
    """The factor by which a team's capacity is too small, for its work or for the goal."""
    at_least = plan.campaign.goal.at_least if plan.campaign.goal else {}
    wanted = max(at_least.get(THROUGHPUT, 0.0), at_least.get(CAPACITY, 0.0))
    capacity = row.estimates.get(CAPACITY)
    if wanted and capacity and capacity.mean:
        return wanted / capacity.mean
    return row.judgement.load or 1.0
