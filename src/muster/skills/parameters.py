# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a task says besides where to go: a JSON object of names and values."""

from __future__ import annotations

import json
from typing import Any

from muster.core.ledger.cargo import NOT_PARCELS
from muster.core.loads import LAST_SEEN
from muster.core.types import ConfigurationError, TaskSpec
from muster.extensions.open_rmf.rules.requests import KEPT


def parameter_of(spec: TaskSpec, name: str, default: Any = None, other: str = '') -> Any:
    """A parameter of a skill that has at most one `other`; ConfigurationError for more."""
    try:
        given = json.loads(spec.parameters or '{}')
    except json.JSONDecodeError as error:
        raise ConfigurationError(f'parameters are not JSON: {error}') from error
    if not isinstance(given, dict):
        raise ConfigurationError(
            'parameters must be a JSON object, such as {"parcel": "parcel_1"}'
        )
    unknown = sorted(given.keys() - {name, other or name, KEPT, NOT_PARCELS, LAST_SEEN})
    if unknown:
        raise ConfigurationError(
            f'parameters: {spec.kind} knows no {", ".join(unknown)}, only {name}'
            + (other and f' and {other}')
        )
    return given.get(name, default)


def parcels_of_others(spec: TaskSpec) -> frozenset[str]:
    """The parcels that a task must not take, by parameters that `parameter_of` has accepted."""
    names = json.loads(spec.parameters or '{}').get(NOT_PARCELS, [])
    if not isinstance(names, list):
        raise ConfigurationError(f'parameters: {NOT_PARCELS} must be a list of names')
    return frozenset(map(str, names))
