# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking bodies that turn during their last metre."""

import math

import pytest

from muster.execution.route_follower import TURN_LIMIT


@pytest.mark.physics
def test_a_g1_and_a_t1_arrive_sideways_and_backwards_without_a_fall():
    from arrivals import Case, arrive

    cases = [Case('unitree_g1', True), Case('booster_t1', False)]
    trips, falls = arrive(cases, [math.pi, -math.pi / 2])
    assert (len(trips), falls) == (4, 0)
    for trip in trips:
        assert trip.has_succeeded
        assert trip.miss_m < 0.15
        assert trip.miss_deg < 10.0
        assert trip.settling_s < math.pi / TURN_LIMIT  # Half a turn on the spot takes so long.
