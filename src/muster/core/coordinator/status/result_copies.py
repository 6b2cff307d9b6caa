# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which files of tasks' results a robot keeps a copy of."""

from __future__ import annotations

import hashlib
from collections.abc import Collection
from dataclasses import dataclass

from muster.core.coordinator.base.result_room import ResultRoom
from muster.core.ledger.ledger import Applied, Ledger
from muster.core.model_versions import ModelFile
from muster.core.types import RobotId, TaskId

COPIES = 3
"""The present robots of a squad that keep each file, its maker included."""
MOST_FILES = 256
"""So many of the newest files are followed in the ledger. The archive names the older ones."""


@dataclass(frozen=True)
class Keepers:
    """Who keeps which file. Robots are ranked for each file by a hash of both, so all agree."""

    voters: frozenset[RobotId]
    """Those that are present."""
    others: frozenset[RobotId] = frozenset()
    """The present robots without a vote, which step in when voters are too few."""
    is_above_squads: bool = False
    """Such a ledger does not say which robots are down, so each of its voters keeps every file."""

    def of(self, file: ModelFile, maker: RobotId) -> Collection[RobotId]:
        """Return the robots that keep a file of a task that `maker` had last."""
        if self.is_above_squads:
            return self.voters

        def rank(robot: RobotId) -> tuple[bool, bool, bytes]:
            digest = hashlib.sha256(f'{robot} {file.sha256}'.encode()).digest()
            return robot != maker, robot not in self.voters, digest

        return sorted(self.voters | self.others, key=rank)[:COPIES]


class ResultCopies:
    """Follows one ledger."""

    def __init__(self, me: RobotId, ledger: Ledger, room: ResultRoom | None = None) -> None:
        self._room = room or ResultRoom()
        self._me = me
        self._ledger = ledger
        self._files: dict[ModelFile, TaskId] = {}
        self._mine: tuple[Keepers, tuple[ModelFile, ...]] | None = None

    def applied(self, result: Applied) -> None:
        """Note the files of the tasks that an entry or a snapshot has changed."""
        tasks = self._ledger.tasks
        named = [tasks.get(change.task_id) for change in result.changes]
        for task in tasks.values() if result.command is None else named:
            if task is not None and task.result is not None and task.result.files:
                self._room.learn(task)
                self._files |= dict.fromkeys(task.result.files, task.id)
                self._files = dict([*self._files.items()][-MOST_FILES:])
                self._mine = None

    def keepers(self, voters: Collection[RobotId]) -> Keepers:
        """Return who keeps files, by who is present now."""
        ledger = self._ledger
        if ledger.is_of_units:
            return Keepers(frozenset(voters), is_above_squads=True)
        present = frozenset(name for name, one in ledger.roster.items() if one.is_present)
        return Keepers(present.intersection(voters), present.difference(voters))

    def mine(self, voters: Collection[RobotId]) -> tuple[ModelFile, ...]:
        """Return the files that this robot is to have, newest first."""
        if not self._files:
            return ()
        keepers, tasks = self.keepers(voters), self._ledger.tasks
        if self._mine is None or self._mine[0] != keepers:
            files = (
                file
                for file, task in reversed(self._files.items())
                if task in tasks and self._me in keepers.of(file, tasks[task].robot)
            )
            self._mine = keepers, tuple(files)
        return self._mine[1]
