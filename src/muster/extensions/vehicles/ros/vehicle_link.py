# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects a member's machines to the vehicles' broker. All of it runs on the driver's thread."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from muster.core.coordinator.base.effects import Effect, SwitchSite, TellVehicle, Warn
from muster.core.coordinator.base.events import Event
from muster.core.services.vehicles.types.events import BrokerLinked, VehicleHeard
from muster.core.services.vehicles.types.messages import Connection, VehicleState
from muster.core.types import RobotId
from muster.extensions.vehicles.ros.vehicle_estop import VehicleEstop
from muster.extensions.vehicles.vda5050.codec import Codec
from muster.extensions.vehicles.vda5050.link import BrokerLink, require_paho
from muster.runtime.files.vehicles.section import Vda5050Entry
from muster.runtime.files.world_file import World

ALERT_AFTER_S = 3.0
"""[s] without the broker before an alert is raised."""


@dataclass(frozen=True)
class VehicleFiles:
    """What the files say about vehicles. Raises ConfigurationError if paho-mqtt is missing."""

    section: Vda5050Entry
    world: World
    folder: Path
    """Of the team file."""

    def __post_init__(self) -> None:
        require_paho()


class VehicleLink:
    """Gives `step` what the broker sends, and publishes what the machines tell vehicles."""

    alerts = frozenset({'broker_disconnected', 'vehicle_message_dropped'})

    def __init__(
        self,
        files: VehicleFiles,
        me: RobotId,
        step: Callable[[Event], None],
        warn: Callable[[Warn], None],
        make_estop: Callable[[Mapping[RobotId, VehicleState]], VehicleEstop],
    ) -> None:
        self.hands: Mapping[type[Effect], Callable[[Any], object]] = {TellVehicle: self.tell}
        self.states: dict[RobotId, VehicleState] = {}
        """The last state of each vehicle, while both it and this member are connected."""
        self._step, self._warn = step, warn
        self._codec = Codec(files.section, files.world)
        self._link = BrokerLink(files.section.broker, files.folder, me, self._codec.topics)
        self._connection = 0
        self._lost_at: float | None = None
        self._is_alerted = False
        self._estop = make_estop(self.states)

    def destroy(self) -> None:
        """Close the connection."""
        self._link.close()
        self._estop.destroy()

    def tell(self, effect: TellVehicle) -> None:
        """Publish a command, or drop it if there is no connection. The leader repeats it."""
        if message := self._codec.encode(effect.vehicle, effect.command, time.time()):
            self._link.publish(message)

    def switch_site(self, effect: SwitchSite) -> None:
        """Use the ids of another version of the site."""
        if isinstance(effect.site.world, World):
            self._codec.use_site(effect.site.world, effect.former_names)

    def tick(self, now: float) -> None:
        """Hand over what has arrived. `now` is the steady time."""
        connection, messages = self._link.take()
        if connection != self._connection:
            had, self._connection = self._connection, connection
            self.states.clear()
            if had:
                self._step(BrokerLinked(False))
            if connection:
                self._step(BrokerLinked(True))
        for result in (*(self._codec.decode(one, now) for one in messages), self._codec.tick(now)):
            if isinstance(result, Warn):
                self._warn(result)
            elif result is not None:
                self._hear(result)
        self._watch(now)

    def _hear(self, heard: VehicleHeard) -> None:
        if isinstance(heard.news, VehicleState):
            self.states[heard.vehicle] = heard.news
        elif heard.news == Connection(False):
            self.states.pop(heard.vehicle, None)
        self._step(heard)

    def _watch(self, now: float) -> None:
        if self._connection:
            self._lost_at = None
        elif self._lost_at is None:
            self._lost_at = now
        is_due = self._lost_at is not None and now - self._lost_at > ALERT_AFTER_S
        if is_due != self._is_alerted:
            self._is_alerted = is_due
            trouble = f'cannot be used: {self._link.trouble or "it does not answer"}'
            text = f'the broker {self._link.address} {trouble if is_due else "is connected"}'
            self._warn(Warn('broker_disconnected', is_due, text))
