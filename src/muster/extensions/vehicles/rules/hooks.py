# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Joins vehicles to the kernel: they are guests on the floor, and the leader bids for them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypeAlias

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.views import Controls
from muster.core.floor.controller import TrafficController
from muster.core.membership.watch import Watch
from muster.core.services.interface import (
    Context,
    FloorContext,
    LeaderContext,
    Service,
    Source,
    find,
)
from muster.core.services.vehicles.types.events import BrokerLinked, VehicleHeard, VehicleStopAsked
from muster.core.services.vehicles.types.relay import LinkReport, SpeakFor
from muster.core.types import Instant
from muster.extensions.vehicles.rules.bids import VehicleBids
from muster.extensions.vehicles.rules.offers import VehicleOffers
from muster.extensions.vehicles.rules.service import VehicleService

_Taken: TypeAlias = BrokerLinked | VehicleHeard | VehicleStopAsked | LinkReport | SpeakFor


def build(context: Context) -> Service | None:
    """Build the part of vehicles that runs in a context."""
    if isinstance(context, LeaderContext):
        parts = context.config, context.replica.ledger, context.planner
        return VehicleOffers(*parts, context.elected_at) if context.group else VehicleBids(*parts)
    return VehicleGuests(context) if isinstance(context, FloorContext) else None


class VehicleGuests(Service):
    """Passes the broker's news and the team's stops to the vehicles' supervision."""

    takes = (BrokerLinked, VehicleHeard, VehicleStopAsked, LinkReport, SpeakFor)

    def __init__(self, context: FloorContext) -> None:
        config, self._context = context.config, context
        self.guests = {k: config.roadmap.places.get(x.home) for k, x in config.vehicles.items()}
        self.vehicles = VehicleService(config, context.outbox, context.rng, self._watch_above)

    def step(self, event: _Taken, now: Instant, source: Source) -> bool:
        if isinstance(event, LinkReport):
            self.vehicles.link.reported(*source, event, now.steady)
            return bool(event.news or event.stops)
        if isinstance(event, SpeakFor):
            self.vehicles.link.asked(*source, event, self._context.top(), now.steady)
        else:
            self.vehicles.take(event, now.steady)
        return True

    def serve(
        self,
        config: CoordinatorConfig,
        controller: TrafficController | None,
        watch: Watch | None,
        now: Instant,
    ) -> float:
        top = self._context.top()
        if config.stops is not None:
            stops = top.ledger.duty.stops if top is not None else None
            if stops is not None and stops is not config.stops.committed:
                config.stops.learn(stops, now.steady)
            self.vehicles.link.follow(config.stops.known)
        return self.vehicles.tick(config, top, controller, watch, now)

    def alerts(self, now: Instant) -> Iterator[Warn]:
        return self.vehicles.alerts(now)

    def can_reach_guests(self, now: Instant) -> bool:
        return self.vehicles.has_broker(now)

    def show(self, controls: Controls) -> Controls:
        top = self._context.top()
        return controls if top is None else replace(controls, vehicles=self.vehicles.views(top))

    def _watch_above(self) -> Watch | None:
        """Where the leader of several squads looks for the state of vehicles."""
        offers = find(self._context.others(), VehicleOffers)
        return offers.watch if offers is not None else None
