# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Translates states and factsheets into the core's values, which stay small enough to pass on."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable

from muster.core.services.vehicles.types.messages import (
    ActionStatus,
    Factsheet,
    VehicleError,
    VehicleState,
)
from muster.core.types import Pose2D
from muster.extensions.vehicles.rules.orders import cancel_id
from muster.extensions.vehicles.vda5050.limits import SPEED, limits_of
from muster.extensions.vehicles.vda5050.messages import ActionState, Error, Load, Sheet, State

MOST_ACTIONS, MOST_ERRORS, MOST_CHARACTERS = 200, 20, 300
STANDING = 0.02
"""[m/s] and [rad/s] below which a velocity is noise."""
_STATUSES = {
    'WAITING': ActionStatus.WAITING,
    'FINISHED': ActionStatus.FINISHED,
    'FAILED': ActionStatus.FAILED,
    'RETRIABLE': ActionStatus.FAILED,  # It waits for a retry, which the team never sends.
}
_REFUSALS = frozenset(
    {
        *('validationError', 'orderError', 'orderUpdateError', 'noRouteError'),
        'validationOrder',
        *('VALIDATION_FAILURE', 'INVALID_ORDER', 'INVALID_ORDER_ACTION', 'UNSUPPORTED_PARAMETER'),
        *('OUTDATED_ORDER_UPDATE', 'SAME_ORDER_UPDATE_ID', 'ORDER_UPDATE_FOLLOWING_CANCEL'),
        *('INSUFFICIENT_MEMORY', 'NO_ROUTE_TO_TARGET', 'OTHER_ORDER_ACTIVE', 'UNKNOWN_MAP_ID'),
        *('START_NODE_OUT_OF_RANGE', 'MOBILE_ROBOT_NOT_AVAILABLE', 'NODE_UNREACHABLE'),
    }
)
"""The error types of 2.x and of 3.0 by which a vehicle says that it will not do an order."""


def state_of(state: State, pose: Pose2D | None, unreliable: Collection[str]) -> VehicleState:
    """Raises ValueError if the state lacks what its version requires.

    Parameters
    ----------
    unreliable : the fields that are not believed.
    """
    battery, safety = state.battery_state or state.power_supply, state.safety_state
    charge = battery and (battery.battery_charge, battery.state_of_charge)
    percent = next((one for one in charge or () if one is not None), None)
    estop = safety.e_stop or safety.active_emergency_stop
    if battery is None or percent is None or estop is None:
        raise ValueError("it lacks the battery's charge or the state of the emergency stop")
    errors = sorted(map(_error, state.errors), key=_weight)
    actions = _actions(state.action_states) | _actions(state.instant_action_states)
    # Isaac's client keeps the nodes of an order that it has cancelled.
    is_cancelled = actions.get(cancel_id(state.order_id)) is ActionStatus.FINISHED
    is_driving, velocity = state.driving, state.velocity
    if 'driving' in unreliable and velocity is not None:
        is_driving = any(
            abs(x or 0) > STANDING for x in (velocity.vx, velocity.vy, velocity.omega)
        )
    loads = None if 'loads' in unreliable else state.loads
    return VehicleState(
        order_id=state.order_id,
        update=state.order_update_id,
        last_sequence=state.last_node_sequence_id,
        pose=pose,
        nodes_left=0 if is_cancelled else len(state.node_states),
        actions=actions,
        failures=_failures(state.action_states),
        is_driving=is_driving,
        is_paused=bool(state.paused),
        lacks_pause=state.paused is None or 'paused' in unreliable,
        loads=None if loads is None else len(loads),
        load_radius_m=_radius_m(loads or ()),
        is_automatic=state.operating_mode in ('AUTOMATIC', 'SEMIAUTOMATIC'),
        is_intervened=state.operating_mode == 'INTERVENED',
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


def _failures(states: tuple[ActionState, ...]) -> dict[str, str]:
    failed = [one for one in states if _STATUSES.get(one.action_status) is ActionStatus.FAILED]
    words = [(x.action_id, x.result_description or x.action_result) for x in failed]
    given = [(name, text[:MOST_CHARACTERS]) for name, text in words if text]
    return dict(given[: MOST_ERRORS // 2] + given[-MOST_ERRORS // 2 :])


def _weight(error: VehicleError) -> tuple[bool, ...]:
    return error.is_fatal, error.ends_order, error.is_refusal


def _radius_m(loads: Iterable[Load]) -> float:
    """Of a circle around some loads, however they are turned."""
    reaches = (
        math.hypot(size.length, size.width) / 2 + (math.hypot(at.x, at.y) if at else 0.0)
        for one in loads
        for size, at in ((one.load_dimensions, one.bounding_box_reference),)
        if size is not None
    )
    return max(reaches, default=0.0)


def _error(error: Error) -> VehicleError:
    """A reference has the key `orderId`, `order_id` or `order.orderId`, for example."""
    about = {
        one.reference_key.rpartition('.')[2].replace('_', '').lower(): str(one.reference_value)
        for one in error.error_references or ()
        if not one.reference_key.startswith('state.')
    }
    is_of_instant_action = about.get('topic', '').endswith('instantActions')
    return VehicleError(
        kind=error.error_type[:MOST_CHARACTERS],
        description=(error.error_description or '')[:MOST_CHARACTERS],
        is_fatal=error.error_level == 'FATAL',
        is_refusal=error.error_type in _REFUSALS and not is_of_instant_action,
        order_id=about.get('orderid', '')[:MOST_CHARACTERS],
        action_id=about.get('actionid', '')[:MOST_CHARACTERS],
        ends_order=error.error_level == 'CRITICAL' or error.error_type == 'NODE_UNREACHABLE',
    )


def factsheet_of(sheet: Sheet) -> Factsheet:
    """Without an outline, the point that the vehicle reports may be at one of its ends."""
    size, kind, loads = (
        sheet.physical_parameters,
        sheet.type_specification,
        sheet.load_specification,
    )
    outlines = (*sheet.agv_geometry.envelopes2d, *sheet.mobile_robot_geometry.envelopes2d)
    corners = [(at.x, at.y) for one in outlines for at in (*one.polygon_points, *one.vertices)]
    body = corners or [(size.length, size.width / 2)]
    body_m = max(math.hypot(*at) for at in body)
    features = sheet.protocol_features, sheet.agv_protocol_features
    actions = [one for x in features for one in (*x.agv_actions, *x.mobile_robot_actions)]
    at_nodes = [one.action_type for one in actions if 'NODE' in one.action_scopes]
    limits = limits_of(sheet)
    return Factsheet(
        speed=limits.speed,
        radius_m=body_m and max(body_m, size.length / 2, _radius_m(loads.load_sets)),
        lacks_outline=bool(body_m) and not corners,
        most_loads=len(loads.load_positions),
        payload_kg=kind.max_load_mass or kind.maximum_load_mass,
        actions=tuple(at_nodes[:MOST_ACTIONS]),
        most_nodes=limits.most_nodes,
        most_base=limits.most_base,
        order_interval_s=limits.order_interval_s,
        id_digits=limits.id_digits,
        ignores_speed_limits=not limits.takes(SPEED),
        unmet=limits.unmet,
    )
