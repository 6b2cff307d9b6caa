# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises repeated requests, and request ids that are reused for other work.

The ledger keeps full answers to the newest requests. Older ones shrink to a receipt of 20 bytes: a
hash of the id, a digest of the work, the number of the task, and the time.
"""

from __future__ import annotations

import hashlib
import struct
import zlib
from collections.abc import Iterable
from itertools import chain, islice, takewhile

import msgspec

from muster.core import refusals
from muster.core.ledger.commands import (
    AmendTask,
    Command,
    RefuseRequest,
    SetSite,
    SetTime,
    fields_of,
)
from muster.core.ledger.task import task_name as task_name
from muster.core.ledger.task import task_number as task_number
from muster.core.model_versions import ModelFile
from muster.core.types import RequestId, Response, TaskId

MOST_OF_TASKS = 250_000
"""Receipts of accepted requests about tasks: 25 days of 10,000 a day, 5 MB."""
MOST_OTHERS = 20_000
"""Receipts of all other requests. They are counted apart, so that a flood of lane requests or
refusals cannot displace those of tasks."""
REFUSED_BEFORE = 'this request was refused earlier; ask under a new request id to learn why'

_KEY_BYTES = 8
_FIELDS = struct.Struct('<IiI')
"""Digest of the work; number of the task, 0 for none, -1 if refused; team time in minutes."""
_SIZE = _KEY_BYTES + _FIELDS.size
_ABOUT = struct.Struct(f'<{_KEY_BYTES + 4}xiI')
"""Reads only the task and the time of a whole receipt."""
_ENCODER = msgspec.msgpack.Encoder(order='deterministic')


def work_digest(command: Command) -> int:
    """Identifies what a decoded command asks for; 0 if that is not known.

    Of deadlines and earliest starts only the presence counts: clients compute them from the
    present time, so a repeated command line has later ones. The command's `times` tells
    whether the same were asked for. The moment to which team time is set does not count.
    """
    if isinstance(command, RefuseRequest) or (isinstance(command, AmendTask) and command.work):
        return command.work
    if isinstance(command, SetSite):
        return file_digest(command.file)
    fields = fields_of(command)
    del fields['request_id'], fields['at']
    if isinstance(command, SetTime):
        del fields['to'], fields['epoch']
    if spec := fields.get('spec'):
        spec.pop('requester', None)
        if spec.get('steps'):  # the ledger derives these
            spec.pop('stops', None)
            spec.pop('first_step', None)
        for name in ('deadline_s', 'earliest_start_s'):
            spec[name] = bool(spec.get(name))
    if schedule := fields.get('schedule'):
        schedule['spec'].pop('requester', None)
    return zlib.crc32(_ENCODER.encode(fields)) or 1


def file_digest(file: ModelFile) -> int:
    """Identify a change of the site. The leader works out all else from the file."""
    return zlib.crc32(file.sha256.encode()) or 1


def refusal_of_reuse(first: Response) -> Response:
    """The answer to other work under the id of a request that was answered with `first`."""
    use = 'a different request'
    if not first.accepted:
        use += ', which was refused'
    elif first.task_id:
        use += f', of {first.task_id}'
    reason = f'request_id: {first.request_id!r} was already used for {use}; give this one a new id'
    return Response(first.request_id, False, reason=reason, code=refusals.ID_REUSED)


class Receipts:
    """The receipts of one ledger.

    Parameters
    ----------
    packed : the result of `pack`.
    """

    def __init__(self, packed: bytes = b'') -> None:
        self._of_tasks: dict[bytes, bytes] = {}
        self._others: dict[bytes, bytes] = {}
        for start in range(0, len(packed) - _SIZE + 1, _SIZE):
            self._keep(packed[start : start + _SIZE])

    def pack(self) -> bytes:
        """All receipts, for a snapshot."""
        packed = bytearray()  # `join` would take four times the receipts' size besides.
        for receipt in chain(self._of_tasks.values(), self._others.values()):
            packed += receipt
        return bytes(packed)

    def find(self, request_id: RequestId) -> tuple[Response, int] | None:
        """The answer to a request and the digest of its work; None if there is no receipt."""
        if not (self._of_tasks or self._others):
            return None
        key = _key(request_id)
        receipt = self._of_tasks.get(key) or self._others.get(key)
        if receipt is None:
            return None
        work, number, _ = _FIELDS.unpack_from(receipt, _KEY_BYTES)
        if number < 0:
            return Response(request_id, False, reason=REFUSED_BEFORE, code=refusals.REFUSED), work
        return Response(request_id, True, task_name(number) if number else ''), work

    def add(self, answer: Response, work: int, at: float) -> None:
        """Keep a receipt, dated `at` [s, team time]."""
        number = task_number(answer.task_id) if answer.accepted else -1
        self._keep(_key(answer.request_id) + _FIELDS.pack(work % 2**32, number, _minute(at)))

    def expire(self, before: float) -> None:
        """Drop receipts dated before this time [s], and the oldest of too many."""
        minute = _minute(before)
        for table, most in ((self._of_tasks, MOST_OF_TASKS), (self._others, MOST_OTHERS)):
            for key in list(islice(table, max(len(table) - most, 0))):
                del table[key]
            old = takewhile(
                lambda one: _FIELDS.unpack_from(one, _KEY_BYTES)[2] < minute, table.values()
            )
            for receipt in list(old):
                del table[receipt[:_KEY_BYTES]]

    def oldest_due(self, since: float, tasks: Iterable[TaskId]) -> float | None:
        """The date [s] of the oldest receipt that must stay: one about these tasks, or about a
        task with a receipt dated `since` or later."""
        minute, due = _minute(since), set(map(task_number, tasks))
        packed = b''.join(self._of_tasks.values())
        due.update(number for number, at in _ABOUT.iter_unpack(packed) if at >= minute)
        return next(
            (60.0 * at for number, at in _ABOUT.iter_unpack(packed) if number in due), None
        )

    def newest_displaced(self, more: int) -> float | None:
        """The date [s] of the newest receipt about a task that so many more would displace."""
        count = max(len(self._of_tasks) + more - MOST_OF_TASKS, 0)
        displaced = (_ABOUT.unpack(one)[1] for one in islice(self._of_tasks.values(), count))
        return max((60.0 * minute for minute in displaced), default=None)

    def _keep(self, receipt: bytes) -> None:
        is_of_task = _FIELDS.unpack_from(receipt, _KEY_BYTES)[1] > 0
        (self._of_tasks if is_of_task else self._others)[receipt[:_KEY_BYTES]] = receipt


def _key(request_id: RequestId) -> bytes:
    text = request_id.encode(errors='surrogatepass')
    return hashlib.blake2b(text, digest_size=_KEY_BYTES).digest()


def _minute(at: float) -> int:
    return int(min(max(at / 60.0, 0.0), 2**32 - 1))
