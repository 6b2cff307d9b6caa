# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the group above needs of a group, squad or not, from the robot that leads it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

from muster.core.allocation.messages import Lot
from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.commands import NoteHelp
from muster.core.ledger.controls import Restarts
from muster.core.membership.clocks import Reading
from muster.core.membership.units import Headcount, Summary
from muster.core.model_versions import ModelReport
from muster.core.services.interface import Services
from muster.core.types import Blocker, GroupId, Instant, Pose2D, RobotId, RobotProfile, TaskId


class Unit(Protocol):
    """Exists while the robot leads the group."""

    @property
    def name(self) -> GroupId: ...

    @property
    def replica(self) -> Replica: ...

    @property
    def services(self) -> Services: ...

    def summary(self, now: Instant) -> Summary:
        """How its robots fare."""

    def crews(self) -> dict[GroupId, dict[RobotId, RobotProfile]]:
        """Who belongs to each of its squads, as far as is known: nobody, to one that is no
        more."""

    def common_features(self, now: Instant) -> int:
        """The ledger features that all robots beneath have."""

    def headcount(self, now: Instant) -> Headcount | None:
        """Who is there; None of a group of squads."""

    def fallen(self, now: Instant) -> dict[RobotId, Pose2D]:
        """Robots beneath that lie on the floor, and where."""

    def blockers(self, now: Instant) -> tuple[Blocker, ...]:
        """Blockers that robots beneath are, or have met."""

    def model_reports(self, now: Instant) -> tuple[ModelReport, ...]:
        """What the robots beneath that are heard say of roll-outs."""

    def help_notes(self, now: Instant) -> tuple[NoteHelp, ...]:
        """The requests for help that robots beneath make, and those that are over."""

    def clock_readings(self) -> tuple[Reading, ...]:
        """What the wall clocks of the robots beneath show."""

    def restarts(self, now: Instant) -> Restarts | None:
        """Count its robots that are on during a shutdown; None while that is unknown."""

    def silent(self, now: Instant) -> tuple[RobotId, ...]:
        """Robots beneath that are not heard."""

    def is_deferred(self, task_id: TaskId) -> bool:
        """Whether a pending task waits only for an allocator plug-in's decision."""

    def prices(self, lots: Sequence[Lot], now: Instant) -> tuple[float, ...]:
        """[cost units] what each lot would cost it; ``inf`` where it cannot do it."""
