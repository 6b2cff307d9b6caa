# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster report`: what a team did, as a page."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option


@click.command()
@click.argument('run', type=click.Path(exists=True, path_type=Path))
@click.option(
    '--out',
    type=click.Path(dir_okay=False, path_type=Path),
    metavar='FILE',
    help='The page; report.html beside the recording if not given.',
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
    """Make a page of what a team did: who did what, where they walked, leaders, batteries, tasks.

    RUN is what `muster record` has made, or a folder in runs/. The page is one file
    that needs nothing else.

    A demo is judged again too, and its pictures are drawn anew. The exit status is then that of
    the demo: 0 only if it passed.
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
