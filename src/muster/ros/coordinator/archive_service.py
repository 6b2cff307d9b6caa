# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a robot's archive, and serves it as `read_archive`.

The service has the standard type GetParameters: the one name is a `Query` as JSON, and the one
value a `Found` as JSON. For a backup, the names `ledger` and a `PieceQuery` get a `Piece`.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import msgspec
from rcl_interfaces.msg import ParameterType, ParameterValue
from rcl_interfaces.srv import GetParameters
from rclpy.lifecycle import LifecycleNode
from rclpy.task import Future

from muster.core.ledger.history import Archive
from muster.core.types import UNREADABLE
from muster.ros.base import names
from muster.ros.base.event_log import EventLog
from muster.runtime.backup.ledger_copies import LEDGER, LedgerCopies, Piece, PieceQuery
from muster.runtime.storage.archive import Found, Query
from muster.runtime.storage.archive_writer import ArchiveWriter

MOST_QUERY_BYTES = 4 * 1024 * 1024
"""Enough to name as many tasks as a team can have open."""


class ArchiveService:
    """One robot's archive. The node's thread goes on while a query is answered.

    Parameters
    ----------
    keep_s : [s] retention; 0: there is no archive.
    """

    def __init__(
        self, node: LifecycleNode, path: Path, keep_s: float, log: EventLog, copies: LedgerCopies
    ) -> None:
        self._copies = copies
        self._node = node
        self._writer = ArchiveWriter(path, keep_s, log.warn) if keep_s else None
        serve: Any = self._serve  # rclpy takes coroutines, but its annotations do not
        self._service = node.create_service(GetParameters, names.READ_ARCHIVE, serve)

    def destroy(self) -> None:
        if self._writer is not None:
            self._writer.stop()
        self._node.destroy_service(self._service)

    def submit(self, effect: Archive) -> None:
        """Queue records."""
        if self._writer is not None:
            self._writer.submit(effect)

    def log_compacted(self) -> None:
        """Write soon what the log no longer holds."""
        if self._writer is not None:
            self._writer.log_compacted()

    async def find(self, query: Query) -> Found:
        """Answer a query on the archive's thread."""
        executor = self._node.executor
        if self._writer is None or executor is None:
            return Found(error='it keeps no archive: retention.archive_days is 0')
        future: Future[Found] = Future(executor=executor)

        def deliver(found: Found) -> None:
            executor.create_task(future.set_result, found)

        self._writer.find(query, deliver)
        return await future or Found()

    async def _serve(
        self, request: GetParameters.Request, response: GetParameters.Response
    ) -> GetParameters.Response:
        words = list(request.names)
        query: Query | PieceQuery
        found: Found | Piece
        try:
            if sum(map(len, words)) > MOST_QUERY_BYTES:
                raise msgspec.DecodeError(f'it is over the limit of {MOST_QUERY_BYTES:,} bytes')
            if words[:1] == [LEDGER]:
                query = msgspec.json.decode(''.join(words[1:]), type=PieceQuery)
            else:
                query = msgspec.json.decode(''.join(words), type=Query)
        except UNREADABLE as error:
            found = Found(error=f'names must be one query as a JSON object: {error}')
        else:
            found = (
                await self.find(query) if isinstance(query, Query) else self._copies.piece(query)
            )
        text = msgspec.json.encode(found).decode()
        response.values = [ParameterValue(type=ParameterType.PARAMETER_STRING, string_value=text)]
        return response
