# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which work a robot must decline while its disk has no room for more results."""

from __future__ import annotations

from collections.abc import Iterator

import msgspec

from muster.core.conditions import result_key
from muster.core.ledger.task import Task
from muster.core.types import Step, TaskSpec

NO_ROOM = 'its disk has no room for more results: fetch them with `muster result TASK --save`'
INSPECT = 'inspect'


class ResultRoom:
    """Skills do not declare their files, so it learns from the results in the ledger."""

    def __init__(self) -> None:
        self.is_short = False
        """Set by the thread that keeps the files."""
        self._kinds: set[str] = set()

    def learn(self, task: Task) -> None:
        """Note the skills that have given the files of a task's result."""
        names = [file.name for file in task.result.files] if task.result is not None else []
        for prefix, step in _steps(task.spec):
            if step.kind != INSPECT and any(name.startswith(prefix) for name in names):
                self._kinds.add(step.kind)

    def refusal(self, spec: TaskSpec) -> str:
        """Return why the robot declines a task; empty if it has room, or that gives no files."""
        if not self.is_short:
            return ''
        steps = (step for _, step in _steps(spec))
        return NO_ROOM * any(one.kind in self._kinds or _asks_for_picture(one) for one in steps)


def _steps(spec: TaskSpec) -> Iterator[tuple[str, Step]]:
    """Yield each step, after the text with which the names of its files begin."""
    if not spec.steps:
        yield '', Step(kind=spec.kind, parameters=spec.parameters)
    for index, step in enumerate(spec.steps):
        yield f'{result_key(step, index)}.', step


def _asks_for_picture(step: Step) -> bool:
    try:
        parameters = msgspec.json.decode(step.parameters or '{}', type=dict)
    except msgspec.MsgspecError:
        return False
    return step.kind == INSPECT and parameters.get('picture') is True
