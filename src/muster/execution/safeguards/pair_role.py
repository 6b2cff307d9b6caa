# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's side of the floor that it holds with a partner, for a load between them."""

from __future__ import annotations

import cmath
import math

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.messages import MOST_SPAN_CM, Carrying, Load
from muster.core.floor.sight import stopping_speed
from muster.core.types import Pose2D, separation
from muster.execution.safeguards.wall_keeper import share_with_load
from muster.execution.skills import BodyView, SharedLoad, SkillStep, Twist2D
from muster.execution.speed_limit import no_faster_than
from muster.execution.values import replace
from muster.runtime.files.floor import Floor

ROLES = (Carrying.LEADS, Carrying.FOLLOWS)
MATE_M = 0.6
"""[m] from the other end of the load within which a sensed body is the partner."""


class PairRole:
    """Of one body. Call `heed` and then `take` in each step."""

    def __init__(self) -> None:
        self.carrying = Carrying.UNMANAGED
        """Its role, as the traffic controller has given it."""
        self.is_turning = False
        """It is to swap roles with its partner, and must first return the floor ahead."""
        self.is_at_wall = False
        """In the last step, the body could not go on without taking the load into a wall."""
        self._load: SharedLoad | None = None
        self._name = ''
        self._is_holding = False

    def heed(self, permit: GrantFloor | None, has_no_floor_ahead: bool) -> None:
        """Take the traffic controller's newest answer."""
        told = Carrying.UNMANAGED
        if permit is not None:
            told = permit.grant.carrying if permit.grant is not None else Carrying.WAITS
        is_swap = told is not self.carrying and told in ROLES and self.carrying in ROLES
        self.is_turning = is_swap and not has_no_floor_ahead
        if not self.is_turning:
            self.carrying = told

    def take(self, step: SkillStep, view: BodyView) -> None:
        """Take the skill's step. Whatever it says, the body has its load until that is down."""
        self._is_holding, self._name, self.is_at_wall = view.is_holding, step.carries, False
        if step.load is None and self._load is not None and view.is_holding:
            self._load = replace(self._load, speed=0.0)
        else:
            self._load = step.load

    @property
    def for_skill(self) -> Carrying:
        """What its skill is told."""
        return Carrying.NO_ROUTE if self.is_at_wall else self.carrying

    @property
    def is_stated(self) -> bool:
        return self._load is not None

    @property
    def is_waiting(self) -> bool:
        """It stands ready, and does not have the floor under the load."""
        return self._load is not None and self.carrying is Carrying.WAITS

    @property
    def leads(self) -> bool:
        """Its plan is that of the pair."""
        return self._load is not None and self.carrying is Carrying.LEADS and not self.is_turning

    @property
    def is_towed(self) -> bool:
        """It carries the load in the track of its partner."""
        return self._load is not None and self._is_holding and self.carrying is Carrying.FOLLOWS

    @property
    def speed(self) -> float:
        """[m/s] at which the body may be led at present."""
        return math.inf if self._load is None else _finite(self._load.speed)

    @property
    def top_speed(self) -> float:
        """[m/s] with which its route is planned."""
        return math.inf if self._load is None else _finite(self._load.top_speed)

    @property
    def stated(self) -> Load | None:
        """The load as the traffic controller is told of it."""
        if (load := self._load) is None:
            return None
        leads = self.carrying is Carrying.LEADS if self.carrying in ROLES else load.leads
        return Load(max(1, _centimetres(load.span_m)), _centimetres(load.width_m), leads)

    def other_end(self, view: BodyView) -> Pose2D | None:
        """Where the partner is, if the body carries the load and sees it."""
        here, middle = view.pose, view.objects.get(self._name) if self._load else None
        return middle and Pose2D(2 * middle.x - here.x, 2 * middle.y - here.y, 0.0, here.level)

    def share_before_partner(self, view: BodyView, wish: Twist2D, body: FloorConfig) -> float:
        """Return the share of a command's speed from which the body can stop before its partner.

        The two hold their floor as one body, so held floor does not keep them apart.
        """
        if not self._is_holding or self.is_towed or (end := self.other_end(view)) is None:
            return 1.0
        here = view.pose
        offset = complex(end.x - here.x, end.y - here.y) * cmath.rect(1.0, -here.yaw)
        closing = (complex(wish.vx, wish.vy) * offset.conjugate()).real / (abs(offset) or 1.0)
        if closing <= 0.0:
            return 1.0
        allowed = stopping_speed(abs(offset) - body.apart_m - TRACK_M, body)
        return min(allowed / closing, 1.0)

    def off_walls(
        self, step: SkillStep, view: BodyView, floor: Floor, body: FloorConfig
    ) -> SkillStep:
        """Slow a step so that the load touches no wall, also where the pair has left its plan."""
        if self._load is None or not self._is_holding or (end := self.other_end(view)) is None:
            return step
        wish = step.command
        share = share_with_load(wish, view.pose, end, self._load.width_m, floor, body)
        self.is_at_wall = share == 0.0
        return step if share == 1.0 else no_faster_than(step, share * math.hypot(wish.vx, wish.vy))

    def without_mate(self, view: BodyView) -> BodyView:
        """A view in which the partner is no obstacle."""
        if (end := self.other_end(view)) is None:
            return view
        others = tuple(at for at in view.neighbours if separation(at, end) > MATE_M)
        return replace(view, neighbours=others)


def _finite(value: float) -> float:
    return value if 0.0 <= value < math.inf else 0.0


def _centimetres(metres: float) -> int:
    """A length that is no number counts as the largest."""
    return math.ceil(100 * metres) if 0.0 <= 100 * metres < MOST_SPAN_CM else MOST_SPAN_CM
