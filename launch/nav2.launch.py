# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start Nav2 for one robot: `ros2 launch muster nav2.launch.py robot:=g1_1`.

Every velocity of Nav2 ends at muster's `nav2_cmd_vel`, and no server publishes on `cmd_vel`:

    controller, behaviours, muster's skills -> cmd_vel_nav -> smoother -> collision monitor
    collision monitor, docking server -> nav2_cmd_vel -> muster -> cmd_vel

It starts neither muster nor a localiser. The robot must provide `map`, `scan`, `odom` and `tf`.
"""

import os
from pathlib import PurePosixPath

from launch import LaunchContext, LaunchDescription
from launch.actions import DeclareLaunchArgument, OpaqueFunction
from launch_ros.actions import Node

from muster.core.types import ConfigurationError
from muster.ros.base import names
from muster.ros.base.launching import BOOLEAN, ending_with_launch, given_arguments
from muster.runtime.files.share import share_folder
from muster.runtime.paths import user_path
from muster.runtime.processes.process_specs import namespace_of

RELEASES = {
    'humble': ('common', 'humble'),
    'jazzy': ('common', 'jazzy'),
    'kilted': ('common', 'jazzy'),
    'lyrical': ('common', 'jazzy', 'lyrical'),
}
"""The files of config/nav2 that each gets."""
DISTRO = os.environ.get('ROS_DISTRO', '')
SMOOTHED = 'cmd_vel_smoothed'
SERVERS = (
    ('nav2_controller', 'controller_server', names.NAV2_INPUT),
    ('nav2_planner', 'planner_server', names.NAV2_INPUT),
    ('nav2_behaviors', 'behavior_server', names.NAV2_INPUT),
    ('nav2_velocity_smoother', 'velocity_smoother', names.NAV2_INPUT),
    ('nav2_collision_monitor', 'collision_monitor', names.NAV2_COMMAND),
    ('nav2_bt_navigator', 'bt_navigator', names.NAV2_INPUT),
)
"""The package, the program, and the topic that takes the place of its `cmd_vel`."""
DOCKING = ('opennav_docking', 'opennav_docking', names.NAV2_COMMAND)
"""It bypasses the collision monitor, which would stop the robot before the dock."""

ARGUMENTS = (
    DeclareLaunchArgument('robot', description='The robot, by its name in the team file.'),
    DeclareLaunchArgument(
        'release',
        default_value=DISTRO
        if DISTRO in RELEASES
        else 'lyrical'
        if DISTRO > 'lyrical'
        else 'jazzy',
        description='Nav2 release, by ROS_DISTRO: lyrical for a later one, and jazzy without.',
        choices=list(RELEASES),
    ),
    DeclareLaunchArgument(
        'nav2_parameters',
        default_value='',
        description='Parameter file that overrides config/nav2.',
    ),
    DeclareLaunchArgument(
        'map_topic', default_value='map', description='The map; /map for one that robots share.'
    ),
    DeclareLaunchArgument(
        'docking',
        default_value='false',
        description='Also start the docking server.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'namespace',
        default_value='',
        description='ROS namespace of the team, where several share a domain.',
    ),
    DeclareLaunchArgument(
        'use_sim_time',
        default_value='false',
        description='Follow /clock.',
        choices=BOOLEAN,
    ),
)


def servers(context: LaunchContext) -> list[Node]:
    """Nav2's servers, and the lifecycle manager that activates them."""
    given = given_arguments(context, ARGUMENTS)
    files = [share_folder() / 'config/nav2' / f'{one}.yaml' for one in RELEASES[given['release']]]
    if given['nav2_parameters']:
        files.append(user_path(given['nav2_parameters']).resolve())
        if not files[-1].is_file():
            raise ConfigurationError(f'nav2_parameters: there is no file {files[-1]}')
    above = (context.launch_configurations.get('ros_namespace', ''), given['namespace'])
    namespace = namespace_of(given['robot'], *above)
    # Costmaps are nodes in namespaces of their own, so their topics need full names.
    topics = {'/tf': 'tf', '/tf_static': 'tf_static', 'scan': 'scan'}
    topics[f'{namespace}/map'] = given['map_topic']
    remappings = [(old, str(PurePosixPath(namespace, new))) for old, new in topics.items()]
    clock = {'use_sim_time': given['use_sim_time'] == 'true'}
    wiring = {'cmd_vel_in_topic': SMOOTHED, 'cmd_vel_out_topic': names.NAV2_COMMAND}
    chosen = (*SERVERS, DOCKING) if given['docking'] == 'true' else SERVERS
    # The nodes keep their own names: a name given here would also rename their costmaps.
    nodes = [
        Node(
            package=package,
            executable=program,
            namespace=namespace,
            parameters=[*map(str, files), clock | wiring if 'monitor' in program else clock],
            remappings=[*remappings, (names.COMMAND, velocities)],
            output='both',
            **ending_with_launch(context, program),
        )
        for package, program, velocities in chosen
    ]
    managed = [program.replace('opennav_docking', 'docking_server') for _, program, _ in chosen]
    manager = Node(
        package='nav2_lifecycle_manager',
        executable='lifecycle_manager',
        name='lifecycle_manager_navigation',
        namespace=namespace,
        parameters=[*map(str, files), clock | {'autostart': True, 'node_names': managed}],
        output='both',
        **ending_with_launch(context, 'lifecycle_manager'),
    )
    return [*nodes, manager]


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=servers)])
