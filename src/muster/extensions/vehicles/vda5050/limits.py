# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a vehicle's factsheet allows in the messages that it gets.

Limits and optional parameters have other names in 3.0, and bridges respell them, so they are
compared by their letters. What is malformed is left out, so that the rest still counts.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from muster.core.services.vehicles.types.short_ids import (
    FEWEST_DIGITS,
    LONGEST_ID,
    MOST_DIGITS,
    IdKind,
    short_id,
)
from muster.extensions.vehicles.vda5050.messages import Sheet

POSITION, THETA, SPEED, LENGTH = 'nodeposition', 'theta', 'maxspeed', 'length'
DEVIATION_XY, DEVIATION_THETA = 'alloweddeviationxy', 'alloweddeviationtheta'
_NEVER_SENT = frozenset(
    {
        *('zonesetid', 'trajectory', 'corridor', 'direction', 'orientation', 'orientationtype'),
        *('maxheight', 'minheight', 'maxmobilerobotheight', 'minloadhandlingdeviceheight'),
        *('rotationallowed', 'reachorientationbeforeentering', 'maxrotationspeed'),
    }
)
HEADER_BYTES, NODE_BYTES = 700, 520
"""Allowed for an order with its action, and for each node with its edge."""


@dataclass(frozen=True)
class Limits:
    """A limit of 0 is none."""

    most_nodes: int = 0
    most_base: int = 0
    order_interval_s: float = 0.0
    message_bytes: int = 0
    header_length: int = 0
    id_length: int = 0
    has_numeric_ids: bool = False
    key_length: int = 0
    most_parameters: int = 0
    most_instant_actions: int = 0
    supported: frozenset[str] | None = None
    """The optional parameters of orders. None if it lists none, as many vehicles do that take
    all."""
    required: frozenset[str] = frozenset()
    speed: float = 0.0
    """[m/s] at most."""

    @property
    def id_digits(self) -> int:
        """Of the ids of its orders and actions; 0 if it takes the usual ids."""
        if not (self.has_numeric_ids or 0 < self.id_length < LONGEST_ID):
            return 0
        return max(min(self.id_length or MOST_DIGITS, MOST_DIGITS), FEWEST_DIGITS)

    @property
    def unmet(self) -> str:
        """What the vehicle demands and no order of the team has; empty if there is nothing."""
        if names := sorted(self.required & _NEVER_SENT):
            return f'orders with the parameter {names[0]}'
        if 0 < self.id_length < FEWEST_DIGITS:
            return f'ids of fewer than {FEWEST_DIGITS} characters'
        return ''

    def takes(self, parameter: str) -> bool:
        """Whether an order may have an optional parameter."""
        return self.supported is None or parameter in self.supported

    def fitting(self, kind: IdKind, name: str) -> str:
        """An id that the team has chosen, or a short one in its place if it does not fit."""
        is_number = name.isascii() and name.isdecimal()
        is_too_long = 0 < self.id_length < len(name.encode())
        if is_too_long or (self.has_numeric_ids and not is_number):
            return short_id(kind, name, self.id_digits or MOST_DIGITS)
        return name

    def excess(self, order: dict[str, Any], size: int) -> str:
        """Which limit an order of `size` bytes exceeds; empty if it keeps to all."""
        if 0 < self.message_bytes < size:
            return f'it has {size} bytes, and the factsheet allows {self.message_bytes}'
        for action in order['nodes'][-1]['actions']:
            keys = [one['key'] for one in action['actionParameters']]
            if 0 < self.most_parameters < len(keys):
                return f'the factsheet allows only {self.most_parameters} parameters in an action'
            if 0 < self.key_length < len(name := max((action['actionType'], *keys), key=len)):
                return f'the factsheet allows no name as long as {name!r}'
        return ''


def limits_of(sheet: Sheet) -> Limits:
    """Read `protocolLimits` and `optionalParameters`."""
    given = sheet.protocol_limits if isinstance(sheet.protocol_limits, dict) else {}
    sections = [one for one in given.values() if isinstance(one, dict)]
    stated = {_letters(key): value for one in sections for key, value in one.items()}

    def limit(*names: str) -> float:
        values = (stated.get(name, 0) for name in names)
        return next((x for x in values if type(x) in (int, float) and 0 < x < 2**32), 0)

    size = int(limit('msglen', 'maxmessagelength'))
    fitting = size and max((size - HEADER_BYTES) // NODE_BYTES, 1)
    edges, base_edges = limit('orderedges'), limit('stateedgestates')
    support = _support(sheet)
    return Limits(
        most_nodes=_fewest(limit('ordernodes'), edges and edges + 1, fitting),
        most_base=_fewest(limit('statenodestates'), base_edges and base_edges + 1),
        order_interval_s=float(limit('minorderinterval')),
        message_bytes=size,
        header_length=int(limit('topicelemlen', 'maxtopicelementlength')),
        id_length=int(limit('idlen', 'maxidlength')),
        has_numeric_ids=stated.get('idnumericalonly') is True,
        key_length=int(limit('enumlen')),
        most_parameters=int(limit('actionsactionsparameters')),
        most_instant_actions=int(limit('instantactions')),
        supported=_supported(sheet, support) if support else None,
        required=frozenset(name for name, how in support.items() if how == 'REQUIRED'),
        speed=sheet.physical_parameters.speed_max or sheet.physical_parameters.maximum_speed,
    )


def _support(sheet: Sheet) -> dict[str, object]:
    """Of each parameter of orders that is listed, by the last part of its name."""
    lists = (x.optional_parameters for x in (sheet.protocol_features, sheet.agv_protocol_features))
    entries = (one for x in lists if isinstance(x, list) for one in x if isinstance(one, dict))
    paths = ((str(one.get('parameter')).split('.'), one.get('support')) for one in entries)
    return {_letters(x[-1]): how for x, how in paths if x[0] not in ('state', 'visualization')}


def _supported(sheet: Sheet, support: dict[str, object]) -> frozenset[str]:
    """Only a vehicle that follows a line on the floor can do without positions, whatever the
    others list."""
    names = {name for name, how in support.items() if how in ('SUPPORTED', 'REQUIRED')}
    kinds = sheet.type_specification.navigation_types
    follows_line = isinstance(kinds, list) and kinds and all('PHYSICAL' in str(x) for x in kinds)
    if not follows_line or names & {THETA, DEVIATION_XY, DEVIATION_THETA}:
        names.add(POSITION)
    return frozenset(names)


def _letters(name: str) -> str:
    letters = ''.join(filter(str.isalpha, name)).lower()
    return letters.replace('maximum', 'max').replace('minimum', 'min')


def _fewest(*nodes: float) -> int:
    """0 if none is limited. No vehicle can drive with fewer than two."""
    return min((max(int(one), 2) for one in nodes if one), default=0)
