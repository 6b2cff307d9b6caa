# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The text of muster's profiles for Fast DDS and Cyclone DDS.

The profile for Fast DDS has these settings, for these reasons.

- No shared memory: A process that is killed while it holds a lock in shared memory can stall a
  robot for seconds. Inference nodes keep shared memory, for camera images.
- `non_blocking_send`, and a `sendBufferSize` of 212992: A slow link must not stall the robot.
  Inference nodes still wait for the link, because an image is larger than the buffer.
- `fastdds.type_propagation` is `disabled`: With Fast DDS 3 (since Kilted), a process may hang, or
  never hear another, when its one request for a message type is lost.
- `fastdds.max_message_size` is 4096 for task lists: A datagram that is longer than a slow link's
  queue is lost each time it is repeated. This covers the team and the squads of the team file, in
  any namespace given by `__ns` or a launch file.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from xml.etree.ElementTree import Element, indent, tostring

from muster.runtime.processes.addresses import LOOPBACK, Addresses

DISCOVERY_GROUP = '239.255.0.1'
PROCESSES = 32
"""A peer is contacted at the ports of so many ROS processes, as ROS does on its own computer."""
PART_BYTES = 4096
"""A datagram that is longer than the queue of a slow link is lost each time it is repeated. Parts
are repeated singly."""
SEND_BUFFER_BYTES = 212992
"""The most that Linux grants by default."""


def fast_dds_profile(
    addresses: Addresses,
    long_topics: Iterable[str] = (),
    *,
    shares_memory: bool = False,
    keeps_transports: bool = False,
    discovery_buffer_bytes: int = 0,
    never_blocks: bool = False,
    relay_port: int = 0,
) -> str:
    """The default profile of a process.

    It turns off the type lookup of Fast DDS 3, which asks a peer only once: when that request is
    lost, two robots do not hear each other until one restarts. ROS does not need the lookup.

    Parameters
    ----------
    long_topics : full names of topics whose messages are sent in parts.
    shares_memory : use shared memory too. A process that is killed while it holds the lock of a
        shared port then blocks all that write to that port, for a second or more.
    keeps_transports : ROS or the user has chosen the transports already.
    discovery_buffer_bytes : if not 0, the process finds running peers at once; for Fast DDS 3
        only. Peers answer its first announcement only once, and it ignores answers until it has
        sent all copies of that, so a flow controller moves the sending to another thread. The
        receive buffer, of this size, then takes all their endpoints. Without these, it waits for
        the peers' next announcements (3 s) and repetitions (1 s).
    never_blocks : drop what does not fit into the send buffer.
    relay_port : if not 0, announcements reach the peers through this port; see `dds_sockets`.
    """
    transports, rtps, builtin = [], [], []
    if not keeps_transports:
        udp = [_tag('maxInitialPeersRange', str(PROCESSES))]
        if discovery_buffer_bytes:
            udp.append(_tag('receiveBufferSize', str(discovery_buffer_bytes)))
        if never_blocks:
            udp.append(_tag('sendBufferSize', str(SEND_BUFFER_BYTES)))
            udp.append(_tag('non_blocking_send', 'true'))
        kinds = {'UDPv4': udp, 'SHM': []} if shares_memory else {'UDPv4': udp}
        described = (
            _tag('transport_descriptor', _tag('transport_id', kind), _tag('type', kind), *more)
            for kind, more in kinds.items()
        )
        transports.append(_tag('transport_descriptors', *described))
        rtps.append(_tag('userTransports', *(_tag('transport_id', kind) for kind in kinds)))
        rtps.append(_tag('useBuiltinTransports', 'false'))
    if not shares_memory:
        rtps.append(_locators('defaultUnicastLocatorList', addresses.own))
    if addresses.own:
        # Only this address is announced. An interface whitelist would also do that, but Fast DDS 3
        # then ignores computers with the same /etc/machine-id, as those of one disk image have.
        builtin.append(_locators('metatrafficUnicastLocatorList', addresses.own))
        builtin.append(_locators('metatrafficMulticastLocatorList', DISCOVERY_GROUP))
    if relay_port:
        relay = _tag('udpv4', _tag('address', LOOPBACK), _tag('port', str(relay_port)))
        builtin.append(_locators('initialPeersList', LOOPBACK))
        builtin[-1].insert(0, _tag('locator', relay))
    elif addresses.peers:
        builtin.append(_locators('initialPeersList', *addresses.others, LOOPBACK))
    if builtin:
        rtps.append(_tag('builtin', *builtin))
    if discovery_buffer_bytes:
        controller = _tag('flow_controller_descriptor', _tag('name', 'discovery'))
        rtps.append(_tag('flow_controller_descriptor_list', controller))
    rtps.append(_property('fastdds.type_propagation', 'disabled'))
    participant = _tag(
        'participant', _tag('rtps', *rtps), profile_name='muster', is_default_profile='true'
    )
    parts = _property('fastdds.max_message_size', str(PART_BYTES))
    writers = (_tag('data_writer', parts, profile_name=topic) for topic in long_topics)
    return _text(
        _tag('profiles', *transports, participant, *writers, xmlns='http://www.eprosima.com')
    )


def printed_addresses(text: str) -> Addresses | None:
    """The addresses in an unchanged profile from `muster doctor`; None for any other text."""
    found = dict.fromkeys(re.findall(r'<address>([\d.]+)</address>', text))
    peers = tuple(one for one in found if one not in (LOOPBACK, DISCOVERY_GROUP))
    addresses = Addresses(peers[0], peers) if peers else None
    return addresses if addresses and fast_dds_profile(addresses) == text else None


def cyclone_profile(addresses: Addresses) -> str:
    """The configuration of a process. Cyclone uses no shared memory unless it is told to."""
    general = [_tag('AllowMulticast', 'spdp')]
    if addresses.own:
        general.append(_tag('Interfaces', _tag('NetworkInterface', address=addresses.own)))
    peers = dict.fromkeys(filter(None, (*addresses.peers, addresses.own)))
    discovery = _tag(
        'Discovery',
        _tag('ParticipantIndex', 'auto'),
        _tag('MaxAutoParticipantIndex', str(PROCESSES - 1)),
        _tag('Peers', *(_tag('Peer', address=one) for one in peers)),
    )
    domain = _tag('Domain', _tag('General', *general), discovery, Id='any')
    return _text(_tag('CycloneDDS', domain, xmlns='https://cdds.io/config'))


def _locators(name: str, *addresses: str) -> Element:
    """An empty address stands for all interfaces. Fast DDS chooses the ports."""
    udp = (_tag('udpv4', _tag('address', one) if one else '') for one in addresses)
    return _tag(name, *(_tag('locator', one) for one in udp))


def _property(name: str, value: str) -> Element:
    pair = _tag('property', _tag('name', name), _tag('value', value))
    return _tag('propertiesPolicy', _tag('properties', pair))


def _tag(name: str, /, *content: Element | str, **attributes: str) -> Element:
    element = Element(name, attributes)
    element.text = ''.join(one for one in content if isinstance(one, str))
    element.extend([one for one in content if isinstance(one, Element)])
    return element


def _text(root: Element) -> str:
    indent(root)
    return tostring(root, encoding='unicode') + '\n'
