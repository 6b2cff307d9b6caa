# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the address of this computer that leads to a team. It sends nothing.

A member whose entry has only an `interface`, and whose address has changed, rejoins through the
members that have an `address`. A client reaches such a member only if it runs on that member's
computer, or on one with an `address`.
"""

from __future__ import annotations

import socket
import time
from dataclasses import dataclass
from typing import TYPE_CHECKING

import psutil

from muster.core.types import ConfigurationError

if TYPE_CHECKING:
    from muster.runtime.files.member_entry import MemberEntry
    from muster.runtime.files.team_file import Team

LOOPBACK = '127.0.0.1'
CHECK_S = 2.0
"""[s] between looks for a changed address."""


class NoAddressError(ConfigurationError):
    """This computer lacks the address that it should have. It may get it once Wi-Fi connects."""


@dataclass(frozen=True)
class Addresses:
    """Where a process talks to its team."""

    own: str = ''
    """The one address that it announces; empty: those of all interfaces."""
    peers: tuple[str, ...] = ()
    """Computers to contact without waiting for multicast."""

    @property
    def others(self) -> tuple[str, ...]:
        return tuple(one for one in self.peers if one != self.own)


def addresses_of(team: Team, member: str = '') -> Addresses:
    """For the process of a member, or for any other program on this computer.

    Raises
    ------
    ConfigurationError
        if this computer does not have the member's interface or address.
    """
    peers = tuple(dict.fromkeys(one.address for one in team.members if one.address))
    local = local_interfaces()
    entry = next((one for one in team.members if one.name == member), None)
    if entry is not None and (entry.address or entry.interface):
        return Addresses(_of_member(entry, local), peers)
    here = (one for one in peers if any(one in found for found in local.values()))
    routed = filter(None, map(_source_for, peers))
    named = (address for one in team.members for address in local.get(one.interface, ()))
    return Addresses(next(here, '') or next(routed, '') or next(named, ''), peers)


class AddressWatch:
    """Notices that an address which this process announces has been replaced. DDS cannot announce
    another, so the process must start again. An address that is only missing may come back.

    Parameters
    ----------
    own : as in `Addresses`.
    """

    def __init__(self, own: str) -> None:
        self.is_named = bool(own)
        """If not, a changed address may belong to an interface that the team does not use."""
        self._interface_of = {
            one: name
            for name, found in local_interfaces().items()
            for one in found
            if (one == own if own else not one.startswith('127.'))
        }
        self.addresses = tuple(self._interface_of) or (LOOPBACK,)
        self._before = local_interfaces()
        self._checked_at = time.monotonic()

    def change(self) -> str:
        """Describes the change; empty if there is none, or if no look is due."""
        if self.addresses == (LOOPBACK,) or time.monotonic() - self._checked_at < CHECK_S:
            return ''
        self._checked_at, local = time.monotonic(), local_interfaces()
        for old, name in self._interface_of.items():
            found = local.get(name, [])
            for new in () if old in found else found:
                # A computer gives itself such an address while it reaches no DHCP server.
                if new not in self._before.get(name, ()) and not new.startswith('169.254.'):
                    return f'the address of {name} has changed from {old} to {new}: start again'
        return ''


def local_interfaces() -> dict[str, list[str]]:
    return {
        name: [one.address for one in found if one.family == socket.AF_INET]
        for name, found in psutil.net_if_addrs().items()
    }


def _of_member(entry: MemberEntry, local: dict[str, list[str]]) -> str:
    known = '; '.join(f'{name} {" ".join(one) or "(no address)"}' for name, one in local.items())
    if entry.interface and entry.interface not in local:
        raise ConfigurationError(
            f'{entry.name} has the interface {entry.interface} in the team file, but this '
            f'computer has only these: {known}. Correct the file, or start it on its own computer'
        )
    usable = (
        one for name, found in local.items() if entry.interface in ('', name) for one in found
    )
    if own := next((one for one in usable if entry.address in ('', one)), ''):
        return own
    wanted = ' on '.join(filter(None, (entry.address or 'an address', entry.interface)))
    raise NoAddressError(
        f'{entry.name} needs {wanted}, but this computer has: {known}. Connect it to the '
        "team's network, or correct the team file"
    )


def _source_for(peer: str) -> str:
    """The address that the kernel would send from; empty without a route."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect((peer, 7400))
        except OSError:
            return ''
        return str(probe.getsockname()[0])
