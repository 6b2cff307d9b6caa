# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I17: a task is done only if its own loads have reached their destinations.

The checker reads what was ordered, and sees the hands and the loads themselves. It reads nothing
that robots report of loads.

A load that a robot holds is not delivered, nor is one in a container that a robot holds. A drop
with `into` must leave its load inside that container. A command that takes a load from a robot
must find one in its hands.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from msgspec.structs import replace

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.loads import (
    CARRY,
    DROP,
    FROM_ROBOT,
    HANDLING,
    LIES_AT_M,
    PICK,
    delivered_by,
    open_picks,
)
from muster.core.missions import CLEANUP_OF, REVIVES
from muster.core.types import Outcome, Pose2D, RobotId, Step, TaskId, TaskState, separation
from muster.execution.skills import SkillStep
from muster.invariants.deliveries import LoadState, ordered_load, own_loads
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run, poses_of

ASTRAY_M = 3.0
"""[m] from its source at which a load was carried off, and not just caught by mistake."""


@dataclass
class _Seen:
    """What has truly happened for one task."""

    origins: dict[str, Pose2D] = field(default_factory=dict)
    """Where each load lay when the task first took it up."""
    sources: dict[int, Pose2D] = field(default_factory=dict)
    """By step that has fetched a load."""
    delivered: set[str] = field(default_factory=set)
    faults: dict[int, str] = field(default_factory=dict)
    """By step that has reported a delivery; empty if that was true."""
    drops: dict[int, str] = field(default_factory=dict)
    """The same for drops without a stop."""
    placed: dict[str, Pose2D] = field(default_factory=dict)
    """Where the task has taken loads up that a person had moved last."""
    fetched: dict[int, str] = field(default_factory=dict)
    """The load that each step has taken up last."""
    further: dict[int, str] = field(default_factory=dict)
    """Faults of containers and of commands, by step. Like `drops`, they fail only a strict run."""


class DeliveryChecker(Checker):
    """Looks at each delivery when its skill reports success, because people may take the load away
    afterwards, and gives the verdict when the task is done."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._parcels = run.terrain.parcels
        self._parcels.on_taken = self._taken
        self._tasks: defaultdict[TaskId, _Seen] = defaultdict(_Seen)
        self._undone: defaultdict[TaskId, _Seen] = defaultdict(_Seen)
        """The origins and deliveries of each failed or cancelled task, for its revival."""
        self._moved_by: dict[str, TaskId] = {}
        self._received_at: dict[str, Pose2D] = {}
        """Where a person has taken each load from a robot's hands, or from where it was put."""
        self._last_task: dict[RobotId, TaskId] = {}
        self._commands: dict[str, int] = {}
        """The number of each station's newest command."""

    def _taken(self, robot: RobotId, name: str) -> None:
        """A robot is about to lift a load for its work, or a person is."""
        work = self._bodies[robot].work if robot else None
        if work is None and robot in self._last_task:  # The hands finish an interrupted grasp.
            self._tasks[self._last_task[robot]].origins.setdefault(name, self._parcels.poses[name])
        # A person may take a load in the moment between its release and the skill's report.
        was_set_down = not robot and self._moved_by.get(name) in self._tasks
        if work is not None and self._moved_by.get(name) == '':
            self._tasks[work.task_id].placed[name] = self._parcels.poses[name]
        self._moved_by[name] = work.task_id if work is not None else ''
        if work is None and (was_set_down or self._parcels.holders_of(name)):
            self._received_at[name] = self._parcels.poses[name]
        if work is not None:
            self._received_at.pop(name, None)
            self._tasks[work.task_id].origins.setdefault(name, self._parcels.poses[name])
            self._tasks[work.task_id].fetched[work.spec.first_step] = name

    def began(self, robot: RobotId, start: StartTask) -> None:
        if start.spec.kind in (PICK, CARRY):
            self._last_task[robot] = start.task_id

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        for name, station in ledger.stations.items() if self._tasks else ():
            issued = station.open_command
            if issued is not None and issued.number > self._commands.get(name, 0):
                self._commands[name] = issued.number
                if issued.task_id in self._tasks and issued.task_id in ledger.tasks:
                    self._check_transfer(ledger.tasks[issued.task_id], issued.step - 1, name)

    def _check_transfer(self, task: Task, index: int, station: str) -> None:
        """A repeated command may find that its first request has taken the load."""
        seen, steps = self._tasks[task.id], task.spec.steps
        step = steps[index]
        takes = step.transfer == FROM_ROBOT or (step.command == 'ingest' and not step.transfer)
        loads = [seen.fetched[x] for x in open_picks(steps, index) if x in seen.fetched]
        if takes and loads and seen.further.get(index) != '':
            is_held = any(map(self._parcels.holders_of, loads))
            fault = f'no robot held {" or ".join(loads)} when {station} got {step.command}'
            seen.further[index] = '' if is_held else fault

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        spec = work.spec
        if last.outcome is not Outcome.SUCCEEDED or spec.kind not in HANDLING:
            return
        self.check()
        task, stops = self._run.ledger.tasks.get(work.task_id), poses_of(spec.stops, body)
        if task is None or len(stops) < len(spec.stops) or not body.moves_loads(spec):
            return
        seen = self._tasks[task.id]
        if not stops:
            if spec.kind == DROP:
                spot = self._run.proper_spot(body.robot, task.id, spec.first_step)
                seen.drops[spec.first_step] = '; '.join(
                    self._faults(task, spec.first_step, spot, body)
                )
            return
        if spec.kind != DROP:
            seen.sources[spec.first_step] = stops[0]
        if spec.kind != PICK:
            faults = self._faults(task, spec.first_step, stops[-1], body)
            seen.faults[spec.first_step] = '; '.join(faults)

    def review(self, ledger: Ledger, is_final: bool) -> None:
        self.check()

    def check(self) -> None:
        """Judge the tasks that have ended."""
        tasks = self._run.ledger.tasks if self._tasks else {}
        for task in [tasks[x] for x in self._tasks if x in tasks and tasks[x].state.is_final]:
            seen = self._tasks.pop(task.id)
            faults, drops = seen.faults, seen.drops
            if task.state is not TaskState.DONE:
                undone, revived = self._undone[task.id], self._revived_by(task)
                undone.origins = seen.origins | revived.origins | undone.origins
                undone.delivered |= seen.delivered | revived.delivered
            else:
                self._run.shared.bites.update(['deliveries checked'] * (len(faults) + len(drops)))
                if wrong := '; '.join(filter(None, faults.values())):
                    self._run.shared.referee.fail('I17', f'{task.id} is done, but {wrong}')
                if wrong := '; '.join(filter(None, [*drops.values(), *seen.further.values()])):
                    self._report(task.id, f'{task.id} is done, but {wrong}')

    def _revived_by(self, task: Task) -> _Seen:
        return self._undone[task.revives or task.spec.labels.get(REVIVES, '')]

    def _faults(self, task: Task, index: int, goal: Pose2D, body: KinematicBody) -> Iterator[str]:
        parcels, seen, spec = self._parcels, self._tasks[task.id], task.spec
        steps = spec.steps or (Step(kind=spec.kind, parameters=spec.parameters),)
        picks = delivered_by([replace(one, is_handed_over=False) for one in steps], index)
        near_m = LIES_AT_M + self._run.pose_error_m
        there = {name for name in parcels.poses if parcels.lies_within(name, goal, near_m)}
        received = ((x, self._received_at[x]) for x in seen.origins if x in self._received_at)
        there.update(name for name, at in received if separation(at, goal) <= near_m)
        # A body that cannot recognise loads promises only that it brings one from the source.
        knows_names = parcels.mishaps.handling.recognises_loads
        is_inherited = bool(task.hand_over) or CLEANUP_OF in spec.labels
        seen.further.pop(index, None)
        for pick in (one for one in picks if one in seen.sources):
            name = ordered_load(steps[pick]) if knows_names else ''
            source = None if is_inherited else seen.sources[pick]
            origins = {x: parcels.poses[x] for x in there if x in parcels.poses}
            origins |= seen.origins | self._revived_by(task).origins
            came = ((x, LoadState(at)) for x, at in (*origins.items(), *seen.placed.items()))
            wanted = own_loads(name, source, came, self._run.pose_error_m)
            wanted.update(() if name else seen.delivered | self._revived_by(task).delivered)
            # A pick without a name takes the container that its mission has filled there.
            filled = (x for x in steps[:pick] if x.into and x.stops[-1:] == steps[pick].stops[:1])
            wanted.update(() if name else (self._container_of(task, x) for x in filled))
            if arrived := sorted(wanted & there):
                there.remove(arrived[0])
                seen.delivered.add(arrived[0])
                if fault := self._container_fault(task, steps[index], arrived[0], goal, body):
                    seen.further[index] = fault
            elif pick != picks[-1] and any(not self._moved_by.get(x, True) for x in wanted):
                continue  # A person has taken it, and the mission went on to pick another.
            else:
                what = ' or '.join(sorted(wanted)) or 'a load from its source'
                yield f'{what} does not lie at ({goal.x:.1f}, {goal.y:.1f})'
            for other in sorted(wanted - there - seen.delivered) if arrived else ():
                if self._is_abandoned(task, other):
                    yield f'it took up {other} first, and delivered {arrived[0]} in its place'

    def _container_fault(
        self, task: Task, step: Step, name: str, goal: Pose2D, body: KinematicBody
    ) -> str:
        """Of a container that the simulation treats as any other load, only the place is known."""
        parcels, handling = self._parcels, self._parcels.mishaps.handling
        if holders := parcels.holders_of(parcels.inside.get(name, '')):
            return f'{holders[0]} holds the container of {name}'
        if not (step.into and handling.recognises_loads):
            return ''
        box = self._container_of(task, step)
        if any(fnmatchcase(box, one) for one in handling.containers):
            is_inside = parcels.inside.get(name) == box
        elif box in parcels.poses:
            is_inside = parcels.lies_within(box, goal, LIES_AT_M + self._run.pose_error_m)
        else:
            is_inside = box not in self._moved_by
        return '' if is_inside else f'{name} is not inside {box}'

    def _container_of(self, task: Task, step: Step) -> str:
        named = (n for n, one in enumerate(task.spec.steps) if one.name == step.into)
        return self._tasks[task.id].fetched.get(next(named, -1), step.into)

    def _is_abandoned(self, task: Task, name: str) -> bool:
        parcels = self._parcels
        if self._moved_by.get(name) != task.id or name not in parcels.poses:
            return False
        is_far = separation(parcels.poses[name], self._tasks[task.id].origins[name]) > ASTRAY_M
        is_only_load = sum(step.kind in (PICK, CARRY) for step in task.spec.steps) <= 1
        return is_far and is_only_load and not parcels.holders_of(name)
