# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster restore`: start a team anew from a backup."""

from __future__ import annotations

import os
import shlex
import time
from pathlib import Path
from typing import TYPE_CHECKING

import click

from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import RefusedError
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.cli.backup.restoring import Restoration


@click.command()
@click.argument('file', type=UserPath(exists=True, dir_okay=False, path_type=Path))
@click.option('--team', required=True, help='The team file, or the name of one in config/teams.')
@click.option(
    '--data',
    type=UserPath(file_okay=False, path_type=Path),
    help='The folder in which each robot gets its subfolder, as for muster_robot.',
)
@click.option('--check', is_flag=True, help='Only check that FILE can be restored.')
@click.option(
    '--unverified', is_flag=True, help="Accept a FILE that the team's keys have not signed."
)
@json_option
def restore(
    file: Path, team: str, data: Path | None, check: bool, unverified: bool, as_json: bool
) -> None:
    """Make the data folders from which a lost team starts again.

    FILE is a file of `muster backup`. Run the command once for the whole team, give each robot its
    folder, and start the robots as usual. It refuses while it hears a robot of the team, and
    overwrites nothing. A robot with older data stops as soon as it hears the restored team.

    No robot moves until all are located. Tasks that were open may have been done since the backup,
    so each waits until you resume or cancel it.
    """
    from muster.cli.backup.restoring import Restoration
    from muster.cli.backup.summary import show, summary_of
    from muster.runtime.backup.file import reading
    from muster.runtime.files.share import find_config

    if check == (data is not None):
        raise click.UsageError('give either --data or --check')
    with reading(file) as backup:
        plan = Restoration(
            backup, find_config(team, 'teams'), time.time(), verifies=not unverified
        )
        if data is not None:
            plan.require_empty(data)
            _require_silence({*plan.members, *plan.unlisted})
            plan.write(data)
    summary = summary_of(backup, plan.ledger)
    if as_json:
        folders = [str(data / robot) for robot in plan.members] if data is not None else []
        lost = {'unlisted_robots': plan.unlisted, 'lost_models': plan.lost_models}
        print_json({**summary, 'folders': folders, **lost})
        return
    show(summary)
    for robot in plan.unlisted:
        remedy = f'have it join, or take it away and run `muster floor clear {robot}`'
        echo(f'warning: the team file does not name {robot}: {remedy}', err=True)
    for model in plan.lost_models:
        echo(f'warning: a backup has no models: roll out or train {model} again', err=True)
    echo('It can be restored.' if data is None else _next_steps(plan, team, data))


def _require_silence(robots: set[str]) -> None:
    """Refuse if any of these robots runs in the ROS domain of this shell."""
    from muster.client.ros.live_runs import given_domain
    from muster.client.ros.team_link import FIND_S, TeamLink

    given_domain(os.environ)
    with TeamLink({}) as link:
        link.session.spin_until(lambda: not robots.isdisjoint(link.observer.heard), FIND_S)
        heard = sorted(robots.intersection(link.observer.heard))
    if heard:
        raise RefusedError(
            f'the team still runs in ROS domain {link.domain} (heard: {", ".join(heard)}), and '
            'nothing was restored. Stop all its robots first. If one still has its data, '
            '`muster recover` loses less than a restore'
        )


def _next_steps(plan: Restoration, team: str, data: Path) -> str:
    start = shlex.join(['muster_robot', '--team', team, '--robot', 'ROBOT', '--data', str(data)])
    return (
        f'Restored {", ".join(plan.members)} in {data}. Next:\n'
        '1. Copy each folder to its robot. Do not run the restore again there.\n'
        f'2. Start each robot: {start}\n'
        '3. Say where each stands: muster locate ROBOT PLACE (or --confirm). For one that is off '
        'the floor: muster floor clear ROBOT\n'
        '4. Decide on each open task: muster interrupt TASK --resume, or muster cancel TASK'
    )
