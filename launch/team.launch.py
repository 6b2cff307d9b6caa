# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start the robots of a team, or one of them: `ros2 launch muster team.launch.py robot:=g1_1`.

On real robots, start each on the robot itself, all with the same team file. What is
started is decided by `muster.runtime.processes.process_specs`, as it is for `muster up`.
"""

import os
import shlex
import sys
from collections.abc import Collection

from launch import LaunchContext, LaunchDescription
from launch.actions import DeclareLaunchArgument, ExecuteProcess, OpaqueFunction
from launch_ros.actions import Node
from launch_ros.substitutions import ExecutableInPackage

from muster.core.types import ConfigurationError
from muster.ros.base.launching import BOOLEAN, ending_with_launch, given_arguments, starting_again
from muster.ros.base.names import require_team_namespace
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.paths import user_path
from muster.runtime.processes.process_specs import (
    BODIES,
    DASHBOARD_PORT,
    ProcessSpec,
    body_spec,
    namespace_of,
    process_specs,
)
from muster.scenarios.runs import name_check

ARGUMENTS = (
    DeclareLaunchArgument(
        'team', default_value='warehouse', description='Team file, or name of one in config/teams.'
    ),
    DeclareLaunchArgument(
        'robot', default_value='', description='The robot or witness to start; empty means all.'
    ),
    DeclareLaunchArgument(
        'join',
        default_value='',
        description='Space-separated members through which the robot joins a running team.',
    ),
    DeclareLaunchArgument(
        'data',
        default_value=str(user_path(os.environ.get('ROS_HOME', '~/.ros')) / 'muster'),
        description='Data folder, by default ~/.ros/muster. It must survive reboots.',
    ),
    DeclareLaunchArgument(
        'use_sim_time',
        default_value='false',
        description='Follow /clock.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'parameters', default_value='', description='File of ROS parameters for the nodes.'
    ),
    DeclareLaunchArgument(
        'namespace',
        default_value='',
        description='ROS namespace of the team, where several share a domain.',
    ),
    DeclareLaunchArgument(
        'nav2',
        default_value='false',
        description='Every skill walks by Nav2.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'without_skills',
        default_value='',
        description='Task kinds, with spaces between, that the bodies lack and the team refuses.',
    ),
    DeclareLaunchArgument(
        'body',
        default_value='none',
        description='Also start the body node for unitree_g1 or booster_t1.',
        choices=['none', *BODIES],
    ),
    DeclareLaunchArgument(
        'body_interface',
        default_value='',
        description="Network interface on which the maker's library reaches the robot.",
    ),
    DeclareLaunchArgument(
        'inference',
        default_value='true',
        description='Start the inference node of each robot that has ladders in the team file.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'dashboard',
        default_value='false',
        description='Also serve the dashboard and the HTTP API, on port 6878.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'dashboard_options',
        default_value='',
        description='Options of `muster dashboard`, such as --host and --certificate.',
    ),
    DeclareLaunchArgument(
        'allow_network',
        default_value='false',
        description='With use_sim_time, discover other computers.',
        choices=BOOLEAN,
    ),
)


def processes(context: LaunchContext) -> list[ExecuteProcess]:
    """One action for each robot, inference node and body node, and one for the page."""
    given = given_arguments(context, ARGUMENTS)
    team_file = find_config(given['team'], 'teams')
    team, _ = read_team(team_file)
    is_simulated = given['use_sim_time'] == 'true'
    if not (given['robot'] or is_simulated) and len(team.member_names) > 1:
        _refuse_misplaced_name(context, team.member_names)
    # What PushRosNamespace has pushed counts as well, also for processes that are no nodes.
    above = (context.launch_configurations.get('ros_namespace', ''), given['namespace'])
    of_shell = os.environ.get('MUSTER_NAMESPACE', '')
    require_team_namespace(namespace_of('', *above), team.member_names, of_shell)
    parameter_file = None
    if given['parameters']:
        parameter_file = user_path(given['parameters']).resolve()
    specs = process_specs(
        team,
        team_file,
        user_path(given['data']) / team.team,
        robots=[given['robot']] if given['robot'] else [],
        dashboard_port=DASHBOARD_PORT if given['dashboard'] == 'true' else None,
        use_sim_time=is_simulated,
        have_nav2=given['nav2'] == 'true',
        contacts=given['join'].split(),
        parameter_file=parameter_file,
        inherited=os.environ,
        allows_network=given['allow_network'] == 'true',
        dashboard_options=shlex.split(given['dashboard_options']),
        without_skills=given['without_skills'].split(),
        runs_models=given['inference'] == 'true',
    )
    if given['body'] != 'none':
        if is_simulated:
            raise ConfigurationError(
                'body drives a real robot, and use_sim_time is for simulations; leave one out'
            )
        body = body_spec(
            team,
            team_file,
            given['robot'],
            given['body'],
            interface=given['body_interface'],
            parameter_file=parameter_file,
            inherited=os.environ,
        )
        specs = (*specs, body)
    if not is_simulated:
        members = [given['robot']] if given['robot'] else team.member_names
        variables = {**specs[0].environment, 'MUSTER_NAMESPACE': namespace_of('', *above)}
        name_check.require_not_running(members, {**os.environ, **variables})
    return [_action(context, spec, above) for spec in specs]


def _refuse_misplaced_name(context: LaunchContext, members: Collection[str]) -> None:
    """A member's name under another argument, even of an including file, is meant for `robot`."""
    for name, value in context.launch_configurations.items():
        if name not in ('team', 'data', 'join') and (robot := str(value).strip('/')) in members:
            raise ConfigurationError(
                f'{name}:={value} does not choose a robot, so every member would start on this '
                f'computer: give team.launch.py robot:={robot}'
            )


def _action(context: LaunchContext, spec: ProcessSpec, above: tuple[str, str]) -> ExecuteProcess:
    is_vital = spec.name in (spec.robot, f'{spec.robot}_body')
    on_exit = starting_again(
        context,
        spec.name,
        lambda: _action(context, spec, above),
        spec.restart.delay_s,
        spec.robot if is_vital else '',
    )
    options = {
        'additional_env': {**spec.environment, 'MUSTER_NAMESPACE': namespace_of('', *above)},
        'output': 'both',
        **ending_with_launch(
            context, spec.executable, is_node=spec.is_node and not spec.is_module
        ),
        'on_exit': on_exit,
    }
    if spec.is_module:
        namespace = ['-r', f'__ns:={namespace_of(spec.robot, *above)}']
        command = [sys.executable, '-m', spec.executable, *spec.arguments, *namespace]
        return ExecuteProcess(cmd=command, **options)
    if spec.is_node:
        return Node(
            package=spec.package,
            executable=spec.executable,
            arguments=spec.arguments,
            namespace=namespace_of(spec.robot, *above),
            **options,
        )
    program = ExecutableInPackage(executable=spec.executable, package=spec.package)
    return ExecuteProcess(cmd=[program, *spec.arguments], **options)


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=processes)])
