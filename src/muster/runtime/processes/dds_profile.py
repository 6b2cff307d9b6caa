# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives a process its DDS profile, through variables to set before its first node is made.

A user's own profile is left alone. So is that of a simulation, and a process whose discovery is
limited to its computer is never told of peers.

Each peer is contacted at the ports of its first 32 ROS processes.
"""

from __future__ import annotations

import atexit
import contextlib
import hashlib
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING

from muster.core.types import ConfigurationError
from muster.runtime.files.share import find_config
from muster.runtime.files.text_file import warn
from muster.runtime.processes.addresses import LOOPBACK, Addresses, AddressWatch, addresses_of
from muster.runtime.processes.dds_sockets import relay_port
from muster.runtime.processes.dds_xml import cyclone_profile, fast_dds_profile, printed_addresses
from muster.runtime.processes.isolation import (
    CYCLONE_VARIABLE,
    PROFILE_VARIABLES,
    RANGE,
    TEAM_VARIABLE,
    profile_variable,
    simulation_profile,
    uses_cyclone,
)
from muster.runtime.processes.run_folder import run_folder
from muster.runtime.whole_file import replace_file

if TYPE_CHECKING:
    from muster.runtime.files.team_file import Team

DEFAULT_FILES = ('DEFAULT_FASTDDS_PROFILES.xml', 'DEFAULT_FASTRTPS_PROFILES.xml')
"""Fast DDS reads these from the working directory."""
DISCOVERY_BUFFER_BYTES = 4 * 2**20
"""Asked for by an urgent client; the system may grant less."""
_LIMITS = {RANGE: ('LOCALHOST', 'OFF'), 'ROS_LOCALHOST_ONLY': ('1',)}


def robot_environment(
    inherited: Mapping[str, str],
    team: Team | None = None,
    member: str = '',
    long_topics: Iterable[str] = (),
    *,
    shares_memory: bool = False,
    is_urgent: bool = False,
) -> dict[str, str]:
    """The variables for a process of a robot. With a team, it uses that team's addresses.

    `is_urgent` tunes discovery for speed, where `_can_hurry` allows it.

    Raises
    ------
    ConfigurationError
        if this computer does not have the member's interface or address, or the profile with the
        team's addresses cannot be written.
    """
    printed = _printed(inherited)
    if printed is None and obstacle(inherited, ignores_range=True):
        return {}
    is_local = stays_local(inherited)
    addresses = printed or (
        Addresses() if is_local or team is None else addresses_of(team, member)
    )
    if uses_cyclone(inherited):
        return {CYCLONE_VARIABLE: cyclone_profile(addresses)} if addresses != Addresses() else {}
    is_chosen = bool(inherited.get('FASTDDS_BUILTIN_TRANSPORTS')) and addresses == Addresses()
    profile = fast_dds_profile(
        addresses,
        long_topics,
        shares_memory=shares_memory,
        keeps_transports=(is_local and not is_urgent) or is_chosen,
        discovery_buffer_bytes=DISCOVERY_BUFFER_BYTES if is_urgent else 0,
        never_blocks=not shares_memory,  # An image is larger than the send buffer.
        relay_port=relay_port(addresses.others) if addresses.others else 0,
    )
    try:
        path = _store(profile, run_folder(inherited))
    except (OSError, ConfigurationError) as error:
        if addresses != Addresses():
            raise ConfigurationError(
                f'the DDS profile cannot be written ({error}); set XDG_RUNTIME_DIR to a writable '
                'folder'
            ) from error
        path = simulation_profile()
    if addresses.others:  # No later process has the same relay.
        atexit.register(path.unlink, missing_ok=True)
    given = filter(inherited.get, PROFILE_VARIABLES)
    return dict.fromkeys((*_profile_variables(inherited), *given), str(path))


def address_watch(
    inherited: Mapping[str, str], team: Team | None = None, member: str = ''
) -> AddressWatch:
    """For a process that is about to get its variables from `robot_environment`, or without a team
    from `client_environment`. Raises as the former does."""
    if obstacle(inherited):
        return AddressWatch(LOOPBACK if stays_local(inherited) else '')
    team = team or named_team(inherited)
    return AddressWatch(addresses_of(team, member).own if team else '')


def _printed(inherited: Mapping[str, str]) -> Addresses | None:
    """A profile that `muster doctor` has printed lacks the relay: only its addresses are used."""
    files = set(filter(None, map(inherited.get, PROFILE_VARIABLES)))
    if len(files) == 1 and not obstacle({**inherited, **dict.fromkeys(PROFILE_VARIABLES, '')}):
        with contextlib.suppress(OSError, UnicodeError):
            return None if uses_cyclone(inherited) else printed_addresses(Path(*files).read_text())
    return None


def client_environment(
    inherited: Mapping[str, str], *, shares_memory: bool = False, is_urgent: bool = False
) -> dict[str, str]:
    """The variables that lead any other program to the team file in MUSTER_TEAM. A mistake there
    is only a warning, because it must not prevent an emergency stop.

    With `is_urgent`, the program finds running robots sooner, unless the user has an own profile.
    """
    is_urgent = is_urgent and _can_hurry(inherited)
    team = None if obstacle(inherited) else named_team(inherited)
    if is_urgent:
        simulated = {(name, str(simulation_profile())) for name in PROFILE_VARIABLES}
        inherited = dict(inherited.items() - simulated)
    if team is None and not is_urgent and _printed(inherited) is None:
        return {}
    try:
        return robot_environment(inherited, team, shares_memory=shares_memory, is_urgent=is_urgent)
    except ConfigurationError as error:
        _ignore_team(error)
        return {}


def named_team(inherited: Mapping[str, str]) -> Team | None:
    """The team of MUSTER_TEAM, if it names addresses."""
    name = inherited.get(TEAM_VARIABLE)
    if not name:
        return None
    from muster.runtime.files.team_file import Team  # slow to import
    from muster.runtime.files.yaml_file import read_yaml

    try:
        team = read_yaml(find_config(name, 'teams'), Team)
    except ConfigurationError as error:
        _ignore_team(error)
        return None
    return team if team.names_network else None


def _ignore_team(error: ConfigurationError) -> None:
    warn(f'{TEAM_VARIABLE} is ignored, so only multicast finds the team: {error}')


def _can_hurry(inherited: Mapping[str, str]) -> bool:
    """Fast DDS 3 is used, with its ordinary discovery."""
    special = ('ROS_DISCOVERY_SERVER', 'ROS2_EASY_MODE', 'FASTDDS_BUILTIN_TRANSPORTS')
    return (
        'fastrtps' in (inherited.get('RMW_IMPLEMENTATION') or 'fastrtps')
        and _profile_variables(inherited) == PROFILE_VARIABLES[:1]
        and not any(map(inherited.get, special))
        and inherited.get(RANGE) != 'OFF'
        and inherited.get('ROS_LOCALHOST_ONLY') != '1'
    )


def obstacle(inherited: Mapping[str, str], *, ignores_range: bool = False) -> str:
    """The setting that keeps a process from using a team file's addresses; empty if none does."""
    own = [name for name in PROFILE_VARIABLES if inherited.get(name)]
    if uses_cyclone(inherited):
        own = [CYCLONE_VARIABLE] if inherited.get(CYCLONE_VARIABLE) else []
    else:
        own += [name for name in DEFAULT_FILES if Path(name).exists()]
    if not ignores_range:
        own += local_limits(inherited)
    return own[0] if own else ''


def stays_local(inherited: Mapping[str, str]) -> bool:
    """Whether discovery is limited to this computer."""
    return bool(local_limits(inherited))


def local_limits(inherited: Mapping[str, str]) -> list[str]:
    """The variables that limit discovery to this computer."""
    return [name for name, values in _LIMITS.items() if inherited.get(name) in values]


def _profile_variables(inherited: Mapping[str, str]) -> tuple[str, ...]:
    """An installation by pip sets no ROS_DISTRO, and may have either version of Fast DDS."""
    if inherited.get('ROS_DISTRO') or Path(sys.prefix, 'lib', 'libfastdds.so').exists():
        return (profile_variable(inherited),)
    return PROFILE_VARIABLES


def _store(text: str, folder: Path) -> Path:
    """The file is named by its content, so processes share it, and none reads half of it."""
    path = folder / f'dds-{hashlib.sha256(text.encode()).hexdigest()[:16]}.xml'
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    replace_file(path, text.encode(), is_durable=False)
    return path
