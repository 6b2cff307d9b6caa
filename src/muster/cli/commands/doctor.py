# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster doctor`: is this installation fit to run a team?"""

from __future__ import annotations

import subprocess
import sys

import click

from muster.cli.terminal.exits import ExitCode
from muster.cli.terminal.output import echo, json_option, print_json, print_rich


@click.command()
@click.option('--fix', is_flag=True, help='Mend what can be mended; asks before each step.')
@click.option('--yes', is_flag=True, help='With --fix: do not ask.')
@json_option
def doctor(fix: bool, yes: bool, as_json: bool) -> None:
    """Check this installation: interfaces, shared memory, discovery, disk, models, simulator.

    Each check that fails says what is wrong and how to mend it. The exit status is 1 if any does.
    With --fix, remedies that are commands are carried out, each if you agree to it, and everything
    is checked again.
    """
    from muster.cli.checkup.findings import findings_table
    from muster.cli.checkup.mending import mend
    from muster.cli.checkup.rounds import examine

    if fix and as_json and not yes:
        raise click.UsageError('--fix asks, and --json leaves no room for that; give --yes too')
    findings = examine(lambda name: None if as_json else echo(f'{name} ...', err=True))
    if as_json:
        print_json({'is_fit': all(one.is_well for one in findings), 'checks': findings})
    else:
        print_rich(findings_table(findings))
    if fix and mend(findings, lambda question: yes or click.confirm(question, err=True)):
        # What was just built cannot be loaded by a process that has loaded what was there before.
        raise SystemExit(subprocess.call([sys.argv[0], 'doctor']))
    if not all(one.is_well for one in findings):
        raise SystemExit(ExitCode.FAILED)
