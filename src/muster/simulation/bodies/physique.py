# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How quickly a body without physics speeds up, turns and sets a parcel down."""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.load_kinds import TOP_OVER_MEAN
from muster.execution.skills import TOP_SPEED


@dataclass(frozen=True)
class Physique:
    """The defaults describe the plain body of rehearsals and generated seeds."""

    speeding_up: float = 1.0
    """[m/s^2] forwards. Braking is the same for all bodies."""
    turning: float = 2.5
    """[rad/s^2]"""
    turn_share: float = 1.0
    """Of a commanded turning rate that the body reaches."""
    lowering_s: float = 0.0
    """[s] from the command to open the hands until the parcel lies on the floor."""
    top_over_mean: float = TOP_OVER_MEAN
    """Its speed on a free route, divided by its mean speed with stops and turns."""

    def top_speed(self, stated: float) -> float:
        """[m/s] on a free route, for a robot whose team file states this mean speed.

        Skills ask a G1 for `TOP_SPEED`, whether its file states the measured 0.5 m/s or the
        default of 0.55 m/s. Only a robot that states more is taken to be faster.
        """
        return max(stated * TOP_OVER_MEAN, min(stated * self.top_over_mean, TOP_SPEED))


G1 = Physique(speeding_up=0.75, turning=6.0, turn_share=0.95, lowering_s=1.0, top_over_mean=1.2)
"""From the responses of a G1 in PyBullet to steps of its commands, on an empty floor."""
