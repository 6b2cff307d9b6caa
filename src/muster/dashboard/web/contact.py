# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the page's server asks of whoever is in touch with the team."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Protocol

from muster.core.coordinator.status.explanation import Explanation
from muster.core.types import Request, Response, RobotId, Stop, TaskId, TaskSpec
from muster.runtime.faults.failures import Failure


class Contact(Protocol):
    """In touch with a team, or on the lookout for one.

    Every method raises a MusterError when there is no team to ask, or it says no.
    """

    async def spec_of(self, task_id: TaskId) -> TaskSpec:
        """What is asked for with a task, changes that wait included."""

    def metrics(self) -> bytes:
        """In Prometheus's text format; also without a team."""

    async def explain(self, task_id: TaskId) -> Explanation:
        """Why a task is where it is."""

    async def ask(self, request: Request) -> Response | None:
        """The team's answer; None when there was none in time, and the outcome is unknown."""

    async def stop(
        self, robots: Collection[RobotId], *, is_stopped: bool, by: str
    ) -> Sequence[str]:
        """Stop robots where they are, or let them go on; all, if none is named.

        Returned is what is not as was asked for, in words.
        """

    async def operate(self, robot: RobotId, operation: str, stop: Stop | None, *, by: str) -> str:
        """Locate a robot, or have it get up. Returned is what it says."""

    async def inject(self, failure: Failure) -> str:
        """Have the simulator break something; what it has measured of that."""
