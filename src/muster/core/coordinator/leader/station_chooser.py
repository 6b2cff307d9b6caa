# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the station of a group that causes the shortest walk, the one after it included.

The leader chooses before a task is auctioned, so that bids are about right, and again when a
mission's robot reaches the step. While that robot carries its load, the leader offers it any
station that becomes free and is much better.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice

import numpy as np
from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.leader.round_planner import starts_for
from muster.core.coordinator.planning.site_rules import body_of
from muster.core.coordinator.planning.workers import Worker
from muster.core.ledger.commands import ChooseStations, NoteStep, StationChoice
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.choice import Choices, has_stopped, open_choices
from muster.core.ledger.ledger import Applied, Ledger
from muster.core.ledger.missions import is_news
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import LOADED, SCHEDULE
from muster.core.site.local_rules import InForce
from muster.core.site.roadmap import Roadmap
from muster.core.stations import Visit, members_of, steps_of
from muster.core.types import (
    Pose2D,
    Progress,
    RobotId,
    StepStatus,
    Stop,
    TaskId,
    TaskState,
    separation,
)

CHOICE_KEY = 'choose stations'
MOST_TASKS, MOST_COMPARED, MOST_NAMED = 32, 12, 4
"""These bound one step: tasks, free stations whose onward walk is routed, and stations named."""
LEAST_GAIN_M = 0.5
"""[m] of walk that another station must save."""
STOP_M = 2.5
"""[m] by which it must also be nearer, if a robot is to stop and turn for it."""
FREEING = ('station_reported', 'task_done', 'task_cancelled', 'task_failed', 'claims_freed')
"""The changes after which a station may be free."""
QUEUE_M = 3.0
"""[m] of walk that count as much as one robot which is on its way to a station already."""


class StationChooser:
    """Kept by the team's leader for one term."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, workers: Callable[[], Iterable[Worker]]
    ) -> None:
        self._config, self._ledger, self._workers = config, ledger, workers
        self._unseen = dict.fromkeys(ledger.job_records.active())
        """The tasks that may have claimed their stations since the last look."""
        self._is_freed = False

    def applied(self, result: Applied) -> None:
        """Note the tasks that a command has changed."""
        jobs = self._ledger.job_records
        for change in result.changes if jobs or self._unseen else ():
            self._is_freed |= change.kind in FREEING
            if change.task_id not in jobs:  # Without the feature, `due` removes none.
                self._unseen.pop(change.task_id, None)
            elif change.kind != 'station_chosen':
                self._unseen[change.task_id] = None

    def due(self) -> ChooseStations | None:
        """Return choices for some tasks that are about to be auctioned, and offers to robots."""
        if not (self._unseen or self._is_freed) or not self._ledger.all_have(Feature.CHOICES):
            return None
        ledger, waiting, carrying = self._ledger, list[Task](), list[tuple[Task, Progress]]()
        while self._unseen and len(waiting) < MOST_TASKS:
            task_id: TaskId = next(iter(self._unseen))
            del self._unseen[task_id]
            task = ledger.tasks.get(task_id)
            if task is not None and task.state is TaskState.PENDING and open_choices(ledger, task):
                waiting.append(task)
        for task in ledger.index.marked(LOADED, MOST_TASKS) if self._is_freed else ():
            at = task.progress
            is_walking = at is not None and at.is_cleared and not at.is_outdated
            if at and is_walking and task.is_held and open_choices(ledger, task, is_stopped=True):
                carrying.append((task, replace(at, asked=at.asked + 1)))
        self._is_freed = False
        if not (waiting or carrying):
            return None
        choices = Choices(ledger)
        offers = tuple(x for task, at in carrying for x in self._choose(choices, task, at, True))
        found = tuple(x for task in waiting for x in self._choose(choices, task))
        return ChooseStations(found, offers) if found or offers else None

    def for_step(self, note: NoteStep) -> ChooseStations | None:
        """Return the choices for the step that a robot has reached."""
        ledger, task = self._ledger, self._ledger.tasks.get(note.task_id)
        if task is None or not (ledger.all_have(Feature.CHOICES) and is_news(ledger, note)):
            return None
        if not open_choices(ledger, task, bool(note.progress.asked)):
            return None
        found = tuple(self._choose(Choices(ledger), task, note.progress))
        return ChooseStations(found) if found else None

    def _choose(
        self, choices: Choices, task: Task, at: Progress | None = None, is_offer: bool = False
    ) -> Iterator[StationChoice]:
        """Choose for the step that a robot is `at`, or else for the whole task."""
        ledger, robot = self._ledger, at.robot if at else task.spec.robot
        roadmap, is_due = self._roadmap(robot), at is not None or not task.spec.steps
        order = ledger.schedules.get(task.spec.labels.get(SCHEDULE, ''))
        asked = at.asked if at and has_stopped(task, at.step, at.asked) else 0
        for position in open_choices(ledger, task, bool(asked)):
            visits = choices.visits(task.id)
            visit = visits[position]
            # A standing order is to fetch every load, also the farthest.
            is_source = order and (visit.action, visit.wanted) == ('take', order.schedule.whenever)
            if is_source or (at and at.step != visit.step):
                continue
            before, after = _stops_around(task, visit, visits, repeats=bool(order))
            starts = self._position(at.robot) if at else []
            if asked and not starts:
                continue
            starts = starts or _poses(roadmap, before) or list(starts_for(ledger, robot))
            ends = _poses(roadmap, after)
            nearest = self._nearest(roadmap, visit, starts, ends)
            moves = ((x, choices.claims(task, position, x, is_due)) for x in nearest)
            free = dict(islice((one for one in moves if one[1]), MOST_COMPARED))
            costs = _costs(roadmap, choices, task, [visit.station, *free], starts, ends)
            limit_m = costs[visit.station] - LEAST_GAIN_M
            if is_offer:
                ahead = _costs(roadmap, choices, task, [visit.station, *free], starts, ())
                free = {k: x for k, x in free.items() if ahead[k] < ahead[visit.station] - STOP_M}
            if better := sorted((x for x in free if costs[x] < limit_m), key=costs.__getitem__):
                choices.take(free[better[0]])
                named = tuple(better[:MOST_NAMED])
                key = task.id, task.attempt, visit.step, visit.stop
                yield StationChoice(*key, named, is_due, asked)

    def _position(self, robot: RobotId) -> list[Pose2D]:
        return [one.at for one in self._workers() if one.name == robot and one.at is not None]

    def _nearest(
        self, roadmap: Roadmap, visit: Visit, starts: Sequence[Pose2D], ends: Sequence[Pose2D]
    ) -> list[str]:
        """Sort a group by the walk there and the straight line onward, which needs no search from
        each of its stations."""
        members = members_of(visit.wanted, self._ledger.station_configs())
        places = {name: roadmap.places[name] for name in members if name in roadmap.places}
        metres = _walks(roadmap, starts, list(places.values()))
        metres += [sum(separation(at, end) for end in ends) for at in places.values()]
        return [name for _, name in sorted(zip(metres.tolist(), places, strict=True))]

    def _roadmap(self, robot: RobotId) -> Roadmap:
        """Return the site as a robot may walk it, or as every robot may if none is named."""
        roadmap, body = self._config.roadmap, body_of(self._config)
        team, book = {**self._config.founders, **self._ledger.members}, roadmap.rules.local
        profiles = [team[robot]] if robot in team else team.values()
        barring = (book.barring(x.capabilities, x.quantities, body.radius_m) for x in profiles)
        if names := frozenset[str]().union(*barring):
            names |= roadmap.conditions.rules.names
            return roadmap.with_rules(InForce(names, body.apart_m / 2))
        return roadmap


def _stops_around(
    task: Task, visit: Visit, visits: Sequence[Visit], repeats: bool
) -> tuple[list[Stop], list[Stop]]:
    """Return the stop before a visit and the one after it, as far as the attempt has them. Work
    that `repeats` goes on at its first stop."""
    stops = {
        (index, position): stop
        for index, step in enumerate(steps_of(task.spec))
        for position, stop in enumerate(step.stops)
        if index >= task.spec.first_step and step.status != StepStatus.SKIPPED
    }
    own = visit.step, visit.stop
    for one in (x for x in visits if x.station and (x.step, x.stop) in stops):
        stops[one.step, one.stop] = Stop(one.station)
        if (one.step, one.stop) > own and one.station == visit.station:
            del stops[one.step, one.stop]  # It moves with this visit.
    before = [stop for key, stop in stops.items() if key < own]
    after = [stop for key, stop in stops.items() if key > own]
    return before[-1:], (after or before * repeats)[:1]


def _costs(
    roadmap: Roadmap,
    choices: Choices,
    task: Task,
    names: Sequence[str],
    starts: Sequence[Pose2D],
    ends: Sequence[Pose2D],
) -> dict[str, float]:
    """Return the walk [m] that each station causes."""
    known = [name for name in names if name in roadmap.places]
    poses = [roadmap.places[name] for name in known]
    metres = _walks(roadmap, starts, poses) + roadmap.via_places(poses, ends).sum(axis=1)
    costs = dict.fromkeys(names, math.inf) | dict(zip(known, metres.tolist(), strict=True))
    for name in names:
        others = (choices.visits(one) for one in choices.table.claimants(name) if one != task.id)
        ahead = (x for visits in others for x in visits if x.is_begun and not x.is_over)
        costs[name] += QUEUE_M * sum(one.station == name for one in ahead)
    return costs


def _poses(roadmap: Roadmap, stops: Sequence[Stop]) -> list[Pose2D]:
    return [at for at in map(roadmap.pose_of, stops) if at is not None]


def _walks(roadmap: Roadmap, starts: Sequence[Pose2D], goals: Sequence[Pose2D]) -> np.ndarray:
    """Return the walk [m] to each goal from the nearest start; nothing if no start is known."""
    metres = roadmap.via_places(starts, goals).min(axis=0) if starts else np.zeros(len(goals))
    return np.where([roadmap.forbids(at) for at in goals], math.inf, metres)
