# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Localises a robot after a lift ride: it loads the level's map, and starts from the cabin."""

from __future__ import annotations

import base64
import importlib
import tempfile
from functools import partial
from pathlib import Path
from typing import Any

import yaml
from rclpy.node import Node

from muster.core.types import Pose2D, separation
from muster.ros.base import names
from muster.ros.skills.body import Body
from muster.runtime.files.site_entries import OccupancyMap
from muster.runtime.files.world_file import World

PATIENCE_S = 30.0
RETRY_S = 3.0
"""[s] after which a map is asked for again, or a pose is given again."""
SETTLE_S = 1.0
"""[s] that a localiser gets to act on a pose."""


class LevelChange:
    """Serves one robot, on its skills node's thread."""

    def __init__(self, node: Node, body: Body, world: World) -> None:
        self._node = node
        self._body = body
        self.world = world
        self._client: Any = None
        self._folder: tempfile.TemporaryDirectory[str] | None = None
        self._target = Pose2D(0.0, 0.0)
        self._map: OccupancyMap | None = None
        """The map that has yet to be loaded."""
        self._began_at = 0.0
        self._asked_at: float | None = None

    def close(self) -> None:
        if self._folder is not None:
            self._folder.cleanup()

    def begin(self, level: str) -> None:
        """A ride has ended at a level."""
        body, world = self._body, self.world
        body.change_level(level)
        self._target = self._in_cabin(body.pose)
        grid = next((one for one in world.maps if world.level_of(one.level) == level), None)
        self._map = grid if grid is not None and self._connect() else None
        body.is_localising = self._map is not None or self._target != body.pose
        self._began_at, self._asked_at = body.time(), None

    def step(self) -> None:
        """Go on, if the robot is not localised yet."""
        body = self._body
        if not body.is_localising:
            return
        now, asked_at = body.time(), self._asked_at
        is_settled = self._map is None and asked_at is not None and now - asked_at > SETTLE_S
        if is_settled and body.is_at(self._target):
            body.is_localising = False
        elif now - self._began_at > PATIENCE_S:
            cause = 'its map server did not load the map' if self._map else 'it is not localised'
            body.is_localising = False
            body.lost = f'after the ride to {self._target.level}, {cause}: run `muster locate`'
        elif asked_at is None or now - asked_at > RETRY_S:
            self._asked_at = now
            if self._map is None:
                body.locator.locate(self._target)
            else:
                self._load(self._map)

    def _in_cabin(self, pose: Pose2D) -> Pose2D:
        """The pose in the coordinates of its level. A shaft may lie elsewhere on each map."""
        offers = []
        for lift in self.world.lifts.values():
            cabins = [self.world.pose_of(place) for place in lift.places]
            for new in (at for at in cabins if at.level == pose.level):
                if separation(pose, new) <= lift.width / 2:
                    return pose
                offers += [(complex(pose.x - at.x, pose.y - at.y), new) for at in cabins]
        if not offers:
            return pose
        offset, cabin = min(offers, key=lambda offer: abs(offer[0]))
        return Pose2D(cabin.x + offset.real, cabin.y + offset.imag, pose.yaw, pose.level)

    def _connect(self) -> bool:
        """Whether there is a map server. Both `nav2_msgs` and `nav_msgs` define its service."""
        name = self._node.resolve_service_name(names.LOAD_MAP)
        kinds = dict(self._node.get_service_names_and_types()).get(name)
        if self._client is None and kinds:
            try:
                kind = importlib.import_module(f'{kinds[0].partition("/")[0]}.srv').LoadMap
                self._client = self._node.create_client(kind, name)
            except (ImportError, AttributeError):
                self._node.get_logger().error(f'{name} needs {kinds[0]}: install its package')
        return bool(kinds)

    def _load(self, grid: OccupancyMap) -> None:
        if self._client is None:
            return
        try:
            self._folder = self._folder or tempfile.TemporaryDirectory(prefix='muster_map_')
            path = _write_map(grid, Path(self._folder.name))
        except OSError as error:
            self._node.get_logger().error(f'the map cannot be written for its server: {error}')
            return
        call = self._client.call_async(self._client.srv_type.Request(map_url=str(path)))
        call.add_done_callback(partial(self._loaded, grid))

    def _loaded(self, grid: OccupancyMap, call: Any) -> None:
        response = call.result()
        if grid is self._map and response is not None and response.result == 0:
            self._map = self._asked_at = None


def _write_map(grid: OccupancyMap, folder: Path) -> Path:
    """Write a map in the format of Nav2's map server, and return its YAML file."""
    (folder / 'level.png').write_bytes(base64.b64decode(grid.png))
    place = {'image': 'level.png', 'resolution': grid.resolution, 'origin': list(grid.origin)}
    greys = {'mode': 'trinary', 'negate': 0, 'occupied_thresh': 0.65, 'free_thresh': 0.02}
    path = folder / 'level.yaml'
    path.write_text(yaml.safe_dump(place | greys))
    return path
