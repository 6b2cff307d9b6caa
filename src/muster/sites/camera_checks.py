# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Works out from the files which floor a camera ladder sees, and the speed that this allows.

The lens is the ladder's `fov_deg`. Without that it is the simulator's for a robot that has a
simulated `camera`, and otherwise that of a RealSense D435. A running robot reads `CameraInfo`.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PeopleConfig
from muster.core.floor.sight import inside, reach_m, view_speed
from muster.core.types import ConfigurationError
from muster.execution.free_floor import FREE_M
from muster.execution.senses.inputs import POINTS, SCAN
from muster.execution.skills import TOP_SPEED
from muster.models.serving.ladder_file import LadderFile
from muster.models.vision.camera_reader import CameraReader
from muster.models.vision.floor_view import RANGE_M
from muster.models.vision.lens import Calibration
from muster.models.vision.positions import mounted
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import RobotEntry, Team
from muster.runtime.files.yaml_file import read_yaml
from muster.sites.camera_view import CameraView
from muster.sites.floor_drawing import draw_floor
from muster.sites.site import listed
from muster.sites.world_checks import Finding, Severity

D435_DEG = 69.4, 42.5
"""The field of view of its colour camera."""
WIDTH = 640
LIDAR_FLOOR, LIDAR_AGE_S = (-1j, FREE_M - 1j, FREE_M + 1j, 1j), 0.1
"""What a range sensor is taken to show, and [s] how often."""


@dataclass(frozen=True)
class Walker:
    """What decides a robot's speed, besides its camera."""

    body: FloorConfig = FloorConfig()  # noqa: RUF009
    people: PeopleConfig = PeopleConfig()  # noqa: RUF009
    top_speed: float = TOP_SPEED
    fov_deg: tuple[float, float] | None = None
    """Of its simulated camera."""
    has_lidar: bool = False
    """It has a range sensor, whose floor counts as seen except for a separation."""

    @classmethod
    def of(cls, team: Team, robot: RobotEntry) -> Walker:
        people = PeopleConfig(**team.people.model_dump()) if team.people else PeopleConfig()
        drawn = robot.simulated_camera
        half = math.tan(math.radians(drawn.vertical_fov_deg) / 2) * drawn.width / drawn.height
        fov_deg = math.degrees(2 * math.atan(half)), drawn.vertical_fov_deg
        is_simulated = 'camera' in robot.model_fields_set or robot.stock_drivers
        top_speed = robot.max_speed or TOP_SPEED
        body, has_lidar = (
            team.body_of(robot),
            robot.lidar or bool({SCAN, POINTS} & {*robot.sensors}),
        )
        return cls(body, people, top_speed, fov_deg if is_simulated else None, has_lidar)


def views_of_team(team: Team, folder: Path) -> Iterator[CameraView]:
    """Yield one view for each ladder and kind of robot that has no driver of `people`."""
    users: dict[tuple[str, Walker], list[str]] = {}
    for robot in (one for one in team.robots if 'people' not in one.sensors):
        for name in team.ladders_of(robot):
            users.setdefault((name, Walker.of(team, robot)), []).append(robot.name)
    for (name, walker), robots in users.items():
        yield from views_of_file(name, folder, walker, robots)


def views_of_file(
    name: str, folder: Path, walker: Walker = Walker(), robots: Sequence[str] = ()
) -> Iterator[CameraView]:
    """Yield the view of a ladder that finds people from a fixed mount."""
    try:
        ladder = read_yaml(find_config(name, 'ladders', folder), LadderFile)
    except ConfigurationError:
        return  # The check of ladders reports it.
    camera = ladder.camera
    if camera is None or camera.mount is None or not camera.neighbours:
        return
    across, down = fov_deg = camera.fov_deg or walker.fov_deg or D435_DEG
    focal = WIDTH / 2 / math.tan(math.radians(across) / 2)
    height = max(1, round(2 * focal * math.tan(math.radians(down) / 2)))
    calibration, to_base = Calibration.pinhole(WIDTH, height, focal), mounted(camera.mount)
    pipeline = ladder.pipeline_of(ladder.rungs[0], folder)
    still = camera.mount.model_copy(update={'sway': 0.0})
    seen, shown = (
        CameraReader('', one).view_of(
            calibration, to_base, pipeline.preprocess if pipeline else None
        )
        for one in (camera, camera.model_copy(update={'visible_m': 0.0, 'mount': still}))
    )
    source = 'fov_deg' if camera.fov_deg else 'the simulator' if walker.fov_deg else ''
    lens = f'{fov_deg[0]:.0f} by {fov_deg[1]:.0f} degrees'
    lens += f' ({source})' if source else ' (assumed: set camera.fov_deg)'
    yield view_of(ladder, seen, shown, walker, robots, lens)


def view_of(
    ladder: LadderFile,
    seen: Sequence[complex],
    shown: Sequence[complex],
    walker: Walker,
    robots: Sequence[str],
    lens: str,
) -> CameraView:
    """Describe the floor on which a person is `seen`, within all the floor that is `shown`."""
    rung = ladder.rungs[0]
    age_s = (ladder.period_s + ladder.deadline_s) * rung.every
    top_speed = walker.top_speed * ladder.speed_factor_of(rung)
    speed = min(view_speed(seen, age_s, walker.body, walker.people), top_speed)
    ahead_m, floor_m = _reach_m(seen), _reach_m(shown)
    name = f'{ladder.ladder} on {listed(list(robots))}' if robots else ladder.ladder
    summary = f'{name}: with a lens of {lens}, it detects a person up to {ahead_m:.1f} m ahead'
    if ahead_m + 0.2 < floor_m:
        summary += f', and shows the floor up to {floor_m:.1f} m'
    if ahead_m < walker.people.sight_m:
        summary += f'. That counts instead of sight_m, which is {walker.people.sight_m:g}'
    summary += f'. With results {age_s:.2g} s old, this allows {speed:.2f} m/s'
    if walker.people.separation_m:
        summary += f' at a separation of {walker.people.separation_m:g} m'
    elif walker.has_lidar and speed:
        ranged = view_speed(LIDAR_FLOOR, LIDAR_AGE_S, walker.body, walker.people)
        speed = max(speed, min(ranged, top_speed))
        summary += f', and {speed:.2f} m/s with the floor that its range sensor shows'
    if speed <= CREEP_SPEED:
        summary += '. That is no useful speed'
    corners = tuple((round(one.real, 2), round(one.imag, 2)) for one in seen)
    drawing = draw_floor(seen, shown)
    return CameraView(ladder.ladder, tuple(robots), corners, ahead_m, speed, summary, drawing)


def slow_views(views: Sequence[CameraView]) -> Iterator[Finding]:
    """Warn of robots whose best camera holds them to a creep."""
    for view in views:
        best = max(one.speed for one in views if {*one.robots} & {*view.robots})
        if best <= CREEP_SPEED:
            effect = f'only {view.speed:.2f} m/s' if view.speed else 'no walking'
            yield Finding(
                Severity.WARNING,
                'view_too_short',
                f'the camera of {view.ladder} detects a person up to {view.reach_m:.1f} m ahead, '
                f'which allows {effect}; point it ahead and further up, shorten period_s and '
                'deadline_s, or add a sensor that publishes `people`',
            )


def _reach_m(floor: Sequence[complex]) -> float:
    corners = np.array(floor, complex)
    return round(reach_m(lambda points: inside(corners, points), 0j, 1 + 0j, RANGE_M), 1)
