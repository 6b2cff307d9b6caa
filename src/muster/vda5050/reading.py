# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Translates states and factsheets into the core's values, which stay small enough to pass on."""

from __future__ import annotations

import math

from muster.core.types import Pose2D
from muster.core.vehicles.messages import ActionStatus, Factsheet, VehicleError, VehicleState
from muster.vda5050.messages import ActionState, Error, Sheet, State

MOST_ACTIONS, MOST_ERRORS, MOST_CHARACTERS = 200, 20, 300
_STATUSES = {
    'WAITING': ActionStatus.WAITING,
    'FINISHED': ActionStatus.FINISHED,
    'FAILED': ActionStatus.FAILED,
    'RETRIABLE': ActionStatus.FAILED,  # It waits for a retry, which the team never sends.
}
_REFUSALS = frozenset(
    {
        *('validationError', 'orderError', 'orderUpdateError', 'noRouteError'),
        *('VALIDATION_FAILURE', 'INVALID_ORDER', 'INVALID_ORDER_ACTION', 'UNSUPPORTED_PARAMETER'),
        *('OUTDATED_ORDER_UPDATE', 'SAME_ORDER_UPDATE_ID', 'ORDER_UPDATE_FOLLOWING_CANCEL'),
        *('INSUFFICIENT_MEMORY', 'NO_ROUTE_TO_TARGET', 'OTHER_ORDER_ACTIVE', 'UNKNOWN_MAP_ID'),
        *('START_NODE_OUT_OF_RANGE', 'MOBILE_ROBOT_NOT_AVAILABLE', 'NODE_UNREACHABLE'),
    }
)
"""The error types of 2.x and of 3.0 by which a vehicle says that it will not do an order."""


def state_of(state: State, pose: Pose2D | None, base: tuple[Pose2D, ...]) -> VehicleState:
    """Raises ValueError if the state lacks what its version requires."""
    battery, safety = state.battery_state or state.power_supply, state.safety_state
    charge = battery and (battery.battery_charge, battery.state_of_charge)
    percent = next((one for one in charge or () if one is not None), None)
    estop = safety.e_stop or safety.active_emergency_stop
    if battery is None or percent is None or estop is None:
        raise ValueError("it lacks the battery's charge or the state of the emergency stop")
    errors = sorted(map(_error, state.errors), key=lambda one: (one.is_fatal, one.is_refusal))
    return VehicleState(
        order_id=state.order_id,
        update=state.order_update_id,
        last_sequence=state.last_node_sequence_id,
        pose=pose,
        base=base,
        nodes_left=len(state.node_states),
        actions=_actions(state.action_states) | _actions(state.instant_action_states),
        is_driving=state.driving,
        is_paused=bool(state.paused),
        is_automatic=state.operating_mode in ('AUTOMATIC', 'SEMIAUTOMATIC'),
        is_estopped=estop != 'NONE',
        battery=min(max(percent / 100, 0.0), 1.0),
        is_charging=battery.charging,
        errors=tuple(errors[-MOST_ERRORS:]),
    )


def _actions(states: tuple[ActionState, ...]) -> dict[str, ActionStatus]:
    """Of a long list, keep both ends: the order's action is among the first or the last."""
    if len(states) > MOST_ACTIONS:
        states = states[: MOST_ACTIONS // 2] + states[-MOST_ACTIONS // 2 :]
    return {
        one.action_id: _STATUSES.get(one.action_status, ActionStatus.RUNNING) for one in states
    }


def _error(error: Error) -> VehicleError:
    about = {one.reference_key: str(one.reference_value) for one in error.error_references or ()}
    is_of_instant_action = about.get('topic', '').endswith('instantActions')
    return VehicleError(
        kind=error.error_type[:MOST_CHARACTERS],
        description=(error.error_description or '')[:MOST_CHARACTERS],
        is_fatal=error.error_level == 'FATAL',
        is_refusal=error.error_type in _REFUSALS and not is_of_instant_action,
        order_id=about.get('orderId', '')[:MOST_CHARACTERS],
    )


def factsheet_of(sheet: Sheet) -> Factsheet:
    """Without an outline, the vehicle is taken to report the position of its centre."""
    size, kind, features = (
        sheet.physical_parameters,
        sheet.type_specification,
        sheet.protocol_features,
    )
    outlines = (*sheet.agv_geometry.envelopes2d, *sheet.mobile_robot_geometry.envelopes2d)
    corners = [(at.x, at.y) for one in outlines for at in (*one.polygon_points, *one.vertices)]
    actions = (*features.agv_actions, *features.mobile_robot_actions)
    at_nodes = [one.action_type for one in actions if 'NODE' in one.action_scopes]
    return Factsheet(
        speed=size.speed_max or size.maximum_speed,
        radius_m=max(math.hypot(*at) for at in (*corners, (size.length / 2, size.width / 2))),
        payload_kg=kind.max_load_mass or kind.maximum_load_mass,
        actions=tuple(at_nodes[:MOST_ACTIONS]),
    )
