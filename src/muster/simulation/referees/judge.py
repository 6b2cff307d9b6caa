# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The facts that a run passes to every judge in the table of invariants."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from muster.core.coordinator.base.effects import StartTask
    from muster.core.ledger.commands import Command
    from muster.core.ledger.ledger import Ledger
    from muster.core.types import GroupId, Request, RobotId
    from muster.simulation.bodies.parcels import TrueMove


class Judge:
    """A subclass overrides the methods for the facts that it needs."""

    def began(self, robot: RobotId, start: StartTask) -> None:
        """A body begins a task, or a step of a mission."""

    def load_moved(self, move: TrueMove) -> None:
        """Hands have taken or lost a load, or a person has moved one."""

    def agreed(self, group: GroupId, command: Command | None, ledger: Ledger) -> None:
        """A squad, or a group above the squads, has committed an entry."""

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        """The ledger of the whole team has committed an entry."""

    def requested(self, request: Request) -> None:
        """A person or a program has sent a request, perhaps not for the first time."""

    def stop_sent(self, robots: Sequence[RobotId], is_stopped: bool) -> None:
        """An operator has sent an emergency stop or its release. Naming no robot means all."""

    def review(self, ledger: Ledger, is_final: bool) -> None:
        """Judge the team's ledger as a whole. Unless that is final, tasks may still be open."""
