# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One simulated vehicle as a client of the simulation's own broker, on loopback."""

from __future__ import annotations

import json
import queue
from collections import Counter
from collections.abc import Callable, Iterable
from datetime import datetime, timezone

from paho.mqtt.client import Client
from paho.mqtt.enums import CallbackAPIVersion

from muster.core.types import Pose2D
from muster.core.vehicles.messages import Connection, Factsheet, VehicleNews
from muster.runtime.processes.mosquitto import LOOPBACK
from muster.simulation.vehicles.vehicle import TOUCHED, ModelledVehicle
from muster_sim.process.physics_messages import Drive
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot
from muster_sim.vehicles.wire import Json, read_commands, write_factsheet, write_state


class VehiclePort:
    """`publish` belongs to one thread. The client's own thread only fills the inbox."""

    def __init__(
        self, setup: Setup, number: int, port: int, send: Callable[[Drive], None]
    ) -> None:
        self._start = start = setup.vehicles[number]
        self._number = number
        self._send = send
        self._offset = setup.layout.offset_at(start.start[0])
        x, y, yaw = start.start
        self._vehicle = ModelledVehicle(Pose2D(x - self._offset, y, yaw), start.traits)
        self._told = Drive(number, 0.0, 0.0, 0.0)
        self._headers: Counter[str] = Counter()
        self._inbox: queue.SimpleQueue[tuple[str, bytes]] = queue.SimpleQueue()
        self._client = client = Client(CallbackAPIVersion.VERSION2)
        client.on_connect = lambda *_: self._inbox.put(('', b''))
        client.on_message = lambda _, __, one: self._inbox.put((one.topic, bytes(one.payload)))
        will = self._with_header('connection', {'connectionState': 'CONNECTIONBROKEN'})
        client.will_set(f'{start.topic}/connection', will, qos=1, retain=True)
        client.connect_async(LOOPBACK, port)
        client.loop_start()

    def close(self) -> None:
        """Leave the broker."""
        self._client.disconnect()
        self._client.loop_stop()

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
                self._client.subscribe(f'{self._start.topic}/{name}')
            self._report(self._vehicle.connect())
            return
        try:
            commands = list(read_commands(topic.rpartition('/')[2], json.loads(payload)))
        except (LookupError, TypeError, ValueError, AttributeError):
            return
        for command in commands:
            self._report(self._vehicle.take(command))

    def _report(self, news: Iterable[VehicleNews]) -> None:
        for one in news:
            if isinstance(one, Connection):
                name, body = 'connection', {'connectionState': 'ONLINE'}
            elif isinstance(one, Factsheet):
                name, body = 'factsheet', write_factsheet(one)
            else:
                name, body = 'state', write_state(one, *self._vehicle.nodes, self._start.map_id)
            topic, payload = f'{self._start.topic}/{name}', self._with_header(name, body)
            self._client.publish(topic, payload, int(name == 'connection'), name != 'state')

    def _with_header(self, name: str, body: Json) -> str:
        self._headers[name] += 1
        manufacturer, serial_number = self._start.topic.split('/')[-2:]
        now = datetime.now(timezone.utc).isoformat(timespec='milliseconds')
        header = {
            'headerId': self._headers[name],
            'timestamp': now.replace('+00:00', 'Z'),
            'version': f'{self._start.version}.0',
            'manufacturer': manufacturer,
            'serialNumber': serial_number,
        }
        return json.dumps(header | body)
