# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The result of each configuration, from its stored runs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from muster.core.shift.bottleneck import ROBOTS, Bottleneck, bottleneck
from muster.scenarios.campaigns.campaign_file import Configuration, Plan
from muster.scenarios.campaigns.estimates import Estimate, Summary
from muster.scenarios.campaigns.judging import Judgement, Verdict, judge
from muster.scenarios.campaigns.store import CountedFallback, Store

OF_SIZE = frozenset({'broken_invariants', 'energy_per_task_j'})
"""Metrics that may be better in a smaller team."""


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
    fallbacks: tuple[CountedFallback, ...] = ()

    @property
    def verdict(self) -> Verdict:
        return self.judgement.verdict

    @property
    def limit(self) -> str:
        """The kind of its bottleneck; the robots if none is known."""
        return self.bottleneck.kind if self.bottleneck else ROBOTS

    @property
    def fails_for_lack(self) -> bool:
        """It fails in a way that having less would not mend."""
        is_failing = self.verdict in (Verdict.MISSES, Verdict.OVERLOADED)
        return is_failing and OF_SIZE.isdisjoint(self.judgement.missed)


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
        tuple(store.fallbacks(key)),
    )


def rows(plan: Plan, store: Store, given: Configuration | None = None) -> Iterator[Row]:
    """One for each configuration, or for each with some given values."""
    return (row_of(plan, store, one) for one in plan.configurations(given))
