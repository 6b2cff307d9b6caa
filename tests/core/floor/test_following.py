# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a body follows the line that it holds round a corner."""

import cmath
import math
from types import SimpleNamespace

import pytest

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.types import Pose2D
from muster.execution import route_follower
from muster.execution.held_floor import HeldFloor
from muster.execution.values import Twist2D
from muster.simulation.bodies.legs import KinematicLegs


def walk(degrees):
    """The seconds for two legs of 3 m, on which the body must stay."""
    line = [0j, 3 + 0j, 3 + cmath.rect(3.0, math.radians(degrees))]
    pose, legs = Pose2D(0.0, 0.0), KinematicLegs(SimpleNamespace(version=0, room_at=lambda _: 9))
    held = HeldFloor(FloorConfig(), pose)
    held.line = list(line)
    for step in range(600):
        held.follow(pose, None)
        if len(held.line) == 1:
            return step / 20
        wish = route_follower.steer(pose, held.line, 0.6)
        assert abs(wish.vy) <= route_follower.SIDESTEP_LIMIT + 1e-9
        share = held.allowed_share(pose, wish)
        legs.command(Twist2D(share * wish.vx, share * wish.vy, wish.wz))
        pose = legs.advance(pose, 1 / 20)
        assert geometry.to_line(complex(pose.x, pose.y), line) < TRACK_M
    raise AssertionError('the body has not arrived')


@pytest.mark.parametrize('degrees', [90, -135, 180])
def test_turning_while_it_slows_down_takes_a_body_round_a_corner_sooner(degrees, monkeypatch):
    seconds = walk(degrees)
    monkeypatch.setattr(route_follower, 'MOST_LEAD_RAD', route_follower.LEADS_RAD)
    assert seconds < walk(degrees)
