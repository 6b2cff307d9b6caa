# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot begins a task that leads into a deep dead end only when the traffic controller says so.

Until then it does other tasks that end in time for its turn, charges, or makes room. Likewise,
a robot does not begin another task at the station where it stands while a more urgent one waits.
"""

from __future__ import annotations

from collections.abc import Sequence

from muster.core.allocation.priority import HIGH_PRIORITY
from muster.core.coordinator.base.running import Errand
from muster.core.coordinator.execution.tools import Tools
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.floor.admission import EARLY_S
from muster.core.floor.dead_ends import DeadEnds
from muster.core.floor.messages import MOST_POINTS, Intent, Strip, Turn
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.queues import Urgency
from muster.core.types import TaskSpec, separation
from muster.core.waits import Wait, WaitKind

AT_STATION_M = 1.0
"""[m] from a stop within which a robot takes it up."""
YIELDS_S = 20.0
"""[s] for which a robot waits to be led away from a station. It then works on after all."""


class Departure:
    """One robot's, for the life of its process."""

    def __init__(self, state: WorkState, tools: Tools) -> None:
        self.is_controlled = False
        """The body walks only on floor that the controller grants."""
        self.intent: Intent | None = None
        """For the controller. The object stays the same for as long as its content does."""
        self.turn: Turn | None = None
        """The controller's newest answer."""
        self.contender: Urgency | None = None
        """From the controller's newest grant."""
        self.begun = 0
        """See `FloorReport.begun`."""
        self._yields: tuple[str, float] | None = None
        """The station that it is to leave, and until when it tries."""
        self._put_off = ''
        """The task that it would otherwise begin there."""
        self._config = state.config
        self._state = state
        self._tools = tools
        self._dead_ends: DeadEnds | None = None
        self._task: Task | None = None

    @property
    def waits_for(self) -> str:
        """The place at which the robot waits for its turn; empty if it does not wait."""
        if self._task is None or not self._seconds_left():
            return ''
        spec = self._task.spec
        return spec.stops[self._last_deep_stop(spec)].place or 'a dead end'

    @property
    def wait(self) -> Wait | None:
        place = self._yields[0] if self._yields is not None else self.waits_for
        return Wait(WaitKind.TURN, place) if place else None

    def wait_of(self, task: Task) -> Wait | None:
        """That wait, if it is one of this task."""
        is_own = task.id == self._put_off if self._yields is not None else self.is_for(task)
        return self.wait if is_own else None

    def yields(self, task: Task | None, now: float) -> bool:
        """Whether the robot puts off its next task until it has left the station to another."""
        running, before, self._yields = self._state.running, self._yields, None
        if task is None or (running is not None and running.errand is not Errand.MAKE_ROOM):
            return False
        if not (before or self.contender) or not self._is_here(task):
            return False
        if before is None and self.contender and self.contender.outranks(Urgency.of(task.spec)):
            before = task.spec.stops[0].place or 'its station', now + YIELDS_S
        self._yields, self._put_off = before, task.id
        return before is not None and now < before[1]

    def began(self, task: Task) -> None:
        """The body has been given a task."""
        self.begun += self.contender is not None and self._is_here(task)

    def _is_here(self, task: Task) -> bool:
        """Whether one robot does all of a task where this one stands."""
        spec, roadmap = task.spec, self._config.roadmap
        if len(spec.stops) != 1 or task.sets_out_together or task.hand_over:
            return False
        at = roadmap.pose_of(spec.stops[0])
        here = roadmap.on_level(self._state.report.pose)
        return at is not None and separation(at, here) < AT_STATION_M

    def is_for(self, task: Task) -> bool:
        """Whether the robot has asked for this task's turn."""
        return self._task is not None and self._task.id == task.id

    def choose(self, first: Task | None, able: Sequence[Task]) -> Task | None:
        """Ask for the turn of the next task, and return the task that the robot turns to now.

        Parameters
        ----------
        able : all that it could begin, in its order.
        """
        state, task = self._state, self._task
        if task is None and (first is None or not self.is_controlled):
            return first
        if (running := state.running) is not None and running.errand is None:
            if task is not None:
                is_starting = state.is_running(task) and not running.has_begun
                if state.hold_up.reason or not (is_starting or any(x.id == task.id for x in able)):
                    self._ask(None)
            return first
        is_fit = state.report.is_fit and not (state.is_paused() or state.evacuation.is_on)
        self._ask(first if is_fit else None)
        if not (seconds := self._seconds_left()):
            return first
        report = state.report
        others = (x for x in able if not x.sets_out_together and self._intent_for(x) is None)
        efforts = ((x, state.planner.effort(x.spec, report.pose, report)[0]) for x in others)
        return next((x for x, takes_s in efforts if takes_s <= seconds + EARLY_S), None)

    def awaits_answer(self, task: Task) -> bool:
        """Whether the robot has asked for a task's turn, and has not been answered yet."""
        return self.is_for(task) and self._seconds_left() is None

    def wait_s(self, task: Task) -> float:
        """[s] that a task is expected to wait for its turn, here and before the dead end."""
        seconds = self._seconds_left() if self.is_for(task) else None
        return seconds + EARLY_S if seconds else 0.0

    def _seconds_left(self) -> int | None:
        """None without an answer to the present intent."""
        turn, intent = self.turn, self.intent
        return turn.in_s if turn and intent and turn.task == intent.task else None

    def _ask(self, task: Task | None) -> None:
        intent = self._intent_for(task) if task is not None else None
        if intent != self.intent:
            self.intent, self.turn = intent, None
        self._task = task if intent is not None else None

    def _intent_for(self, task: Task) -> Intent | None:
        """None for a task that begins without asking: one that is urgent, that has partners or
        tools, or that has no stop deep in a dead end."""
        spec = self._state.replica.ledger.promoted(task).spec
        is_urgent = spec.priority >= HIGH_PRIORITY or spec.deadline_s
        is_tied = task.sets_out_together or task.hand_over or spec.steps
        if not self.is_controlled or is_urgent or is_tied:
            return None
        if (last := self._last_deep_stop(spec)) < 0 or self._tools.has_any_for(task):
            return None
        roadmap = self._config.roadmap
        poses = [roadmap.on_level(at) for at in map(roadmap.pose_of, spec.stops[: last + 1]) if at]
        level = poses[-1].level
        line = [complex(at.x, at.y) for at in poses if at.level == level][-MOST_POINTS:]
        stay_s = min(spec.duration_s, 1e9) if last == len(spec.stops) - 1 else 0.0
        return Intent(task_number(task.id), spec.priority, Strip.of(level, line), stay_s)

    def _last_deep_stop(self, spec: TaskSpec) -> int:
        """The index of a task's last stop that is deep in a dead end; -1 if it has none."""
        graph, roadmap = self._config.floor, self._config.roadmap
        if graph is None:
            return -1
        if self._dead_ends is None or self._dead_ends.graph is not graph:
            self._dead_ends = DeadEnds(graph)
        for index in reversed(range(len(spec.stops))):
            at = roadmap.pose_of(spec.stops[index])
            if at is not None and self._dead_ends.at(graph.point(roadmap.on_level(at))):
                return index
        return -1
