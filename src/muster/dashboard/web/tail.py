# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The newest entries of a stream, in a form that grows and is cut by merge patches."""

from __future__ import annotations

from typing import Any

from muster.dashboard.web.merge_patch import Document


class Tail:
    """Remembers the last `limit` entries under ever growing numbers.

    A list would be sent anew with every entry; of an object, a patch names what came and what
    went.
    """

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._entries: Document = {}
        self._count = 0
        self._shown: Document = {}
        self._is_stale = False

    def add(self, entry: Any) -> str:
        """Returns the entry's number."""
        self._count += 1
        self._entries[str(self._count)] = entry
        self._entries.pop(str(self._count - self._limit), None)
        self._is_stale = True
        return str(self._count)

    def replace(self, number: str, entry: Any) -> None:
        """Change an entry, unless it has been dropped."""
        if number in self._entries:
            self._entries[number] = entry
            self._is_stale = True

    @property
    def last(self) -> Any:
        """The newest entry; None when there is none."""
        return self._entries.get(str(self._count))

    def shown(self) -> Document:
        """The entries by number; the same object until one changes."""
        if self._is_stale:
            self._shown = dict(self._entries)
            self._is_stale = False
        return self._shown
