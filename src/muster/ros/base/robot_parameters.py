# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ROS parameters of all nodes of a robot. Its processes share one parameter file, so each
must know the parameters of the others. The docstrings below become the reference of parameters."""

from __future__ import annotations

from muster.execution import controller
from muster.ros.base import names
from muster.ros.base.parameters import AUTOSTART, Number, Switch, Text

TICK_RATE = Number(
    'tick_rate_hz', 50.0, 10.0, 500.0, '[Hz] how often time is let pass, at most.', ('active',)
)
"""[Hz] Rate of the timer that drives timeouts. Higher: faster reactions, more CPU. Keep the period
well below `heartbeat_s`."""
SENSE_RATE = Number('sense_rate_hz', 10.0, 1.0, 50.0, '[Hz] how often a busy body is looked at.')
"""[Hz] Rate at which the body's state is read; about half of it while the squad has no work.
Higher: falls are noticed sooner."""
STATUS_RATE = Number(
    'status_rate_hz', 2.0, 0.1, 10.0, '[Hz] of the status topic.', ('inactive', 'active')
)
"""[Hz] Rate of `/<robot>/status`. Higher: more traffic."""

RATE = Number('rate_hz', 20.0, 5.0, 200.0, '[Hz] how often skills are stepped.', ('active',))
"""[Hz] Rate of skill steps and velocity commands. An idle body gets its commands at this rate, and
has its pose read about seven times a second. Higher: smoother, more CPU. The period must be
shorter than the body's command timeout."""
SENSING_TIMEOUT = Number(
    'sensing_timeout_s', 1.0, 0.1, 10.0, '[s] age of odometry or ranges that stops all work.'
)
"""[s] Age of the odometry, or of a range sensor's or detector's reading, at which work stops. Too
small: normal gaps stop work."""
LEAST_BATTERY = Number(
    'least_battery',
    controller.LEAST_BATTERY,
    0.0,
    1.0,
    '[0..1] charge below which no work is taken.',
)
"""Charge below which the robot is unfit, even for walking to a dock. Bids use `battery_reserve`
instead."""
COORDINATOR_TIMEOUT = Number(
    'coordinator_timeout_s', 1.0, 0.2, 10.0, '[s] silence of the coordinator that stops all work.'
)
"""[s] Coordinator silence at which work stops. Too small: pauses on a busy computer stop work."""
MOTION_TIMEOUT = Number(
    'motion_timeout_s',
    controller.MOTION_TIMEOUT_S,
    0.5,
    3600.0,
    '[s] of ignored commands that make the robot unfit.',
)
"""[s] Time of ignored commands after which the robot is unfit. Too small: a body that starts
slowly is unfit."""
TRANSFORM_TIMEOUT = Number(
    'transform_timeout_s', 3.0, 0.1, 3600.0, '[s] age at which a transform expires.'
)
"""[s] Age at which a transform expires. Keep it above the localiser's period."""
BATTERY_SCALE = Number(
    'battery_scale', 0.0, 0.0, 100.0, '[1] percentage of a full battery: 1, 100, or 0 to detect.'
)
"""The driver's `percentage` for a full battery: 1 or 100; 0 = detect."""
NAV2_DOCKING = Switch('nav2_docking', True, "Charge by Nav2's docking server, where one runs.")
"""With `--nav2`, charge by Nav2's docking server if one runs."""
CLEARANCE = Number(
    'obstacle_clearance_m', 0.15, 0.0, 2.0, '[m] between the body and an obstacle that stops it.'
)
"""[m] Gap between the body and an [obstacle](docs/reference/bodies.md#people-and-things) that
stops it. Too large: it cannot reach places near walls."""
LOWEST = Number(
    'obstacle_min_height_m', 0.15, -3.0, 3.0, '[m] above the floor; lower points are floor.'
)
"""[m] Height above the floor below which points of a cloud are floor."""
HIGHEST = Number(
    'obstacle_max_height_m', 1.8, -3.0, 5.0, '[m] above the floor; the body passes below.'
)
"""[m] Height above the floor from which the body passes below a point."""
LOAD_REACH = Number(
    'load_reach_m', 0.7, 0.0, 3.0, '[m] around the base within which points can be its load.'
)
"""[m] Distance from the base within which points can be the load. Too small: the load stops the
body."""
MAY_BE_EMPTY = Switch('points_may_be_empty', False, 'An empty cloud means free floor.')
"""Your filter leaves only obstacles in the cloud, so floor without a point is free, and an empty
cloud is no failure. A covered sensor then goes unnoticed."""
MAP_FRAME = Text('map_frame', 'map', 'The tf frame of the world file.')
REQUIRED_SENSORS = Text('required_sensors', (), 'Range sensors that must work.')
"""The [range sensors](docs/reference/bodies.md#people-and-things) without which the robot does not
walk."""
MOUNTS = {
    name: Text(f'{name}_mount', '', 'Its x, y, z, roll, pitch and yaw.')
    for name in (names.SCAN, names.POINTS)
}
"""The sensor's x, y, z, roll, pitch and yaw in the [floor
frame](docs/reference/bodies.md#frames) of the standing body, in place of tf."""
OWN_PARTS = Text('own_parts', (), 'Boxes whose points are the body.')
"""Boxes in the floor frame whose points are the robot's own body: lowest x, y and z, then
highest."""
CAMERA_TOPIC = Text('camera_topic', 'camera/image_raw', 'The picture for a person who helps.')
"""The `Image` or `CompressedImage` that a person who
[helps](docs/reference/operations.md#help-a-robot) sees."""
HARDWARE_IDS = Text('hardware_ids', (), "This robot's devices on /diagnostics.")
"""This robot's devices on [`/diagnostics`](docs/reference/health.md#diagnostics-of-drivers)."""

MAX_SPEED = Number('max_speed', 0.8, 0.0, 3.0, '[m/s] faster commands are scaled down to this.')
"""[m/s] Faster commands are scaled down."""
MAX_TURN_RATE = Number('max_turn_rate', 1.0, 0.0, 3.0, '[rad/s] likewise.')
"""[rad/s] Faster turns are scaled down."""
ORIGIN_IS_START = Switch(
    'origin_is_start', False, "The odometry's origin is the robot's start in the team file."
)
"""Publish odometry in `map`, with its origin at the robot's `start`."""
PUBLISH_TF = Switch('publish_tf', True, 'Publish the transform from odom to base_link.')
"""Publish the transform from `odom` to `base_link`. Needs `tf2_msgs`."""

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
