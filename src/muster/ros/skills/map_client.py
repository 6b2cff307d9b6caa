# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks a robot's map server to load the map of a level."""

from __future__ import annotations

import base64
import importlib
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import yaml
from rclpy.node import Node

from muster.ros.base import names
from muster.runtime.files.site_entries import OccupancyMap


class MapClient:
    """A `MapServer` for one robot, on its skills node's thread."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._client: Any = None
        self._folder: tempfile.TemporaryDirectory[str] | None = None

    def close(self) -> None:
        if self._folder is not None:
            self._folder.cleanup()

    def connect(self) -> bool:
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

    def load(self, grid: OccupancyMap, on_loaded: Callable[[], None]) -> None:
        if self._client is None:
            return
        try:
            self._folder = self._folder or tempfile.TemporaryDirectory(prefix='muster_map_')
            path = _write_map(grid, Path(self._folder.name))
        except OSError as error:
            self._node.get_logger().error(f'the map cannot be written for its server: {error}')
            return
        call = self._client.call_async(self._client.srv_type.Request(map_url=str(path)))
        call.add_done_callback(partial(_answered, on_loaded))


def _answered(on_loaded: Callable[[], None], call: Any) -> None:
    response = call.result()
    if response is not None and response.result == 0:
        on_loaded()


def _write_map(grid: OccupancyMap, folder: Path) -> Path:
    """Write a map in the format of Nav2's map server, and return its YAML file."""
    (folder / 'level.png').write_bytes(base64.b64decode(grid.png))
    place = {'image': 'level.png', 'resolution': grid.resolution, 'origin': list(grid.origin)}
    greys = {'mode': 'trinary', 'negate': 0, 'occupied_thresh': 0.65, 'free_thresh': 0.02}
    path = folder / 'level.yaml'
    path.write_text(yaml.safe_dump(place | greys))
    return path
