# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A camera asks seldom, so its ladder must recover in seconds, and not in a hundred calls."""

import pytest

from muster.models.selection.governor import LATE, Governor
from muster.models.selection.ladder import Ladder, Rung


def test_a_quick_model_with_few_pictures_recovers_soon():
    rungs = [Rung('full', 0.004), Rung('seldom', 0.004, every=4)]
    governor = Governor(Ladder('eyes', rungs, 0.2, 0.1, 2.0, is_paced=True), 0.0)
    governor.record(0, 0.1, 0.1, LATE)
    for number in range(1, 60):
        now = 0.8 * number
        if governor.rung and (rung := governor.trial(now)) is not None:
            governor.record(rung, 0.004, now)
        governor.record(governor.rung, 0.2 if now < 20 else 0.004, now)
        if not governor.rung:
            break
    assert 20 < now < 40


def test_a_late_picture_skips_the_rungs_that_are_only_a_little_faster():
    rungs = [Rung('full', 0.8), Rung('int8', 0.6), Rung('half', 0.2), Rung('tiny', 0.1)]
    for is_paced, wanted in ((True, 'half'), (False, 'int8')):
        governor = Governor(Ladder('eyes', rungs, 1.2, 1.2, 2.4, is_paced=is_paced), 0.0)
        assert governor.record(0, 1.2, 1.2, LATE).after == wanted


def test_a_best_rung_that_was_timed_on_a_busy_computer_keeps_its_place():
    rungs = [Rung('full', 1.3), Rung('half', 0.2)]
    governor = Governor(Ladder('eyes', rungs, 1.2, 1.2, 2.4, is_paced=True), 0.0)
    assert [governor.record(0, 0.8, 1.2 * number) for number in range(1, 9)] == [None] * 8


@pytest.mark.parametrize('can_return', [True, False])
def test_a_rung_whose_trial_would_overlap_the_next_picture_is_tried_in_charge(can_return):
    """The computer has one processor, so calls that overlap take twice as long."""
    rungs = [Rung('full', 0.8), Rung('int8', 0.6)]
    governor = Governor(Ladder('eyes', rungs, 1.2, 1.2, 2.4, is_paced=True), 0.0)
    governor.record(0, 1.2, 1.2, LATE)
    served = []
    for now in (1.2 * number for number in range(2, 102)):
        rung = governor.rung
        is_late = rung == 0 and not can_return
        governor.record(rung, 1.2 if is_late else rungs[rung].typical_s, now, LATE * is_late)
        served.append(rung)
        if (tried := governor.trial(now)) is not None:
            governor.record(tried, 1.2, now, LATE)
    assert served[20:] == [0] * 80 if can_return else 0 < served.count(0) < 8
