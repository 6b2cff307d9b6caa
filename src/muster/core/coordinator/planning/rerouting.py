# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a robot's bids and routes follow the lanes that the ledger closes or blocks, and the areas
and restrictions that are in force."""

from __future__ import annotations

import dataclasses

from msgspec import structs

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Reroute
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.planning.site_rules import AreasInForce, body_of, own_body_of
from muster.core.ledger.ledger import Ledger
from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.types import RobotReport


class Rerouting:
    """Changes the roadmaps of the configurations, and tells the body."""

    def __init__(self, config: CoordinatorConfig, outbox: Outbox) -> None:
        self.own_config = dataclasses.replace(config)
        """For the robot's own work. Its roadmap also has the restrictions that refuse this robot,
        whereas that of `config` serves to plan for all."""
        self._config = config
        self._outbox = outbox
        self._in_force = AreasInForce(config)
        self._conditions: RouteConditions | None = RouteConditions()
        self._take_rules()

    def site_changed(self) -> None:
        """Go by the site that the configuration has now. Call `follow_rules` next."""
        self._conditions = None
        self._take_rules()

    def _take_rules(self) -> None:
        config = self._config
        self._book = config.roadmap.rules.local
        self._too_narrow = self._book.too_narrow({}, own_body_of(config).radius_m)
        self.has_rules = bool(self._book or self._too_narrow)
        is_restricted = self._book.restrictions or self._too_narrow
        is_own = is_restricted or (self.has_rules and own_body_of(config) != body_of(config))
        own = config.roadmap.copy() if is_own else config.roadmap
        self.own_config.share_site(config, own)
        self._basis: tuple[object, ...] = ()
        self._areas = self._refusing = frozenset[str]()

    def follow_rules(self, ledger: Ledger, report: RobotReport, now: float) -> None:
        """Call before anything is planned, and then regularly, with the team time [s]."""
        if not self.has_rules:
            return
        self._in_force.follow(now, self._config.own_motion.speed * (report.speed_factor or 1.0))
        config, self._areas = self._config, self._in_force.names
        has = Roster(config, ledger).get(config.me, config.profile)
        capabilities = set(has.capabilities).difference(report.lost_capabilities)
        self._refusing = self._too_narrow | self._book.refusing(
            capabilities, has.quantities, body_of(config).radius_m
        )
        self.follow(ledger)

    def follow(self, ledger: Ledger) -> None:
        """Call when the ledger has changed."""
        basis = (ledger.closed_lanes, ledger.blockers, self._areas, self._refusing)
        if basis == self._basis:
            return
        self._basis = basis
        has_floor = self._book or ledger.closed_lanes
        body_m = body_of(self._config).apart_m / 2 if has_floor else 0.0
        own_m = own_body_of(self._config).apart_m / 2 if has_floor else 0.0
        own = InForce(self._areas | self._refusing, own_m)
        conditions = RouteConditions(ledger.closed_lanes, ledger.blockers, rules=own)
        if conditions != self._conditions:
            self._conditions = conditions
            for_all = structs.replace(conditions, rules=InForce(self._areas, body_m))
            self._config.roadmap.set_conditions(for_all)
            self.own_config.roadmap.set_conditions(conditions)
            self._outbox.reroute(Reroute(conditions))
