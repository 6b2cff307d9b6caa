# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bullet's constraints under numbers of our own, so that a saved world gets back the ones it had:
Bullet's own saved states know nothing of them."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import pybullet


@dataclass
class _Constraint:
    bullet: int
    attached: tuple[Any, ...]
    changed: dict[str, Any] = field(default_factory=dict)


class Constraints:
    """All that hold bodies together, or in the air."""

    def __init__(self, client: int) -> None:
        self._client = client
        self._held: dict[int, _Constraint] = {}
        self._next = 0

    def create(self, *attached: Any, **changes: Any) -> int:
        """As `pybullet.createConstraint`, then `change`; returns a number for the other
        methods."""
        self._next += 1
        bullet = pybullet.createConstraint(*attached, physicsClientId=self._client)
        self._held[self._next] = _Constraint(bullet, attached)
        self.change(self._next, **changes)
        return self._next

    def change(self, number: int, **changes: Any) -> None:
        """As `pybullet.changeConstraint`."""
        held = self._held[number]
        held.changed.update(changes)
        if changes:
            pybullet.changeConstraint(held.bullet, physicsClientId=self._client, **changes)

    def remove(self, number: int) -> None:
        """Let go."""
        pybullet.removeConstraint(self._held.pop(number).bullet, physicsClientId=self._client)

    def replace(self, present: Constraints) -> None:
        """Make Bullet hold what these constraints say, where it holds the `present` ones."""
        for held in present._held.values():
            pybullet.removeConstraint(held.bullet, physicsClientId=self._client)
        for held in self._held.values():
            held.bullet = pybullet.createConstraint(*held.attached, physicsClientId=self._client)
            if held.changed:
                pybullet.changeConstraint(
                    held.bullet, physicsClientId=self._client, **held.changed
                )
