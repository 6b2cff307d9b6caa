# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""stand_by: a robot that has fallen is helped up while another one stands beside it."""

from __future__ import annotations

import math

import pytest

from muster.core.types import ConfigurationError, Outcome
from muster.skills.stand_by import StandBy

from .stage import Stage, warehouse
from .tasks import task


@pytest.mark.physics
def test_who_has_fallen_is_up_again_once_somebody_stands_by() -> None:
    world = warehouse()
    starts = {'a': (0.2, 0.0, 0.0), 'b': (6.0, 0.0, math.pi)}
    stage = Stage(world, starts, hoist_after_s=1.0, hoist_needs_company=True)
    stage.fell('a')
    assert stage.snapshot.is_fallen[0], 'nobody was there who could have helped it up'
    lies_at = stage.snapshot.pose(0)
    spec = task('stand_by', (lies_at.x, lies_at.y), parameters='{"robot": "a"}')
    stage.perform('b', StandBy(spec, world))
    assert stage.run(40.0)
    assert stage.ends['b'].outcome is Outcome.SUCCEEDED
    assert stage.ends['b'].detail == 'a is on its feet'
    assert not stage.snapshot.is_fallen.any()
    helper = stage.snapshot.pose(1)
    assert 0.9 < math.hypot(helper.x - lies_at.x, helper.y - lies_at.y) < 2.0
    assert not stage.touched


def test_who_needs_company_must_be_told() -> None:
    with pytest.raises(ConfigurationError, match='needs the parameter robot'):
        StandBy(task('stand_by', 'middle_west'), warehouse())
