# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a robot standing while a person has control of it, and lets that person drive it.

The ledger has that state, and the robot's disk has a copy for the time between a restart and the
next leader. A robot that can stop its task is driven under that attempt, through `help`. One
without a task is driven in an errand.

A `once` step, a station's command and work with partners cannot be stopped and resumed. They go on
where the robot stands, until the person tells it to move. That ends the attempt.
"""

from __future__ import annotations

import math

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.running import Errand, Running
from muster.core.coordinator.execution.help import NOTED_M, REDRIVE_S, drive_spec
from muster.core.ledger.help_requests import TAKEN_REASON
from muster.core.types import HelpRequest, Pose2D, TaskSpec, separation
from muster.core.waits import Wait, WaitKind

DRIVEN_AWAY = 'an operator drives the robot away'


class Control:
    """One robot's, for the life of its process. Times are work times."""

    def __init__(self, config: CoordinatorConfig, replica: Replica) -> None:
        self._config, self._replica = config, replica
        self._name = f'driven@{config.me}.{replica.incarnation}'
        self._drives = 0
        self._drive_at = -math.inf

    @property
    def is_taken(self) -> bool:
        """A person has control of the robot."""
        return self._replica.is_taken or self._record is not None

    @property
    def _record(self) -> HelpRequest | None:
        return self._replica.ledger.duty.control_of(self._config.me)

    @property
    def _driver(self) -> str:
        return record.helper if (record := self._record) is not None else ''

    @property
    def wait(self) -> Wait | None:
        """What the robot waits for while it is taken."""
        if not self.is_taken:
            return None
        return Wait(WaitKind.HELP, self._driver, f'{self._config.me}: {TAKEN_REASON}')

    @property
    def drive(self) -> TaskSpec | None:
        """The work in which the body obeys the person, if anybody has the request."""
        return drive_spec(self._config, self._driver, 0, keeps_load=True) if self._driver else None

    def set_out(self, now: float) -> Running | None:
        """Return that work as an errand."""
        if (spec := self.drive) is None or now < self._drive_at:
            return None
        self._drives, self._drive_at = self._drives + 1, now + REDRIVE_S
        return Running(self._name, self._drives, spec, wait=self.wait, errand=Errand.DRIVEN)

    def reason_to_stop(self, running: Running) -> str:
        """Return why that errand must end, or nothing."""
        return '' if running.wait == self.wait else 'the driving is over'

    def note(self, pose: Pose2D, running: Running | None) -> HelpRequest | None:
        """Return the record with the robot's pose, if the ledger has yet to learn that."""
        if (record := self._record) is None:
            return None
        metres = separation(record.pose, pose)
        if record.number and not metres >= NOTED_M:
            return None
        is_driven = record.number and running is not None and running.errand is Errand.DRIVEN
        driven_m = (metres if math.isfinite(metres) else NOTED_M) if is_driven else 0.0
        driven_m = round(record.driven_m + driven_m, 2)
        return replace(record, number=record.number + 1, pose=pose, driven_m=driven_m)
