# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster doctor`: is this installation, or a live robot, fit to run in a team?"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import ExitCode

if TYPE_CHECKING:
    from muster.doctor.findings import Finding


@click.command()
@click.option('--fix', is_flag=True, help='Apply the available fixes, asking before each one.')
@click.option('--yes', is_flag=True, help='With --fix: do not ask.')
@click.option('--robot', metavar='NAME', help="Check this live robot's drivers instead.")
@click.option(
    '--stop-test',
    is_flag=True,
    help='With --robot: WALK THE BODY forward, end the commands, and measure when it stands. '
    'It needs 2 m of free floor, and its muster_robot must not run.',
)
@click.option('--team', metavar='FILE', help='With --robot: take lease_grace_s from this team.')
@click.option('--map-frame', default='map', help='With --robot: its parameter map_frame.')
@click.option('--global-tf', is_flag=True, help='With --robot: its tf is remapped to /tf.')
@click.option(
    '--listen',
    type=float,
    default=4.0,
    metavar='SECONDS',
    help='With --robot: how long to measure rates.',
)
@timeout_option('With --robot: how long to look for its drivers.')
@json_option
def doctor(fix: bool, yes: bool, as_json: bool, robot: str | None = None, **options: Any) -> None:
    """Check this installation: interfaces, shared memory, discovery, disk, models, simulator.

    Each failed check says what is wrong and how to fix it. The exit status is 1 if any check
    fails. With --fix, the command offers to run each remedy that it can, and then checks again.

    With --robot, it checks the topics, types, QoS, frames and rates of that robot's drivers. The
    robot does not move unless you pass --stop-test.

    \b
    Examples:
      muster doctor --robot g1_1
      muster doctor --robot g1_1 --stop-test
    """
    from muster.doctor.findings import findings_table
    from muster.doctor.mending import mend
    from muster.doctor.rounds import examine

    if fix and as_json and not yes:
        raise click.UsageError('--fix asks, and --json leaves no room for that; give --yes too')
    if robot is None:
        source = click.get_current_context().get_parameter_source
        if given := [one for one in options if source(one) != click.core.ParameterSource.DEFAULT]:
            raise click.UsageError(f'--{given[0].replace("_", "-")} needs --robot NAME')
        findings = examine(lambda name: None if as_json else echo(f'{name} ...', err=True))
    elif fix:
        raise click.UsageError('--fix repairs the installation, not a robot: leave out --robot')
    else:
        findings = _examine_robot(robot, **options)
    if as_json:
        print_json({'is_fit': all(one.is_well for one in findings), 'checks': findings})
    else:
        print_rich(findings_table(findings))
    if fix and mend(findings, lambda question: yes or click.confirm(question, err=True)):
        # What was just built cannot be loaded by a process that has loaded what was there before.
        raise SystemExit(subprocess.call([sys.argv[0], 'doctor']))
    if not all(one.is_well for one in findings):
        raise SystemExit(ExitCode.FAILED)


def _examine_robot(
    robot: str,
    *,
    stop_test: bool,
    team: str | None,
    map_frame: str,
    global_tf: bool,
    listen: float,
    timeout: float,
) -> list[Finding]:
    if not re.fullmatch(r'[A-Za-z][A-Za-z0-9_]*', robot):
        raise click.UsageError(f'--robot takes a name such as g1_1, not {robot!r}')
    if not 1.0 <= listen <= 600.0:
        raise click.UsageError(f'--listen takes 1 to 600 seconds, not {listen:g}')
    from muster.client.ros.live_runs import LiveRuns, run_folder, team_environment
    from muster.client.ros.ros_session import RosSession
    from muster.doctor.robot_stop import SPEED, check_stop
    from muster.doctor.robot_topics import RobotTopics
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import Coordination, read_team

    described = read_team(find_config(team, 'teams'))[0] if team else None
    if described is not None and described.is_witness(robot):
        raise click.UsageError(f'{robot} is a witness, and has no drivers: leave out --robot')
    coordination = described.coordination if described is not None else Coordination()
    # Drivers run without a team, and then in the default domain unless one is set.
    environment = team_environment() if LiveRuns(run_folder(os.environ)).all() else {}
    with RosSession('muster_doctor', environment) as session:
        topics = RobotTopics(session, robot, map_frame, has_global_tf=global_tf)
        echo(f'listening to {topics.namespace} ...', err=True)
        findings = topics.examine(timeout, listen)
        if stop_test:
            echo(f'stop test: {robot} may now walk forward at {SPEED:g} m/s ...', err=True)
            findings.append(check_stop(topics, findings, coordination.lease_grace_s))
    return findings
