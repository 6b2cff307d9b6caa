# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots and witnesses have in common in a team file: a name, and a place on the network."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from ipaddress import IPv4Address, IPv4Network

from pydantic import Field, field_validator

from muster.runtime.files.yaml_file import Strict

RobotName = Field(pattern=r'^[a-z][a-z0-9_]{0,30}$')
INSIDE_A_G1 = IPv4Network('192.168.123.0/24')
"""The cable inside every Unitree G1, where all of them have the same addresses."""


class MemberEntry(Strict):
    """A robot, or a witness: a member without a body, which votes and takes no task."""

    name: str = RobotName
    """Also its ROS namespace: lower case, digits and underscores."""
    squad: str = Field(default='', pattern=r'^([a-z][a-z0-9_]{0,30})?$')
    """Its [squad](docs/design/membership.md#the-hierarchy), usually of 3 to 7 robots. The name
    must not begin with the team's name. Assigned automatically if omitted; required to join a
    running team."""
    address: str = ''
    """[IPv4 address](docs/reference/deploying.md#name-the-addresses) at which the others reach its
    computer."""
    interface: str = Field(default='', pattern=r'^[^\s/]{0,15}$')
    """Network interface that leads to the others; by default the one that has `address`."""

    @field_validator('address')
    @classmethod
    def _is_one_computer(cls, address: str) -> str:
        try:
            parsed = IPv4Address(address) if address else None
        except ValueError:
            raise ValueError(
                f'{address!r} is no IPv4 address; write one such as 192.168.1.11, without a host '
                'name, port or prefix length'
            ) from None
        if parsed and (
            parsed.is_multicast
            or parsed.is_unspecified
            or parsed.is_loopback
            or parsed.is_reserved
        ):
            raise ValueError(
                f'no other computer can reach a member at {address}; write the address that '
                '`ip address` shows for its Wi-Fi'
            )
        return address


def shared_addresses(members: Mapping[str, MemberEntry]) -> Iterator[str]:
    """Mistakes in the addresses of members, which are given by their place in the file. Two
    members may run on one computer, but two G1s only seem to."""
    first: dict[str, str] = {}
    for where, one in members.items():
        other = first.setdefault(one.address, one.name)
        if one.address and other != one.name and IPv4Address(one.address) in INSIDE_A_G1:
            yield (
                f'{where}.address is {one.address}, like that of {other}: every G1 has that '
                'address on its internal cable; write the address of its Wi-Fi'
            )
