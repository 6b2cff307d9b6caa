# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What counts as one robot's progress, and when its failures are reported."""

import math

import pytest
from tests.plane import pose

from muster.core.progress.headway import Headway


def stalled_s(states, counts_aims=True):
    """The time without progress after each aim, pose and share. They come a second apart."""
    headway = Headway(counts_aims)
    return [
        headway.note(*state, now) or headway.seconds(now) for now, state in enumerate(states, 10)
    ]


@pytest.mark.parametrize('heading', [1, 1j])
def test_each_metre_of_new_floor_is_progress(heading):
    assert stalled_s(('a', pose(5 + 0.5 * n * heading), 0) for n in range(20)) == [0, 1] * 10


def test_pacing_is_no_progress_after_the_second_visit():
    assert stalled_s(('a', pose(2 * (n % 2)), 0) for n in range(9)) == [0, 0, 0, 0, 0, 1, 2, 3, 4]


def test_walking_back_out_of_a_dead_end_is_progress():
    assert not any(stalled_s(('a', pose(x), 0) for x in (*range(9), *range(9, 0, -1))))


@pytest.mark.parametrize(('aim', 'level'), [('b', ''), ('a', 'up')])
def test_floor_counts_anew_for_another_aim_or_level(aim, level):
    states = [
        (x, pose(2 * (n % 2), level=on), 0)
        for x, on in (('a', ''), (aim, level))
        for n in range(8)
    ]
    assert stalled_s(states)[7:12] == [3, 0, 0, 0, 0]


def test_work_on_the_spot_must_exceed_its_best():
    assert stalled_s(('a', pose(0), x) for x in (0.2, 0.2, 0.5, 0.1, 0.5, 0.6)) == [
        0,
        1,
        0,
        1,
        2,
        0,
    ]


def test_the_end_of_a_wait_is_no_progress_by_itself():
    headway = Headway()
    for now, share, waits in ((0, 0.3, True), (9, 0.4, True), (40, 0.4, False)):
        headway.note('a', pose(0), share, now, waits)
    assert headway.seconds(40) == 40


@pytest.mark.parametrize(('moved', 'last'), [(0.29, 3), (0.31, 0)])
def test_turning_between_the_same_aims_on_the_spot_is_no_progress(moved, last):
    assert stalled_s([*((x, pose(5), 0) for x in 'abab'), ('a', pose(5 + moved), 0)]) == [
        0,
        0,
        1,
        2,
        last,
    ]


def test_a_pose_that_is_no_number_is_no_progress():
    assert stalled_s(('a', pose(x), 0) for x in (0, math.nan, math.inf)) == [0, 1, 2]


def test_idle_time_does_not_count():
    headway = Headway()
    headway.note('a', pose(0), 0, 10)
    headway.since = math.inf
    assert headway.seconds(50) == 0
    headway.note('a', pose(0), 0, 60)
    assert (headway.seconds(65), headway.aimed_at) == (5, 60)


@pytest.mark.parametrize('step', [0.1, 0.1 + 0.1j, 0.25j, 0.45])
def test_a_walk_back_is_progress_but_a_stride_onto_trodden_floor_is_not(step):
    headway, long_walk = Headway(), [step * (100 - abs(n)) for n in range(-100, 101)]
    for now, at in enumerate(long_walk):
        headway.note('there and back', pose(at), 0, now)
        assert headway.seconds(now) * abs(step) < 3
    for now, at in enumerate([0, *[0.9, 0.55, 0.2, 0.55] * 5, 1.0]):
        headway.note('pacing', pose(at), 0, 1000 + now)
    assert headway.since == 1000


def test_a_new_aim_need_not_count_but_the_walk_to_it_does():
    regrasps = [(n // 2, pose(0.1 * n), 0.5) for n in range(6)]
    assert stalled_s(regrasps) == [0, 1, 0, 1, 0, 1]
    assert stalled_s(regrasps, counts_aims=False) == [0, 1, 2, 3, 4, 5]
    shuttle = [(n, pose(2 * (n % 2)), 0) for n in range(9)]
    assert not any(stalled_s(shuttle, counts_aims=False))


def test_a_repeated_attempt_gains_nothing_from_its_share_or_from_floor_that_it_has_paced():
    headway = Headway(counts_aims=False)
    for now in range(60):
        leg, part = divmod(now, 5)
        x = 0.4 * (5 - part if leg % 2 else part)
        headway.note(leg, pose(x), part / 10, now, repeats=now >= 20)
    assert headway.seconds(60) >= 40
    for now in range(60, 70):
        headway.note('onward', pose(0.5j * (now - 59)), 0.0, now, repeats=True)
    assert headway.seconds(69) <= 1
