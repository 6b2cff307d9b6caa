# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which files of tasks' results a robot keeps a copy of."""

from __future__ import annotations

import hashlib
from collections.abc import Collection

from muster.core.ledger.ledger import Applied, Ledger
from muster.core.model_versions import ModelFile
from muster.core.types import RobotId, TaskId

COPIES = 2
"""The voters of a group that fetch each file, which its maker has anyway."""
MOST_FILES = 256
"""For so many of the newest files, another voter steps in when one is lost."""


class ResultCopies:
    """Follows one ledger. Voters are ranked for each file by a hash of both, so all agree."""

    def __init__(self, me: RobotId, ledger: Ledger) -> None:
        self._me = me
        self._ledger = ledger
        self._files: dict[ModelFile, TaskId] = {}
        self._mine: tuple[tuple[RobotId, ...], tuple[ModelFile, ...]] | None = None

    def applied(self, result: Applied) -> None:
        """Note the files of the tasks that an entry or a snapshot has changed."""
        tasks = self._ledger.tasks
        named = (tasks.get(change.task_id) for change in result.changes)
        for task in tasks.values() if result.command is None else named:
            if task is not None and task.result is not None and task.result.files:
                self._files |= dict.fromkeys(task.result.files, task.id)
                self._files = dict([*self._files.items()][-MOST_FILES:])
                self._mine = None

    def mine(self, voters: Collection[RobotId]) -> tuple[ModelFile, ...]:
        """Return the files that this robot is to have, newest first."""
        ledger = self._ledger
        if not self._files:
            return ()
        present = tuple(one for one in voters if ledger.is_of_units or ledger.is_present(one))
        if self._mine is None or self._mine[0] != present:
            files = (one for one in reversed(self._files) if self._files[one] in ledger.tasks)
            self._mine = present, tuple(one for one in files if self._me in keepers(one, present))
        return self._mine[1]


def keepers(file: ModelFile, robots: Collection[RobotId]) -> list[RobotId]:
    """Return the robots that keep a file."""

    def rank(robot: RobotId) -> bytes:
        return hashlib.sha256(f'{robot} {file.sha256}'.encode()).digest()

    return sorted(robots, key=rank)[:COPIES]
