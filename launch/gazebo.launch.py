# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start a team in Gazebo: `ros2 launch muster gazebo.launch.py team:=warehouse`.

The scene is `world`, or is made from the team's world file, and its topics are bridged. Needs
`gz sim` and `ros_gz_bridge`. Robots walk, and tasks that need hands are refused. When
Gazebo ends, or anything between it and the robots, everything ends: nothing would stop a body.
"""

import os
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path

from launch import Action, LaunchContext, LaunchDescription
from launch.actions import (
    DeclareLaunchArgument,
    ExecuteProcess,
    IncludeLaunchDescription,
    OpaqueFunction,
)
from launch.substitutions import ThisLaunchFileDir
from launch_ros.actions import Node
from launch_ros.substitutions import ExecutableInPackage

from muster.core.types import ConfigurationError
from muster.ros.base.launching import BOOLEAN, ending_all, ending_with_launch, given_arguments
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.isolation import simulation_environment
from muster.scenarios.runs.name_check import require_unused_names
from muster_sim.gazebo.articulated import walking_models
from muster_sim.gazebo.bridge import bridge_config
from muster_sim.gazebo.sdf import SPEED, lacking_skills, resource_path, world_sdf

READY_S = 120
"""[s] that Gazebo and the robots may take to start, before a scenario is given up."""
ARGUMENTS = (
    DeclareLaunchArgument(
        'team', default_value='warehouse', description='Team file, or name of one in config/teams.'
    ),
    DeclareLaunchArgument(
        'scenario',
        default_value='',
        description='Scenario file, or name of one in config/scenarios: played to the team that '
        'it names, after which everything ends.',
    ),
    DeclareLaunchArgument(
        'world',
        default_value='',
        description="An SDF world, from which `muster import` has made the team's world file.",
    ),
    DeclareLaunchArgument(
        'walk',
        default_value='true',
        description='Robots walk by their gaits. If false, they glide, which is cheaper.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'speed',
        default_value=str(SPEED),
        description='The real-time factor while robots walk. Lower it if they fall by themselves.',
    ),
    DeclareLaunchArgument(
        'headless',
        default_value='false',
        description='Run without a window.',
        choices=BOOLEAN,
    ),
    DeclareLaunchArgument(
        'allow_network',
        default_value='false',
        description='Let the simulation discover other computers.',
        choices=BOOLEAN,
    ),
)


def gazebo_and_robots(context: LaunchContext) -> list[Action]:
    """Gazebo with the scene, the bridge, what bodies need beside it, the team, and its work."""
    given = given_arguments(context, ARGUMENTS, includes=('team',))
    if shutil.which('gz') is None:
        raise ConfigurationError(
            'gz is not on the PATH: install Gazebo Harmonic or later. From Jazzy on, the ROS '
            'package ros_gz brings it. On Humble that brings Fortress, which is too old: install '
            "ros-humble-ros-gzharmonic from Gazebo's repository instead"
        )
    scenario = given['scenario']
    if scenario:
        stage = read_scenario(find_config(scenario, 'scenarios'))
        team_file = stage.team_file
        kinds = {one.kind for task in stage.scenario.tasks for one in (task, *task.steps)}
        if lacking := sorted(kinds.intersection(lacking_skills(stage.team))):
            raise ConfigurationError(
                f'{scenario} has tasks of the kind {", ".join(lacking)}, but bodies in Gazebo '
                'neither grip nor sit; play it with `muster demo`, or remove those tasks'
            )
    else:
        team_file = find_config(given['team'], 'teams')
    team, world = read_team(team_file)
    allows_network = given['allow_network'] == 'true'
    environment = {
        'ROS_DOMAIN_ID': os.environ.get('ROS_DOMAIN_ID') or '0',
        **simulation_environment(os.environ, allows_network=allows_network),
        **({} if allows_network else {'GZ_IP': '127.0.0.1'}),
    }
    own_scene = Path(given['world']).expanduser() if given['world'] else None
    if own_scene is not None:
        inherited = os.environ.get('GZ_SIM_RESOURCE_PATH', '')
        environment['GZ_SIM_RESOURCE_PATH'] = resource_path(own_scene, inherited)
    require_unused_names([one.name for one in team.robots], environment)
    folder = Path(tempfile.mkdtemp(prefix='muster_gazebo_'))
    scene, bridge = folder / f'{world.name}.sdf', folder / 'bridge.yaml'
    walking = walking_models(team.robots) if given['walk'] == 'true' else {}
    scene.write_text(
        world_sdf(world, team.robots, own_scene, walking, _speed(given['speed'])), encoding='utf-8'
    )
    bridge.write_text(bridge_config(world, team.robots, walking), encoding='utf-8')
    # The joints' controller would warn of each new target.
    quiet = ['-v', '1'] if walking else []
    window = ['-s'] if given['headless'] == 'true' else []
    options = {
        'additional_env': {**environment, 'MUSTER_NAMESPACE': ''},
        'output': 'both',
    }
    actions = [
        # The launch file of ros_gz_sim starts it through a shell, which would end without it.
        ExecuteProcess(
            cmd=['gz', 'sim', '-r', *window, *quiet, str(scene)],
            on_exit=ending_all('Gazebo'),
            **ending_with_launch(context, 'gz', is_node=False),
            **options,
        ),
        Node(
            package='ros_gz_bridge',
            executable='parameter_bridge',
            parameters=[{'config_file': str(bridge)}],
            on_exit=ending_all('the bridge'),
            **ending_with_launch(context, 'parameter_bridge'),
            **options,
        ),
        Node(
            package='muster_sim',
            executable='gazebo_bodies',
            arguments=['--team', str(team_file), *(['--walk'] if walking else [])],
            parameters=[{'use_sim_time': True}],
            on_exit=ending_all('gazebo_bodies'),
            **ending_with_launch(context, 'gazebo_bodies'),
            **options,
        ),
        IncludeLaunchDescription(
            [ThisLaunchFileDir(), '/team.launch.py'],
            launch_arguments={
                'team': str(team_file),
                'data': str(folder),
                'use_sim_time': 'true',
                'without_skills': ' '.join(lacking_skills(team)),
                'namespace': '',  # the bridge has none
                'allow_network': given['allow_network'],
            }.items(),
        ),
    ]
    if scenario:
        muster = ExecutableInPackage(executable='muster', package='muster')
        play = ['submit-all', scenario, '--faults', f'--wait-for-robots={READY_S}']
        options |= ending_with_launch(context, 'muster', is_node=False)
        actions.append(
            ExecuteProcess(cmd=[muster, *play], on_exit=ending_all('the scenario'), **options)
        )
    return actions


def _speed(given: str) -> float:
    with suppress(ValueError):
        if 0.0 < float(given) <= 10.0:
            return float(given)
    raise ConfigurationError(f'speed is {given!r}; give a number above 0 and up to 10')


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=gazebo_and_robots)])
