# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a skill has found out, and how that gets from the body to the coordinator.

- One step may give 2 KiB of values, and 8 files of 16 MB in all. More fails the attempt, as does a
  disk that refuses them.
- A task has the result of its last attempt, also if that failed. A mission has those of all its
  steps, as in `step_2.view.jpg`.
- Three robots keep each file for `archive_days`, which must be above 0. If its maker is lost
  before the first copy, only the values remain.
- Work that was done without a leader has no result.
"""

from __future__ import annotations

import json
import re
from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from msgspec.structs import replace

from muster.core.coordinator.base.events import SkillEnded
from muster.core.parameters import MOST_LEVELS, is_too_deep
from muster.core.transfer.messages import describe_bytes
from muster.core.types import Outcome, TaskId, TaskResult

MOST_VALUE_BYTES, MOST_FILES, MOST_FILE_BYTES = 2048, 8, 16_000_000
"""The limits of one step: its values as JSON, the number of its files, and their size in all."""
FILE_NAME = re.compile(r'[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}')


@dataclass(frozen=True)
class Result:
    """The result of a skill, given with its last step as `SkillStep.result`."""

    values: Mapping[str, Any] = field(default_factory=dict)
    """Anything that JSON can hold, by name. The ledger records them."""
    files: Mapping[str, bytes] = field(default_factory=dict)
    """Contents by file name, such as `picture.jpg`. The ledger records only their hashes."""


def result_flaw(result: object) -> str:
    """Say why a result cannot be recorded; empty if it can."""
    if not isinstance(result, Result) or not all(
        isinstance(one, Mapping) and all(isinstance(name, str) for name in one)
        for one in (result.values, result.files)
    ):
        return 'a result that is no Result of values and files by name'
    try:
        text = json.dumps(dict(result.values), allow_nan=False, ensure_ascii=False)
        size = len(text.encode())
        json.loads(text, parse_int=_small_integer)
    except (TypeError, ValueError, RecursionError) as error:
        return f'values that JSON cannot hold: {error}'
    if is_too_deep(text):
        return f'values that are nested over {MOST_LEVELS} levels deep'
    if size > MOST_VALUE_BYTES:
        return f'values of {size:,} bytes, but {MOST_VALUE_BYTES:,} is the most: use a file'
    for name, data in result.files.items():
        if not FILE_NAME.fullmatch(name):
            return f'the file name {name[:80]!r}: use up to 64 letters, digits, ".", "_" and "-"'
        if not (isinstance(data, bytes) and data):
            return f'the file {name} without content: give its bytes'
    if len(result.files) > MOST_FILES or sum(map(len, result.files.values())) > MOST_FILE_BYTES:
        return f'more than {MOST_FILES} files, or more than {MOST_FILE_BYTES:,} bytes of them'
    return ''


def _small_integer(text: str) -> int:
    if not -(2**63) <= int(text) < 2**63:
        raise ValueError(f'{text[:40]} needs more than 64 bits')
    return int(text)


@dataclass
class ResultFiles:
    """The files of one result, on their way to the disk."""

    contents: Mapping[str, bytes]
    failure: str | None = None
    """Why they were not stored. It is empty once they are durable, and None until then."""


class ResultBox:
    """The skill server's thread puts results in. Other threads take their parts out."""

    def __init__(self) -> None:
        self.files: deque[ResultFiles] = deque(maxlen=1)
        """For the thread that stores them. An attempt waits for its files, so one is enough."""
        self._newest: dict[tuple[TaskId, int], tuple[TaskResult, ResultFiles]] = {}

    def put(self, task_id: TaskId, attempt: int, result: Result) -> None:
        """Take a result that has no flaw, before its attempt is reported to have ended."""
        files = tuple(describe_bytes(name, data)[0] for name, data in result.files.items())
        values = json.loads(json.dumps(dict(result.values)))
        pending = ResultFiles(dict(result.files), None if files else '')
        if files:
            self.files.append(pending)
        self._newest = {(task_id, attempt): (TaskResult(values, files), pending)}

    def take(self, task_id: TaskId, attempt: int) -> TaskResult | None:
        """Return the result with which an attempt or its step has just ended, once."""
        found = self._newest.pop((task_id, attempt), None)
        return found[0] if found else None

    def settle(self, end: SkillEnded, may_wait: bool) -> SkillEnded | None:
        """Return the end with its result, or None while it waits for its files to be durable.

        Without them the attempt fails, and counts as a retry: the body has done the work.
        """
        found = self._newest.get((end.task_id, end.attempt))
        if found is None:
            return end
        result, failure = found[0], found[1].failure
        if failure is None and may_wait:
            return None
        self.take(end.task_id, end.attempt)
        if failure == '':
            return replace(end, result=result)
        if end.outcome is Outcome.SUCCEEDED:
            cause = failure or 'the disk did not answer in time; check it'
            detail = f'the files of its result were not stored: {cause}'
            end = replace(end, outcome=Outcome.TASK_FAILED, detail=detail)
        return replace(end, result=TaskResult(result.values))
