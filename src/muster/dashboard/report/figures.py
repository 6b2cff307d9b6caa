# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a history says of leaders and robots, in figures."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass

import msgspec

from muster.core.types import RobotId
from muster.core.waits import WaitKind
from muster.dashboard.paths import LEAP_M
from muster.dashboard.recorder import ROBOT_POSE, battery_of
from muster.dashboard.traffic.causes import wait_in
from muster.invariants import History, Record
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
    sums = {robot: _Sums() for robot in robots}
    for record in history:
        if record.kind == ROBOT_POSE and record.subject in sums:
            sums[record.subject].add(record)
        elif record.kind == 'task_done' and record.subject in sums:
            sums[record.subject].done += 1
    return tuple(
        RobotFigures(
            robot=robot,
            done=one.done,
            busy=one.at_work_s / max(one.last.at - one.first_at, 1e-9),
            walked_m=one.walked_m,
            battery=(one.first_battery, one.battery),
            spent=one.spent,
            charged=one.charged,
        )
        for robot, one in sums.items()
        if one.last is not None
    )


@dataclass
class _Sums:
    """Of one robot's poses so far."""

    last: Record | None = None
    first_at: float = 0.0
    done: int = 0
    at_work_s: float = 0.0
    walked_m: float = 0.0
    first_battery: float = math.nan
    battery: float = math.nan
    spent: float = 0.0
    charged: float = 0.0

    def add(self, pose: Record) -> None:
        before, self.last = self.last, pose
        if before is None:
            self.first_at = pose.at
        else:
            step = math.hypot(pose.data['x'] - before.data['x'], pose.data['y'] - before.data['y'])
            self.walked_m += step if step <= LEAP_M else 0.0
            wait = wait_in(before.data)
            is_at_work = before.data['task_id'] and not (wait and wait.kind is WaitKind.HELP)
            self.at_work_s += pose.at - before.at if is_at_work else 0.0
        if math.isnan(battery := battery_of(pose.data)):
            return
        if math.isnan(self.battery):
            self.first_battery = self.battery = battery
        self.spent += max(self.battery - battery, 0.0)
        self.charged += max(battery - self.battery, 0.0)
        self.battery = battery
