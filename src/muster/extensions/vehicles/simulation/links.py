# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The members' connections to the simulated broker. Each has a real codec of its own."""

from __future__ import annotations

from collections.abc import Callable

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import Event
from muster.core.services.vehicles.types.events import BrokerLinked, VehicleHeard
from muster.core.services.vehicles.types.messages import VehicleCommand
from muster.core.types import RobotId
from muster.extensions.vehicles.simulation.broker import Broker, Client
from muster.extensions.vehicles.vda5050.codec import Codec, Publication
from muster.runtime.files.vehicles.section import Vda5050Entry
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda

EPOCH_S = 1.8e9
"""[s] since 1970 in the timestamps of messages when a run begins."""


class MemberLinks:
    """Does for all members what `muster.extensions.vehicles.ros.vehicle_link` does for one."""

    def __init__(
        self, broker: Broker, agenda: Agenda, section: Vda5050Entry, world: World
    ) -> None:
        self.on_published: Callable[[RobotId, RobotId, VehicleCommand], None] = lambda *_: None
        """Called with the sender and the vehicle of every command, whether it arrives or not."""
        self._broker, self._agenda, self._section, self._world = broker, agenda, section, world
        self._codecs: dict[RobotId, Codec] = {}

    def attach(
        self, name: RobotId, tell: Callable[[Event], None], warn: Callable[[Warn], None]
    ) -> Codec:
        """A member's process has started. Returns its codec."""
        codec = self._codecs[name] = Codec(self._section, self._world)

        def take(message: Publication) -> None:
            for result in (codec.decode(message, self._agenda.now), codec.tick(self._agenda.now)):
                if isinstance(result, Warn):
                    warn(result)
                elif result is not None:
                    tell(VehicleHeard(result.vehicle, result.news))

        self._broker.attach(Client(name, lambda up: tell(BrokerLinked(up)), take, codec.topics))
        return codec

    def detach(self, name: RobotId) -> None:
        """A member's process has died."""
        self._broker.detach(name)

    def set_cut(self, name: RobotId, is_cut: bool) -> None:
        """A member has lost its radio, or has it again."""
        (self._broker.cut if is_cut else self._broker.mend)(name)

    def command(self, sender: RobotId, vehicle: RobotId, command: VehicleCommand) -> None:
        """Publish a command."""
        self.on_published(sender, vehicle, command)
        if message := self._codecs[sender].encode(vehicle, command, EPOCH_S + self._agenda.now):
            self._broker.publish(sender, message)
