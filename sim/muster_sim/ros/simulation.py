# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A running simulation: four threads and one or two more processes.

The physics ticks in a process of its own. A reader thread publishes every tick as it comes, the
main thread takes velocities and parameters, and the services, which wait for what they caused to
show, have threads of theirs. Pictures are drawn when somebody wants them (camera_port.py).
"""

from __future__ import annotations

import contextlib
import sys
import threading
from pathlib import Path

import rclpy
from rclpy.signals import SignalHandlerOptions

from muster.ros.base.executors import new_executor
from muster.runtime.processes.mosquitto import simulated_port
from muster.runtime.processes.stop_signals import set_on_stop_signals
from muster_sim.film.reel import EVERY_TICKS, ReelWriter
from muster_sim.process.physics_link import PhysicsEndedError, PhysicsLink
from muster_sim.process.physics_messages import Frame
from muster_sim.ros.service_node import ServiceNode
from muster_sim.ros.simulator_node import SimulatorNode
from muster_sim.ros.waiters import POLL_S, serve
from muster_sim.simulation_setup import FLEET, Setup


class Simulation:
    """Runs from `run` until a signal comes or the physics ends.

    Parameters
    ----------
    film : records there what it looks like, for `muster sim render`.
    """

    def __init__(self, setup: Setup, rate: float, film: Path | None = None) -> None:
        self._stop = threading.Event()
        set_on_stop_signals(self._stop)
        self._loss: PhysicsEndedError | None = None
        self._link = PhysicsLink(setup, rate, may_fork=not setup.with_window)
        joints = max(map(len, self._link.ready.joint_names)) if len(setup.robots) <= FLEET else 0
        self._reel = ReelWriter(film, setup, joints) if film is not None else None
        rclpy.init(args=sys.argv, signal_handler_options=SignalHandlerOptions.NO)
        self._node = SimulatorNode(self._link, setup, rate)
        self._services = ServiceNode(self._link, setup)
        self._robot_count = len(setup.robots)
        self._vehicles = []
        if setup.vehicles and (port := simulated_port()):
            from muster_sim.vehicles.port import VehiclePort  # only this needs paho

            numbers = range(len(setup.vehicles))
            self._vehicles = [VehiclePort(setup, n, port, self._link.send) for n in numbers]
        self._node.get_logger().info(
            f'{len(setup.robots)} robots in {setup.world.name!r}, rate {rate:g}, seed {setup.seed}'
        )

    def run(self) -> None:
        """Simulate.

        Raises
        ------
        PhysicsEndedError
            if the physics process ended by itself.
        """
        jobs = [self._publish, lambda: serve(self._services, self._stop, self._robot_count)]
        cameras = self._node.cameras
        if cameras is not None:
            jobs.append(cameras.run)
        threads = [threading.Thread(target=job) for job in jobs]
        executor = new_executor()
        executor.add_node(self._node)
        for thread in threads:
            thread.start()
        try:
            # In some rclpy releases this executor's spin() delivers nothing.
            while not self._stop.is_set():
                executor.spin_once(timeout_sec=POLL_S)
        except PhysicsEndedError as error:
            self._lose(error)
        finally:
            self._stop.set()
            self._link.close()
            if cameras is not None:
                cameras.close()
            for thread in threads:
                thread.join()
            for vehicle in self._vehicles:
                vehicle.close()
            executor.remove_node(self._node)
            executor.shutdown()
            self._services.destroy_node()
            self._node.destroy_node()
            rclpy.shutdown()
        if self._loss is not None:
            raise self._loss

    def _publish(self) -> None:
        try:
            with self._reel or contextlib.nullcontext():
                while not self._stop.is_set():
                    frame = self._link.receive()
                    self._node.frame(frame)
                    self._services.tick(frame.snapshot)
                    for vehicle in self._vehicles:
                        vehicle.publish(frame.snapshot)
                    self._film(frame)
        except PhysicsEndedError as error:
            self._lose(error)

    def _film(self, frame: Frame) -> None:
        """A disk that is full ends the film, and nothing else."""
        if self._reel is None or frame.number % EVERY_TICKS:
            return
        try:
            self._reel.add(frame.snapshot)
        except OSError as error:
            self._reel = None
            self._node.get_logger().warning(f'the film ends here: {error.strerror}')

    def _lose(self, error: PhysicsEndedError) -> None:
        """Stop because the physics is gone, unless that is because everything stops."""
        if not self._stop.is_set():
            self._loss = error
            self._stop.set()
