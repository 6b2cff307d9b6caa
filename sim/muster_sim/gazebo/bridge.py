# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which topics of Gazebo are which of ROS 2: the configuration of `ros_gz_bridge`."""

from __future__ import annotations

from collections.abc import Collection, Iterable

import yaml

from muster.runtime.files.team_file import RobotEntry
from muster.runtime.files.world_file import World
from muster_sim.gazebo.crowd import people_of

GAZEBO_COMMAND = 'gazebo/cmd_vel'
"""In the namespace of a robot or person: the commands that reach its body (see bodies.py)."""
GAZEBO_JOINTS, GAZEBO_TARGETS, GAZEBO_RELEASE = 'gazebo/joints', 'gazebo/targets', 'gazebo/release'
"""A robot that walks has these instead (see walker_port.py)."""
_GLIDING = ((GAZEBO_COMMAND, 'geometry_msgs/msg/Twist', 'gz.msgs.Twist', False),)
_WALKING = (
    (GAZEBO_JOINTS, 'sensor_msgs/msg/JointState', 'gz.msgs.Model', True),
    (GAZEBO_TARGETS, 'trajectory_msgs/msg/JointTrajectory', 'gz.msgs.JointTrajectory', False),
    (GAZEBO_RELEASE, 'std_msgs/msg/Empty', 'gz.msgs.Empty', False),
)


def bridge_config(
    world: World, robots: Iterable[RobotEntry], walking: Collection[str] = ()
) -> str:
    """YAML for the parameter `config_file` of `parameter_bridge`."""
    links = [_link('/clock', '/clock', 'rosgraph_msgs/msg/Clock', 'gz.msgs.Clock', to_ros=True)]
    for name in (*(robot.name for robot in robots), *people_of(world)):
        for topic, ros_type, gazebo_type, to_ros in _WALKING if name in walking else _GLIDING:
            own = f'/model/{name}/{topic.rpartition("/")[2]}'
            links.append(_link(f'/{name}/{topic}', own, ros_type, gazebo_type, to_ros=to_ros))
        links += [
            _link(
                f'/{name}/odom',
                f'/model/{name}/odometry',
                'nav_msgs/msg/Odometry',
                'gz.msgs.Odometry',
                to_ros=True,
            ),
        ]
    return str(yaml.safe_dump(links, sort_keys=False))


def _link(
    ros: str, gazebo: str, ros_type: str, gazebo_type: str, *, to_ros: bool
) -> dict[str, str]:
    return {
        'ros_topic_name': ros,
        'gz_topic_name': gazebo,
        'ros_type_name': ros_type,
        'gz_type_name': gazebo_type,
        'direction': 'GZ_TO_ROS' if to_ros else 'ROS_TO_GZ',
    }
