# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot with a camera ladder is judged by its true track, and not by its own limits."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from PIL import Image

from muster.dashboard.camera_plot import draw_camera_walk
from muster.invariants.camera_walk import CameraTerms, CameraWalk, judge_walk
from muster.invariants.record import CAMERA_RESULT, FAULT_INJECTED, Record

TERMS = CameraTerms('a', 'eyes', ('full', 'small'), frozenset(), 2.0, True, 0.25, 0.6, 0.8)
TIMES = np.arange(0.0, 20.0, 0.08)


def result(at: float, rung: str, lender: str = '') -> Record:
    data = {'ladder': 'eyes', 'rung': rung, 'lender': lender, 'age_s': 0.5}
    return Record(at=at, steady=at, kind=CAMERA_RESULT, subject='a', data=data)


HISTORY = [
    *(result(at, 'full') for at in (0, 1, 2)),
    Record(at=2.5, steady=2.5, kind=FAULT_INJECTED, subject='a'),
    *(result(at, 'full', 'b') for at in (3, 4)),
    *(result(at, 'small') for at in (5, 6)),
]
"""The last picture was taken at 5.5 s, so the robot is blind from 7.5 s."""


def walk(stops_at: float, person_y: float = 2.0, terms=TERMS, more=()) -> CameraWalk:
    track = np.column_stack((0.5 * np.minimum(TIMES, stops_at), 0.0 * TIMES))
    people = np.tile((1.0, person_y), (len(TIMES), 1, 1))
    return judge_walk([*HISTORY, *more], terms, TIMES, track, people)


def test_a_robot_that_stops_in_time_passes_and_is_plotted(tmp_path: Path) -> None:
    judged = walk(8.0)
    assert [one.source for one in judged.stretches] == ['full', 'full on b', 'small', 'blind']
    assert judged.stretches[-1].from_s == pytest.approx(7.5, abs=0.1)
    assert judged.stretches[1].metres == pytest.approx(1.0, abs=0.05)
    assert (judged.blind_m, judged.nearest_person_m, judged.offences) == (0.0, 2.0, ())
    draw_camera_walk(HISTORY, judged, 0.0, tmp_path / 'plot.png')
    with Image.open(tmp_path / 'plot.png') as plot:
        colours = {colour[:3] for _, colour in plot.getcolors(100_000)}
    assert colours >= {(0x44, 0x77, 0xAA), (0xCC, 0xBB, 0x44), (0xAA, 0x33, 0x77)}


def test_walking_on_while_blind_fails() -> None:
    judged = walk(11.5)
    assert judged.blind_m == pytest.approx(2.0 - 0.3 - 0.16 - 0.1, abs=0.05)
    assert 'too far while it was blind' in judged.offences[0]
    assert not walk(11.5, terms=replace(TERMS, guards=False)).offences


def test_the_results_of_a_blind_rung_do_not_count() -> None:
    assert walk(8.0, terms=replace(TERMS, blind_rungs=frozenset({'small'}))).offences


def test_touching_a_person_fails() -> None:
    assert walk(8.0, 0.45).offences == ('a touched a person: they were 0.45 m apart',)


def test_falls_and_elections_are_counted() -> None:
    fall = Record(at=9, steady=9, kind='robot_unfit', subject='a', detail='fallen')
    judged = walk(8.0, more=[fall, Record(at=9, steady=9, kind='leader_elected')])
    assert (judged.falls, judged.elections) == (1, 1)
