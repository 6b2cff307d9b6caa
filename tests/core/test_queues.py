# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The order of service, rule by rule."""

import itertools

from muster.core.queues import STARVING, Urgency, rank
from muster.core.types import TaskSpec

CLAIMS = [
    STARVING,
    Urgency(255, 1),
    Urgency(101),
    Urgency(100, 0.5),
    Urgency(100, 4e9),
    Urgency(),
    Urgency(99, 1),
]
"""From the first to be served to the last."""


def test_priority_goes_first_then_the_earlier_deadline_and_no_deadline_last():
    for earlier, later in itertools.combinations(CLAIMS, 2):
        assert rank(earlier, 9) < rank(later, 1)
        assert earlier.outranks(later) and not later.outranks(earlier)


def test_equal_claims_are_served_by_arrival_and_neither_outranks_the_other():
    for claim in CLAIMS:
        assert rank(claim, 1) < rank(claim, 2) and not rank(claim, 1).outranks(rank(claim, 2))


def test_requests_that_were_overtaken_eight_times_go_first_in_their_order():
    assert (
        rank(Urgency(0), 2, 8)
        < rank(Urgency(255, 1), 3, 9)
        < rank(STARVING, 1)
        < rank(Urgency(255), 0, 7)
    )


def test_a_robot_that_is_in_the_way_goes_before_all_others():
    assert rank(Urgency(0), 9, 8, True) < rank(Urgency(0), 8, 0, True) < rank(STARVING, 0, 8)


def test_a_task_claims_its_priority_and_deadline():
    assert Urgency.of(TaskSpec(kind='x', priority=7, deadline_s=9)) == Urgency(7, 9)
    assert Urgency.of(TaskSpec(kind='x')) == Urgency()
