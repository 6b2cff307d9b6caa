# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster up`: run a simulated team until Ctrl-C."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.arguments.options import dashboard_option, gui_option, network_option, rate_option
from muster.cli.arguments.site_options import site_options
from muster.cli.terminal.output import json_option


@click.command()
@click.argument('team', default='warehouse')
@click.option('--seed', type=int, default=0, show_default=True, help='Of the simulated world.')
@rate_option
@gui_option
@dashboard_option
@network_option
@click.option('--quiet', is_flag=True, help='Show nothing but where the logs are.')
@click.option(
    '--runs',
    type=click.Path(file_okay=False, path_type=Path),
    default=Path('runs'),
    show_default=True,
    help='Folder that gets a folder for this run.',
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
) -> None:
    """Run a simulated team until Ctrl-C.

    TEAM is a file, or the name of one in config/teams. Ask it for work from another terminal with
    `muster submit`: it is found by itself. A robot whose process dies is started again.

    With --site the team is made for that map, and is given --tasks tasks to begin with.

    With --json, where it is to be found is printed once it is ready, and nothing else.
    """
    from muster.runtime.processes.fork_server import TEAM_MODULES, ForkServer

    with ForkServer(TEAM_MODULES) as fork_server:  # first, so that both import at the same time
        from muster.scenarios.runs.standing_team import run_until_stopped

        run_until_stopped(
            team,
            seed=seed,
            rate=rate,
            has_window=gui,
            has_dashboard=dashboard,
            allows_network=allow_network,
            is_quiet=quiet or as_json,
            runs=runs,
            as_json=as_json,
            work=work,
            fork_server=fork_server,
        )
