# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the DDS traffic of a simulation on its computer.

Simulated robots have the names and topics of real ones, so a simulation that discovers real robots
commands their bodies. A sourced ROS shell widens discovery by default; only an explicit option
does so here.

Simulated robots also use no shared memory of Fast DDS, as real ones share none: a robot that is
killed while it holds one of its locks would stall the others for longer than their leases last.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.share import share_folder

RANGE = 'ROS_AUTOMATIC_DISCOVERY_RANGE'
PROFILE_VARIABLES = ('FASTDDS_DEFAULT_PROFILES_FILE', 'FASTRTPS_DEFAULT_PROFILES_FILE')
CYCLONE_VARIABLE = 'CYCLONEDDS_URI'
TEAM_VARIABLE = 'MUSTER_TEAM'
"""Names the team file whose addresses a client uses."""
PEER_VARIABLES = (
    'ROS_STATIC_PEERS',
    'ROS_DISCOVERY_SERVER',
    'ROS2_EASY_MODE',
    *PROFILE_VARIABLES,
    CYCLONE_VARIABLE,
    TEAM_VARIABLE,
)
"""Each can name other computers, whatever the discovery range is."""
MANY_PARTICIPANTS = (
    '<CycloneDDS><Domain><Discovery><ParticipantIndex>auto</ParticipantIndex>'
    '<MaxAutoParticipantIndex>119</MaxAutoParticipantIndex></Discovery></Domain></CycloneDDS>'
)
"""On loopback, Humble's Cyclone refuses the tenth process. This allows all ports of a domain."""


def simulation_environment(
    inherited: Mapping[str, str], *, allows_network: bool = False
) -> dict[str, str]:
    """The variables to set on top of `inherited` for every process of a simulation."""
    if allows_network:
        has_profile = any(map(inherited.get, PROFILE_VARIABLES))
        profile = {} if has_profile else _without_shared_memory(inherited)
        return {RANGE: inherited.get(RANGE) or 'SUBNET', **profile}
    if uses_zenoh(inherited):
        raise ConfigurationError(
            'a simulation cannot be kept on this computer with rmw_zenoh, and would command the '
            'real robots that its router reaches: unset RMW_IMPLEMENTATION, or pass '
            '--allow-network (allow_network:=true to a launch file) if there are none'
        )
    local = {RANGE: 'LOCALHOST', **{name: '' for name in PEER_VARIABLES if inherited.get(name)}}
    if inherited.get('ROS_DISTRO') == 'humble':  # which knows no discovery range
        local['ROS_LOCALHOST_ONLY'] = '1'
        if uses_cyclone(inherited):
            local[CYCLONE_VARIABLE] = MANY_PARTICIPANTS
    return local | _without_shared_memory(inherited)


def uses_cyclone(inherited: Mapping[str, str]) -> bool:
    return 'cyclone' in inherited.get('RMW_IMPLEMENTATION', '')


def uses_zenoh(inherited: Mapping[str, str]) -> bool:
    """Its router decides which computers a node reaches, whatever the discovery range is."""
    return 'zenoh' in inherited.get('RMW_IMPLEMENTATION', '')


def profile_variable(inherited: Mapping[str, str]) -> str:
    """Fast DDS 3, since Kilted, has renamed the variable, and ROS warns of the old name."""
    new, old = PROFILE_VARIABLES
    return old if inherited.get('ROS_DISTRO') in ('humble', 'iron', 'jazzy') else new


def simulation_profile() -> Path:
    """The Fast DDS profile of simulated robots."""
    return share_folder() / 'config' / 'dds' / 'no_shared_memory.xml'


def _without_shared_memory(inherited: Mapping[str, str]) -> dict[str, str]:
    return {profile_variable(inherited): str(simulation_profile())}
