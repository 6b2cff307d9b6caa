# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The forces of holds. Gazebo's bindings cannot add a joint, so a hold is a critically damped
spring of limited force. Its stiffness follows the inertia that it moves, which keeps it stable.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray
from scipy.spatial.transform import Rotation

from muster_sim import rotations
from muster_sim.physics.engine import GRAVITY, Hold, Vector

Array = NDArray[np.float64]

RATE = 30.0
"""[rad/s] the natural frequency. Lower, a load sags by more than 1 cm; higher, it trembles."""
MOST_KG = 10.0
"""A heavier load gets the spring of this mass, which a torso can bear without trembling."""


@dataclass(frozen=True)
class LinkState:
    """A link's inertia and motion at its centre of mass, in the map frame."""

    mass: float
    inertia: Array
    at: Array
    axes: Array
    velocity: Array
    spin: Array

    def point(self, pivot: Vector) -> tuple[Array, Array]:
        """The position and the velocity of a point that is fixed to the link."""
        arm = self.axes @ pivot
        return self.at + arm, self.velocity + skew(self.spin) @ arm


@dataclass(frozen=True)
class Wrench:
    """A force [N] at a point of the map, and a torque [N m]."""

    force: Array
    at: Array
    torque: Array


def carrying(hold: Hold, most_n: float, hand: LinkState, load: LinkState) -> tuple[Wrench, Wrench]:
    """What a hold does to a robot's link, and to the load."""
    pivot, pivot_velocity = hand.point(hold.pivot)
    if hold.may_turn:
        at, velocity = load.point(hold.held_pivot)
        arm = skew(at - load.at)
        yields = np.eye(3) / load.mass - arm @ np.linalg.solve(load.inertia, arm)
        pull = _spring(pivot - at, pivot_velocity - velocity)
        force: Array = np.asarray(np.linalg.solve(yields, pull), float)
        torque = np.zeros(3)
    else:
        axes = hand.axes @ _matrix(hold.turn) @ _matrix(hold.held_turn).T
        at, wanted = load.at, pivot - axes @ hold.held_pivot
        force = min(load.mass, MOST_KG) * _spring(wanted - at, pivot_velocity - load.velocity)
        torque = load.inertia @ _spring(_angle(axes, load.axes), hand.spin - load.spin)
    share = _share(force, most_n)
    force, torque = share * force, share * torque
    return Wrench(-force, pivot, -torque), Wrench(force, at, torque)


def leading(hold: Hold, most_n: float, links: Sequence[LinkState]) -> list[Wrench]:
    """What a hold to the map does to each link of a robot, whose base is the last.

    It accelerates the whole robot as one piece, because a base alone is too light for a spring
    that could turn the rest.
    """
    base = links[-1]
    linear = _spring(np.array(hold.held_pivot) - base.at, -base.velocity) + np.array(
        [0, 0, GRAVITY]
    )
    angular = _spring(_angle(_matrix(hold.held_turn), base.axes), -base.spin)
    turning = skew(angular)
    forces = [link.mass * (linear + turning @ (link.at - base.at)) for link in links]
    share = _share(np.sum(forces, axis=0), most_n)
    return [
        Wrench(share * force, link.at, share * link.inertia @ angular)
        for force, link in zip(forces, links, strict=True)
    ]


def skew(vector: Array) -> Array:
    """The matrix that takes the cross product with a vector."""
    x, y, z = vector.tolist()
    return np.array(((0.0, -z, y), (z, 0.0, -x), (-y, x, 0.0)))


def _spring(offset: Array, speed: Array) -> Array:
    return RATE * RATE * offset + 2.0 * RATE * speed


def _share(force: Array, most_n: float) -> float:
    return min(1.0, most_n / max(float(np.linalg.norm(force)), 1e-9))


def _matrix(turn: Vector) -> Array:
    return np.asarray(rotations.matrices(np.array([turn]))[0])


def _angle(wanted: Array, present: Array) -> Array:
    return np.asarray(Rotation.from_matrix(wanted @ present.T).as_rotvec())
