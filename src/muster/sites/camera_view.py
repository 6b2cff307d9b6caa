# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The result of checking a camera's view. It imports none of the model code."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class CameraView:
    """The floor on which a ladder detects a person, and the speed that this allows."""

    ladder: str
    robots: tuple[str, ...]
    floor: tuple[tuple[float, float], ...]
    """[m] Its corners, ahead of the robot and to its left."""
    reach_m: float
    """Straight ahead."""
    speed: float
    """[m/s] On a straight and empty lane, with the best rung."""
    summary: str
    drawing: tuple[str, ...]
    """Lines of text."""
