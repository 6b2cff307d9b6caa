# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The real walking skill where two bodies cannot pass each other, and no aisle is reserved."""

from itertools import pairwise

import pytest

from muster.core.types import Outcome
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics

XS = {'west': 1, 'before': 3, 'behind': 5, 'east': 7}
ROOMS = {
    'name': 'rooms',
    'bounds': [0, 0, 8, 6],
    'walls': [{'start': [4, 0], 'end': [4, 2.45]}, {'start': [4, 3.55], 'end': [4, 6]}],
    'places': {name: {'x': x, 'y': 3} for name, x in XS.items()},
    'lanes': list(pairwise(XS)),
}


@pytest.mark.parametrize('west_x', [2.5, 3.2])
def test_two_that_meet_in_a_doorway_both_get_through(west_x):
    world = World.model_validate(ROOMS)
    stage = Stage(world, {'a': (west_x, 3, 0), 'b': (5.5, 3, 3.14)}, tier='kinematic')
    stage.perform('a', GoTo(task('go_to', 'east'), world))
    stage.perform('b', GoTo(task('go_to', 'west'), world))
    assert stage.run(60.0)
    assert {end.outcome for end in stage.ends.values()} == {Outcome.SUCCEEDED}
    assert stage.closest_m > 0.5
