# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start a simulated world and the robots in it: `ros2 launch muster sim.launch.py gui:=true`.

The robots are those of `team.launch.py`, following the simulator's clock. When the simulator ends,
everything ends.
"""

import os
import tempfile

from launch import LaunchContext, LaunchDescription
from launch.actions import (
    DeclareLaunchArgument,
    IncludeLaunchDescription,
    OpaqueFunction,
)
from launch.substitutions import ThisLaunchFileDir
from launch_ros.actions import Node

from muster.ros.base.launching import BOOLEAN, ending_all, ending_with_launch, given_arguments
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.paths import user_path
from muster.runtime.processes.process_specs import SimulatorOptions, process_specs
from muster.scenarios.runs.name_check import require_unused_names

ARGUMENTS = (
    DeclareLaunchArgument(
        'team', default_value='warehouse', description='Team file, or name of one in config/teams.'
    ),
    DeclareLaunchArgument(
        'data',
        default_value='',
        description='Data folder; empty means a new one, because simulated time begins anew.',
    ),
    DeclareLaunchArgument('seed', default_value='0', description='Random seed of the world.'),
    DeclareLaunchArgument(
        'rate', default_value='1.0', description='Simulated seconds per second.'
    ),
    DeclareLaunchArgument(
        'detector',
        default_value='',
        description='Ladder that each robot runs on its images and shares with its squad; '
        'empty means one detector in the simulator.',
    ),
    DeclareLaunchArgument(
        'gui',
        default_value='false',
        description='Show the PyBullet window.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'allow_network',
        default_value='false',
        description='Let the simulation discover other computers.',
        choices=BOOLEAN,
    ),
)


def world_and_robots(context: LaunchContext) -> list[Node | IncludeLaunchDescription]:
    """The simulator, and the launch files of the team and of its detectors."""
    given = given_arguments(context, ARGUMENTS, includes=('team', 'inference'))
    team_file = find_config(given['team'], 'teams')
    team, _ = read_team(team_file)
    data = given['data'] or tempfile.mkdtemp(prefix='muster_')
    simulator, *_ = process_specs(
        team,
        team_file,
        user_path(data),
        simulator=SimulatorOptions(
            seed=int(given['seed']), has_window=given['gui'] == 'true', rate=float(given['rate'])
        ),
        inherited=os.environ,
        allows_network=given['allow_network'] == 'true',
    )
    require_unused_names(team.member_names, {**os.environ, **simulator.environment})
    # The simulator has no namespace.
    simulated = {
        'team': str(team_file),
        'use_sim_time': 'true',
        'namespace': '',
        'allow_network': given['allow_network'],
    }
    detecting = {**simulated, 'ladder': given['detector'], 'shares': 'true', 'data': data}
    return [
        Node(
            package=simulator.package,
            executable=simulator.executable,
            arguments=simulator.arguments,
            parameters=[{'robots_detect': bool(given['detector'])}],
            additional_env=dict(simulator.environment),
            output='both',
            **ending_with_launch(context, simulator.executable),
            on_exit=ending_all('the simulator'),
        ),
        # With a detector, the node that is started for it serves the team's ladders too.
        _included('team', data=data, inference=str(not given['detector']).lower(), **simulated),
        *(
            _included('inference', robot=robot.name, **detecting)
            for robot in team.robots
            if given['detector']
        ),
    ]


def _included(name: str, **arguments: str) -> IncludeLaunchDescription:
    return IncludeLaunchDescription(
        [ThisLaunchFileDir(), f'/{name}.launch.py'], launch_arguments=arguments.items()
    )


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=world_and_robots)])
