# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster up`: run a simulated team until Ctrl-C."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.arguments.options import (
    dashboard_option,
    glide_option,
    gui_option,
    network_option,
    rate_option,
    simulator_option,
)
from muster.cli.arguments.site_options import site_options
from muster.cli.terminal.output import json_option
from muster.runtime.files.path_option import UserPath
from muster.runtime.simulators import PYBULLET


@click.command()
@click.argument('team', default='warehouse')
@click.option(
    '--seed', type=int, default=0, show_default=True, help='Random seed of the simulated world.'
)
@rate_option
@simulator_option
@glide_option
@gui_option
@dashboard_option
@network_option
@click.option('--quiet', is_flag=True, help='Print only the location of the logs.')
@click.option(
    '--runs',
    type=UserPath(file_okay=False, path_type=Path),
    default=Path('runs'),
    show_default=True,
    help='Folder in which this run gets a subfolder.',
)
@json_option
@site_options('team')
def up(
    team: str,
    seed: int,
    rate: float,
    gui: bool,
    dashboard: bool,
    allow_network: bool,
    quiet: bool,
    runs: Path,
    as_json: bool,
    work: Path | None = None,
    simulator: str = PYBULLET,
    glide: bool = False,
) -> None:
    """Run a simulated team until Ctrl-C.

    TEAM is a file, or the name of one in config/teams. Give it work from another terminal with
    `muster submit`, which finds the team automatically. A robot whose process dies is restarted.

    TEAM may also be a scenario. Its team then gets the scenario's tasks, requests and loads, but
    not its faults, and keeps running afterwards.

    With --site, muster generates a team for that map and submits --tasks tasks to it.

    With --json, the command prints only one document, which says how to reach the team, as soon as
    the team is ready.
    """
    from muster.runtime.processes.fork_server import TEAM_MODULES, ForkServer

    with ForkServer(TEAM_MODULES) as fork_server:  # first, so that both import at the same time
        from muster.scenarios.runs.standing_team import run_until_stopped

        run_until_stopped(
            team,
            seed=seed,
            rate=rate,
            has_window=gui,
            simulator=simulator,
            glides=glide,
            has_dashboard=dashboard,
            allows_network=allow_network,
            is_quiet=quiet or as_json,
            runs=runs,
            as_json=as_json,
            work=work,
            fork_server=fork_server,
        )
