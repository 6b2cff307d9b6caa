# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster equipment`: link stations to OPC UA servers and to Open-RMF's workcells."""

from __future__ import annotations

import logging
import os
import socket
import sys
from typing import TYPE_CHECKING

import click

from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.exits import ExitCode
from muster.core.types import ConfigurationError

if TYPE_CHECKING:
    from pathlib import Path

    from muster.extensions.equipment.device import Reading
    from muster.runtime.equipment_file import EquipmentFile
    from muster.runtime.files.team_file import Team


@click.group()
def equipment() -> None:
    """Link stations to machines, by OPC UA or Open-RMF."""
    # The library logs a traceback for each lost connection, which the link reports in one line.
    logging.getLogger('asyncua').setLevel(logging.CRITICAL)


@equipment.command()
@click.argument('team_name', metavar='TEAM')
@json_option
def read(team_name: str, as_json: bool) -> None:
    """Read each station's equipment once, and compare the mapping with it.

    TEAM is a team file that names an equipment file. Nothing is written, and the team need not
    run. The exit status is 1 if equipment does not answer, or does not fit the mapping.
    """
    import asyncio

    from muster.extensions.equipment.plant import Plant
    from muster.extensions.equipment.service import probe

    team, path, mapping = _read_files(team_name)

    async def probe_all() -> list[tuple[Reading, list[str]]]:
        async with Plant(mapping, path, team=team.team, environment={}) as plant:
            return await asyncio.gather(*(probe(plant, name) for name in mapping.stations))

    found = dict(zip(mapping.stations, asyncio.run(probe_all()), strict=True))
    if as_json:
        print_json({name: vars(one) | {'errors': errors} for name, (one, errors) in found.items()})
    else:
        for name, (reading, errors) in found.items():
            echo('\n  error: '.join([f'{name}: {_in_words(reading)}', *errors]))
    sys.exit(ExitCode.FAILED if any(errors for _, errors in found.values()) else ExitCode.OK)


@equipment.command()
@click.argument('team_name', metavar='TEAM')
@click.option('--name', help="A name that no other link has; by default, this computer's.")
@click.option('--local-only', is_flag=True, help='Use only OPC UA servers on this computer.')
def serve(team_name: str, name: str | None, local_only: bool) -> None:
    """Report the stations of the team file TEAM, and pass on their commands.

    `muster up` and the launch files start this beside each member. Any number may run: one serves
    each station, and the others stand by. The exit status is 78 if a file has a mistake.
    """
    import asyncio

    from muster.client import AsyncClient
    from muster.client.ros.team_link import team_environment
    from muster.extensions.equipment.plant import Plant
    from muster.extensions.equipment.service import EquipmentService
    from muster.runtime.access.signing_key import KEY_VARIABLE
    from muster.runtime.files.share import find_config
    from muster.runtime.processes.stop_signals import StopSignals
    from muster.runtime.team_keys import link_key_path

    try:
        team, path, mapping = _read_files(team_name)
    except ConfigurationError as error:
        echo(str(error), err=True)
        sys.exit(os.EX_CONFIG)
    if key := link_key_path(team, find_config(team_name, 'teams')):
        os.environ.setdefault(KEY_VARIABLE, str(key))
    logging.basicConfig(level=logging.INFO, format='%(asctime)s %(message)s')
    own_name, ros = (name or socket.gethostname())[:64], team_environment()

    async def run(stop: StopSignals) -> None:
        plant = Plant(mapping, path, team=team.team, environment=ros, is_local=local_only)
        async with plant, AsyncClient() as client:
            service = EquipmentService(client, plant, own_name, team.member_names)
            await service.run(lambda: stop.is_set)

    with StopSignals() as stop:
        asyncio.run(run(stop))


def _read_files(team_name: str) -> tuple[Team, Path, EquipmentFile]:
    from muster.runtime.equipment_file import equipment_path, read_equipment
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import read_team

    team_file = find_config(team_name, 'teams')
    team, _ = read_team(team_file)
    path = equipment_path(team, team_file)
    return team, path, read_equipment(path, team)


def _in_words(reading: Reading) -> str:
    stock = {'count': reading.count, 'loads': reading.loads}
    facts = {name: one for name, one in stock.items() if one is not None} | reading.values
    state = reading.state + (reading.reason and f' ({reading.reason})')
    return ', '.join([state, *(f'{name} {one!r}' for name, one in facts.items())])
