# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which tasks a robot's files do not describe.

A task is validated once, against the files of the leader that accepts it. Files may change later,
or differ between robots, so each robot checks a task against its own before it takes it.
"""

from __future__ import annotations

import msgspec

from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import unknown_in
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import workforce
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.types import TaskId, TaskSpec

DECLINED = 'its files lack '
"""Begins the refusal of a robot whose files do not describe a task."""
REMEMBERED = 16384
"""Results that are cached."""


class UnknownWork:
    """Checks tasks against one robot's files, each version of a task once."""

    def __init__(self, config: CoordinatorConfig) -> None:
        self._config = config
        self._site_version = config.site_version
        self._results: dict[TaskId, tuple[TaskSpec, str]] = {}
        self._older: dict[TaskId, tuple[TaskSpec, str]] = {}

    def of(self, task: Task) -> str:
        """The first thing that the task needs and the files lack; empty if they have all."""
        if self._site_version != self._config.site_version:
            self._site_version, self._results, self._older = self._config.site_version, {}, {}
        result = self._results.get(task.id) or self._older.get(task.id)
        if result is None or result[0] is not task.spec:
            if len(self._results) >= REMEMBERED:
                self._results.clear()
            result = task.spec, self._check(task.spec)
        self._results[task.id] = result
        return result[1]

    def forget_unused(self) -> None:
        """Drop the results that nobody has asked for since the last call."""
        self._results, self._older = {}, self._results

    def _check(self, spec: TaskSpec) -> str:
        config = self._config
        if missing := unknown_in(spec, config.skills, config.roadmap):
            return missing
        if spec.load_kind and spec.load_kind not in config.load_kinds:
            return f'load kind {spec.load_kind!r}'
        try:
            tools = tools_for(spec, config.skills) if config.tools else ()
        except msgspec.MsgspecError:
            return 'the tools that its parameters name'
        return next((f'tool {name!r}' for name in tools if name not in config.tools), '')


def missing_capability(spec: TaskSpec, config: CoordinatorConfig, ledger: Ledger) -> str:
    """A capability that the task needs and no member has any more; empty if there is none."""
    skill = skill_of(spec, config.skills)
    needed = {*spec.capabilities, *(skill.requires if skill is not None else ())}
    needed.update(*(role.capabilities for role in spec.roles))
    for member in workforce(config, ledger).values():
        needed.difference_update(member.capabilities)
    return f'capability {min(needed)!r}' if needed else ''
