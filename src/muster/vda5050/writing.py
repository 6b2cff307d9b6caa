# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes orders and instant actions in the terms of VDA 5050, without their headers."""

from __future__ import annotations

import math
from collections.abc import Callable
from itertools import pairwise
from typing import Any

import msgspec

from muster.core.vehicles.messages import (
    AT_NODE_M,
    Action,
    InstantAction,
    OrderNode,
    VehicleOrder,
)
from muster.vda5050.layout import Layout

Json = dict[str, Any]
MOST_KEPT = 10


def order_fields(
    order: VehicleOrder, version: str, layout: Layout, map_of: Callable[[OrderNode], str]
) -> Json:
    """The body of an order. An update's first node has the id that it had before."""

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
                **_deviation(version),
            },
            'actions': [],
        }
        for node in order.nodes
    ]
    if order.action is not None:
        nodes[-1]['nodePosition']['theta'] = math.remainder(order.nodes[-1].pose.yaw, math.tau)
        nodes[-1]['actions'] = [_action(order.action, version)]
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


def instant_fields(action: InstantAction, version: str, kept: int = 0) -> Json:
    """The body of an instant action. It blocks nothing, so that no later one waits for it.

    A vehicle of 3.0 keeps the states of instant actions until it is told to clear them. `kept`
    says how many it has.
    """
    fields = {'actionId': action.id, 'actionType': action.type, 'blockingType': 'NONE'}
    if version == '3.0':
        clear = fields | {'actionId': f'{action.id}-clear', 'actionType': 'clearInstantActions'}
        return {'actions': [clear, fields] if kept >= MOST_KEPT else [fields]}
    if version == '2.0':
        fields['actionName'] = action.type  # The schema of 2.0 differs from its text.
    # The schemas of 2.x name the list `actions`, but many vehicles read `instantActions`.
    return {'actions': [fields], 'instantActions': [fields]}


def _deviation(version: str) -> Json:
    if version == '3.0':
        return {'allowedDeviationXY': {'a': AT_NODE_M, 'b': AT_NODE_M, 'theta': 0.0}}
    # The schema of 2.0 spells it with a small y, and its text with a capital.
    keys = ('allowedDeviationXY', *(['allowedDeviationXy'] if version == '2.0' else []))
    return dict.fromkeys(keys, AT_NODE_M)


def _action(action: Action, version: str) -> Json:
    given = msgspec.json.decode(action.parameters or '{}', type=dict[str, msgspec.Raw])
    parameters = [
        {'key': key, 'value': _value(value, version)}
        for key, value in given.items()
        if bytes(value) != b'null'  # No version has null values.
    ]
    return {
        'actionId': action.id,
        'actionType': action.type,
        'blockingType': 'HARD',
        'actionParameters': parameters,
    }


def _value(value: msgspec.Raw, version: str) -> object:
    """A value stays as it was written. Version 2.0 has no objects, and gets their JSON text."""
    is_text = version == '2.0' and bytes(value).startswith(b'{')
    return bytes(value).decode() if is_text else value
