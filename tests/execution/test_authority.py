# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body works only within its lease, and only for the newest attempt."""

import random

import pytest

from muster.core.coordinator.base.effects import ClearZone
from muster.execution.authority import Authority
from muster.execution.fencing import Fence


@pytest.mark.parametrize('is_exclusive', [False, True])
def test_nothing_is_allowed_before_the_first_renewal(is_exclusive):
    authority = Authority()
    assert authority.why_not(is_exclusive, 100.0, 0.0)
    assert authority.deadline(is_exclusive, 100.0) < 0
    authority.clear(ClearZone('narrows', 4))
    assert not authority.cleared(0.0).zone


@pytest.mark.parametrize(
    ('is_exclusive', 'lease_s', 'deadline'), [(True, 1, 11), (False, 1, 12), (True, 5, 12)]
)
def test_work_ends_with_the_lease_or_the_silence_of_the_coordinator(
    is_exclusive, lease_s, deadline
):
    authority = Authority()
    authority.renew(10.0, lease_s)
    assert authority.deadline(is_exclusive, 2.0) == deadline
    assert not authority.why_not(is_exclusive, 2.0, deadline - 0.001)
    assert authority.why_not(is_exclusive, 2.0, deadline + 0.001)


def test_a_renewal_may_shorten_the_lease_and_its_last_moment_is_excluded():
    authority = Authority()
    authority.renew(10.0, 5.0)
    authority.renew(11.0, 0.0)
    assert authority.why_not(True, 2.0, 11.0)


def test_a_zone_is_lost_with_the_lease():
    authority = Authority()
    authority.renew(10.0, 1.0)
    authority.clear(ClearZone('narrows', 4))
    assert authority.cleared(10.999) == ClearZone('narrows', 4)
    assert authority.cleared(11.0) == ClearZone('', 4)


def test_the_fence_admits_exactly_the_tokens_that_are_newer_than_all_of_their_task():
    rng = random.Random(0)
    for _ in range(50):
        fence, seen = Fence(), {'a': [], 'b': []}
        for _ in range(15):
            task, token = rng.choice('ab'), [rng.randrange(3) for _ in range(3)]
            is_new = token[0] >= 1 and all(token > one for one in seen[task])
            assert fence.admit(task, *token) == is_new
            seen[task].append(token)


def test_an_attempt_without_a_step_is_its_first_step():
    fence = Fence()
    assert fence.admit('a', 1)
    assert not fence.admit('a', 1, 0, 0)
    assert fence.admit('a', 1, 0, 1)


def test_a_full_fence_forgets_the_task_that_was_admitted_longest_ago():
    fence = Fence()
    assert all(fence.admit(str(n), 1) for n in range(10_000))
    assert not fence.admit('0', 1)
    assert fence.admit('0', 2) and fence.admit('new', 1)
    assert not fence.admit('0', 2) and not fence.admit('2', 1)
    assert fence.admit('1', 1)
