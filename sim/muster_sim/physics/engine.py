# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a world asks of a physics engine. Loads, batteries, doors, people and failures are built on
this interface alone, so every simulator has the same ones.

Bodies and links are numbers that the engine gives out. A pose is that of a link's centre of mass
and inertial axes, in the map frame. Quaternions are x, y, z and w.
"""

from __future__ import annotations

import enum
from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Literal

from muster.core.types import MusterError
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.bodies.skeleton import BASE, Skeleton
from muster_sim.walking.policy_file import PolicyFile

Vector = Sequence[float]
Color = tuple[float, float, float, float]

GRAVITY = 9.81
FRICTION = 1.0
"""Of floors, walls and parcels."""
SOLE_FRICTION = 0.8
"""Rubber on a dry floor. At 0.25 the robots slip and fall."""
ORIGIN, UNTURNED = (0.0, 0.0, 0.0), (0.0, 0.0, 0.0, 1.0)
MAP = -1
"""Stands for a body where something is held to the map itself."""


class EngineEndedError(MusterError):
    """The engine's own process is gone."""


class Role(enum.Enum):
    """What a solid touches. Robots and parcels pass through each other: feet would trip over what
    lies on the floor, and no gripper is modelled that could touch."""

    FIXED = enum.auto()
    """Moves only by `place`, and stops robots and parcels."""
    MOVED = enum.auto()
    """Moves only by `place`, and stops robots."""
    LOOSE = enum.auto()
    """Falls, and rests on what is fixed."""
    SHOWN = enum.auto()
    """Touches nothing."""


@dataclass(frozen=True)
class Part:
    """A piece of a solid's look: a box of these half extents [m], or a ball of the first."""

    is_ball: bool
    half: Vector
    at: Vector


@dataclass(frozen=True)
class Solid:
    """A body of one piece."""

    role: Role
    size: Vector
    """[m] the three sides of a box; otherwise the radius, and the length of the straight part."""
    at: Vector
    yaw: float = 0.0
    color: Color | None = None
    """None: it cannot be seen."""
    shape: Literal['box', 'capsule', 'cylinder'] = 'box'
    mass_kg: float = 0.0
    parts: tuple[Part, ...] = ()
    """Its look, if that is not its shape."""
    is_one_of_many: bool = False
    """It is one of hundreds that never move, which an engine may store more cheaply."""


@dataclass(frozen=True)
class Hold:
    """Draws a frame on a loose body or the map, and a frame on a robot's link, together."""

    robot: int
    link: int
    held: int
    """A loose body, or `MAP`."""
    pivot: Vector
    held_pivot: Vector
    turn: Vector = UNTURNED
    held_turn: Vector = UNTURNED
    may_turn: bool = False
    """Only the pivots are drawn together."""


@dataclass(frozen=True)
class HoldChange:
    """New values for a hold; None leaves one as it is."""

    held_pivot: Vector | None = None
    held_turn: Vector | None = None
    most_force_n: float | None = None


class Engine(ABC):
    """One scene. It advances only in `step`, however long its caller takes between two."""

    def __deepcopy__(self, memo: object) -> Engine:
        return self

    @abstractmethod
    def building(self) -> AbstractContextManager[None]:
        """The block in which the scene gets its bodies. Only loose ones may be added later."""

    @abstractmethod
    def add(self, solid: Solid) -> int:
        """Return the new body."""

    @abstractmethod
    def add_robot(
        self, name: str, model: RobotModel, policy: PolicyFile, start: Vector, height: float
    ) -> tuple[int, Skeleton]:
        """Add a robot with damped joints at x, y and yaw, with its base at a height [m]."""

    @abstractmethod
    def step(self) -> None:
        """Advance by one physics step, after which torques and pushes are zero again."""

    @abstractmethod
    def close(self) -> None:
        """Free the scene, as garbage collection would."""

    @abstractmethod
    def pose(self, body: int, link: int = BASE) -> tuple[Vector, Vector]:
        """The position [m] and the orientation."""

    @abstractmethod
    def inertial_frame(self, body: int, link: int) -> tuple[Vector, Vector]:
        """The frame that `pose` tells of, in the frame of the link."""

    @abstractmethod
    def velocity(self, body: int) -> tuple[Vector, Vector]:
        """The linear [m/s] and the angular [rad/s] velocity of the base."""

    @abstractmethod
    def link_velocities(self, body: int, links: Sequence[int]) -> list[Vector]:
        """The linear velocities [m/s] of other links than the base."""

    @abstractmethod
    def joints(self, body: int, joints: Sequence[int]) -> tuple[Vector, Vector]:
        """Their angles [rad] and speeds [rad/s]."""

    @abstractmethod
    def foot_forces(self, body: int, feet: tuple[int, int]) -> tuple[float, float]:
        """[N] that press up against two links; zero if the engine does not tell."""

    @abstractmethod
    def touches(self, solid: int, robot: int) -> bool:
        """Whether a round solid touches a robot, with joints or without."""

    @abstractmethod
    def place(self, body: int, at: Vector, turn: Vector) -> None:
        """Put a solid somewhere, at rest."""

    @abstractmethod
    def shift(self, body: int, by: Vector) -> None:
        """Move a body by x and y [m] at once, keeping its velocity."""

    @abstractmethod
    def set_joints(self, body: int, joints: Sequence[int], angles: Iterable[float]) -> None:
        """Put joints at angles [rad], at rest."""

    @abstractmethod
    def drive(self, body: int, joints: Sequence[int], torques: Vector) -> None:
        """Apply torques [N m] in the next step."""

    @abstractmethod
    def push(self, body: int, link: int, force: Vector, at: Vector) -> None:
        """Apply a force [N] at a point of the map in the next step."""

    @abstractmethod
    def brake(self, body: int, joint: int, is_on: bool) -> None:
        """Lock a joint where it is, or free it."""

    @abstractmethod
    def let_overlap(self, body: int, others: Iterable[int]) -> None:
        """Let a loose body pass through other loose ones."""

    @abstractmethod
    def hold(self, hold: Hold) -> int:
        """Return a number for `change_hold` and `release`."""

    @abstractmethod
    def change_hold(self, number: int, change: HoldChange) -> None:
        """Move the held frame, or limit the force."""

    @abstractmethod
    def release(self, number: int) -> None:
        """End a hold."""

    # An engine may lack the rest. `muster.runtime.simulators` declares which does.

    def set_friction(self, body: int, link: int, friction: float) -> None:
        """Change how well a link grips."""
        raise NotImplementedError

    def contacts(self, body: int) -> list[tuple[int, int]]:
        """Each link of a robot that touches something, with that body."""
        raise NotImplementedError

    def save(self) -> object:
        """The motion of all bodies, for `restore`; holds, brakes and friction are not in it."""
        raise NotImplementedError

    def restore(self, saved: object) -> None:
        """Go back to a moment at which the scene had the same bodies."""
        raise NotImplementedError

    def remove(self, body: int) -> None:
        """Take out the body that was added last, before `restore`."""
        raise NotImplementedError
