# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The engine's holds under numbers of our own, so that a saved world gets back the ones it had: an
engine's saved state knows nothing of them."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from muster_sim.physics.engine import Engine, Hold, HoldChange


@dataclass
class _Constraint:
    in_engine: int
    hold: Hold
    changed: HoldChange = field(default_factory=HoldChange)


class Constraints:
    """All that hold bodies together, or in the air."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._held: dict[int, _Constraint] = {}
        self._next = 0

    def create(self, hold: Hold, most_force_n: float | None = None) -> int:
        """Returns a number for the other methods."""
        self._next += 1
        self._held[self._next] = _Constraint(self._engine.hold(hold), hold)
        if most_force_n is not None:
            self.change(self._next, HoldChange(most_force_n=most_force_n))
        return self._next

    def change(self, number: int, change: HoldChange) -> None:
        """As `Engine.change_hold`."""
        held = self._held[number]
        given = {name: value for name, value in vars(change).items() if value is not None}
        held.changed = replace(held.changed, **given)
        self._engine.change_hold(held.in_engine, change)

    def remove(self, number: int) -> None:
        """Let go."""
        self._engine.release(self._held.pop(number).in_engine)

    def replace(self, present: Constraints) -> None:
        """Make the engine hold what these constraints say, where it holds the `present` ones."""
        for held in present._held.values():
            self._engine.release(held.in_engine)
        for held in self._held.values():
            held.in_engine = self._engine.hold(held.hold)
            if held.changed != HoldChange():
                self._engine.change_hold(held.in_engine, held.changed)
