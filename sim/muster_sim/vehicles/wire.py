# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle's side of the JSON of VDA 5050: it reads commands, and writes its reports.

It is written from the schemas of 2.0 and 2.1, and shares no code with the team's side.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from muster.core.types import Pose2D
from muster.core.vehicles.messages import (
    Action,
    Factsheet,
    InstantAction,
    OrderNode,
    VehicleCommand,
    VehicleError,
    VehicleOrder,
    VehicleState,
)
from muster_sim.vehicles.bodies import DECK_M

Json = dict[str, Any]


def read_commands(topic: str, message: Json) -> Iterator[VehicleCommand]:
    """The commands in a message. A malformed one raises LookupError, TypeError or ValueError."""
    if topic == 'instantActions':
        for one in message['actions']:
            yield InstantAction(one['actionId'], one['actionType'])
        return
    speeds = {edge['sequenceId'] + 1: edge.get('maxSpeed', 0.0) for edge in message['edges']}
    nodes = tuple(
        OrderNode(
            node['nodeId'],
            node['sequenceId'],
            Pose2D(float(at['x']), float(at['y']), float(at.get('theta', 0.0))),
            node['released'],
            speeds.get(node['sequenceId'], 0.0),
        )
        for node in message['nodes']
        for at in (node['nodePosition'],)
    )
    actions = [Action(x['actionId'], x['actionType']) for x in message['nodes'][-1]['actions']]
    yield VehicleOrder(message['orderId'], message['orderUpdateId'], nodes, *actions[:1])


def write_state(
    state: VehicleState, last: OrderNode | None, ahead: tuple[OrderNode, ...], map_id: str
) -> Json:
    """A state, with the node that the vehicle reached last and those that it has yet to reach."""
    assert state.pose is not None
    return {
        'orderId': state.order_id,
        'orderUpdateId': state.update,
        'lastNodeId': last.place if last is not None else '',
        'lastNodeSequenceId': state.last_sequence,
        'nodeStates': [
            {
                'nodeId': node.place,
                'sequenceId': node.sequence,
                'released': node.is_released,
                'nodePosition': _position(node.pose, map_id),
            }
            for node in ahead
        ],
        'edgeStates': [
            {'edgeId': f'to {x.place}', 'sequenceId': x.sequence - 1, 'released': x.is_released}
            for x in ahead
        ],
        'agvPosition': {**_position(state.pose, map_id), 'positionInitialized': True},
        'driving': state.is_driving,
        'paused': state.is_paused,
        'actionStates': [
            {'actionId': name, 'actionStatus': status.name}
            for name, status in state.actions.items()
        ],
        'batteryState': {'batteryCharge': 100.0 * state.battery, 'charging': state.is_charging},
        'operatingMode': 'AUTOMATIC' if state.is_automatic else 'MANUAL',
        'errors': [_error(one) for one in state.errors],
        'safetyState': {
            'eStop': 'MANUAL' if state.is_estopped else 'NONE',
            'fieldViolation': False,
        },
    }


def write_factsheet(sheet: Factsheet) -> Json:
    """The factsheet of a round vehicle."""
    side = 2.0 * sheet.radius_m
    return {
        'typeSpecification': {
            'seriesName': 'muster_sim',
            'agvKinematic': 'OMNI',
            'agvClass': 'CARRIER',
            'maxLoadMass': sheet.payload_kg,
            'localizationTypes': ['NATURAL'],
            'navigationTypes': ['VIRTUAL_LINE_GUIDED'],
        },
        'physicalParameters': {
            'speedMin': 0.0,
            'speedMax': sheet.speed,
            'accelerationMax': 10.0,
            'decelerationMax': 10.0,
            'heightMax': DECK_M,
            'width': side,
            'length': side,
        },
        'protocolLimits': {
            'maxStringLens': {},
            'maxArrayLens': {},
            'timing': {'minOrderInterval': 0.0, 'minStateInterval': 0.0},
        },
        'protocolFeatures': {
            'optionalParameters': [],
            'agvActions': [{'actionType': x, 'actionScopes': ['NODE']} for x in sheet.actions],
        },
        'agvGeometry': {},
        'loadSpecification': {},
    }


def _position(pose: Pose2D, map_id: str) -> Json:
    return {'x': pose.x, 'y': pose.y, 'theta': pose.yaw, 'mapId': map_id}


def _error(error: VehicleError) -> Json:
    about = [{'referenceKey': 'orderId', 'referenceValue': error.order_id}]
    return {
        'errorType': error.kind,
        'errorDescription': error.description,
        'errorLevel': 'FATAL' if error.is_fatal else 'WARNING',
        'errorReferences': about if error.order_id else [],
    }
