# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start the robots of a team, or one of them: `ros2 launch muster team.launch.py robot:=g1_1`.

On real robots, start each on the robot itself, all with the same team file. What is
started is decided by `muster.runtime.processes.process_specs`, as it is for `muster up`.
"""

import os
import shlex
import sys
from pathlib import Path

from launch import LaunchContext, LaunchDescription
from launch.actions import DeclareLaunchArgument, ExecuteProcess, OpaqueFunction
from launch.substitutions import LaunchConfiguration
from launch_ros.actions import Node
from launch_ros.substitutions import ExecutableInPackage

from muster.core.types import ConfigurationError
from muster.ros.base.launching import starting_again
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import (
    BODIES,
    DASHBOARD_PORT,
    ProcessSpec,
    body_spec,
    namespace_of,
    process_specs,
)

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
        description='Members, with spaces between, through which the robot joins a team at work.',
    ),
    DeclareLaunchArgument(
        'data',
        default_value=str(Path(os.environ.get('ROS_HOME', '~/.ros')).expanduser() / 'muster'),
        description="Folder for the robots' logs of consensus. It must outlive a reboot.",
    ),
    DeclareLaunchArgument(
        'use_sim_time',
        default_value='false',
        description='Follow /clock.',
        choices=['true', 'false'],
    ),
    DeclareLaunchArgument(
        'parameters', default_value='', description="ROS parameters that win over muster's own."
    ),
    DeclareLaunchArgument(
        'namespace',
        default_value='',
        description='ROS namespace of the team, where several share a domain.',
    ),
    DeclareLaunchArgument(
        'nav2',
        default_value='false',
        description='Nav2 brings the robots to places.',
        choices=['true', 'false'],
    ),
    DeclareLaunchArgument(
        'without_skills',
        default_value='',
        description='Task kinds, with spaces between, that the bodies lack and the team refuses.',
    ),
    DeclareLaunchArgument(
        'body',
        default_value='none',
        description='Also start the body node for this make of robot.',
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
        choices=['true', 'false'],
    ),
    DeclareLaunchArgument(
        'dashboard',
        default_value='false',
        description="Serve the operators' web page and the HTTP API on this computer too.",
        choices=['true', 'false'],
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
        choices=['true', 'false'],
    ),
)


def processes(context: LaunchContext) -> list[ExecuteProcess]:
    """One action for each robot, inference node and body node, and one for the page."""
    given = {
        argument.name: LaunchConfiguration(argument.name).perform(context)
        for argument in ARGUMENTS
    }
    team_file = find_config(given['team'], 'teams')
    team, _ = read_team(team_file)
    parameter_file = Path(given['parameters']).resolve() if given['parameters'] else None
    specs = process_specs(
        team,
        team_file,
        Path(given['data']) / team.team,
        robots=[given['robot']] if given['robot'] else [],
        dashboard_port=DASHBOARD_PORT if given['dashboard'] == 'true' else None,
        use_sim_time=given['use_sim_time'] == 'true',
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
        if given['use_sim_time'] == 'true':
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
    # What PushRosNamespace has pushed counts as well, also for processes that are no nodes.
    above = (context.launch_configurations.get('ros_namespace', ''), given['namespace'])
    return [_action(spec, above) for spec in specs]


def _action(spec: ProcessSpec, above: tuple[str, str]) -> ExecuteProcess:
    options = {
        'additional_env': {**spec.environment, 'MUSTER_NAMESPACE': namespace_of('', *above)},
        'output': 'both',
        'on_exit': starting_again(lambda: _action(spec, above), spec.restart.delay_s)
        if spec.restart.limit
        else None,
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
