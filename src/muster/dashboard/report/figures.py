# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a history says of leaders and robots, in figures."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable

import msgspec

from muster.core.types import RobotId
from muster.dashboard.paths import LEAP_M
from muster.dashboard.recorder import ROBOT_POSE, battery_of
from muster.invariants import History
from muster.invariants.record import PROCESS_EXITED, RUN_READY


class Reign(msgspec.Struct, frozen=True, kw_only=True):
    """A robot began to lead."""

    at_s: float
    """[s] since the team was ready; below 0 for one that led before."""
    leader: RobotId
    term: int
    """0 when it led already at the beginning."""
    without_s: float | None
    """[s] without a leader before it, as far as it noticed itself; from the end of the former
    leader's process where that is on record. None: there was no gap."""


class RobotFigures(msgspec.Struct, frozen=True, kw_only=True):
    """A robot over the whole history."""

    robot: RobotId
    done: int
    """Tasks."""
    busy: float
    """[0..1] of the time."""
    walked_m: float
    battery: tuple[float, float]
    """[0..1] at the beginning and at the end."""
    spent: float
    """[batteries] that it has used."""
    charged: float
    """[batteries] that it has taken in."""


def beginning(history: History) -> float:
    """[s] node clock, when the team was ready, or was heard first."""
    return next((one.at for one in history if one.kind == RUN_READY), history[0].at)


def reigns(history: History) -> tuple[Reign, ...]:
    """Who led from when on."""
    found: list[Reign] = []
    noticed: dict[RobotId, float] = {}
    exits: dict[RobotId, float] = {}
    leader = ''
    start = beginning(history)
    for record in history:
        if record.kind == 'leader_lost':
            noticed.setdefault(record.robot, record.steady)
        elif record.kind == PROCESS_EXITED:
            exits[record.subject] = record.steady
        elif record.kind in ('leader_elected', RUN_READY):
            new = record.subject or record.robot
            if record.kind == RUN_READY and new == leader:
                continue
            since = exits.get(leader, noticed.get(new))
            found.append(
                Reign(
                    at_s=record.at - start,
                    leader=new,
                    term=int(record.data.get('term', 0)),
                    without_s=record.steady - since if leader and since is not None else None,
                )
            )
            leader = new
            noticed.clear()
            exits.clear()
    return tuple(found)


def robot_figures(history: History, robots: Iterable[RobotId]) -> tuple[RobotFigures, ...]:
    """Robots of which nothing is on record are left out."""
    found = []
    for robot in robots:
        told = [one for one in history if one.kind == ROBOT_POSE and one.subject == robot]
        if not told:
            continue
        batteries = [x for one in told if not math.isnan(x := battery_of(one.data))]
        changes = [after - before for before, after in itertools.pairwise(batteries)]
        steps = [
            math.hypot(after.data['x'] - before.data['x'], after.data['y'] - before.data['y'])
            for before, after in itertools.pairwise(told)
        ]
        at_work = sum(
            after.at - before.at
            for before, after in itertools.pairwise(told)
            if before.data['task_id']
        )
        found.append(
            RobotFigures(
                robot=robot,
                done=sum(one.kind == 'task_done' and one.subject == robot for one in history),
                busy=at_work / max(told[-1].at - told[0].at, 1e-9),
                walked_m=sum(step for step in steps if step <= LEAP_M),
                battery=(batteries[0], batteries[-1]) if batteries else (math.nan, math.nan),
                spent=-sum(change for change in changes if change < 0),
                charged=sum(change for change in changes if change > 0),
            )
        )
    return tuple(found)
