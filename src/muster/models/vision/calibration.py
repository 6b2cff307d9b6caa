# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a lens from all fields of `sensor_msgs/CameraInfo`, or refuses the calibration.

A raw picture is read with K, D and R, and a rectified one with P. As in `image_geometry`, the
optical frame is that in which P projects, so the second camera of a stereo pair is beside its
origin. A picture of another size than the calibration's is taken to be scaled, if it has the same
shape. Where it is not known how a picture was rectified, each possible lens is returned.
"""

from __future__ import annotations

import math
import re
from dataclasses import replace
from functools import lru_cache

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.vision.lens import NO_ROTATION, WHOLE, Calibration, Lens, Window, outline

COEFFICIENTS = {'plumb_bob': (4, 5, 8), 'rational_polynomial': (4, 5, 8), 'equidistant': (4,)}
"""The lengths of D for each model of `sensor_msgs/distortion_models.hpp`."""
PLUMB_BOB = ('', 'plumbbob', 'radtan', 'radialtangential', 'brownconrady')
"""The letters of the names that drivers give that model."""
SLIGHT = 0.01
"""Up to which the coefficients of a thin prism and a tilted sensor are ignored."""
SAME_RAD = 0.02
"""Within which the raw and the rectified picture of a lens need not be told apart."""
LARGEST = 1e7
"""No entry of a real calibration is larger."""
_RECTIFIED = re.compile(r'(^|[/_])(rect|rectified|undistorted)($|[/_])')
_RAW = re.compile(r'(^|[/_])raw($|[/_])|(^|/)image_(color|mono)(/compressed)?$')
_AGAIN = 'calibrate the camera again'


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

    There are two if the raw and the rectified picture differ, and it is not known which this is.
    Without P, K stands in for it. But rectifying may have widened the view up to that of the raw
    picture, so that lens counts too.

    Raises ConfigurationError, whose text continues a sentence about the calibration.
    """
    _check_matrices(calibration)
    if is_rectified is False:
        return (_raw(calibration, size),)
    if is_rectified and calibration.p[0]:
        return (_rectified(calibration, size),)
    raw, rectified = _raw(calibration, size), _rectified(calibration, size)
    lenses = (rectified, raw) if is_rectified else (raw, rectified)
    places = np.concatenate([outline((x, x, 1 - x, 1 - x)) for x in (0.0, 0.25)])
    apart_rad = np.linalg.norm(raw.rays(places) - rectified.rays(places), axis=-1).max()
    return lenses if apart_rad > SAME_RAD else lenses[:1]


def _raw(calibration: Calibration, size: tuple[int, int] | None) -> Lens:
    region = _region(calibration)
    _check_size(calibration, region, size)
    model, d = calibration.distortion_model, calibration.d
    if re.sub('[^a-z]', '', model.lower()) in PLUMB_BOB and (model or len(d) != 4):
        model = 'plumb_bob'  # Four coefficients without a name may be a fisheye's.
    lens = _pinhole(calibration, calibration.k, region)
    lens = replace(lens, rotation=calibration.r if any(calibration.r) else NO_ROTATION)
    if model == 'equidistant' and not any(d[4:]):  # Some drivers send five coefficients.
        return replace(lens, distortion=(*d, 0.0, 0.0, 0.0, 0.0)[:4], is_fisheye=True)
    if not any(d) and (model in COEFFICIENTS or model.lower() in ('', 'none', 'pinhole')):
        return lens
    if model not in COEFFICIENTS:
        raise ConfigurationError(
            f'has the distortion model {model!r}; calibrate with one of '
            f'{", ".join(COEFFICIENTS)}, or name a rectified picture'
        )
    if len(d[:8]) not in COEFFICIENTS[model] or any(abs(one) > SLIGHT for one in d[8:]):
        raise ConfigurationError(
            f'has {len(d)} coefficients in D, which is no {model} model; {_AGAIN}, or name a '
            'rectified picture'
        )
    lens = replace(lens, distortion=(*d, 0.0, 0.0, 0.0, 0.0)[:8])
    if not lens.shows(outline((0.25, 0.25, 0.75, 0.75))).all():
        raise ConfigurationError(f'has a distortion that folds the picture over; {_AGAIN}')
    return lens


def _rectified(calibration: Calibration, size: tuple[int, int] | None) -> Lens:
    region, matrix = _region(calibration), _projection(calibration)
    try:
        raw = _raw(calibration, None)
    except ConfigurationError:
        if calibration.do_rectify and any(calibration.roi):
            raise
        raw = None  # P alone places people. Only a black border goes unnoticed.
    if raw is not None and calibration.do_rectify and any(calibration.roi):
        region = _rectified_region(calibration, raw)
    _check_size(calibration, region, size)
    lens = _pinhole(calibration, matrix, region)
    return lens if raw in (None, lens) else replace(lens, raw=raw)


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
    if not (0 < width <= calibration.width - left and 0 < height <= calibration.height - top):
        raise ConfigurationError(
            f'has a roi of {width} x {height} at ({left}, {top}), which is no part of its '
            f"{calibration.width} x {calibration.height} pixels; check the camera's driver"
        )
    return left, top, left + width, top + height


def _check_size(calibration: Calibration, region: Window, size: tuple[int, int] | None) -> None:
    if size is None:
        return
    width = (region[2] - region[0]) / (calibration.binning[0] or 1)
    height = (region[3] - region[1]) / (calibration.binning[1] or 1)
    if abs(size[0] * height / width - size[1]) > 1.5 + 0.01 * size[1]:
        raise ConfigurationError(
            f'is for pictures of {width:.0f} x {height:.0f}, but they have {size[0]} x {size[1]}; '
            'calibrate the camera at that size, or have its driver state the roi and the binning'
        )


def _check_matrices(calibration: Calibration) -> None:
    k, p, r = calibration.k, calibration.p, np.reshape(calibration.r, (3, 3))
    is_finite = all(abs(one) < LARGEST for one in (*k, *p, *calibration.r, *calibration.d))
    if not (is_finite and min(k[0], k[4], calibration.width, calibration.height) > 0):
        raise ConfigurationError('has no valid focal length or size; calibrate the camera')
    for name, (fx, skew, cx, shear, fy, cy, *last) in (('K', k), ('P', _projection(calibration))):
        if min(fx, fy) <= 0 or max(abs(skew), abs(shear)) > 0.01 * fx or any(last[:2]):
            raise ConfigurationError(f'has a {name} that is no camera matrix; {_AGAIN}')
        if name == 'K' and not (0 < cx < 0.98 * calibration.width and 0 < cy < calibration.height):
            raise ConfigurationError(
                f'has its principal point at ({cx:g}, {cy:g}), which does not fit its '
                f'{calibration.width} x {calibration.height} pixels; {_AGAIN}'
            )
    if r.any() and not (np.allclose(r @ r.T, np.eye(3), atol=0.01) and np.linalg.det(r) > 0):
        raise ConfigurationError(f'has an R that is no rotation; {_AGAIN}')
    if p[0] and (p[11] or math.hypot(p[3] / p[0], p[7] / p[5]) > 1.0):
        raise ConfigurationError(
            'has a P whose last column is no stereo baseline; Tx must be -fx times the baseline '
            'in metres'
        )
