# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster demo`: play a scenario to a simulated team, faults and all, and judge the run."""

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
from muster.client.exits import ExitCode
from muster.runtime.files.path_option import UserPath
from muster.runtime.simulators import PYBULLET


@click.command()
@click.argument('scenario', default='warehouse')
@click.option(
    '--faults',
    type=click.Choice(['scenario', 'random-kill']),
    default='scenario',
    show_default=True,
    help="Inject the scenario's faults, or instead kill a random robot at a random time.",
)
@click.option(
    '--repeat',
    type=click.IntRange(min=1),
    default=1,
    show_default=True,
    help='Number of runs.',
)
@click.option(
    '--seed',
    type=int,
    default=0,
    show_default=True,
    help='Random seed of the world and the faults.',
)
@rate_option
@simulator_option
@glide_option
@gui_option
@dashboard_option
@network_option
@click.option('--no-view', is_flag=True, help='Print the final report only.')
@click.option(
    '--log', is_flag=True, help='Show every event and the whole report, instead of the plot.'
)
@click.option(
    '--runs',
    type=UserPath(file_okay=False, path_type=Path),
    default=Path('runs'),
    show_default=True,
    help='Folder in which each run gets a subfolder.',
)
@json_option
@site_options('scenario')
def demo(
    scenario: str,
    faults: str,
    repeat: int,
    seed: int,
    rate: float,
    gui: bool,
    dashboard: bool,
    allow_network: bool,
    no_view: bool,
    runs: Path,
    as_json: bool,
    simulator: str = PYBULLET,
    glide: bool = False,
    log: bool = False,
) -> None:
    """Run a scenario on a simulated team, and check the result.

    SCENARIO is a file, or the name of one in config/scenarios. The run is recorded in a new
    folder: events.jsonl, timeline.png, paths.png, summary.json, the logs of all processes, and
    film.bin, from which `muster sim render` makes pictures and videos.

    The output tells who got which task, what broke, who took over, and the verdict.

    The exit status is 0 only if every task was done, every invariant held, every injected fault
    took effect and every killed robot rejoined. With --repeat, run N uses seed SEED + N, counted
    from 0.

    \b
    Examples:
      muster demo
      muster demo doors --simulator gazebo
      muster demo --site office.building.yaml --robots 4 --tasks 8
      muster demo --faults random-kill --repeat 20 --no-view
    """
    from muster.scenarios.play.performance import Performance, play_all

    performance = Performance(
        scenario=scenario,
        is_random_kill=faults == 'random-kill',
        seed=seed,
        rate=rate,
        has_window=gui,
        simulator=simulator,
        glides=glide,
        has_dashboard=dashboard,
        allows_network=allow_network,
        runs=runs,
        has_view=not no_view,
        as_json=as_json,
        tells_plot=not (log or no_view or as_json),
    )
    if not play_all(performance, repeat):
        raise SystemExit(ExitCode.FAILED)
