# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The replicated state machine: every robot applies the same commands in the same order to the
same state.

`apply` is a pure function of state and command: no clock, no randomness, no dependence on who
applies it. A command that no longer fits (an attempt that is over, a robot that is gone) changes
nothing, so commands may be repeated freely. That, with `attempt` growing at every award, is what
makes retries safe.

A new leader starts from the ledger alone. Robots and clients repeat whatever its predecessor had
not committed. The entries that record a task's start are batched, so `EXECUTING` can appear up to
0.7 s late.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from struct import pack
from typing import ClassVar, TypeVar

import msgspec

from muster.core.formats import SNAPSHOT, version_of
from muster.core.ledger import (
    alerts,
    blockers,
    closure_ends,
    commands,
    controls,
    demand,
    floor,
    forgetting,
    help_requests,
    homes,
    learning,
    missions,
    resources,
    robots,
    rollouts,
    safe_rules,
    schedules,
    sequences,
    sites,
    task_section,
    time_steps,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.hand_over.meetings import with_meetings
from muster.core.ledger.jobs.review import with_jobs
from muster.core.ledger.jobs.section import SECTION as STATIONS
from muster.core.ledger.loads.section import SECTION as LOADS
from muster.core.ledger.receipts import work_digest
from muster.core.ledger.section import DUTY, SHARED, Field, Section
from muster.core.ledger.state import (
    Applied,
    Change,
    Forgotten,
    LedgerContents,
    LedgerState,
    RosterEntry,
)
from muster.core.ledger.task import Task
from muster.core.types import UNREADABLE, Duty, ProtocolError

__all__ = ['Applied', 'Change', 'Ledger', 'RosterEntry']

SLICE_ROWS = 1000
"""Rows of a snapshot that are encoded in one step."""
_LONG = ('tasks', 'job_records', 'loads')
_ENCODER = msgspec.msgpack.Encoder()
_Stored = TypeVar('_Stored')
SECTIONS = (
    task_section.SECTION,
    forgetting.SECTION,
    robots.SECTION,
    homes.SECTION,
    resources.SECTION,
    sites.SECTION,
    blockers.SECTION,
    blockers.LANES,
    closure_ends.SECTION,
    floor.SECTION,
    floor.RADIO,
    floor.VEHICLES,
    time_steps.SECTION,
    controls.SECTION,
    help_requests.SECTION,
    alerts.SECTION,
    schedules.SECTION,
    STATIONS,
    LOADS,
    rollouts.SECTION,
    learning.SECTION,
    demand.SECTION,
    safe_rules.SECTION,
)
"""Every kind of state that the ledger holds."""
FIELDS = tuple(field for section in SECTIONS for field in section.fields)
_STORED = (Field('duty', SHARED), *(one for one in FIELDS if not one.name.startswith(DUTY)))
_RULES = {kind: rule for section in SECTIONS for kind, rule in section.rules.items()}
_OPTIONAL = {x.name for x in msgspec.structs.fields(LedgerContents) if x.default is msgspec.UNSET}
_EMPTY = {one.name: one.write(getattr(LedgerState(), one.name)) for one in _STORED}


class Ledger(LedgerState):
    """The state, and the one way to change it."""

    sections: ClassVar[tuple[Section, ...]] = SECTIONS

    def apply(self, command: commands.Command) -> Applied:
        """Change the state by one committed command."""
        answers, ordered = len(self.requests), self.sequences
        # A recovery is dated by the operator's clock.
        if self.all_have(Feature.TIME_STEPS) and not isinstance(command, commands.RecoverTeam):
            self.last_stamp = getattr(command, 'at', 0.0) or self.last_stamp
        # Each request is answered once. The progress of a webhook has a version number instead.
        request_id = getattr(command, 'request_id', None)
        is_once = request_id is not None and not isinstance(command, commands.NoteDelivery)
        known = self.recall_request(str(request_id)) if is_once else None
        result = Applied(response=known[0]) if known else _RULES[type(command)](self, command)
        if result.response is not None and len(self.requests) > answers:
            self.work_digests[result.response.request_id] = work_digest(command)
        if result.is_routine:
            forgetting.note_renewal(self, str(request_id), work_digest(command))
        if self.changed_jobs or self.needs_job_review or self.loads.has_moves:
            result = with_jobs(self, result)
        if self.vehicles:
            result = with_meetings(self, result, getattr(command, 'at', 0.0) or 0.0)
        if self.schedules:
            schedules.note_ends(self, result)
        result = missions.with_cleanups(self, result)
        if (ordered or self.sequences) and (result.changes or ordered != self.sequences):
            result = sequences.with_sequences(self, result, ordered)
        return with_jobs(self, result) if self.changed_jobs or self.loads.has_moves else result

    def contents(self) -> LedgerContents:
        """Return the stored fields, without the optional ones that are empty."""
        stored = {one.name: one.write(getattr(self, one.name)) for one in _STORED}
        digests = tuple(map(self.work_digests.get, self.requests, itertools.repeat(0)))
        stored['work_digests'] = digests if any(digests) else msgspec.UNSET
        return LedgerContents(
            **{name: x for name, x in stored.items() if name not in _OPTIONAL or x != _EMPTY[name]}
        )

    def become(self, contents: LedgerContents) -> None:
        """Replace everything, in place."""
        for name, _, _, read in _STORED:
            value = getattr(contents, name)
            setattr(self, name, read(_EMPTY[name] if value is msgspec.UNSET else value))
        self.work_digests = dict(zip(self.requests, contents.work_digests or (), strict=False))
        self.rebuild_indexes()

    def encode(self) -> bytes:
        """All that the ledger holds, as a snapshot."""
        return next(filter(None, self.encode_in_slices()))

    def encode_in_slices(self) -> Iterator[bytes | None]:
        """Yield None after each slice of the long tables, and then the snapshot.

        It shows the ledger as it was at the first call of `next`, however that changes later,
        because the rows of those tables are immutable.
        """
        contents = self.contents()
        fields = {k: x for k, x in msgspec.structs.asdict(contents).items() if x}
        parts: dict[str, object] = {
            k: msgspec.Raw(_ENCODER.encode(x)) for k, x in fields.items() if k not in _LONG
        }
        for name in filter(fields.__contains__, _LONG):
            table = fields[name]
            kind, rows = type(table), iter(table.items() if isinstance(table, dict) else table)
            pieces = [_header(kind, len(table))]
            while part := kind(itertools.islice(rows, SLICE_ROWS)):
                pieces.append(_ENCODER.encode(part)[len(_header(kind, len(part))) :])
                if len(part) == SLICE_ROWS:
                    yield None
            parts[name] = msgspec.Raw(b''.join(pieces))
        yield _ENCODER.encode(msgspec.structs.replace(contents, **parts))

    def restore(self, data: bytes) -> None:
        """Become what `encode` wrote, in place.

        Raises
        ------
        ProtocolError
            `data` is no such thing, or is of a newer release; nothing was changed.
        """
        self.become(_decoded(data, LedgerContents))


class _Outline(msgspec.Struct):
    tasks: tuple[Task, ...]
    forgotten: Forgotten = Forgotten()
    duty: Duty = Duty()


def outline_of(data: bytes) -> Ledger:
    """Return a ledger with only the tasks and the duty of a snapshot, or raise ProtocolError.

    Answers, receipts and loads, which take most of the memory of an old ledger, are not decoded.
    """
    outline, ledger = _decoded(data, _Outline), Ledger()
    ledger.become(msgspec.structs.replace(ledger.contents(), **msgspec.structs.asdict(outline)))
    return ledger


def _header(kind: type, length: int) -> bytes:
    """Return the bytes that begin a MessagePack map or array."""
    short, long = (0x80, 0xDE) if kind is dict else (0x90, 0xDC)
    if length < 16:
        return bytes([short | length])
    return pack('>BH', long, length) if length < 2**16 else pack('>BI', long + 1, length)


def _decoded(data: bytes, kind: type[_Stored]) -> _Stored:
    SNAPSHOT.check(version_of(data, 'msgpack'), 'the snapshot', ProtocolError)
    try:
        return msgspec.msgpack.decode(data, type=kind)
    except UNREADABLE as error:
        raise ProtocolError(f'not a snapshot of a ledger: {error}') from error
