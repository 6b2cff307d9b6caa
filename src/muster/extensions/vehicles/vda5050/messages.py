# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of incoming messages that the team uses, for all versions. Other fields are ignored.

Where version 3.0 has renamed a field, both names are here. What a decision rests on is required.
"""

from __future__ import annotations

from datetime import datetime
from typing import Annotated, Any, Literal

import msgspec
from msgspec import Meta

Id = Annotated[str, Meta(max_length=256)]
Count = Annotated[int, Meta(ge=0, le=2**32 - 1)]
Amount = Annotated[float, Meta(ge=0, le=1e6)]
Metres = Annotated[float, Meta(ge=-50, le=50)]
MOST_NODES = 2000


class _Part(msgspec.Struct, frozen=True, kw_only=True, rename='camel'):
    pass


class Message(_Part, frozen=True, kw_only=True):
    """The header of every message."""

    header_id: Annotated[int, Meta(ge=0)] | None = None
    timestamp: datetime | None = None
    manufacturer: str | None = None
    serial_number: str | None = None


class Position(_Part, frozen=True, kw_only=True):
    """Of a vehicle or of a node."""

    x: float
    y: float
    theta: float | None = None
    map_id: Id = ''
    position_initialized: bool = True
    localized: bool = True


class Node(_Part, frozen=True, kw_only=True):
    """Of an order, or of a state."""

    node_id: Id
    sequence_id: Count
    released: bool
    node_position: Position | None = None


Nodes = Annotated[tuple[Node, ...], Meta(max_length=MOST_NODES)]


class ActionState(_Part, frozen=True, kw_only=True):
    """How far an action is."""

    action_id: Id
    action_status: Literal[
        'WAITING', 'INITIALIZING', 'RUNNING', 'PAUSED', 'RETRIABLE', 'FINISHED', 'FAILED'
    ]
    action_type: str | None = None
    result_description: str | None = None
    action_result: str | None = None


class Reference(_Part, frozen=True, kw_only=True):
    """Something that an error is about."""

    reference_key: str
    reference_value: str | int | float | bool | None = None


class Error(_Part, frozen=True, kw_only=True):
    """One error of a state."""

    error_type: str
    error_level: str
    error_description: str | None = None
    error_references: tuple[Reference, ...] | None = None


class Battery(_Part, frozen=True, kw_only=True):
    """The charge is in percent."""

    battery_charge: float | None = None
    state_of_charge: float | None = None
    charging: bool


class Safety(_Part, frozen=True, kw_only=True):
    """The vehicle's own emergency stop."""

    e_stop: str | None = None
    active_emergency_stop: str | None = None


class Vertex(_Part, frozen=True, kw_only=True):
    """[m] from the point whose position the vehicle reports."""

    x: Metres = 0.0
    y: Metres = 0.0


class Dimensions(_Part, frozen=True, kw_only=True):
    """[m] of a load."""

    length: Amount = 0.0
    width: Amount = 0.0


class Load(_Part, frozen=True, kw_only=True):
    """One that a vehicle carries, or a kind that it can carry. The reference is its centre."""

    bounding_box_reference: Vertex | None = None
    load_dimensions: Dimensions | None = None


class Velocity(_Part, frozen=True, kw_only=True):
    """[m/s] and [rad/s]"""

    vx: float | None = None
    vy: float | None = None
    omega: float | None = None


class Visualization(Message, frozen=True, kw_only=True):
    """A position between two states."""

    agv_position: Position | None = None
    mobile_robot_position: Position | None = None


class State(Visualization, frozen=True, kw_only=True):
    """A vehicle's report of itself."""

    header_id: Annotated[int, Meta(ge=0)]
    timestamp: datetime
    order_id: Id
    order_update_id: Count
    last_node_id: Id
    last_node_sequence_id: Count
    node_states: Nodes
    action_states: tuple[ActionState, ...]
    instant_action_states: tuple[ActionState, ...] = ()
    driving: bool
    paused: bool | None = None
    velocity: Velocity | None = None
    distance_since_last_node: float | None = None
    loads: tuple[Load, ...] | None = None
    operating_mode: str
    battery_state: Battery | None = None
    power_supply: Battery | None = None
    errors: tuple[Error, ...]
    safety_state: Safety


class Order(Message, frozen=True, kw_only=True):
    """An order that another system has given."""

    order_id: Id
    order_update_id: Count
    nodes: Nodes


class ConnectionState(Message, frozen=True, kw_only=True):
    """A vehicle's own word on its connection, or its last will."""

    connection_state: Literal[
        'ONLINE', 'OFFLINE', 'HIBERNATING', 'CONNECTIONBROKEN', 'CONNECTION_BROKEN'
    ]


class TypeSpecification(_Part, frozen=True, kw_only=True):
    """Masses are in kg."""

    navigation_types: Any = None
    max_load_mass: Amount = 0.0
    maximum_load_mass: Amount = 0.0


class PhysicalParameters(_Part, frozen=True, kw_only=True):
    """[m/s] and [m]"""

    speed_max: Amount = 0.0
    maximum_speed: Amount = 0.0
    width: Metres = 0.0
    length: Metres = 0.0


class KnownAction(_Part, frozen=True, kw_only=True):
    """An action that a vehicle can do."""

    action_type: Id
    action_scopes: tuple[str, ...] = ()


class ProtocolFeatures(_Part, frozen=True, kw_only=True):
    """What a vehicle can do."""

    optional_parameters: Any = None
    agv_actions: tuple[KnownAction, ...] = ()
    mobile_robot_actions: tuple[KnownAction, ...] = ()


class Envelope(_Part, frozen=True, kw_only=True):
    """An outline of the vehicle, with or without a load."""

    polygon_points: tuple[Vertex, ...] = ()
    vertices: tuple[Vertex, ...] = ()


class Geometry(_Part, frozen=True, kw_only=True):
    """The outlines of a vehicle."""

    envelopes2d: tuple[Envelope, ...] = ()


class LoadSpecification(_Part, frozen=True, kw_only=True):
    """What a vehicle can carry, and where."""

    load_positions: tuple[str, ...] = ()
    load_sets: tuple[Load, ...] = ()


class Sheet(Message, frozen=True, kw_only=True):
    """A factsheet. Some vehicles send an empty one."""

    type_specification: TypeSpecification = TypeSpecification()
    physical_parameters: PhysicalParameters = PhysicalParameters()
    protocol_features: ProtocolFeatures = ProtocolFeatures()
    agv_protocol_features: ProtocolFeatures = ProtocolFeatures()
    """As libVDA5050++ names it."""
    protocol_limits: Any = None
    load_specification: LoadSpecification = LoadSpecification()
    agv_geometry: Geometry = Geometry()
    mobile_robot_geometry: Geometry = Geometry()
