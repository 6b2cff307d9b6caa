# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How much robots say to each other, from what they counted at two moments, as rich tables."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass

from rich import box
from rich.table import Table
from rich.text import Text

from muster.core.coordinator.base.views import RobotView
from muster.core.types import RobotId


@dataclass(frozen=True)
class Sample:
    """What a robot had counted when it was heard."""

    heard_at: float
    """[s] steady."""
    robot: RobotView


@dataclass(frozen=True)
class Rates:
    """Per second."""

    envelopes: float
    size_bytes: float
    kinds: Mapping[str, tuple[float, float]]
    """Messages, and bytes of them, by kind."""


def rates_between(before: Sample, after: Sample) -> Rates | None:
    """What a robot sent a second; None when it was started anew between, or heard only once."""
    seconds = after.heard_at - before.heard_at
    if seconds <= 0 or before.robot.incarnation != after.robot.incarnation:
        return None
    known = {one.kind: one for one in before.robot.talk}
    kinds = {}
    for one in after.robot.talk:
        old = known.get(one.kind)
        sent = one.sent - (old.sent if old else 0)
        size = one.sent_bytes - (old.sent_bytes if old else 0)
        if sent:
            kinds[one.kind] = (sent / seconds, size / seconds)
    return Rates(
        (after.robot.envelopes_sent - before.robot.envelopes_sent) / seconds,
        (after.robot.bytes_sent - before.robot.bytes_sent) / seconds,
        kinds,
    )


def talk_tables(rates: Mapping[RobotId, Rates]) -> tuple[Table, Table]:
    """What each robot sends, and what all of them do by kind of message."""
    robots = _table('robot', 'envelopes/s', 'kB/s')
    for name, one in rates.items():
        robots.add_row(
            Text(name, style='bold'), f'{one.envelopes:.1f}', f'{one.size_bytes / 1000:.2f}'
        )
    messages: defaultdict[str, float] = defaultdict(float)
    sizes: defaultdict[str, float] = defaultdict(float)
    for one in rates.values():
        for kind, (sent, size) in one.kinds.items():
            messages[kind] += sent
            sizes[kind] += size
    kinds = _table('all robots', 'messages/s', 'kB/s')
    for kind, sent in sorted(messages.items(), key=lambda one: -one[1]):
        kinds.add_row(kind, f'{sent:.1f}', f'{sizes[kind] / 1000:.2f}')
    return robots, kinds


def _table(first: str, *others: str) -> Table:
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    table.add_column(first, no_wrap=True)
    for heading in others:
        table.add_column(heading, justify='right', no_wrap=True)
    return table
