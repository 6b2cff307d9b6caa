# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the referee of I10 takes for headway."""

import itertools

import pytest

from muster.core.types import Pose2D
from muster.simulation.agenda import Agenda
from muster.simulation.referees.crowd import Crowd
from muster.simulation.referees.referee import InvariantViolationError


def walk(xs, path_after):
    """Walk at 0.5 m/s through some points. `path_after` gives the path for each stretch."""
    agenda = Agenda()
    crowd = Crowd(agenda)
    for number, (start, end) in enumerate(itertools.pairwise(xs)):
        path, seconds = [Pose2D(x, 0) for x in path_after(number)], 2 * abs(end - start)
        for second in range(seconds):
            agenda.run(agenda.now + 1)
            crowd.strives('r', Pose2D(start + (end - start) * second / seconds, 0), path, False)
    return crowd.longest_standstill_s


@pytest.mark.parametrize('metres', [1, 4, 12])
def test_a_robot_that_walks_to_and_fro_breaks_the_invariant(metres):
    with pytest.raises(InvariantViolationError, match='I10'):
        walk([0, metres] * (120 // metres), lambda number: [20])


def test_a_patrol_of_one_corridor_is_headway():
    stops = [0, 12] * 10
    assert walk(stops, lambda number: stops[number + 1 :]) < 10


def test_walks_to_one_goal_after_another_are_headway():
    stops = [0, 12] * 10
    assert walk(stops, lambda number: [stops[number + 1]]) < 10


def test_a_long_retreat_is_headway():
    assert walk([0, 100, 0], lambda number: [110]) < 10
