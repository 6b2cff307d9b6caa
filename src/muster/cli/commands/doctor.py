# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster doctor`: is this installation, or a live robot, fit to run in a team?"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import ExitCode
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.client.ros.ros_session import RosSession
    from muster.core.membership.link_survey import RosPlatform
    from muster.doctor.findings import Finding
    from muster.runtime.files.team_file import Team


@click.command()
@click.option('--fix', is_flag=True, help='Apply the available fixes, asking before each one.')
@click.option('--yes', is_flag=True, help='With --fix: do not ask.')
@click.option('--robot', metavar='NAME', help="Check this live robot's drivers instead.")
@click.option(
    '--stop-test',
    is_flag=True,
    help='With --robot: WALK THE BODY in each direction, then end the commands, and measure when '
    'it stands. It needs 2 m of free floor ahead and 1 m all round, and its muster_robot must not '
    'run.',
)
@click.option(
    '--person-at',
    type=float,
    metavar='METRES',
    help='With --robot: instead, verify its camera ladder against one person who stands straight '
    "ahead, this far from the robot's centre. Its inference node must run.",
)
@click.option(
    '--network',
    is_flag=True,
    help='Instead, measure loss and delay between the members of a running team, recommend a '
    'timing, and compare their ROS distributions.',
)
@click.option(
    '--broker',
    is_flag=True,
    help="Instead, connect to the team's MQTT broker and listen to its vehicles. Nothing is sent "
    'to them without --try.',
)
@click.option(
    '--try',
    'vehicle',
    metavar='VEHICLE',
    help='With --broker: give this idle vehicle an order, pause it and cancel the order, to name '
    'its dialect. It drives up to 20 cm ahead. Stop the team first.',
)
@click.option(
    '--print-profile',
    type=click.Choice(['fastdds', 'cyclone']),
    help="Instead, print the DDS profile that gives other nodes on this computer the team file's "
    'addresses.',
)
@click.option(
    '--team',
    metavar='FILE',
    help='The team file, for its addresses, timing, broker and lease_grace_s. The default is '
    'MUSTER_TEAM.',
)
@click.option('--map-frame', default='map', help='With --robot: its parameter map_frame.')
@click.option(
    '--parameters',
    type=UserPath(exists=True, dir_okay=False, path_type=Path),
    metavar='FILE',
    help='With --robot: its ROS parameter file, for scan_mount and points_mount.',
)
@click.option('--global-tf', is_flag=True, help='With --robot: its tf is remapped to /tf.')
@click.option(
    '--listen',
    type=float,
    metavar='SECONDS',
    help='How long to measure. The default is 4 with --robot, 10 with --network, and at most 35 '
    'with --broker.',
)
@timeout_option('How long to look for drivers or members.')
@json_option
def doctor(
    fix: bool,
    yes: bool,
    as_json: bool,
    robot: str | None = None,
    network: bool = False,
    print_profile: str | None = None,
    broker: bool = False,
    vehicle: str | None = None,
    **options: Any,
) -> None:
    """Check this installation: interfaces, shared memory, discovery, disk, models, simulator.

    Each failed check says what is wrong and how to fix it. The exit status is 1 if any check
    fails. With --fix, the command offers to run each remedy that it can, and then checks again.

    With --robot, it checks the topics, types, QoS, frames and rates of that robot's drivers. It
    finds the floor in each range sensor, and draws what that sees. The robot does not move unless
    you pass --stop-test.

    \b
    Examples:
      muster doctor --robot g1_1
      muster doctor --robot g1_1 --stop-test
      muster doctor --robot g1_1 --person-at 1.5
      muster doctor --network --team my_team.yaml
      muster doctor --broker --team my_team.yaml
      muster doctor --print-profile cyclone --team my_team.yaml > cyclone.xml
    """
    from muster.doctor.findings import findings_table
    from muster.doctor.mending import mend
    from muster.doctor.rounds import examine

    if fix and as_json and not yes:
        raise click.UsageError('--fix asks, and --json leaves no room for that; give --yes too')
    _check_options(
        options, fix=fix, robot=robot, network=network, broker=broker, print_profile=print_profile
    )
    if vehicle is not None and not broker:
        raise click.UsageError('--try needs --broker')
    if print_profile:
        click.echo(_profile(print_profile, options['team']), nl=False)
        return
    if network:
        findings = _examine_network(options['team'], options['listen'], options['timeout'])
    elif broker:
        findings = _examine_broker(options['team'], options['listen'], options['timeout'], vehicle)
    elif robot is not None:
        findings = _examine_robot(robot, **options)
    else:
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


def _check_options(options: dict[str, Any], **modes: object) -> None:
    """Refuse two modes at once, and options that the chosen mode would ignore."""
    chosen = [mode for mode, value in modes.items() if value not in (None, False)]
    if len(chosen) > 1:
        first, second = (f'--{mode.replace("_", "-")}' for mode in chosen[:2])
        raise click.UsageError(f'{first} and {second} do different jobs: leave out {second}')
    usable = {
        'robot': options,
        'network': ('team', 'listen', 'timeout'),
        'broker': ('team', 'listen', 'timeout'),
        'print_profile': ('team',),
    }
    source = click.get_current_context().get_parameter_source
    for name in options:
        is_given = source(name) not in (None, click.core.ParameterSource.DEFAULT)
        if is_given and not any(name in usable.get(mode, ()) for mode in chosen):
            also = ' or --network' if name in usable['network'] else ''
            raise click.UsageError(f'--{name.replace("_", "-")} needs --robot NAME{also}')
    if (listen := options.get('listen')) is not None and not 1.0 <= listen <= 600.0:
        raise click.UsageError(f'--listen takes 1 to 600 seconds, not {listen:g}')


def _read_team(name: str | None) -> Team | None:
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import read_team

    name = name or os.environ.get('MUSTER_TEAM')
    return read_team(find_config(name, 'teams'))[0] if name else None


def _session(team: str | None) -> RosSession:
    """Drivers and real robots run in the default domain unless one is set."""
    from muster.client.ros.live_runs import LiveRuns, run_folder, team_environment
    from muster.client.ros.ros_session import RosSession

    environment = team_environment() if LiveRuns(run_folder(os.environ)).all() else {}
    return RosSession('muster_doctor', {**({'MUSTER_TEAM': team} if team else {}), **environment})


def _profile(middleware: str, team: str | None) -> str:
    from muster.runtime.processes.addresses import addresses_of
    from muster.runtime.processes.dds_xml import cyclone_profile, fast_dds_profile

    described = _read_team(team)
    if described is None:
        raise click.UsageError('--print-profile needs --team FILE')
    addresses = addresses_of(described)
    if described.names_network and not addresses.own:
        raise click.UsageError(
            'no interface of this computer leads to the team: connect it, and try again'
        )
    return (cyclone_profile if middleware == 'cyclone' else fast_dds_profile)(addresses)


def _examine_network(team: str | None, listen: float | None, timeout: float) -> list[Finding]:
    from muster.doctor.links import check_mixture, judge, survey
    from muster.doctor.platforms import check_shell
    from muster.ros.coordinator.surveyor import own_platform

    described = _read_team(team)
    members = described.member_names if described is not None else ()
    with _session(team) as session:
        echo('measuring the links between the members ...', err=True)
        platforms: dict[str, RosPlatform] = {}
        results = survey(session, members, timeout, listen or 10.0, platforms.__setitem__)
        mixture, shell = check_mixture(session, platforms), check_shell()
    links = judge(results, members, described.coordination if described is not None else None)
    # A team on one ROS needs no remark, and a profile is no fault if all members were heard.
    is_mixed = len({*platforms.values(), own_platform()}) > 1 or not mixture.is_well
    is_hidden = not (shell.is_well or all(one.is_well for one in links))
    return [*([shell] if is_hidden else []), *([mixture] if is_mixed else []), *links]


def _examine_broker(
    team: str | None, listen: float | None, timeout: float, vehicle: str | None
) -> list[Finding]:
    from muster.doctor.broker import LISTEN_S, examine_broker, try_vehicle
    from muster.runtime.files.share import find_config

    if not (name := team or os.environ.get('MUSTER_TEAM')):
        raise click.UsageError('--broker needs --team FILE')
    if vehicle is not None:
        echo(f'trying {vehicle} ...', err=True)
        return try_vehicle(find_config(name, 'teams'), vehicle, timeout)
    echo('listening to the vehicles ...', err=True)
    return examine_broker(find_config(name, 'teams'), timeout, listen or LISTEN_S)


def _examine_robot(
    robot: str,
    *,
    stop_test: bool,
    team: str | None,
    map_frame: str,
    global_tf: bool,
    listen: float | None,
    timeout: float,
    person_at: float | None = None,
    parameters: Path | None = None,
) -> list[Finding]:
    if not re.fullmatch(r'[A-Za-z][A-Za-z0-9_]*', robot):
        raise click.UsageError(f'--robot takes a name such as g1_1, not {robot!r}')
    if person_at is not None and not 0.5 <= person_at <= 10.0:
        raise click.UsageError(f'--person-at takes 0.5 to 10 metres, not {person_at:g}')
    if person_at is not None and stop_test:
        raise click.UsageError('--stop-test would walk towards the person: leave it out')
    from muster.doctor.robot_camera import examine_camera
    from muster.doctor.robot_sight import read_mounts
    from muster.doctor.robot_stop import FREE_FLOOR, SPEED, check_motion
    from muster.doctor.robot_topics import RobotTopics
    from muster.runtime.files.team_file import Coordination

    described = _read_team(team)
    if described is not None and described.is_witness(robot):
        raise click.UsageError(f'{robot} is a witness, and has no drivers: leave out --robot')
    coordination = described.coordination if described is not None else Coordination()
    entry = next((x for x in described.robots if x.name == robot), None) if described else None
    mounts = read_mounts(parameters, robot) if parameters is not None else {}
    if stop_test:
        echo(f'stop test: {robot} needs {FREE_FLOOR}; Ctrl-C ends the test', err=True)
    with _session(team) as session:
        if person_at is not None:
            echo(f'listening to the camera ladders of {robot} ...', err=True)
            return examine_camera(session, robot, person_at, timeout, listen or 4.0)
        topics = RobotTopics(
            session, robot, map_frame, has_global_tf=global_tf, entry=entry, mounts=mounts
        )
        echo(f'listening to {topics.namespace} ...', err=True)
        findings = topics.examine(timeout, listen or 4.0)
        if stop_test:
            echo(
                f'stop test: {robot} may now walk in each direction at {SPEED:g} m/s ...', err=True
            )
            findings += check_motion(topics, findings, coordination.lease_grace_s)
    return findings
