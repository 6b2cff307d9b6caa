# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a picture that shows nothing from one of a plain floor or wall.

A picture is blind if it is black, white or mere noise, if its depth shows a cover on the lens, or
if it stays the same to the bit while the camera moves. A lit plain surface is none of these, since
a sensor's noise is small beside its brightness and changes with every picture.

A simulated or compressed camera may repeat a still scene to the bit. One whose noise has shown at
rest does not, so its repeats are suspect even before the robot moves.
"""

from __future__ import annotations

import math
import zlib
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.models.vision.lens import Array

ROWS, COLUMNS = 12, 16
"""Of the grid of blocks in which brightness is averaged."""
BLACK, DARK, WHITE, PLAIN = 10.0, 24.0, 246.0, 10.0
"""Of 255: levels of brightness, and the contrast below which a picture is plain."""
NOISE = 0.3
"""The share of a plain picture's brightness above which noise drowns whatever it might show."""
MOVED_M, MOVED_RAD = 0.1, 0.1
"""Motion that changes every real picture, and that a standing robot's odometry does not feign."""
COVER_M = 0.1
"""The depth of something that lies on the lens."""
AT_REST = 0.001
"""[m, rad] of motion below which most pixels change only by noise."""
IN_A_ROW = 3
"""Pictures at rest that show a sensor's noise, and repeats that then make it suspect."""
FROZEN = "stays the same while the camera moves; restart the camera's driver"


class FreezeWatch:
    """Follows the pictures, or the depths, of one camera."""

    def __init__(self) -> None:
        self._checksum: int | None = None
        self._to_base: Array = np.eye(4)
        self._odometry: Pose2D | None = None
        """Where the camera and the robot were when the present pixels first came."""
        self._is_frozen = False
        self.repeats = 0
        """How many times the present pixels have come again."""
        self._sample: NDArray[Any] = np.empty(0)
        self._noisy = 0
        """Pictures in a row that have changed nearly everywhere at rest, up to `IN_A_ROW`."""

    @property
    def is_suspect(self) -> bool:
        """Whether the pixels have lost the noise that they had at rest."""
        return min(self._noisy, self.repeats) >= IN_A_ROW

    def is_frozen(self, pixels: NDArray[Any], to_base: Array, odometry: Pose2D | None) -> bool:
        """Take the next pixels. Returns whether they have stayed the same during motion."""
        checksum = zlib.crc32(np.ascontiguousarray(pixels).data)
        if checksum != self._checksum:
            self._note_noise(pixels[::8, ::8].copy(), to_base, odometry)
        self.repeats = self.repeats + 1 if checksum == self._checksum else 0
        if checksum != self._checksum:
            self._checksum, self._is_frozen = checksum, False
            self._to_base, self._odometry = to_base.copy(), None
        self._odometry = self._odometry or odometry
        self._is_frozen |= has_moved(self._odometry, odometry, MOVED_M, MOVED_RAD)
        self._is_frozen |= bool(np.abs(self._to_base - to_base).max() > MOVED_RAD)
        return self._is_frozen

    def _note_noise(self, sample: NDArray[Any], to_base: Array, odometry: Pose2D | None) -> None:
        before, self._sample = self._sample, sample
        if self.repeats:
            self._noisy = 0  # It repeats itself although it works.
        elif self._noisy < IN_A_ROW:
            is_at_rest = (
                odometry is not None
                and not has_moved(self._odometry, odometry, AT_REST, AT_REST)
                and np.abs(self._to_base - to_base).max() <= AT_REST
            )
            is_noisy = is_at_rest and before.shape == sample.shape
            self._noisy = self._noisy + 1 if is_noisy and np.mean(before != sample) > 0.5 else 0


def examine(
    picture: NDArray[np.uint8], depth: NDArray[Any] | None
) -> tuple[str, NDArray[np.bool_] | None]:
    """Return why a picture shows nothing, if so, and a grid of its black parts, if it has any."""
    levels, noise = _blocks(picture)
    return _emptiness(levels, noise, depth), levels <= BLACK if levels.min() <= BLACK else None


def has_moved(then: Pose2D | None, now: Pose2D | None, metres: float, radians: float) -> bool:
    """Return whether both poses are known, and differ by more than this."""
    if then is None or now is None:
        return False
    turned = abs(math.remainder(now.yaw - then.yaw, math.tau))
    return math.hypot(now.x - then.x, now.y - then.y) > metres or turned > radians


def _emptiness(levels: Array, noise: float, depth: NDArray[Any] | None) -> str:
    """A few blocks are left out, for a lamp or a driver's caption."""
    darkest, middle, brightest = np.percentile(levels, (4, 50, 96))
    is_plain = brightest - darkest < PLAIN + noise / 2
    if brightest <= (DARK if is_plain else BLACK):
        return 'is black; uncover the lens, or switch on the light'
    if darkest >= WHITE:
        return "is white; shade the lens, or check the camera's exposure"
    if is_plain and noise > NOISE * middle:
        return (
            "shows only noise; uncover the lens, switch on the light, or check the camera's cable"
        )
    if depth is not None:
        some = depth[::4, ::4]
        is_covered = ((some > 0.0) & (some < COVER_M)) | ((some == -np.inf) & is_plain)
        if is_covered.mean() > 0.95:
            return "shows only something at the lens; uncover it, or check the depth's unit"
    return ''


def _blocks(picture: NDArray[np.uint8]) -> tuple[Array, float]:
    """The mean of each block's brightest colour, and the deviation of the pixels' noise."""
    height, width = picture.shape[:2]
    rows = np.linspace(0, height - 1, 8 * ROWS).astype(int)
    columns = np.linspace(0, width - 1, 8 * COLUMNS).astype(int)
    pixels = np.atleast_3d(picture)[rows][:, columns].astype(np.float32)
    levels = pixels.reshape(ROWS, 8, COLUMNS, -1).mean(axis=1)
    levels = levels.reshape(ROWS, COLUMNS, 8, -1).mean(axis=2).max(axis=-1)
    lines = np.atleast_3d(picture)[rows[::4]].astype(np.float32)
    steps = np.abs(np.diff(lines, axis=1))
    # The median leaves out edges. Neighbours with a deviation of 1 differ by about 1.
    return levels.astype(float), float(np.median(steps)) if steps.size else 0.0
