# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of optional services. A robot imports and builds only those that its team needs."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.services.interface import Context, Service, Services


class Row(NamedTuple):
    """One feature."""

    is_needed: Callable[[CoordinatorConfig], bool]
    build: Callable[[Context], Service | None]
    """Gives None for a context in which the feature has nothing to do."""


def _rollout(context: Context) -> Service | None:
    from muster.core.services.rollout.hooks import build

    return build(context)


def _learning(context: Context) -> Service | None:
    from muster.core.services.learning.hooks import build

    return build(context)


def _demand(context: Context) -> Service | None:
    from muster.core.services.demand.hooks import build

    return build(context)


def _vehicles(context: Context) -> Service | None:
    from muster.core.services.vehicles.hooks import build

    return build(context)


TABLE = {
    # An operator can start a roll-out in any team.
    'rollout': Row(lambda config: True, _rollout),
    # The leader of a squad passes updates on, whatever its own file says.
    'learning': Row(lambda config: config.learning or config.levels > 0, _learning),
    'demand': Row(lambda config: config.idle == 'forecast', _demand),
    'vehicles': Row(lambda config: bool(config.vehicles), _vehicles),
}


def build_services(context: Context) -> Services:
    """Build the services that a team needs in one context."""
    built = {name: x.build(context) for name, x in TABLE.items() if x.is_needed(context.config)}
    return Services({name: one for name, one in built.items() if one is not None})
