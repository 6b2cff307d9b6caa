# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`gazebo_bodies`: what a team needs beside Gazebo, as one process: its bodies looked after, and
`/sim/inject_failure`.

It ends with 0 after SIGINT or SIGTERM, and with `EX_CONFIG` (78) when a file is wrong.
"""

from __future__ import annotations

import argparse
import os
import signal
import sys
import threading
from contextlib import closing

import rclpy
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.parameter import Parameter
from rclpy.signals import SignalHandlerOptions
from rclpy.utilities import remove_ros_args

from muster.core.types import ConfigurationError, RobotId
from muster.ros.base.spinning import executor_for
from muster.runtime.faults.failures import MEND, Failure
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster_sim.gazebo.bodies import GazeboBodies
from muster_sim.gazebo.crowd import Crowd
from muster_sim.ros.failure_port import WITHOUT_PHYSICS, FailurePort
from muster_sim.ros.waiters import POLL_S, serve
from muster_sim.verdict import Verdict, refusal


def main() -> int:
    """Run until told to stop; returns the exit status."""
    parser = argparse.ArgumentParser(
        prog='gazebo_bodies', description='Look after the robots and people of a team in Gazebo.'
    )
    parser.add_argument('--team', required=True, help='file, or name of one in config/teams')
    options = parser.parse_args(remove_ros_args(sys.argv)[1:])
    try:
        team, world = read_team(find_config(options.team, 'teams'))
        crowd = Crowd(world)
    except ConfigurationError as error:
        print(error, file=sys.stderr)
        return os.EX_CONFIG
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    robots = tuple(robot.name for robot in team.robots)
    _run(robots, world, crowd, team.coordination.command_timeout_s)
    rclpy.shutdown()
    return os.EX_OK


def _run(
    robots: tuple[RobotId, ...], world: World, crowd: Crowd, command_timeout_s: float
) -> None:
    stop = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stop.set())
    # The bodies tell it the time: /clock would wake its threads at each step of Gazebo.
    no_clock = [Parameter('use_sim_time', value=False)]
    services = rclpy.create_node('services', namespace='sim', parameter_overrides=no_clock)
    failures = FailurePort(services, robots, world, ReentrantCallbackGroup(), _unbreakable)
    waiters = threading.Thread(target=serve, args=(services, stop))
    doors = tuple(door.name for door in world.doors if door.automatic)
    bodies = GazeboBodies(robots, crowd, failures.tick, command_timeout_s, doors)
    with closing(failures), executor_for(bodies) as executor:
        waiters.start()
        try:
            while not stop.is_set():
                executor.spin_once(timeout_sec=POLL_S)
        finally:
            stop.set()
            waiters.join()


def _unbreakable(wanted: Failure) -> Verdict:
    if wanted.failure == MEND:
        return Verdict(True, False, 'nothing was wrong with its body')
    return refusal(
        f'{wanted.failure} needs PyBullet (sim.launch.py); in Gazebo there are '
        f'{", ".join(sorted(WITHOUT_PHYSICS))}'
    )


if __name__ == '__main__':
    sys.exit(main())
