# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A demo passes only if true poses show that its robots kept apart."""

import msgspec
import numpy as np
import pytest
from cli.sample_run import sample_run

from muster.invariants import Record, encode_line, read_history
from muster.invariants.record import SEPARATION_MEASURED
from muster.invariants.separation import check_separation, measure_separation
from muster.scenarios.play.summary import summarise


def measured(*tracks, ends_at=None):
    """Each track gives one robot's distance along a diagonal line, once a second."""
    positions = np.array(tracks, float).T[:, :, None] * (0.6, 0.8)
    found = measure_separation('abcd'[: len(tracks)], np.arange(len(positions)), positions)
    at = ends_at or len(positions) - 1
    return Record(at=at, steady=at, kind=SEPARATION_MEASURED, data=msgspec.to_builtins(found))


@pytest.mark.parametrize(
    ('track', 'passes'),
    [
        ([3, 0.51, 3, 3], True),
        ([3, 0.49, 3, 3], False),
        ([0.2, 0.4, 3, 3], True),
        ([0.2, 3, 3, 0.4], False),
        ([0.2, 0.2, 0.2, 0.2], False),
        ([3, np.nan, 3, 3], False),
        ([np.inf, 3, 3, 3], False),
    ],
)
def test_the_stored_events_decide_the_verdict(tmp_path, track, passes):
    history = [*sample_run().history, measured([0] * 4, [9] * 4, track)]
    (tmp_path / 'events.jsonl').write_bytes(b''.join(map(encode_line, history)))
    summary = summarise(read_history(tmp_path / 'events.jsonl'))
    assert (summary.verdicts[-1].invariant, summary.passed) == ('I9', passes)


def test_every_pair_that_touched_is_reported():
    record = measured([0, 0, 0], [2, 0.4, 2], [5, 5, 5], [7, 7, 5.1])
    pairs = [(''.join(one['robots']), one['at']) for one in record.data['nearest']]
    assert pairs == [('cd', 2), ('ab', 1)]
    assert len(check_separation(record).offences) == 2


def test_poses_that_end_before_the_run_do_not_pass():
    assert not check_separation(measured([0, 0], [3, 3], ends_at=10)).holds


def test_a_single_robot_passes_untested():
    verdict = check_separation(measured([0, 1]))
    assert (verdict.holds, verdict.checked) == (True, 0)


@pytest.mark.parametrize(('radius', 'metres', 'holds'), [(0.5, 0.7, False), (0.15, 0.45, True)])
def test_each_body_has_its_own_radius(radius, metres, holds):
    positions = np.array([[0, 3, 9, 9.6], [0, metres, 9, 9.6]])[:, :, None] * (1, 0)
    found = measure_separation('abcd', np.arange(2), positions, {'a': radius})
    record = Record(at=1, steady=1, kind=SEPARATION_MEASURED, data=msgspec.to_builtins(found))
    assert check_separation(record).holds == holds


def test_a_record_without_radii_is_judged_by_the_usual_size():
    record = measured([0, 0], [3, 0.49])
    del record.data['nearest'][0]['touch_m']
    assert not check_separation(record).holds
