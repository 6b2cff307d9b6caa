# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Views, steps and grants for the tests of one body's executor."""

import cmath
import math

from tests.plane import pose

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor.config import FloorConfig
from muster.core.floor.messages import FloorGrant, Strip
from muster.core.types import TaskSpec
from muster.execution.authority import Authority
from muster.execution.execution import Execution, Limits
from muster.execution.skills import BodyView, SkillStep, Twist2D

BODY = FloorConfig()
STANDS, WALKS = Twist2D(), Twist2D(0.5)
LIMITS = Limits(sensing_timeout_s=1.0, coordinator_timeout_s=2.0)


def stopping_m(speed):
    """The default body reacts in 0.6 s, and brakes with 0.8 m/s^2."""
    return 0.6 * speed + speed**2 / 1.6


def view(at=0j, yaw=0.0, level='', **fields):
    usual = {'now_s': 0.0, 'velocity': STANDS, 'battery': 1.0, 'is_fallen': False}
    return BodyView(pose=pose(at, yaw, level), **usual | fields)


def walk(*path, command=WALKS, **fields):
    return SkillStep(command, path=tuple(map(pose, path)), **fields)


def velocity(command, yaw=0.0):
    """In the map frame."""
    return complex(command.vx, command.vy) * cmath.rect(1.0, yaw)


def permit(line=None, room_m=0.2, number=1, until=math.inf, **fields):
    strip = Strip.of('', line, room_m) if line else None
    return GrantFloor(FloorGrant(1, 1e6, number, strip, **fields), until)


class Scripted:
    """A skill that returns `wish`, and keeps the views that it is given."""

    def __init__(self, wish):
        self.wish, self.views = wish, []

    def step(self, body):
        self.views.append(body)
        return self.wish


def attempt(wish=None, task='task', authority=None, **spec):
    """Its coordinator was last heard at time 0, with a lease of 1 s."""
    authority = authority or Authority()
    authority.renew(0.0, 1.0)
    return Execution(
        task, 3, TaskSpec(**{'kind': 'work'} | spec), Scripted(wish), authority, LIMITS
    )
