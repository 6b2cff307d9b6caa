# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the referees what a team may wait for when a robot is cut off, by the true bodies.

A robot whose teammates were all told that its process has ended earns no wait or closed floor.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from muster.core.types import Pose2D, RobotId, TaskId, separation
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.coverage import APPROACH_M
from muster.simulation.referees.geometry import to_path
from muster.simulation.referees.links import LOOK_S, TrueLinks
from muster.simulation.robot import SimulatedRobot, Surroundings

NEWS_S = 3.0
"""[s] by which the team's knowledge of a robot may be out of date."""
PICK_UP_M, WORKED_S, RETREATS_S = 3.5, 4.0, 4.0
"""The thresholds [m], [s] and [s] of docs/reference/radio.md, with room for the time between two
looks."""
SPOT_ERROR_M = 3.0
"""[m] from where a robot was cut off within which the team may place the spot."""
FIRST_PAUSE_S, LONGEST_PAUSE_S = 120.0, 1800.0
MOVED_M, TURNED_RAD = 0.05, 0.05


@dataclass
class Absence:
    """A period in which a robot could not reach a majority."""

    robot: RobotId
    began_s: float
    seen_s: float
    """When it last lasted."""
    spots: list[Pose2D] = field(default_factory=list)
    """Where the body was on a walk meanwhile."""
    waits_s: dict[TaskId, float] = field(default_factory=dict)
    crossing_s: float = 0.0
    """The bound of the marked area or lift at which it was."""
    is_known_dead: bool = False


@dataclass
class _Doing:
    pose: Pose2D
    task_id: TaskId = ''
    worked_s: float = 0.0
    walked_at: float = -math.inf
    waits: dict[tuple[TaskId, float], float] = field(default_factory=dict)
    """When each wait [s] for a task was last justified."""


class Absences:
    """Call `look` every `LOOK_S`."""

    def __init__(self, shared: Surroundings, links: TrueLinks, terrain: Terrain) -> None:
        self.present: dict[RobotId, Absence] = {}
        self.recent: deque[Absence] = deque(maxlen=500)
        self._shared, self._links, self._terrain = shared, links, terrain
        self._radio = next(iter(shared.robots.values())).config.radio
        self._doing: dict[RobotId, _Doing] = {}

    def look(self) -> None:
        now = self._shared.agenda.now
        for name, robot in self._shared.robots.items():
            if not isinstance(body := robot.body, ExecutorBody):
                continue
            doing = self._doing.setdefault(name, _Doing(body.pose))
            before = doing.pose
            self._follow(doing, robot, body, now)
            if self._links.is_linked(name):
                self.present.pop(name, None)
                continue
            if name not in self.present:
                # A contact that was too short for news leaves the team with its former guess.
                lately = (x for x in self.recent if x.robot == name and now - x.seen_s <= NEWS_S)
                spots = [at for one in lately for at in one.spots]
                self.present[name] = Absence(name, now, now, [*dict.fromkeys(spots)])
                self.recent.append(self.present[name])
            # It may have set out after the last look, and only turned before its process ended.
            is_new = not robot.is_up and now - self.present[name].began_s <= LOOK_S
            if is_new and abs(math.remainder(body.pose.yaw - before.yaw, math.tau)) > TURNED_RAD:
                doing.walked_at = now
            self._extend(self.present[name], doing, before, now)

    def wait_s(self, holder: str, task_id: TaskId = '') -> float:
        """[s] for which an absent robot, or its squad, may keep a task, or else any task."""
        robots = self._shared.robots
        own = [x for name, x in self.present.items() if holder in (name, robots[name].squad)]
        waits = (one.waits_s for one in own if not one.is_known_dead)
        kept = (s for one in waits for task, s in one.items() if task_id in ('', task))
        return max((0.0, *kept, *(one.crossing_s for one in own)))

    def is_crossing(self, robot: RobotId) -> bool:
        """Whether a robot is absent at a marked area or lift, and not yet overdue."""
        one = self.present.get(robot)
        return one is not None and one.seen_s - one.began_s < one.crossing_s

    def closed_spots(self, within_s: float = 0.0) -> Iterator[tuple[RobotId, Pose2D]]:
        """Where the team may lately have kept robots away, and for whose silence."""
        now, retreats = self._shared.agenda.now, 0
        for one in self.recent if self._radio.dead_spot_m else ():
            pause_s = 0.0
            if self.may_have_retreated(one):
                pause_s, retreats = min(FIRST_PAUSE_S * 2**retreats, LONGEST_PAUSE_S), retreats + 1
            if now - one.seen_s <= pause_s + within_s + LOOK_S and not one.is_known_dead:
                yield from ((one.robot, at) for at in one.spots)

    def may_have_retreated(self, one: Absence) -> bool:
        return bool(self._radio.retreat_m and one.spots) and one.seen_s - one.began_s >= RETREATS_S

    @property
    def reach_m(self) -> float:
        """[m] from one of the `closed_spots` within which floor may be closed."""
        return self._radio.dead_spot_m + SPOT_ERROR_M

    def is_near_mark(self, at: Pose2D) -> bool:
        return any(one.covers(at, APPROACH_M) for one in self._terrain.marks)

    def hold_up(self, route: Sequence[Pose2D]) -> bool:
        """Whether a route meets a closed spot, or must wait for the end of a crossing."""
        if any(map(self.is_crossing, self.present)) and self.is_near_mark(route[0]):
            return True
        return any(to_path(at, route) < self.reach_m for _, at in self.closed_spots())

    def _follow(
        self, doing: _Doing, robot: SimulatedRobot, body: ExecutorBody, now: float
    ) -> None:
        has_moved, doing.pose = separation(doing.pose, body.pose) > MOVED_M, body.pose
        doing.waits = {key: at for key, at in doing.waits.items() if now - at <= NEWS_S}
        # A body that cannot sense its pose keeps its floor, so a leader must assume that it walks.
        guard = body.executor and body.executor.guard
        held = guard and guard.held
        has_failed = isinstance(body, KinematicBody) and body.input_faults
        if has_failed and held and len(held.line) > 1 and not robot.is_stalled:
            doing.walked_at = now
        if robot.is_stalled:
            return
        if (work := body.work) is not None and work.task_id != doing.task_id:
            doing.task_id, doing.worked_s = work.task_id, 0.0
        if self._may_have_load(robot, body, doing.task_id):
            doing.waits[doing.task_id, self._radio.load_wait_s] = now
        if work is None:
            return
        if has_moved or body.path:
            doing.walked_at = now
        doing.worked_s += LOOK_S * (
            work.spec.kind != 'go_to' and not (has_moved or body.last.wait)
        )
        if doing.worked_s >= WORKED_S:
            doing.waits[work.task_id, self._radio.work_wait_s] = now

    def _may_have_load(self, robot: SimulatedRobot, body: ExecutorBody, task_id: TaskId) -> bool:
        """Whether a robot holds a load, or is near a stop of its task other than the last. All
        steps of a mission count, also a meeting, during which no skill runs."""
        task = robot.coordinator.ledger.tasks.get(task_id) if robot.coordinator else None
        if task is not None and task.spec.steps and task.is_at_work(robot.name):
            spec = task.spec
        elif body.work is not None:
            spec = body.work.spec
        else:
            return False
        stops = () if spec.kind == 'go_to' else spec.stops[:-1]
        pick_ups = filter(None, map(robot.config.roadmap.pose_of, stops))
        is_near = any(separation(at, body.pose) < PICK_UP_M for at in pick_ups)
        return is_near or bool(self._terrain.parcels.held_by(robot.name))

    def _extend(self, one: Absence, doing: _Doing, before: Pose2D, now: float) -> None:
        """A robot was cut off between two looks, so also its pose `before` this one counts."""
        one.seen_s, walks = now, now - doing.walked_at <= NEWS_S
        marks = (x for x in self._terrain.marks if x.covers(doing.pose, APPROACH_M * walks))
        one.crossing_s = max((one.crossing_s, *(x.silence_s for x in marks)))
        one.is_known_dead = self._shared.robots[one.robot].is_known_dead
        for task_id, seconds in doing.waits:
            one.waits_s[task_id] = max(seconds, one.waits_s.get(task_id, 0.0))
        is_expected = one.robot in self._links.crossing and self.is_crossing(one.robot)
        is_overdue = bool(one.crossing_s) and not self.is_crossing(one.robot)
        for pose in (doing.pose, before) if is_overdue or (walks and not is_expected) else ():
            if all(separation(at, pose) > 1.0 for at in one.spots):
                one.spots.append(pose)
