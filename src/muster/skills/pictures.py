# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the head cameras of robots give."""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

WIDTH, HEIGHT = 160, 120
FIELD_OF_VIEW = math.radians(60.0)
"""Across the height."""
FOCAL = HEIGHT / 2 / math.tan(FIELD_OF_VIEW / 2)
"""[pixels]"""
PITCH = math.radians(15.0)
"""By which the cameras look downwards."""
EYE_M = (0.12, 0.0, 0.48)
"""The lens in the frame of the base."""


@dataclass(frozen=True)
class Picture:
    """Colours (HEIGHT, WIDTH, 3) and distances (HEIGHT, WIDTH) [m] along the optical axis."""

    color: NDArray[np.uint8]
    depth: NDArray[np.float32]
