# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One demo from beginning to end, and several in a row: start the team, play, stop it, judge,
draw, report."""

from __future__ import annotations

import random
import sys
from dataclasses import dataclass, replace
from pathlib import Path

import msgspec
from rich.table import Table
from rich.text import Text

from muster.client.exits import FailedError
from muster.core.types import HAND_OVER
from muster.dashboard.console import PlainConsole
from muster.dashboard.output import echo, print_json, print_rich
from muster.dashboard.server.address import shown_address
from muster.dashboard.server.port import free_port
from muster.dashboard.views import Board, View, view_of
from muster.invariants.record import RUN_ENDED, RUN_READY, RUN_STARTED
from muster.runtime.files.robots.battery_traits import (
    TRAITS,
)
from muster.runtime.files.scenario_file import Scenario, Stage, read_scenario
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import SimulatorOptions
from muster.runtime.processes.stop_signals import StopSignals
from muster.runtime.simulators import PYBULLET
from muster.scenarios.play.cameras import CameraRecorder
from muster.scenarios.play.director import Director, random_kill
from muster.scenarios.play.ground_truth import (
    note_deliveries,
    note_encounters,
    note_ground_truth,
    note_offline_motion,
)
from muster.scenarios.play.judgement import judge_folder, plain
from muster.scenarios.play.player import Player
from muster.scenarios.play.plot import PlotView
from muster.scenarios.play.report import report, titled_table, verdict_in_words
from muster.scenarios.play.summary import RunFacts, RunSummary, progress_bounds
from muster.scenarios.runs.preflight import check_simulator, check_stage
from muster.scenarios.runs.team_run import NEVER_RESTARTED, RunPlan, TeamRun, new_folder


@dataclass(frozen=True)
class Performance:
    """What `muster demo` was asked for."""

    scenario: str
    is_random_kill: bool
    seed: int
    rate: float
    has_window: bool
    has_dashboard: bool
    runs: Path
    has_view: bool
    as_json: bool
    allows_network: bool = False
    simulator: str = PYBULLET
    glides: bool = False
    tells_plot: bool = False
    """The plot and a verdict in words, in place of every event and the whole report."""


def play_all(performance: Performance, repeat: int) -> bool:
    """Play `repeat` times with seeds that follow each other; whether all passed."""
    stage = read_scenario(find_config(performance.scenario, 'scenarios'))
    check_stage(stage)
    check_simulator(
        performance.simulator, () if performance.is_random_kill else stage.scenario.faults
    )
    given = {name for x in stage.for_processes().bodies.values() for name in x.model_fields_set}
    if unused := ', '.join(sorted(given - TRAITS)):
        warning = f'`bodies` has no effect with physics on {unused}; use muster rehearse'
        echo(f'muster: warning: {warning}', err=True)
    summaries: list[tuple[Path, RunSummary]] = []
    for number in range(repeat):
        one = replace(performance, seed=performance.seed + number)
        if repeat > 1:
            echo(f'run {number + 1} of {repeat}, seed {one.seed}', err=True)
        folder, summary = _play_once(one, stage)
        summaries.append((folder, summary))
        if not performance.as_json:
            parts = verdict_in_words(summary) if performance.tells_plot else report(summary)
            print_rich(*parts, Text(f'Recorded in {folder}'))
    if performance.as_json:
        results = [{'folder': str(folder), **plain(summary)} for folder, summary in summaries]
        print_json(results if repeat > 1 else results[0])
    elif repeat > 1:
        print_rich(_series(summaries))
    return all(summary.passed for _, summary in summaries)


def _play_once(performance: Performance, stage: Stage) -> tuple[Path, RunSummary]:
    rng = random.Random(performance.seed)
    scenario = stage.scenario
    if performance.is_random_kill:
        scenario = random_kill(scenario, stage.team.member_names, rng)
    folder = new_folder(performance.runs)
    _announce(performance, scenario, folder)
    with StopSignals() as stop:
        plan = RunPlan(
            stage.team,
            stage.team_file,
            folder,
            SimulatorOptions(
                performance.seed,
                performance.has_window,
                performance.rate,
                film=folder / 'film.bin',
                simulator=performance.simulator,
                glides=performance.glides,
            ).playing(scenario),
            NEVER_RESTARTED,
            free_port() if performance.has_dashboard else None,
            performance.allows_network,
        )
        with TeamRun(plan, stop) as run:
            facts = _facts(performance, stage, scenario)
            run.recorder.note(RUN_STARTED, data=msgspec.to_builtins(facts))
            board = Board(
                scenario.title,
                run.observer,
                expected_tasks=facts.expected_tasks,
                footer=_footer(run, plan),
            )
            with _view(performance, board) as view:
                run.recorder.listen(view.hear)
                director = Director(scenario, folder.name, rng)
                _play(run, board, view, director)
        stop.check()
    return folder, judge_folder(folder)


def _view(performance: Performance, board: Board) -> View:
    if performance.tells_plot:
        return PlotView(board, PlainConsole(sys.stdout))
    return view_of(board, is_wanted=performance.has_view, to_stderr=performance.as_json)


def _footer(run: TeamRun, plan: RunPlan) -> str:
    domain = f'ROS_DOMAIN_ID={run.live.domain_id}'
    return '   '.join([str(plan.folder), domain, 'Ctrl-C stops everything'])


def _play(run: TeamRun, board: Board, view: View, director: Director) -> None:
    """From the start of the processes to the last word of the ledger."""

    def show() -> None:
        board.now = run.now
        view.refresh()

    player, cameras = Player(run, director), CameraRecorder(run)
    try:
        run.wait_until_ready(show)
        if (port := run.plan.dashboard_port) is not None:
            board.footer = f'{shown_address(port, sys.stdout)}   {board.footer}'
        team = run.observer.team
        board.started_at = run.now
        run.recorder.note(RUN_READY, subject=team.leader if team else '')
        in_time = player.play(show)
        ending = '' if in_time else player.what_is_open()
    except FailedError as error:
        ending = str(error)
    run.recorder.note_ledger(run.observer.tasks, run.capable)
    note_ground_truth(run.recorder, run.plan.team, run.plan.simulator.film)
    simulator, world = run.plan.simulator, read_team(run.plan.team_file)[1]
    note_offline_motion(run.recorder, run.plan.team, world, simulator.film, simulator.rate)
    note_encounters(run.recorder, run.plan.team, run.plan.team_file, world, simulator.film)
    note_deliveries(run, world, director.scenario, player.loads.log)
    cameras.judge()
    run.recorder.note(RUN_ENDED, detail=ending)


def _announce(performance: Performance, scenario: Scenario, folder: Path) -> None:
    if not performance.has_view and not performance.as_json:
        echo(f'{scenario.title}: playing, recorded in {folder} ...', err=True)
    if performance.is_random_kill:
        fault = scenario.faults[0]
        echo(
            f'seed {performance.seed}: {fault.target} is killed after {fault.at:.1f} s and '
            f'returns {fault.restart_after_s:.1f} s later',
            err=True,
        )


def _facts(performance: Performance, stage: Stage, scenario: Scenario) -> RunFacts:
    hand_overs = sum(one.kind == HAND_OVER not in stage.team.skills for one in scenario.tasks)
    reaward_s, award_s = progress_bounds(stage.team.coordination, stage.team.stopping_s)
    return RunFacts(
        title=scenario.title,
        team=stage.team.team,
        world=stage.team.world,
        team_file=str(stage.team_file),
        seed=performance.seed,
        rate=performance.rate,
        robots=stage.team.member_names,
        expected_tasks=len(scenario.tasks) + 2 * hand_overs,  # A hand-over becomes three.
        schedule_capacity=stage.team.coordination.schedule_capacity,
        reaward_s=reaward_s,
        award_s=award_s,
        has_stock_drivers=all(one.stock_drivers for one in stage.team.robots),
    )


def _series(summaries: list[tuple[Path, RunSummary]]) -> Table:
    headings = 'run', 'seed', 'verdict', 'tasks done', 'lasted', 'killed', 'failover'
    table = titled_table('Runs', *headings)
    for folder, summary in summaries:
        done = sum(task.state == 'DONE' and not task.is_own for task in summary.tasks)
        kills = [
            f'{fault.robot} at {fault.at_s:.1f} s{" (leader)" if fault.was_leader else ""}'
            for fault in summary.faults
            if fault.failure == 'process_kill'
        ]
        failovers = [f'{one.took_s:.2f} s' for one in summary.failovers if one.took_s is not None]
        table.add_row(
            folder.name,
            str(summary.facts.seed),
            Text('passed', style='green') if summary.passed else Text('FAILED', style='bold red'),
            f'{done} of {summary.facts.expected_tasks}',
            f'{summary.lasted_s:.0f} s',
            ', '.join(kills),
            ', '.join(failovers),
        )
    passed = sum(summary.passed for _, summary in summaries)
    table.caption = f'{passed} of {len(summaries)} passed'
    return table
