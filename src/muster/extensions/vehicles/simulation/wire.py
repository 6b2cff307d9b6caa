# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A modelled vehicle's side of the JSON of VDA 5050: it reads commands, and writes its reports.

It is written from the schemas, and shares no code with the team's side.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from muster.core.services.vehicles.types.messages import (
    CANCEL_ORDER,
    START_PAUSE,
    STOP_PAUSE,
    Action,
    Connection,
    Factsheet,
    InstantAction,
    OrderNode,
    VehicleCommand,
    VehicleError,
    VehicleNews,
    VehicleOrder,
    VehicleState,
)
from muster.core.types import Pose2D, separation
from muster.extensions.vehicles.simulation.vehicle import ModelledVehicle

Json = dict[str, Any]
HEIGHT_M = 0.45
_SCHEMA_KEYS = ('"allowedDeviationXy":', '"actionName":')
_RENAMED_IN_3 = {
    'agvPosition': 'mobileRobotPosition',
    'positionInitialized': 'localized',
    'batteryState': 'powerSupply',
    'batteryCharge': 'stateOfCharge',
    'eStop': 'activeEmergencyStop',
    'maxLoadMass': 'maximumLoadMass',
    'speedMax': 'maximumSpeed',
    'agvActions': 'mobileRobotActions',
    'agvGeometry': 'mobileRobotGeometry',
    'polygonPoints': 'vertices',
}


@dataclass(frozen=True)
class Identity:
    """What a vehicle was set up with."""

    topic: str = ''
    """Its MQTT topics, without their last level."""
    version: str = '2.0'
    map_id: str = ''
    node_id: str = ''
    """Of the node on which it starts."""


class Wire:
    """Translates for one vehicle, with its habits."""

    def __init__(self, vehicle: ModelledVehicle, identity: Identity) -> None:
        self._vehicle, self._habits, self._identity = vehicle, vehicle.traits.habits, identity
        self._headers: Counter[str] = Counter()
        self._last = OrderNode(identity.node_id, 0, vehicle.pose, True)
        self._listed: tuple[OrderNode, ...] = ()
        self._was_online = self._has_driven = False

    def read(self, name: str, payload: bytes) -> list[VehicleCommand]:
        """The commands in a message on the topic `order` or `instantActions`; none if the
        vehicle cannot read it."""
        try:
            text, habits = payload.decode(), self._habits
            message = json.loads(text)
            lists = message.keys() & {'actions', 'instantActions'} - {habits.instant_key}
            if habits.only_known_keys and (lists or any(key in text for key in _SCHEMA_KEYS)):
                return []
            return [self._order(message)] if name == 'order' else list(self._instants(message))
        except (LookupError, TypeError, ValueError, AttributeError):
            return []

    def write(self, news: Iterable[VehicleNews], unix_s: float) -> Iterator[tuple[str, bytes]]:
        """The last level of the topic of each message, and its payload."""
        for one in news:
            if isinstance(one, Connection):
                is_due = self._habits.says_online_again or not self._was_online
                self._was_online = True
                if is_due:
                    yield self._message('connection', {'connectionState': 'ONLINE'}, unix_s)
            elif isinstance(one, Factsheet):
                yield self._message('factsheet', _factsheet(one), unix_s)
            else:
                yield self._message('state', self._state(one), unix_s)

    def will(self, unix_s: float) -> tuple[str, bytes]:
        """What the broker publishes when it loses the vehicle."""
        word = 'CONNECTION_BROKEN' if self._identity.version == '3.0' else 'CONNECTIONBROKEN'
        return self._message('connection', {'connectionState': word}, unix_s)

    def _instants(self, message: Json) -> Iterator[InstantAction]:
        habits = self._habits
        types = {START_PAUSE: '', STOP_PAUSE: ''}
        types |= dict(zip(habits.pause_types, (START_PAUSE, STOP_PAUSE), strict=True))
        for one in message[habits.instant_key]:
            kind = types.get(one['actionType'], one['actionType'])
            is_control = kind in (START_PAUSE, STOP_PAUSE, CANCEL_ORDER)
            if not (is_control and habits.needs_hard) or one['blockingType'] == 'HARD':
                yield InstantAction(one['actionId'], kind)

    def _order(self, message: Json) -> VehicleOrder:
        speeds = {
            edge['sequenceId'] + 1: edge.get('maxSpeed', edge.get('maximumSpeed', 0.0))
            for edge in message['edges']
        }
        level, needs_theta = self._vehicle.pose.level, self._habits.needs_theta
        nodes = tuple(
            OrderNode(
                node['nodeId'],
                node['sequenceId'],
                Pose2D(float(at['x']), float(at['y']), float(theta), level),
                node['released'],
                speeds.get(node['sequenceId'], 0.0),
            )
            for node in message['nodes']
            for at in (node['nodePosition'],)
            for theta in (at['theta'] if needs_theta else at.get('theta', 0.0),)
        )
        first = message['nodes'][0]['nodePosition']
        self._vehicle.may_face_away = 'theta' not in first or 'allowedDeviationTheta' in first
        deviation = first.get('allowedDeviationXY', 0.0)
        self._vehicle.reach_m = deviation['a'] if isinstance(deviation, dict) else deviation
        actions = [_action(one) for one in message['nodes'][-1]['actions']]
        return VehicleOrder(message['orderId'], message['orderUpdateId'], nodes, *actions[:1])

    def _state(self, state: VehicleState) -> Json:
        assert state.pose is not None
        habits, (last, ahead) = self._habits, self._vehicle.nodes
        self._last = last or self._last
        is_cancelled = last is not None and bool(self._listed) and self._listed[-1] != last
        if ahead or not (habits.keeps_cancelled_nodes and is_cancelled):
            self._listed = ahead
        self._has_driven = state.is_driving or (self._has_driven and not self._vehicle.running)
        position = {**self._position(state.pose), 'positionInitialized': True}
        fields = {
            'orderId': state.order_id,
            'orderUpdateId': state.update,
            'lastNodeId': self._last.place,
            'lastNodeSequenceId': state.last_sequence,
            'distanceSinceLastNode': separation(self._last.pose, state.pose),
            'nodeStates': [
                {
                    'nodeId': node.place,
                    'sequenceId': node.sequence,
                    'released': node.is_released,
                    'nodePosition': self._position(node.pose),
                }
                for node in self._listed
            ],
            'edgeStates': [
                {
                    'edgeId': f'to {x.place}',
                    'sequenceId': x.sequence - 1,
                    'released': x.is_released,
                }
                for x in self._listed
            ],
            'agvPosition': position,
            'velocity': {'vx': self._vehicle.speed, 'vy': 0.0, 'omega': 0.0},
            'driving': state.is_driving,
            'paused': state.is_paused,
            'loads': [{'loadId': str(number)} for number in range(state.loads or 0)],
            'actionStates': [
                {'actionId': key, 'actionStatus': one.name} for key, one in state.actions.items()
            ],
            'batteryState': {'batteryCharge': 100 * state.battery, 'charging': state.is_charging},
            'operatingMode': 'AUTOMATIC' if state.is_automatic else 'MANUAL',
            'errors': [_error(one) for one in state.errors],
            'safetyState': {
                'eStop': 'MANUAL' if state.is_estopped else 'NONE',
                'fieldViolation': False,
            },
        }
        frozen = {'paused': False, 'loads': [], 'driving': self._has_driven}
        fields |= {name: frozen[name] for name in habits.freezes}
        left_out = {'agvPosition' if name == 'position' else name for name in habits.omits}
        return {key: value for key, value in fields.items() if key not in left_out}

    def _position(self, pose: Pose2D) -> Json:
        return {'x': pose.x, 'y': pose.y, 'theta': pose.yaw, 'mapId': self._identity.map_id}

    def _message(self, name: str, body: Json, unix_s: float) -> tuple[str, bytes]:
        self._headers[name] += 1
        identity = self._identity
        manufacturer, serial_number = identity.topic.split('/')[-2:]
        at = datetime.fromtimestamp(unix_s, timezone.utc).isoformat(timespec='milliseconds')
        header = {
            'headerId': self._headers[name],
            'timestamp': at.replace('+00:00', 'Z'),
            'version': f'{identity.version}.0',
            'manufacturer': manufacturer,
            'serialNumber': serial_number,
        }
        body = _in_version_3(body) if identity.version == '3.0' else body
        return name, json.dumps(header | body).encode()


def _in_version_3(value: Any) -> Any:
    if isinstance(value, dict):
        return {_RENAMED_IN_3.get(key, key): _in_version_3(one) for key, one in value.items()}
    return list(map(_in_version_3, value)) if isinstance(value, list) else value


def _action(action: Json) -> Action:
    parameters = {one['key']: one['value'] for one in action.get('actionParameters', ())}
    text = json.dumps(parameters) if parameters else ''
    return Action(action['actionId'], action['actionType'], text)


def _factsheet(sheet: Factsheet) -> Json:
    """The factsheet of a round vehicle."""
    radius_m = sheet.radius_m
    corners = ((radius_m, 0.0), (0.0, radius_m), (-radius_m, 0.0), (0.0, -radius_m))
    outline = {'set': 'body', 'polygonPoints': [{'x': x, 'y': y} for x, y in corners]}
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
            'heightMax': HEIGHT_M,
            'width': 2.0 * radius_m,
            'length': 2.0 * radius_m,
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
        'agvGeometry': {'envelopes2d': [outline]},
        'loadSpecification': {},
    }


def _error(error: VehicleError) -> Json:
    about = [{'referenceKey': 'orderId', 'referenceValue': error.order_id}]
    return {
        'errorType': error.kind,
        'errorDescription': error.description,
        'errorLevel': 'FATAL' if error.is_fatal else 'WARNING',
        'errorReferences': about if error.order_id else [],
    }
