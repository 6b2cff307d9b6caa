# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The limits of simulated eyes and hands, which virtual time and PyBullet share."""

from __future__ import annotations

import math
import random
from collections import Counter
from collections.abc import Mapping
from fnmatch import fnmatchcase

import numpy as np
from pydantic import ConfigDict, Field, ValidationError

from muster.core.types import ConfigurationError, Pose2D, separation
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import Strict

STACK_M = 0.3
"""[m] within which loads form one stack, from which hands take the load that they aim for."""
TOUCH_M = 0.8
"""[m] within which no wall hides a load. One that was set down at a shelf may overlap it."""
FAILED_GRASPS, WRONG_GRASPS, SLIPS = 'failed grasps', 'wrong grasps', 'slipped loads'
INTO_M = 0.8


class Handling(Strict):
    """How well all robots of a simulation see and hold loads. The defaults are faultless."""

    model_config = ConfigDict(allow_inf_nan=False)

    sight_m: float | None = Field(default=None, ge=1)
    """[m] Within which a robot sees a load, unless a wall or a box hides it; at least 1. Left out,
    it sees all."""
    recognises_loads: bool = True
    """If false, robots see no load at all."""
    grasp_s: float = Field(default=0.0, ge=0, le=600)
    """[s] That hands take to close."""
    release_s: float = Field(default=0.0, ge=0, le=600)
    """[s] That hands take to open."""
    failed_grasps: float = Field(default=0.0, ge=0, le=1)
    """The share of grasps that close on nothing, from 0 to 1."""
    wrong_grasps: float = Field(default=0.0, ge=0, le=1)
    """The share of grasps that catch another load, if one is within reach."""
    slips_per_m: float = Field(default=0.0, ge=0, le=1)
    """[1/m] How often a carried load slips."""
    containers: list[str] = Field(default=[])
    """The loads that hold others, by name or as in `box_*`. A load that is set down within 0.8 m
    of one goes into it, moves with it, and is grasped only by name."""
    holds_on: bool = False
    """Hands keep their load when the robot's process is killed or frozen. Otherwise they set it
    down after 3 s without commands."""

    def container_for(self, load: str, at: Pose2D, lying: Mapping[str, Pose2D]) -> str:
        """Return the one of some loads into which another goes when it is set down, or ''."""
        boxes = [x for x in (load, *lying) if any(fnmatchcase(x, one) for one in self.containers)]
        near = () if load in boxes else ((separation(at, lying[name]), name) for name in boxes)
        metres, name = min(near, default=(math.inf, ''))
        return name if metres <= INTO_M else ''

    def sees(self, world: World, robot: Pose2D, load: Pose2D, half_m: float = 0.0) -> bool:
        """Return whether a robot recognises a load whose ends are `half_m` from its middle."""
        if self.sight_m is None or not self.recognises_loads:
            return self.recognises_loads
        metres = separation(robot, load) - half_m
        if not TOUCH_M < metres <= self.sight_m:
            return metres <= TOUCH_M
        line = np.array(((robot.x, robot.y), (load.x, load.y)))
        return not floor_of(world, robot.level).between(*line)


def handling_of(given: str | Mapping[str, object]) -> Handling:
    """Read the fields from a mapping or from JSON. Raises ConfigurationError."""
    try:
        if isinstance(given, str):
            return Handling.model_validate_json(given)
        return Handling.model_validate(given)
    except ValidationError as error:
        first, fields = error.errors()[0], ', '.join(Handling.model_fields)
        where = '.'.join(map(str, ('handling', *first['loc'])))
        raise ConfigurationError(f'{where}: {first["msg"]}; the fields are {fields}') from error


class Mishaps:
    """Draws what goes wrong with grasps and carried loads, and counts it."""

    def __init__(
        self, handling: Handling, rng: random.Random, counts: Counter[str] | None = None
    ) -> None:
        self.handling = handling
        self.counts: Counter[str] = Counter() if counts is None else counts
        self._rng = rng

    def caught(self, robot: Pose2D, in_reach: Mapping[str, Pose2D], aim: str) -> str:
        """Return the load on which a robot's hands close, or '' if the grasp fails."""
        names = sorted(in_reach, key=lambda name: (separation(robot, in_reach[name]), name))
        if not names or self._happens(FAILED_GRASPS, self.handling.failed_grasps):
            return ''
        if aim in in_reach and separation(in_reach[aim], in_reach[names[0]]) <= STACK_M:
            names.sort(key=lambda name: name != aim)
        is_wrong = len(names) > 1 and self._happens(WRONG_GRASPS, self.handling.wrong_grasps)
        return names[1] if is_wrong else names[0]

    def slips(self, metres: float) -> bool:
        """Return whether a load slips while it is carried so far. A ride in a lift is infinite."""
        return math.isfinite(metres) and self._happens(SLIPS, metres * self.handling.slips_per_m)

    def _happens(self, what: str, chance: float) -> bool:
        if not chance or self._rng.random() >= chance:
            return False
        self.counts[what] += 1
        return True
