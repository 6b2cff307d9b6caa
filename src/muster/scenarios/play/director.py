# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides what happens to the team next, as the scenario says: no I/O, no clock, chance only from
the seed.

The player steps it with the time and what is known of the team, performs the actions that come
back, and tells it what became of them.

With physics, a fault's `at` is its earliest time. The fault waits up to two simulated minutes for
a suitable target, such as a walking robot. If it has no effect, it is renewed for up to two more
minutes. `muster inject` neither waits nor renews.
"""

from __future__ import annotations

import heapq
import itertools
import math
import random
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import TypeAlias

from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.task import Task
from muster.core.types import Confirm, RequestId, Response, RobotId, Submit, TaskId
from muster.runtime.faults.failures import MEND, NEED_WALKING, Failure
from muster.runtime.files.moments import as_stated
from muster.runtime.files.scenario_file import FOLLOWER, LEADER, RANDOM, Arrival, Fault, Scenario

EARLY = 0.5
"""[0..1] of a task, before which a fault still interrupts it."""
TARGET_PATIENCE_S = 10.0
"""[s] that a fault waits for its own target to be at work, before it takes another robot."""
WORK_PATIENCE_S = 120.0
"""[s] that a fault waits for anybody to be at work, and a restart for the takeover."""
EFFECT_PATIENCE_S = 120.0
"""[s] that an injected fault waits to take effect, but at most half of the time that is left."""


@dataclass(frozen=True)
class Ask:
    """Send a request, for the first time or again."""

    submit: Submit


@dataclass(frozen=True)
class Break:
    """Inject a fault into a robot."""

    fault: Fault
    robot: RobotId
    companions: tuple[RobotId, ...] = ()
    patience_s: float = field(default=0.0, compare=False)

    @property
    def failure(self) -> Failure:
        """What to ask a simulator for."""
        return replace(self.fault.upon(self.robot, self.companions), patience_s=self.patience_s)


@dataclass(frozen=True)
class Restart:
    """Start the killed robot's process again."""

    robot: RobotId


Action: TypeAlias = Ask | Break | Restart


@dataclass(frozen=True)
class Scene:
    """What the director is told of the team."""

    now: float
    """[s] since the team was ready."""
    node_time: float
    """[s] node clock."""
    leader: RobotId
    """Empty when nobody leads."""
    alive: Collection[RobotId]
    """Robots whose process runs and whose leader hears them."""
    busy: Collection[RobotId] = ()
    """Those that are at a task."""
    starting: Mapping[RobotId, TaskId] = field(default_factory=dict)
    """Those that the ledger shows at a task, with less than `EARLY` of it done."""
    unbegun: Collection[TaskId] = ()
    """Tasks that wait for an award, or in a schedule."""
    executing: Mapping[TaskId, Collection[RobotId]] = field(default_factory=dict)
    """Tasks under way by the ledger, with who is at them."""
    answers: Mapping[RequestId, Response] = field(default_factory=dict)
    witnesses: Collection[RobotId] = ()
    """They can be killed, but a simulator knows nothing of them."""
    walking: Collection[RobotId] | None = None
    """None in a rehearsal, where failures also take effect on a robot that stands."""


@dataclass
class Director:
    """One scenario, once.

    Parameters
    ----------
    run_id : makes the request ids of this run unique.
    separator : between `run_id` and a task's name in its request id.
    """

    scenario: Scenario
    run_id: str
    rng: random.Random
    separator: str = '/'
    _agenda: list[tuple[float, int, Arrival | Fault | Restart]] = field(default_factory=list)
    _tickets: Iterator[int] = field(default_factory=itertools.count)
    _asked: dict[str, Submit] = field(default_factory=dict)
    _hit: set[RobotId] = field(default_factory=set)
    _awaited: int = 0
    _interrupted: dict[RobotId, TaskId] = field(default_factory=dict)
    _waiting_since: dict[RequestId, float] = field(default_factory=dict)
    """When each wait for a confirmation was first seen; infinite once it has been answered."""

    def __post_init__(self) -> None:
        self._to_confirm = {
            self.id_prefix + task.name: task.steps
            for task in self.scenario.tasks
            if any(step.answer_after_s is not None for step in task.steps)
        }
        for arrival in self.scenario.tasks:
            for delay in (0.0, *arrival.again_after_s):
                self._plan(arrival.at + delay, arrival)
        for fault in self.scenario.faults:
            self._plan(fault.at, fault)

    @property
    def id_prefix(self) -> str:
        """Begins the id of every request; the name of the task follows."""
        return self.run_id + self.separator

    @property
    def is_over(self) -> bool:
        """Everything has been asked, broken and started again."""
        return not self._agenda and not self._awaited

    def is_due(self, now: float) -> bool:
        """Whether `step` may have something to do."""
        return bool(self._agenda) and self._agenda[0][0] <= now

    def step(self, scene: Scene) -> list[Action]:
        """What is due now. A fault whose target does not exist at this moment waits until it
        does, and a task until its predecessors have been answered."""
        actions: list[Action] = []
        postponed = []
        while self._agenda and self._agenda[0][0] <= scene.now:
            entry = heapq.heappop(self._agenda)
            action = self._act(entry[2], scene, scene.now - entry[0])
            if action is None:
                postponed.append(entry)
            else:
                actions.append(action)
        for entry in postponed:
            heapq.heappush(self._agenda, entry)
        return actions

    def confirmations(
        self, now: float, tasks: Iterable[Task], answers: Mapping[RequestId, Response]
    ) -> Iterator[Confirm]:
        """The confirmations that are due, each once.

        Parameters
        ----------
        now : [s] since the team was ready.
        tasks : of the whole team.
        """
        asked = {answers[one].task_id: one for one in self._to_confirm if one in answers}
        for task in tasks if asked else ():
            if task.id not in asked or task.progress is None or not awaits_confirmation(task):
                continue
            step = task.progress.step
            delay_s = self._to_confirm[asked[task.id]][step].answer_after_s
            request = f'{asked[task.id]}.confirm.{step}.{task.progress.attempt}'
            since = self._waiting_since.setdefault(request, now)
            if delay_s is not None and now - since >= delay_s:
                self._waiting_since[request] = math.inf
                yield Confirm(request, task.id, step + 1)

    def broke(self, action: Break, now: float) -> None:
        """The fault has been injected: a killed robot comes back in its time."""
        self._awaited -= 1
        if action.fault.restart_after_s is not None:
            self._plan(now + action.fault.restart_after_s, Restart(action.robot))

    def _act(self, due: Arrival | Fault | Restart, scene: Scene, late_s: float) -> Action | None:
        if isinstance(due, Arrival):
            is_ready = all(self.id_prefix + name in scene.answers for name in due.after)
            return Ask(self._submit(due, scene)) if is_ready else None
        if isinstance(due, Restart):
            task = self._interrupted.get(due.robot, '')
            is_open = task in scene.unbegun or due.robot in scene.executing.get(task, ())
            return None if is_open and late_s < WORK_PATIENCE_S else due
        if due.failure != 'process_kill':
            bodies = [one for one in scene.alive if one not in scene.witnesses]
            scene = replace(scene, alive=bodies)
        if due.while_working and late_s < WORK_PATIENCE_S:
            robot = self._working_target(due, scene, late_s)
        elif self._needs_walker(due, scene) and late_s < WORK_PATIENCE_S:
            robot = self._walking_target(due, scene, late_s)
        else:
            robot = self._target(due, scene)
        others = sorted(set(scene.alive) - {robot})
        if robot is None or len(others) < due.companions:
            return None
        self._hit.add(robot)
        self._interrupted[robot] = scene.starting.get(robot, '') if due.while_working else ''
        self._awaited += 1
        patience_s = min(EFFECT_PATIENCE_S, max(self.scenario.time_limit_s - scene.now, 0.0) / 2)
        return Break(due, robot, tuple(self.rng.sample(others, due.companions)), patience_s)

    def _submit(self, arrival: Arrival, scene: Scene) -> Submit:
        if arrival.name not in self._asked:
            ids = {name: scene.answers[self.id_prefix + name].task_id for name in arrival.after}
            spec = arrival.spec(scene.node_time, ids)
            # A deadline that the file gives as a date has become a fraction by now.
            is_stated = arrival.deadline_s and arrival.deadline_s % 1 == 0
            times = as_stated({'deadline_s': arrival.deadline_s}) if is_stated else ''
            self._asked[arrival.name] = Submit(self.id_prefix + arrival.name, spec, times)
        return self._asked[arrival.name]

    def _working_target(self, fault: Fault, scene: Scene, late_s: float) -> RobotId | None:
        working = sorted(robot for robot in scene.starting if robot in scene.alive)
        named = {
            LEADER: [scene.leader],
            FOLLOWER: [robot for robot in working if robot != scene.leader],
            RANDOM: working,
        }.get(fault.target, [fault.target])
        candidates = [robot for robot in working if robot in named]
        if not candidates and late_s > TARGET_PATIENCE_S:
            candidates = working
        return self.rng.choice(candidates) if candidates else None

    def _needs_walker(self, fault: Fault, scene: Scene) -> bool:
        """Whether to wait for a robot that walks. A given target is hit on time, and so is any
        target if no work is left, or if the fault could otherwise come after its `mend`."""
        if scene.walking is None or fault.failure not in NEED_WALKING:
            return False
        if any(one.failure == MEND and one.at >= fault.at for one in self.scenario.faults):
            return False
        has_work = scene.busy or scene.unbegun or len(self._asked) < len(self.scenario.tasks)
        return bool(has_work) and fault.target in (FOLLOWER, RANDOM)

    def _walking_target(self, fault: Fault, scene: Scene, late_s: float) -> RobotId | None:
        """A robot that walks. At first it must be early in a task, so that it will walk on."""
        walking = [robot for robot in scene.walking or () if robot in scene.alive]
        if late_s <= TARGET_PATIENCE_S:
            walking = [robot for robot in walking if robot in scene.starting]
        return self._target(fault, replace(scene, alive=walking))

    def _target(self, fault: Fault, scene: Scene) -> RobotId | None:
        if fault.target == LEADER:
            return scene.leader if scene.leader in scene.alive else None
        candidates = sorted(scene.alive)
        if fault.target == FOLLOWER:
            if not scene.leader:
                return None
            candidates = [robot for robot in candidates if robot != scene.leader]
            for preferred in (
                [robot for robot in candidates if robot not in self._hit],
                [robot for robot in candidates if robot in scene.busy],
            ):
                candidates = [robot for robot in candidates if robot in preferred] or candidates
        elif fault.target != RANDOM:
            return fault.target if fault.target in scene.alive else None
        return self.rng.choice(candidates) if candidates else None

    def _plan(self, at: float, what: Arrival | Fault | Restart) -> None:
        heapq.heappush(self._agenda, (at, next(self._tickets), what))


RESTART_S = (5.0, 15.0)
"""[s] for which a robot killed at random stays away: shorter and longer than its work takes to be
given away."""


def random_kill(scenario: Scenario, robots: Collection[RobotId], rng: random.Random) -> Scenario:
    """The same work with one fault instead of the scenario's: any robot is killed at any time of
    it."""
    last = max([one.at for one in scenario.tasks] + [one.at for one in scenario.requests])
    fault = Fault(
        at=round(rng.uniform(2.0, last + 20.0), 2),
        target=rng.choice(sorted(robots)),
        failure='process_kill',
        restart_after_s=round(rng.uniform(*RESTART_S), 2),
    )
    return scenario.model_copy(update={'faults': (fault,)})
