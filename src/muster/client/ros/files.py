# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves and fetches files by their hash on a client's node."""

from __future__ import annotations

import contextlib
import tempfile
import time
import uuid
from collections.abc import Collection, Iterator
from pathlib import Path

from rclpy.node import Node

from muster.client.errors import NotFoundError
from muster.client.jobs.link import Job, until
from muster.core.model_versions import ModelFile
from muster.core.transfer.messages import Message, Offer, Outgoing, Query
from muster.core.transfer.pacing import TokenBucket
from muster.extensions.rollout.ros.file_link import FileLink
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.supplier import FIRST_RATE
from muster.models.rollout.weight_exchange import QUERIES_PER_S

ASK_S = 0.3
"""[s] between two questions who has a file."""
TRIES = 3
"""For so many of the shelf's periods of patience, a file is looked for."""


class FileClient:
    """One operation's own shelf and name on the file topics."""

    def __init__(self, node: Node, team: str, folder: Path) -> None:
        budgets = TokenBucket(FIRST_RATE), TokenBucket(FIRST_RATE, burst_s=0.5)
        self.shelf = FileShelf(ModelFolder(folder, 'client'), budgets)
        self.holders: set[str] = set()
        """The robots that have the whole file about which `ask_holders` has asked."""
        self._offered: set[str] = set()
        self._counted = ''
        self._asked_at = 0.0
        self.link = FileLink(node, team, f'operator_{uuid.uuid4().hex[:8]}', self._heard)

    def ask_holders(self, file: ModelFile) -> None:
        """Ask who has the whole file, unless that has just been asked."""
        if time.monotonic() >= self._asked_at + ASK_S:
            self._counted, self._asked_at = file.sha256, time.monotonic()
            self.link.send([('', Query(file.sha256, file.size - 1))])

    def offered(self, files: Collection[ModelFile]) -> Job[set[ModelFile]]:
        """Find out which of many files some robot has, without waiting for each in turn."""
        for _ in range(TRIES):
            for file in files:
                if file.size and file.sha256 not in self._offered:
                    self.link.send([('', Query(file.sha256, file.size - 1))])
                    yield from until(lambda: False, 1 / QUERIES_PER_S)
            yield from until(lambda: all(one.sha256 in self._offered for one in files), 1.0)
        return {one for one in files if not one.size or one.sha256 in self._offered}

    def fetch(self, file: ModelFile) -> Job[bytes]:
        """Get a file from any robot; NotFoundError if none in reach has it."""
        failures = set()
        while not self.shelf.path(file).exists():
            self.shelf.want([file], time.monotonic())
            if file in self.shelf.missing:
                failures.add(self.shelf.missing.pop(file))
            if len(failures) >= TRIES:
                raise NotFoundError(
                    f'no robot in reach has {file.name}: those that keep it are away, or it is '
                    'too old'
                )
            self.link.send(self.shelf.tick(time.monotonic()))
            yield
        return self.shelf.path(file).read_bytes()

    def _heard(self, sender: str, message: Message) -> list[Outgoing]:
        if isinstance(message, Offer):
            self._offered.add(message.sha256)
        if isinstance(message, Offer) and message.sha256 == self._counted:
            self.holders.add(sender)
        return self.shelf.heard(sender, message, time.monotonic())


@contextlib.contextmanager
def file_client(node: Node, team: str) -> Iterator[FileClient]:
    """Open a `FileClient`, and remove its topics and files afterwards."""
    with tempfile.TemporaryDirectory() as folder:
        client = FileClient(node, team, Path(folder))
        try:
            yield client
        finally:
            client.link.destroy()
