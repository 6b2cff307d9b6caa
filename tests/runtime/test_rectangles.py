# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

import numpy as np
import pytest

from muster.runtime.files.rectangles import GRID_POINTS, distances, least_distances


@pytest.mark.parametrize(('extent', 'longest_m'), [((60, 60), 1), ((400, 3), 30), ((0, 0), 2)])
def test_the_grid_finds_the_distance_to_the_nearest_rectangle(extent, longest_m):
    rng = np.random.default_rng(0)
    yaw, sizes = rng.uniform(0, 7, 60), rng.uniform(0, (longest_m, 0.5), (60, 2))
    rectangles = np.vstack((rng.uniform(0, extent, (60, 2)).T, sizes.T, np.cos(yaw), np.sin(yaw)))
    points = rng.uniform(-40, np.add(extent, 40), (10 * GRID_POINTS, 2))
    points[0] = np.nan
    for some in (points, points + 1000):
        expected = distances(some, rectangles).min(axis=1)
        np.testing.assert_array_equal(least_distances(some, rectangles), expected)
