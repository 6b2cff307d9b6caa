# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A world that can be put back to another moment, while the clock that others see goes on.

Programs on ROS take simulated time for time, which never goes back. Nor do they forget what they
have asked for: what a world is put back from under gets its verdict at once.
"""

from __future__ import annotations

from dataclasses import replace

from muster.runtime.simulators import REWINDING, why_not
from muster_sim.checkpoint import Checkpoint
from muster_sim.events import Event
from muster_sim.requests import Moment, Obstruct, Request
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import Verdict, refusal
from muster_sim.world import World

OF_NOBODY = 0
"""Number of requests whose verdict nobody waits for."""


class Timeline:
    """Of one world. Everything but requests and looks goes to the world itself."""

    def __init__(self, world: World) -> None:
        self._world = world
        self._ahead_s = 0.0
        """By which the clock that others see is ahead of the world's."""
        self._saved: tuple[float, Checkpoint] | None = None
        self._open: set[int] = set()
        """Numbers of requests without a verdict."""
        self._answers: list[tuple[int, Verdict]] = []
        self._in_the_way: dict[str, Obstruct] = {}
        self._is_put_back = False

    @property
    def now_s(self) -> float:
        """[s] that have passed for others."""
        return self._world.time_s + self._ahead_s

    def submit(self, number: int, request: Request | Moment) -> None:
        """As `World.submit`. What concerns moments has its verdict in `answers`."""
        if isinstance(request, Moment):
            self._answers.append((number, self._go(request)))
            return
        if isinstance(request, Obstruct):
            self._in_the_way[request.obstacle] = request
        self._open.add(number)
        self._world.submit(number, request)

    def answers(self) -> tuple[tuple[int, Verdict], ...]:
        """Verdicts that do not wait for time to pass."""
        due, self._answers = self._answers, []
        return tuple(due)

    def verdicts(self) -> tuple[tuple[int, Verdict], ...]:
        """As `World.verdicts`, one for each number."""
        due = tuple(one for one in self._world.verdicts() if one[0] in self._open)
        self._open -= {number for number, _ in due}
        return due

    def events(self) -> tuple[Event, ...]:
        """As `World.events`."""
        return tuple(
            replace(event, time_s=event.time_s + self._ahead_s) for event in self._world.events()
        )

    def snapshot(self, with_joints: bool) -> Snapshot:
        """As `World.snapshot`."""
        return replace(self._world.snapshot(with_joints), time_s=self.now_s)

    def was_put_back(self) -> bool:
        """Whether the world was put back since the last call."""
        was, self._is_put_back = self._is_put_back, False
        return was

    def _go(self, request: Moment) -> Verdict:
        now_s, hoist_after_s = self.now_s, self._world.hoist_after_s
        if why := why_not(self._world.setup.simulator, REWINDING):
            return refusal(why)
        if request is Moment.SAVE:
            self._saved = now_s, self._world.save()
            return Verdict(True, True, f'kept: how everything is at {now_s:.2f} s')
        if request is Moment.START:
            self._world.reset()
            told = 'as it was at the start'
        elif self._saved is None:
            return refusal('nothing has been saved yet: call /sim/save first')
        else:
            at_s, saved = self._saved
            self._world.restore(saved)
            told = f'as it was at {at_s:.2f} s'
        self._ahead_s = now_s - self._world.time_s
        self._world.hoist_after_s = hoist_after_s
        self._is_put_back = True
        lost = refusal(f'the world was put back meanwhile: it is {told}')
        self._answers += [(number, lost) for number in sorted(self._open)]
        self._open.clear()
        for obstacle in self._in_the_way.values():
            self._world.submit(OF_NOBODY, obstacle)
        return Verdict(True, True, f'everything is {told}')
