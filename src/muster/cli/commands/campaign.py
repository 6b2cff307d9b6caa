# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster campaign`: what-if studies, on one machine or a cluster."""

from __future__ import annotations

import itertools
import math
import os
import sys
import tempfile
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.workers import scheduler_option
from muster.cli.terminal.output import echo, json_option, print_json
from muster.cli.terminal.run_progress import RunProgress
from muster.client.exits import ExitCode
from muster.runtime.files.path_option import UserPath
from muster.runtime.preparation import prepare_kernels

if TYPE_CHECKING:
    from muster.scenarios.campaigns.analysis import Answer
    from muster.scenarios.campaigns.campaign_file import Plan
    from muster.scenarios.campaigns.rows import Row
    from muster.scenarios.campaigns.running import Job

SHOWN = 10
"""Of failed runs, and of smallest teams."""


@click.command()
@click.argument('file')
@click.option(
    '--out',
    type=UserPath(file_okay=False, path_type=Path),
    help='Folder for the results and the report.  [default: runs/campaigns/NAME]',
)
@click.option(
    '--jobs',
    type=click.IntRange(1),
    default=None,
    help='Worker processes.  [default: one per core; 1 for PyBullet]',
)
@scheduler_option
@click.option(
    '--search/--grid',
    default=None,
    help='Search for the smallest team, or run every combination.  [default: as the file says]',
)
@click.option(
    '--retry',
    is_flag=True,
    help='Repeat the runs that crashed, hung, or in which a plug-in failed.',
)
@click.option('--report-only', is_flag=True, help='Report the results so far, and start no runs.')
@click.option(
    '--seed', type=click.IntRange(0), help='Make one run with this seed, and print its trace.'
)
@click.option(
    '--only',
    multiple=True,
    metavar='AXIS=VALUE',
    help='With --seed: the value of an axis for that run.',
)
@json_option
def campaign(
    file: str,
    out: Path | None,
    jobs: int | None,
    scheduler: str,
    search: bool | None,
    retry: bool,
    report_only: bool,
    seed: int | None,
    only: tuple[str, ...],
    as_json: bool,
) -> None:
    """Find how many robots and docks a site needs, and how the team copes with failures.

    FILE is a campaign file, or the name of one in config/campaigns. Every combination of its axes
    is run once per seed, unless a search chooses the runs. Results are stored as they come, so the
    same command resumes an interrupted campaign. The folder gets report.html, results.csv and
    results.sqlite.

    The exit status is 1 if a run crashed, hung, broke an invariant or could not be set up, or if
    a skill, a custom cost or a model was defective.

    \b
    Examples:
      muster campaign warehouse
      muster campaign study.yaml --search
      muster campaign study.yaml --scheduler tcp://127.0.0.1:8786
      muster campaign wifi --seed 3 --only loss=0.2
    """
    if only and seed is None:
        raise click.UsageError('--only chooses the run of --seed: give a seed too')
    from muster.runtime.files.share import find_config
    from muster.scenarios.campaigns.analysis import smallest_teams
    from muster.scenarios.campaigns.campaign_file import read_campaign
    from muster.scenarios.campaigns.comparison import comparisons
    from muster.scenarios.campaigns.report import MOST_ROWS, write_report
    from muster.scenarios.campaigns.rows import rows
    from muster.scenarios.campaigns.running import OK, Job
    from muster.scenarios.campaigns.staging import check_plan, idle_docks
    from muster.scenarios.campaigns.store import open_store, with_stored_release
    from muster.scenarios.campaigns.study import chosen, complete, runs_in_all
    from muster.scenarios.campaigns.wording import (
        caveats,
        fallback_notes,
        reasons,
        tally,
        verdict,
        warnings,
    )
    from muster.scenarios.play.rehearsal_fields import ignored_in
    from muster.simulation.workers.executors import open_workers

    path = find_config(file, 'campaigns')
    plan = read_campaign(path, search)
    if seed is not None:
        prepare_kernels()
        sys.exit(_one_run(Job(plan, chosen(plan, only), seed), as_json))
    stage = check_plan(plan)
    is_virtual = plan.campaign.engine == 'virtual'
    folder = out or Path('runs', 'campaigns', path.stem)
    notes = idle_docks(plan, stage)
    for note in notes:
        echo(f'This campaign cannot compare {note}', err=True)
    if report_only:
        plan = with_stored_release(folder, plan)
    is_search = plan.campaign.search
    with open_store(folder, plan, to_read=report_only) as store:
        if retry and not report_only:
            store.forget_unfinished()
        before = sum(store.counts().values())
        if (to_make := runs_in_all(plan, store) - before) and not report_only:
            if not scheduler:
                prepare_kernels()
            what = 'Searching' if is_search else f'{to_make} of {plan.size} runs to make'
            echo(f'{what}, into {folder}', err=True)
            if (
                plan.campaign.goal
                and not is_search
                and len(plan.campaign.axes.get('robots', ())) > 4
            ):
                echo('--search finds the smallest team with fewer runs.', err=True)
            processes = jobs or (len(os.sched_getaffinity(0)) if is_virtual else 1)
            shown = RunProgress(to_make)
            try:
                with open_workers(processes, scheduler) as workers:
                    complete(
                        path, plan, store, workers, on_progress=lambda x: shown.at(*x, is_search)
                    )
            except KeyboardInterrupt:
                echo('\nThe results so far are kept: the same command resumes.', err=True)
                raise
            shown.close()
        outdated = store.code_notes()
        notes += outdated
        write_report(plan, store, folder, notes + (ignored_in(stage) if is_virtual else []))
        counts = store.counts()
        problems = store.problems(sum(counts.values()) if as_json else SHOWN)
        compared = list(comparisons(plan, store))
        answers = list(
            itertools.islice(smallest_teams(plan, store), None if as_json else MOST_ROWS)
        )
        size, told = runs_in_all(plan, store), [*outdated, *caveats(plan, answers)]
        if not answers:
            told += itertools.islice(warnings(plan, rows(plan, store)), None if as_json else SHOWN)
        fallbacks, checks = store.fallbacks(), list(store.check_notes())
        told += fallback_notes(fallbacks)
        found = (row for row in rows(plan, store) if row.runs)
        findings = [_document(plan, one) for one in found] if as_json else []
    if as_json:
        fields = ('status', 'detail', 'command')
        print_json(
            {
                'runs': size,
                'resumed': before,
                'statuses': counts,
                'smallest_teams': [_answer(plan, one) for one in answers],
                'configurations': findings,
                'comparisons': [
                    x._asdict() | {'difference': asdict(x.difference)} for x in compared
                ],
                'warnings': told,
                'checks': checks,
                'fallbacks': [one._asdict() for one in fallbacks],
                'problems': [dict(zip(fields, one, strict=True)) for one in problems],
                'report': folder / 'report.html',
                'table': folder / 'results.csv',
            }
        )
    else:
        echo(tally(size, counts))
        if answers:
            lines = ['\n    '.join((verdict(x), *reasons(plan, x))) for x in answers[:SHOWN]]
            more = ['and more in the report'] if len(answers) > SHOWN else []
            echo('\n  '.join(('Smallest team:', *lines, *more)))
        for text in (*told, *checks):
            echo(text)
        for status, detail, command in problems:
            echo(f'{status}: {detail}\n  {command}', err=True)
        echo(f'The report is in {folder / "report.html"}')
    sys.exit(ExitCode.OK if counts.keys() <= {OK} else ExitCode.FAILED)


def _answer(plan: Plan, answer: Answer) -> dict[str, Any]:
    from muster.scenarios.campaigns.analysis import team_of
    from muster.scenarios.campaigns.wording import reasons

    # What keeps a smaller team from meeting the goal; if there is none, what limits this one.
    limited = answer.undecided or answer.rejected or answer.team
    return {
        'given': answer.given,
        'team': answer.team and team_of(answer.team),
        'undecided': answer.undecided and team_of(answer.undecided),
        'rejected': answer.rejected and team_of(answer.rejected),
        'bottleneck': limited and limited.bottleneck and limited.bottleneck._asdict(),
        'reasons': list(reasons(plan, answer)),
    }


def _document(plan: Plan, row: Row) -> dict[str, Any]:
    from muster.scenarios.campaigns.wording import finding

    return {
        'configuration': row.configuration,
        'runs': row.runs,
        'verdict': row.verdict.value,
        'overloaded': row.judgement.is_overloaded,
        'load': row.judgement.load,
        'needed_duration_s': math.ceil(row.judgement.needed_s) or None,
        'bottleneck': row.bottleneck and row.bottleneck._asdict(),
        'finding': finding(plan, row),
        'fallbacks': [one._asdict() for one in row.fallbacks],
        'metrics': {
            name: asdict(one) | ({'high': None} if one.high == math.inf else {})
            for name, one in row.estimates.items()
        },
    }


def _one_run(job: Job, as_json: bool) -> ExitCode:
    import msgspec

    from muster.scenarios.campaigns.running import OK, play

    folder = Path(tempfile.mkdtemp(prefix='muster_campaign_'))
    echo(f'The files of this run are in {folder}', err=True)
    outcome, trace = play(job, folder)
    if as_json:
        told = {name: getattr(outcome, name) for name in ('status', 'detail', 'metrics')}
        print_json(told | {'fallbacks': msgspec.to_builtins(outcome.fallbacks)})
    else:
        figures = (f'{name}: {value:.6g}' for name, value in outcome.metrics.items())
        fallbacks = (f'Fallback: {one}' for one in outcome.fallbacks if not one.is_defect)
        echo(
            '\n'.join((*trace, *figures, *fallbacks, f'{outcome.status} {outcome.detail}'.strip()))
        )
    return ExitCode.OK if outcome.status == OK else ExitCode.FAILED
