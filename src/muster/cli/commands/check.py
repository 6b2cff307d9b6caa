# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster check`: find what cannot work in files, without starting anything."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.import_options import import_options
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.exits import ExitCode
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    pass


@click.command()
@click.argument('files', nargs=-1, required=True, type=UserPath(path_type=Path))
@click.option('--strict', is_flag=True, help='Treat warnings as errors.')
@import_options
@json_option
def check(files: tuple[Path, ...], strict: bool, as_json: bool, **options: Any) -> None:
    """Find what cannot work in team, world, scenario, mission, gait and ladder files.

    Each of FILES is checked with the files that it names, and may also be any file that `muster
    import` reads. Nothing is started. The checks find lanes through walls, openings narrower than
    a robot, places that cannot be reached or left, stacked places without levels, robots that
    start in a wall or off the roadmap, and tasks that no robot can do. A mission or an order list
    is compared with the team file among FILES. Each rung of a ladder that takes pictures or has a
    sample is tried on this computer, which runs the Python files that the ladder names. For a
    camera that finds people, it draws the floor in view, and states the speed that this allows.

    The exit status is 0 if there are at most warnings, and 2 if there is an error.

    \b
    Examples:
      muster check scenario.yaml
      muster check team.yaml mission.yaml orders.csv
      muster check config/worlds/*.yaml --strict --json
    """
    from muster.scenarios.runs.work_checks import check_files
    from muster.sites.world_checks import Severity

    reports = check_files(files, **options)
    errors, warnings = (sum(one.count(severity) for one in reports) for severity in Severity)
    is_ok = not errors and not (strict and warnings)
    if as_json:
        print_json({'ok': is_ok, 'errors': errors, 'warnings': warnings, 'files': reports})
    else:
        shown: set[tuple[Path, str]] = set()  # several of FILES may name the same team file
        for report in reports:
            for finding in report.findings:
                if (Path(finding.file).resolve(), finding.message) not in shown:
                    name = click.format_filename(finding.file)
                    echo(f'{name}: {finding.severity.value}: {finding.message}')
            shown.update((Path(one.file).resolve(), one.message) for one in report.findings)
            for note in (*report.notes, *report.survives):
                click.echo(f'{click.format_filename(report.file)}: note: {note}', err=True)
            for view in report.views:
                head = f'{click.format_filename(report.file)}: note: {view.summary}'
                click.echo('\n  '.join((head, *view.drawing)), err=True)
            counts = (
                f'{count} {severity.value}{"s" * (count != 1)}'
                for severity in Severity
                if (count := report.count(severity))
            )
            echo(f'{click.format_filename(report.file)}: {", ".join(counts) or "ok"}')
    sys.exit(ExitCode.OK if is_ok else ExitCode.USAGE)
