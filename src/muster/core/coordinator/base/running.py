# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The attempt that a robot's body is at."""

from __future__ import annotations

import enum
from dataclasses import dataclass

from muster.core.coordinator.base.config import SIT, WALK, CoordinatorConfig
from muster.core.floor.messages import Obstruction
from muster.core.types import Pose2D, RobotId, Stop, TaskId, TaskSpec
from muster.core.waits import Wait


class Errand(enum.Enum):
    """What a robot does by itself: nobody has submitted it, and the ledger does not know it."""

    CHARGE = 'goes to a dock'
    WAY_OUT = 'leaves a zone or a lift in which it has nothing to do'
    WAY_HOME = 'goes home, where an operator has sent it'
    WAY_AHEAD = 'goes to where it is to begin later'
    MAKE_ROOM = 'makes way for a teammate'
    EVACUATE = 'goes to an evacuation place, and stays there'
    SET_DOWN = 'takes a load to where it is not in the way'
    LET_GO = 'lets go of the load of a mission that has ended early'
    LAST_STOP = 'sits down or leaves the lanes before its battery is empty'
    IDLE = 'goes to where it waits for work'
    DRIVEN = 'stands, or is driven by the person who has taken control of it'


CASUAL_ERRANDS = (Errand.WAY_AHEAD, Errand.MAKE_ROOM, Errand.IDLE)
"""A robot on one of these is free: any task ends it."""


@dataclass
class Running:
    """The attempt that the body is at."""

    task_id: TaskId
    attempt: int
    spec: TaskSpec
    progress: float = 0.0
    activity: str = 'starting'
    wait: Wait | None = None
    """For a person or a partner, while the body has no step to do."""
    blocker: Obstruction | None = None
    """The robot that leaves the body no way, by the word of the monitor of progress."""
    has_begun: bool = False
    stopping_because: str = ''
    is_alone: bool = False
    """Won where nobody leads: the ledger does not know of it."""
    errand: Errand | None = None
    start: Pose2D | None = None
    """Where the body set out, which is what its progress counts from."""
    worked_s: float = 0.0
    """[s] since the body last had a goal to walk to."""
    has_worked: bool = False
    """It has worked on the spot, which another attempt would have to repeat."""
    is_suspended: bool = False
    """The lease has lapsed, and the robot has not yet decided that the attempt goes on."""
    found_empty: str = ''
    """The station at which the body has found no load."""

    @property
    def is_charging(self) -> bool:
        return self.errand is Errand.CHARGE


def go_and_wait(
    name: TaskId, number: int, stop: Stop, config: CoordinatorConfig, errand: Errand
) -> Running:
    """Like `walk`, but the robot sits down if the stop is a seat."""
    kind = SIT if stop.place in config.seats and SIT in config.skills else WALK
    spec = TaskSpec(kind=kind, stops=(stop,), requester=config.me)
    return Running(name, number, spec, errand=errand)


def walk(
    name: TaskId, number: int, goal: Pose2D, me: RobotId, errand: Errand, priority: int = 100
) -> Running:
    """A way that a robot makes by itself. Numbers under one name only grow, or its body refuses
    them."""
    spec = TaskSpec(kind=WALK, stops=(Stop(pose=goal),), priority=priority, requester=me)
    return Running(name, number, spec, errand=errand)
