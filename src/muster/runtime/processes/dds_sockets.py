# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps absent computers from filling the one socket through which Fast DDS sends to everybody.

Linux holds packets for up to 3 s while it asks for a computer's hardware address, and charges them
to the sending socket: up to 208 KiB for each computer, and without root a socket has 416 KiB. A
full socket blocks or drops everything, even commands for the robot's own body. Fast DDS has no
setting against that.

Announcements come in bursts that would fill the socket at once, so a relay sends them, through one
socket for each peer. All other traffic fills it gradually, and it is replaced before it is full.
"""

from __future__ import annotations

import contextlib
import fcntl
import functools
import os
import socket
import struct
import termios
import threading
from collections.abc import Iterator
from pathlib import Path

from muster.runtime.processes.addresses import LOOPBACK
from muster.runtime.processes.dds_xml import PROCESSES

CHECK_S = 0.1
"""[s] between looks at the socket."""
FULL_SHARE = 0.25
"""Of the socket's buffer, from which it is replaced."""
PORT_BASE, DOMAIN_GAIN, UNICAST_OFFSET, PARTICIPANT_GAIN = 7400, 250, 10, 2
"""The ports for discovery (RTPS 2.5, section 9.6.2)."""
OWN_LOCATOR = struct.pack('=HHi', 0x0032, 24, 1)
"""Precedes the sender's port in an announcement: PID_METATRAFFIC_UNICAST_LOCATOR, for UDPv4."""
NEIGHBOURS = Path('/proc/sys/net/ipv4/neigh')
SHORT_QUEUE_BYTES = 4096
NOT_RENEWED = (
    'packets for a computer that is off can fill the DDS socket and stall this robot. muster '
    'prevents that only with Fast DDS and its own profile, not with Cyclone DDS or another '
    f'profile: run `sudo sysctl net.ipv4.neigh.INTERFACE.unres_qlen_bytes={SHORT_QUEUE_BYTES}` '
    "for the team's network interface, and keep that in /etc/sysctl.d"
)
_OPTIONS = (socket.IP_MULTICAST_IF, socket.IP_MULTICAST_TTL, socket.IP_MULTICAST_LOOP)


@functools.cache
def relay_port(peers: tuple[str, ...]) -> int:
    """A port on the loopback interface whose announcements go to these computers. It stays open
    until the process ends, because Fast DDS reads its profile only once."""
    inlet = socket.socket(type=socket.SOCK_DGRAM)
    inlet.bind((LOOPBACK, 0))
    threading.Thread(target=_relay, args=(inlet, peers), name='dds_relay', daemon=True).start()
    return int(inlet.getsockname()[1])


def _relay(inlet: socket.socket, peers: tuple[str, ...]) -> None:
    outlets = {peer: socket.socket(type=socket.SOCK_DGRAM) for peer in peers}
    while True:
        announcement = inlet.recv(65536)
        ready = {peer: one for peer, one in outlets.items() if not _is_filling(one)}
        for port in _discovery_ports(announcement):
            for peer, outlet in ready.items():
                with contextlib.suppress(OSError):  # The next announcement makes up for it.
                    outlet.sendto(announcement, socket.MSG_DONTWAIT, (peer, port))


def _discovery_ports(announcement: bytes) -> range:
    """Those of the sender's domain; none for any other datagram."""
    rest = announcement.partition(OWN_LOCATOR)[2]
    if not announcement.startswith(b'RTPS') or len(rest) < 4:
        return range(0)
    (own,) = struct.unpack_from('=I', rest)
    first = max(PORT_BASE, own - (own - PORT_BASE) % DOMAIN_GAIN) + UNICAST_OFFSET
    return range(first, min(first + PARTICIPANT_GAIN * PROCESSES, 2**16), PARTICIPANT_GAIN)


class SocketRenewal:
    """Gives Fast DDS an empty socket under the same descriptor. The kernel still sends what the
    old one holds.

    Make it before the first node of a context, start it after that, and stop it before the last
    node is destroyed. It does nothing with another middleware, or if the process `is_local`.
    """

    def __init__(self, *, is_local: bool) -> None:
        self._earlier = None if is_local else _send_sockets()
        self._stopping = threading.Event()
        self._thread: threading.Thread | None = None

    def start(self) -> str:
        """Return a warning with its remedy, if the process needs this and cannot have it."""
        if self._earlier is None:
            return ''
        if not (own := _send_sockets() - self._earlier):
            return '' if _are_queues_short() else NOT_RENEWED
        self._thread = threading.Thread(
            target=self._run, args=(own,), name='dds_sockets', daemon=True
        )
        self._thread.start()
        return ''

    def stop(self) -> None:
        self._stopping.set()
        if self._thread is not None:
            self._thread.join()

    def _run(self, descriptors: set[int]) -> None:
        while not self._stopping.wait(CHECK_S):
            for descriptor in descriptors:
                with contextlib.suppress(OSError), _borrowed(descriptor) as old:
                    if _is_filling(old) and _is_send_socket(old):
                        _replace(descriptor, old)


def _are_queues_short() -> bool:
    """The remedy has been applied to an interface. `default` concerns only later ones."""
    with contextlib.suppress(OSError, ValueError):
        return any(
            file.parent.name not in ('default', 'lo')
            and int(file.read_text()) <= SHORT_QUEUE_BYTES
            for file in NEIGHBOURS.glob('*/unres_qlen_bytes')
        )
    return False


def _replace(descriptor: int, old: socket.socket) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as new:
        # Linux doubles the size that it is given.
        new.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, _buffer_bytes(old) // 2)
        for option in _OPTIONS:
            new.setsockopt(socket.IPPROTO_IP, option, old.getsockopt(socket.IPPROTO_IP, option, 4))
        new.setblocking(os.get_blocking(descriptor))
        os.dup2(new.fileno(), descriptor, inheritable=False)


def _send_sockets() -> set[int]:
    found: set[int] = set()
    for link in Path('/proc/self/fd').iterdir():
        with contextlib.suppress(OSError):
            if link.readlink().name.startswith('socket:'):
                with _borrowed(int(link.name)) as one:
                    found.update([one.fileno()] if _is_send_socket(one) else ())
    return found


@contextlib.contextmanager
def _borrowed(descriptor: int) -> Iterator[socket.socket]:
    """With SOCK_NONBLOCK, Python does not apply its default timeout, which would change the
    blocking mode of a socket that belongs to somebody else."""
    one = socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK, 0, descriptor)
    try:
        yield one
    finally:
        one.detach()


def _is_send_socket(one: socket.socket) -> bool:
    """Fast DDS binds it to all addresses, and directs its multicast to the loopback interface."""
    interface = one.getsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, 4)
    return interface == socket.inet_aton(LOOPBACK) and one.getsockname()[0] == '0.0.0.0'


def _is_filling(one: socket.socket) -> bool:
    (unsent_bytes,) = struct.unpack('=i', fcntl.ioctl(one, termios.TIOCOUTQ, bytes(4)))
    return bool(unsent_bytes > FULL_SHARE * _buffer_bytes(one))


def _buffer_bytes(one: socket.socket) -> int:
    return one.getsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF)
