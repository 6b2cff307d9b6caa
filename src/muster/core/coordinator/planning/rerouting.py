# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a robot's bids and routes follow the lanes that the ledger closes or blocks."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Reroute
from muster.core.coordinator.base.outbox import Outbox
from muster.core.ledger.ledger import Ledger
from muster.core.site.rules import RouteConditions


class Rerouting:
    """Changes the roadmap of the configuration, and tells the body."""

    def __init__(self, config: CoordinatorConfig, outbox: Outbox) -> None:
        self._config = config
        self._outbox = outbox
        self._conditions = RouteConditions()
        self._basis: tuple[object, ...] = ()

    def follow(self, ledger: Ledger) -> None:
        """Call when the ledger has changed."""
        basis = (ledger.closed_lanes, ledger.blockers)
        if basis == self._basis:
            return
        self._basis = basis
        conditions = RouteConditions(ledger.closed_lanes, ledger.blockers)
        if conditions != self._conditions:
            self._conditions = conditions
            self._config.roadmap.set_conditions(conditions)
            self._outbox.reroute(Reroute(conditions))
