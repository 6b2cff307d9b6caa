# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a running team into a backup. It only reads, so it needs neither keys nor a signature.

The ledger comes first and fixes the moment. Later records of the archives are left out.

A result file or an archive that no robot in reach can give causes a warning, and `--json` lists it
under `missing`. If the ledger, all archives or the present site cannot be read, the command fails.

A backup only reads, so it needs no key or signature. The file is a ZIP archive, which only its
owner may read and which is not encrypted. Its `manifest.json` has the format's version and the
SHA-256 of every other member.
"""

from __future__ import annotations

import hashlib
import time
from collections import deque
from typing import Any

import msgspec
from rcl_interfaces.srv import GetParameters

from muster.client.errors import FailedError, NotFoundError
from muster.client.jobs.archive_reader import (
    REPEAT_S,
)
from muster.client.jobs.history_backup import save_history
from muster.client.jobs.link import RETURN_S
from muster.client.ros.files import file_client
from muster.client.ros.team_link import Job, TeamLink, until
from muster.core.ledger.ledger import Ledger, outline_of
from muster.core.model_versions import ModelFile
from muster.runtime.backup import ledger_copies
from muster.runtime.backup.file import LEDGER, SITES, Backup, named_files
from muster.runtime.backup.ledger_copies import Piece, PieceQuery


def save(link: TeamLink, backup: Backup, patience_s: float) -> Job[Ledger]:
    """Fill a backup, and return its ledger's outline. The manifest lists what no robot could give.

    Raises
    ------
    NoTeamError, FailedError
        the ledger, the archives or the present site could not be read.
    """
    manifest = backup.manifest
    manifest.team, manifest.made_at = (yield from link.found()).team, time.time()
    whole = yield from _read_ledger(link, patience_s)
    ledger = outline_of(whole.data)
    manifest.index, manifest.term = whole.index, whole.term
    manifest.nonce, backup.secrets = whole.nonce, whole.secrets
    backup.add(LEDGER, whole.data)
    with_files = yield from save_history(link, backup, ledger, patience_s + RETURN_S)
    if files := named_files(ledger, with_files):
        yield from _add_files(link, backup, files)
    sites = ledger.duty.sites
    if sites is not None and f'{SITES}/{sites.current.file.sha256}' not in manifest.sha256:
        raise FailedError(
            f'no robot in reach has version {sites.current.number} of the site, which a restored '
            'team would need: see `muster alerts`, and try again'
        )
    if manifest.missing:
        yield from link.found()  # a backup that has lost the team must not replace a whole one
    return ledger


def _read_ledger(link: TeamLink, patience_s: float) -> Job[Piece]:
    """Read the leader's snapshot. It begins anew if that robot stops answering."""
    deadline = time.monotonic() + patience_s
    while True:
        leader = (yield from link.found()).leader
        client, _ = link.archive_client(leader)
        piece = first = yield from _ask(link, client, PieceQuery())
        data = bytearray(first.data)
        while piece.data and len(data) < first.size:
            piece = yield from _ask(link, client, PieceQuery(first.sha256, len(data)))
            data += piece.data
        if hashlib.sha256(data).hexdigest() == first.sha256:
            return msgspec.structs.replace(first, data=bytes(data))
        if time.monotonic() > deadline:
            raise FailedError(
                f'the leader, {leader}, did not hand over the ledger ({piece.error}): try again'
            )
        yield from until(lambda: False, REPEAT_S)


def _ask(link: TeamLink, client: Any, query: PieceQuery) -> Job[Piece]:
    names = [ledger_copies.LEDGER, msgspec.json.encode(query).decode()]
    calls: list[Any] = []
    yield from until(client.service_is_ready, REPEAT_S)
    try:
        for tries in (1, 2, 3):
            calls.append(client.call_async(GetParameters.Request(names=names)))
            calls[-1].add_done_callback(lambda done: link.wake())
            if (yield from until(lambda: any(one.done() for one in calls), tries * REPEAT_S)):
                values = next(one for one in calls if one.done()).result().values
                return msgspec.json.decode(''.join(x.string_value for x in values), type=Piece)
        return Piece(error='no answer')
    finally:
        for call in calls:
            client.remove_pending_request(call)


def _add_files(link: TeamLink, backup: Backup, files: dict[str, ModelFile]) -> Job[None]:
    with file_client(link.session.node, backup.manifest.team) as client:
        left, has_surveyed = deque(files), False
        while left:
            name = left.popleft()
            try:
                backup.add(name, (yield from client.fetch(files[name])))
                client.shelf.path(files[name]).unlink()
            except NotFoundError:
                yield from link.found()
                if not has_surveyed:  # many older ones may be gone too, and each failure is slow
                    there = yield from client.offered([files[one] for one in left])
                    left, has_surveyed = deque(one for one in left if files[one] in there), True
    backup.manifest.missing += (
        f'{file.name} ({name}): no robot in reach has it'
        for name, file in files.items()
        if name not in backup.manifest.sha256
    )
