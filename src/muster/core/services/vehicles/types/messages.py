# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What vehicles report and are told, in the terms of the site: places, poses and levels."""

from __future__ import annotations

import enum
from typing import TypeAlias

import msgspec

from muster.core.types import Pose2D, RobotId, TaskId
from muster.core.waits import Wait

CANCEL_ORDER, START_PAUSE, STOP_PAUSE = 'cancelOrder', 'startPause', 'stopPause'
START_CHARGING, STOP_CHARGING = 'startCharging', 'stopCharging'
STATE_REQUEST, FACTSHEET_REQUEST = 'stateRequest', 'factsheetRequest'
"""Action types that the standard defines."""


class ActionStatus(enum.IntEnum):
    """How far a vehicle is with an action. Initialising and paused actions count as running."""

    WAITING = 0
    RUNNING = 1
    FINISHED = 2
    FAILED = 3


class VehicleError(msgspec.Struct, frozen=True, omit_defaults=True):
    """One of the errors that a vehicle reports."""

    kind: str
    description: str = ''
    is_fatal: bool = False
    """The vehicle cannot go on until a person has helped it."""
    is_refusal: bool = False
    """It has refused an order or an update."""
    order_id: str = ''
    """The order that the error refers to, if it names one."""
    action_id: str = ''
    ends_order: bool = False
    """The vehicle cannot go on with its order, but can take another."""

    @property
    def words(self) -> str:
        return self.description or self.kind


class VehicleState(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True, tag='state'):
    """A vehicle's report of itself. Its link drops reports that are older than one it has had."""

    order_id: str = ''
    update: int = 0
    last_sequence: int = 0
    """Of the node that it has reached last."""
    pose: Pose2D | None = None
    """None if it is not localised. For a vehicle that reports only nodes, that of its last."""
    base: tuple[Pose2D, ...] = ()
    """The released nodes that it has yet to reach, as far as their positions are known."""
    nodes_left: int = 0
    """The nodes of its base and its horizon that it has yet to reach."""
    actions: dict[str, ActionStatus] = {}
    """By action id, instant actions included."""
    is_driving: bool = False
    is_paused: bool = False
    is_automatic: bool = True
    """Its operating mode lets it take orders."""
    is_estopped: bool = False
    """Its own emergency stop is active."""
    battery: float = 1.0
    """[0..1]"""
    is_charging: bool = False
    errors: tuple[VehicleError, ...] = ()
    lacks_nodes: bool = False
    """The position of a released node is not known, so `base` is incomplete."""
    is_inferred: bool = False
    """Its last report with another system's new order. This is no sign of life."""
    failures: dict[str, str] = {}
    """By action id, its words for the actions that have failed."""
    loads: int | None = None
    """How many it carries; None if it does not tell."""
    load_radius_m: float = 0.0
    """Of a circle around the loads whose size it states, about its position."""
    lacks_position: bool = False
    """It reports only nodes."""
    off_node_m: float | None = None
    """[m] that it has then driven since its last node, if it tells."""
    edge: tuple[Pose2D, ...] = ()
    """It reports only nodes, and stands somewhere on the line from its pose along these."""
    lacks_pause: bool = False
    """It does not say whether it is paused, so `is_paused` follows from its finished actions."""
    is_intervened: bool = False
    """It is not automatic, but keeps its order, and takes `cancelOrder`."""


class Factsheet(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True, tag='factsheet'):
    """What a vehicle says it is. A value that it does not state is 0."""

    speed: float = 0.0
    """[m/s] at most."""
    radius_m: float = 0.0
    payload_kg: float = 0.0
    actions: tuple[str, ...] = ()
    """The action types that it can do at a node."""
    lacks_outline: bool = False
    """`radius_m` allows for a reported point anywhere along its length."""
    most_loads: int = 0
    most_nodes: int = 0
    """In one order or update, with the node at which that begins."""
    most_base: int = 0
    """Nodes in its base."""
    order_interval_s: float = 0.0
    """[s] at least between two orders or updates."""
    id_digits: int = 0
    """Of the ids of its orders and actions, if it needs short ones."""
    ignores_speed_limits: bool = False
    """An edge of its orders cannot have a speed."""
    unmet: str = ''
    """What it demands, and no order of the team has."""


class Connection(msgspec.Struct, frozen=True, tag='connection'):
    """The broker's word on a vehicle's connection."""

    is_online: bool


VehicleNews: TypeAlias = VehicleState | Factsheet | Connection


class Action(msgspec.Struct, frozen=True, array_like=True):
    """Something that a vehicle does while it stands. Its id is never used for another."""

    id: str
    type: str
    parameters: str = ''
    """A JSON object, or empty."""


class OrderNode(msgspec.Struct, frozen=True, array_like=True):
    """A node of an order, with the edge that leads to it, whose sequence number is one less."""

    place: str
    """Empty for the first node of an order that begins between places, where the vehicle is."""
    sequence: int
    pose: Pose2D
    """Its yaw is to be obeyed at the node that has the order's action. Elsewhere it is that of
    the edge."""
    is_released: bool
    speed: float = 0.0
    """[m/s] at most on the edge; 0: no limit."""


class VehicleOrder(msgspec.Struct, frozen=True, tag='order', tag_field='is'):
    """An order, or an update that begins with the last released node of the one before."""

    id: str
    update: int
    nodes: tuple[OrderNode, ...]
    action: Action | None = None
    """At the last node. It blocks driving and all other actions."""


class InstantAction(msgspec.Struct, frozen=True, tag='instant', tag_field='is'):
    """An action that a vehicle does at once, whatever its order."""

    id: str
    type: str


VehicleCommand: TypeAlias = VehicleOrder | InstantAction
AT_NODE_M = 0.3
"""[m] from a node within which a vehicle counts as being on it."""
AT_START_M = AT_NODE_M + 0.06
"""[m] that the first node of an order allows. The leader rounds a position to centimetres, and
ignores a move of 5 cm, so a vehicle that it counts as on a node can be that much farther off."""


class VehicleView(msgspec.Struct, frozen=True, kw_only=True):
    """A vehicle as the team's leader sees it."""

    name: RobotId
    is_commanded: bool
    speaker: RobotId = ''
    """The member whose connection to the broker is used; empty if no member has one."""
    is_heard: bool = False
    unfit_reason: str = ''
    """Why it takes no work."""
    is_stopped: bool = False
    """By an operator's emergency stop."""
    pose: Pose2D | None = None
    """Where it was last heard."""
    radius_m: float = 0.0
    battery: float | None = None
    activity: str = ''
    task_id: TaskId = ''
    base: tuple[Pose2D, ...] = ()
    """The nodes ahead that it has been released."""
    horizon: tuple[Pose2D, ...] = ()
    errors: tuple[str, ...] = ()
    wait: Wait | None = None
