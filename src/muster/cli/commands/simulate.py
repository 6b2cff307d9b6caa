# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster simulate`: search the deterministic simulations for a broken promise."""

from __future__ import annotations

import itertools
import json
import os
import random
import shlex
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

import click

from muster.cli.arguments.quantities import Duration
from muster.cli.arguments.seeds import Seeds
from muster.cli.arguments.workers import scheduler_option
from muster.cli.terminal.output import echo, json_option
from muster.cli.terminal.run_progress import RunProgress
from muster.cli.terminal.simulation_report import (
    failure_text,
    group_summary,
    headline,
    missed_text,
    team_summary,
)
from muster.client.exits import ExitCode
from muster.runtime.files.path_option import UserPath
from muster.runtime.preparation import prepare_kernels
from muster.runtime.processes.stop_signals import StopSignals

if TYPE_CHECKING:
    from muster.selftest.consensus.campaign import GroupCampaignResult
    from muster.selftest.consensus.run import GroupResult
    from muster.selftest.shifts.cases import Case
    from muster.selftest.shifts.shift import Shift
    from muster.simulation.result import CampaignResult, RunResult

DEFAULT_SEEDS = range(200)
TEAM_ROBOTS, TEAM_SECONDS = 5, 60.0
SQUADS, SQUAD_ROBOTS = 3, 3
GROUP_SECONDS = 20.0
SECONDS = {'consensus': GROUP_SECONDS, 'vehicles': 120.0, 'shifts': 15.0}
ON_SITES = ('floors', 'vehicles', 'shifts')
RANDOM_SEEDS = 10**9


@dataclass(frozen=True)
class _Runs:
    """The options that decide what a seed stands for."""

    group: str
    robots: int | None
    squads: int
    seconds: float
    has_neighbours: bool
    has_rules: bool = False

    def case(self, seed: int) -> Case:
        from muster.selftest.shifts.cases import draw_case, draw_mixed_case

        if self.group == 'vehicles':
            return draw_mixed_case(seed, self.robots, self.seconds)
        return draw_case(seed, self.robots, self.seconds, self.has_neighbours, self.has_rules)

    def shift(self, seed: int) -> Shift:
        from muster.selftest.shifts.cases import shift_of
        from muster.selftest.shifts.generator import draw_shift

        if self.group == 'shifts':
            return draw_shift(seed, self.robots, self.seconds)
        return shift_of(self.case(seed))


@click.command()
@click.option(
    '--group',
    type=click.Choice(['team', 'squads', 'consensus', *ON_SITES]),
    default='team',
    show_default=True,
    help='What to simulate: a team of one squad, a team of several squads, a bare Raft '
    'group with its clients, a team that walks a generated site, one that shares such a '
    'site with VDA 5050 vehicles, or an unattended shift with a random subset of all features.',
)
@click.option(
    '--seeds',
    type=Seeds(),
    default=None,
    help='Which runs to make.  [default: 0:200; with --forever from a random one on]',
)
@click.option(
    '--forever',
    is_flag=True,
    help='Continue from the first seed until Ctrl-C, or until a run fails.',
)
@click.option(
    '--robots',
    type=click.IntRange(1, 50),
    default=None,
    help='Size of the team or group.  [default: 5; for squads 3 each; for consensus 1, 3, 5 and 7 '
    'in turn; for floors 2 to 16; for vehicles 2 to 6; for shifts 2 to 4]',
)
@click.option(
    '--squads',
    type=click.IntRange(2, 20),
    default=None,
    help='How many squads, for --group squads.  [default: 3]',
)
@click.option(
    '--seconds',
    type=Duration(10.0),
    default=None,
    help='Virtual duration of a run. A team gets faults during the first 60 %. A Raft group '
    'gets them throughout, and then has extra time to converge.',
)
@click.option(
    '--jobs',
    type=click.IntRange(1),
    default=None,
    help='Worker processes.  [default: one per core]',
)
@click.option(
    '--neighbours',
    is_flag=True,
    help='For --group floors: robots sense each other, instead of having only odometry.',
)
@click.option(
    '--rules',
    is_flag=True,
    help='For --group floors: the site also has keep-out areas, slow areas and restrictions.',
)
@click.option(
    '--save',
    type=UserPath(dir_okay=False, path_type=Path),
    help='For --group shifts: write a failure to this new file, shrunk and with its situations.',
)
@click.option(
    '--replay',
    type=UserPath(dir_okay=False, path_type=Path),
    help='For --group shifts: play a saved shift instead of seeds.',
)
@click.option(
    '--scenario',
    type=UserPath(file_okay=False, path_type=Path),
    help='For floors, vehicles and shifts: write one seed, or the shift of --replay, into this '
    'new folder as a scenario for `muster rehearse`.',
)
@scheduler_option
@click.option('--trace', is_flag=True, help='Print everything that happened; for a single seed.')
@json_option
def simulate(
    group: str,
    seeds: range | None,
    forever: bool,
    robots: int | None,
    squads: int | None,
    seconds: float | None,
    jobs: int | None,
    trace: bool,
    as_json: bool,
    scheduler: str = '',
    neighbours: bool = False,
    rules: bool = False,
    save: Path | None = None,
    replay: Path | None = None,
    scenario: Path | None = None,
) -> None:
    """Test coordinators or Raft groups under random faults, in virtual time.

    In a team, robots crash in the middle of writes, fall and stall. The network loses, duplicates,
    delays and reorders messages, and partitions. Disks and clocks run slow. The invariants are
    checked after every event. In some runs, robots share tools and one-lane aisles. With several
    squads, whole squads are lost too.

    A Raft group gets further faults: membership and leadership change, disks hang, fail and lose
    data, partitions are one-way or partial, and snapshots are sent in small chunks. After every
    step, the run checks Raft's five safety properties, and that no message is sent before its data
    is on disk. At the end, it checks that the group has converged and that the clients' history is
    linearizable.

    On floors, each seed generates a site with crossings, dead ends, one-way loops and lifts.
    Robots walk it with the real skills. A run also fails if a task is not done.

    With vehicles, one to three modelled vehicles drive on such a site too. Their broker dies,
    loses and delays messages, and is cut off from robots and vehicles. Vehicles break down and
    restart.

    In a shift, each seed draws a site, a team, a subset of all features, and requests of any kind.
    Some faults last until a modelled operator, who acts only on alerts, repairs them. A run also
    fails if trouble spreads, a stall is silent, or a cause or an alert is false. A sweep of 200
    seeds or more fails if it misses one of the declared situations, unless --robots is given.

    A seed that fails is printed with a minimal list of faults that violate the same invariant, and
    with its trace. The same seed always repeats the same run.
    """
    if (save or replay) and group != 'shifts':
        raise click.UsageError(f'--{"save" if save else "replay"} is for --group shifts')
    if save and (trace or replay):
        raise click.UsageError('--save stores what a search finds: leave out --trace and --replay')
    if save and (save.exists() or not os.access(save.parent, os.W_OK)):
        raise click.UsageError(
            f'--save cannot create {save}: name a new file in a writable folder'
        )
    if replay and (seeds or forever or robots or seconds):
        raise click.UsageError(
            'a saved shift is complete: leave out --seeds, --forever, --robots and --seconds'
        )
    if scenario and (group not in ON_SITES or not (replay or len(seeds or ()) == 1)):
        raise click.UsageError(
            f'--scenario needs one seed, and a --group of {", ".join(ON_SITES)}'
        )
    if replay and not scenario:
        sys.exit(_replay(replay, trace, as_json))
    if trace and (forever or len(seeds or DEFAULT_SEEDS) > 1):
        raise click.UsageError('--trace shows one run: give a single seed, e.g. --seeds 7')
    is_team = group != 'consensus'
    if squads and group != 'squads':
        raise click.UsageError('--squads is for --group squads')
    if (neighbours or rules) and group != 'floors':
        raise click.UsageError(f'--{"rules" if rules else "neighbours"} is for --group floors')
    squads = (squads or SQUADS) if group == 'squads' else 1
    if group in ('team', 'squads'):
        robots = robots or (TEAM_ROBOTS if squads == 1 else SQUAD_ROBOTS * squads)
        if robots < squads:
            raise click.UsageError(f'{robots} robots do not make {squads} squads')
    seconds = seconds or SECONDS.get(group, TEAM_SECONDS)
    runs = _Runs(group, robots, squads, seconds, neighbours, rules)
    if scenario:
        from muster.selftest.shifts.shift_file import read_shift

        _write(scenario, read_shift(replay) if replay else runs.shift((seeds or DEFAULT_SEEDS)[0]))
        return
    if is_team and (trace or not scheduler):
        prepare_kernels()
    if trace:
        assert seeds is not None
        sys.exit(_trace(runs, seeds[0]))
    began = time.monotonic()
    shown = RunProgress(None if forever else len(seeds or DEFAULT_SEEDS), shrinks=True)
    with StopSignals() if forever else nullcontext() as stop:
        wanted = seeds or DEFAULT_SEEDS if stop is None else _endless(seeds, stop)
        result = _search(runs, wanted, jobs, shown, scheduler)
    shown.close()
    took_s = time.monotonic() - began
    failure, missed = result.failure, _missed(result)
    if as_json:
        echo(json.dumps(_as_json(result, group, robots, seconds, took_s)))
    else:
        echo(headline(result.runs, seconds, took_s, failure is not None))
        echo(_summary(result))
        if failure is not None:
            echo(_failure(failure, runs), err=True)
        if missed:
            echo(missed_text(missed), err=True)
    if save and failure is not None:
        _save(save, failure, runs)
    sys.exit(ExitCode.FAILED if failure or missed else ExitCode.OK)


def _missed(result: CampaignResult | GroupCampaignResult) -> tuple[str, ...]:
    from muster.simulation.result import CampaignResult

    return result.missed if isinstance(result, CampaignResult) else ()


def _save(file: Path, failure: RunResult | GroupResult, runs: _Runs) -> None:
    from muster.selftest.shifts.generator import draw_shift
    from muster.selftest.shifts.shift_file import shift_text
    from muster.selftest.shifts.sweep import as_played
    from muster.simulation.result import RunResult

    assert isinstance(failure, RunResult)
    shift = as_played(draw_shift(failure.seed, runs.robots, runs.seconds), failure)
    file.write_text(shift_text(shift), encoding='utf-8')
    echo(f'repeat the shrunk run: muster simulate --group shifts --replay {file}', err=True)


def _write(folder: Path, shift: Shift) -> None:
    from muster.selftest.shifts.shift_file import write_scenario

    try:
        folder.mkdir(parents=True)
        file = write_scenario(shift, folder)
    except OSError as error:
        raise click.UsageError(
            f'--scenario {folder}: {error.strerror}; name a new folder'
        ) from None
    echo(f'muster rehearse {shlex.quote(str(file))} --seeds {shift.seed}')


def _replay(file: Path, trace: bool, as_json: bool) -> ExitCode:
    from muster.selftest.shifts.run import run_shift
    from muster.selftest.shifts.shift_file import read_shift
    from muster.simulation.result import sum_up

    shift, began = read_shift(file), time.monotonic()
    prepare_kernels()
    run = run_shift(shift)
    result, took_s = sum_up([run]), time.monotonic() - began
    if trace:
        echo('\n'.join(run.trace))
    elif as_json:
        echo(json.dumps(_as_json(result, 'shifts', run.robots, run.seconds, took_s)))
    else:
        echo(f'{file}: {run.violation or "all invariants held"}\n{team_summary(result)}')
    return ExitCode.FAILED if run.violation else ExitCode.OK


def _endless(seeds: range | None, stop: StopSignals) -> Iterator[int]:
    """Seeds until a signal comes; what is under way then is still waited for."""
    first = seeds.start if seeds else random.SystemRandom().randrange(RANDOM_SEEDS)
    return itertools.takewhile(lambda seed: not stop.is_set, itertools.count(first))


def _trace(runs: _Runs, seed: int) -> ExitCode:
    from muster.selftest.consensus.run import GroupRun
    from muster.selftest.shifts.run import run_shift
    from muster.selftest.teams.campaign import run_of

    run: RunResult | GroupResult
    if runs.group in ON_SITES:
        run = run_shift(runs.shift(seed))
    elif runs.group != 'consensus' and runs.robots is not None:
        run = run_of(seed, runs.robots, runs.seconds, squads=runs.squads).run()
    else:
        run = GroupRun(seed, runs.robots, runs.seconds).run()
    echo('\n'.join(run.trace))
    return ExitCode.FAILED if run.violation else ExitCode.OK


def _search(
    runs: _Runs, seeds: Iterable[int], jobs: int | None, shown: RunProgress, scheduler: str
) -> CampaignResult | GroupCampaignResult:
    from muster.selftest.consensus.campaign import run_group_campaign
    from muster.selftest.shifts.cases import run_cases
    from muster.selftest.shifts.sweep import run_shifts
    from muster.selftest.teams.campaign import run_campaign

    robots, seconds = runs.robots, runs.seconds
    jobs = jobs or len(os.sched_getaffinity(0))
    if runs.group == 'shifts':
        return run_shifts(seeds, robots, seconds, jobs, shown.after, scheduler)
    if runs.group in ON_SITES:
        return run_cases(runs.case, seeds, jobs, shown.after, scheduler)
    if runs.group != 'consensus' and robots is not None:
        return run_campaign(seeds, robots, seconds, jobs, shown.after, runs.squads, scheduler)
    return run_group_campaign(seeds, robots, seconds, jobs, shown.after, scheduler)


def _summary(result: CampaignResult | GroupCampaignResult) -> str:
    from muster.simulation.result import CampaignResult

    if isinstance(result, CampaignResult):
        return team_summary(result)
    return group_summary(result)


def _failure(failure: RunResult | GroupResult, runs: _Runs) -> str:
    from muster.simulation.result import RunResult

    if runs.group in ON_SITES:
        which = f'--group {runs.group}' + f' --robots {runs.robots}' * bool(runs.robots)
        which += ' --neighbours' * runs.has_neighbours + ' --rules' * runs.has_rules
    elif isinstance(failure, RunResult):
        which = f'--robots {failure.robots}'
        if failure.squads > 1:
            which = f'--group squads --squads {failure.squads} {which}'
    else:
        which = f'--group consensus --robots {failure.members}'
    repeat = f'muster simulate {which} --seeds {failure.seed} --seconds {runs.seconds:g} --trace'
    return failure_text(failure.seed, failure.violation, failure.faults, failure.trace, repeat)


def _as_json(
    result: CampaignResult | GroupCampaignResult,
    group: str,
    robots: int | None,
    seconds: float,
    took_s: float,
) -> dict[str, object]:
    import msgspec

    document: dict[str, object] = msgspec.to_builtins(result)
    return document | {
        'ok': result.failure is None and not _missed(result),
        'group': group,
        'robots': robots,
        'seconds': seconds,
        'took_s': round(took_s, 2),
    }
