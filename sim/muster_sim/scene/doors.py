# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sliding doors: shut until somebody takes the handle, unless they jam.

Like grasping, opening is abstracted: a hand that closes on a handle in reach has the leaf slide
aside, over a second and a half. Doors are not shut again, except by a failure.

An automatic door rises instead when a robot asks for it, and closes when nobody has asked for a
while and nobody stands in it.
"""

from __future__ import annotations

import math
from collections.abc import Iterable

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.runtime.files.world_file import Box, World
from muster.simulation.bodies.building import HANDLE_M, HELD_S, SLIDE_S
from muster_sim import rotations
from muster_sim.colors import DOOR_COLOR
from muster_sim.physics.engine import Engine
from muster_sim.scene.scenery import build_obstacle

Array = NDArray[np.float64]

PASSABLE = 0.95
"""[0..1] how far a door must be open."""
AT_M = 0.3
"""[m] within which a pose means a door."""
DOORWAY_M = 0.5
"""[m] from an automatic door within which a robot keeps it from closing."""


class Doors:
    """All of a world, by their numbers in its file.

    Attributes
    ----------
    opened : (k,) how far each is open: 0 shut, 1 open.
    """

    def __init__(self, engine: Engine, world: World) -> None:
        self._engine = engine
        self._leaves = tuple(world.leaf(door) for door in world.doors)
        self.opened: Array = np.array([float(door.is_open) for door in world.doors])
        self._wanted = self.opened.copy()
        self._slide_s = np.array([door.opening_s or SLIDE_S for door in world.doors])
        self._automatic = [door.automatic for door in world.doors]
        self._held_s = {
            n: 0.0 for n, door in enumerate(world.doors) if door.automatic and door.is_open
        }
        """[s] left, of automatic doors that are not closing."""
        self._jammed: dict[int, float] = {}
        """Doors that are stuck, and how far open they had been."""
        self._bodies = [
            build_obstacle(engine, leaf.size, (0.0, 0.0, 0.0), DOOR_COLOR) for leaf in self._leaves
        ]
        self._move()

    @property
    def names(self) -> dict[int, str]:
        """What each of the engine's bodies is called."""
        return {body: leaf.name for body, leaf in zip(self._bodies, self._leaves, strict=True)}

    def boxes(self) -> tuple[Box, ...]:
        """Those that nobody can pass, as a world file would have them."""
        return shut(self._leaves, self.opened)

    def pull(self, hand: Array) -> tuple[str, bool]:
        """Take the handle of a shut door in reach of a robot at (2,) [m]: its name, and whether it
        gives way; '' when there is none."""
        for number, leaf in enumerate(self._leaves):
            if self._wanted[number] or self._automatic[number] or _distance(leaf, hand) > HANDLE_M:
                continue
            if number not in self._jammed:
                self._wanted[number] = 1.0
            return leaf.name, number not in self._jammed
        return '', False

    def hold_open(self, names: Iterable[str]) -> None:
        """Open automatic doors, unless they jam."""
        wanted = set(names)
        for number, leaf in enumerate(self._leaves):
            if leaf.name in wanted and self._automatic[number] and number not in self._jammed:
                self._wanted[number], self._held_s[number] = 1.0, HELD_S

    def jam(self, at: Pose2D | None) -> bool:
        """Shut the door at a pose, and have it stick; None mends all. Returns whether there is
        one."""
        for number, before in self._jammed.items():
            self._wanted[number] = 0.0 if self._automatic[number] else before
        self._jammed.clear()
        for number, leaf in enumerate(self._leaves):
            if at is not None and math.dist(leaf.center, (at.x, at.y)) < AT_M:
                self._jammed[number] = self._wanted[number]
                self._wanted[number] = self.opened[number] = 0.0
                self._move()
                return True
        return False

    def tick(self, period_s: float, robots: Array) -> bool:
        """Move the doors, with robots at (n, 3) [m]; returns whether one has opened or shut."""
        for number in list(self._held_s):
            self._held_s[number] -= period_s
            if self._held_s[number] > 0.0:
                continue
            self._held_s[number] = HELD_S / 4
            if all(_distance(self._leaves[number], at) > DOORWAY_M for at in robots):
                self._wanted[number] = 0.0
                del self._held_s[number]
        if np.array_equal(self.opened, self._wanted):
            return False
        before = self.opened >= PASSABLE
        self.opened = np.minimum(self.opened + period_s / self._slide_s, self._wanted)
        self._move()
        return not np.array_equal(before, self.opened >= PASSABLE)

    def _move(self) -> None:
        for body, leaf, opened, rises in zip(
            self._bodies, self._leaves, self.opened, self._automatic, strict=True
        ):
            at, turn = leaf_pose(leaf, opened, rises)
            self._engine.place(body, at, turn)


def shut(leaves: Iterable[Box], opened: Array) -> tuple[Box, ...]:
    """Those that nobody can pass, of how far (k,) each is open."""
    pairs = zip(leaves, opened.tolist(), strict=True)
    return tuple(leaf for leaf, share in pairs if share < PASSABLE)


def leaf_pose(leaf: Box, opened: float, rises: bool = False) -> tuple[list[float], list[float]]:
    """Where the middle of a door's leaf is [m], and how it is turned: it slides to the left,
    or rises."""
    aside = 0.0 if rises else opened * leaf.size[1]
    x = leaf.center[0] - aside * math.sin(leaf.yaw)
    y = leaf.center[1] + aside * math.cos(leaf.yaw)
    return [x, y, leaf.size[2] * (0.5 + opened * rises)], rotations.upright(leaf.yaw).tolist()


def _distance(leaf: Box, point: Array) -> float:
    """[m] from a point (2,) on the floor to a leaf that is shut."""
    dx, dy = point[0] - leaf.center[0], point[1] - leaf.center[1]
    cos, sin = math.cos(leaf.yaw), math.sin(leaf.yaw)
    beside = max(0.0, abs(dy * cos - dx * sin) - leaf.size[1] / 2)
    return math.hypot(dx * cos + dy * sin, beside)
