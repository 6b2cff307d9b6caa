# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot did by itself while nobody led, and what the team made of it afterwards.

Work that is not exclusive may be done twice by robots that cannot hear each other. When they can
again, the ledger says whose result counts, and stops whoever is still at it. This is the account
that the robot gives of it, once, when everything it did is settled.

Results stay in the robot's log until a leader records them. The first recorded result counts, and
any robot still working on that task stops. A result for a task that was amended or cancelled
meanwhile is discarded. Each robot reports the outcome in a `reconciled` event.
"""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.coordinator.base.outbox import Outbox
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task, digest
from muster.core.types import Outcome, RobotId, Severity, TaskId, TaskState


@dataclass
class _Deed:
    attempt: int
    spec: int
    """Digest of the task as it was then."""
    outcome: Outcome | None = None
    """None while the body is at it."""
    detail: str = ''


class Deeds:
    """Begun, ended, told."""

    def __init__(self, me: RobotId, ledger: Ledger, outbox: Outbox) -> None:
        self._me = me
        self._ledger = ledger
        self._outbox = outbox
        self._deeds: dict[TaskId, _Deed] = {}

    def began(self, task: Task, attempt: int) -> None:
        self._deeds[task.id] = _Deed(attempt, digest(task.spec))

    def remember(self, task_id: TaskId, spec: int) -> None:
        """It was done before this process was started."""
        self._deeds[task_id] = _Deed(0, spec, Outcome.SUCCEEDED)

    def ended(self, task_id: TaskId, outcome: Outcome, detail: str) -> None:
        if task_id in self._deeds:
            self._deeds[task_id].outcome = outcome
            self._deeds[task_id].detail = detail

    def forget(self, task_id: TaskId) -> None:
        """A leader has given the robot just this attempt: it is work like any other."""
        self._deeds.pop(task_id, None)

    def settle(self) -> None:
        """Tell what became of it all, if that is known by now. Call while somebody leads."""
        if not self._deeds:
            return
        told = {}
        for task_id, deed in self._deeds.items():
            resolution = self._resolution(task_id, deed)
            if resolution is None:
                return
            told[task_id] = resolution
        self._deeds.clear()
        conflicts = [task_id for task_id, (kind, _) in told.items() if kind != 'counts']
        self._outbox.report(
            'reconciled',
            severity=Severity.WARNING if conflicts else Severity.INFO,
            subject=self._me,
            detail='; '.join(f'{task_id}: {words}' for task_id, (_, words) in told.items()),
            data={
                task_id: {'became': kind, 'why': words} for task_id, (kind, words) in told.items()
            },
        )

    def _resolution(self, task_id: TaskId, deed: _Deed) -> tuple[str, str] | None:
        """In one word and in several; nothing while it is open."""
        task = self._ledger.tasks.get(task_id)
        if self._ledger.has_forgotten(task_id):
            return 'void', 'it had been over for so long that the team has forgotten it'
        if task is None or deed.outcome is None:
            return None
        if deed.outcome is Outcome.STOPPED:
            return 'stopped', f'stopped in the middle, since {deed.detail or "it was told to"}'
        if deed.outcome is not Outcome.SUCCEEDED:
            return 'failed', f'failed, and was left to others: {deed.detail}'
        if digest(task.spec) != deed.spec or task.amended:
            return 'outdated', 'done, but an operator had changed the task: it is done anew'
        if not task.state.is_final:
            return None
        if task.state is not TaskState.DONE:
            return 'void', f'done, but the task is {task.state.name}: {task.detail}'
        if task.robot != self._me:
            return 'twice', f'done twice, and the result of {task.robot} counts'
        return 'counts', 'done, and its result counts'
