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
    Action,
    InstantAction,
    OrderNode,
    VehicleOrder,
)
from muster.runtime.files.vehicles.dialect import Dialect
from muster.vda5050.layout import Layout

Json = dict[str, Any]
MOST_KEPT = 10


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

    def node_id(node: OrderNode) -> str:
        return layout.node_id(node.place) if node.place else f'{order.id}-start'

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
                **(_any_turn(node) if dialect.theta == 'always' else {}),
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
    edges = []
    for a, b in pairwise(order.nodes):
        edge: Json = {
            'edgeId': layout.edge_id(a.place, b.place) or f'{node_id(a)}-{node_id(b)}',
            'sequenceId': b.sequence - 1,
            'released': b.is_released,
            'actions': [],
        }
        if version != '3.0':
            edge |= {'startNodeId': node_id(a), 'endNodeId': node_id(b)}
        if 0 < b.speed < math.inf:
            edge['maximumSpeed' if version == '3.0' else 'maxSpeed'] = b.speed
        edges.append(edge)
    return {'orderId': order.id, 'orderUpdateId': order.update, 'nodes': nodes, 'edges': edges}


def instant_fields(action: InstantAction, version: str, dialect: Dialect, kept: int = 0) -> Json:
    """The body of an instant action.

    A vehicle of 3.0 keeps the states of instant actions until it is told to clear them. `kept`
    says how many it has.
    """
    name, blocking = dialect.name_of(action.type), dialect.blocking.get(action.type, 'NONE')
    listed = [{'actionId': action.id, 'actionType': name, 'blockingType': blocking}]
    if version == '3.0' and kept >= MOST_KEPT:
        clear = {'actionId': f'{action.id}-clear', 'actionType': 'clearInstantActions'}
        listed.insert(0, clear | {'blockingType': 'NONE'})
    if version == '2.0' and dialect.schema_keys:
        listed[0]['actionName'] = name  # The schema of 2.0 differs from its text.
    both = dialect.instant_key == 'both'
    return dict.fromkeys(('actions', 'instantActions') if both else (dialect.instant_key,), listed)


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
