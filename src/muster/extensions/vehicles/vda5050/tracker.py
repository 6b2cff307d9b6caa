# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows the messages of one vehicle: which are stale, where it is, and what it was released."""

from __future__ import annotations

import math
from collections.abc import Iterator
from datetime import timezone

from msgspec.structs import replace

from muster.core.services.vehicles.types.messages import (
    FACTSHEET_REQUEST,
    InstantAction,
    VehicleState,
)
from muster.core.services.vehicles.types.short_ids import FEWEST_DIGITS, IdKind
from muster.core.types import Pose2D, separation
from muster.extensions.vehicles.vda5050.inference import EdgeHistory, PauseHistory
from muster.extensions.vehicles.vda5050.layout import OUTSIDE_M, Layout
from muster.extensions.vehicles.vda5050.limits import Limits
from muster.extensions.vehicles.vda5050.messages import (
    MOST_NODES,
    ActionState,
    Message,
    Node,
    Order,
    Position,
    State,
    Visualization,
)
from muster.extensions.vehicles.vda5050.reading import MOST_ACTIONS, state_of
from muster.extensions.vehicles.vda5050.spelling import Spelling
from muster.runtime.files.vehicles.dialect import Dialect
from muster.runtime.files.vehicles.section import VehicleEntry

CLOCK_SET_BACK_S = 2.0
"""[s] of nothing but older messages in rising order, after which they are taken as the newest."""
COPY_S = 2.0
"""[s] after which a copy of the newest message is stale, as from a gateway that hangs."""
UNCONFIRMED_S = 10.0
"""[s] after which a state that does not show another system's order means that it was lost."""
Stamp = tuple[float, int]
"""A message's time on its sender's clock, and its header id."""


class Freshness:
    """Tells stale messages of one topic from those of a sender that has restarted.

    The timestamp decides before the header id, which begins anew at a restart. A sender's clock is
    compared only with itself.
    """

    def __init__(self) -> None:
        self.newest: Stamp = (-math.inf, 0)
        self._stale: Stamp | None = None
        self._stale_since = 0.0
        self._last: tuple[Message | None, float] = None, 0.0
        """The newest message, and when it came first."""

    def require(self, message: Message, now: float) -> None:
        """Note a message, and raise ValueError if it is stale."""
        stamp, (last, came_at) = _stamp(message), self._last
        if message == last and message.timestamp is not None:
            if now - came_at > COPY_S:
                raise ValueError('it repeats an earlier one, with the same timestamp and headerId')
            return
        if stamp < self.newest:
            if self._stale is None or stamp <= self._stale:
                self._stale_since = now
            self._stale = stamp
            if now - self._stale_since < CLOCK_SET_BACK_S:
                raise ValueError('it is older than one that came before')
        self.newest, self._stale, self._last = stamp, None, (message, now)


class Tracker:
    """Methods that take a message raise ValueError, and change nothing, if it cannot be used."""

    def __init__(self, vehicle: VehicleEntry) -> None:
        self.vehicle = vehicle
        self.spelling = Spelling(vehicle.version, vehicle.dialect)
        self.limits = Limits()
        self._long_ids: dict[str, str] = {}
        """Of the newest instant actions that were sent with a short one."""
        self._dialect = vehicle.dialect or Dialect()
        self._pauses, self._edges = PauseHistory(self._dialect), EdgeHistory()
        self.map_id: str | None = None
        """The map on which it has last reported a position; None until it has reported."""
        self._states, self._positions = Freshness(), Freshness()
        self._message: State | None = None
        self._state = VehicleState()
        self._order: Order | None = None
        """The newest order of another system, with the nodes of all its updates."""
        self._order_at = -math.inf
        self._is_pending = False
        """No state shows that order yet."""

    @property
    def instant_actions(self) -> int:
        """How many its last state lists apart from the order's, as version 3.0 does."""
        return len(self._message.instant_action_states) if self._message is not None else 0

    @property
    def off_node_m(self) -> float:
        """[m] that a vehicle without coordinates may have driven from its last node."""
        state = self._state
        ends = (separation(state.pose, at) for at in state.edge if state.pose)
        return max((state.off_node_m or 0.0, *ends))

    def with_fitting_id(self, action: InstantAction) -> InstantAction:
        """An instant action as it is sent. States then show it with its own id again."""
        # Until the factsheet is known, the request for it has an id that every vehicle takes.
        is_blind = action.type == FACTSHEET_REQUEST and not self.limits.id_digits
        limits = Limits(id_length=FEWEST_DIGITS, has_numeric_ids=True) if is_blind else self.limits
        if (short := limits.fitting(IdKind.INSTANT_ACTION, action.id)) != action.id:
            self._long_ids[short] = action.id
            if len(self._long_ids) > MOST_ACTIONS:
                del self._long_ids[next(iter(self._long_ids))]
        return replace(action, id=short)

    def _with_long_ids(self, states: tuple[ActionState, ...]) -> tuple[ActionState, ...]:
        ids = self._long_ids
        return tuple(
            replace(x, action_id=ids[x.action_id]) if x.action_id in ids else x for x in states
        )

    def reconnected(self) -> None:
        """The vehicle may have restarted with another time on its clock."""
        self._states, self._positions = Freshness(), Freshness()

    def take_state(self, message: State, layout: Layout, now: float) -> VehicleState:
        """Return what a state says, with what other messages have added to it."""
        message = replace(
            message,
            action_states=self._with_long_ids(message.action_states),
            instant_action_states=self._with_long_ids(message.instant_action_states),
        )
        position = message.agv_position or message.mobile_robot_position
        pose = self._pose(position, message.last_node_id, layout)
        _require_near(message.node_states, layout)
        state, stamp = state_of(message, pose, self._dialect.unreliable), _stamp(message)
        self._states.require(message, now)
        self.spelling.take_answers(state)
        if state.lacks_pause:
            state = replace(state, is_paused=self._pauses.is_paused(message, state.is_driving))
        if position is None:
            edge = self._edges.stopped_on(message, self._next_edge(message, state, layout))
            off_m = message.distance_since_last_node
            off_m = None if off_m is None else min(abs(off_m), OUTSIDE_M)
            state = replace(state, edge=edge, off_node_m=off_m, lacks_position=True)
        if 0 < self._positions.newest[0] - stamp[0] < CLOCK_SET_BACK_S:
            state = replace(state, pose=self._state.pose)
        if (order := self._order) is not None:
            is_shown = state.order_id == order.order_id and state.update >= order.order_update_id
            self._is_pending &= not is_shown and now - self._order_at < UNCONFIRMED_S
        self.map_id = position.map_id if position is not None else self.map_id or ''
        self._message, self._state = message, state
        return self._with_base(layout)

    def take_position(
        self, message: Visualization, layout: Layout, now: float
    ) -> VehicleState | None:
        """Return the last state with a newer position, if the message has one."""
        position = message.agv_position or message.mobile_robot_position
        if position is None:
            return None
        pose = self._pose(position, self._message.last_node_id if self._message else '', layout)
        if message.timestamp is not None:
            self._positions.require(message, now)
            if 0 < self._states.newest[0] - _stamp(message)[0] < CLOCK_SET_BACK_S:
                return None  # A state has overtaken it.
        self._state = replace(self._state, pose=pose, edge=(), off_node_m=None)
        return self._with_base(layout)

    def take_order(self, order: Order, layout: Layout, now: float) -> VehicleState | None:
        """Return the last state with what another system has just released."""
        _require_near(order.nodes, layout)
        known, state = self._order, self._state
        if known is not None and known.order_id == order.order_id:
            if order.order_update_id < known.order_update_id:
                raise ValueError('it is older than an update that came before')
            first = order.nodes[0].sequence_id if order.nodes else math.inf
            earlier = tuple(one for one in known.nodes if one.sequence_id < first)
            order = replace(order, nodes=(earlier + order.nodes)[-MOST_NODES:])
        self._order, self._order_at = order, now
        self._is_pending = state.order_id != order.order_id or state.update < order.order_update_id
        return replace(self._with_base(layout), is_inferred=True) if self._is_pending else None

    def _with_base(self, layout: Layout) -> VehicleState:
        base: list[Pose2D] = []
        lacks_nodes = False
        before = self._message.last_node_id if self._message is not None else ''
        for node in self._released():
            pose = self._pose_of_node(node, layout)
            base += layout.bends(before, node.node_id)
            base += [pose] if pose is not None else []
            before, lacks_nodes = node.node_id, lacks_nodes or pose is None
        return replace(self._state, base=tuple(base), lacks_nodes=lacks_nodes)

    def _pose_of_node(self, node: Node, layout: Layout) -> Pose2D | None:
        """A typed bridge writes a missing position as the origin of a map without a name."""
        at = node.node_position
        if at is not None and (at.x or at.y or at.map_id):
            level = layout.level_of(at.map_id, self.vehicle.maps, node.node_id)
            if level is not None:
                return Pose2D(at.x, at.y, 0.0, level)
        return layout.pose_of(node.node_id)

    def _next_edge(self, message: State, state: VehicleState, layout: Layout) -> list[Pose2D]:
        """The line from the last node to the next, if that is released."""
        ahead = (x for x in message.node_states if x.sequence_id > state.last_sequence)
        node = next(ahead, None) if state.nodes_left else None
        end = self._pose_of_node(node, layout) if node is not None and node.released else None
        return [*layout.bends(message.last_node_id, node.node_id), end] if node and end else []

    def _released(self) -> Iterator[Node]:
        """The released nodes ahead: those of the state, then those of an order that it lacks."""
        order, state = self._order, self._state
        is_same = order is not None and order.order_id == state.order_id
        ordered = {one.sequence_id: one for one in order.nodes} if order and is_same else {}
        last = state.last_sequence
        for node in self._message.node_states if self._message and state.nodes_left else ():
            if node.released:
                last = node.sequence_id
                yield node if node.node_position else ordered.get(node.sequence_id, node)
        if order is not None and self._is_pending:
            ahead = (one for one in order.nodes if not is_same or one.sequence_id > last)
            yield from (one for one in ahead if one.released)

    def _pose(self, position: Position | None, last_node: str, layout: Layout) -> Pose2D | None:
        if position is None:
            return layout.pose_of(last_node)
        if not (position.position_initialized and position.localized):
            return None
        if not layout.is_near(position.x, position.y):
            raise ValueError('its position is far from the site; use the same origin and metres')
        level = layout.level_of(position.map_id, self.vehicle.maps, last_node)
        if level is None:
            raise ValueError(
                f'its map {position.map_id!r} is of no level of the site; add it to the '
                "vehicle's `maps` in the team file"
            )
        return Pose2D(position.x, position.y, math.remainder(position.theta or 0, math.tau), level)


def _require_near(nodes: tuple[Node, ...], layout: Layout) -> None:
    if not all(layout.is_near(at.x, at.y) for one in nodes if (at := one.node_position)):
        raise ValueError('one of its nodes is far from the site')


def _stamp(message: Message) -> Stamp:
    """A timestamp without a zone, as some peers send, is in UTC."""
    at = message.timestamp
    seconds = at.replace(tzinfo=at.tzinfo or timezone.utc).timestamp() if at else 0.0
    return seconds, message.header_id or 0
