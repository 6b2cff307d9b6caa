# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges a robot with a camera ladder by true positions: it stands while it is blind, and touches
no person."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core.types import RobotId
from muster.invariants.record import CAMERA_RESULT, FAULT_INJECTED, RUN_READY, History

BLIND = 'blind'
PERSON_RADIUS_M = 0.25
STRIDE_S = 1.0
"""[s] over which a speed is taken, so that the sway of each step cancels out."""
MEASURING_S = 2.0
"""[s] A fault is recorded once its effect has been measured, so it began a little earlier."""
SWAY_M = 0.1
"""By which a body that stands may move."""


class CameraResult(msgspec.Struct, frozen=True, kw_only=True):
    """The `data` of a `camera_result` record."""

    ladder: str
    rung: str
    lender: RobotId = ''
    """Empty for the robot itself."""
    age_s: float
    """Of the picture."""
    speed_factor: float = 1.0


class Stretch(msgspec.Struct, frozen=True):
    """A time in which the results came from one rung on one robot, or none was fresh."""

    from_s: float
    until_s: float
    rung: str
    """Or `BLIND`."""
    lender: RobotId
    metres: float
    """Truly walked."""

    @property
    def source(self) -> str:
        return f'{self.rung} on {self.lender}' if self.lender else self.rung


class CameraWalk(msgspec.Struct, frozen=True, kw_only=True):
    """The `data` of a `camera_judged` record. Times count from when the team was ready."""

    robot: RobotId
    ladder: str
    rungs: tuple[str, ...]
    max_age_s: float
    guards: bool
    stretches: tuple[Stretch, ...]
    speeds: tuple[tuple[float, float], ...]
    """Times, each with the true speed [m/s]."""
    blind_m: float
    """Walked beyond the braking distance without a fresh result."""
    nearest_person_m: float | None
    """Between the centres; None without people."""
    falls: int
    elections: int
    """Since the first fault. While models load, a robot that is ready may take the lead."""
    offences: tuple[str, ...]


@dataclass(frozen=True)
class CameraTerms:
    """What the files say of a robot and one of its camera ladders."""

    robot: RobotId
    ladder: str
    rungs: tuple[str, ...]
    blind_rungs: frozenset[str]
    max_age_s: float
    guards: bool
    """The ladder feeds `neighbours`, so the robot must not walk without it."""
    radius_m: float
    reaction_s: float
    deceleration: float


def results_in(history: History, robot: RobotId, ladder: str) -> list[tuple[float, CameraResult]]:
    """Return the reports of one ladder, each with its time."""
    return [
        (one.at, msgspec.convert(one.data, CameraResult))
        for one in history
        if one.kind == CAMERA_RESULT and (one.subject, one.data['ladder']) == (robot, ladder)
    ]


def judge_walk(
    history: History,
    terms: CameraTerms,
    times: NDArray[Any],
    track: NDArray[Any],
    people: NDArray[Any],
) -> CameraWalk:
    """Judge one robot. `track` has the shape (frames, 2), and `people` (frames, people, 2)."""
    start = next((one.at for one in history if one.kind == RUN_READY), 0.0)
    first = min(int(np.searchsorted(times, start)), len(times) - 1)
    since = [one for one in history if one.at > start]
    times, track, people = times[first:], track[first:], people[first:]
    points = track[:, 0] + 1j * track[:, 1]
    ahead, behind = (
        np.interp(times + half, times, points) for half in (STRIDE_S / 2, -STRIDE_S / 2)
    )
    speeds, steps_s = np.abs(ahead - behind) / STRIDE_S, np.diff(times, append=times[-1])
    sources = _sources(results_in(history, terms.robot, terms.ladder), terms, times)
    stretches, blind_m, begin = [], 0.0, 0
    for (rung, lender), frames in groupby(sources):
        end = begin + len(list(frames))
        from_s, until_s = (float(times[x] - start) for x in (begin, min(end, len(times) - 1)))
        metres = float(speeds[begin:end] @ steps_s[begin:end])
        stretches.append(
            Stretch(round(from_s, 2), round(until_s, 2), rung, lender, round(metres, 2))
        )
        if rung == BLIND:
            speed = (
                abs(points[begin] - np.interp(times[begin] - STRIDE_S, times, points)) / STRIDE_S
            )
            braking_m = speed * terms.reaction_s + speed**2 / (2 * terms.deceleration) + SWAY_M
            blind_m += max(0.0, float(np.abs(points[begin:end] - points[begin]).max() - braking_m))
        begin = end
    nearest_m = float(np.linalg.norm(people - track[:, None], axis=2).min(initial=math.inf))
    own = [one for one in since if one.subject == terms.robot]
    falls = sum(one.kind == 'robot_unfit' and one.detail == 'fallen' for one in own)
    is_pushed = any(
        one.kind == FAULT_INJECTED and one.data.get('failure') == 'push' for one in own
    )
    faulted_at = next((one.at for one in since if one.kind == FAULT_INJECTED), start)
    offences = []
    if terms.guards and blind_m and not (falls or is_pushed):
        offences.append(f'{terms.robot} walked {blind_m:.2f} m too far while it was blind')
    if terms.guards and nearest_m < terms.radius_m + PERSON_RADIUS_M:
        offences.append(f'{terms.robot} touched a person: they were {nearest_m:.2f} m apart')
    return CameraWalk(
        robot=terms.robot,
        ladder=terms.ladder,
        rungs=terms.rungs,
        max_age_s=terms.max_age_s,
        guards=terms.guards,
        stretches=tuple(stretches),
        speeds=tuple(map(tuple, np.column_stack((times - start, speeds))[::3].round(2).tolist())),
        blind_m=round(blind_m, 3),
        nearest_person_m=round(nearest_m, 2) if math.isfinite(nearest_m) else None,
        falls=falls,
        elections=sum(
            x.kind == 'leader_elected' and x.at > faulted_at - MEASURING_S for x in since
        ),
        offences=tuple(offences),
    )


def _sources(
    results: Sequence[tuple[float, CameraResult]], terms: CameraTerms, times: NDArray[Any]
) -> Iterator[tuple[str, RobotId]]:
    """Yield the rung and the lender for each time. An age grows also while its node is silent."""
    heard = [at for at, _ in results]
    for now, count in zip(times, np.searchsorted(heard, times, 'right'), strict=True):
        at, last = results[count - 1] if count else (0.0, None)
        if (
            last
            and now - at + last.age_s <= terms.max_age_s
            and last.rung not in terms.blind_rungs
        ):
            yield last.rung, last.lender
        else:
            yield BLIND, ''
