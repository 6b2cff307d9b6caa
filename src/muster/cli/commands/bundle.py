# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster bundle`: pack muster for a robot without internet."""

from __future__ import annotations

import sys
from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option, print_json
from muster.runtime.files.path_option import UserPath


@click.command()
@click.option(
    '--arch',
    type=click.Choice(('x86_64', 'aarch64')),
    default='x86_64',
    show_default=True,
    help="The robot's processor, as `uname -m` prints it.",
)
@click.option(
    '--python',
    type=click.Choice(('3.10', '3.11', '3.12', '3.13', '3.14')),
    help="The robot's Python: 3.10 with Humble, 3.12 with Jazzy. By default this computer's.",
)
@click.option('--beside-ros', is_flag=True, help="Use the robot's own ROS, as always on aarch64.")
@click.option(
    '--extra',
    'extras',
    multiple=True,
    type=click.Choice(('vda5050', 'opcua', 'gr00t', 'sdf')),
    help='Include an extra of muster. May be repeated.',
)
@click.option(
    '--with',
    'packages',
    multiple=True,
    metavar='PACKAGE',
    help='Include a requirement, a wheel or a ./folder, such as your skills. May be repeated.',
)
@click.option(
    '-o',
    '--output',
    type=UserPath(dir_okay=False, path_type=Path),
    default='muster.pyz',
    show_default=True,
    help='The file to write. It must not exist.',
)
@json_option
def bundle(
    arch: str,
    python: str | None,
    beside_ros: bool,
    extras: tuple[str, ...],
    packages: tuple[str, ...],
    output: Path,
    as_json: bool,
) -> None:
    """Pack muster for a robot without internet.

    Copy the file to the robot, and run `python3 muster.pyz install` there.
    """
    from muster.runtime.bundle.packing import Target, make_bundle

    if output.exists():
        raise click.UsageError(f'{output} exists; remove it, or name another file with -o')
    python = python or f'3.{sys.version_info.minor}'
    target = Target(arch, python, has_ros=arch == 'x86_64' and not beside_ros)
    name = make_bundle(output, target, extras, packages, lambda text: echo(text, err=True))
    output.chmod(0o755)
    if as_json:
        print_json({'file': str(output), 'name': name})
    else:
        echo(f'{output} holds {name}. On the robot, run: sudo python3 {output.name} install')
