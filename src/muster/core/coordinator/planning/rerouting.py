# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a robot's bids and routes follow the lanes that the ledger closes, blocks or slows."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Reroute
from muster.core.coordinator.base.outbox import Outbox
from muster.core.ledger.ledger import Ledger
from muster.core.site.rules import RouteConditions
from muster.core.traffic.guidance import expected_delays


class Rerouting:
    """Changes the roadmap of the configuration, and tells the body."""

    def __init__(self, config: CoordinatorConfig, outbox: Outbox) -> None:
        self._config = config
        self._outbox = outbox
        self._conditions = RouteConditions()
        self._basis: tuple[object, ...] = ()

    def follow(self, ledger: Ledger) -> None:
        """Call when the ledger has changed."""
        basis = (ledger.closed_lanes, ledger.blockers, ledger.crowding)
        if basis == self._basis:
            return
        self._basis = basis
        delays = expected_delays(self._config.aisles, ledger.crowding)
        conditions = RouteConditions(ledger.closed_lanes, ledger.blockers, delays)
        if conditions != self._conditions:
            self._conditions = conditions
            self._config.roadmap.set_conditions(conditions)
            self._outbox.reroute(Reroute(conditions))
