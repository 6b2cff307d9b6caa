# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the ledger keeps of a vehicle: all that another leader needs to go on in mid-order."""

from __future__ import annotations

import enum

import msgspec

from muster.core.services.vehicles.types.messages import Action, OrderNode, VehicleOrder
from muster.core.services.vehicles.types.short_ids import IdKind, is_short_order, short_id
from muster.core.types import RobotProfile, TaskId

ORDER_PREFIX = 'muster-'
NEAR_ORDERS = 100
"""A short id is the team's if it is within so many orders of the newest."""


class Release(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """The newest update of a vehicle's newest order. The vehicle had shown the update before."""

    id: str
    update: int = 0
    nodes: tuple[OrderNode, ...]
    """From the last node that the vehicle had reached to the end of the horizon. The bends of a
    curved edge have that edge's odd sequence number, and are not published."""
    stitch: int = 0
    """The sequence number of the node with which the update begins."""
    action: Action | None = None
    is_for_work: bool = False
    """Its last node and its action are those of the current leg of the vehicle's task."""
    previous_id: str = ''
    """The order that the vehicle showed when this one was made."""
    is_cancelled: bool = False
    is_over: bool = False
    """The vehicle has reported that it does nothing more for it."""

    @property
    def message(self) -> VehicleOrder:
        """What is published. Every leader derives the same."""
        nodes = tuple(
            one for one in self.nodes if one.sequence >= self.stitch and one.sequence % 2 == 0
        )
        return VehicleOrder(self.id, self.update, nodes, self.action)

    @property
    def key(self) -> tuple[str, int, bool]:
        """Changes whenever something new is to be published."""
        return self.id, self.update, self.is_cancelled

    @property
    def base(self) -> tuple[OrderNode, ...]:
        return tuple(one for one in self.nodes if one.is_released)

    @property
    def is_complete(self) -> bool:
        """It has no horizon, so no update follows."""
        return self.nodes[-1].is_released

    @property
    def released_action(self) -> Action | None:
        return self.action if self.is_complete else None


class Work(msgspec.Struct, frozen=True, omit_defaults=True):
    """The attempt that a vehicle has begun."""

    task_id: TaskId
    attempt: int
    leg: int = 0
    """How many of its legs are done."""
    failure: str = ''
    may_repeat: bool = True
    """False if nobody knows whether the failed action was done."""


class Load(msgspec.Struct, frozen=True, omit_defaults=True):
    """What a vehicle has picked up for a task, and not dropped yet."""

    task_id: TaskId
    legs: tuple[str, ...] = ()
    """The legs up to the pick, which another attempt need not repeat. Empty if nobody knows
    whether the pick was done."""


class Halt(enum.IntEnum):
    """Whether the team has paused a vehicle. It ends no pause that others began."""

    NONE = 0
    WANTED = 1
    ENDING = 2


class VehicleRecord(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """One vehicle in the ledger."""

    revision: int = 1
    """Grows with every change, so that no change rests on an outdated record."""
    epoch: int
    """Drawn for the first record, so that a team with a new ledger repeats no order id."""
    profile: RobotProfile | None = None
    """None for a vehicle that is only watched."""
    radius_m: float
    """With its present load."""
    empty_radius_m: float = 0.0
    """Without that; 0 if it is the same."""
    is_size_guessed: bool = False
    """Neither the team file nor an outline in its factsheet has stated its size."""
    most_loads: int = 1
    speed: float
    """[m/s] at most."""
    unbraked_speed: float = 0.0
    """[m/s] that it may reach on any edge, if it takes no speed limits; otherwise 0."""
    actions: dict[str, str] = {}
    """The action type for each kind of task."""
    orders: int = 0
    """How many it has been given."""
    order: Release | None = None
    work: Work | None = None
    is_stopped: bool = False
    """By an emergency stop, which an operator releases."""
    stop_reason: str = ''
    """Why the team has made that stop; empty for an operator's."""
    load: Load | None = None
    is_full: bool = False
    """It had no room for another load when it last had no work."""
    halt: Halt = Halt.NONE

    @property
    def open_order(self) -> Release | None:
        return self.order if self.order and not self.order.is_over else None

    def order_id(self, number: int, digits: int = 0) -> str:
        """With `digits`, a short id."""
        if digits:
            return short_id(IdKind.ORDER, self.epoch + number, digits)
        return f'{ORDER_PREFIX}{self.epoch:x}-{number}'

    def number_of(self, order_id: str) -> int:
        """The number of one of its orders; 0 for any other id."""
        if is_short_order(order_id):
            first = max(self.orders - NEAR_ORDERS, 0)
            later: int = (int(order_id) - self.epoch - first) % 10 ** (len(order_id) - 1)
            return first + later if later <= 2 * NEAR_ORDERS else 0
        start, _, digits = order_id.rpartition('-')
        is_own = start == f'{ORDER_PREFIX}{self.epoch:x}' and digits.isdecimal()
        return int(digits) if is_own and len(digits) < 20 else 0
