# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster assist`: list the robots that ask for help, look through their cameras, and answer."""

from __future__ import annotations

import contextlib
import time
from pathlib import Path

import click

from muster.cli.arguments.quantities import Duration
from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import FailedError, NoTeamError, RefusedError
from muster.runtime.files.path_option import UserPath

PERIOD_S = 0.05
"""[s] from a robot's answer to the next command."""


@click.group()
def assist() -> None:
    """Help robots that ask for a person."""


@assist.command('list')
@url_option
@json_option
def list_(as_json: bool) -> None:
    """List the open requests for help, oldest first."""

    with connect() as team:
        status = team.status()
    if as_json:
        print_json(status.help)
        return
    for one in status.help:
        step = f' step {one.step}' if one.step else ''
        taken = f', taken by {one.helper}' if one.helper else ''
        state = f'{one.cause}, {max(status.now - one.asked_at, 0.0):.0f} s ago{taken}'
        echo(f'{one.robot}  {one.task_id}{step} ({state}; id {one.id}): {one.reason}')
    if not status.help:
        echo('no robot asks for help')


@assist.command()
@click.argument('robot')
@click.argument('file', type=UserPath(dir_okay=False, path_type=Path))
@url_option
@json_option
def picture(robot: str, file: Path, as_json: bool) -> None:
    """Save what the camera of ROBOT shows now in FILE, as a JPEG."""

    with connect() as team:
        found = team.help_picture(robot)
    try:
        file.write_bytes(found.data)
    except OSError as error:
        raise FailedError(f'{file} cannot be written ({error.strerror})') from error
    if as_json:
        print_json({'file': str(file), 'age_s': found.age_s})
    else:
        echo(f'{file} shows what {robot} saw {found.age_s:.1f} s ago')


@assist.command()
@click.argument('robot')
@click.option('--ahead', default=0.0, metavar='M/S', help='Negative: backwards.')
@click.option('--left', default=0.0, metavar='M/S', help='Negative: to the right.')
@click.option('--turn', default=0.0, metavar='RAD/S', help='Negative: clockwise.')
@click.option(
    '--for',
    'seconds',
    type=Duration(min=0.1, max=10),
    default=1.0,
    help='At most 10 s; 1 s by default.',
)
@url_option
@json_option
def drive(
    robot: str, ahead: float, left: float, turn: float, seconds: float, as_json: bool
) -> None:
    """Drive ROBOT for a moment, after you have taken its request.

    The robot keeps to its speed limits and to the floor that it holds. It stops within half a
    second if this command is interrupted or loses its connection. Watch the robot: without range
    sensors it does not stop before people, or anything else that the map lacks.
    """

    with connect() as team:
        state = team.drive(robot)
        until = time.monotonic() + seconds
        try:
            while time.monotonic() < until:
                state = team.drive(robot, ahead, left, turn, state.ticket)
                time.sleep(PERIOD_S)
        finally:
            with contextlib.suppress(NoTeamError, RefusedError):  # it stops by itself too
                team.drive(robot)
    if as_json:
        print_json({'robot': robot, 'activity': state.activity})
    else:
        echo(f'{robot} was last {state.activity}, and stands again')
