# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body gets round a corner of its floor, however many segments that corner has."""

import cmath
import random

import pytest

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.types import Pose2D
from muster.execution.held_floor import HeldFloor
from muster.execution.route_follower import RESTS_M, steer

STEP_S = 0.1


def walk(line, speed):
    """Return where the body ends, after checking that it never leaves its floor."""
    at, yaw = line[0], cmath.phase(line[1] - line[0])
    held = HeldFloor(FloorConfig(), Pose2D(at.real, at.imag, yaw))
    held.line = list(line)
    for _ in range(int((2 * geometry.length(line) / speed + 10) / STEP_S)):
        here = Pose2D(at.real, at.imag, yaw)
        held.follow(here, line[-1])
        assert geometry.to_line(at, held.line) <= TRACK_M
        command = steer(here, held.line, speed)
        at += complex(command.vx, command.vy) * cmath.rect(STEP_S, yaw)
        yaw += command.wz * STEP_S
        if len(held.line) == 1 and abs(at - line[-1]) < RESTS_M:
            break
    return at


def test_a_creeping_body_passes_a_corner_of_short_segments():
    line = [5.79 + 0.94j, 7.05 + 0.72j, 7.06 + 0.68j, 7.06 + 0.66j, 7.06 + 0.65j, 7.2 - 0.55j]
    assert abs(walk(line, 0.15) - line[-1]) < RESTS_M


@pytest.mark.parametrize('seed', range(12))
def test_a_body_reaches_the_end_of_any_bent_line(seed):
    rng, line, angle = random.Random(seed), [0j, 1 + 0j], 0.0
    for _ in range(2):
        turn, count = rng.uniform(-2.0, 2.0), rng.randint(1, 4)
        for _ in range(count):
            angle += turn / count
            line.append(line[-1] + cmath.rect(rng.uniform(0.01, 0.06), angle))
        line.append(line[-1] + cmath.rect(1.2, angle))
    assert abs(walk(line, rng.choice((0.15, 0.5, 1.0))) - line[-1]) < RESTS_M
