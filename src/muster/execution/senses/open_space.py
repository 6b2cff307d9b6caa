# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides where a laser scanner's beams without a return show open space.

A covered beam reads +inf too. So such beams count only while others have a return, or the site is
open all round; and not where the map, or a thing that has been seen, should have ended them.
A cover that was there from the start may have hidden neither, so a beam frees no floor until it,
or one near it, has had a return.
Places are complex numbers in the map [m].
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray
from scipy.ndimage import maximum_filter1d

from muster.core.floor.sight import Mask
from muster.core.segments import Points
from muster.core.types import Pose2D
from muster.execution.scanned_floor import HIGHEST_M, REACH_M
from muster.execution.senses.slow_covers import SlidingEdges, StandingThings
from muster.runtime.files.floor import Floor, floor_of
from muster.runtime.files.world_file import World

WIDE_RAD = 0.35
"""[rad] of beams that lack an expected return, from which the open sector around them is
unknown as a whole. A map has smaller errors."""
PROVES_RAD = 0.4
"""[rad] to either side of a return, within which beams are taken to be uncovered too. The body
is about so wide where it must brake."""
SURE_SHARE = 0.8
"""Of a scanner's range, within which a return is expected."""
MOVES_M, MOVES_M_S, MOVES_RAD = 0.2, 1.5, 0.15
"""By which a return may move between two scans: [m] at once, [m/s], and [rad] by pose errors."""
LEAST_RETURNS, THIN_M = 3, 0.1
"""That must vanish, since dust gives fewer; and [m] around each that a beam must not pass."""
MAP_BEAMS = 90
"""At most so many are compared with the map."""
PROOF_BINS = 180
"""Into which the beams of a scan are sorted, since their number may vary."""
JUMP_M = 0.3
"""[m] between the ranges of two neighbouring beams, from which they end on different things."""


class Sweep(NamedTuple):
    """The beams of one scan, in the map."""

    eye: complex
    ways: Points
    """The direction of each, as a unit vector."""
    metres: NDArray[np.float64]
    is_return: Mask
    """Which have ended beyond the body."""
    is_floor: Mask
    """Which have ended on the floor, as they do for a moment when the body sways."""
    is_open: Mask
    """Which have met nothing, by the driver. Those of one that never says so are the void ones."""
    step_rad: float
    far_m: float


class Site:
    """What a scanner can expect of a world."""

    def __init__(self, world: World) -> None:
        self.world = world
        tall = {
            'walls': tuple(one for one in world.walls if one.height >= HIGHEST_M),
            'boxes': tuple(one for one in world.boxes if one.size[2] >= HIGHEST_M),
            'stairs': (),
        }
        self._tall = world.model_copy(update=tall)
        self._leaves = tuple(map(world.leaf, world.doors))

    def floor(self, level: str) -> Floor:
        """With the solids over which no beam passes."""
        return floor_of(self._tall, level)

    def is_at_door(self, points: Points) -> Mask:
        is_near = np.zeros(len(points), np.bool_)
        for leaf in self._leaves:
            is_near |= np.abs(points - complex(*leaf.center)) < leaf.size[1] / 2 + MOVES_M
        return is_near


class OpenSpace:
    """Follows one scanner."""

    def __init__(self) -> None:
        self._expected: Points = np.empty(0, complex)
        """The newest returns, and the near ones that have vanished."""
        self._has_lost: Mask = np.zeros(1, np.bool_)
        """The beams that have lost their returns, and have had none since."""
        self._pose, self._heard_at = Pose2D(0.0, 0.0), -math.inf
        self._things, self._edges = StandingThings(), SlidingEdges()

    def doubts(
        self, sweep: Sweep, site: Site | None, pose: Pose2D, now: float, load_m: float
    ) -> Mask:
        """Take a scan, and return which of its open beams show nothing. A thing within `load_m`
        of the body may be lifted out of the scan."""
        if pose.level != self._pose.level:
            self._things, self._edges = StandingThings(), SlidingEdges()

        def stays(points: Points) -> Mask:
            is_beyond = np.abs(points - complex(pose.x, pose.y)) > load_m
            return np.asarray(is_beyond if site is None else is_beyond & ~site.is_at_door(points))

        missing = self._missing(sweep, pose, now)
        missing = missing[stays(missing)]
        sure_m = SURE_SHARE * min(sweep.far_m, REACH_M)
        is_sure = sweep.is_return & ~sweep.is_floor & (sweep.metres < SURE_SHARE * sweep.far_m)
        returns = sweep.eye + sweep.ways[is_sure] * sweep.metres[is_sure]
        self._expected = np.concatenate((returns, missing[np.abs(missing - sweep.eye) < sure_m]))
        has_lost = resampled(self._has_lost, len(sweep.ways))
        if 2 * (has_lost & sweep.is_return).sum() >= has_lost.sum():
            has_lost = np.zeros_like(has_lost)
        lacks = sweep.is_open & _passes(sweep, missing)
        has_lost = (has_lost & ~sweep.is_return) | lacks
        has_lost |= self._slowly_lost(sweep, is_sure, stays(self._things.places), sure_m, now)
        self._has_lost = has_lost & _in_wide_sector(sweep, has_lost)
        if site is None or not sweep.is_open.any():
            return sweep.is_open
        floor = site.floor(pose.level)
        if not sweep.is_return.any() and floor.room_at(pose) < sure_m:
            return sweep.is_open
        has_lost = (has_lost & sweep.is_open) | _meets_map(sweep, floor, sure_m)
        return np.asarray(sweep.is_open & (lacks | _in_wide_sector(sweep, has_lost)))

    def _slowly_lost(
        self, sweep: Sweep, is_sure: Mask, stays: Mask, sure_m: float, now: float
    ) -> Mask:
        """The open beams behind which a thing has faded, or beside which a surface has emerged."""
        ends, offsets = sweep.eye + sweep.ways * sweep.metres, self._things.places - sweep.eye
        beams, is_looked_at = _beams_towards(sweep, offsets)
        may_fade = stays & is_looked_at & sweep.is_open[beams] & (np.abs(offsets) < sure_m)
        nearest_m = np.where(sweep.is_return, sweep.metres, math.inf)
        beside_m = np.minimum(np.roll(nearest_m, 1), np.roll(nearest_m, -1))
        half_hidden = ends[is_sure & (sweep.metres > beside_m + JUMP_M)]
        faded = self._things.faded(ends[is_sure], half_hidden, may_fade, now)
        lost = sweep.is_open & _passes(sweep, faded) & (len(faded) >= LEAST_RETURNS)
        is_wide = sweep.is_open & _in_wide_sector(sweep, sweep.is_open)
        is_near = is_sure & (sweep.metres < sure_m)
        before = np.flatnonzero(is_near[:-1] & is_wide[1:])
        after = np.flatnonzero(is_wide[:-1] & is_near[1:]) + 1
        edges, inner = np.concatenate((before, after)), np.concatenate((before + 1, after - 1))
        angles, rad = edges * sweep.step_rad, max(1.5 * sweep.step_rad, 0.02)
        is_cover = self._edges.of_covers(angles, ends[edges], sweep.eye, ends[is_sure], rad)
        sector = _sectors(sweep)
        return np.asarray(lost | is_wide & np.isin(sector, sector[inner[is_cover]]))

    def _missing(self, sweep: Sweep, pose: Pose2D, now: float) -> Points:
        """The expected returns that have neither moved, nor been replaced by another."""
        before, seconds, self._pose, self._heard_at = self._pose, now - self._heard_at, pose, now
        points = self._expected if pose.level == before.level else self._expected[:0]
        if not len(points) or sweep.is_return.all():
            return points[:0]
        beams, is_looked_at = _beams_towards(sweep, offsets := points - sweep.eye)
        offsets = offsets[is_looked_at & ~sweep.is_return[beams]]
        turned = abs(math.remainder(pose.yaw - before.yaw, math.tau))
        moved_m = MOVES_M + MOVES_M_S * seconds + np.abs(offsets) * (MOVES_RAD + turned)
        returns = sweep.ways[sweep.is_return] * sweep.metres[sweep.is_return]
        apart_m = np.abs(offsets[:, np.newaxis] - returns).min(axis=1, initial=math.inf)
        is_missing = apart_m > moved_m
        return np.asarray(sweep.eye + offsets[is_missing & (is_missing.sum() >= LEAST_RETURNS)])


class ProvenBeams:
    """The beams of one scanner that have had a return, so that nothing covered them then."""

    def __init__(self) -> None:
        self._has_returned: Mask = np.zeros(PROOF_BINS, np.bool_)

    def unproven(self, sweep: Sweep) -> Mask:
        """Take a scan, and return its open beams near which none has ever had a return. A scanner
        without any return goes by the site alone, since no turn could prove it."""
        count = len(sweep.ways)
        bins = np.arange(count) * PROOF_BINS // count
        self._has_returned[bins[sweep.is_return]] = True
        span_rad = max(count * sweep.step_rad, PROVES_RAD)
        width = 1 + 2 * round(PROOF_BINS * PROVES_RAD / span_rad)
        mode = 'wrap' if span_rad > math.tau - 2 * sweep.step_rad else 'nearest'
        is_proven = maximum_filter1d(self._has_returned, width, mode=mode)[bins]
        return np.asarray(sweep.is_open & ~is_proven & is_proven.any())


def resampled(beams: Mask, count: int) -> Mask:
    """The same sectors, for a scan with another number of beams."""
    return np.asarray(beams[np.arange(count) * len(beams) // max(count, 1)])


def _beams_towards(sweep: Sweep, offsets: Points) -> tuple[NDArray[np.intp], Mask]:
    """The beam in each direction, and whether the scan has one there."""
    order = np.argsort(np.angle(sweep.ways))
    beams = order[np.searchsorted(np.angle(sweep.ways)[order], np.angle(offsets)) % len(order)]
    return beams, np.abs(np.angle(offsets / sweep.ways[beams])) < 2 * sweep.step_rad


def _passes(sweep: Sweep, points: Points) -> Mask:
    """Which beams pass close by any of some points."""
    seen = (points - sweep.eye)[:, np.newaxis] / sweep.ways
    return np.asarray(((seen.real > 0.0) & (np.abs(seen.imag) < THIN_M)).any(axis=0))


def _meets_map(sweep: Sweep, floor: Floor, metres: float) -> Mask:
    stride = math.ceil(len(sweep.ways) / MAP_BEAMS)
    ends = sweep.eye + metres * sweep.ways[::stride]
    starts = np.broadcast_to((sweep.eye.real, sweep.eye.imag), (len(ends), 2))
    meets = floor.hides(starts, np.column_stack((ends.real, ends.imag)))
    return np.asarray(np.repeat(meets, stride)[: len(sweep.ways)] & sweep.is_open)


def _in_wide_sector(sweep: Sweep, beams: Mask) -> Mask:
    """Which beams share a sector without a return with `WIDE_RAD` of the given ones."""
    sector = _sectors(sweep)
    return np.asarray(np.bincount(sector, beams)[sector] * sweep.step_rad >= WIDE_RAD)


def _sectors(sweep: Sweep) -> NDArray[np.intp]:
    """For each beam, a number that it shares with those from which no return parts it."""
    sector = np.cumsum(sweep.is_return)
    if len(sector) * sweep.step_rad > math.tau - 2 * sweep.step_rad:
        sector[sector == sector[-1]] = 0
    return np.asarray(sector)
