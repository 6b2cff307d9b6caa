# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ROS parameters of all nodes of a robot. Its processes share one parameter file, so each
must know the parameters of the others."""

from __future__ import annotations

from muster.ros.base import names
from muster.ros.base.parameters import AUTOSTART, Number, Switch, Text

TICK_RATE = Number(
    'tick_rate_hz', 50.0, 10.0, 500.0, '[Hz] how often time is let pass, at most.', ('active',)
)
SENSE_RATE = Number('sense_rate_hz', 10.0, 1.0, 50.0, '[Hz] how often a busy body is looked at.')
STATUS_RATE = Number(
    'status_rate_hz', 2.0, 0.1, 10.0, '[Hz] of the status topic.', ('inactive', 'active')
)

RATE = Number('rate_hz', 20.0, 5.0, 200.0, '[Hz] how often skills are stepped.', ('active',))
SENSING_TIMEOUT = Number(
    'sensing_timeout_s', 1.0, 0.1, 10.0, '[s] age of odometry or ranges that stops all work.'
)
LEAST_BATTERY = Number(
    'least_battery', 0.03, 0.0, 1.0, '[0..1] charge below which no work is taken.'
)
COORDINATOR_TIMEOUT = Number(
    'coordinator_timeout_s', 1.0, 0.2, 10.0, '[s] silence of the coordinator that stops all work.'
)
MOTION_TIMEOUT = Number(
    'motion_timeout_s', 5.0, 0.5, 3600.0, '[s] of ignored commands that make the robot unfit.'
)
TRANSFORM_TIMEOUT = Number(
    'transform_timeout_s', 3.0, 0.1, 3600.0, '[s] age at which a transform expires.'
)
BATTERY_SCALE = Number(
    'battery_scale', 0.0, 0.0, 100.0, '[1] percentage of a full battery: 1, 100, or 0 to detect.'
)
NAV2_DOCKING = Switch('nav2_docking', True, "Charge by Nav2's docking server, where one runs.")
CLEARANCE = Number(
    'obstacle_clearance_m', 0.15, 0.0, 2.0, '[m] between the body and an obstacle that stops it.'
)
LOWEST = Number(
    'obstacle_min_height_m', 0.15, -3.0, 3.0, '[m] above the base frame; lower points are floor.'
)
HIGHEST = Number(
    'obstacle_max_height_m', 1.8, -3.0, 5.0, '[m] above the base frame; the body passes below.'
)
LOAD_REACH = Number(
    'load_reach_m', 0.7, 0.0, 3.0, '[m] around the base within which points can be its load.'
)
MAY_BE_EMPTY = Switch('points_may_be_empty', False, 'An empty cloud means free floor.')
MAP_FRAME = Text('map_frame', 'map', 'The tf frame of the world file.')
REQUIRED_SENSORS = Text('required_sensors', (), 'Range sensors that must work.')
MOUNTS = {
    name: Text(f'{name}_mount', '', 'Its x, y, z, roll, pitch and yaw.')
    for name in (names.SCAN, names.POINTS)
}
OWN_PARTS = Text('own_parts', (), 'Boxes whose points are the body.')
CAMERA_TOPIC = Text('camera_topic', 'camera/image_raw', 'The picture for a person who helps.')
HARDWARE_IDS = Text('hardware_ids', (), "This robot's devices on /diagnostics.")

MAX_SPEED = Number('max_speed', 0.8, 0.0, 3.0, '[m/s] faster commands are scaled down to this.')
MAX_TURN_RATE = Number('max_turn_rate', 1.0, 0.0, 3.0, '[rad/s] likewise.')
ORIGIN_IS_START = Switch(
    'origin_is_start', False, "The odometry's origin is the robot's start in the team file."
)
PUBLISH_TF = Switch('publish_tf', True, 'Publish the transform from odom to base_link.')

BY_NODE: dict[str, tuple[Number | Switch | Text, ...]] = {
    names.COORDINATOR_NODE: (AUTOSTART, TICK_RATE, SENSE_RATE, STATUS_RATE),
    names.SKILLS_NODE: (
        *(AUTOSTART, RATE, SENSING_TIMEOUT, COORDINATOR_TIMEOUT, LEAST_BATTERY),
        *(MOTION_TIMEOUT, TRANSFORM_TIMEOUT, BATTERY_SCALE, NAV2_DOCKING),
        *(CLEARANCE, LOWEST, HIGHEST, LOAD_REACH, MAY_BE_EMPTY),
        *(MAP_FRAME, REQUIRED_SENSORS, *MOUNTS.values(), OWN_PARTS, CAMERA_TOPIC, HARDWARE_IDS),
    ),
    names.INFERENCE_NODE: (AUTOSTART,),
    names.BODY_NODE: (MAX_SPEED, MAX_TURN_RATE, ORIGIN_IS_START, PUBLISH_TF),
}
HARMLESS = (
    *(AUTOSTART, TICK_RATE, SENSE_RATE, STATUS_RATE, RATE),
    *(NAV2_DOCKING, CAMERA_TOPIC, PUBLISH_TF),
)
"""A robot is as safe with their defaults. All others are safety settings."""
