# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The physics in a process of its own.

`stepSimulation` holds Python's interpreter lock for milliseconds on end, so it must not share a
process with anything that has to answer in time. The process speaks over one socket, whose
descriptor it inherits: it reads a `Start`, then ticks at the wanted rate for ever, taking orders
before every tick and sending a `Frame` after it.
"""

from __future__ import annotations

import time
from multiprocessing.connection import Connection

from muster.core.types import ConfigurationError
from muster.runtime.processes.child_process import run_child
from muster_sim.physics.engine import EngineEndedError
from muster_sim.process.pace import Pace
from muster_sim.process.physics_messages import (
    Answers,
    Ask,
    Command,
    CommandAll,
    Drive,
    Frame,
    Order,
    Pause,
    Ready,
    Refused,
    SetPace,
    Start,
    Step,
    UseBuilding,
)
from muster_sim.sensors.g1_head import G1Clouds
from muster_sim.simulation_setup import COMMAND_TIMEOUT_S, FLEET
from muster_sim.timeline import Timeline
from muster_sim.world import World


def serve(connection: Connection) -> None:
    """Build the world that is asked for, and run it until the connection closes."""
    start: Start = connection.recv()
    try:
        world = World(start.setup)
        world.locomotion.await_policy_processes()
    except (ConfigurationError, EngineEndedError) as error:
        connection.send(Refused(str(error)))
        return
    connection.send(Ready(tuple(world.robots.joint_names), world.hands.names))
    timeline = Timeline(world)
    pace = Pace(start.rate, time.monotonic)
    with_joints = len(start.setup.robots) <= FLEET
    has_clouds = with_joints and any(one.has_stock_drivers for one in start.setup.robots)
    clouds = G1Clouds(start.setup, world.robots.joint_names) if has_clouds else None
    number = 0
    while True:
        while connection.poll(None if pace.stands_still else 0.0):
            _obey(world, timeline, pace, connection.recv())
            answers = timeline.answers()
            if answers:
                connection.send(Answers(answers))
        # Robots send commands by the wall clock, so a faster simulation gets fewer per second.
        timeout_s = start.setup.command_timeout_s
        stretched_s = min(pace.simulated_s(timeout_s), COMMAND_TIMEOUT_S)
        world.command_timeout_s = max(timeout_s, stretched_s)
        world.step()
        number += 1
        snapshot = timeline.snapshot(with_joints)
        frame = Frame(
            number,
            snapshot,
            timeline.verdicts(),
            pace.real_time_factor,
            timeline.events(),
            timeline.was_put_back(),
            tuple(clouds.due(number, snapshot)) if clouds else (),
        )
        connection.send(frame)
        wait_s = pace.wait_s()
        if wait_s > 0.0:
            time.sleep(wait_s)


def _obey(world: World, timeline: Timeline, pace: Pace, order: Order) -> None:
    if isinstance(order, Command):
        world.command(order.robot, order.vx, order.vy, order.wz)
    elif isinstance(order, Ask):
        timeline.submit(order.number, order.request)
    elif isinstance(order, CommandAll):
        world.command_all(order.velocities)
    elif isinstance(order, UseBuilding):
        world.use_building(order.doors, order.lift, order.level)
    elif isinstance(order, Drive):
        world.vehicles.drive(order.vehicle, order.x, order.y, order.speed)
    elif isinstance(order, SetPace):
        pace.set_rate(order.rate)
    elif isinstance(order, Pause):
        pace.pause(order.is_paused)
    elif isinstance(order, Step):
        pace.step()
    else:
        world.hoist_after_s = order.after_s


if __name__ == '__main__':
    run_child(serve)
