# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the updates of an order, and reads from a vehicle's state what has become of it.

A node with an action has its place's `yaw`. A vehicle that already stands at that place does the
action without turning, because the first node of an order cannot ask for a turn.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Sequence

from msgspec.structs import replace

from muster.core.services.vehicles.types.messages import (
    AT_NODE_M,
    Action,
    ActionStatus,
    Factsheet,
    OrderNode,
    VehicleOrder,
    VehicleState,
)
from muster.core.services.vehicles.types.records import Release, VehicleRecord
from muster.core.services.vehicles.types.short_ids import IdKind, is_short_order, short_id
from muster.core.types import Pose2D, separation
from muster.extensions.vehicles.rules.lanes import ON_LANE_M, VehicleLanes

MOST_HORIZON = 64
"""Nodes of a route beyond the base that a vehicle is told."""
ANSWER_S = 3.0
"""[s] for which a vehicle may fail to show what it was sent, before that means anything."""
MOVED_M, TURNED = 0.15, 0.3
"""[m] and [rad] by which a reported pose must change to count as motion."""


class Standing(enum.Enum):
    """How an order that is not over stands."""

    UNSEEN = enum.auto()
    """The vehicle does not show its newest update."""
    UNDER_WAY = enum.auto()
    REFUSED = enum.auto()
    ARRIVED = enum.auto()
    """The vehicle is at its last node, and its action has ended."""
    DROPPED = enum.auto()
    """The vehicle has given it up: it was cancelled, or the vehicle restarted or changed mode."""


def is_outdated(state: VehicleState, record: VehicleRecord) -> bool:
    """Whether a state is older than one on which the ledger's record rests."""
    order = record.order
    if order is None:
        return False
    if state.order_id == order.id:
        return state.update < order.update - 1
    is_earlier = 0 < record.number_of(state.order_id) < record.orders
    return is_earlier and (state.order_id != order.previous_id or order.update > 0)


def standing_of(order: Release, state: VehicleState, was_shown: bool, waited_s: float) -> Standing:
    """What a state that is not outdated says of an order.

    Parameters
    ----------
    was_shown : an earlier state had the order's id.
    waited_s : from the first publication of the newest update, or of its cancellation, to the
        arrival of the state.
    """
    is_late = waited_s >= ANSWER_S
    is_cancelled = order.is_cancelled and (is_late or cancel_id(order.id) in state.actions)
    if state.order_id != order.id:
        is_gone = state.order_id != order.previous_id or was_shown or (order.update and is_late)
        if is_gone or is_cancelled:
            return Standing.DROPPED
    else:
        status, is_shown = status_of(order, state), shows(state, order.message)
        has_ended = not (state.nodes_left or state.is_driving or status is ActionStatus.RUNNING)
        is_there = order.is_complete and state.last_sequence == order.nodes[-1].sequence
        has_acted = order.action is None or status in (ActionStatus.FINISHED, ActionStatus.FAILED)
        is_done = (is_there and has_acted) or status is ActionStatus.FINISHED
        if has_ended and is_shown and is_done:
            return Standing.ARRIVED
        if has_ended and (is_cancelled or (is_shown and not is_there)):
            return Standing.DROPPED
        if is_shown:
            return Standing.UNDER_WAY
    return Standing.REFUSED if is_late and refusal_of(order, state) else Standing.UNSEEN


def shows(state: VehicleState, order: VehicleOrder) -> bool:
    """Whether a vehicle has an update, or has got so far without it that it must not be sent
    again. A vehicle that takes no updates would begin anew, and repeat the action."""
    if state.order_id != order.id:
        return False
    end = order.nodes[-1]
    is_there = end.is_released and len(order.nodes) > 1 and state.last_sequence == end.sequence
    is_there &= state.pose is not None and separation(state.pose, end.pose) <= ON_LANE_M
    return state.update >= order.update or is_there or has_begun(state, order.action)


def has_begun(state: VehicleState, action: Action | None) -> bool:
    """Whether a vehicle does an action or has done it, even one that was not released."""
    status = state.actions.get(action.id) if action is not None else None
    return status in (ActionStatus.RUNNING, ActionStatus.FINISHED)


def has_moved(before: Pose2D | None, pose: Pose2D | None) -> bool:
    """Whether two reported poses differ by more than noise."""
    if before is None or pose is None:
        return before != pose
    turn = math.remainder(pose.yaw - before.yaw, math.tau)
    return separation(before, pose) > MOVED_M or abs(turn) > TURNED


def status_of(order: Release, state: VehicleState) -> ActionStatus | None:
    """Of the order's action; None if the vehicle does not show it, or it is not due."""
    action = order.action if has_begun(state, order.action) else order.released_action
    return state.actions.get(action.id) if action and state.order_id == order.id else None


def refusal_of(order: Release, state: VehicleState) -> str:
    """The vehicle's words for refusing an order; empty if it has none."""
    named = [one for one in state.errors if one.order_id == order.id]
    own = ('', order.action.id if order.action else '')
    errors = named or [
        x for x in state.errors if x.is_refusal and not x.order_id and x.action_id in own
    ]
    return errors[-1].words if errors else ''


def cancel_id(order_id: str) -> str:
    """The id of the instant action that cancels an order."""
    if is_short_order(order_id):
        return short_id(IdKind.CANCELLATION, int(order_id), len(order_id))
    return f'{order_id}-cancel'


def ahead_of(order: Release, state: VehicleState) -> tuple[OrderNode, ...]:
    """The base from the last node that the vehicle is known to have reached."""
    reached = state.last_sequence if state.order_id == order.id else 0
    return tuple(one for one in order.base if one.sequence >= reached) or order.base[-1:]


def with_edge(state: VehicleState, order: Release | None) -> VehicleState:
    """A state, with the edge on which a vehicle without coordinates has stopped. The order tells
    it to a member that has not seen the vehicle set out. If nothing does, the vehicle is lost."""
    if not state.lacks_position or state.edge or state.base or state.pose is None:
        return state
    is_off = (state.off_node_m or 0.0) > AT_NODE_M
    if state.off_node_m is None and order is not None and state.order_id == order.id:
        is_off = not state.nodes_left and state.last_sequence < order.base[-1].sequence
    nodes = ahead_of(order, state) if is_off and order is not None else ()
    for index, node in enumerate(nodes[:-1]):
        if node.sequence % 2 == 0 and separation(node.pose, state.pose) <= AT_NODE_M:
            edge = (x.pose for x in nodes[index + 1 :] if x.sequence <= node.sequence + 2)
            return replace(state, edge=tuple(edge))
    return replace(state, pose=None) if is_off else state


def overrun(order: Release, state: VehicleState) -> tuple[Pose2D, ...]:
    """The node of the horizon to which a vehicle drives that has gone beyond its base."""
    end = order.base[-1]
    if state.order_id != order.id or state.last_sequence < end.sequence or state.pose is None:
        return ()
    ahead = [one.pose for one in order.nodes if one.sequence > state.last_sequence]
    return tuple(ahead[:1]) if separation(state.pose, end.pose) > ON_LANE_M else ()


def first_release(
    record: VehicleRecord, state: VehicleState, place: str, at: Pose2D, id_digits: int = 0
) -> Release:
    """The next order, with nothing but the node on which the vehicle stands."""
    nodes = (OrderNode(place, 0, at, True),)
    return Release(
        id=record.order_id(record.orders + 1, id_digits), nodes=nodes, previous_id=state.order_id
    )


def next_update(order: Release, state: VehicleState) -> Release:
    """The next update, with the base that is left and no horizon."""
    nodes = ahead_of(order, state)
    return replace(order, update=order.update + 1, nodes=nodes, stitch=nodes[-1].sequence)


def room_for(order: Release | None, state: VehicleState, sheet: Factsheet, most: int) -> int:
    """How many nodes the next order or update may release, by a factsheet, up to `most`."""
    if sheet.most_nodes:  # It begins with a released node, and goes on only if it has a horizon.
        most = min(most, max(sheet.most_nodes - 2, 1))
    if sheet.most_base:
        base = sum(x.sequence % 2 == 0 for x in ahead_of(order, state)) if order else 1
        most = min(most, max(sheet.most_base - base, 0))
    return most


def extended(
    order: Release,
    lanes: VehicleLanes,
    route: Sequence[str],
    released: int,
    action: tuple[str, str] | None,
    is_for_work: bool,
    most_nodes: int = 0,
    load_speed: float = 0.0,
) -> Release:
    """An order without a horizon, continued along a route of which some nodes are released.

    Parameters
    ----------
    action : its type and parameters, at the end of the route.
    most_nodes : in the message, by the vehicle's factsheet; 0 for no limit.
    load_speed : [m/s] at most with what it carries; 0 for no limit.
    """
    nodes, told = list(order.nodes), lanes.to_last_node(route[: released + MOST_HORIZON])
    told = lanes.first_nodes(told, most_nodes - 1) if most_nodes else told
    for index, place in enumerate(told):
        before, pose = nodes[-1], lanes.roadmap.on_level(lanes.roadmap.places[place])
        limits = (lanes.speed_limit(before.pose, pose), before.speed * (before.sequence % 2))
        edge, speed = before.sequence | 1, min(filter(None, (*limits, load_speed)), default=0.0)
        sequence = edge if place in lanes.bends else edge + 1
        if not (action and index == len(route) - 1):
            pose = replace(pose, yaw=math.atan2(pose.y - before.pose.y, pose.x - before.pose.x))
        nodes.append(OrderNode(place, sequence, pose, index < released, speed))
    is_whole = len(told) == len(route)
    # A horizon may be replaced, so the id names the node: no action of another has the same.
    name = f'{order.id}-{nodes[-1].sequence}-{action[0]}' if action else ''
    name = short_id(IdKind.ACTION, name, len(order.id)) if is_short_order(order.id) else name
    last = Action(name, *action) if action and is_whole else None
    return replace(order, nodes=tuple(nodes), action=last, is_for_work=is_for_work and is_whole)
