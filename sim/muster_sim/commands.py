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
from muster.runtime.files.path_option import UserPath
from muster_sim.fitting.commands import robot

if TYPE_CHECKING:
    from muster.runtime.files.world_file import World

output_option = click.option(
    '-o',
    '--output',
    type=UserPath(dir_okay=False, path_type=Path),
    help='Write the world file here, instead of printing it.',
)
seed_option = click.option('--seed', default=0, show_default=True, help='Random seed.')
docks_option = click.option(
    '--docks',
    default=2,
    show_default=True,
    type=click.IntRange(0, 40),
    help='Number of charging docks.',
)


@click.group()
def sim() -> None:
    """Prepare and show simulated worlds and robots."""


sim.add_command(robot)


@sim.group()
def world() -> None:
    """Generate world files, or derive a roadmap for your own.

    A team file names its world by name or path, such as `world: hall.yaml`.
    """


@world.command()
@click.option(
    '--rows',
    default=4,
    show_default=True,
    type=click.IntRange(1, 26),
    help='Number of rows of shelves.',
)
@click.option(
    '--shelves',
    default=3,
    show_default=True,
    type=click.IntRange(1, 40),
    help='Number of shelves in each row.',
)
@click.option(
    '--narrow',
    default=1,
    show_default=True,
    type=click.IntRange(0, 25),
    help='Number of aisles in which robots cannot pass each other.',
)
@docks_option
@seed_option
@output_option
def warehouse(output: Path | None, seed: int, **size: int) -> None:
    """Generate a warehouse with rows of shelves, stations, parcels and docks."""
    from muster_sim.worlds.warehouse import warehouse as generate

    _give(generate(random.Random(seed), **size), output, f'warehouse, seed {seed}')


@world.command()
@click.option(
    '--rooms', default=8, show_default=True, type=click.IntRange(2, 60), help='Number of rooms.'
)
@click.option(
    '--people',
    default=0,
    show_default=True,
    type=click.IntRange(0, 40),
    help='Number of people who walk about.',
)
@docks_option
@seed_option
@output_option
def office(output: Path | None, seed: int, **size: int) -> None:
    """Generate an office: a corridor with rooms on both sides, each behind a door."""
    from muster_sim.worlds.office import office as generate

    _give(generate(random.Random(seed), **size), output, f'office, seed {seed}')


@world.command()
@click.option(
    '--width',
    default=24.0,
    show_default=True,
    type=click.FloatRange(12, 100),
    help='Extent along x, in metres.',
)
@click.option(
    '--height',
    default=16.0,
    show_default=True,
    type=click.FloatRange(8, 100),
    help='Extent along y, in metres.',
)
@click.option(
    '--victims',
    default=5,
    show_default=True,
    type=click.IntRange(1, 50),
    help='Number of people to be found.',
)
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
    help='Number of wall openings with steps.',
)
@docks_option
@seed_option
@output_option
def disaster(output: Path | None, seed: int, **size: Any) -> None:
    """Generate a disaster site with rubble, broken walls and victims to find."""
    from muster_sim.worlds.disaster import disaster as generate

    _give(generate(random.Random(seed), **size), output, f'disaster site, seed {seed}')


@world.command()
@click.argument('file', type=UserPath(exists=True, dir_okay=False, path_type=Path))
@output_option
def roadmap(file: Path, output: Path | None) -> None:
    """Derive a roadmap from the free space between the walls and boxes of FILE.

    The world's places are kept, and waypoints are added where places cannot be joined directly.
    Existing lanes are replaced. If that would undo a rule, such as a speed limit or a zone, the
    command names it and writes nothing.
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
    type=UserPath(file_okay=False, path_type=Path),
    help='Folder for the two files.',
)
@click.option(
    '--walk',
    is_flag=True,
    help='Give robots their joints. They then walk only beside `gazebo_bodies --walk`.',
)
def gazebo(team: str, output: Path, walk: bool = False) -> None:
    """Write the world and robots of TEAM for Gazebo: an SDF file, and the configuration of
    ros_gz_bridge.

    `ros2 launch muster gazebo.launch.py` does this by itself.
    """
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import read_team
    from muster_sim.gazebo.articulated import walking_models
    from muster_sim.gazebo.bridge import bridge_config
    from muster_sim.gazebo.sdf import world_sdf

    described, scene = read_team(find_config(team, 'teams'))
    walking = walking_models(described.robots) if walk else {}
    _write(output / f'{scene.name}.sdf', world_sdf(scene, described.robots, None, walking))
    _write(output / 'bridge.yaml', bridge_config(scene, described.robots, walking))


@sim.command()
@click.argument('run', type=UserPath(exists=True, path_type=Path))
@click.option(
    '-o',
    '--output',
    default='run.gif',
    show_default=True,
    type=UserPath(dir_okay=False, path_type=Path),
    help='The file to write: .gif, .png for one picture, or .mp4, .mkv or .webm with ffmpeg.',
)
@click.option(
    '--view',
    type=click.Choice(['side', 'top', 'chase']),
    default='side',
    show_default=True,
    help='Show the scene from the side or from above, or follow one robot from behind.',
)
@click.option(
    '--robot',
    default='',
    metavar='NAME',
    help='The robot that --view chase follows; the first by default.',
)
@click.option(
    '--from',
    'from_s',
    type=Duration(),
    default=0.0,
    show_default=True,
    metavar='SECONDS',
    help='Start time, counted from when the team was ready, as in the report.',
)
@click.option(
    '--to',
    'to_s',
    type=Duration(),
    metavar='SECONDS',
    help='End time; the end of the run by default.',
)
@click.option(
    '--speed',
    default=4.0,
    show_default=True,
    type=click.FloatRange(0.25, 100),
    help='Seconds of the run per second of video.',
)
@click.option(
    '--width',
    default=640,
    show_default=True,
    type=click.IntRange(160, 1920),
    help='Width in pixels. The height is 9/16 of it.',
)
def render(run: Path, output: Path, **wishes: Any) -> None:
    """Render a video or picture of a run of `muster demo`.

    RUN is the run's folder in runs/. The command draws the motion that the simulator recorded, so
    it simulates nothing and needs no display.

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
