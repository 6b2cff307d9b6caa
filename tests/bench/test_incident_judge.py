# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The judge of `bench/incidents.py` counts by the truth."""

import importlib
from pathlib import Path

import pytest
from msgspec.structs import replace
from tests.simulation.small_shifts import fall, in_the_rooms


@pytest.fixture
def judge(monkeypatch):
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / 'bench')
    return importlib.import_module('parts.incidents.judge')


def play(judge):
    shift = in_the_rooms(fall(2.0, 'r1', None), operator_s=5.0, seconds=10.0)
    return (
        importlib.import_module('incidents').report_of([judge.JudgedShift(shift).judge()]).figures
    )


def test_a_fall_is_one_true_incident_with_a_banner(judge):
    figures = play(judge)
    assert (figures['incidents'], figures['incidents_per_cause']) == (1, 1.0)
    assert (figures['causes_missed'], figures['false_incidents']) == (0, 0)
    assert figures['seconds_to_banner'] <= 2.0


def test_an_incident_about_the_wrong_robot_is_false_and_misses_its_cause(judge, monkeypatch):
    real = judge.incidents_of
    monkeypatch.setattr(
        judge, 'incidents_of', lambda *given: [replace(x, subject='r2') for x in real(*given)]
    )
    figures = play(judge)
    assert (figures['causes_missed'], figures['false_incidents']) == (1, 1)
