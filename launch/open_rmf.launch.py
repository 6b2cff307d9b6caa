# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Let Open-RMF's tools work with a team: `ros2 launch muster open_rmf.launch.py`.

Needs `rmf_task_msgs`. The team is the one in this ROS domain, however it was started.
"""

import os

from launch import LaunchContext, LaunchDescription
from launch.actions import DeclareLaunchArgument, ExecuteProcess, OpaqueFunction
from launch_ros.substitutions import ExecutableInPackage

from muster.ros.base.launching import BOOLEAN, ending_with_launch, given_arguments

ARGUMENTS = (
    DeclareLaunchArgument(
        'fleet', default_value='', description="What RMF calls the team; empty: the team's name."
    ),
    DeclareLaunchArgument(
        'level', default_value='L1', description="The level of RMF's building map."
    ),
    DeclareLaunchArgument(
        'server',
        default_value='',
        description="RMF's api-server, such as ws://localhost:8000/_internal.",
    ),
    DeclareLaunchArgument(
        'beside_dispatcher',
        default_value='false',
        description="RMF's own dispatcher and other fleets are there too.",
        choices=BOOLEAN,
    ),
)


def adapter(context: LaunchContext) -> list[ExecuteProcess]:
    """`muster open-rmf`, in the domain of the launch."""
    given = given_arguments(context, ARGUMENTS)
    options = [f'--{name}={given[name]}' for name in ('fleet', 'level', 'server') if given[name]]
    if given['beside_dispatcher'] == 'true':
        options.append('--beside-dispatcher')
    program = ExecutableInPackage(executable='muster', package='muster')
    return [
        ExecuteProcess(
            cmd=[program, 'open-rmf', *options],
            additional_env={'ROS_DOMAIN_ID': os.environ.get('ROS_DOMAIN_ID') or '0'},
            output='both',
            **ending_with_launch(context, 'muster', is_node=False),
        )
    ]


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=adapter)])
