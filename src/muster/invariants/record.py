# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a run leaves behind: a list of records, one a line in `events.jsonl`.

Robots' own events, requests and their answers, processes that start and exit, faults that were
injected and the ledger as it stands at the end all become the same flat record, in the order in
which the recorder learned of them. Everything that is said about a run afterwards (verdicts,
tables, charts) is computed from this list alone, so it can be said again from the file.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any, BinaryIO, TypeAlias

import msgspec

from muster.core import formats
from muster.core.types import UNREADABLE, ConfigurationError, RobotId, Severity, TaskId


class Record(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """One thing that happened. Robots' events keep the fields of muster_msgs/Event."""

    at: float
    """[s] the team's time."""
    steady: float
    """[s] steady clock of the recorder when it learned of it; leases and elections run on this
    one."""
    kind: str
    robot: RobotId = ''
    """Who tells it; empty for the recorder itself."""
    incarnation: int = 0
    sequence: int = 0
    """Counts a robot's events within an incarnation, from 1; 0 for the recorder's own records."""
    severity: int = Severity.INFO
    task_id: TaskId = ''
    attempt: int = 0
    subject: RobotId = ''
    """The robot it is about."""
    detail: str = ''
    """For people."""
    data: dict[str, Any] = {}
    """For programs."""


History: TypeAlias = Sequence[Record]

# What the recorder itself adds to the robots' events.
RUN_STARTED = 'run_started'
RUN_READY = 'run_ready'
"""The team was ready, and led by its subject: the times of a scenario count from here."""
RUN_ENDED = 'run_ended'
PROCESS_STARTED = 'process_started'
"""subject = robot (or the process name); data: name, pid."""
PROCESS_EXITED = 'process_exited'
"""subject = robot (or the process name); data: name, pid, status (negative: killed by that
signal)."""
PROCESS_GIVEN_UP = 'process_given_up'
"""subject = robot (or the process name), detail = why and where its log is. Nobody had killed it
on purpose, and it is not started again."""
REQUEST_SENT = 'request_sent'
"""data: request_id, operation, is_repeat."""
REQUEST_PLAYED = 'request_played'
"""One of a scenario's `requests` has its outcome; data: a `RequestLine`."""
REQUEST_ANSWERED = 'request_answered'
"""task_id, detail = reason; data: request_id, operation, accepted, answered_by."""
FAULT_INJECTED = 'fault_injected'
"""subject = robot, detail = what was measured; data: failure, accepted, has_bitten,
has_fallen, companions."""
ALERT_RAISED = 'alert_raised'
ALERT_CLEARED = 'alert_cleared'
SEPARATION_MEASURED = 'separation_measured'
"""How near the simulated bodies came; data holds the fields of `Separation`."""
COMMANDS_MEASURED = 'commands_measured'
"""When commands reached the simulated bodies; data holds the fields of `Commands`."""
OFFLINE_MOTION_JUDGED = 'offline_motion_judged'
"""How the simulated bodies moved without radio; data holds the fields of a `Verdict`."""
DELIVERIES_JUDGED = 'deliveries_judged'
"""Whether the simulated loads have arrived; data holds the fields of a `Verdict`."""
ENCOUNTERS_JUDGED = 'encounters_judged'
"""How the simulated bodies moved among people; data holds the fields of a `Verdict`."""
CAMERA_RESULT = 'camera_result'
"""subject = robot; data: a `CameraResult`."""
CAMERA_JUDGED = 'camera_judged'
"""subject = robot; data: a `CameraWalk`."""
RADIO_CHANGED = 'radio_changed'
"""data: each robot that the simulator now leaves without radio, with the marks near it."""
LEDGER_TASK = 'ledger_task'
"""A task as the ledger has it at the end of the run; data holds the fields of `LedgerTask`."""


class LedgerTask(msgspec.Struct, frozen=True, kw_only=True):
    """The `data` of a `ledger_task` record."""

    request_id: str
    state: str
    """Name of a TaskState."""
    kind: str = ''
    requester: str = ''
    stops: tuple[str, ...] = ()
    """In words, for people."""
    exclusive: bool = True
    robots_needed: int = 1
    """More than 1: a coalition, whose robots work on one attempt together."""
    starts_with: tuple[TaskId, ...] = ()
    capable: tuple[RobotId, ...] = ()
    """The robots of the team that have everything the task asks for."""
    earliest_start_s: float = 0.0
    predecessors: tuple[TaskId, ...] = ()
    detail: str = ''
    robot: RobotId = ''
    attempt: int = 0
    award_reason: str = ''
    submitted_at_s: float = 0.0
    awarded_at_s: float = 0.0
    started_at_s: float = 0.0
    ended_at_s: float = 0.0
    hard_deadline_s: float = 0.0

    def misses_deadline(self, now: float) -> bool:
        """Whether it has a hard deadline, and has failed or was still open then."""
        end = float('inf') if self.state == 'FAILED' else self.ended_at_s or now
        return 0.0 < self.hard_deadline_s < end


_encoder = msgspec.json.Encoder()
_decoder = msgspec.json.Decoder(Record)
MAX_LINE_BYTES = 64_000_000
_LINE_END = f',"{formats.FIELD}":{formats.EVENT_LOG.version}}}\n'.encode()


def encode_line(record: Record) -> bytes:
    """One line of `events.jsonl`, with its newline. Each line states the format version."""
    return _encoder.encode(record)[:-1] + _LINE_END


def read_history(path: Path) -> list[Record]:
    """Read an `events.jsonl` back. A last line that was cut off by a crash is left out.

    Raises
    ------
    ConfigurationError
        if the file cannot be read, or a line other than the last is not a record.
    """
    return list(stream_history(path))


def _lines(file: BinaryIO, path: Path) -> Iterator[bytes]:
    while line := file.readline(MAX_LINE_BYTES + 1):
        if len(line) > MAX_LINE_BYTES:
            raise ConfigurationError(
                f'{path}: a line is longer than the limit of {MAX_LINE_BYTES // 10**6} MB; '
                'name an event log'
            )
        yield line


def stream_history(path: Path) -> Iterator[Record]:
    """As `read_history`, one record at a time."""
    try:
        with path.open('rb') as file:
            lines = (
                line for chunk in _lines(file, path) for line in chunk.splitlines(keepends=True)
            )
            for number, line in enumerate(lines, start=1):
                if not line.endswith(_LINE_END):
                    formats.EVENT_LOG.check(formats.version_of(line), f'{path}: line {number}')
                try:
                    yield _with_facts(_decoder.decode(line))
                except UNREADABLE as error:
                    if not line.endswith(b'\n') and next(lines, None) is None:
                        return
                    raise ConfigurationError(
                        f'{path}: line {number} is not a record: {error}'
                    ) from error
    except OSError as error:
        raise ConfigurationError(f'{path}: cannot be read ({error.strerror})') from error


def _with_facts(record: Record) -> Record:
    """Releases up to 0.7.0 stored a fall, and the side of a partition, only in a fault's text."""
    if record.kind != FAULT_INJECTED or 'has_fallen' in record.data:
        return record
    side, is_split, _ = record.detail.partition(' | ')
    companions = [x for x in side.split(', ') if is_split and x != record.subject]
    facts = {'has_fallen': record.detail.endswith(', fell'), 'companions': companions}
    return msgspec.structs.replace(record, data=record.data | facts)


def ledger_of(history: Iterable[Record]) -> dict[TaskId, LedgerTask]:
    """The tasks of the ledger at the end of the run; empty when it was never recorded."""
    return {
        record.task_id: msgspec.convert(record.data, LedgerTask)
        for record in history
        if record.kind == LEDGER_TASK
    }
