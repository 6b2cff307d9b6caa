# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a lens from all fields of `sensor_msgs/CameraInfo`, or refuses the calibration.

A raw picture is read with K, D and R, and a rectified one with P. As in `image_geometry`, the
optical frame is that in which P projects, so the second camera of a stereo pair is beside its
origin. A picture of another size than the calibration's is taken to be scaled.

Where the fields leave a doubt, each possible lens is returned, and the nearest reading counts. A
field that is nonsense is left out, because K alone describes most cameras well. Only a calibration
that would place people wrongly is refused.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from dataclasses import replace
from functools import lru_cache

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.vision.lens import NO_ROTATION, WHOLE, Calibration, Lens, Window, outline

PLUMB_BOB = ('plumbbob', 'radtan', 'radialtangential', 'brownconrady', 'rationalpolynomial')
FISHEYE = ('equidistant', 'fisheye', 'kannalabrandt', 'kannalabrandt4')
"""The letters of the names that drivers give the models of `sensor_msgs/distortion_models.hpp`."""
SPHERES = re.compile('sphere|omni|unified|^(ds|mei|ucm)$')
"""The names of models whose focal length is that of K, divided by 1 plus the first coefficient."""
LARGEST_XI = 0.35
"""Of that coefficient. Beyond it, K is too far from the truth to be one of the possible lenses."""
SLIGHT = 0.05
"""Up to which further coefficients, such as those of a thin prism, are ignored."""
MILD = 0.1
"""Up to which coefficients that are not understood are taken as radial ones of either sign."""
SKEW = 0.05
"""The share of the focal length up to which a skew is ignored without a warning."""
LEAST_ROI = 16
"""The pixels across the smallest region that can be a picture."""
SAME_RAD = 0.02
"""Within which two possible lenses need not be told apart."""
LARGEST = 1e7
"""No entry of a real calibration is larger."""
_RECTIFIED = re.compile(r'(^|[/_])(rect|rectified|undistorted)($|[/_])')
_RAW = re.compile(r'(^|[/_])raw($|[/_])|(^|/)image_(color|mono)(/compressed)?$')
_AGAIN = 'calibrate the camera again'
_RECTIFY = 'name a rectified picture and set camera.rectified'


def is_rectified_topic(topic: str) -> bool | None:
    """Return what the names of `image_proc` say about a picture; None for another name."""
    return True if _RECTIFIED.search(topic) else False if _RAW.search(topic) else None


def read_lens(
    calibration: Calibration, size: tuple[int, int] | None, is_rectified: bool | None
) -> Lens:
    """Return the likeliest of `read_lenses`."""
    return read_lenses(calibration, size, is_rectified)[0]


@lru_cache(maxsize=32)
def read_lenses(
    calibration: Calibration, size: tuple[int, int] | None, is_rectified: bool | None
) -> tuple[Lens, ...]:
    """Return the lenses that a picture may have. `size` is its width and height, if known.

    There are several if it is not known whether the picture is raw or rectified, how it was
    distorted, or how it got another shape. Without P, K stands in for it. But rectifying may have
    widened the view up to that of the raw picture, so that lens counts too.

    Raises ConfigurationError, whose text continues a sentence about the calibration.
    """
    _check_k(calibration)
    calibration = _without_nonsense(calibration, size)[0]
    if is_rectified is False:
        lenses = _raw(calibration)
    elif is_rectified and (calibration.p[0] or abs(_xi(calibration)) > LARGEST_XI):
        lenses = [_rectified(calibration)]
    else:
        raw, rectified = _raw(calibration), _rectified(calibration)
        lenses = [rectified, *raw] if is_rectified else [*raw, rectified]
    if size is not None and not has_shape(size, own := _size_of(calibration, is_rectified)):
        wider = size[0] * own[1] / (size[1] * own[0])
        lenses += [_cut(one, *shares) for one in lenses for shares in ((wider, 1), (1, 1 / wider))]
    places = np.concatenate([outline((x, x, 1 - x, 1 - x)) for x in (0.0, 0.25)])
    rays = lenses[0].rays(places)
    others = (
        x for x in lenses[1:] if np.linalg.norm(x.rays(places) - rays, axis=-1).max() > SAME_RAD
    )
    return lenses[0], *others


@lru_cache(maxsize=32)
def flaw_of(
    calibration: Calibration, size: tuple[int, int] | None, is_rectified: bool | None
) -> str:
    """Return what is doubtful about a calibration that can be read, as the rest of a sentence."""
    calibration, flaw = _without_nonsense(calibration, size)
    if size is not None and not has_shape(size, own := _size_of(calibration, is_rectified)):
        return (
            f'is for pictures of {own[0]:.0f} x {own[1]:.0f}, but they have {size[0]} x {size[1]}'
        )
    if not is_rectified and len(_raw(calibration)) > 1:
        model, count = calibration.distortion_model, len(calibration.d)
        return f'has a D of {count} coefficients that is no usable {model or "lens"} model'
    return flaw


def has_shape(size: tuple[float, float], other: tuple[float, float]) -> bool:
    """Return whether a picture of one width and height may be the other, evenly scaled."""
    return abs(size[0] * other[1] / max(other[0], 1) - size[1]) <= 1.5 + 0.01 * size[1]


@lru_cache(maxsize=32)
def rotation_of(calibration: Calibration) -> tuple[float, ...]:
    """Return R, or no rotation if it is none."""
    r = np.reshape(calibration.r, (3, 3))
    is_sound = _is_finite(calibration.r) and np.allclose(r @ r.T, np.eye(3), atol=0.01)
    return calibration.r if is_sound and np.linalg.det(r) > 0 else NO_ROTATION


def _raw(calibration: Calibration) -> list[Lens]:
    """The lenses that D may describe."""
    model, name, d = calibration.distortion_model, _name(calibration), calibration.d
    lens = replace(
        _pinhole(calibration, calibration.k, _region(calibration)), rotation=calibration.r
    )
    plain = replace(lens, distortion=(*d, *[0.0] * 8)[:8]) if any(d[:8]) else lens
    fisheye = replace(lens, distortion=(*d, *[0.0] * 4)[:4], is_fisheye=True)
    largest = max(map(abs, d), default=0.0)
    if abs(xi := _xi(calibration)) > LARGEST_XI:
        raise ConfigurationError(
            f'has the distortion model {model!r}; calibrate with plumb_bob, rational_polynomial '
            f'or equidistant, or {_RECTIFY}'
        )
    if name in FISHEYE:
        return [fisheye, *_bent(fisheye, d[4:], SLIGHT)]
    if not largest:
        return [lens]
    if not name and len(d) == 4:
        return [plain, fisheye]
    # A distortion that folds the middle of the picture over cannot be true.
    is_sound = plain.shows(outline((0.25, 0.25, 0.75, 0.75))).all()
    if is_sound and name in ('', *PLUMB_BOB):
        return [plain, *_bent(plain, d[8:], SLIGHT)]
    lenses = [lens, *_bent(lens, d), *[plain] * bool(is_sound and not xi)]
    if name in PLUMB_BOB or (len(d) > 4 and not xi):
        return lenses
    if len(d) == 4 and not xi:
        return [*lenses, fisheye]
    wide = replace(fisheye, fx=lens.fx / (1 + xi), fy=lens.fy / (1 + xi), distortion=(0.0,) * 4)
    return [*lenses, wide] if largest > MILD else lenses


def _bent(lens: Lens, coefficients: Iterable[float], ignored: float = 0.0) -> list[Lens]:
    """The lenses that bound the effect of coefficients that are not understood."""
    largest = max(map(abs, coefficients), default=0.0)
    if largest <= ignored:
        return []
    k1, *others = lens.distortion or (0.0,) * 8
    return [replace(lens, distortion=(k1 + x * min(largest, MILD), *others)) for x in (1, -1)]


def _name(calibration: Calibration) -> str:
    return re.sub('[^a-z]', '', calibration.distortion_model.lower())


def _xi(calibration: Calibration) -> float:
    return calibration.d[0] if calibration.d and SPHERES.search(_name(calibration)) else 0.0


def _rectified(calibration: Calibration) -> Lens:
    try:
        raw = _raw(calibration)[0]
    except ConfigurationError:
        if calibration.do_rectify and any(calibration.roi):
            raise
        raw = None  # P alone places people. Only a black border goes unnoticed.
    lens = _pinhole(calibration, _projection(calibration), _shown_region(calibration, True))
    return lens if raw in (None, lens) else replace(lens, raw=raw)


def _cut(lens: Lens, across: float, down: float) -> Lens:
    """The lens of a picture that shows these shares of the width and height, about the middle."""
    cx, cy = 0.5 + (lens.cx - 0.5) / across, 0.5 + (lens.cy - 0.5) / down
    return replace(lens, fx=lens.fx / across, fy=lens.fy / down, cx=cx, cy=cy, raw=None)


def _shown_region(calibration: Calibration, is_rectified: bool | None) -> Window:
    if is_rectified and calibration.do_rectify and any(calibration.roi):
        return _rectified_region(calibration, _raw(calibration)[0])
    return _region(calibration)


def _size_of(calibration: Calibration, is_rectified: bool | None) -> tuple[float, float]:
    left, top, right, bottom = _shown_region(calibration, is_rectified)
    across, down = (one or 1 for one in calibration.binning)
    return (right - left) / across, (bottom - top) / down


def _rectified_region(calibration: Calibration, raw: Lens) -> Window:
    """The rectangle round the rectified corners of the raw region, as `image_geometry` has it."""
    whole = _pinhole(
        calibration, _projection(calibration), (0, 0, calibration.width, calibration.height)
    )
    corners = whole.places(raw.rays(outline(WHOLE)[::2, ::8].reshape(4, 2)))
    pixels = corners * (calibration.width, calibration.height)
    if not (np.ptp(pixels, axis=0) > 2).all():
        raise ConfigurationError('has a roi that cannot be rectified; name the raw picture')
    (left, top), (right, bottom) = np.ceil(pixels.min(axis=0)), np.floor(pixels.max(axis=0))
    return float(left), float(top), float(right), float(bottom)


def _projection(calibration: Calibration) -> tuple[float, ...]:
    """The left three columns of P. A driver without distortion may fill in K alone."""
    p = calibration.p
    return (*p[:3], *p[4:7], *p[8:11]) if p[0] else calibration.k


def _pinhole(calibration: Calibration, matrix: tuple[float, ...], region: Window) -> Lens:
    """Shares of the picture do not depend on its binning."""
    (fx, _, cx, _, fy, cy), (left, top, right, bottom), p = matrix[:6], region, calibration.p
    width, height = right - left, bottom - top
    centre = (-p[3] / p[0], -p[7] / p[5], 0.0) if p[0] else (0.0, 0.0, 0.0)
    return Lens(fx / width, fy / height, (cx - left) / width, (cy - top) / height, centre=centre)


def _region(calibration: Calibration) -> Window:
    """The part of the sensor that the raw picture shows, in unbinned pixels."""
    left, top, width, height = calibration.roi
    if not any(calibration.roi):
        return 0, 0, calibration.width, calibration.height
    if not _has_roi_inside(calibration):
        raise ConfigurationError(
            f'has a roi of {width} x {height} at ({left}, {top}), which is no part of its '
            f"{calibration.width} x {calibration.height} pixels; check the camera's driver"
        )
    return left, top, left + width, top + height


def _check_k(calibration: Calibration) -> None:
    (fx, _, cx, _, fy, cy, *last), size = calibration.k, (calibration.width, calibration.height)
    if not (_is_finite(calibration.k) and min(fx, fy, *size) > 0):
        raise ConfigurationError('has no valid focal length or size; calibrate the camera')
    if any(last[:2]) and not (cx or cy):
        raise ConfigurationError(f'has a K that is no camera matrix; {_AGAIN}')
    # The point of a picture that is cut may lie anywhere. But these are the marks of a K for
    # larger pictures, and of one that is not in pixels.
    less, more = sorted((cx / size[0], cy / size[1]))
    if (more > 0.98 and less > 0.6) or max(-less, more) < 0.02:
        raise ConfigurationError(
            f'has its principal point at ({cx:g}, {cy:g}), which does not fit its '
            f'{size[0]} x {size[1]} pixels; {_AGAIN}'
        )


def _without_nonsense(
    calibration: Calibration, size: tuple[int, int] | None
) -> tuple[Calibration, str]:
    """Return a calibration without the fields that cannot be true, and what was left out."""
    p, r, d, flaws = list(calibration.p), rotation_of(calibration), calibration.d, []
    if any(calibration.r) and r != calibration.r:
        flaws.append('an R that is no rotation')
    if max(abs(calibration.k[1]), abs(calibration.k[3])) > SKEW * calibration.k[0]:
        flaws.append('a skew in K')
    if not _is_finite(d):
        d, flaws = (), [*flaws, 'a D that is not finite']
    if any(p) and not _is_projection(calibration):
        p, flaws = [0.0] * 12, [*flaws, 'a P that is no camera matrix']
    elif p[0] and not (_is_finite(p) and math.hypot(p[3] / p[0], p[7] / p[5]) <= 1.0):
        p[3::4], flaws = (0.0, 0.0, 0.0), [*flaws, 'a P whose Tx is no stereo baseline']
    calibration = replace(calibration, p=tuple(p), r=r, d=d)
    if size == (calibration.width, calibration.height):  # The picture is neither cut nor binned.
        calibration = replace(calibration, roi=(0, 0, 0, 0), binning=(0, 0))
    elif min(calibration.roi[2:]) < LEAST_ROI:
        calibration = replace(calibration, roi=(0, 0, 0, 0))
    elif not _has_roi_inside(calibration) and not _looks_cut(calibration, size):
        calibration = replace(calibration, roi=(0, 0, 0, 0))
        flaws.append('a roi beyond its pixels')
    return calibration, f'has {" and ".join(flaws)}' if flaws else ''


def _has_roi_inside(calibration: Calibration) -> bool:
    left, top, width, height = calibration.roi
    return left + width <= calibration.width and top + height <= calibration.height


def _looks_cut(calibration: Calibration, size: tuple[int, int] | None) -> bool:
    """Whether the picture has the shape of the roi, and not that of the whole sensor."""
    whole = calibration.width, calibration.height
    return size is not None and has_shape(size, calibration.roi[2:]) and not has_shape(size, whole)


def _is_projection(calibration: Calibration) -> bool:
    fx, skew, cx, shear, fy, cy, *last = matrix = _projection(calibration)
    is_upright = max(abs(skew), abs(shear)) <= SKEW * fx and not any(last[:2])
    is_placeholder = fx <= 1.0 < calibration.k[0] or not (cx or cy)
    return (
        bool(calibration.p[0]) and _is_finite(matrix) and fy > 0 and is_upright
    ) and not is_placeholder


def _is_finite(entries: Iterable[float]) -> bool:
    return all(abs(one) < LARGEST for one in entries)
