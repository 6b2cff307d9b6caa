# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Messages as a vehicle or another fleet control sends them, and a codec to give them to."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from muster.core.services.vehicles.types.messages import Action, OrderNode, VehicleOrder
from muster.core.types import Pose2D
from muster.extensions.vehicles.vda5050.codec import Codec, Publication
from muster.runtime.files.team_file import read_team

from .files import CART, WORLD, write_team

Json = dict[str, Any]
PICK = Action('pick-1', 'pick', '{"loadType": "EPAL", "size": {"x": 1}, "none": null, "n": [1]}')
ORDER = VehicleOrder(
    'muster-1-1',
    0,
    (
        OrderNode('', 0, Pose2D(1, 0), True),
        OrderNode('b', 2, Pose2D(3, 0, 1.0), True, 0.5),
        OrderNode('c', 4, Pose2D(6, 0, 4.0), False),
    ),
    PICK,
)


def codec_for(folder: Path, world: Json = WORLD, **vehicle: Any) -> Codec:
    team, read = read_team(write_team(folder, (CART | {'prefix': 'p'} | vehicle,), world=world))
    return Codec(team.vda5050, read)


def header(number: int = 1, second: float = 0.0) -> Json:
    return {
        'headerId': number,
        'timestamp': f'2001-01-01T00:00:{second:06.3f}Z',
        'version': '2.1.0',
        'manufacturer': 'acme',
        'serialNumber': '007',
    }


def position(x: float, y: float = 0.0, map_id: str = 'hall') -> Json:
    return {'x': x, 'y': y, 'theta': 0.5, 'mapId': map_id, 'positionInitialized': True}


def node(name: str, sequence: int, x: float | None = None, is_released: bool = True) -> Json:
    at = {} if x is None else {'nodePosition': {'x': x, 'y': 0, 'mapId': 'hall'}}
    return {'nodeId': name, 'sequenceId': sequence, 'released': is_released, **at}


def state(number: int = 1, second: float = 0.0, **changes: Any) -> Json:
    """A state of version 2.x."""
    return header(number, second) | {
        'orderId': '',
        'orderUpdateId': 0,
        'lastNodeId': '',
        'lastNodeSequenceId': 0,
        'nodeStates': [],
        'edgeStates': [],
        'actionStates': [],
        'agvPosition': position(1.0),
        'driving': False,
        'operatingMode': 'AUTOMATIC',
        'batteryState': {'batteryCharge': 80, 'charging': False},
        'errors': [],
        'safetyState': {'eStop': 'NONE', 'fieldViolation': False},
        **changes,
    }


def state_of_3(**changes: Any) -> Json:
    """The same state in version 3.0."""
    fields = state(
        mobileRobotPosition={'x': 1.0, 'y': 0, 'theta': 0.5, 'mapId': 'hall', 'localized': True},
        powerSupply={'stateOfCharge': 80, 'charging': False},
        safetyState={'activeEmergencyStop': 'NONE', 'fieldViolation': False},
        instantActionStates=[],
    )
    del fields['agvPosition'], fields['batteryState']
    return fields | changes


def hear(codec: Codec, topic: str, fields: Json | bytes, now: float = 0.0, retained: bool = False):
    """Give the codec a message, and return its news, its alert, or None."""
    payload = fields if isinstance(fields, bytes) else json.dumps(fields).encode()
    result = codec.decode(Publication(f'p/acme/007/{topic}', payload, retained), now)
    return getattr(result, 'news', result)


def sent(codec: Codec, command: Any) -> Json:
    return json.loads(codec.encode('cart', command, 1e9 + 0.25).payload)
