# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everybody who looks at the page: each gets the whole document once, and then what changes."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable

import msgspec

from muster.dashboard.web.merge_patch import Document, patch_between

BACKLOG = 25
"""Patches that a slow browser may be behind. One that is further behind gets the whole document
again, so that nothing piles up for it here."""


class Audience:
    """Hands a document that keeps changing to any number of browsers.

    It belongs to one event loop.
    """

    def __init__(self) -> None:
        self._document: Document = {}
        self._patches: deque[bytes] = deque(maxlen=BACKLOG)
        self._count = 0
        """Of patches so far."""
        self._news = asyncio.Event()
        self.size = 0
        """Browsers that are connected."""

    def show(self, document: Document) -> None:
        """Have everybody see this document from now on."""
        patch = patch_between(self._document, document)
        self._document = document
        if not patch:
            return
        self._patches.append(msgspec.json.encode({'patch': patch}))
        self._count += 1
        self._news.set()
        self._news = asyncio.Event()

    async def attend(self, send: Callable[[str], Awaitable[None]]) -> None:
        """Keep one browser informed, until it is cancelled or sending fails."""
        self.size += 1
        try:
            await self._inform(send)
        finally:
            self.size -= 1

    async def _inform(self, send: Callable[[str], Awaitable[None]]) -> None:
        seen = -1
        while True:
            behind = self._count - seen
            if seen < 0 or behind > len(self._patches):
                seen = self._count
                await send(msgspec.json.encode({'whole': self._document}).decode())
            elif behind:
                patch = self._patches[-behind]
                seen += 1
                await send(patch.decode())
            else:
                await self._news.wait()
