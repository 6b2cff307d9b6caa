# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Planning takes virtual time, so that a team notices a slow leader."""

import pytest

from .test_crowd import crowded


@pytest.mark.parametrize(('slowness', 'is_deposed'), [(2.0, False), (400.0, True)])
def test_a_leader_is_deposed_only_if_its_computer_is_far_too_slow(tmp_path, slowness, is_deposed):
    site = crowded(tmp_path, 0, 5, 1, 10)
    run, leader = site.run, site.run.leader
    run.robots[leader].slowness = slowness
    leaders = set()

    def is_half_done():
        leaders.add(run.leader)
        return site.ended() >= 5

    site.until(is_half_done, 150)
    assert (leaders != {leader}) == is_deposed
    assert bool(run.shared.bites['long steps of planning']) == is_deposed
