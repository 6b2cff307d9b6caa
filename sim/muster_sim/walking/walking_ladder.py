# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which network each robot walks by: the best that its own computer has the time for.

On a robot, `muster.models.serving` asks models in processes of their own, by the clock. Here
the same governor decides in simulated time, and a call takes as long as a simulated computer needs
for it, so a run can be repeated. An answer that comes too late is not used: the last one stands
in, and when that is too old, the robot holds its posture.
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np
from numpy.typing import NDArray

from muster.core.health.handicaps import Handicap
from muster.models.selection.governor import Change, Governor
from muster_sim.bodies.computers import Computers
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.walking.networks import Network, RowNetwork
from muster_sim.walking.policy_file import included_gait

Array = NDArray[np.float64]
Tell = Callable[[int, Change], None]


class WalkingLadder:
    """The network of all robots of one model, for their `WalkingPolicy`.

    Parameters
    ----------
    best : the network of the highest rung, which answers for all at once.
    robots : (n,) their numbers in the team.
    """

    def __init__(
        self, model: RobotModel, best: Network, robots: NDArray[np.int64], computers: Computers
    ) -> None:
        self.speed_factor: Array = np.ones(len(robots))
        """(n,) [0..1] of its speed that each may use by what it walks by."""
        self.changes: list[tuple[int, Change]] = []
        """Robots that walk by something else than before; whoever reads them clears them."""
        self._best = best
        self._others = tuple(map(RowNetwork, model.networks[1:]))
        self._robots = robots
        self._computers = computers
        self._governors = [Governor(model.ladder, computers.now_s) for _ in robots]
        self._last: Array = np.zeros((len(robots), len(included_gait(model).driven)))

    def restart(self, row: int) -> None:
        """Clear the state of a robot's recurrent networks."""
        for network in (self._best, *self._others):
            if isinstance(network, RowNetwork):
                network.restart(row)

    def answer(self, observation: NDArray[np.float32]) -> Array:
        """(n, joints) in units of the networks."""
        actions, now = self._best.answer(observation), self._computers.now_s
        sound = np.all(np.isfinite(observation), axis=1).tolist()
        for row, governor in enumerate(self._governors):
            rung = self._ask(row, governor, sound[row])
            if rung is None:
                actions[row] = self._last[row] if governor.may_repeat(now) else 0.0
            elif rung:
                actions[row] = self._others[rung - 1].answer_one(row, observation)
        self._last = actions
        return actions

    def handicaps(self) -> tuple[tuple[int, Handicap], ...]:
        """What it means for the robots' work, by robot."""
        return tuple(
            (
                int(self._robots[row]),
                Handicap(
                    float(self.speed_factor[row]),
                    reason=f'a slow computer: it walks by {self._governors[row].name!r}',
                ),
            )
            for row in np.flatnonzero(self.speed_factor < 1.0).tolist()
        )

    def _ask(self, row: int, governor: Governor, makes_sense: bool) -> int | None:
        """The rung that answers a robot in time; None for none."""
        now = self._computers.now_s
        if not makes_sense:
            self._note(row, governor.suspend(now))
            return None
        self._note(row, governor.resume(now))
        asked = governor.rung
        answers = not governor.is_safe and self._call(row, governor, asked)
        if not answers:
            self._note(row, governor.lapse(now))
        trial = governor.trial(now)
        if trial is not None:
            self._call(row, governor, trial)
        return asked if answers else None

    def _call(self, row: int, governor: Governor, rung: int) -> bool:
        """Whether an answer would come in time, and be of use."""
        robot, ladder = int(self._robots[row]), governor.ladder
        took_s = ladder.rungs[rung].typical_s * float(self._computers.slowness[robot])
        flaw = self._computers.network_flaws.get((robot, rung), '')
        self._computers.unusable_answers[robot] += bool(flaw)
        self._note(row, governor.record(rung, took_s, self._computers.now_s, flaw))
        return not flaw and took_s <= ladder.deadline_s

    def _note(self, row: int, change: Change | None) -> None:
        if change is None:
            return
        governor = self._governors[row]
        rungs = governor.ladder.rungs
        self.speed_factor[row] = 0.0 if governor.is_safe else rungs[governor.rung].speed_factor
        self.changes.append((int(self._robots[row]), change))
