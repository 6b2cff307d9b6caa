# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One simulated vehicle as a client of the simulation's own broker, on loopback."""

from __future__ import annotations

import queue
import time
from collections.abc import Callable, Iterable

from paho.mqtt.client import Client
from paho.mqtt.enums import CallbackAPIVersion

from muster.core.services.vehicles.types.messages import VehicleNews
from muster.core.types import Pose2D
from muster.extensions.vehicles.simulation.vehicle import TOUCHED, ModelledVehicle
from muster.extensions.vehicles.simulation.wire import Wire
from muster.extensions.vehicles.vda5050.link import close_sockets
from muster.runtime.processes.mosquitto import LOOPBACK
from muster_sim.process.physics_messages import Drive
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot


class VehiclePort:
    """`publish` belongs to one thread. The client's own thread only fills the inbox."""

    def __init__(
        self, setup: Setup, number: int, port: int, send: Callable[[Drive], None]
    ) -> None:
        start = setup.vehicles[number]
        self._topic = start.identity.topic
        self._number = number
        self._send = send
        self._offset = setup.layout.offset_at(start.start[0])
        x, y, yaw = start.start
        self._vehicle = ModelledVehicle(Pose2D(x - self._offset, y, yaw), start.traits)
        self._told = Drive(number, 0.0, 0.0, 0.0)
        self._wire = Wire(self._vehicle, start.identity)
        self._inbox: queue.SimpleQueue[tuple[str, bytes]] = queue.SimpleQueue()
        self._client = client = Client(CallbackAPIVersion.VERSION2)
        client.on_connect = lambda *_: self._inbox.put(('', b''))
        client.on_message = lambda _, __, one: self._inbox.put((one.topic, bytes(one.payload)))
        name, will = self._wire.will(time.time())
        client.will_set(f'{self._topic}/{name}', will, qos=1, retain=True)
        client.connect_async(LOOPBACK, port)
        client.loop_start()

    def close(self) -> None:
        """Leave the broker."""
        self._client.disconnect()
        self._client.loop_stop()
        close_sockets(self._client)

    def publish(self, state: Snapshot) -> None:
        """Take commands, report what has happened, and steer the body."""
        vehicle = self._vehicle
        while not self._inbox.empty():
            self._take(*self._inbox.get())
        vehicle.fault = TOUCHED if state.vehicles_touched[self._number] else None
        x, y, yaw = state.vehicles[self._number].tolist()
        self._report(vehicle.advance(state.time_s, Pose2D(x - self._offset, y, yaw)))
        goal = vehicle.target or Pose2D(0.0, 0.0)
        drive = Drive(self._number, goal.x + self._offset, goal.y, vehicle.speed)
        if drive != self._told:
            self._told = drive
            self._send(drive)

    def _take(self, topic: str, payload: bytes) -> None:
        if not topic:
            for name in ('order', 'instantActions'):
                self._client.subscribe(f'{self._topic}/{name}')
            self._report(self._vehicle.connect())
            return
        for command in self._wire.read(topic.rpartition('/')[2], payload):
            self._report(self._vehicle.take(command))

    def _report(self, news: Iterable[VehicleNews]) -> None:
        for name, payload in self._wire.write(news, time.time()):
            topic = f'{self._topic}/{name}'
            self._client.publish(topic, payload, int(name == 'connection'), name != 'state')
