# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""`python -m muster.ros.bodies`: the body node of one real robot.

It ends with 0 after SIGINT or SIGTERM, with `EX_CONFIG` (78) when starting it again would not
help, and with `EX_SOFTWARE` (70) when its link process has ended.
"""

from __future__ import annotations

import argparse
import os
import sys
import threading

import rclpy
from rclpy.executors import SingleThreadedExecutor

from muster.core.types import ConfigurationError
from muster.ros.base.startup import check_settings, own_arguments, start_ros
from muster.ros.bodies import link
from muster.ros.bodies.node import BodyNode
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.processes.companion import Companion
from muster.runtime.processes.dds_profile import robot_environment
from muster.runtime.processes.stop_signals import set_on_stop_signals

END_S = 3.0
"""[s] that the link has to stop the robot and end."""


def main() -> int:
    stopping = threading.Event()
    set_on_stop_signals(stopping)
    try:
        options = _parser().parse_args(own_arguments(sys.argv))
        team, _ = read_team(find_config(options.team, 'teams'))
        node = _node(team, options.robot)
    except ConfigurationError as error:
        print(error, file=sys.stderr)
        return os.EX_CONFIG
    settings = {'model': options.model, 'interface': options.interface, 'domain': options.domain}
    if options.model == 'unitree_g1':
        settings['options'] = {'walking_states': team.robot(options.robot).walking_states}
    node.link = companion = Companion(link.MODULE, settings)
    executor = SingleThreadedExecutor()
    executor.add_node(node)
    while not (stopping.is_set() or companion.is_closed):
        executor.spin_once(timeout_sec=0.1)
    companion.end(END_S)
    executor.shutdown()
    node.destroy_node()
    rclpy.shutdown()
    if stopping.is_set():
        return os.EX_OK
    if companion.process.returncode == os.EX_CONFIG:
        return os.EX_CONFIG
    print(f'the link to the robot ended with {companion.process.returncode}', file=sys.stderr)
    return os.EX_SOFTWARE


def _node(team: Team, robot: str) -> BodyNode:
    known = [one.name for one in team.robots]
    if robot not in known:
        raise ConfigurationError(
            f'{robot!r} is not in team {team.team!r}, whose robots are {", ".join(known)}'
        )
    os.environ.update(robot_environment(os.environ))
    start_ros(sys.argv)
    entry, hold_s = team.robot(robot), team.coordination.command_timeout_s
    may_sit = team.motion_of(entry).sits_on_floor
    node = BodyNode(robot, team.start_pose(robot), hold_s, may_sit, not entry.stock_drivers)
    if unsafe := check_settings(node, set(team.member_names) - {robot}):
        raise ConfigurationError(unsafe)
    return node


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog='python -m muster.ros.bodies', description='Connect a real humanoid to muster.'
    )
    parser.add_argument('model', choices=list(link.MAKERS))
    parser.add_argument('--team', required=True, help='file, or name of one in config/teams')
    parser.add_argument('--robot', required=True, help='name of the robot in the team file')
    parser.add_argument('--interface', default='', help='network interface to the robot')
    parser.add_argument('--domain', type=int, default=0, help="DDS domain of the maker's topics")
    return parser


if __name__ == '__main__':
    sys.exit(main())
