# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Distances by dense sampling: an oracle that shares no code with the product's geometry."""

import itertools

import numpy as np
from scipy.spatial import KDTree

from muster.core.types import Pose2D

ERROR_M = 0.01
"""By which `gap` may be too large."""


def samples(line):
    legs = itertools.pairwise([line[0], *line])
    return np.concatenate([np.linspace(a, b, 2 + int(abs(b - a) / ERROR_M)) for a, b in legs])


def gap(one, other):
    """The distance between two polylines."""
    if len(one) == 1:
        return float(np.abs(samples(other) - one[0]).min())
    a, b = (np.column_stack((x.real, x.imag)) for x in (samples(one), samples(other)))
    return float(KDTree(a).query(b)[0].min())


def random_point(rng, reach=3.0):
    """In whole centimetres, as messages carry it."""
    return complex(*(round(rng.uniform(-reach, reach), 2) for _ in 'xy'))


def random_line(rng, reach=3.0, points=(1, 2, 3)):
    steps = [random_point(rng, 1.5) for _ in range(rng.choice(points) - 1)]
    line = itertools.accumulate([random_point(rng, reach), *steps])
    return [complex(round(at.real, 2), round(at.imag, 2)) for at in line]


def pose(at, yaw=0.0, level=''):
    return Pose2D(float(at.real), float(at.imag), yaw, level)


def point(at):
    return complex(at.x, at.y)


def ticks(until, start=0.0, step=0.25):
    """Times from `start` to `until`, both included. The default step adds no rounding."""
    return [start + step * n for n in range(round((until - start) / step) + 1)]


def first(condition, values):
    """The first value for which a condition holds; None if there is none."""
    return next(filter(condition, values), None)
