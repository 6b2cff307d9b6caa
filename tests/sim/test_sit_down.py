# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that sit down to rest, and get up to work."""

from __future__ import annotations

from typing import Literal

import pytest

from muster.core.types import ConfigurationError, Outcome
from muster.runtime.files.world_file import Place, World
from muster.skills.go_to import GoTo
from muster.skills.sit_down import SitDown

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics

FLOOR = World(
    name='lounge',
    bounds=(-4, -4, 4, 4),
    places={'stool': Place(x=1.0, y=0.0, yaw=1.571, kind='seat'), 'desk': Place(x=-1, y=1)},
    lanes=(('stool', 'desk'),),
)


@pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
def test_a_robot_sits_until_it_is_told_to_walk(tier: Literal['dynamic', 'kinematic']) -> None:
    stage = Stage(FLOOR, {'a': (-0.5, 0.0, 0.0)}, tier)
    standing = stage.snapshot
    stage.perform('a', SitDown(task('sit_down', 'stool'), FLOOR))
    assert stage.run(30.0)
    assert stage.ends['a'].outcome is Outcome.SUCCEEDED, stage.ends['a'].detail
    stage.run(4.0, until=lambda: False)
    seated = stage.snapshot
    assert seated.is_sitting.all()
    assert not seated.is_fallen.any()
    assert seated.position[0, 2] == pytest.approx(standing.position[0, 2] - 0.26, abs=0.06)
    saved = stage.world.save()
    for _ in range(2):
        stage.perform('a', GoTo(task('go_to', 'desk'), FLOOR))
        assert stage.run(30.0)
        assert stage.ends['a'].outcome is Outcome.SUCCEEDED, stage.ends['a'].detail
        assert not stage.snapshot.is_sitting.any()
        assert 'fell' not in [event.kind for event in stage.world.events()]
        stage.world.restore(saved)


def test_only_seats_are_sat_on() -> None:
    with pytest.raises(ConfigurationError, match='desk is no seat; there are stool'):
        SitDown(task('sit_down', 'desk'), FLOOR)
