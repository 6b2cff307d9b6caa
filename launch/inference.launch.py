# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start the models of a robot: `ros2 launch muster inference.launch.py robot:=g1_1`."""

import os

from launch import LaunchContext, LaunchDescription
from launch.actions import DeclareLaunchArgument, OpaqueFunction
from launch_ros.actions import Node

from muster.ros.base.launching import BOOLEAN, ending_with_launch, given_arguments, starting_again
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.paths import user_path
from muster.runtime.processes.process_specs import inference_spec, ladder_files, namespace_of

ARGUMENTS = (
    DeclareLaunchArgument(
        'team', default_value='warehouse', description='Team file, or name of one in config/teams.'
    ),
    DeclareLaunchArgument('robot', description="The robot's name."),
    DeclareLaunchArgument(
        'ladder',
        default_value='',
        description="Ladder file, or name of one in config/ladders, to serve beside the robot's "
        'ladders in the team file; g1_walk if there is neither.',
    ),
    DeclareLaunchArgument(
        'data', default_value='', description='The data folder that team.launch.py is given.'
    ),
    DeclareLaunchArgument(
        'namespace',
        default_value='',
        description='ROS namespace of the team, where several share a domain.',
    ),
    DeclareLaunchArgument(
        'use_sim_time',
        default_value='false',
        description="Follow /clock, and reach other robots by the simulator's radios.",
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'shares',
        default_value='false',
        description='Share inference within the squad.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'allow_network',
        default_value='false',
        description='With use_sim_time, discover other computers.',
        choices=BOOLEAN,
    ),
)


def models(context: LaunchContext) -> list[Node]:
    """`muster_inference`."""
    given = given_arguments(context, ARGUMENTS)
    team_file = find_config(given['team'], 'teams')
    team, _ = read_team(team_file)
    ladders = filter(None, (given['ladder'], *ladder_files(team, team_file, given['robot'])))
    first, *more = list(ladders) or ['g1_walk']
    spec = inference_spec(
        team,
        given['robot'],
        first,
        given['shares'] == 'true',
        os.environ,
        use_sim_time=given['use_sim_time'] == 'true',
        allows_network=given['allow_network'] == 'true',
        more_ladders=more,
        data_folder=user_path(given['data']) / team.team if given['data'] else None,
    )
    pushed = context.launch_configurations.get('ros_namespace', '')

    def start() -> Node:
        return Node(
            package=spec.package,
            executable=spec.executable,
            arguments=spec.arguments,
            namespace=namespace_of(spec.robot, pushed, given['namespace']),
            parameters=[{'use_sim_time': given['use_sim_time'] == 'true'}],
            additional_env=dict(spec.environment),
            output='both',
            **ending_with_launch(context, spec.executable),
            on_exit=starting_again(context, spec.name, start, spec.restart.delay_s),
        )

    return [start()]


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=models)])
