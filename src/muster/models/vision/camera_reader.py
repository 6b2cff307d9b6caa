# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a picture's boxes into a reading: who is where, and which floor is free.

The inference node, the simulation and the benchmark all use it. It does no I/O.
"""

from __future__ import annotations

from dataclasses import replace
from functools import lru_cache
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

from muster.core.people_reading import PeopleReading, SeenPerson
from muster.core.types import ConfigurationError, Pose2D
from muster.models.vision.blindness import FROZEN, FreezeWatch, examine, has_moved
from muster.models.vision.calibration import (
    flaw_of,
    has_shape,
    is_rectified_topic,
    read_lenses,
    rotation_of,
)
from muster.models.vision.floor_view import PERSON_M, RANGE_M, floor_in_view
from muster.models.vision.lens import WHOLE, Array, Calibration, Lens, Window
from muster.models.vision.person_place import AGREE_M, foot_range, place_person
from muster.models.vision.positions import check_optical
from muster.models.vision.preprocess import given_part
from muster.models.vision.settings import CameraSource, PreprocessEntry
from muster.models.vision.viewpoint import Viewpoint

LEAST_PIXELS = 32
"""The height in the model's input below which a person is not counted on being detected."""
CARRIED_M = 0.5
"""The depth within which a load or a cover may move with the camera, and so never change."""
WALKS_M, WALKS_RAD = 0.01, 0.02
"""Motion between two pictures that shows a gait."""


class CameraReader:
    """Follows one camera. `source` is the identity of its readings."""

    def __init__(self, source: str, camera: CameraSource) -> None:
        self.source, self._camera = source, camera
        self._pictures, self._depths = FreezeWatch(), FreezeWatch()
        self._odometry: Pose2D | None = None
        self.warning = ''
        """What makes the newest reading more cautious than it need be, and the remedy."""

    @property
    def repeats(self) -> int:
        """How many times in a row the same picture has come again."""
        return self._pictures.repeats

    @property
    def is_rectified(self) -> bool | None:
        """None if neither the file nor the topic's name tells."""
        stated = self._camera.rectified
        return is_rectified_topic(self._camera.topic) if stated is None else stated

    def lens(self, calibration: Calibration, size: tuple[int, int] | None = None) -> Lens:
        """Return the likeliest lens of a picture of this size. Raises ConfigurationError."""
        return self._lenses(calibration, size)[0]

    def _lenses(self, calibration: Calibration, size: tuple[int, int] | None) -> tuple[Lens, ...]:
        try:
            return read_lenses(calibration, size, self.is_rectified)
        except ConfigurationError as error:
            raise ConfigurationError(f'{self._camera.info_topic} {error}') from None

    def read(
        self,
        boxes: ArrayLike,
        calibration: Calibration,
        to_base: Array,
        *,
        picture: NDArray[np.uint8] | None = None,
        depth: NDArray[Any] | None = None,
        odometry: Pose2D | None = None,
        others: ArrayLike = (),
        is_delay_unknown: bool = False,
        preprocess: PreprocessEntry | None = None,
        tilt: float = 0.0,
    ) -> PeopleReading:
        """Read the next picture. Its people are in the order of the boxes.

        Parameters
        ----------
        boxes, others : rows that begin with left, top, right and bottom as shares of the picture,
            of the people and of the other things that were detected.
        to_base : from the optical frame to the floor beneath the robot, at the picture's time.
        picture : (height, width, 3). Without it, blindness goes unnoticed.
        depth : [m] registered with the picture, with the special values of REP 117.
        odometry : the robot's pose at that time. It shows a frozen picture, and a gait.
        preprocess : of the rung that found the boxes, which may have seen only a part.
        tilt : [rad] by which `to_base` may be wrong.

        Raises
        ------
        ConfigurationError
            with the cause and the remedy, if the picture cannot be read rightly.
        """
        size = None if picture is None else (picture.shape[1], picture.shape[0])
        lenses = self._lenses(calibration, size)
        self.warning = self._lens_warning(calibration, size, len(lenses))
        check_optical(to_base)
        size = size or size_in(calibration)
        depth = None if depth is None else self._if_aligned(depth, size)
        if depth is not None and self._depths.is_frozen(depth, to_base, odometry):
            depth = np.where(depth < CARRIED_M, depth, np.nan)
        given = [_given(lens, size, preprocess) for lens in lenses]
        range_m = min(metres for _, metres in given)
        cause, dark = ('', None) if picture is None else examine(picture, depth)
        if picture is not None and self._pictures.is_frozen(picture, to_base, odometry):
            cause = cause or FROZEN
        if self._pictures.is_suspect:
            is_delay_unknown = True
            self.warning = (
                f'the picture on {self._camera.topic} has lost its noise, and may be frozen; '
                "restart the camera's driver"
            )
        sway = max(self._sway(odometry), tilt)
        views = [Viewpoint(lens, to_base, depth, dark, sway) for lens, _ in given]
        views += [other for one in views for other in _other_frame(one, rotation_of(calibration))]
        view = views[0]
        found, things = _boxes(boxes), _boxes(others)
        people = tuple(
            _nearest([place_person(x, box, [*found[:n], *found[n + 1 :], *things]) for x in views])
            for n, box in enumerate(found)
        )
        if cause:
            blindness = f'the picture on {self._camera.topic} {cause}'
            return PeopleReading(self.source, people, (), view.eye, blindness, is_delay_unknown)
        ranges = [(box, abs(one.at - view.eye)) for box, one in zip(found, people, strict=True)]
        standing = [(box, min(foot_range(one, box) for one in views)) for box in things]
        floors = [
            floor_in_view(one, self._camera.visible_m, range_m, ranges, standing) for one in views
        ]
        floor = min(floors, key=_area)
        return PeopleReading(self.source, people, floor, view.eye, '', is_delay_unknown)

    def view_of(
        self, calibration: Calibration, to_base: Array, preprocess: PreprocessEntry | None = None
    ) -> tuple[complex, ...]:
        """Return the floor of a reading of an empty hall, while the robot walks."""
        lens, range_m = _given(self.lens(calibration), size_in(calibration), preprocess)
        sway = self._camera.mount.sway if self._camera.mount else 0.0
        return floor_in_view(Viewpoint(lens, to_base, sway=sway), self._camera.visible_m, range_m)

    def _lens_warning(
        self, calibration: Calibration, size: tuple[int, int] | None, lenses: int
    ) -> str:
        camera = self._camera
        if flaw := flaw_of(calibration, size, self.is_rectified):
            return f'{camera.info_topic} {flaw}, so people may be misplaced; calibrate it again'
        if lenses == 1:
            return ''
        if self.is_rectified:
            return f'{camera.info_topic} lacks P, so people may be placed too near; calibrate it'
        return (
            f'the name {camera.topic} says neither raw nor rectified, so people may be placed too '
            'near; set camera.rectified to true or false'
        )

    def _sway(self, odometry: Pose2D | None) -> float:
        """A fixed mount is true only of a robot that stands. tf follows the gait."""
        before, self._odometry, mount = self._odometry, odometry, self._camera.mount
        is_first = before is None and odometry is not None
        walks = is_first or has_moved(before, odometry, WALKS_M, WALKS_RAD)
        return mount.sway if mount is not None and walks else 0.0

    def _if_aligned(self, depth: NDArray[Any], size: tuple[int, int]) -> NDArray[Any] | None:
        """A depth of another shape may be of another view, so the feet alone place people."""
        height, width = depth.shape
        if has_shape((width, height), size):
            return depth
        self.warning = (
            f'the depth on {self._camera.depth} has {width} x {height} pixels, so it is not '
            f'registered with pictures of {size[0]} x {size[1]}, and places nobody; name an '
            'aligned depth, or publish its own camera_info beside it'
        )
        return None


def _given(
    lens: Lens, size: tuple[int, int], preprocess: PreprocessEntry | None
) -> tuple[Lens, float]:
    """The lens as far as the model sees through it, and the range of its detections."""
    window, rows = (WHOLE, size[1]) if preprocess is None else given_part(size, preprocess)
    range_m = min(RANGE_M, PERSON_M * lens.fy * min(rows, size[1]) / LEAST_PIXELS)
    return _through(lens, window), range_m


@lru_cache(maxsize=32)
def _through(lens: Lens, window: Window) -> Lens:
    return replace(lens, window=window)


def size_in(calibration: Calibration) -> tuple[int, int]:
    """Return the width and height of the pictures that a calibration describes."""
    width, height = calibration.roi[2:]
    across, down = (one or 1 for one in calibration.binning)
    return (width or calibration.width) // across, (height or calibration.height) // down


def _other_frame(view: Viewpoint, r: tuple[float, ...]) -> list[Viewpoint]:
    """Drivers of stereo pairs differ in whether the optical frame is turned by R. Both count."""
    turn = np.eye(4)
    turn[:3, :3] = np.reshape(r, (3, 3)).T
    if np.abs(turn - np.eye(4)).max() < 0.002:
        return []
    return [replace(view, to_base=view.to_base @ turn)]


def _nearest(places: list[SeenPerson]) -> SeenPerson:
    """Places that disagree give a bound."""
    nearest = min(places, key=lambda one: abs(one.at))
    farthest_m = max(abs(one.farthest or one.at) for one in places)
    if not nearest.at or farthest_m <= abs(nearest.farthest or nearest.at) + AGREE_M:
        return nearest
    return SeenPerson(nearest.at, nearest.at * farthest_m / abs(nearest.at))


def _boxes(rows: ArrayLike) -> list[Array]:
    """A decoder may give corners in any order, and a box without area."""
    table = np.asarray(rows, float)
    corners = np.sort(np.atleast_2d(table)[:, :4].reshape(-1, 2, 2), 1) if table.size else ()
    return [one.ravel().clip(0.0, 1.0) + np.array((-1e-6, -1e-6, 1e-6, 1e-6)) for one in corners]


def _area(corners: tuple[complex, ...]) -> float:
    pairs = zip(corners, corners[1:] + corners[:1], strict=True)
    return sum((one.conjugate() * other).imag for one, other in pairs) / 2
