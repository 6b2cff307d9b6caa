# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The references of the traffic benchmark."""

import itertools
import runpy
from pathlib import Path

import pytest
from floors import load_floor
from traffic_turns import Retiming


def shares_of(*steps):
    retiming = Retiming(len(steps[0]), 2.0)
    for before, after in itertools.pairwise(steps):
        retiming.step(before, after)
    return retiming.shares


def test_a_straight_walk_costs_nothing_and_a_right_angle_what_the_planner_reckons():
    assert shares_of([0], [1], [2]) == (1.0, 1.0)
    assert shares_of([0], [1], [1 + 1j]) == pytest.approx((4 / 5.2, 4 / 5.2))


def test_only_the_lower_estimate_waits_for_the_agent_ahead():
    assert shares_of([0, 1], [1, 2]) == pytest.approx((1.0, 4 / 4.65))
    assert shares_of([0, 1], [1, 1 + 1j]) == pytest.approx((1.0, 4 / 5.4))


def test_a_ring_of_agents_moves_one_after_the_other():
    upper, lower = shares_of([0, 1, 1 + 1j, 1j], [1, 1 + 1j, 1j, 0])
    assert (upper, lower) == pytest.approx((1.0, 2 / (2 + 1.4 * 1.5)))


def test_a_floor_is_played_until_every_side_has_enough_tasks():
    # The name `traffic` also belongs to a package of tests.
    program = runpy.run_path(str(Path(__file__).parents[2] / 'bench' / 'traffic.py'))
    on_floor, worst_of = program['on_floor'], program['worst_of']
    found = on_floor(load_floor('dense', 2), 5.0, range(1), 0.0, least_tasks=3)
    assert found['least_tasks'] >= 3
    assert found['throughput_vs_peer'] < found['throughput_vs_turning_peer']
    assert found['throughput_vs_turning_peer'] <= found['throughput_vs_spaced_peer']
    worse = found | {'throughput_vs_ghosts': found['throughput_vs_ghosts'] / 2}
    worst = worst_of({'a': found, 'b': worse})
    assert worst['throughput_vs_ghosts'] == worst['throughput_vs_ghosts_b']
    assert worst['throughput_vs_ghosts'] < worst['throughput_vs_ghosts_a']
