# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster rehearse`: play a scenario in virtual time, as often as it takes to trust it."""

from __future__ import annotations

import json
import os
import shlex
import sys
import time
from collections import Counter
from functools import partial

import click

from muster.cli.arguments.seeds import Seeds
from muster.cli.arguments.site_options import site_options
from muster.cli.arguments.workers import scheduler_option
from muster.cli.terminal.output import echo, json_option
from muster.cli.terminal.run_progress import RunProgress
from muster.cli.terminal.simulation_report import failure_text, team_summary
from muster.client.exits import ExitCode
from muster.runtime.preparation import prepare_kernels
from muster.scenarios.runs.preflight import check_stage


@click.command()
@click.argument('scenario', default='warehouse')
@click.option(
    '--seeds', type=Seeds(), default='0:20', show_default=True, help='Which runs to make.'
)
@click.option(
    '--jobs', type=click.IntRange(1), default=None, help='Processes.  [default: one per core]'
)
@scheduler_option
@click.option('--trace', is_flag=True, help='Print everything that happened; for a single seed.')
@click.option(
    '--slow-heartbeats',
    is_flag=True,
    help='Run faster, with fewer heartbeats and longer steps. Only for scenarios without faults.',
)
@json_option
@site_options('scenario')
def rehearse(
    scenario: str,
    seeds: range,
    jobs: int | None,
    scheduler: str,
    trace: bool,
    as_json: bool,
    slow_heartbeats: bool = False,
) -> None:
    """Play a scenario in virtual time, once per seed, and check the invariants.

    SCENARIO is a file, or the name of one in config/scenarios: the same that `muster demo` plays.
    The coordinators and the installed skills are the real ones. Bodies follow velocity commands
    without physics. Fields of the files that have no effect here are listed before the run.
    A minute of the team's time takes a second or two.

    A run fails if an invariant is broken, a task is not done within the scenario's time limit, a
    skill is missing and not among the scenario's `stand_ins`, or a skill or a custom cost raises
    an exception or returns an invalid value.

    \b
    Examples:
      muster rehearse my_scenario.yaml --seeds 0:200
      muster rehearse partition --seeds 7 --trace
    """
    if trace and len(seeds) > 1:
        raise click.UsageError('--trace shows one run: give a single seed, e.g. --seeds 7')
    from muster.dashboard.fallbacks import STAND_IN
    from muster.runtime.files.scenario_file import read_scenario
    from muster.runtime.files.share import find_config
    from muster.scenarios.play.rehearsal import RehearsalResult, rehearse_stage
    from muster.scenarios.play.rehearsal_fields import ignored_in, sensors_of
    from muster.scenarios.play.slow_heartbeats import require_no_faults
    from muster.simulation.crew import results_of
    from muster.simulation.injector import FAULT_MARK
    from muster.simulation.result import sum_up

    file = find_config(scenario, 'scenarios')
    stage = read_scenario(file)
    check_stage(stage)
    play = partial(rehearse_stage, slow_heartbeats=slow_heartbeats)
    if stage.scenario.shift:
        from muster.selftest.shifts.run import rehearse_shift

        play = partial(rehearse_shift)
    ignored = ignored_in(stage)
    flag = ' --slow-heartbeats' if slow_heartbeats else ''
    if slow_heartbeats:
        require_no_faults(stage, '--slow-heartbeats')
        ignored = [*ignored, '--slow-heartbeats: robots report rarely, and take longer steps']
    if ignored and not as_json:
        echo('\n  '.join(('This rehearsal ignores or approximates:', *ignored)), err=True)
    if trace or not scheduler:
        prepare_kernels()
    if trace:
        run = play((stage, seeds[0]))
        echo('\n'.join(run.trace))
        sys.exit(ExitCode.FAILED if run.violation else ExitCode.OK)
    began = time.monotonic()
    shown = RunProgress(len(seeds))
    played = ((stage, seed) for seed in seeds)
    processes = min(jobs or len(os.sched_getaffinity(0)), len(seeds))
    missed: Counter[str] = Counter()
    requests: Counter[str] = Counter()
    fallbacks: Counter[str] = Counter()
    idle: Counter[str] = Counter()
    replaced: set[str] = set()

    def note(run: RehearsalResult) -> RehearsalResult:
        missed.update(run.missed_deadlines)
        idle.update(run.idle_schedules)
        requests.update(list(dict.fromkeys(map(str, run.requests))))
        fallbacks.update(one.cause for one in run.fallbacks)
        replaced.update(one.name for one in run.fallbacks if one.kind == STAND_IN)
        return run

    result = sum_up(map(note, results_of(play, played, processes, scheduler)), shown.after)
    sensed = (sensors_of(stage) or stage.scenario.sensors).describe()
    shown.close()
    took_s = time.monotonic() - began
    failure = result.failure
    if as_json:
        import msgspec

        told = {'ok': failure is None, 'scenario': scenario, 'took_s': round(took_s, 2)}
        told |= {'sensed': sensed, 'requests': requests, 'missed_deadlines': missed}
        told |= {'fallbacks': fallbacks, 'idle_schedules': idle}
        echo(json.dumps(msgspec.to_builtins(result) | told | {'ignored': ignored}))
    else:
        held = 'all checked invariants held'
        done = 'a schedule made NO task, every other task done' if idle else 'every task done'
        if skills := ', '.join(sorted(replaced & stage.team.skills.keys())):
            held += f'; NOT tried: the code of {skills}'
        verdict = f'{done}, {held}' if failure is None else 'one FAILED'
        runs = '1 run' if result.runs == 1 else f'{result.runs} runs'
        echo(f'{scenario}: {runs} in {took_s:.1f} s: {verdict}')
        echo(f'{team_summary(result)}\n  {sensed}')
        for line, count in requests.items():
            echo(f'  {line} ({count} of {runs})')
        for name, count in missed.items():
            echo(f'  {name} MISSED its hard deadline ({count} of {runs})')
        for name, count in idle.items():
            echo(f'  The schedule {name} was never due, so it was not tried ({count} of {runs})')
        for cause, count in fallbacks.items():
            echo(f'  Fallback in {count} of {runs}: {cause}')
        if failure is not None:
            repeat = (
                f'muster rehearse {shlex.quote(scenario)} --seeds {failure.seed}{flag} --trace'
            )
            faults = [line.strip() for line in failure.trace if FAULT_MARK in line]
            text = failure_text(
                failure.seed, failure.violation, faults, failure.trace, repeat, 'faults'
            )
            echo(text, err=True)
    sys.exit(ExitCode.OK if failure is None else ExitCode.FAILED)
