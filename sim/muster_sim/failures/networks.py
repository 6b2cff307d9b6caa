# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""poisoned_weights, model_kill, memory_pressure: networks that a robot can no longer walk by,
though its computer has the time."""

from __future__ import annotations

import abc
from collections.abc import Iterator, Mapping
from typing import ClassVar

from muster.models.selection.ladder import Ladder
from muster.runtime.faults.failures import Failure
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import Bodies, Injury, Motion


class NetworkFailure(Injury):
    """Has bitten when the robot asked such a network, and could not use what it said."""

    flaw: ClassVar[str]
    """Of its answers."""

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._before = self._unusable()

    @abc.abstractmethod
    def struck(self, ladder: Ladder) -> Iterator[int]:
        """Rungs whose networks fail."""

    def impair(self, injuries: Injuries) -> None:
        ladder = self.bodies.robots.models[self.robot].ladder
        injuries.network_flaws |= {(self.robot, rung): self.flaw for rung in self.struck(ladder)}

    def look(self, motion: Motion) -> None:
        self.has_bitten = self._unusable() > self._before

    def proof(self) -> tuple[str, Mapping[str, float]]:
        unusable = self._unusable() - self._before
        return f'answers that it could not use: {unusable}', {'unusable': unusable}

    def _unusable(self) -> int:
        return int(self.bodies.computers.unusable_answers[self.robot])


class PoisonedWeights(NetworkFailure):
    """In the memory of its computer."""

    flaw = 'its answer is not finite'

    def struck(self, ladder: Ladder) -> Iterator[int]:
        yield 0


class ModelKill(NetworkFailure):
    """Again as soon as there is a new one, for as long as the failure lasts."""

    flaw = 'its process ended'

    def struck(self, ladder: Ladder) -> Iterator[int]:
        yield 0


class MemoryPressure(NetworkFailure):
    """Networks that take no longer than any other are taken to be the small ones."""

    flaw = 'it had to make room for others'

    def struck(self, ladder: Ladder) -> Iterator[int]:
        least_s = min(rung.typical_s for rung in ladder.rungs)
        return (number for number, rung in enumerate(ladder.rungs) if rung.typical_s > least_s)
