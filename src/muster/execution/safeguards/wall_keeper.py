# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a large body off the walls of the world file, whatever commands it.

A usual body has room to spare on every lane. A large one may have only centimetres in a door,
which is less than a skill or a planned route lets it stray.
"""

from __future__ import annotations

import cmath

import numpy as np

from muster.core.floor.config import FloorConfig
from muster.core.floor.spots import as_xy
from muster.core.site.sizes import WALL_GAP_M
from muster.core.types import Pose2D
from muster.execution.skills import SkillStep, Twist2D
from muster.execution.values import replace
from muster.runtime.files.floor import Floor

AHEAD_S = (0.3, 0.7)
"""[s] of a command at whose ends the body's distance from walls is corrected."""
PROBES = 0.02 * np.array((0, 1, 1j, -1, -1j))
"""[m] around a point, to find the direction away from the wall."""


def off_walls(step: SkillStep, here: Pose2D, floor: Floor, body: FloorConfig) -> SkillStep:
    """Turn a command away from the walls that it grazes, and stop one that leads into a wall."""
    wish, at, to_map = step.command, complex(here.x, here.y), cmath.rect(1.0, here.yaw)
    if not (wish.vx or wish.vy):
        return step
    velocity = wanted = complex(wish.vx, wish.vy) * to_map
    for seconds in AHEAD_S:
        probes = np.asarray(at + seconds * velocity + PROBES, complex)
        room_m, east, north, west, south = floor.clearance(as_xy(probes))
        away, short_m = complex(east - west, north - south), body.radius_m + WALL_GAP_M - room_m
        if short_m > 0.0 and away:
            velocity += away / abs(away) * short_m / seconds
    if velocity == wanted:
        return step
    velocity *= min(1.0, abs(wanted) / max(abs(velocity), 1e-9))
    now_m, soon_m = floor.clearance(as_xy(np.array((at, at + AHEAD_S[0] * velocity))))
    velocity = 0j if soon_m < min(now_m, body.radius_m + WALL_GAP_M / 4) else velocity / to_map
    return replace(step, command=Twist2D(float(velocity.real), float(velocity.imag), wish.wz))
