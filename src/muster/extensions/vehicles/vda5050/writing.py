# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes orders and instant actions in the terms of VDA 5050, without their headers."""

from __future__ import annotations

import math
from collections.abc import Callable
from itertools import pairwise
from typing import Any

import msgspec
from msgspec.structs import replace

from muster.core.services.vehicles.types.messages import (
    AT_NODE_M,
    AT_START_M,
    STATE_REQUEST,
    Action,
    InstantAction,
    OrderNode,
    VehicleOrder,
)
from muster.core.services.vehicles.types.short_ids import IdKind
from muster.core.types import separation
from muster.extensions.vehicles.vda5050.layout import Layout
from muster.extensions.vehicles.vda5050.limits import (
    DEVIATION_THETA,
    DEVIATION_XY,
    LENGTH,
    POSITION,
    SPEED,
    THETA,
    Limits,
)
from muster.runtime.files.vehicles.dialect import Dialect

Json = dict[str, Any]
MOST_KEPT = 10
AT_ACTION = 0.05
"""[rad] that a vehicle may be turned off at an action, if it has to be told."""


def order_fields(
    order: VehicleOrder,
    version: str,
    dialect: Dialect,
    layout: Layout,
    map_of: Callable[[OrderNode], str],
    off_node_m: float = 0.0,
) -> Json:
    """The body of an order. An update's first node has the id that it had before.

    Parameters
    ----------
    off_node_m : [m] that the vehicle may be from the first node of a new order.
    """
    if not (dialect.horizon or order.nodes[-1].is_released):
        order = replace(order, nodes=tuple(x for x in order.nodes if x.is_released), action=None)

    limits = layout.limits
    needs_turn = dialect.theta == 'always' or limits.required & {THETA, DEVIATION_THETA}

    def node_id(node: OrderNode) -> str:
        return layout.node_id(node.place or f'{order.id}-start')

    nodes: list[Json] = [
        {
            'nodeId': node_id(node),
            'sequenceId': node.sequence,
            'released': node.is_released,
            'nodePosition': {
                'x': node.pose.x,
                'y': node.pose.y,
                'mapId': map_of(node),
                **_deviation(
                    version, dialect, AT_NODE_M if node.sequence else AT_START_M + off_node_m
                ),
                **(_any_turn(node) if needs_turn else {}),
            },
            'actions': [],
        }
        for node in order.nodes
    ]
    if order.action is not None:
        nodes[-1]['actions'] = [_action(order.action, version, dialect)]
    # A vehicle does not turn to the first node of an order. It refuses one that it does not face.
    if order.action is not None and order.nodes[-1].sequence:
        nodes[-1]['nodePosition']['theta'] = math.remainder(order.nodes[-1].pose.yaw, math.tau)
        nodes[-1]['nodePosition'].pop('allowedDeviationTheta', None)
        if DEVIATION_THETA in limits.required:
            nodes[-1]['nodePosition']['allowedDeviationTheta'] = AT_ACTION
    for node in nodes:
        at = node.pop('nodePosition')
        if limits.takes(POSITION):
            node['nodePosition'] = {k: x for k, x in at.items() if _is_taken(k.lower(), limits)}
    edges = []
    for a, b in pairwise(order.nodes):
        edge: Json = {
            'edgeId': layout.edge_id(a.place, b.place)
            or limits.fitting(IdKind.EDGE, f'{node_id(a)}-{node_id(b)}'),
            'sequenceId': b.sequence - 1,
            'released': b.is_released,
            'actions': [],
        }
        if version != '3.0':
            edge |= {'startNodeId': node_id(a), 'endNodeId': node_id(b)}
        speed = b.speed if 0 < b.speed < math.inf else limits.speed * (SPEED in limits.required)
        # Routes avoid limits that a vehicle cannot take. Should one remain, it must refuse that.
        if speed and (limits.takes(SPEED) or speed < limits.speed):
            edge['maximumSpeed' if version == '3.0' else 'maxSpeed'] = speed
        if LENGTH in limits.required:
            edge['length'] = sum(
                separation(*x)
                for x in pairwise((a.pose, *layout.bends(node_id(a), node_id(b)), b.pose))
            )
        edges.append(edge)
    return {'orderId': order.id, 'orderUpdateId': order.update, 'nodes': nodes, 'edges': edges}


def instant_fields(
    action: InstantAction, version: str, dialect: Dialect, limits: Limits, kept: int = 0
) -> Json:
    """The body of an instant action.

    A vehicle of 3.0 keeps the states of instant actions until it is told to clear them. `kept`
    says how many it has.
    """
    name, blocking = dialect.name_of(action.type), dialect.blocking.get(action.type, 'NONE')
    listed = [{'actionId': action.id, 'actionType': name, 'blockingType': blocking}]
    if version == '3.0' and kept >= MOST_KEPT:
        clear_id = limits.fitting(IdKind.INSTANT_ACTION, f'{action.id}-clear')
        clear = {'actionId': clear_id, 'actionType': 'clearInstantActions', 'blockingType': 'NONE'}
        if limits.most_instant_actions != 1:
            listed.insert(0, clear)
        elif action.type == STATE_REQUEST:  # Clearing them causes a state too.
            listed = [clear]
    if version == '2.0' and dialect.schema_keys:
        listed[0]['actionName'] = name  # The schema of 2.0 differs from its text.
    both = dialect.instant_key == 'both'
    return dict.fromkeys(('actions', 'instantActions') if both else (dialect.instant_key,), listed)


def _is_taken(key: str, limits: Limits) -> bool:
    return key not in (THETA, DEVIATION_XY, DEVIATION_THETA) or limits.takes(key)


def _deviation(version: str, dialect: Dialect, metres: float) -> Json:
    if version == '3.0':
        return {'allowedDeviationXY': {'a': metres, 'b': metres, 'theta': 0.0}}
    # The schema of 2.0 spells it with a small y, and its text with a capital.
    has_both = version == '2.0' and dialect.schema_keys
    return dict.fromkeys(('allowedDeviationXY', *['allowedDeviationXy'] * has_both), metres)


def _any_turn(node: OrderNode) -> Json:
    """An orientation that the vehicle need not turn to."""
    return {'theta': math.remainder(node.pose.yaw, math.tau), 'allowedDeviationTheta': 3.14159}


def _action(action: Action, version: str, dialect: Dialect) -> Json:
    given = msgspec.json.decode(action.parameters or '{}', type=dict[str, msgspec.Raw])
    parameters = [
        {'key': key, 'value': _value(value, version, dialect.text_parameters)}
        for key, value in given.items()
        if bytes(value) != b'null'  # No version has null values.
    ]
    return {
        'actionId': action.id,
        'actionType': action.type,
        'blockingType': 'HARD',
        'actionParameters': parameters,
    }


def _value(value: msgspec.Raw, version: str, only_text: bool) -> object:
    """A value stays as it was written. Version 2.0 has no objects, and gets their JSON text."""
    first = bytes(value)[:1]
    is_text = first != b'"' if only_text else version == '2.0' and first == b'{'
    return bytes(value).decode() if is_text else value
