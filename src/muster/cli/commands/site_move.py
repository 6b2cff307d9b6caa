# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster site move`: take a site and all that refers to it into the frame of a new map."""

from __future__ import annotations

import math
import os
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import TYPE_CHECKING

import click

from muster.cli.arguments.stops import StopType
from muster.cli.terminal.output import echo, json_option, print_json
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.runtime.files.world_file import World

SUFFIX = '_moved'
EXISTING = UserPath(exists=True, dir_okay=False, path_type=Path)


def _pose(context: click.Context, option: click.Parameter, text: str | None) -> Pose2D | None:
    if text is None:
        return None
    stop = StopType().convert(text, option, context)
    if stop.place:
        raise click.BadParameter(f'{text!r} is no position: write it as in 3.5,-2')
    return stop.pose


def _positions(
    context: click.Context, option: click.Parameter, given: tuple[str, ...]
) -> dict[str, complex]:
    positions = {}
    for name, _, text in (one.rpartition('=') for one in given):
        if not (name and (at := _pose(context, option, text))):
            raise click.BadParameter('write the name, "=" and the position, as in dock=3.5,-2')
        positions[name] = complex(at.x, at.y)
    return positions


@click.command()
@click.option('--team', required=True, help='The team file, or the name of one in config/teams.')
@click.option(
    '--place',
    'positions',
    multiple=True,
    metavar='NAME=X,Y',
    callback=_positions,
    help='Where a place lies in the new map. Give two or more that are far apart.',
)
@click.option(
    '--origin',
    metavar='X,Y,YAW',
    callback=_pose,
    help='Instead of places: the pose of the old origin in the new map.',
)
@click.option('--map', 'map_file', type=EXISTING, help='The new Nav2 map. It replaces the old.')
@click.option('--level', default='', help='The level of that map; by default the first.')
@click.option('--backup', type=EXISTING, help='A file of `muster backup`, to move as well.')
@click.option(
    '--unverified', is_flag=True, help="Accept a backup that the team's keys have not signed."
)
@json_option
def move(
    team: str,
    positions: dict[str, complex],
    origin: Pose2D | None,
    map_file: Path | None,
    level: str,
    backup: Path | None,
    unverified: bool,
    as_json: bool,
) -> None:
    """Move a site, with all that refers to it, into the frame of a new map.

    It writes the team file, its world file and the backup again, with `_moved` after their names,
    and overwrites nothing. Restore the moved backup to keep the team's tasks, schedules, saved
    jobs, loads, closed lanes and versions of the site.
    """
    from muster.cli.backup.moving import move_backup, stored_sites
    from muster.cli.backup.restoring import require_fit
    from muster.execution.safeguards.pose_check import Shift
    from muster.runtime.access.key_file import read_keys
    from muster.runtime.backup.file import reading, writing
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import read_team
    from muster.runtime.files.text_file import decode, read_bytes
    from muster.runtime.files.world_file import read_stored_world
    from muster.runtime.team_keys import path_of
    from muster.sites.new_frame import fit, moved_team_text, moved_world
    from muster.sites.writing import world_text, write_files

    if bool(positions) == (origin is not None):
        raise click.UsageError('give either --place, at least twice, or --origin')
    team_file = find_config(team, 'teams')
    members = read_team(team_file)[0]
    world_file = find_config(members.world, 'worlds', beside=team_file.parent)
    new_team = _new_name(team_file)
    new_world = _new_name(world_file, team_file.parent if _is_shipped(world_file) else None)
    with ExitStack() as stack:
        worlds = {0: read_stored_world(world_file)}
        if backup is not None:
            old = stack.enter_context(reading(backup))
            require_fit(old, ledger := old.ledger(), members, team_file, verifies=not unverified)
            worlds |= stored_sites(old, ledger)
        present = max(worlds)
        if origin is None:
            shift = fit(worlds[present], positions)
        else:
            shift = Shift(complex(origin.x, origin.y), origin.yaw)
        worlds = {number: moved_world(one, shift) for number, one in worlds.items()}
        if map_file is not None:
            worlds[present] = _on_map(worlds[present], map_file, level)
        text = decode(read_bytes(team_file), team_file.name)
        text = moved_team_text(text, members, shift, os.path.relpath(new_world, new_team.parent))
        files = {new_team: text.encode(), new_world: world_text(worlds.pop(0)).encode()}
        if backup is not None:
            is_signed = members.keys and not unverified
            keys = read_keys(path_of(members.keys, team_file)).keys if is_signed else ()
            new = stack.enter_context(writing(backup := _new_name(backup)))
            move_backup(old, new, shift, worlds, keys)
        write_files(files)
    if as_json:
        written = [str(path) for path in (*files, backup) if path]
        pose = {'x': shift.offset.real, 'y': shift.offset.imag, 'yaw': shift.turn}
        print_json({'origin': pose, 'written': written})
    else:
        _report(shift.offset, shift.turn, files, backup)


def _is_shipped(path: Path) -> bool:
    from muster.runtime.files.share import share_folder

    return path.is_relative_to((share_folder() / 'config').resolve())


def _new_name(path: Path, folder: Path | None = None) -> Path:
    new = (folder or path.parent) / path.with_stem(path.stem + SUFFIX).name
    if _is_shipped(new):
        raise ConfigurationError(f'{path} ships with muster: copy it, and move the copy')
    if new.exists():
        raise ConfigurationError(f'{new} exists, and a move overwrites nothing: remove it')
    return new


def _on_map(world: World, path: Path, level: str) -> World:
    """The world with another occupancy map on one level, if its places and lanes fit that."""
    from muster.runtime.files.obstructions import blocked_lanes, blocked_places
    from muster.sites.formats.nav2_route import read_named_map

    if level and level not in world.levels:
        raise ConfigurationError(f'the site has no level {level!r}: name one, or leave it out')
    grid = read_named_map(path)[0].model_copy(update={'level': level})
    others = (one for one in world.maps if world.level_of(one.level) != world.level_of(level))
    new = world.model_copy(update={'maps': (*others, grid)})
    known = {*blocked_lanes(world)}
    if flaws := [x for x in (*blocked_places(new), *blocked_lanes(new)) if x not in known]:
        raise ConfigurationError(
            f'the moved site does not fit {path}; check the positions, or leave out --map and '
            'edit the moved world:\n' + '\n'.join(flaws)
        )
    return new


def _report(
    offset: complex, turn: float, files: Mapping[Path, bytes], backup: Path | None
) -> None:
    team, world = files
    echo(
        f'Turned by {math.degrees(turn):.2f} degrees and shifted by {offset.real:.3f}, '
        f'{offset.imag:.3f} m.\nWrote {team} and {world}.'
    )
    if backup is None:
        echo('The data of a team that has run are in the old frame: move them with --backup.')
    else:
        echo(f'Stop all robots, and run: muster restore {backup} --team {team} --data FOLDER')
