# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster report`: what a team did, as a page."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option
from muster.runtime.files.path_option import UserPath


@click.command()
@click.argument('run', type=UserPath(exists=True, path_type=Path))
@click.option(
    '--out',
    type=UserPath(dir_okay=False, path_type=Path),
    metavar='FILE',
    help='The file to write; by default report.html beside the recording.',
)
@click.option(
    '--team',
    'team_file',
    default='',
    metavar='TEAM',
    help='Team file, or the name of one in config/teams, for the map of a recording that '
    'has none.',
)
@json_option
def report(run: Path, out: Path | None, team_file: str, as_json: bool) -> None:
    """Write an HTML report of a run: timeline, paths, leaders, batteries and tasks.

    RUN is a recording of `muster record`, or a folder in runs/. The report is one self-contained
    file.

    For a demo, the command also checks the invariants again and redraws the pictures. The exit
    status is then 0 only if the demo passed.
    """
    from muster.cli.runs.reporting import read_story, write_page
    from muster.cli.terminal.output import print_json, print_rich
    from muster.client.exits import ExitCode
    from muster.scenarios.play import report as rendering
    from muster.scenarios.play.judgement import judge_folder, plain

    target = out or (run if run.is_dir() else run.parent) / 'report.html'
    story = read_story(run, team_file)
    write_page(story, target)
    where = f'The report is in {target}'
    if not story.is_demo:
        if as_json:
            print_json({'page': target, **story.figures()})
        else:
            echo(where)
        return
    summary = judge_folder(run)
    if as_json:
        print_json(plain(summary))
    else:
        print_rich(*rendering.report(summary), where)
    if not summary.passed:
        raise SystemExit(ExitCode.FAILED)
