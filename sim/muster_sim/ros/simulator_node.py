# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulator's topics: `/clock`, and every robot's sensors and velocity."""

from __future__ import annotations

from rcl_interfaces.msg import FloatingPointRange, ParameterDescriptor, SetParametersResult
from rclpy.parameter import Parameter
from rclpy.qos import QoSProfile, ReliabilityPolicy
from rosgraph_msgs.msg import Clock

from muster.ros.base.nodes import BaseNode
from muster.ros.base.parameters import Switch, declare, switch
from muster.ros.inference.model_news import ModelNews
from muster_sim.bodies.robot_model import model_of
from muster_sim.process.physics_link import PhysicsLink
from muster_sim.process.physics_messages import Frame, SetHoist, SetPace
from muster_sim.ros.building_port import BuildingPort
from muster_sim.ros.camera_port import CameraPort
from muster_sim.ros.conversions import stamp
from muster_sim.ros.fleet_port import FleetPort
from muster_sim.ros.g1_drivers_port import G1DriversPort
from muster_sim.ros.lidar_port import LidarPort
from muster_sim.ros.people_port import PeoplePort
from muster_sim.ros.robot_port import Body, RobotPort
from muster_sim.ros.viewer_port import ViewerPort
from muster_sim.sensors.suite import SensorSuite
from muster_sim.simulation_setup import FLEET, Setup

SLOW = 0.9
"""Share of the wanted rate below which the simulator says that it cannot keep up."""
WARNING_PERIOD_S = 10.0
ROBOTS_DETECT = Switch(
    'robots_detect', False, "Pictures are looked at by each robot's own muster_inference."
)


class SimulatorNode(BaseNode):
    """Publishes what `frame` is given, which happens on one thread; passes velocities on to the
    physics."""

    def __init__(self, link: PhysicsLink, setup: Setup, rate: float) -> None:
        super().__init__('simulator')
        self._link = link
        self._rate = rate
        self._sensing_range_m = self._declare(
            'sensing_range_m', 5.0, 0.5, 100.0, '[m] within which a robot senses its neighbours'
        )
        self._declare(
            'hoist_after_s',
            setup.hoist_after_s,
            0.0,
            3600.0,
            '[s] that a fallen robot lies before an assistant hoists it upright; 0 = for ever',
        )
        self._declare(
            'rate', rate, 0.0, 1000.0, 'simulated seconds per second; 0 = as fast as possible'
        )
        declare(self, ROBOTS_DETECT)
        self.add_on_set_parameters_callback(self._on_parameters)
        clock_qos = QoSProfile(depth=1, reliability=ReliabilityPolicy.BEST_EFFORT)
        self._clock_publisher = self.create_publisher(Clock, '/clock', clock_qos)
        self._setup = setup
        self._sensors = SensorSuite(len(setup.robots), setup.seed)
        self._model_news = ModelNews(self)
        self._ports: list[RobotPort | FleetPort | BuildingPort | PeoplePort | LidarPort] = []
        if (setup.site and setup.site.lifts) or any(door.automatic for door in setup.world.doors):
            self._ports.append(BuildingPort(self, setup, link.send))
        self.cameras: CameraPort | None = None
        self._drivers: G1DriversPort | None = None
        self._viewers: ViewerPort | None = None
        if len(setup.robots) > FLEET:
            self._ports.append(FleetPort(self, len(setup.robots), link.send))
            return
        if setup.people is not None:
            self._ports.append(PeoplePort(self, setup, setup.people))
        if any(robot.has_lidar for robot in setup.robots):
            self._ports.append(LidarPort(self, setup))
        if any(robot.has_stock_drivers for robot in setup.robots):
            self._drivers = G1DriversPort(self, setup, link.ready.joint_names)
        self._viewers = ViewerPort(self, setup, link.ready.joint_names)
        self.cameras = CameraPort(self, setup, switch(self, ROBOTS_DETECT), link.ready.joint_names)
        self._ports += [
            RobotPort(
                self,
                Body(index, robot.name, setup, link.ready, lambda: self._sensing_range_m),
                link.send,
            )
            for index, robot in enumerate(setup.robots)
        ]

    def frame(self, frame: Frame) -> None:
        """Publish one tick."""
        if frame.is_put_back:
            self._sensors = SensorSuite(len(self._setup.robots), self._setup.seed)
        state = self._sensors.read(frame.snapshot)
        self._clock_publisher.publish(Clock(clock=stamp(state.time_s)))
        for port in self._ports:
            port.publish(frame.number, state)
            if frame.is_put_back and isinstance(port, RobotPort):
                port.announce_pose(state)
        for event in frame.events:
            if event.change is not None:
                robot = self._setup.robots[event.robot]
                ladder = robot.ladder or model_of(robot.model).ladder.name
                self._model_news.tell(robot.name, ladder, event.change, stamp(event.time_s))
        if self._drivers is not None:
            self._drivers.publish(frame.number, state, frame.clouds)
        if self._viewers is not None:
            self._viewers.publish(frame.number, frame.snapshot)
        if self.cameras is not None:
            self.cameras.frame(frame.snapshot)
        if frame.real_time_factor < SLOW * self._rate:
            self.get_logger().warning(
                f'this machine keeps up {frame.real_time_factor:.2f} times real time instead of '
                f'{self._rate:g}: simulated time runs slower',
                throttle_duration_sec=WARNING_PERIOD_S,
            )

    def _declare(self, name: str, value: float, low: float, high: float, what: str) -> float:
        reach = FloatingPointRange(from_value=low, to_value=high)
        descriptor = ParameterDescriptor(description=what, floating_point_range=[reach])
        return float(self.declare_parameter(name, value, descriptor).value)

    def _on_parameters(self, parameters: list[Parameter]) -> SetParametersResult:
        for parameter in parameters:
            if parameter.name == 'sensing_range_m':
                self._sensing_range_m = parameter.value
            if parameter.name == 'hoist_after_s':
                self._link.send(SetHoist(parameter.value))
            if parameter.name == 'rate':
                self._rate = parameter.value
                self._link.send(SetPace(parameter.value))
        return SetParametersResult(successful=True)
