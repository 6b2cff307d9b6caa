# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges how the bodies of a physics simulation moved while they had no radio."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import RobotId
from muster.invariants.record import Record
from muster.invariants.verdict import Offence, Verdict
from muster.simulation.coverage import Mark
from muster.simulation.referees.offline_motion import INVARIANT, Stay

WINDOW_S = 2.0
"""[s] over which a speed is measured, so that the sway of a gait does not count."""
LIFTED_M = 10.0
"""[m] in that time from which a lift has moved the body."""


def judge_offline_motion(
    changes: Sequence[Record],
    film: tuple[Sequence[RobotId], NDArray[Any], NDArray[Any]],
    command_ages: NDArray[Any],
    marks: Sequence[Mark],
    retreat_m: float,
    rate: float,
) -> Verdict:
    """Compare the true positions with the bounds, by the `radio_changed` records of a run.

    A body that has had no command to move was pushed or hoisted, and is not judged.
    """
    robots, times, positions = film
    ends = [*(one.at for one in changes[1:]), float(times[-1])]
    stays: dict[RobotId, Stay] = {}
    walked, offences = dict[Stay, float](), dict[Stay, Offence]()
    for change, end in zip(changes, ends, strict=True):
        stays = {
            x: stays.get(x) or Stay(change.at, retreat_m, max(1.0, rate)) for x in change.data
        }
        for robot, stay in stays.items():
            row, near = robots.index(robot), [x for x in marks if x.name in change.data[robot]]
            for at in np.arange(change.at, min(end, times[-1] - WINDOW_S), WINDOW_S / 4).tolist():
                first, last = np.searchsorted(times, (at, min(at + WINDOW_S, end)))
                metres = float(np.hypot(*(positions[last, row] - positions[first, row])))
                walks = metres < LIFTED_M and command_ages[last, row, 1] < WINDOW_S
                if text := stay.offence(at, metres / WINDOW_S if walks else 0.0, near):
                    offences.setdefault(stay, Offence(f'at {at:.1f} s, {robot} {text}', (change,)))
            walked[stay] = stay.walked_m
    longest_m = max(walked.values(), default=0.0)
    return Verdict(
        invariant=INVARIANT,
        promise='bounded motion without radio',
        checked=len(walked),
        evidence=f'{len(walked)} stays without radio; longest walk {longest_m:.1f} m',
        offences=tuple(offences.values()),
    )
