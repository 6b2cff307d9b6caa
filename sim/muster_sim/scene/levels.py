# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lays the levels of a building side by side on one floor, for the physics engine.

Everything in the simulator then stays two-dimensional. Sensors subtract a level's offset, so
robots see the coordinates of the world file, and a lift moves its load from one level's area to
another's. Occupancy maps become boxes here.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypeVar

from muster.core.types import Pose2D
from muster.runtime.files.occupancy import solid_boxes
from muster.runtime.files.world_file import Box, Door, Point, Stairs, World

GAP_M = 20.0
"""[m] between two levels: more than robots sense."""

Centred = TypeVar('Centred', Box, Stairs)


@dataclass(frozen=True)
class LevelLayout:
    """Where each level lies along the x axis. The default is a world without levels."""

    names: tuple[str, ...] = ('',)
    x_min: float = 0.0
    pitch_m: float = 1.0

    @classmethod
    def of(cls, world: World) -> LevelLayout:
        x_min, _, x_max, _ = world.bounds
        return cls(tuple(world.levels) or ('',), x_min, x_max - x_min + GAP_M)

    def offset(self, level: str) -> float:
        """[m] added to x on a level; '' is the first."""
        return self.pitch_m * self.names.index(level) if level else 0.0

    def level_at(self, x: float) -> str:
        """The level in whose area an x [m] of the physics engine lies."""
        if len(self.names) == 1:
            return self.names[0]
        index = int((x - self.x_min + GAP_M / 2) // self.pitch_m)
        return self.names[min(max(index, 0), len(self.names) - 1)]

    def offset_at(self, x: float) -> float:
        return self.offset(self.level_at(x))

    def in_site(self, pose: Pose2D) -> Pose2D:
        """A pose of the physics engine, as the world file would give it."""
        level = self.level_at(pose.x)
        return Pose2D(pose.x - self.offset(level), pose.y, pose.yaw, level)

    def flatten(self, world: World) -> World:
        """The world with one level, and without maps, lifts and zones."""
        x_min, y_min, x_max, y_max = world.bounds
        boxes = (*world.boxes, *(box for grid in world.maps for box in solid_boxes(grid)))
        walls = (
            wall.model_copy(
                update={
                    'start': self._moved(wall.start, wall.level),
                    'end': self._moved(wall.end, wall.level),
                    'level': '',
                }
            )
            for wall in world.walls
        )
        places = {
            name: place.model_copy(update={'x': place.x + self.offset(place.level), 'level': ''})
            for name, place in world.places.items()
        }
        flat = {
            'bounds': (x_min, y_min, x_max + self.offset(self.names[-1]), y_max),
            'walls': tuple(walls),
            'boxes': tuple(map(self._centred, boxes)),
            'stairs': tuple(map(self._centred, world.stairs)),
            'doors': tuple(self._door(door, world.door_pose(door).level) for door in world.doors),
            'places': places,
        }
        return world.model_copy(
            update={**flat, 'levels': {}, 'lifts': {}, 'zones': {}, 'maps': ()}
        )

    def _moved(self, point: Point, level: str) -> Point:
        return point[0] + self.offset(level), point[1]

    def _centred(self, thing: Centred) -> Centred:
        center = self._moved(thing.center, thing.level)
        return thing.model_copy(update={'center': center, 'level': ''})

    def _door(self, door: Door, level: str) -> Door:
        posts = door.posts and tuple(self._moved(post, level) for post in door.posts)
        return door.model_copy(update={'posts': posts, 'level': ''})
