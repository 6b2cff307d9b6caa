# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interface that programs of release 0.6 use for `muster.execution.level_change`."""

from __future__ import annotations

from rclpy.node import Node

from muster.execution import level_change
from muster.execution.level_change import PATIENCE_S as PATIENCE_S
from muster.execution.level_change import RETRY_S as RETRY_S
from muster.execution.level_change import SETTLE_S as SETTLE_S
from muster.ros.skills.body import Body
from muster.ros.skills.map_client import MapClient
from muster.runtime.files.world_file import World


class LevelChange(level_change.LevelChange):
    """Localises a robot after a lift ride, with the map server of its node."""

    def __init__(self, node: Node, body: Body, world: World) -> None:
        self.world, self._client = world, MapClient(node)
        super().__init__(body, self._client)

    def begin(self, level: str, world: World | None = None) -> None:
        super().begin(level, world or self.world)

    def close(self) -> None:
        self._client.close()
