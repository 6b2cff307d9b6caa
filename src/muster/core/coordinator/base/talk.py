# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts what a robot says to its peers and hears from them, by kind of message: who wants to know
where a network's capacity goes finds it here."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from muster.core.coordinator.base.views import TalkView
from muster.core.coordinator.base.wire import Letter


@dataclass
class _Count:
    messages: int = 0
    size_bytes: int = 0


class Talk:
    """Since the start of the process. A message to the whole squad counts once."""

    def __init__(self) -> None:
        self._sent: defaultdict[str, _Count] = defaultdict(_Count)
        self._heard: defaultdict[str, _Count] = defaultdict(_Count)

    def sent(self, letters: Iterable[Letter]) -> int:
        """Returns the size of their payloads."""
        return _add(self._sent, letters)

    def heard(self, letters: Iterable[Letter]) -> None:
        _add(self._heard, letters)

    def views(self) -> tuple[TalkView, ...]:
        """One for each kind that came up, by name."""
        kinds = sorted(self._sent.keys() | self._heard.keys())
        none = _Count()
        return tuple(
            TalkView(
                kind=kind,
                sent=(sent := self._sent.get(kind, none)).messages,
                sent_bytes=sent.size_bytes,
                received=(heard := self._heard.get(kind, none)).messages,
                received_bytes=heard.size_bytes,
            )
            for kind in kinds
        )


def _add(counts: Mapping[str, _Count], letters: Iterable[Letter]) -> int:
    total = 0
    for kind, payload in letters:
        count, size = counts[kind], len(payload)
        count.messages += 1
        count.size_bytes += size
        total += size
    return total
