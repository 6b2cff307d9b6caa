# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes what happens in a run to `events.jsonl`, as it happens: a run that is cut short leaves
all but its last line."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterable, Mapping
from itertools import pairwise
from pathlib import Path
from types import TracebackType
from typing import Any, BinaryIO

import msgspec

from muster.core.coordinator.base.views import RobotView
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskSpec
from muster.dashboard.tables import stop_name
from muster.invariants.record import LEDGER_TASK, LedgerTask, Record, encode_line

ROBOT_POSE = 'robot_pose'
"""subject = robot; data: x, y [m], yaw [rad], battery [0..1], task_id, is_fit,
activity, wait, and if there are any: level, next_task, queued_for (resources by kind)."""
_UNKNOWN_BATTERY = {'battery': 1.0, 'battery_unknown': True}
"""Programs written for release 0.1 expect a number in every record."""
ROTATED_FILES = 4
"""Older parts that a rotating recorder keeps: `events.jsonl.1` is the newest of them."""


class Recorder:
    """A context manager around the file; `history` holds the same records in memory.

    Parameters
    ----------
    path : the file, which must not exist yet.
    node_clock : [s] the team's node clock, for what the recorder itself has to tell.
    rotate_bytes : for runs without an end. If not 0, a new file is begun at this size, and
        `history` stays empty.
    """

    def __init__(self, path: Path, node_clock: Callable[[], float], rotate_bytes: int = 0) -> None:
        self._rotate_bytes = rotate_bytes
        self.history: list[Record] = []
        self._path = path
        self._node_clock = node_clock
        self._file: BinaryIO | None = None
        self._listeners: list[Callable[[Record], None]] = []

    def __enter__(self) -> Recorder:
        self._file = self._path.open('xb', buffering=0)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._file is not None:
            self._file.close()

    def listen(self, listener: Callable[[Record], None]) -> None:
        """Have every further record handed to `listener` too."""
        self._listeners.append(listener)

    def add(self, record: Record) -> None:
        """Write one record."""
        if not self._rotate_bytes:
            self.history.append(record)
        elif self._file is not None and self._file.tell() >= self._rotate_bytes:
            self._file.close()
            self._file = self._rotated()
        if self._file is not None:
            self._file.write(encode_line(record))
        for listener in self._listeners:
            listener(record)

    def _rotated(self) -> BinaryIO:
        older = (Path(f'{self._path}.{number}') for number in range(1, ROTATED_FILES + 1))
        for source, target in reversed(list(pairwise((self._path, *older)))):
            if source.exists():
                source.replace(target)
        return self._path.open('xb', buffering=0)

    def note(self, kind: str, *, data: Mapping[str, Any] | None = None, **fields: Any) -> None:
        """Write something that the recorder saw itself, stamped now."""
        self.add(
            Record(
                at=self._node_clock(),
                steady=time.monotonic(),
                kind=kind,
                data=dict(data or {}),
                **fields,
            )
        )

    def note_pose(self, view: RobotView, queued_for: Mapping[str, str] | None = None) -> None:
        """Write where a robot says that it is."""
        self.note(ROBOT_POSE, subject=view.robot, data=pose_data(view, queued_for))

    def note_ledger(
        self, tasks: Iterable[Task], capable: Callable[[TaskSpec], tuple[RobotId, ...]]
    ) -> None:
        """Write the ledger as it stands at the end."""
        for task in tasks:
            entry = ledger_entry(task, capable(task.spec))
            self.note(LEDGER_TASK, task_id=task.id, data=msgspec.to_builtins(entry))


def battery_of(data: Mapping[str, Any]) -> float:
    """[0..1] in the `data` of a `robot_pose` record; NaN if it is unknown."""
    return math.nan if data.get('battery_unknown') else float(data.get('battery', math.nan))


def pose_data(view: RobotView, queued_for: Mapping[str, str] | None = None) -> dict[str, Any]:
    """The `data` of a `robot_pose` record."""
    return {
        'x': round(view.pose.x, 3),
        'y': round(view.pose.y, 3),
        'yaw': round(view.pose.yaw, 3),
        **({'level': view.pose.level} if view.pose.level else {}),
        **(_UNKNOWN_BATTERY if math.isnan(view.battery) else {'battery': round(view.battery, 4)}),
        'task_id': view.task_id,
        'is_fit': view.is_fit,
        'activity': view.activity,
        **({'wait': msgspec.to_builtins(view.wait)} if view.wait else {}),
        **({'next_task': view.schedule[0]} if view.schedule else {}),
        **({'queued_for': dict(queued_for)} if queued_for else {}),
    }


def ledger_entry(task: Task, capable: tuple[RobotId, ...] = ()) -> LedgerTask:
    """A task as records have it."""
    return LedgerTask(
        request_id=task.request_id,
        state=task.state.name,
        kind=task.spec.kind,
        requester=task.spec.requester,
        stops=tuple(map(stop_name, task.spec.stops)),
        exclusive=task.spec.exclusive,
        robots_needed=task.spec.robots_needed,
        starts_with=task.spec.starts_with,
        capable=capable,
        earliest_start_s=task.spec.earliest_start_s,
        predecessors=task.spec.predecessors,
        detail=task.detail,
        robot=task.robot,
        attempt=task.attempt,
        award_reason=task.award_reason,
        submitted_at_s=task.submitted_at,
        awarded_at_s=task.awarded_at,
        started_at_s=task.started_at,
        ended_at_s=task.ended_at,
        hard_deadline_s=0.0 if task.spec.deadline_is_soft else task.spec.deadline_s,
    )
