# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises what is told again: a leader that takes over in the middle of a change of the ledger
cannot know whether the former one has told of it, and tells it to be sure."""

from __future__ import annotations

from collections import OrderedDict
from typing import Any, Protocol

REMEMBERED = 4096
"""Changes. Those that are told again are among the newest."""


class Told(Protocol):
    """An event, in whichever form."""

    @property
    def kind(self) -> str: ...
    @property
    def subject(self) -> str: ...
    @property
    def task_id(self) -> str: ...
    @property
    def data(self) -> dict[str, Any]: ...


class Retelling:
    """Remembers the newest changes by their place in the log."""

    def __init__(self) -> None:
        self._known: OrderedDict[tuple[str, ...], None] = OrderedDict()

    def is_first(self, event: Told) -> bool:
        """Whether an event is new; one that is no change of a ledger always is.

        Each squad has a log of its own, hence the words beside the place.
        """
        entry = event.data.get('entry')
        if entry is None:
            return True
        key = (str(entry), event.kind, event.subject, event.task_id)
        if key in self._known:
            return False
        self._known[key] = None
        if len(self._known) > REMEMBERED:
            self._known.popitem(last=False)
        return True
