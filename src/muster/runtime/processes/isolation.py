# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the DDS traffic of a simulation on its computer.

Simulated robots have the names and topics of real ones, so a simulation that discovers real robots
commands their bodies. A sourced ROS shell widens discovery by default; only an explicit option
does so here.
"""

from __future__ import annotations

from collections.abc import Mapping

RANGE = 'ROS_AUTOMATIC_DISCOVERY_RANGE'
PEER_VARIABLES = (
    'ROS_STATIC_PEERS',
    'ROS_DISCOVERY_SERVER',
    'ROS2_EASY_MODE',
    'FASTDDS_DEFAULT_PROFILES_FILE',
    'FASTRTPS_DEFAULT_PROFILES_FILE',
    'CYCLONEDDS_URI',
    'ZENOH_SESSION_CONFIG_URI',
    'ZENOH_CONFIG_OVERRIDE',
)
"""Each can name other computers, whatever the discovery range is."""


def simulation_environment(
    inherited: Mapping[str, str], *, allows_network: bool = False
) -> dict[str, str]:
    """The variables to set on top of `inherited` for every process of a simulation."""
    if allows_network:
        return {RANGE: inherited.get(RANGE) or 'SUBNET'}
    local = {RANGE: 'LOCALHOST', **{name: '' for name in PEER_VARIABLES if inherited.get(name)}}
    if inherited.get('ROS_DISTRO') == 'humble':  # which knows no discovery range
        local['ROS_LOCALHOST_ONLY'] = '1'
    return local
