# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Translates between MQTT messages and what the coordinator hears and says. It does no I/O."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping
from datetime import datetime, timezone
from typing import NamedTuple

import msgspec

from muster.core.alerts import Cause, Subject
from muster.core.coordinator.base.effects import Warn
from muster.core.services.vehicles.types.events import VehicleHeard
from muster.core.services.vehicles.types.messages import (
    Connection,
    OrderNode,
    VehicleCommand,
    VehicleNews,
    VehicleOrder,
)
from muster.core.types import RobotId
from muster.extensions.vehicles.vda5050.layout import DEFAULT_MAP, Layout
from muster.extensions.vehicles.vda5050.limits import Limits, limits_of
from muster.extensions.vehicles.vda5050.messages import (
    ConnectionState,
    Message,
    Order,
    Sheet,
    State,
    Visualization,
)
from muster.extensions.vehicles.vda5050.reading import MOST_CHARACTERS, factsheet_of
from muster.extensions.vehicles.vda5050.spelling import Spelling
from muster.extensions.vehicles.vda5050.tracker import Tracker
from muster.extensions.vehicles.vda5050.writing import instant_fields, order_fields
from muster.runtime.files.vehicles.dialect import Dialect
from muster.runtime.files.vehicles.section import Vda5050Entry
from muster.runtime.files.world_file import World

MOST_BYTES = 512 * 1024
"""Of a message that is read."""
TIMESTAMP_LENGTH = 24
REPEAT_S, QUIET_S = 10.0, 60.0
"""[s] between alerts about dropped messages, and after the last one until the alert ends."""
_OF_ALL: dict[str, type[Message]] = {
    'state': State,
    'connection': ConnectionState,
    'factsheet': Sheet,
}
_OF_WATCHED: dict[str, type[Message]] = {**_OF_ALL, 'visualization': Visualization, 'order': Order}


class Publication(NamedTuple):
    """An MQTT message. Ours go out with QoS 0, and are not retained."""

    topic: str
    payload: bytes
    is_retained: bool = False
    """The broker had stored it before the subscription began."""


class Codec:
    """One member's translator for all vehicles of a team."""

    def __init__(self, section: Vda5050Entry, world: World) -> None:
        self._section = section
        self._layout = Layout(world)
        self._layouts: dict[Limits, Layout] = {Limits(): self._layout}
        self._trackers = {one.name: Tracker(one) for one in section.vehicles}
        self._topics = {
            f'{section.topic_of(one)}/{name}': (self._trackers[one.name], kind)
            for one in section.vehicles
            for name, kind in (_OF_ALL if one.is_commanded else _OF_WATCHED).items()
        }
        self._headers: Counter[str] = Counter()
        self._causes: dict[RobotId, Cause] = {}
        self._unsent: tuple[RobotId, str, str] | None = None
        self._dropped = 0
        self._dropped_at = self._warned_at = -math.inf

    @property
    def topics(self) -> tuple[str, ...]:
        """The topics to subscribe to."""
        return tuple(self._topics)

    def use_site(self, world: World, former_names: Mapping[str, str]) -> None:
        """Take ids from another version of the site."""
        self._layout = Layout(world, former_names)
        self._layouts = {Limits(): self._layout}

    def _layout_for(self, tracker: Tracker) -> Layout:
        if tracker.limits not in self._layouts:
            used = {one.limits for one in self._trackers.values()}
            self._layouts = {x: one for x, one in self._layouts.items() if x in used}
            self._layouts[tracker.limits] = self._layout.within(tracker.limits)
        return self._layouts[tracker.limits]

    def limits_of(self, vehicle: RobotId) -> Limits:
        """What a vehicle's factsheet allows."""
        return self._trackers[vehicle].limits

    def use_dialect(self, vehicle: RobotId, dialect: Dialect) -> None:
        """Write to a vehicle in another dialect than its entry names."""
        tracker = self._trackers[vehicle]
        tracker.spelling = Spelling(tracker.vehicle.version, dialect)

    def encode(
        self, vehicle: RobotId, command: VehicleCommand, unix_s: float
    ) -> Publication | None:
        """Write a command. None for a watched vehicle, for an instant action that the vehicle
        lacks, and for an order whose map id only the vehicle's first state can tell. Also None for
        an order that its factsheet does not allow, for which `tick` then raises an alert."""
        tracker = self._trackers.get(vehicle)
        if tracker is None or not tracker.vehicle.is_commanded:
            return None
        entry, limits = tracker.vehicle, tracker.limits

        def named_map(node: OrderNode) -> str:
            return self._layout.map_id(node.place, node.pose, entry.maps)

        if not isinstance(command, VehicleOrder):
            name, dialect = 'instantActions', tracker.spelling.for_instant(command, unix_s)
            if not dialect.name_of(command.type):
                return None
            action = tracker.with_fitting_id(command)
            fields = instant_fields(
                action, entry.version, dialect, limits, tracker.instant_actions
            )
        elif tracker.map_id is None and not all(map(named_map, command.nodes)):
            return None
        else:
            other = tracker.map_id or DEFAULT_MAP
            name = 'order'
            fields = order_fields(
                command,
                entry.version,
                tracker.spelling.for_order(command),
                self._layout_for(tracker),
                lambda node: named_map(node) or other,
                tracker.off_node_m,
            )
        topic = f'{self._section.topic_of(entry)}/{name}'
        self._headers[topic] += 1
        unit = 'seconds' if 0 < limits.header_length < TIMESTAMP_LENGTH else 'milliseconds'
        at = datetime.fromtimestamp(unix_s, timezone.utc).isoformat(timespec=unit)
        header = {
            'headerId': self._headers[topic] % 2**32,
            'timestamp': at.replace('+00:00', 'Z'),
            'version': f'{entry.version}.0',
            'manufacturer': entry.manufacturer,
            'serialNumber': entry.serial_number,
        }
        payload = msgspec.json.encode(header | fields)
        if name == 'order' and (excess := limits.excess(fields, len(payload))):
            self._unsent = vehicle, topic, f"{excess}; shorten the task's parameters"
            return None
        return Publication(topic, payload)

    def decode(self, message: Publication, now: float) -> VehicleHeard | Warn | None:
        """Read a message; `now` is a steady time. Whatever it holds, this does not raise."""
        if message.topic not in self._topics:
            return None
        tracker, kind = self._topics[message.topic]
        try:
            news = self._read(tracker, kind, message, now)
        except (ValueError, msgspec.MsgspecError, RecursionError) as error:
            return self._drop(tracker.vehicle.name, message.topic, str(error), now)
        return VehicleHeard(tracker.vehicle.name, news) if news is not None else None

    def tick(self, now: float) -> Warn | None:
        """Report an order that was not sent. End the alert once no more are dropped."""
        if (unsent := self._unsent) is not None:
            self._unsent = None
            return self._drop(*unsent, now)
        if not self._dropped or now - self._dropped_at < QUIET_S:
            return None
        self._dropped, self._causes = 0, {}
        return Warn(
            'vehicle_message_dropped', False, f'no message has been dropped for {QUIET_S:g} s'
        )

    def _read(
        self, tracker: Tracker, kind: type[Message], given: Publication, now: float
    ) -> VehicleNews | None:
        if len(given.payload) > MOST_BYTES:
            raise ValueError(f'it is larger than {MOST_BYTES // 1024} KiB')
        if not given.payload and kind in (ConnectionState, Sheet):
            return None  # That is how a retained message is deleted.
        if given.is_retained and kind not in (ConnectionState, Sheet):
            raise ValueError('it is retained, so its age is unknown; publish it without retain')
        message, vehicle = msgspec.json.decode(given.payload, type=kind), tracker.vehicle
        if message.serial_number not in (None, vehicle.serial_number):
            raise ValueError('its header has the serial number of another vehicle')
        layout = self._layout_for(tracker)
        if isinstance(message, State):
            return tracker.take_state(message, layout, now)
        if isinstance(message, Visualization):
            return tracker.take_position(message, layout, now)
        if isinstance(message, Order):
            return tracker.take_order(message, layout, now)
        if isinstance(message, Sheet):
            tracker.limits = limits_of(message)
            return factsheet_of(message)
        # A last will is written at the start, so the header of this topic says nothing of its age.
        is_online = isinstance(message, ConnectionState) and message.connection_state == 'ONLINE'
        if is_online and not given.is_retained:
            tracker.reconnected()
        return Connection(is_online)

    def _drop(self, vehicle: RobotId, topic: str, reason: str, now: float) -> Warn | None:
        self._dropped += 1
        self._dropped_at = now
        if now - self._warned_at < REPEAT_S:
            return None
        self._warned_at = now
        printable = ''.join(one if one.isprintable() else ' ' for one in reason[:MOST_CHARACTERS])
        text = f'{vehicle}: a message on {topic} was dropped ({self._dropped} so far): {printable}'
        self._causes[vehicle] = Cause(Subject('vehicle', vehicle), text)
        return Warn('vehicle_message_dropped', True, text, causes=(*self._causes.values(),))
