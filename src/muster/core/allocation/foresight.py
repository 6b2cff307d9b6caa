# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bids that a leader works out itself, where they follow from what it knows.

Asking the robots takes two messages each, and the time of the slowest. A robot that knows nothing
of its own says nothing new: its bids follow from its last report and the ledger, by the functions
that it would use itself. So they are the same to the cent, as long as the report is fresh.
"""

from __future__ import annotations

from collections.abc import Sequence

from muster.core.allocation.bidder import offer, shortcomings, without_the_lost
from muster.core.allocation.formulation import Formulation, TeamProfile, Work
from muster.core.allocation.messages import Bid, RobotModel
from muster.core.allocation.search import quotes_of_all
from muster.core.types import RobotId


def foresee(
    team: TeamProfile, robots: Sequence[RobotModel], stated: Formulation, lots: Sequence[Work]
) -> dict[RobotId, tuple[Bid, ...]]:
    """What each robot would bid on each lot; nothing where tasks of the plan are tied to others:
    a robot prices those as if they stood alone, and a leader sees them together.

    Parameters
    ----------
    stated : the whole team's problem, with `robots` in this order.
    """
    if len(stated.tab.tied) or any(lot.size > 1 for lot in lots):
        return {}
    if team.has_restrictions and any(team.roadmap_for(x) is not team.roadmap for x in robots):
        return {}  # the plan has only estimates of their detours
    slots = [slot for lot in lots for slot in stated.slots_of(lot.task_id)]
    paths = {n: route and without_the_lost(stated, n) for n, route in enumerate(stated.routes)}
    offered = quotes_of_all(stated.problem, paths, slots, stated.tab)
    bids = {}
    for number, model in enumerate(robots):
        lacks = [words for lot in lots for words in shortcomings(team, model, lot)]
        bids[model.robot] = tuple(
            Bid(refusal=words) if words else offer(found)
            for words, found in zip(lacks, offered[number], strict=True)
        )
    return bids
