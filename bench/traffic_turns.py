# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Times the moves of the traffic peer again, for bodies that turn, stop and keep their distance.

The peer does not plan for these delays, so there are two estimates. In the upper one, an agent
loses only the time of its own turns and stops. In the lower one, it also keeps muster's margins to
the agent whose cell it takes. The costs are fixed here, so that tuning muster cannot move them.
"""

from __future__ import annotations

import cmath
import math
import statistics
from collections.abc import Sequence

TURN_S = 0.9
"""[s] as in muster's planner, which reckons 1.2 s for a right angle."""
STOP_S = 1.0
"""[s] at the end of a task."""
IN_LINE_S, ACROSS_S = 0.65, 1.4
"""[s] by which a body sets off after the one whose cell it takes, in the same direction or in
another. Their lines then stay 1 m apart, and a follower also keeps its stopping distance."""


class Retiming:
    """Follows one run of the peer. Cells are the positions of their centres [m]."""

    def __init__(self, agents: int, step_s: float) -> None:
        self._step_s, self._steps = step_s, 0
        self._headings: list[float | None] = [None] * agents
        self._alone_s, self._spaced_s = [0.0] * agents, [0.0] * agents
        """The clock of each agent, in the upper estimate and in the lower one."""
        self._left: dict[complex, tuple[float, float]] = {}
        """When an agent last left a cell in the lower estimate, and in which direction."""

    @property
    def shares(self) -> tuple[float, float]:
        """The upper and the lower estimate, as shares of the peer's throughput."""
        lockstep_s = self._steps * self._step_s
        upper_s, lower_s = map(statistics.fmean, (self._alone_s, self._spaced_s))
        return lockstep_s / upper_s, lockstep_s / lower_s

    def finish_task(self, agent: int) -> None:
        self._alone_s[agent] += STOP_S
        self._spaced_s[agent] += STOP_S

    def step(self, before: Sequence[complex], after: Sequence[complex]) -> None:
        """Take the cells of all agents before and after one step."""
        self._steps += 1
        self._alone_s = [seconds + self._step_s for seconds in self._alone_s]
        leaving = {cell: agent for agent, cell in enumerate(before) if cell != after[agent]}
        while leaving:
            # An agent moves after the one ahead of it. In a ring, any may be the first.
            free = (cell for cell, agent in leaving.items() if after[agent] not in leaving)
            cell = next(free, next(iter(leaving)))
            agent = leaving.pop(cell)
            self._move(agent, cell, after[agent])

    def _move(self, agent: int, start: complex, end: complex) -> None:
        heading, last = cmath.phase(end - start), self._headings[agent]
        bend = 0.0 if last is None else 1.0 - math.cos(heading - last)
        turn_s = TURN_S * (bend + math.sqrt(bend) / 3)
        left_s, left_towards = self._left.get(end, (-math.inf, heading))
        margin_s = IN_LINE_S if math.cos(left_towards - heading) > 0.9 else ACROSS_S
        sets_off_s = max(self._spaced_s[agent] + turn_s, left_s + margin_s)
        self._alone_s[agent] += turn_s
        self._spaced_s[agent] = sets_off_s + self._step_s
        self._headings[agent], self._left[start] = heading, (sets_off_s, heading)
