# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Start a team in Gazebo: `ros2 launch muster gazebo.launch.py team:=warehouse`.

The scene is `world`, or is made from the team's world file. `ros_gz_bridge` connects bodies that
only walk. Through Gazebo's Python bindings, the simulator steps Gazebo and offers all that `muster
up` does. When Gazebo ends, or anything between it and the robots, everything ends: nothing would
stop a body.
"""

import os
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any

from ament_index_python.packages import PackageNotFoundError, get_package_prefix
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
from muster.ros.base.launching import (
    BOOLEAN,
    TRUTHS,
    ending_all,
    ending_with_launch,
    given_arguments,
)
from muster.runtime.files.scenario_file import Scenario, Stage, read_scenario
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.paths import user_path
from muster.runtime.processes.gazebo import (
    ADVICE,
    find_python,
    require_python,
    transport_environment,
)
from muster.runtime.processes.isolation import simulation_environment
from muster.runtime.processes.process_specs import SimulatorOptions, process_specs
from muster.runtime.simulators import BRIDGED, GAZEBO, HANDS, require, why_not
from muster.scenarios.runs.name_check import require_unused_names
from muster_sim.gazebo.articulated import walking_models
from muster_sim.gazebo.bridge import bridge_config
from muster_sim.gazebo.sdf import SPEED, lacking_skills, world_sdf
from muster_sim.sdf.worlds import resource_path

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
        description='The real-time factor while robots walk, by default 0.5. With the bridge, '
        'lower it if they fall by themselves.',
    ),
    DeclareLaunchArgument(
        'bridge',
        default_value='auto',
        description='Connect through ros_gz_bridge; `auto` does if it is installed and can play '
        "the scenario, and otherwise uses Gazebo's Python bindings.",
        choices=['auto', *BOOLEAN],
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
    """Gazebo with what connects it, the team, and its work."""
    given = given_arguments(context, ARGUMENTS, includes=('team',))
    stage = (
        read_scenario(find_config(given['scenario'], 'scenarios')) if given['scenario'] else None
    )
    team_file = stage.team_file if stage else find_config(given['team'], 'teams')
    team, _ = read_team(team_file)
    is_bridged = _uses_bridge(given['bridge'], _why_not_bridged(stage) if stage else '')
    lacking = lacking_skills(team) if is_bridged else []
    if stage and not is_bridged:
        require(GAZEBO, *(fault.failure for fault in stage.scenario.faults))
    allows_network = given['allow_network'] == 'true'
    environment = {
        'ROS_DOMAIN_ID': os.environ.get('ROS_DOMAIN_ID') or '0',
        **simulation_environment(os.environ, allows_network=allows_network),
        **transport_environment(os.environ, allows_network),
    }
    own_scene = user_path(given['world']) if given['world'] else None
    if own_scene is not None:
        inherited = os.environ.get('GZ_SIM_RESOURCE_PATH', '')
        environment['GZ_SIM_RESOURCE_PATH'] = resource_path(own_scene, inherited)
    require_unused_names([one.name for one in team.robots], environment)
    folder = Path(tempfile.mkdtemp(prefix='muster_gazebo_'))
    options = {'additional_env': {**environment, 'MUSTER_NAMESPACE': ''}, 'output': 'both'}
    if is_bridged:
        actions = _bridged(context, given, team_file, own_scene, folder, options)
    else:
        wanted = _simulator_options(given, stage.scenario if stage else None, own_scene)
        simulator, *_ = process_specs(
            team, team_file, folder, simulator=wanted, allows_network=allows_network
        )
        actions = [
            Node(
                package=simulator.package,
                executable=simulator.executable,
                arguments=simulator.arguments,
                on_exit=ending_all('the simulator'),
                **ending_with_launch(context, simulator.executable),
                **options,
            )
        ]
    actions.append(
        IncludeLaunchDescription(
            [ThisLaunchFileDir(), '/team.launch.py'],
            launch_arguments={
                'team': str(team_file),
                'data': str(folder),
                'use_sim_time': 'true',
                'without_skills': ' '.join(lacking),
                'namespace': '',  # the simulator and the bridge have none
                'allow_network': given['allow_network'],
            }.items(),
        )
    )
    if stage:
        muster = ExecutableInPackage(executable='muster', package='muster')
        play = ['submit-all', given['scenario'], '--faults', f'--wait-for-robots={READY_S}']
        options |= ending_with_launch(context, 'muster', is_node=False)
        actions.append(
            ExecuteProcess(cmd=[muster, *play], on_exit=ending_all('the scenario'), **options)
        )
    return actions


def _uses_bridge(choice: str, obstacle: str) -> bool:
    """Choose between the bridge and the bindings. `obstacle` is why the bridge would not do."""
    if choice == 'auto':
        prefers_bridge = not obstacle and _is_bridge_installed()
        if not prefers_bridge and find_python(os.environ):
            return False
    elif TRUTHS[choice] == 'false':
        require_python(os.environ)
        return False
    if shutil.which('gz') is None:
        raise ConfigurationError(
            f'gz is not on the PATH: {ADVICE}. For the bridge, install the ROS package ros_gz; on '
            "Humble, ros-humble-ros-gzharmonic from Gazebo's repository"
        )
    if obstacle:
        raise ConfigurationError(obstacle)
    return True


def _is_bridge_installed() -> bool:
    try:
        get_package_prefix('ros_gz_bridge')
    except (PackageNotFoundError, OSError):  # OSError: AMENT_PREFIX_PATH is not set.
        return False
    return shutil.which('gz') is not None


def _why_not_bridged(stage: Stage) -> str:
    """The reason why the bridge cannot play a scenario; empty if it can."""
    if lacking := ', '.join(sorted(set(stage.scenario.kinds()) & set(lacking_skills(stage.team)))):
        return f'the scenario has tasks of the kind {lacking}, but {why_not(BRIDGED, HANDS)}'
    reasons = (why_not(BRIDGED, fault.failure) for fault in stage.scenario.faults)
    return next(filter(None, reasons), '')


def _simulator_options(
    given: dict[str, str], scenario: Scenario | None, own_scene: Path | None
) -> SimulatorOptions:
    walks = given['walk'] == 'true'
    options = SimulatorOptions(
        has_window=given['headless'] == 'false',
        rate=_speed(given['speed']) if walks else 1.0,
        simulator=GAZEBO,
        glides=not walks,
        scene=own_scene,
    )
    return options.playing(scenario) if scenario else options


def _bridged(
    context: LaunchContext,
    given: dict[str, str],
    team_file: Path,
    own_scene: Path | None,
    folder: Path,
    options: dict[str, Any],
) -> list[Action]:
    """Gazebo at its own pace, the bridge, and what bodies need beside them."""
    team, world = read_team(team_file)
    scene, bridge = folder / f'{world.name}.sdf', folder / 'bridge.yaml'
    walking = walking_models(team.robots) if given['walk'] == 'true' else {}
    scene.write_text(
        world_sdf(world, team.robots, own_scene, walking, _speed(given['speed'])), encoding='utf-8'
    )
    bridge.write_text(bridge_config(world, team.robots, walking), encoding='utf-8')
    # The joints' controller would warn of each new target.
    quiet = ['-v', '1'] if walking else []
    window = ['-s'] if given['headless'] == 'true' else []
    return [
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
    ]


def _speed(given: str) -> float:
    with suppress(ValueError):
        if 0.0 < float(given) <= 10.0:
            return float(given)
    raise ConfigurationError(f'speed is {given!r}; give a number above 0 and up to 10')


def generate_launch_description() -> LaunchDescription:
    return LaunchDescription([*ARGUMENTS, OpaqueFunction(function=gazebo_and_robots)])
