# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster sim`: what the simulator adds to the command line of muster (entry point group
`muster.commands`)."""

from __future__ import annotations

import random
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.quantities import Duration
from muster.cli.terminal.output import echo

if TYPE_CHECKING:
    from muster.runtime.files.world_file import World

output_option = click.option(
    '-o',
    '--output',
    type=click.Path(dir_okay=False, path_type=Path),
    help='Write the world file here, instead of printing it.',
)
seed_option = click.option('--seed', default=0, show_default=True, help='Of what is random.')
docks_option = click.option(
    '--docks', default=2, show_default=True, type=click.IntRange(0, 40), help='To charge at.'
)


@click.group()
def sim() -> None:
    """Prepare and show simulated worlds."""


@sim.group()
def world() -> None:
    """Make world files: generated ones, and roadmaps for your own.

    A team uses a world by name or path: `world: hall.yaml` in its team file.
    """


@world.command()
@click.option('--rows', default=4, show_default=True, type=click.IntRange(1, 26))
@click.option(
    '--shelves', default=3, show_default=True, type=click.IntRange(1, 40), help='In each row.'
)
@click.option(
    '--narrow',
    default=1,
    show_default=True,
    type=click.IntRange(0, 25),
    help='Aisles in which robots cannot pass each other.',
)
@docks_option
@seed_option
@output_option
def warehouse(output: Path | None, seed: int, **size: int) -> None:
    """Rows of shelves, stations, picks with parcels, docks."""
    from muster_sim.worlds.warehouse import warehouse as generate

    _give(generate(random.Random(seed), **size), output, f'warehouse, seed {seed}')


@world.command()
@click.option('--rooms', default=8, show_default=True, type=click.IntRange(2, 60))
@click.option(
    '--people', default=0, show_default=True, type=click.IntRange(0, 40), help='Who walk about.'
)
@docks_option
@seed_option
@output_option
def office(output: Path | None, seed: int, **size: int) -> None:
    """A corridor with rooms on both sides, each behind a door."""
    from muster_sim.worlds.office import office as generate

    _give(generate(random.Random(seed), **size), output, f'office, seed {seed}')


@world.command()
@click.option('--width', default=24.0, show_default=True, type=click.FloatRange(12, 100))
@click.option('--height', default=16.0, show_default=True, type=click.FloatRange(8, 100))
@click.option('--victims', default=5, show_default=True, type=click.IntRange(1, 50))
@click.option(
    '--density',
    default=0.08,
    show_default=True,
    type=click.FloatRange(0, 0.3),
    help='Share of the floor that is covered by rubble, at most.',
)
@click.option(
    '--stairs',
    default=0,
    show_default=True,
    type=click.IntRange(0, 4),
    help='Holes in walls that steps lead over.',
)
@docks_option
@seed_option
@output_option
def disaster(output: Path | None, seed: int, **size: Any) -> None:
    """Rubble, walls with holes, people to be found."""
    from muster_sim.worlds.disaster import disaster as generate

    _give(generate(random.Random(seed), **size), output, f'disaster site, seed {seed}')


@world.command()
@click.argument('file', type=click.Path(exists=True, dir_okay=False, path_type=Path))
@output_option
def roadmap(file: Path, output: Path | None) -> None:
    """Lanes for the world in FILE, found from the room between its walls and boxes.

    Its places stay; waypoints are added where these do not see each other; lanes and zones that it
    has are replaced.
    """
    from muster.runtime.files.world_file import read_world

    _give(read_world(file), output, f'roadmap derived from {file.name}')


@sim.command()
@click.argument('team', default='warehouse')
@click.option(
    '-o',
    '--output',
    default='.',
    show_default=True,
    type=click.Path(file_okay=False, path_type=Path),
    help='Folder for the two files.',
)
def gazebo(team: str, output: Path) -> None:
    """Write the world and robots of TEAM for Gazebo: an SDF file, and the configuration of
    ros_gz_bridge.

    `ros2 launch muster gazebo.launch.py` does this by itself.
    """
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import read_team
    from muster_sim.gazebo.bridge import bridge_config
    from muster_sim.gazebo.sdf import world_sdf

    described, scene = read_team(find_config(team, 'teams'))
    _write(output / f'{scene.name}.sdf', world_sdf(scene, described.robots))
    _write(output / 'bridge.yaml', bridge_config(scene, described.robots))


@sim.command()
@click.argument('run', type=click.Path(exists=True, path_type=Path))
@click.option(
    '-o',
    '--output',
    default='run.gif',
    show_default=True,
    type=click.Path(dir_okay=False, path_type=Path),
    help='A .png has one picture; .mp4, .mkv and .webm take ffmpeg.',
)
@click.option(
    '--view',
    type=click.Choice(['side', 'top', 'chase']),
    default='side',
    show_default=True,
    help='All from aside, all from above, or one robot from behind.',
)
@click.option('--robot', default='', metavar='NAME', help='Whom to chase; the first by default.')
@click.option(
    '--from',
    'from_s',
    type=Duration(),
    default=0.0,
    show_default=True,
    metavar='SECONDS',
    help='Since the team was ready, as in the report.',
)
@click.option(
    '--to', 'to_s', type=Duration(), metavar='SECONDS', help='The end of the run by default.'
)
@click.option(
    '--speed',
    default=4.0,
    show_default=True,
    type=click.FloatRange(0.25, 100),
    help='Seconds of the run per second of film.',
)
@click.option(
    '--width',
    default=640,
    show_default=True,
    type=click.IntRange(160, 1920),
    help='Pixels; the height is 9/16 of it.',
)
def render(run: Path, output: Path, **wishes: Any) -> None:
    """Make a film or picture of a run of `muster demo`.

    RUN is its folder in runs/. Nothing is played again: the simulator has recorded what it looked
    like. A display is not needed.

    \b
    Examples:
      muster sim render runs/2026-03-01_14-05-09
      muster sim render runs/2026-03-01_14-05-09 --view chase --robot g1_2 --to 30
    """
    from muster_sim.film.render import render as film

    def watch(numbers: range) -> Iterator[int]:
        with click.progressbar(numbers, label='Drawing', file=sys.stderr) as shown:
            yield from shown

    film(run, output, watch=watch, **wishes)
    echo(f'{output}: {output.stat().st_size / 1000:.0f} kB')


def _give(world: World, output: Path | None, comment: str) -> None:
    from muster.sites.derivation import derive_roadmap
    from muster.sites.writing import world_text

    world = derive_roadmap(world)
    text = world_text(world, f'Generated: {comment}.')
    if output is None:
        echo(text, nl=False)
        return
    _write(
        output,
        text,
        f'{len(world.places)} places, {len(world.lanes)} lanes',
    )


def _write(path: Path, text: str, detail: str = 'written') -> None:
    from muster.sites.writing import write_files

    write_files({path: text.encode()})
    echo(f'{path}: {detail}')
