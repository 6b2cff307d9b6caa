# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can go wrong in a run, and the schedule by which it does.

Schedules are plain data, so that a failing one can be printed, and shrunk by leaving faults out.
"""

from __future__ import annotations

from typing import TypeAlias

from muster.core.types import GroupId, RobotId
from muster.extensions.vehicles.simulation.faults import VehicleFault
from muster.simulation.agenda import Span

FILE_CHANGES = ('skill', 'requirement', 'place', 'tool', 'dock', 'capability', 'cost')


class _OfRobot(Span, frozen=True):
    robot: RobotId


class Crash(Span, frozen=True, tag='crash'):
    """Processes die in the same instant, losing what their disks had not synced; they restart
    together."""

    robots: tuple[RobotId, ...]
    in_mid_write: bool = False
    """Wait, for a second at most, until one of their disks is writing."""


class Partition(Span, frozen=True, tag='partition'):
    """Robots on either side cannot hear the other."""

    side: tuple[RobotId, ...]
    is_one_way: bool = False
    """Those of `side` are still heard by the others."""
    bridges: tuple[RobotId, ...] = ()
    """They hear both sides, and are heard by both."""


class DeafLink(Span, frozen=True, tag='deaf_link'):
    """One direction of one link is dead: `listener` does not hear `sender`."""

    sender: RobotId
    listener: RobotId


class BadWeather(Span, frozen=True, tag='bad_weather'):
    """The whole network loses, doubles and delays messages, and so reorders them."""

    loss: float
    """[0..1]"""
    duplication: float
    """[0..1]"""
    delay_s: float
    """Mean of the extra latency."""
    robots: tuple[RobotId, ...] = ()
    """Whose messages it hits, both ways; everybody's if empty."""


class ThinNetwork(Span, frozen=True, tag='thin_network'):
    """Robots share a channel that carries so much. What does not get through at once waits, and
    what would wait too long is lost."""

    bytes_per_s: float
    queue_s: float = 0.5
    """Longest that anything waits."""
    robots: tuple[RobotId, ...] = ()
    """Whose messages go through it, both ways; everybody's if empty."""


class SlowDisk(Span, frozen=True, tag='slow_disk'):
    """Every sync of these robots takes `sync_s`."""

    robots: tuple[RobotId, ...]
    sync_s: float


class DiskFailure(_OfRobot, frozen=True, tag='disk_failure'):
    """The disk of this robot refuses every write, until it is mended and the process restarted."""


class Stall(_OfRobot, frozen=True, tag='stall'):
    """The process is frozen (SIGSTOP, swapping) and goes on later as if nothing had happened."""


class BodyFault(_OfRobot, frozen=True, tag='body_fault'):
    """The robot falls, and stands again `lasts_s` later."""


class Visit(_OfRobot, frozen=True, tag='visit'):
    """A robot that nobody knows is started and asks to be admitted; `lasts_s` later an operator
    has it leave."""


class Replacement(_OfRobot, frozen=True, tag='replacement'):
    """An operator has the robot leave. `lasts_s` later, once it has left, another machine is
    started under its name, which knows nothing."""


class Revocation(_OfRobot, frozen=True, tag='revocation'):
    """The robot's keys are revoked, as if it had been stolen, and it goes on talking. `lasts_s`
    later it is given the new ones."""


class TeamPause(Span, frozen=True, tag='team_pause'):
    """An operator has the team pause, and go on `lasts_s` after that was granted."""

    is_hold: bool
    """Robots stop what they are at."""


class HomeStay(_OfRobot, frozen=True, tag='home_stay'):
    """An operator sends the robot home, and calls it back `lasts_s` after that was granted."""


class Pinning(Span, frozen=True, tag='pinning'):
    """An operator has a robot or a whole squad stay where it is, or the robot go to another squad
    and stay there, and lets them change `lasts_s` after that was granted."""

    name: RobotId | GroupId
    squad: GroupId = ''


class LostLog(_OfRobot, frozen=True, tag='lost_log'):
    """The robot dies, and starts `lasts_s` later with an empty data folder or a backup."""

    is_restored: bool = False
    """It is restarted for a backup first, and loses what it writes afterwards."""


class OldRelease(_OfRobot, frozen=True, tag='old_release'):
    """From the start of the run the robot has only the ledger features of 0.7.0. It is stopped
    at `at`, and started with all of them `lasts_s` later."""


class OtherFiles(Span, frozen=True, tag='other_files'):
    """Robots are restarted with edited files, and `lasts_s` later with the original ones."""

    robots: tuple[RobotId, ...]
    change: str
    """One of `FILE_CHANGES`."""


class ReusedId(Span, frozen=True, tag='reused_id'):
    """An operator submits a task, and `lasts_s` after its answer other work under the same id."""


class WrongClock(_OfRobot, frozen=True, tag='wrong_clock'):
    """All robots are restarted, this one with its wall clock off by `by_s`. The clock is set right
    `lasts_s` later. In a run with this fault, the other wall clocks show a real date."""

    by_s: float


class LostMajority(Span, frozen=True, tag='lost_majority'):
    """All other robots are taken away, and an operator has the survivors go on without them, as
    `muster recover` does. At least `lasts_s` later the others are switched on again. They must be
    turned away, and then join as new members."""

    survivors: tuple[RobotId, ...]
    are_wiped: bool = False
    """The others return with empty data folders."""


class LateConfirmation(Span, frozen=True, tag='late_confirmation'):
    """An operator submits a mission that needs a confirmation, and lets its robot wait `lasts_s`
    for that."""


class SilentBuilding(Span, frozen=True, tag='silent_building'):
    """The controllers of doors and lifts report nothing."""


class LiftRecall(Span, frozen=True, tag='lift_recall'):
    """A lift is in fire mode: it takes no calls, goes to `level` and stands open there."""

    lift: str
    level: str


Fault: TypeAlias = (
    Crash
    | Partition
    | DeafLink
    | BadWeather
    | ThinNetwork
    | SlowDisk
    | DiskFailure
    | Stall
    | BodyFault
    | Visit
    | Replacement
    | Revocation
    | TeamPause
    | HomeStay
    | Pinning
    | LostLog
    | OldRelease
    | OtherFiles
    | ReusedId
    | WrongClock
    | LostMajority
    | LateConfirmation
    | VehicleFault
)
BuildingFault: TypeAlias = SilentBuilding | LiftRecall
"""Faults of doors and lifts. They need a site that has those, so no drawn schedule has any."""
