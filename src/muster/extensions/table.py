# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of extensions that run in a coordinator. A robot imports only those it needs."""

from __future__ import annotations

from muster.core.services.interface import Context, Service


def _rollout(context: Context) -> Service | None:
    """An operator can start a roll-out in any team."""
    from muster.extensions.rollout.rules.hooks import build

    return build(context)


def _learning(context: Context) -> Service | None:
    """The leader of a squad passes updates on, whatever its own file says."""
    if not (context.config.learning or context.config.levels > 0):
        return None
    from muster.extensions.learning.rules.hooks import build

    return build(context)


def _demand(context: Context) -> Service | None:
    if context.config.idle != 'forecast':
        return None
    from muster.extensions.demand.rules.hooks import build

    return build(context)


def _vehicles(context: Context) -> Service | None:
    if not context.config.vehicles:
        return None
    from muster.extensions.vehicles.rules.hooks import build

    return build(context)


EXTENSIONS = {
    'rollout': _rollout,
    'learning': _learning,
    'demand': _demand,
    'vehicles': _vehicles,
}
"""Each gives None for a team or a context in which it has nothing to do."""
