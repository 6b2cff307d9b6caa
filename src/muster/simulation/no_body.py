# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a witness has in a simulation in place of a body."""

from __future__ import annotations

from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.base.events import BodySensed
from muster.core.types import WITNESS, WITNESS_REPORT, TaskId
from muster.simulation.bodies.base import SimulatedBody


class NoBody(SimulatedBody):
    """Takes up no room, and fails the run if it is given work."""

    @property
    def unfit_reason(self) -> str:
        return WITNESS

    @property
    def doing(self) -> tuple[TaskId, float]:
        return '', 0.0

    def start(self, effect: StartTask) -> None:
        raise AssertionError(f'the witness {self.robot} was told to begin {effect.task_id}')

    def _report(self) -> None:
        self.tell(BodySensed(WITNESS_REPORT))
