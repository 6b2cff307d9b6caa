# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`gazebo_bodies`: what a team needs beside Gazebo, as one process: its bodies looked after, and
`/sim/inject_failure`.

It ends with 0 after SIGINT or SIGTERM, and with `EX_CONFIG` (78) when a file is wrong.
"""

from __future__ import annotations

import argparse
import os
import sys
import threading
from collections.abc import Mapping
from contextlib import closing
from functools import partial

import rclpy
from builtin_interfaces.msg import Time
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.parameter import Parameter
from rclpy.signals import SignalHandlerOptions
from rclpy.utilities import remove_ros_args

from muster.core.types import ConfigurationError, RobotId
from muster.models.selection.governor import DEGRADED, Change
from muster.ros.base.spinning import executor_for
from muster.ros.inference.model_news import ModelNews
from muster.runtime.faults.failures import MEND, Failure
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster.runtime.processes.stop_signals import set_on_stop_signals
from muster.runtime.simulators import BRIDGED, why_not
from muster_sim.gazebo.articulated import walking_models
from muster_sim.gazebo.bodies import GazeboBodies
from muster_sim.gazebo.crowd import Crowd
from muster_sim.gazebo.pushes import push
from muster_sim.gazebo.walker import Walker
from muster_sim.ros.failure_port import FailurePort
from muster_sim.ros.waiters import POLL_S, serve
from muster_sim.verdict import Verdict, refusal


def main() -> int:
    """Run until told to stop; returns the exit status."""
    parser = argparse.ArgumentParser(
        prog='gazebo_bodies', description='Look after the robots and people of a team in Gazebo.'
    )
    parser.add_argument('--team', required=True, help='file, or name of one in config/teams')
    parser.add_argument('--walk', action='store_true', help='the scene was written with --walk')
    options = parser.parse_args(remove_ros_args(sys.argv)[1:])
    gliding: dict[RobotId, str] = {}
    try:
        team, world = read_team(find_config(options.team, 'teams'))
        crowd = Crowd(world)
        models = walking_models(team.robots, gliding) if options.walk else {}
        walkers = {name: Walker(model) for name, model in models.items()}
    except ConfigurationError as error:
        print(error, file=sys.stderr)
        return os.EX_CONFIG
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    robots = tuple(robot.name for robot in team.robots)
    _run(robots, world, crowd, team.coordination.command_timeout_s, walkers, gliding)
    rclpy.shutdown()
    return os.EX_OK


def _run(
    robots: tuple[RobotId, ...],
    world: World,
    crowd: Crowd,
    command_timeout_s: float,
    walkers: Mapping[RobotId, Walker],
    gliding: Mapping[RobotId, str],
) -> None:
    stop = threading.Event()
    set_on_stop_signals(stop)
    # The bodies tell it the time: /clock would wake its threads at each step of Gazebo.
    no_clock = [Parameter('use_sim_time', value=False)]
    services = rclpy.create_node('services', namespace='sim', parameter_overrides=no_clock)
    news = ModelNews(services)
    for robot, why in gliding.items():
        change = Change('policy', 'gliding', f'it glides without a gait: {why}', at_load=DEGRADED)
        news.tell(robot, 'walking', change, Time())
    failures = FailurePort(
        services, robots, world, ReentrantCallbackGroup(), partial(_break, walkers)
    )
    waiters = threading.Thread(target=serve, args=(services, stop, len(robots)))
    doors = tuple(door.name for door in world.doors if door.automatic)
    bodies = GazeboBodies(robots, crowd, failures.tick, command_timeout_s, doors, walkers)
    with closing(failures), executor_for(bodies) as executor:
        waiters.start()
        try:
            while not stop.is_set():
                executor.spin_once(timeout_sec=POLL_S)
        finally:
            stop.set()
            waiters.join()


def _break(walkers: Mapping[RobotId, Walker], wanted: Failure) -> Verdict:
    walker = walkers.get(wanted.robot)
    if wanted.failure == 'push' and walker is not None:
        return push(wanted, walker)
    if wanted.failure == MEND and walker is not None and walker.is_fallen:
        return refusal('nothing lifts a fallen robot in Gazebo; start the simulation again')
    if wanted.failure == MEND:
        return Verdict(True, False, 'nothing was wrong with its body')
    return refusal(
        why_not(BRIDGED, wanted.failure) or f'{wanted.failure} needs a robot that walks by a gait'
    )


if __name__ == '__main__':
    sys.exit(main())
