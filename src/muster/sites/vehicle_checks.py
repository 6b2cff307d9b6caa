# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds problems with a team's vehicles and with its broker's files. It connects to nothing."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import networkx as nx

from muster.core.site.rules import lane
from muster.core.types import ConfigurationError
from muster.extensions.vehicles.vda5050.access import read_access
from muster.extensions.vehicles.vda5050.link import require_paho
from muster.runtime.files.team_file import Team
from muster.runtime.files.vehicles.broker import BrokerEntry
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import walking_only_of
from muster.sites.connectivity import travel_graph
from muster.sites.world_checks import Finding, Severity

LOOPBACK = ('localhost', '127.0.0.1', '::1')


def check_vehicles(team: Team, world: World, folder: Path) -> Iterator[Finding]:
    """All are warnings, since the files may be checked on another computer than a member's."""
    if team.vda5050 is None:
        return
    for message in _of_broker(team.vda5050.broker, folder):
        yield Finding(Severity.WARNING, 'broker_access', message)
    zones = (one for one in world.zones.values() if one.kind == 'exclusive')
    barred = walking_only_of(world) | {lane(*ends) for zone in zones for ends in zone.lanes}
    usable = {lane(*ends) for ends in world.lanes} - barred
    graph = nx.DiGraph([arc for arc in travel_graph(world).edges if lane(*arc) in usable])
    for vehicle in (one for one in team.vehicles if one.is_commanded):
        places = [name for name in (vehicle.home, vehicle.charger) if name in world.places]
        if off := [name for name in places if name not in graph]:
            flaw = f'no lane that it may use leads to {off[0]}'
        elif not all(nx.has_path(graph, a, b) for a in places for b in places):
            flaw = f'it cannot drive from {places[0]} to {places[1]} and back'
        else:
            continue
        message = (
            f'vehicle {vehicle.name}: {flaw}; vehicles use no door, stairs, lift or zone, and '
            'keep to the layout'
        )
        yield Finding(Severity.WARNING, 'vehicle_stranded', message)


def _of_broker(broker: BrokerEntry, folder: Path) -> Iterator[str]:
    try:
        require_paho()
        has_password = bool(read_access(broker, folder).password)
    except ConfigurationError as error:
        yield str(error)
        return
    if has_password and not broker.tls and broker.host not in LOOPBACK:
        yield 'vda5050.broker: tls is false, so others can read the password; turn it on'
