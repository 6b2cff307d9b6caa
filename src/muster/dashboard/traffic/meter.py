# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adds up finished tasks and waiting time, in memory that does not grow with the run's length."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple, TypeVar

from muster.core.types import RobotId, TaskId
from muster.dashboard.traffic.causes import Cause, Classifier, TaskLookup, Waiting
from muster.dashboard.traffic.summary import LevelTraffic, Traffic, Waited
from muster.runtime.files.world_file import World

STILL_S = 3.0
STILL_M = 0.2
STILL_RAD = 0.5
"""A robot stands still once it has moved and turned less than this for `STILL_S`."""
SILENT_S = 10.0
"""[s] of real time between two statuses above which the time between them is not counted."""
JUMP_S = 120.0
"""[s] of the team's clock between two statuses above which that clock has been set."""
BUCKET_S = 60.0
BUCKETS = 60
TREND_BUCKETS = 5
CELL_M = 0.5
MAX_CELLS = 2000
"""In one bucket. Beyond it, cells double in size."""
MAX_NAMES = 200
"""In one bucket. Further waits count only towards their cause."""
RECENT_TASKS = 4096
LISTED_RESOURCES = 10

Key = TypeVar('Key')


def _sums() -> defaultdict[Any, float]:
    return defaultdict(float)


def _added(pairs: Iterable[tuple[Key, float]]) -> defaultdict[Key, float]:
    sums = _sums()
    for key, value in pairs:
        sums[key] += value
    return sums


@dataclass
class _Bucket:
    """The sums of one interval. Every key is a level or begins with one."""

    done: defaultdict[str, float] = field(default_factory=_sums)
    active_s: defaultdict[str, float] = field(default_factory=_sums)
    waits: defaultdict[tuple[str, Cause, str], float] = field(default_factory=_sums)
    cells: defaultdict[tuple[str, int, int], float] = field(default_factory=_sums)


def _merged(buckets: list[_Bucket]) -> _Bucket:
    return _Bucket(
        _added(pair for one in buckets for pair in one.done.items()),
        _added(pair for one in buckets for pair in one.active_s.items()),
        _added(pair for one in buckets for pair in one.waits.items()),
        _added(pair for one in buckets for pair in one.cells.items()),
    )


class _SavedBucket(NamedTuple):
    done: list[tuple[str, float]]
    active_s: list[tuple[str, float]]
    waits: list[tuple[tuple[str, Cause, str], float]]
    cells: list[tuple[tuple[str, int, int], float]]


class Measured(NamedTuple):
    """The sums of a rolling meter, in a form that JSON can hold."""

    buckets: list[_SavedBucket]
    span_s: float
    cell_m: float


@dataclass
class _Track:
    """One robot at its latest status."""

    at: float
    steady: float
    elapsed_s: float
    level: str
    anchor: tuple[float, float, float]
    """Where it last moved to: x, y and yaw."""
    still_s: float = 0.0
    """How long it has been at the anchor with a reason to wait."""
    pending: defaultdict[Waiting, float] = field(default_factory=_sums)
    """Seconds at the anchor that count once the standstill has lasted `STILL_S`."""

    def stays(self, level: str, pose: tuple[float, float, float]) -> bool:
        turned = abs(math.remainder(pose[2] - self.anchor[2], math.tau))
        is_near = math.dist(pose[:2], self.anchor[:2]) < STILL_M
        return level == self.level and is_near and turned < STILL_RAD


class TrafficMeter:
    """Measures a team from its robots' statuses and its finished tasks.

    Time is the sum of the steps between each robot's own statuses, so a clock that is set or
    restarted, or a silent team, adds none.

    Parameters
    ----------
    world, task_of : see `Classifier`.
    is_rolling : keep only the last hour. Otherwise keep everything, in ever longer buckets.
    """

    def __init__(self, world: World | None, task_of: TaskLookup, *, is_rolling: bool) -> None:
        self.waited_s = {cause.value: 0.0 for cause in Cause}
        """Since the start, also where the figures are of the last hour."""
        self._task_of = task_of
        self.change_world(world)
        self._is_rolling = is_rolling
        self._tracks: dict[RobotId, _Track] = {}
        self._recent: dict[TaskId, None] = {}
        self._buckets = [_Bucket()]
        self._bucket_s = BUCKET_S
        self._cell_m = CELL_M
        self._start_s = 0.0
        """Of the first bucket."""
        self._elapsed_s = 0.0

    def change_world(self, world: World | None) -> None:
        """Go on in another version of the site; what has been measured stays."""
        self._classifier = Classifier(world, self._task_of)
        self._levels = tuple(world.levels) if world is not None else ()

    def measured(self) -> Measured:
        """What another meter needs to go on."""
        buckets = [
            _SavedBucket(*([*x.items()] for x in vars(one).values())) for one in self._buckets
        ]
        return Measured(buckets, self._elapsed_s - self._start_s, self._cell_m)

    def go_on_from(self, earlier: Measured, gap_s: float) -> None:
        """Take the figures of an earlier meter instead, as far as they are of the last hour."""
        old = max(math.ceil((earlier.span_s + gap_s) / BUCKET_S) - BUCKETS, 0)
        if kept := earlier.buckets[old:]:
            self._buckets = [
                _Bucket(_added(x.done), _added(x.active_s), _added(x.waits), _added(x.cells))
                for x in kept
            ]
            self._start_s, self._elapsed_s = 0.0, earlier.span_s - old * BUCKET_S
            self._cell_m, self._tracks = earlier.cell_m, {}

    def add_done(self, task_id: TaskId, robot: RobotId) -> None:
        """Count a finished task, once however many leaders report it."""
        if task_id in self._recent:
            return
        self._recent[task_id] = None
        if len(self._recent) > RECENT_TASKS:
            del self._recent[next(iter(self._recent))]
        track = self._tracks.get(robot)
        self._buckets[-1].done[track.level if track else self._level('')] += 1

    def add_status(
        self, robot: RobotId, status: Mapping[str, Any], at: float, steady: float
    ) -> None:
        """Take in the data of a `robot_pose` record from node time `at` and real time `steady`."""
        pose = (status.get('x'), status.get('y'), status.get('yaw', 0.0))
        if not all(isinstance(one, int | float) and abs(one) < 1e9 for one in pose):
            return  # Not localised: NaN, which JSON stores as null.
        here = (float(status['x']), float(status['y']), float(pose[2]))
        level = self._level(status.get('level', ''))
        track = self._tracks.get(robot)
        if track is None or steady - track.steady > SILENT_S or not 0 <= at - track.at <= JUMP_S:
            self._tracks[robot] = _Track(at, steady, self._elapsed_s, level, here)
            return
        step_s, track.at, track.steady = at - track.at, at, steady
        track.elapsed_s += step_s
        self._advance(track.elapsed_s)
        wait = self._classifier.wait_of(status, at)
        if wait is not None and track.stays(level, here):
            track.still_s += step_s
            if not wait.is_stated:
                track.pending[wait] += step_s
        else:
            track.level, track.anchor, track.still_s = level, here, 0.0
            track.pending.clear()
        waits = {wait: step_s} if wait is not None and wait.is_stated else {}
        if track.still_s >= STILL_S:
            waits |= track.pending
            track.pending.clear()
        active_s = step_s if status.get('task_id') else sum(waits.values())
        self._buckets[-1].active_s[level] += active_s
        for one, seconds in waits.items():
            if seconds:
                self._add_wait(one, level, here, seconds)

    def summary(self) -> Traffic:
        """The figures so far."""
        total = _merged(self._buckets)
        span_s = self._elapsed_s - self._start_s
        active_s, waited_s = sum(total.active_s.values()), sum(total.waits.values())
        waits = total.waits.items()
        named = (((cause, name), s) for (_, cause, name), s in waits if name)
        levels = dict.fromkeys((*self._levels, *sorted({*total.active_s, *total.done})))
        return Traffic(
            span_s=round(span_s, 1),
            done=round(sum(total.done.values())),
            tasks_per_hour=_per_hour(sum(total.done.values()), span_s),
            trend=tuple(self._trend(span_s)),
            trend_s=TREND_BUCKETS * self._bucket_s,
            waited_s=round(waited_s, 1),
            waited_share=_share(waited_s, active_s),
            causes=_ranked((((cause, ''), s) for (_, cause, _), s in waits), active_s),
            resources=_ranked(named, active_s)[:LISTED_RESOURCES],
            cell_m=self._cell_m,
            levels=tuple(_on_level(total, level, span_s) for level in levels),
        )

    def _level(self, named: str) -> str:
        return named or next(iter(self._levels), '')

    def _add_wait(self, wait: Waiting, level: str, at: tuple[float, ...], seconds: float) -> None:
        self.waited_s[wait.cause.value] += seconds
        bucket = self._buckets[-1]
        key = (level, wait.cause, wait.name)
        has_room = key in bucket.waits or len(bucket.waits) < MAX_NAMES
        bucket.waits[key if has_room else (level, wait.cause, '')] += seconds
        bucket.cells[level, int(at[0] // self._cell_m), int(at[1] // self._cell_m)] += seconds
        if len(bucket.cells) > MAX_CELLS:
            self._coarsen()

    def _advance(self, elapsed_s: float) -> None:
        self._elapsed_s = max(self._elapsed_s, elapsed_s)
        while self._elapsed_s > self._start_s + len(self._buckets) * self._bucket_s:
            if len(self._buckets) == BUCKETS and self._is_rolling:
                del self._buckets[0]
                self._start_s += self._bucket_s
            elif len(self._buckets) == BUCKETS:
                self._merge_pairs()
            self._buckets.append(_Bucket())

    def _merge_pairs(self) -> None:
        self._buckets = [_merged(self._buckets[i : i + 2]) for i in range(0, BUCKETS, 2)]
        self._bucket_s *= 2
        for bucket in self._buckets:
            longest_first = sorted(bucket.waits.items(), key=lambda pair: -pair[1])
            bucket.waits = _added(
                ((level, cause, name if rank < MAX_NAMES else ''), seconds)
                for rank, ((level, cause, name), seconds) in enumerate(longest_first)
            )
        if any(len(one.cells) > MAX_CELLS for one in self._buckets):
            self._coarsen()

    def _coarsen(self) -> None:
        self._cell_m *= 2
        for bucket in self._buckets:
            bucket.cells = _added(
                ((level, column // 2, row // 2), seconds)
                for (level, column, row), seconds in bucket.cells.items()
            )

    def _trend(self, span_s: float) -> Iterable[tuple[float, float]]:
        done = [sum(one.done.values()) for one in self._buckets]
        for end in range(1, len(done) + 1):
            first, end_s = max(end - TREND_BUCKETS, 0), min(end * self._bucket_s, span_s)
            yield round(end_s, 1), _per_hour(sum(done[first:end]), end_s - first * self._bucket_s)


def _on_level(total: _Bucket, level: str, span_s: float) -> LevelTraffic:
    waits = (((cause, ''), s) for (on, cause, _), s in total.waits.items() if on == level)
    cells = ((i, j, round(s, 1)) for (on, i, j), s in total.cells.items() if on == level)
    return LevelTraffic(
        level=level,
        tasks_per_hour=_per_hour(total.done[level], span_s),
        causes=_ranked(waits, total.active_s[level]),
        cells=tuple(sorted((one for one in cells if one[2]), key=lambda cell: -cell[2])),
    )


def _ranked(
    waits: Iterable[tuple[tuple[Cause, str], float]], active_s: float
) -> tuple[Waited, ...]:
    return tuple(
        Waited(cause=cause.value, name=name, seconds=round(s, 1), share=_share(s, active_s))
        for (cause, name), s in sorted(_added(waits).items(), key=lambda pair: -pair[1])
    )


def _share(seconds: float, active_s: float) -> float:
    return round(min(seconds / active_s, 1.0), 3) if active_s else 0.0


def _per_hour(done: float, seconds: float) -> float:
    return round(3600 * done / seconds, 1) if seconds >= 1 else 0.0
