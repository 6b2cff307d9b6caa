# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Snapshots as ROS messages. Everything is in the `map` frame: simulated robots are localised."""

from __future__ import annotations

import math

import numpy as np
from builtin_interfaces.msg import Time
from geometry_msgs.msg import Point, Pose, PoseArray, Quaternion, Vector3, WrenchStamped
from muster_msgs.msg import BodyLimits, SensedObject, SensedObjects
from sensor_msgs.msg import BatteryState, Imu, JointState, Temperature
from std_msgs.msg import Header

from muster.core.types import LEVEL_MARK
from muster.execution.skills import FALLEN, HELD, SHUT
from muster.simulation.bodies.battery import in_steps
from muster.skills.sightings import Sighting
from muster_sim import rotations
from muster_sim.bodies.battery import CellRow
from muster_sim.ros.odometry_form import odometry_form
from muster_sim.scene.doors import PASSABLE
from muster_sim.scene.levels import LevelLayout
from muster_sim.sensors.fault import CAMERA
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

MAP = 'map'


def stamp(time_s: float) -> Time:
    """Simulated seconds as a ROS time."""
    nanoseconds = round(time_s * 1e9)
    return Time(sec=nanoseconds // 10**9, nanosec=nanoseconds % 10**9)


def odometry(state: Snapshot, robot: int, name: str, layout: LevelLayout = LevelLayout()) -> bytes:
    """The pose in the map, the velocity in base_link (REP-105), serialised."""
    position = state.position[robot]
    if offset := layout.offset_at(position[0]):
        position = position - (offset, 0.0, 0.0)
    pose = position.tobytes() + state.orientation[robot].tobytes()
    return _odometry(state, robot, name, MAP, pose)


def pose(state: Snapshot, robot: int) -> Pose:
    """In the map."""
    return Pose(
        position=Point(**_xyz(state.position[robot])),
        orientation=_quaternion(state.orientation[robot]),
    )


def dead_reckoning(state: Snapshot, robot: int, name: str) -> bytes:
    """The pose by counted steps, in a frame of the robot's own that drifts (REP-105),
    serialised."""
    assert state.dead_reckoning is not None, 'odometry is a sensor: see sensors/suite.py'
    x, y, yaw = state.dead_reckoning[robot].tolist()
    pose = np.array((x, y, 0.0, *rotations.upright(yaw))).tobytes()
    return _odometry(state, robot, name, f'{name}/odom', pose)


def foot_force(state: Snapshot, robot: int, name: str, foot: int) -> WrenchStamped:
    """What presses up against a foot, 0 = left, 1 = right. Above some 30 N it is on the floor."""
    side = ('left', 'right')[foot]
    message = WrenchStamped(
        header=Header(stamp=stamp(state.time_s), frame_id=f'{name}/{side}_foot')
    )
    message.wrench.force.z = float(state.foot_force[robot, foot])
    return message


def joint_state(state: Snapshot, robot: int, joint_names: tuple[str, ...]) -> JointState:
    """Angles [rad], speeds [rad/s] and torques [N m]."""
    return JointState(
        header=Header(stamp=stamp(state.time_s)),
        name=joint_names,
        position=state.angles[robot, : len(joint_names)],
        velocity=state.speeds[robot, : len(joint_names)],
        effort=state.torque[robot, : len(joint_names)],
    )


def imu(state: Snapshot, robot: int, name: str) -> Imu:
    """In the base link. The acceleration includes gravity, as an accelerometer's does."""
    return Imu(
        header=Header(stamp=stamp(state.time_s), frame_id=f'{name}/base_link'),
        orientation=_quaternion(state.orientation[robot]),
        angular_velocity=Vector3(**_xyz(state.rotation_rate[robot])),
        linear_acceleration=Vector3(**_xyz(state.acceleration[robot])),
    )


def battery(state: Snapshot, robot: int, setup: Setup) -> BatteryState:
    """State of charge, and the current drawn."""
    capacity_ah = setup.battery_j_of(robot) / 3600.0 / CellRow().nominal_v
    charge = float(state.charge[robot])
    if math.isfinite(charge):
        charge = in_steps(charge, setup.robots[robot].battery.gauge_step)
    return BatteryState(
        header=Header(stamp=stamp(state.time_s)),
        voltage=float(state.voltage[robot]),
        temperature=float(state.temperature_c[robot]),
        current=-float(state.current[robot]),
        charge=charge * capacity_ah,
        capacity=capacity_ah,
        design_capacity=capacity_ah,
        percentage=charge,
        power_supply_status=BatteryState.POWER_SUPPLY_STATUS_CHARGING
        if state.current[robot] < 0.0
        else BatteryState.POWER_SUPPLY_STATUS_DISCHARGING,
        power_supply_technology=BatteryState.POWER_SUPPLY_TECHNOLOGY_LION,
        present=True,
    )


def computer_temperature(state: Snapshot, robot: int) -> Temperature:
    """Of the robot's own computer."""
    header = Header(stamp=stamp(state.time_s))
    return Temperature(header=header, temperature=float(state.computer_c[robot]))


def neighbours(
    state: Snapshot,
    robot: int,
    range_m: float,
    layout: LevelLayout = LevelLayout(),
    with_people: bool = True,
) -> PoseArray:
    """Everybody else within range: one pose for who stands, three along the body of who lies, and
    some across what suddenly stands in the way; and people and vehicles."""
    here = state.pose(robot)
    poses = [
        Pose(position=Point(x=point.x, y=point.y), orientation=_heading(point.yaw))
        for other in range(len(state.position))
        if other != robot
        for point in state.outline(other)
        if math.hypot(point.x - here.x, point.y - here.y) <= range_m
    ]
    poses += [
        Pose(position=Point(x=x, y=y))
        for x, y in (
            *state.obstacles.tolist(),
            *(state.people[:, :2].tolist() if with_people else ()),
            *state.vehicles[:, :2].tolist(),
        )
        if math.hypot(x - here.x, y - here.y) <= range_m
    ]
    if offset := layout.offset_at(here.x):
        for one in poses:
            one.position.x -= offset
    return PoseArray(header=Header(stamp=stamp(state.time_s), frame_id=MAP), poses=poses)


def objects(state: Snapshot, robot: int, names: tuple[str, ...], setup: Setup) -> SensedObjects:
    """The parcels in sight, all shut doors, and other robots that lie on the floor, as long as the
    robot has a camera. `names` is unused, because the snapshot names the parcels."""
    if state.is_silent(robot, CAMERA):
        return SensedObjects(stamp=stamp(state.time_s))
    me, here = setup.robots[robot], setup.layout.in_site(state.pose(robot))
    parcels = [
        SensedObject(
            name=prefix + name, x=at.x + setup.layout.offset(at.level), y=at.y, yaw=at.yaw
        )
        for name, load in state.loads.items()
        if setup.handling.sees(setup.site or setup.world, here, at := load.pose, load.half_m)
        for prefix in (('', HELD) if me.most_loads > 1 and me.name in load.carriers else ('',))
    ]
    fallen = [
        SensedObject(name=FALLEN + setup.robots[other].name, x=at.x, y=at.y, yaw=at.yaw)
        for other in np.flatnonzero(state.is_fallen).tolist()
        if other != robot
        for at in (state.pose(other),)
    ]
    doors = [
        SensedObject(name=SHUT + leaf.name, x=leaf.center[0], y=leaf.center[1], yaw=leaf.yaw)
        for number, door in enumerate(setup.world.doors)
        if not door.automatic and state.doors[number] < PASSABLE
        for leaf in (setup.world.leaf(door),)
    ]
    found, layout = parcels + fallen + doors, setup.layout
    own_level = layout.level_at(state.position[robot, 0])
    for one in found if len(layout.names) > 1 else ():
        level = layout.level_at(one.x)
        one.x -= layout.offset(level)
        if level != own_level:
            one.name += LEVEL_MARK + level
    return SensedObjects(stamp=stamp(state.time_s), objects=found)


def sightings(
    state: Snapshot, robot: int, seen: tuple[Sighting, ...], layout: LevelLayout = LevelLayout()
) -> SensedObjects:
    """What a detector has seen in a picture that was taken then."""
    here = layout.in_site(state.pose(robot))
    objects = [
        SensedObject(name=one.kind, x=at.x, y=at.y) for one in seen for at in (one.on_map(here),)
    ]
    return SensedObjects(stamp=stamp(state.time_s), objects=objects)


def limits(state: Snapshot, robot: int) -> BodyLimits:
    """What the body's own monitors say, taken together."""
    mine = [handicap for whose, handicap in state.handicaps if whose == robot]
    return BodyLimits(
        source='body',
        speed_factor=min([1.0, *(one.speed_factor for one in mine)]),
        lost_capabilities=sorted(frozenset().union(*(one.lost_capabilities for one in mine))),
        reason='; '.join(sorted({one.reason for one in mine})),
    )


def _odometry(state: Snapshot, robot: int, name: str, frame: str, pose: bytes) -> bytes:
    twist = state.velocity[robot].tobytes() + state.rotation_rate[robot].tobytes()
    form = odometry_form(frame, f'{name}/base_link')
    return form.fill(stamp(state.time_s), pose, twist)


def _xyz(vector: object) -> dict[str, float]:
    x, y, z = vector.tolist()  # type: ignore[attr-defined]
    return {'x': x, 'y': y, 'z': z}


def _quaternion(quaternion: object) -> Quaternion:
    x, y, z, w = quaternion.tolist()  # type: ignore[attr-defined]
    return Quaternion(x=x, y=y, z=z, w=w)


def _heading(yaw: float) -> Quaternion:
    return Quaternion(z=math.sin(yaw / 2), w=math.cos(yaw / 2))


def _yaw(x: float, y: float, z: float, w: float) -> float:
    return math.atan2(2.0 * (w * z + x * y), 1.0 - 2.0 * (y * y + z * z))
