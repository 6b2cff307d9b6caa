# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The gates fail a version for what it does worse than the old one, and for nothing else."""

import numpy as np
import pytest

from muster.core.model_versions import Gates, Phase
from muster.extensions.rollout.rules.gates import Call, Trial

ONE = [np.ones(4, np.float32)]
GOOD, LATE = Call(0.002, ONE), Call(0.011)


def verdict(old, new, now=60.0):
    trial = Trial(Gates(), deadline_s=0.01, now=0.0)
    for pair in zip(old, new, strict=True):
        trial.add(*pair)
    return trial.verdict(now)


@pytest.mark.parametrize(
    ('new', 'gate'),
    [
        ([Call(0.004, ONE)] * 100, 'latency'),
        ([LATE] * 10 + [GOOD] * 90, 'missed deadlines'),
        ([Call(0.002, ONE, is_best_rung=False)] * 200, 'missed deadlines'),
        ([Call(0.002, ONE, False, 'not finite')] + [GOOD] * 99, 'bad outputs'),
        ([Call(0.0, flaw='too long', is_refusal=True)] + [GOOD] * 99, 'bad outputs'),
        ([Call(0.002, [np.full(4, 1.3)])] * 100, 'disagreement'),
        ([Call(0.002, [np.ones(5)])] * 100, 'disagreement'),
    ],
)
def test_each_gate_fails(new, gate):
    phase, reason = verdict([GOOD] * len(new), new)
    assert (phase, reason.partition(':')[0]) == (Phase.FAILED, gate)


@pytest.mark.parametrize(
    ('old', 'new'),
    [
        ([GOOD] * 100, [LATE] * 4 + [GOOD] * 96),
        ([GOOD] * 200, [LATE] + [Call(0.0, is_best_rung=False)] * 99 + [GOOD] * 100),
        ([LATE] * 40 + [GOOD] * 60, [GOOD] * 60 + [LATE] * 40),
        ([Call(0.0001, ONE)] * 100, [Call(0.0005, ONE)] * 100),
        ([Call(0.0, flaw='bad', is_refusal=True)] + [GOOD] * 99,) * 2,
    ],
)
def test_what_the_computer_or_the_caller_does_to_both_passes(old, new):
    assert verdict(old, new) == (Phase.PASSED, '')


def test_time_and_requests_are_both_needed():
    assert verdict([GOOD] * 100, [GOOD] * 100, now=59.0)[0] is Phase.TRYING
    assert verdict([GOOD] * 49, [GOOD] * 49)[0] is Phase.IDLE


@pytest.mark.parametrize(('others', 'phase'), [(20, Phase.PASSED), (30, Phase.FAILED)])
def test_classes_disagree_by_their_share(others, phase):
    old, other = Call(0.002, [np.array([1000])]), Call(0.002, [np.array([1001])])
    assert verdict([old] * 100, [old] * (100 - others) + [other] * others)[0] is phase
