# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I17: a task is done only if its own loads have reached their destinations.

The referee reads what was ordered, and sees the hands and the loads themselves. It reads nothing
that robots report of loads.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from msgspec.structs import replace

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, DROP, HANDLING, LIES_AT_M, PICK, delivered_by, named_load
from muster.core.missions import CLEANUP_OF
from muster.core.types import Outcome, Pose2D, RobotId, Step, TaskId, TaskState, separation
from muster.execution.skills import SkillStep
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.referee import InvariantViolationError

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


class DeliveryReferee:
    """Looks at each delivery when its skill reports success, because people may take the load away
    afterwards, and gives the verdict when the task is done.

    Parameters
    ----------
    pose_error_m : by which a robot may be wrong about where it stands.
    """

    def __init__(
        self,
        agenda: Agenda,
        terrain: Terrain,
        newest: Callable[[], Ledger],
        pose_error_m: float,
        bites: Counter[str],
    ) -> None:
        self._agenda, self._terrain, self._newest = agenda, terrain, newest
        self.proper_spot: Callable[[RobotId, TaskId, int], Pose2D | None] = lambda *_: None
        """Says where a drop without a stop belongs."""
        self.report_drop: Callable[[TaskId, str], None] = lambda *_: None
        """Takes a violation by such a drop, which ends only a strict run."""
        self._bites = bites
        self._near_m = LIES_AT_M + pose_error_m
        self._tasks: defaultdict[TaskId, _Seen] = defaultdict(_Seen)
        self._moved_by: dict[str, TaskId] = {}
        self._received_at: dict[str, Pose2D] = {}
        """Where a person has taken each load from a robot's hands."""

    def taken(self, work: StartTask | None, name: str) -> None:
        """A robot is about to lift a load for its work, or a person is."""
        self._moved_by[name] = work.task_id if work is not None else ''
        if work is None and self._terrain.parcels.holders_of(name):
            self._received_at[name] = self._terrain.parcels.poses[name]
        if work is not None:
            self._received_at.pop(name, None)
            self._tasks[work.task_id].origins.setdefault(name, self._terrain.parcels.poses[name])

    def ended(self, work: StartTask, last: SkillStep, world: World, robot: RobotId = '') -> None:
        """A body has ended a task or a step, on a version of the site."""
        spec = work.spec
        if last.outcome is not Outcome.SUCCEEDED or spec.kind not in HANDLING:
            return
        self.check()
        task = self._newest().tasks.get(work.task_id)
        is_renamed = any(stop.place not in ('', *world.places) for stop in spec.stops)
        if task is None or is_renamed:
            return
        stops = [world.pose_of(stop.place) if stop.place else stop.pose for stop in spec.stops]
        seen = self._tasks[task.id]
        if not stops:
            spot = self.proper_spot(robot, task.id, spec.first_step)
            if spec.kind == DROP and spot is not None:
                seen.drops[spec.first_step] = '; '.join(self._faults(task, spec.first_step, spot))
            return
        if spec.kind != DROP:
            seen.sources[spec.first_step] = stops[0]
        if spec.kind != PICK:
            faults = self._faults(task, spec.first_step, stops[-1])
            seen.faults[spec.first_step] = '; '.join(faults)

    def check(self) -> None:
        """Judge the tasks that have ended."""
        tasks = self._newest().tasks if self._tasks else {}
        for task in [tasks[x] for x in self._tasks if x in tasks and tasks[x].state.is_final]:
            seen = self._tasks.pop(task.id)
            faults, drops = seen.faults, seen.drops
            if task.state is TaskState.DONE and (faults or drops):
                self._bites['deliveries checked'] += len(faults) + len(drops)
                if wrong := '; '.join(filter(None, drops.values())):
                    self.report_drop(task.id, f'{task.id} is done, but {wrong}')
                if wrong := '; '.join(filter(None, faults.values())):
                    text = f'{task.id} is done, but {wrong}'
                    raise InvariantViolationError('I17', self._agenda.now, text)

    def _faults(self, task: Task, index: int, goal: Pose2D) -> Iterator[str]:
        parcels, seen, spec = self._terrain.parcels, self._tasks[task.id], task.spec
        steps = spec.steps or (Step(kind=spec.kind, parameters=spec.parameters),)
        picks = delivered_by([replace(one, is_handed_over=False) for one in steps], index)
        there = {name for name in parcels.poses if parcels.lies_within(name, goal, self._near_m)}
        received = ((x, self._received_at[x]) for x in seen.origins if x in self._received_at)
        there.update(name for name, at in received if separation(at, goal) <= self._near_m)
        # A body that cannot recognise loads promises only that it brings one from the source.
        knows_names = parcels.mishaps.handling.recognises_loads
        for pick in (one for one in picks if one in seen.sources):
            name = named_load(steps[pick].parameters) if knows_names else ''
            wanted = (
                {name}
                if name and not name.startswith('$')
                else self._from_source(task, pick, there)
            )
            if arrived := sorted(wanted & there):
                there.remove(arrived[0])
                seen.delivered.add(arrived[0])
            elif pick != picks[-1] and any(not self._moved_by.get(x, True) for x in wanted):
                continue  # A person has taken it, and the mission went on to pick another.
            else:
                what = ' or '.join(sorted(wanted)) or 'a load from its source'
                yield f'{what} does not lie at ({goal.x:.1f}, {goal.y:.1f})'
            for other in sorted(wanted - there - seen.delivered) if arrived else ():
                if self._is_abandoned(task, other):
                    yield f'it took up {other} first, and delivered {arrived[0]} in its place'

    def _from_source(self, task: Task, pick: int, there: set[str]) -> set[str]:
        """Return the loads that may be the one of a step which names none."""
        seen, poses = self._tasks[task.id], self._terrain.parcels.poses
        is_inherited = bool(task.hand_over) or CLEANUP_OF in task.spec.labels
        origins = {name: poses[name] for name in there if name in poses} | seen.origins
        return seen.delivered | {
            name
            for name, at in origins.items()
            if is_inherited or separation(at, seen.sources[pick]) <= self._near_m
        }

    def _is_abandoned(self, task: Task, name: str) -> bool:
        parcels = self._terrain.parcels
        if self._moved_by.get(name) != task.id or name not in parcels.poses:
            return False
        is_far = separation(parcels.poses[name], self._tasks[task.id].origins[name]) > ASTRAY_M
        is_only_load = sum(step.kind in (PICK, CARRY) for step in task.spec.steps) <= 1
        return is_far and is_only_load and not parcels.holders_of(name)
