# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Docks, zones and tools of a team, as people see them: who has each, and who waits."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.views import ResourceView
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import DOCK, TOOL, ZONE


def draw_resources(config: CoordinatorConfig, ledger: Ledger) -> tuple[ResourceView, ...]:
    """Also those that nobody wants at the moment.

    Parameters
    ----------
    ledger : the one at the top: it says whose turn it is.
    """
    named = ((DOCK, config.docks), (ZONE, config.zones.names), (TOOL, config.tools))
    return tuple(_reserved(ledger, kind, name) for kind, names in named for name in names)


def _reserved(ledger: Ledger, kind: str, name: str) -> ResourceView:
    wanted = [
        one for one in ledger.reservations.values() if one.kind == kind and name in one.names
    ]
    user = next((one for one in wanted if one.is_granted), None)
    waiting = sorted((one for one in wanted if not one.is_granted), key=ledger.turn_of)
    return ResourceView(
        kind=kind,
        name=name,
        user=user.robot if user else '',
        task_id=user.task_id if user else '',
        waiting=tuple(one.robot for one in waiting),
    )
