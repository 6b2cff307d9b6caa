# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a large body or a shared load off the walls of the world file, whatever commands it.

A usual body has room to spare on every lane. A large one may have only centimetres in a door,
which is less than a skill or a planned route lets it stray.
"""

from __future__ import annotations

import cmath

import numpy as np

from muster.core.floor.config import FloorConfig
from muster.core.floor.spots import as_xy
from muster.core.site.sizes import LEAST_GAP_M, STEERING_M, WALL_GAP_M
from muster.core.types import Pose2D
from muster.execution.skills import SkillStep, Twist2D
from muster.execution.values import replace
from muster.runtime.files.floor import Floor

AHEAD_S = (0.3, 0.7)
"""[s] of a command at whose ends the body's distance from walls is corrected."""
PROBES = 0.02 * np.array((0, 1, 1j, -1, -1j))
"""[m] around a point, to find the direction away from the wall."""
SECTIONS = np.linspace(0.0, 0.7, 15)[:, None] + 1j * np.linspace(-0.3, 0.3, 61)
"""[m] ahead of a body and to its left: one row for each cross-section of its walk."""
AIM_ROW, TIGHT_SPEED = 3, 0.25
"""The cross-section at whose middle a body aims in a tight opening, and its speed [m/s] there."""
LOAD_GAP_M, LOAD_PROBE_M = 0.02, 0.02
"""[m] that a shared load keeps from walls, and between the points of it that are checked."""
LOAD_SHARES = np.array((1.0, 0.5, 0.25))
"""The shares of a carrier's speed that are tried."""


def off_walls(step: SkillStep, here: Pose2D, floor: Floor, body: FloorConfig) -> SkillStep:
    """Lead a command slowly through the middle of a tight opening, turn it away from the walls
    that it grazes, and stop it if it leads into a wall."""
    wish, at, to_map = step.command, complex(here.x, here.y), cmath.rect(1.0, here.yaw)
    if not (wish.vx or wish.vy):
        return step
    wanted, radius_m = complex(wish.vx, wish.vy) * to_map, body.radius_m
    velocity = _centred(at, wanted, floor, radius_m) or _deflected(at, wanted, floor, radius_m)
    if velocity == wanted:
        return step
    now_m, soon_m = floor.clearance(as_xy(np.array((at, at + AHEAD_S[0] * velocity))))
    velocity = 0j if soon_m < min(now_m, radius_m + STEERING_M) else velocity / to_map
    return replace(step, command=Twist2D(float(velocity.real), float(velocity.imag), wish.wz))


def share_with_load(
    wish: Twist2D, here: Pose2D, other_end: Pose2D, width_m: float, floor: Floor, body: FloorConfig
) -> float:
    """Return the share of a carrier's speed from which it can stop before its load touches a wall.

    The partner is taken to stand. A load that is already too near may move along or away.
    """
    if not (velocity := complex(wish.vx, wish.vy) * cmath.rect(1.0, here.yaw)):
        return 1.0
    metres = np.array([0.0, *map(body.stopping_m, LOAD_SHARES * abs(velocity))])
    stops = complex(here.x, here.y) + metres * velocity / abs(velocity)
    ends = np.full_like(stops, complex(other_end.x, other_end.y))
    rooms_m = floor.line_clearance(as_xy(ends), as_xy(stops), LOAD_PROBE_M)
    is_clear = rooms_m[1:] >= min(rooms_m[0] - 1e-6, width_m / 2 + LOAD_GAP_M)
    return float(LOAD_SHARES[is_clear].max(initial=0.0))


def _centred(at: complex, wanted: complex, floor: Floor, radius_m: float) -> complex:
    """The velocity through a tight opening just ahead; 0 if there is none that the body fits."""
    points = at + SECTIONS * wanted / abs(wanted)
    if floor.clearance(as_xy(points.mean(axis=1))).min() >= radius_m + WALL_GAP_M:
        return 0j
    gaps = floor.clearance(as_xy(points.ravel())).reshape(points.shape) - radius_m
    widest = gaps.max(axis=1)
    fits = np.minimum.accumulate(widest) > LEAST_GAP_M / 2
    # Unlike a corner or a wall ahead, an opening stops getting narrower.
    if not ((fits & (widest < WALL_GAP_M))[:-1] & (np.diff(widest) > -0.005)).any():
        return 0j
    is_middle = gaps[AIM_ROW] > widest[AIM_ROW] - 1e-4  # On a map, it can be a cell wide.
    offset = complex(points[AIM_ROW, is_middle].mean()) - at
    return offset / abs(offset) * min(abs(wanted), TIGHT_SPEED)


def _deflected(at: complex, wanted: complex, floor: Floor, radius_m: float) -> complex:
    """A velocity that keeps the usual gap to walls, or the middle between two that are nearer."""
    velocity = wanted
    for seconds in AHEAD_S:
        probes = np.asarray(at + seconds * velocity + PROBES, complex)
        room_m, east, north, west, south = floor.clearance(as_xy(probes))
        away, short_m = complex(east - west, north - south), radius_m + WALL_GAP_M - room_m
        if short_m > 0.0 and away:
            shifts = away / abs(away) * np.linspace(0.0, short_m, 21)
            velocity += shifts[floor.clearance(as_xy(probes[0] + shifts)).argmax()] / seconds
    return velocity * min(1.0, abs(wanted) / max(abs(velocity), 1e-9))
