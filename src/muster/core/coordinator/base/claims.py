# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What this robot has to tell its leader, repeated until the ledger shows it.

A claim is safe to repeat, to any leader: the ledger takes it only while it still fits.
"""

from __future__ import annotations

import math
from typing import TypeAlias

from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.together import is_complete
from muster.core.coordinator.base.wire import ClaimMade
from muster.core.ledger import missions
from muster.core.ledger.cargo import is_news
from muster.core.ledger.commands import (
    BeginTask,
    Claim,
    CreditTask,
    DescribeRobot,
    EndTask,
    FreeResources,
    NoteCargo,
    NoteStep,
    ReadyForTask,
    ReserveResources,
)
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task, wants_credit
from muster.core.types import RobotId, TaskId, TaskState

REPEAT_S = 0.5
_Key: TypeAlias = tuple[type, str, int]


class Claims:
    """Claims under way, at most one of each kind per attempt or reservation."""

    def __init__(self, me: RobotId, ledger: Ledger, outbox: Outbox) -> None:
        self.withheld: TaskId = ''
        """A task whose end the leader is not to hear of yet."""
        self._me = me
        self._ledger = ledger
        self._outbox = outbox
        self._open: dict[_Key, Claim] = {}
        self._due = -math.inf

    def make(self, claim: Claim) -> None:
        """Take up a claim, unless it is under way or the ledger has no use for it."""
        key = _key(claim)
        if key not in self._open and self._is_open(claim):
            if isinstance(claim, ReadyForTask):
                self.withdraw(ReadyForTask)
            self._open[key] = claim
            self._due = -math.inf

    def has_ended(self, task_id: TaskId, attempt: int) -> bool:
        """The attempt is over here, though the ledger may not show it yet."""
        return (EndTask, task_id, attempt) in self._open

    def not_ended(self, tasks: tuple[Task, ...]) -> tuple[Task, ...]:
        """Those whose attempt is not over here."""
        if not self._open:
            return tasks
        return tuple(task for task in tasks if not self.has_ended(task.id, task.attempt))

    def is_getting_ready(self, task_id: TaskId, attempt: int) -> bool:
        """This robot has promised to wait for the others."""
        return (ReadyForTask, task_id, attempt) in self._open

    def hurry(self) -> None:
        """There is a new leader: tell it at once."""
        self._due = -math.inf

    def tick(self, leader: RobotId, now: float) -> None:
        """Drop what the ledger shows, and tell the leader the rest if it is time."""
        if not self._open:
            return
        self._open = {key: claim for key, claim in self._open.items() if self._is_open(claim)}
        if leader and now >= self._due:
            self._due = now + REPEAT_S * self._outbox.slowdown
            for claim in self._open.values():
                if isinstance(claim, EndTask) and claim.task_id == self.withheld:
                    continue
                self._outbox.send(leader, ClaimMade(claim))

    def next_tick(self) -> float:
        return self._due if self._open else math.inf

    def withdraw(self, kind: type[Claim], subject: str = '') -> None:
        """Say no more of this kind, or of this kind about one subject; it may have been heard."""
        if not self._open:
            return
        self._open = {
            key: claim
            for key, claim in self._open.items()
            if key[0] is not kind or subject not in ('', key[1])
        }

    def _is_open(self, claim: Claim) -> bool:
        """The ledger still waits for it."""
        ledger = self._ledger
        match claim:
            case ReserveResources(kind=kind, names=names):
                return not ledger.has_asked(self._me, kind, names)
            case FreeResources(number=number):
                return number in ledger.reservations
            case DescribeRobot(profile=profile, files=files):
                keeps_files = self._me in ledger.members
                is_unrecorded = keeps_files and bool(files) and ledger.files.get(self._me) != files
                return is_unrecorded or ledger.members.get(self._me, profile) != profile
            case CreditTask(task_id=task_id):
                task = ledger.tasks.get(task_id)
                return task is not None and wants_credit(task, claim.robot, claim.spec)
            case NoteCargo():
                return is_news(ledger.tasks.get(claim.task_id), claim.cargo)
            case NoteStep():
                return missions.is_news(ledger, claim)
            case EndTask():
                return ledger.awaits_end(self._me, claim.task_id, claim.attempt)
            case BeginTask():
                return self._is_awarded(claim.task_id, claim.attempt)
            case ReadyForTask():
                if not self._is_awarded(claim.task_id, claim.attempt):
                    return False
                task = ledger.tasks[claim.task_id]
                return self._me not in task.ready and is_complete(ledger, task)
        raise AssertionError(f'no rule for {claim}')

    def _is_awarded(self, task_id: TaskId, attempt: int) -> bool:
        """The attempt is this robot's, and nothing has been heard of its beginning."""
        return (
            self._ledger.holds(self._me, task_id, attempt)
            and self._ledger.tasks[task_id].state is TaskState.AWARDED
        )


def _key(claim: Claim) -> _Key:
    match claim:
        case ReserveResources(kind=kind):
            return type(claim), kind, 0
        case FreeResources(number=number):
            return type(claim), '', number
        case CreditTask(task_id=task_id):
            return type(claim), task_id, 0
        case NoteCargo(cargo=cargo):
            report = f'{cargo.step} {cargo.repeat} {cargo.left_at} {cargo.number} {cargo.event}'
            report += ' kept' * cargo.is_kept
            return type(claim), f'{claim.task_id} {report}', cargo.attempt
        case NoteStep(progress=progress):
            return type(claim), f'{claim.task_id} {progress.step} {progress.asked}', claim.attempt
        case DescribeRobot(robot=robot):
            return type(claim), robot, 0
        case _:
            return type(claim), claim.task_id, claim.attempt
