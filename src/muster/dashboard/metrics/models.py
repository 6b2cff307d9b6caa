# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The models that robots run, from inference nodes' diagnostics and from events."""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass

from diagnostic_msgs.msg import DiagnosticArray

from muster.core.types import RobotId
from muster.invariants.record import Record

STALE_S = 15.0
"""[s] after which an inference node that says nothing is left out."""
MOST_LADDERS = 16
"""Of one robot."""


@dataclass(frozen=True)
class Model:
    """The rung of a ladder that answers. Numbers are nan where they are not reported."""

    rung: str
    tier: float = math.nan
    answer_s: float = math.nan
    answer_j: float = math.nan
    expires_at: float = math.inf


class Models:
    """By robot and ladder."""

    def __init__(self) -> None:
        self._known: dict[RobotId, dict[str, Model]] = {}

    def hear_diagnostics(self, message: DiagnosticArray, steady: float) -> None:
        for status in message.status:
            values = {one.key: one.value for one in status.values}
            robot, _, ladder = status.name.partition(': ')
            if robot != status.hardware_id or not {'rung', 'slowness'} <= values.keys():
                continue
            tier = _number(values, 'tier')
            answer_s, answer_j = _number(values, 'answer_ms') / 1e3, _number(values, 'answer_j')
            self._set(
                robot, ladder, Model(values['rung'], tier, answer_s, answer_j, steady + STALE_S)
            )

    def hear(self, record: Record) -> None:
        """The simulator runs its robots' models itself, and reports only their changes."""
        if record.kind == 'model_changed':
            ladder, rung = str(record.data.get('ladder')), str(record.data.get('after'))
            known = self._known.get(record.subject, {}).get(ladder)
            if known is None or known.expires_at == math.inf:
                self._set(record.subject, ladder, Model(rung))

    def current(
        self, robots: Collection[RobotId], steady: float
    ) -> dict[tuple[RobotId, str], Model]:
        """Those of these robots; the others' are forgotten."""
        self._known = {
            robot: {name: one for name, one in ladders.items() if one.expires_at > steady}
            for robot, ladders in self._known.items()
            if robot in robots
        }
        return {
            (robot, name): one
            for robot, ladders in self._known.items()
            for name, one in ladders.items()
        }

    def _set(self, robot: RobotId, ladder: str, model: Model) -> None:
        ladders = self._known.setdefault(robot, {})
        if ladder in ladders or len(ladders) < MOST_LADDERS:
            ladders[ladder] = model


def _number(values: dict[str, str], key: str) -> float:
    try:
        return float(values[key])
    except (KeyError, ValueError):
        return math.nan
