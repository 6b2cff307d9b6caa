# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs a guest for each vehicle on the team's leader, and informs the auction and operators.

A vehicle belongs to no squad. The team's leader compares its bid with the squads' prices, and
gives it one task beyond its present one. A task that starts with others goes to a vehicle only if
it names one or asks for `vehicle`. It waits for an idle vehicle, which sets out as soon as the
team's ledger shows that the robots have.

In a hand-over, the two humanoids may be in different squads. The unloader is chosen once the
vehicle is loaded, so it does not walk ahead, and its squad gives that mission a priority of at
least 199.

Every member passes on an emergency stop. Only the voters of the team's ledger repeat it until it
is recorded.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterator

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.floor.controller import TrafficController
from muster.core.membership.messages import Heartbeat
from muster.core.membership.watch import Watch
from muster.core.services.vehicles.types.events import BrokerLinked, VehicleHeard, VehicleStopAsked
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.types import Instant, Outlook, Pose2D, RobotId, RobotReport
from muster.core.waits import Wait
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.rules.alerts import ALERT_S, vehicle_alerts
from muster.extensions.vehicles.rules.driver import Driver
from muster.extensions.vehicles.rules.guest import SILENT, Guest
from muster.extensions.vehicles.rules.link import Link
from muster.extensions.vehicles.rules.routes import RoutePlanner

ROUND_S, BUSY_S = 0.2, 0.02
"""[s] between rounds, and while a change of a record is under way."""


class VehicleService:
    """One member's, for the life of its process."""

    def __init__(
        self,
        config: CoordinatorConfig,
        outbox: Outbox,
        rng: random.Random,
        watch_above: Callable[[], Watch | None],
    ) -> None:
        self._watch_above = watch_above
        self.names = frozenset(config.vehicles)
        members = {*config.founders, *(x for one in config.elsewhere.values() for x in one)}
        self.link = Link(config.me, members, config.vehicles, outbox, rng.getrandbits(31))
        self._rng = rng
        self._controller: TrafficController | None = None
        self._guests: dict[RobotId, Guest] = {}
        self._spoke_at = 0.0

    def take(self, event: BrokerLinked | VehicleHeard | VehicleStopAsked, now: float) -> None:
        """Take an event of the driver."""
        if isinstance(event, BrokerLinked):
            self.link.linked(event.is_up)
        elif isinstance(event, VehicleHeard):
            self.link.heard(event.vehicle, event.news, now)
        else:
            self.link.stop_asked(event.vehicle, event.is_stopped, now)

    def tick(
        self,
        config: CoordinatorConfig,
        top: Replica | None,
        controller: TrafficController | None,
        watch: Watch | None,
        now: Instant,
    ) -> float:
        """Do what is due, and return the steady time at which more is.

        Parameters
        ----------
        config : of the machine that keeps `top`, the team's ledger.
        controller, watch : those of this member, if it leads the team.
        """
        due = self.link.tick(top, now.steady)
        if top is None or controller is None:
            self._controller, self._guests = None, {}
            return due
        if controller is not self._controller:
            self._begin(config, top, controller, now)
        raft, watch = top.raft, self._watch_above() if top.ledger.is_of_units else watch
        self.link.choose_speaker(raft.term, now.steady)
        self._spoke_at = now.steady if self.link.speaker else self._spoke_at
        # No other member can have been elected, so no later order can exist.
        may_publish = now.steady - raft.quorum_heard_at(now.steady) < raft.config.election_min_s
        for name, guest in self._guests.items():
            guest.round(may_publish, now)
            if watch is not None and top.ledger.commands_vehicle(name):
                beat = _heartbeat(guest, top.ledger.vehicles[name], config, now.steady)
                watch.heard(name, 1, beat, now.steady)
        is_busy = top.has_proposals or any(one.is_waiting for one in self._guests.values())
        return min(due, now.steady + (BUSY_S if is_busy else ROUND_S))

    def _begin(
        self, config: CoordinatorConfig, top: Replica, controller: TrafficController, now: Instant
    ) -> None:
        self._controller, self._spoke_at, planner = controller, now.steady, RoutePlanner()
        self._guests = {}
        for name, vehicle in config.vehicles.items():
            driver, epoch = Driver(vehicle, controller, planner), self._rng.getrandbits(32)
            self._guests[name] = Guest(config, vehicle, top, self.link, driver, epoch, now.work)

    def alerts(self, now: Instant) -> Iterator[Warn]:
        """The state of each alert; none is active unless this member leads."""
        return vehicle_alerts(self._guests, now.steady - self._spoke_at, now.work)

    def has_broker(self, now: Instant) -> bool:
        """Return whether some member has lately reached the broker."""
        return now.steady - self._spoke_at < ALERT_S

    def waits(self) -> list[tuple[RobotId, Wait]]:
        """The vehicles that wait, each with the cause that its view shows."""
        return [(name, guest.wait) for name, guest in self._guests.items() if guest.wait]

    def views(self, top: Replica) -> tuple[VehicleView, ...]:
        """The vehicles as operators see them; none unless this member leads."""
        records = top.ledger.vehicles
        return tuple(
            _view(guest, records[name], self.link.speaker, top)
            for name, guest in self._guests.items()
            if name in records
        )


def _heartbeat(
    guest: Guest, record: VehicleRecord, config: CoordinatorConfig, now: float
) -> Heartbeat:
    """What a robot in the vehicle's place would tell its leader."""
    state, work, task = guest.state, record.work, guest.tasks.task_of(record.work)
    pose = end = state.pose if state is not None and state.pose else Pose2D(0.0, 0.0)
    battery, seconds = state.battery if state is not None else 0.0, 0.0
    if work is not None and task is not None and record.profile is not None:
        for leg in (guest.tasks.legs(task) or ())[work.leg :]:
            start, end = end, config.roadmap.places.get(leg.place, end)
            skill = config.skills.get(leg.kind)
            metres = min(config.roadmap.distance(start, end), 1e4)
            seconds += metres / record.profile.motion['speed']
            seconds += skill.duration_s if skill is not None else 0.0
    report = RobotReport(
        pose=pose,
        battery=battery,
        is_fit=not guest.trouble,
        unfit_reason=guest.trouble,
    )
    outlook = Outlook(end, round(seconds, 2), battery, task.id if task else '', guest.is_low)
    return Heartbeat(sent_at=now, report=report, outlook=outlook)


def _view(guest: Guest, record: VehicleRecord, speaker: RobotId, top: Replica) -> VehicleView:
    state, order, task = guest.state, record.open_order, guest.tasks.task_of(record.work)
    base, horizon = state.base if state is not None else (), tuple[Pose2D, ...]()
    if order is not None:
        ahead = orders.ahead_of(order, state)[1:] if state is not None else order.base
        base = tuple(node.pose for node in ahead)
        horizon = tuple(node.pose for node in order.nodes if not node.is_released)
    pose = state.pose if state is not None else None
    hold = top.ledger.floor.get(guest.vehicle.name)
    if pose is None and hold is not None:
        at = hold.strips[0].line[0]
        pose = Pose2D(at.real, at.imag, 0.0, hold.strips[0].level)
    return VehicleView(
        name=guest.vehicle.name,
        is_commanded=guest.vehicle.is_commanded,
        speaker=speaker,
        is_heard=guest.trouble != SILENT,
        unfit_reason=guest.trouble,
        is_stopped=record.is_stopped,
        pose=pose,
        radius_m=record.radius_m,
        battery=state.battery if state is not None else None,
        activity=guest.wait.activity if guest.wait else guest.activity,
        wait=guest.wait,
        task_id=task.id if task is not None else '',
        base=base,
        horizon=horizon,
        errors=tuple(one.words for one in state.errors) if state is not None else (),
    )
