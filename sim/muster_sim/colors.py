# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What things look like: red, green, blue and opacity [0..1]. Detectors on robots know them too,
and have no PyBullet."""

FLOOR_COLOR = (0.82, 0.82, 0.80, 1.0)
WALL_COLOR = (0.60, 0.62, 0.66, 1.0)
BOX_COLOR = (0.35, 0.45, 0.60, 1.0)
STAIRS_COLOR = (0.72, 0.70, 0.64, 1.0)
DOOR_COLOR = (0.55, 0.38, 0.22, 1.0)
OBSTACLE_COLOR = (0.75, 0.35, 0.25, 1.0)
PARCEL_COLOR = (0.80, 0.58, 0.32, 1.0)
ROBOT_COLOR = (0.25, 0.28, 0.32, 1.0)
PERSON_COLOR = (0.82, 0.45, 0.16, 1.0)
DOCK_COLOR = (0.15, 0.60, 0.40, 1.0)
VEHICLE_COLOR = (0.90, 0.78, 0.15, 1.0)
