# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team that exists in the imagination only: what an observer would have heard of it.

Robots walk along the roadmap from task to task, batteries sink, some robots fail. A run is a pure
function of the seed and of the steps taken.
"""

from __future__ import annotations

import math
import random
from collections import deque

import msgspec

from muster.client.team_state import TeamState
from muster.core.coordinator.base.views import (
    DiskView,
    GroupView,
    RobotSummary,
    RobotView,
    Role,
    TeamView,
)
from muster.core.ledger.task import Task
from muster.core.types import Pause, Pose2D, RobotId, Severity, Stop, TaskSpec, TaskState
from muster.invariants import Record
from muster.runtime.files.world_file import World

SPEED = 0.5
WORK_S = 4.0
SQUAD_SIZE = 7


class InventedTeam(TeamState):
    """The state of a made-up team, whose time is also the client's.

    Parameters
    ----------
    open_tasks : how many there are at any time; whenever one is done, another one comes.
    old_tasks : done before the beginning.
    """

    now = 1000.0

    def __init__(
        self, world: World, robots: int = 5, open_tasks: int = 8, old_tasks: int = 0, seed: int = 1
    ) -> None:
        super().__init__(lambda: self.now)
        self.told_alerts = ()
        self.controls_version = 3, 90
        self._rng = random.Random(seed)
        self._roadmap = world.roadmap()
        self._goals = [name for name, one in world.places.items() if one.kind != 'waypoint']
        self._open_tasks = open_tasks
        self.records: deque[Record] = deque()
        """Events since somebody last took them."""
        self._ledger: dict[str, Task] = {}
        self._ways: dict[RobotId, list[Pose2D]] = {}
        self._busy_until: dict[RobotId, float] = {}
        for number in range(robots):
            squad = f'squad_{1 + number // SQUAD_SIZE}' if robots > SQUAD_SIZE else 'alpha'
            view = self._robot(f'g1_{number + 1}', squad)
            self.robots[view.robot] = view
        for _ in range(old_tasks):
            task = self._submit()
            robot = self._rng.choice([*self.robots])
            self._change(task, TaskState.DONE, robot=robot, crew=(robot,), ended_at=self.now)
        self.pause = Pause.NONE
        self.at_home: set[RobotId] = set()
        self.silent: set[RobotId] = set()
        """Robots that nobody hears."""
        self.step(0.0)

    def step(self, seconds: float) -> None:
        """Let time pass."""
        self.now += seconds
        while sum(not task.state.is_final for task in self._ledger.values()) < self._open_tasks:
            self._submit()
        for name in self.robots:
            if name not in self.silent:
                self._live(name, seconds)
                self.heard_at[name] = self.now
        self.tasks = tuple(self._ledger.values())
        self.team = self._team()
        self.team_stamp = self.team_heard_at = self.now

    def active_alerts(self):
        return self.told_alerts

    def change(self, name: RobotId, **fields: object) -> None:
        """Have a robot say something else of itself from now on."""
        self.robots[name] = msgspec.structs.replace(self.robots[name], **fields)

    def put(self, task: Task) -> None:
        """Add a task to the ledger, or replace the one of its id."""
        self._ledger[task.id] = task

    def say(self, kind: str, severity: Severity = Severity.INFO, **fields: object) -> None:
        """An event."""
        values = {'robot': 'g1_1', **fields}
        record = Record(at=self.now, steady=self.now, kind=kind, severity=severity, **values)
        self.records.append(record)
        self.hear_event(record)

    def _submit(self) -> Task:
        kind = self._rng.choice(['inspect', 'inspect', 'go_to', 'carry_parcel'])
        stops = self._rng.sample(self._goals, 2 if kind == 'carry_parcel' else 1)
        number = len(self._ledger) + 1
        task = Task(
            id=f'task_{number:04d}',
            request_id=f'request_{number}',
            spec=TaskSpec(kind=kind, stops=tuple(Stop(place=name) for name in stops)),
            submitted_at=self.now,
        )
        self._ledger[task.id] = task
        self.say('task_submitted', task_id=task.id, detail=kind)
        return task

    def _change(self, task: Task, state: TaskState, **fields: object) -> None:
        self._ledger[task.id] = msgspec.structs.replace(task, state=state, **fields)

    def _live(self, name: RobotId, seconds: float) -> None:
        view = self.robots[name]
        if not view.task_id:
            self._take_work(view)
            return
        pose = self._walk(name, view.pose, seconds * SPEED * view.speed_factor)
        task = self._ledger[view.task_id]
        left = self._ways[name]
        if not left and self.now > self._busy_until.setdefault(name, self.now + WORK_S):
            del self._busy_until[name]
            self._change(task, TaskState.DONE, ended_at=self.now)
            self.say('task_done', task_id=task.id, subject=name)
            self.change(name, pose=pose, task_id='', activity='', progress=0.0)
            return
        place = task.spec.stops[-1].place
        activity = f'walking to {place}' if left else f'looking at {place}'
        battery = max(view.battery - 0.0004 * seconds, 0.02)
        progress = min(view.progress + 0.05 * seconds, 0.95)
        self.change(name, pose=pose, activity=activity, battery=battery, progress=progress)

    def _take_work(self, view: RobotView) -> None:
        if not view.is_fit or view.robot in self.at_home:
            return
        for task in self._ledger.values():
            if task.state is TaskState.PENDING and self._rng.random() < 0.5:
                reason = f'cheapest of {len(self.robots)} offers'
                self._change(
                    task,
                    TaskState.EXECUTING,
                    robot=view.robot,
                    crew=(view.robot,),
                    attempt=1,
                    award_reason=reason,
                    awarded_at=self.now,
                    started_at=self.now,
                )
                self.say('task_awarded', task_id=task.id, subject=view.robot, detail=reason)
                self.change(view.robot, task_id=task.id, activity='starting')
                at, way = view.pose, []
                for stop in task.spec.stops:
                    goal = self._roadmap.places[stop.place]
                    way += self._roadmap.route(at, goal)
                    at = goal
                self._ways[view.robot] = way
                return

    def _walk(self, name: RobotId, pose: Pose2D, metres: float) -> Pose2D:
        way = self._ways[name]
        while way and metres > 0:
            dx, dy = way[0].x - pose.x, way[0].y - pose.y
            gap = math.hypot(dx, dy)
            if gap <= metres:
                metres -= gap
                pose = Pose2D(way[0].x, way[0].y, pose.yaw)
                way.pop(0)
            else:
                share = metres / gap
                pose = Pose2D(pose.x + dx * share, pose.y + dy * share, math.atan2(dy, dx))
                metres = 0.0
        return pose

    def _robot(self, name: RobotId, squad: str) -> RobotView:
        at = self._roadmap.places[self._rng.choice([*self._roadmap.places])]
        is_leader = name == 'g1_1'
        return RobotView(
            robot=name,
            squad=squad,
            incarnation=1,
            is_fit=True,
            unfit_reason='',
            pose=Pose2D(at.x, at.y, self._rng.uniform(-3, 3)),
            battery=self._rng.uniform(0.35, 0.98),
            capabilities=('walk', 'camera', 'arms'),
            task_id='',
            attempt=0,
            activity='',
            progress=0.0,
            schedule=(),
            raft_role=Role.LEADER if is_leader else Role.FOLLOWER,
            term=3,
            leader='g1_1',
            commit_index=90,
            applied_index=90,
            lease_remaining_s=2.8,
            groups=(self._group(squad, name),),
        )

    def _group(self, squad: str, name: RobotId) -> GroupView:
        first = next((one.robot for one in self.robots.values() if one.squad == squad), name)
        return GroupView(
            group=squad,
            role=Role.LEADER if first == name else Role.FOLLOWER,
            term=3,
            leader=first,
            is_starting=False,
            is_handing_over=False,
            left_because='',
            commit_index=90,
            applied_index=90,
            last_index=90,
            durable_index=90,
            snapshot_index=0,
            log_entries=90,
            log_bytes=9000,
            elections_stood=1,
            terms_led=1,
            snapshots_taken=0,
            snapshots_installed=0,
            commit_p50_s=0.0021 if first == name else math.nan,
            commit_p99_s=0.0084 if first == name else math.nan,
            write_p50_s=0.001,
            write_p99_s=0.003,
            write_pending_s=0.0,
            disk=DiskView(size_bytes=65536, segments=1, sync_p50_s=0.0005, sync_p99_s=0.002),
        )

    def _team(self) -> TeamView:
        states = [task.state for task in self._ledger.values()]
        counts = {f'tasks_{state.name.lower()}': states.count(state) for state in TaskState}
        summaries = tuple(
            RobotSummary(
                robot=view.robot,
                squad=view.squad,
                is_alive=view.robot not in self.silent,
                is_fit=view.is_fit,
                unfit_reason=view.unfit_reason,
                battery=view.battery,
                silent_s=self.now - self.heard_at.get(view.robot, self.now),
                task_id=view.task_id,
                queued=len(view.schedule),
                is_sent_home=view.robot in self.at_home,
            )
            for view in self.robots.values()
        )
        return TeamView(
            team='invented',
            leader='g1_1',
            term=3,
            commit_index=90,
            has_quorum=True,
            robots=summaries,
            pause=self.pause,
            **counts,
        )
