# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A recording as a history: the records that `muster demo` writes of its runs, as far as a team
tells of them itself. Tables and charts are made of those."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

import msgspec
from muster_msgs import msg as ros
from rclpy.serialization import deserialize_message

from muster.client.ros.readings import (
    on_level,
    record_of_alert,
    record_of_event,
    robot_of,
    seconds,
)
from muster.client.ros.told_tasks import ToldTasks
from muster.core.ledger.task import Task
from muster.core.types import WITNESS
from muster.dashboard.recorder import ROBOT_POSE, ledger_entry, pose_data
from muster.dashboard.recording.channel import message_class
from muster.dashboard.recording.mcap_file import Said
from muster.dashboard.traffic.causes import Queues, queues_of
from muster.invariants.record import LEDGER_TASK, RUN_READY, Record
from muster.ros.base.diagnostics import resources_in
from muster.ros.base.names import CURRENT_LEVEL, DIAGNOSTICS, TEAM_TASK_CHANGES, TEAM_TASKS

MODEL_CHANGED = 'model_changed'
"""Another rung of a ladder of models answers; subject = robot; data: ladder, rung."""


class Historian:
    """Turns messages into records, in their order. A task is recorded when the leader removes it
    from the ledger, or else at the end."""

    def __init__(self) -> None:
        self.team = ''
        self._is_ready = False
        self._reign = ('', 0)
        self._records: list[Record] = []
        self._tasks = ToldTasks()
        self._levels: dict[str, str] = {}
        self._rungs: dict[str, str] = {}
        self._queues: Queues = {}

    def read(self, said: Iterable[Said]) -> list[Record]:
        """The history of all that was said."""
        return list(self.stream(said))

    def stream(self, said: Iterable[Said]) -> Iterator[Record]:
        """The same, one record at a time."""
        at = steady = 0.0
        for one in said:
            kind = one.channel.kind
            robot, _, name = one.channel.topic.removeprefix('/').partition('/')
            if name == CURRENT_LEVEL and kind == 'std_msgs/msg/String':
                self._levels[robot] = deserialize_message(one.data, message_class(kind)).data
            if not kind.startswith('muster_msgs/') and one.channel.topic != DIAGNOSTICS:
                continue
            steady = one.at_ns * 1e-9
            message = deserialize_message(one.data, message_class(kind))
            if isinstance(message, ros.TaskArray):
                self._add_tasks(self._read_tasks(message, one.channel.topic), at, steady)
            else:
                self._read_one(message, steady)
            at = self._records[-1].at if self._records else at
            yield from self._taken()
        self._add_tasks(self._tasks.by_id.values(), at, steady)
        yield from self._taken()

    def _add_tasks(self, tasks: Iterable[Task], at: float, steady: float) -> None:
        for task in tasks:
            entry = msgspec.to_builtins(ledger_entry(task))
            self._add(at, steady, LEDGER_TASK, task_id=task.id, data=entry)

    def _taken(self) -> list[Record]:
        records, self._records = self._records, []
        return records

    def _read_one(self, message: Any, steady: float) -> None:
        match message:
            case ros.Event():
                self._records.append(record_of_event(message, steady))
            case ros.Alert() if message.code:
                self._records.append(record_of_alert(message, steady))
            case ros.RobotStatus() if message.unfit_reason != WITNESS:
                view = on_level(robot_of(message), self._levels.get(message.robot, ''))
                at = seconds(message.stamp)
                data = pose_data(view, self._queues.get(view.robot))
                self._add(at, steady, ROBOT_POSE, subject=view.robot, data=data)
            case ros.TeamStatus():
                self._read_team(message, steady)
            case _ if hasattr(message, 'status'):
                self._read_diagnostics(message, steady)

    def _read_tasks(self, message: ros.TaskArray, topic: str) -> list[Task]:
        """Returns the ended tasks that are gone. Those of squads are parts of the team's."""
        before = self._tasks.by_id
        if topic == TEAM_TASKS:
            self._tasks.hear_all(message)
        elif topic == TEAM_TASK_CHANGES:
            self._tasks.hear_changes(message)
        after = self._tasks.by_id
        return [one for one in before.values() if one.id not in after and one.state.is_final]

    def _read_team(self, message: ros.TeamStatus, steady: float) -> None:
        """A leader that is heard twice is there; once, it may be the latched word of another."""
        reign = (message.leader, message.term)
        if not self._is_ready and message.leader and reign == self._reign:
            self._is_ready = True
            self._add(seconds(message.stamp), steady, RUN_READY, subject=message.leader)
        self.team, self._reign = message.team, reign

    def _read_diagnostics(self, message: Any, steady: float) -> None:
        """Which model answers, and who queues for what, is told there only."""
        resources = resources_in(message)
        if resources is not None:
            self._queues = queues_of(resources[1])
        for status in message.status:
            rung = next((one.value for one in status.values if one.key == 'rung'), '')
            if rung and rung != self._rungs.get(status.name):
                self._rungs[status.name] = rung
                data = {'ladder': status.name.partition(': ')[2], 'rung': rung}
                at = seconds(message.header.stamp)
                self._add(at, steady, MODEL_CHANGED, subject=status.hardware_id, data=data)

    def _add(self, at: float, steady: float, kind: str, **fields: Any) -> None:
        self._records.append(Record(at=at, steady=steady, kind=kind, **fields))
