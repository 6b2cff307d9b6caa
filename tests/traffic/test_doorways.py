# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Doorways count as aisles, and a crowd gets through them."""

import itertools

import pytest

from muster.core.types import Pose2D
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import spots_of

from .floors import Site, closet, two_rooms


@pytest.mark.parametrize(
    ('thickness', 'shift', 'slant'), list(itertools.product((0.02, 0.3), (0, 0.07, 0.1), (0, 1.0)))
)
@pytest.mark.parametrize(('width', 'is_narrow'), [(1.0, True), (1.4, True), (2.2, False)])
def test_a_doorway_is_found_in_any_wall_at_any_angle(width, is_narrow, thickness, shift, slant):
    x, half = 4 + shift, (width + thickness) / 2
    spans = ((0, 3 - half), (3 + half, 6))
    walls = [{'start': (x, a), 'end': (x, b), 'thickness': thickness} for a, b in spans]
    places = {'a': {'x': 1, 'y': 3 - slant}, 'b': {'x': 7, 'y': 3 + slant}}
    world = two_rooms() | {'walls': walls, 'places': places, 'lanes': [('a', 'b')]}
    spots = spots_of(World.model_validate(world))
    assert spots.is_in_aisle(Pose2D(x, 3)) == is_narrow
    assert not any(spots.is_in_aisle(Pose2D(x + side, 3)) for side in (-1.2, 1.2))


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('world', [two_rooms(), closet()])
def test_a_crowd_gets_through_a_doorway_both_ways(tmp_path, world):
    site = Site(tmp_path, world, [(1, 1.5), (1, 4.5), (2.5, 1.5)])
    for _ in range(5):
        site.submit('east', 'west')
    site.until(site.in_aisles, 20)
    site.until_all_done(170)
    assert all(not task.failed_on for task in site.run.ledger.tasks.values())
