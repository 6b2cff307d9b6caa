# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots carry a beam: they lift it together, keep together, and nobody is left with half of
it."""

from __future__ import annotations

import json
from pathlib import Path

import numpy as np
import pytest

from muster.core.types import ConfigurationError, Outcome
from muster.runtime.faults.failures import Failure
from muster.runtime.files.world_file import end_of, read_world
from muster.skills.carry_together import CarryTogether

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics

YARD = read_world(Path(__file__).parents[2] / 'config' / 'worlds' / 'yard.yaml')
BEAM = json.dumps({'parcel': 'beam_1'})


def _stage(goal: str = 'frame') -> Stage:
    stage = Stage(YARD, {'a': (-4.5, 2.0, 0.0), 'b': (-4.8, 0.4, 1.571)}, hoist_after_s=0.0)
    for robot in stage.names:
        work = task('carry_together', 'store_north', goal, parameters=BEAM)
        stage.perform(robot, CarryTogether(work, YARD))
    return stage


def _height(stage: Stage) -> float:
    return float(stage.snapshot.parcel_position[0, 2])


def test_two_bring_a_beam_round_a_corner() -> None:
    stage = _stage()
    assert stage.run(40.0, until=lambda: _height(stage) > 1.0), 'it should be on their shoulders'
    assert stage.run(80.0), stage.steps
    assert [end.outcome for end in stage.ends.values()] == [Outcome.SUCCEEDED] * 2, stage.ends
    assert _height(stage) < 0.15
    state = stage.snapshot
    assert not state.is_fallen.any()
    assert np.hypot(*(state.parcel_position[0, :2] - (4.0, 0.0))) < 2.0


def test_when_one_falls_the_other_sets_its_end_down() -> None:
    stage = _stage()
    assert stage.run(40.0, until=lambda: _height(stage) > 1.0)
    stage.run(2.0, until=lambda: False)
    stage.world.submit(99, Failure('b', 'torque_loss', 0.95))
    assert stage.run(10.0, until=lambda: 'b' in stage.ends)
    assert stage.run(10.0, until=lambda: getattr(stage.steps['a'].wait, 'kind', '') == 'partner')
    state = stage.snapshot
    assert state.is_fallen.tolist() == [False, True]
    assert not state.is_holding.any()
    assert _height(stage) < 0.15


def test_somebody_who_stands_beside_an_end_does_not_keep_it() -> None:
    """A robot that has fallen while carrying gets up there, and has nothing to do."""
    store, reach_m = YARD.places['store_north'], end_of(YARD.parcels[0])
    assert store.yaw == 0.0
    starts = {
        'a': (store.x - reach_m, store.y - 0.3, 1.571),
        'b': (store.x - reach_m, store.y - 2.0, 1.571),
        'idle': (store.x + reach_m + 0.45, store.y, 0.0),
    }
    stage = Stage(YARD, starts, hoist_after_s=0.0)
    for robot in ('a', 'b'):
        work = task('carry_together', 'store_north', 'frame', parameters=BEAM)
        stage.perform(robot, CarryTogether(work, YARD))
    assert stage.run(60.0, until=lambda: _height(stage) > 1.0), stage.steps


@pytest.mark.parametrize(
    ('parameters', 'complaint'),
    [
        ('', 'there is beam_1, beam_2'),
        ('{"parcel": "parcel_1"}', 'there is beam_1, beam_2'),
        ('[]', 'must be a JSON object'),
    ],
)
def test_what_one_can_carry_is_nothing_for_two(parameters: str, complaint: str) -> None:
    work = task('carry_together', 'store_north', 'frame', parameters=parameters)
    with pytest.raises(ConfigurationError, match=complaint):
        CarryTogether(work, YARD)
