# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One member's connection to the MQTT broker, kept on threads of its own.

No call waits for the network. Each connection has a new client and a clean session, so a command
is sent at once or never: one that was delayed could release floor that is no longer the vehicle's.
The member bounds that delay itself, since a broker may raise the keep-alive that it asks for: the
kernel drops what is not acknowledged in time, and a process that was frozen writes nothing more.
"""

from __future__ import annotations

import itertools
import secrets
import socket
import ssl
import struct
import threading
import time
from collections import deque
from collections.abc import Callable, Collection, Iterable
from functools import partial
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from muster.core.types import ConfigurationError
from muster.extensions.vehicles.vda5050.access import Access, read_access
from muster.extensions.vehicles.vda5050.codec import MOST_BYTES, Publication
from muster.runtime.files.vehicles.broker import BrokerEntry
from muster.runtime.processes.mosquitto import LOOPBACK, simulated_port

if TYPE_CHECKING:
    from paho.mqtt.client import Client, MQTTMessage, MQTTMessageInfo

RETRY_S = 0.5
"""[s] between attempts to connect."""
PATIENCE_S = 3
"""[s] that the broker has to answer, and to acknowledge what was sent."""
DEPTH = 16
"""Unread messages that are kept of each topic. The oldest gives way."""
MOST_UNSENT = 256
FROZEN_S = 4.0
"""[s] without a turn of the network thread, which turns each second, after which its connection
is given up. With `PATIENCE_S`, this stays below the sender's `IN_FLIGHT_S`."""
MOST_PER_SUBSCRIBE, MOST_SUBSCRIPTIONS = 8, 50
"""Topics in one packet and in one connection that AWS IoT Core takes. MQTT 3.1.1 lets no broker
tell its limits."""


class Arrivals(NamedTuple):
    """What has happened since the last look."""

    connection: int
    """The number of the present connection; 0 if there is none."""
    messages: list[Publication]


def require_paho() -> None:
    """Raise ConfigurationError unless the MQTT client is installed."""
    if not (find_spec('paho') and find_spec('paho.mqtt') and find_spec('paho.mqtt.enums')):
        raise ConfigurationError(
            'the team file has the section vda5050, which needs paho-mqtt 2; install the extra '
            "[vda5050], or run `pip install 'paho-mqtt>=2.1'`"
        )


class BrokerLink:
    """Connects, subscribes, and does so again until it is closed.

    Parameters
    ----------
    folder : of the team file. The broker's files are read for every connection, so they can be
        replaced while the member runs.
    name : tells the broker's administrator whose connection this is.
    """

    def __init__(
        self, broker: BrokerEntry, folder: Path, name: str, topics: Iterable[str]
    ) -> None:
        require_paho()
        self.trouble = ''
        """Why the last attempt or connection has ended; empty while there is a connection."""
        self._broker, self._folder = broker, folder
        self._simulated_port = port = simulated_port()
        self._address = (LOOPBACK, port) if port else broker.address
        self.address = ':'.join(map(str, self._address))
        self._id = f'muster-{name}-{secrets.token_hex(4)}'
        self._inbox: dict[str, deque[tuple[int, Publication]]] = {
            topic: deque(maxlen=DEPTH) for topic in topics
        }
        self._filters = deque(_sets_of_filters(self._inbox))
        """The first is asked for. The next gets its turn if the broker does not grant it."""
        self._unconfirmed: list[str] = []
        self._granted: list[str] = []
        self._arrivals = itertools.count()
        self._lock = threading.Lock()
        self._publishing = threading.Lock()
        """Keeps a client's sockets open while `publish` uses them."""
        self._client: Client | None = None
        """Set while it is connected and subscribed."""
        self._connections = 0
        self._unsent: deque[MQTTMessageInfo] = deque()
        self._ended, self._closed = threading.Event(), threading.Event()
        threading.Thread(target=self._run, name='broker', daemon=True).start()

    def close(self) -> None:
        """Let the threads end."""
        self._closed.set()
        self._end('the connection was closed')

    def take(self) -> Arrivals:
        """Return the messages of the present connection that have not been taken yet."""
        with self._lock:
            if self._client is None:
                return Arrivals(0, [])
            found = [one for queue in self._inbox.values() for one in queue]
            for queue in self._inbox.values():
                queue.clear()
            return Arrivals(self._connections, [message for _, message in sorted(found)])

    def publish(self, message: Publication) -> bool:
        """Send a message if that can be done now. Call it on one thread only."""
        with self._lock:
            client, unsent = self._client, self._unsent
        while unsent and (unsent[0].rc or unsent[0].is_published()):
            unsent.popleft()
        if client is None or len(unsent) >= MOST_UNSENT:
            return False
        with self._publishing:
            unsent.append(client.publish(message.topic, message.payload))
        return not unsent[-1].rc

    def _run(self) -> None:
        while not self._closed.is_set():
            self._ended.clear()
            try:
                self._serve()
            except ssl.SSLCertVerificationError as error:
                self._end(
                    f'its certificate is not trusted ({error.verify_message}); check ca_file'
                )
            except (ConfigurationError, OSError, ValueError) as error:
                self._end(str(error))
            if self._unconfirmed:
                self._unconfirmed = []
                self._filters.rotate(-1)
            self._closed.wait(RETRY_S)

    def _serve(self) -> None:
        """Make one connection, and return when it has ended."""
        from paho.mqtt.client import Client
        from paho.mqtt.enums import CallbackAPIVersion

        port = self._simulated_port
        access = Access(None, '', '') if port else read_access(self._broker, self._folder)
        client = Client(CallbackAPIVersion.VERSION2, self._id, reconnect_on_failure=False)
        if access.tls is not None:
            client.tls_set_context(access.tls)
        if access.username:
            client.username_pw_set(access.username, access.password or None)
        client.connect_timeout = PATIENCE_S
        client.on_socket_open = lambda _client, _data, opened: _never_deliver_late(opened)
        _stop_after_freeze(client, lambda: self._end('this process has stood still'))
        client.on_connect = self._on_connect
        client.on_subscribe = self._on_subscribe
        client.on_unsubscribe = lambda *_: self._subscribe(client)
        client.on_message = self._on_message
        client.on_disconnect = lambda *_: self._end(
            'the connection was lost; if none ever lasts, check tls, port and certificate_file'
        )
        with self._lock:
            for queue in self._inbox.values():
                queue.clear()
        client.connect(*self._address, keepalive=PATIENCE_S)
        client.loop_start()
        reader = client._thread  # It dies without a callback if a packet is malformed.
        while not (self._ended.wait(RETRY_S) or self._closed.is_set()):
            if reader is None or not reader.is_alive():
                self._end('it does not speak MQTT 3.1.1; check tls and port')
        self._end('the connection was closed')
        client.disconnect()
        if reader is not None:
            reader.join()
        with self._publishing:
            close_sockets(client)

    def _end(self, trouble: str) -> None:
        with self._lock:
            self._client = None
            if not self._ended.is_set():
                self.trouble = trouble
            self._ended.set()

    def _on_connect(self, client: Client, _data: Any, _flags: Any, code: Any, _more: Any) -> None:
        if code.is_failure:
            self._end(f'it refuses the connection ({code}); check the user name and the password')
        else:
            self._unconfirmed, self._granted = self._filters[0], []
            self._subscribe(client)

    def _subscribe(self, client: Client) -> None:
        """Ask for the next topics, after making room by those that a wildcard covers."""
        topics, granted = self._unconfirmed[:MOST_PER_SUBSCRIBE], self._granted
        covered = [x for x in granted if x != _wide(x) and _wide(x) in granted][
            :MOST_PER_SUBSCRIBE
        ]
        if covered and len(granted) + len(topics) > MOST_SUBSCRIPTIONS:
            self._granted = [one for one in granted if one not in covered]
            client.unsubscribe(covered)
        else:
            client.subscribe([(topic, int(topic.endswith('/connection'))) for topic in topics])

    def _on_subscribe(self, client: Client, _data: Any, _id: int, codes: Any, _more: Any) -> None:
        if refused := [
            one for one, code in zip(self._unconfirmed, codes, strict=False) if code.is_failure
        ]:
            self._end(f'it refuses a subscription to {refused[0]}; let this user read that topic')
            return
        self._granted += self._unconfirmed[:MOST_PER_SUBSCRIBE]
        self._unconfirmed = self._unconfirmed[MOST_PER_SUBSCRIBE:]
        if self._unconfirmed:
            self._subscribe(client)
            return
        with self._lock:
            if not self._ended.is_set():
                self._client, self._unsent, self.trouble = client, deque(), ''
                self._connections += 1

    def _on_message(self, _client: Client, _data: Any, message: MQTTMessage) -> None:
        # One byte more than the limit is enough for the codec to refuse it.
        payload = bytes(message.payload[: MOST_BYTES + 1])
        taken = Publication(message.topic, payload, message.retain)
        with self._lock:
            if taken.topic in self._inbox:
                self._inbox[taken.topic].append((next(self._arrivals), taken))


def close_sockets(client: Client) -> None:
    """Close every socket of a client whose thread has ended.

    paho has no public call for the pair that wakes its thread, and leaves it to the garbage
    collector, so each lost connection would keep two descriptors open.
    """
    client._reset_sockets()


def _sets_of_filters(topics: Collection[str]) -> list[list[str]]:
    """The topics themselves, which any access list allows. If those are many, also a few filters
    with wildcards for the manufacturer and the serial number. AWS IoT Core sends no retained
    message to a wildcard, so each factsheet is then asked for by its name too."""
    if len(topics) <= MOST_SUBSCRIPTIONS:
        return [list(topics)]
    sheets = [topic for topic in topics if topic.endswith('/factsheet')]
    return [list(topics), [*sorted(set(map(_wide, topics))), *sheets]]


def _wide(topic: str) -> str:
    levels = topic.split('/')
    return '/'.join([*levels[:-3], *['+'] * len(levels[-3:-1]), levels[-1]])


def _awake_or_asleep_s() -> float:
    """Steady time that goes on while the computer is suspended, where the system has that."""
    return time.clock_gettime(getattr(time, 'CLOCK_BOOTTIME', time.CLOCK_MONOTONIC))


def _stop_after_freeze(client: Any, on_freeze: Callable[[], None]) -> None:
    """Keep a process that wakes from writing old commands. paho writes its queue before it
    checks its keep-alive."""
    from paho.mqtt.enums import MQTTErrorCode

    turned_at: float | None = None

    def guarded(step: Callable[[], int]) -> int:
        nonlocal turned_at
        now = _awake_or_asleep_s()
        if turned_at is not None and now - turned_at > FROZEN_S:
            on_freeze()
            return MQTTErrorCode.MQTT_ERR_CONN_LOST
        turned_at = now
        return step()

    client.loop_write = partial(guarded, client.loop_write)
    client.loop_misc = partial(guarded, client.loop_misc)


def _never_deliver_late(opened: Any) -> None:
    """Keep the kernel from sending old commands when a broken network comes back."""
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    opened.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    if hasattr(socket, 'TCP_USER_TIMEOUT'):
        opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, PATIENCE_S * 1000)
