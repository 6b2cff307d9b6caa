# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whether the processes of a real team may be reached from other computers."""

from __future__ import annotations

from collections.abc import Mapping

from muster.runtime.files.team_file import Team
from muster.runtime.processes.dds_profile import stays_local
from muster.runtime.processes.isolation import RANGE, uses_zenoh

TRUSTED_VARIABLE = 'MUSTER_TRUSTED_NETWORK'
"""States the same as the team file's `trusted_network`, which release 0.7.0 refuses to read."""
REMEDY = (
    'give it keys and operators (see `muster keys setup --help`), or write '
    '`trusted_network: true` if everybody on the network may command the robots'
)


def range_environment(team: Team, inherited: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that give a process the discovery range of the team's `network`.

    A range in `inherited` can always narrow it. A sourced ROS shell sets a wide one by itself, so
    that widens only a protected team whose file leaves `network` out.
    """
    if stays_local(inherited):
        return {}
    if team.network == 'subnet':
        return {} if RANGE in inherited else {RANGE: 'SUBNET'}
    is_open_choice = 'network' not in team.model_fields_set and _is_protected(team)
    if inherited.get(RANGE) and (is_open_choice or _is_trusted(inherited)):
        return {}
    local = {RANGE: 'LOCALHOST'}
    if inherited.get('ROS_STATIC_PEERS'):
        local['ROS_STATIC_PEERS'] = ''
    if inherited.get('ROS_DISTRO') == 'humble':  # It knows no discovery range.
        local['ROS_LOCALHOST_ONLY'] = '1'
    return local


def exposure(team: Team, inherited: Mapping[str, str]) -> str:
    """Say why the team must not run on its network, with the remedy; empty if it may."""
    is_protected = _is_protected(team) or _is_trusted(inherited)
    is_on_subnet = team.network == 'subnet' and not stays_local(inherited)
    if is_protected or not (is_on_subnet or uses_zenoh(inherited)):
        return ''
    cause = 'has `network: subnet`' if is_on_subnet else 'uses rmw_zenoh, which ignores `network`,'
    return (
        f'team {team.team} {cause} and has no `operators`, so anybody on the network could give '
        f'it work and release a stop: {REMEDY}'
    )


def _is_protected(team: Team) -> bool:
    """A team key alone does not restrict who gives orders."""
    return bool(team.operators or team.trusted_network)


def _is_trusted(inherited: Mapping[str, str]) -> bool:
    return inherited.get(TRUSTED_VARIABLE, '').lower() in ('1', 'true')
