# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster up` does: a simulated team that waits for work until it is stopped."""

from __future__ import annotations

import random
import sys
from pathlib import Path

from muster.client.exits import FailedError
from muster.core.types import ConfigurationError
from muster.dashboard.output import echo, print_json
from muster.dashboard.server.address import plain_address, shown_address
from muster.dashboard.server.port import free_port
from muster.dashboard.views import Board, view_of
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.fork_server import ForkServer
from muster.runtime.processes.process_specs import RestartPolicy, SimulatorOptions
from muster.runtime.processes.stop_signals import StopSignals
from muster.runtime.simulators import PYBULLET
from muster.scenarios.play.director import Director
from muster.scenarios.play.player import Player
from muster.scenarios.runs.preflight import check_before_run, check_simulator, check_stage
from muster.scenarios.runs.team_run import RunPlan, TeamRun, new_folder
from muster.sites.checking import kind_of

ROTATE_BYTES = 50_000_000
"""Size of one file of the event log."""


def run_until_stopped(
    team_name: str,
    *,
    seed: int,
    rate: float,
    has_window: bool,
    has_dashboard: bool,
    is_quiet: bool,
    runs: Path,
    as_json: bool,
    work: Path | None = None,
    allows_network: bool = False,
    fork_server: ForkServer | None = None,
    simulator: str = PYBULLET,
    glides: bool = False,
) -> None:
    """Start a team and keep it running until a signal comes. It is asked for the tasks of the
    scenario `work`, without its faults. `team_name` may name that scenario, which names its team.

    Raises
    ------
    FailedError
        if the team does not get ready, or the simulator ends.
    """
    team_file = _find_team_or_scenario(team_name)
    options = SimulatorOptions(seed, has_window, rate, simulator=simulator, glides=glides)
    scenario = None
    if kind_of(team_file) == 'scenario':
        work = team_file
    if work is None:
        team, world = read_team(team_file)
        check_before_run(team, world)
    else:
        stage = read_scenario(work)
        check_stage(stage)
        team, team_file = stage.team, stage.team_file
        scenario = stage.for_processes().model_copy(update={'faults': ()})
        options = options.playing(scenario)
    check_simulator(simulator)
    folder = new_folder(runs)
    plan = RunPlan(
        team,
        team_file,
        folder,
        options,
        RestartPolicy(),
        free_port() if has_dashboard else None,
        allows_network,
        ROTATE_BYTES,
        fork_server,
    )
    director = Director(scenario, folder.name, random.Random(seed)) if scenario else None
    with StopSignals() as stop:
        try:
            _run(plan, stop, is_quiet, as_json, director)
        except KeyboardInterrupt:
            echo(f'team {team.team}: stopped', err=True)


def _run(
    plan: RunPlan, stop: StopSignals, is_quiet: bool, as_json: bool, director: Director | None
) -> None:
    team, folder = plan.team, plan.folder
    with TeamRun(plan, stop) as run:
        where = f'logs in {folder}, ROS_DOMAIN_ID={run.live.domain_id}'
        echo(f'team {team.team}: starting, {where}', err=True)
        board = Board(f'team {team.team}', run.observer, footer=f'{where}   Ctrl-C stops the team')
        with view_of(board, is_wanted=not is_quiet) as view:
            run.recorder.listen(view.hear)

            def show() -> None:
                board.now = run.now
                view.refresh()

            player = Player(run, director) if director is not None else None
            run.wait_until_ready(show)
            if player is not None:
                player.begin()
            board.started_at = run.now
            if plan.dashboard_port is not None:
                link = shown_address(plan.dashboard_port, sys.stderr)
                board.footer = f'{link}   {board.footer}'
                if is_quiet or not sys.stdout.isatty():
                    echo(f'team {team.team}: dashboard at {link}', err=True)
            if is_quiet:
                echo(f'team {team.team}: ready', err=True)
            if as_json:
                port = plan.dashboard_port
                print_json(
                    {
                        'team': team.team,
                        'domain_id': run.live.domain_id,
                        'folder': folder,
                        'dashboard': '' if port is None else plain_address(port),
                    }
                )
            given_up: set[str] = set()
            has_machines = director is not None and director.scenario.machines
            while not run.dead.keys() >= {robot.name for robot in team.robots}:
                if player is not None and (has_machines or not player.has_asked_all):
                    player.step()
                run.work()
                show()
                for name in run.dead.keys() - given_up:
                    given_up.add(name)
                    echo(run.dead[name], err=True)
        raise FailedError('every robot was given up:\n' + '\n'.join(run.dead.values()))


def _find_team_or_scenario(name: str) -> Path:
    """The file that a name stands for. A shipped team wins over the scenario of the same name."""
    try:
        return find_config(name, 'teams')
    except ConfigurationError as no_team:
        try:
            return find_config(name, 'scenarios')
        except ConfigurationError as no_scenario:
            raise ConfigurationError(f'{no_team}\n{no_scenario}') from None
