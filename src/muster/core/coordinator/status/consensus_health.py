# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides what is worth a warning about consensus, for /diagnostics and `muster status` alike.

The status `<robot>: consensus` has these levels and messages.

- `WARN`: "no leader is known". An election; if it persists, no majority.
- `WARN`: "hands over". The leader is unfit or its disk has stalled.
- `WARN`: "the disk has not answered". A write has taken over 0.1 s.
- `WARN`: "the disk is slow". 1 % of the last minute's syncs took over 0.1 s.
- `ERROR`: The cause and remedy. The robot is out until restarted.
- `STALE`: "starting". The boot record is not yet durable.

`<robot>: talk` warns when congestion makes the robot send less often. `<robot>: link` warns of
poor reception before messages are lost.
"""

from __future__ import annotations

import enum
from collections.abc import Iterator
from typing import NamedTuple

from muster.core.coordinator.base.views import GroupView, Role

SLOW_DISK_S = 0.1
"""[s] A disk is slow when 1 % of its recent syncs take longer, or one is not over by then. An
election waits for two in a row, the candidate's and a voter's: with more than this it takes longer
than the shortest election time-out of the profile `lan`."""


class Level(enum.IntEnum):
    """The numbers are those of diagnostic_msgs/DiagnosticStatus."""

    OK = 0
    WARN = 1
    ERROR = 2
    STALE = 3


class Judgement(NamedTuple):
    """How bad it is, and what it is, in words."""

    level: Level
    message: str


def judge(group: GroupView) -> Judgement:
    """What an operator should think of a robot's share in a group."""
    if group.left_because:
        return Judgement(Level.ERROR, group.left_because)
    if group.is_starting:
        return Judgement(Level.STALE, 'starting: its first record is not on the disk yet')
    worries = '; '.join(_worries(group))
    if worries:
        return Judgement(Level.WARN, worries)
    if group.role is Role.LEADER:
        return Judgement(Level.OK, f'leads term {group.term}')
    return Judgement(Level.OK, f'follows {group.leader} in term {group.term}')


def _worries(group: GroupView) -> Iterator[str]:
    if not group.leader:
        yield (
            f'no leader is known in term {group.term}: '
            'a majority of the group must be able to talk to each other'
        )
    if group.is_handing_over:
        yield 'hands over: another robot is to lead'
    if group.is_forgetful:
        yield (
            'its log was repaired: it neither votes nor leads until the team has elected a leader '
            'whom it follows'
        )
    if group.write_pending_s > SLOW_DISK_S:
        yield f'the disk has not answered for {group.write_pending_s:.1f} s'
    if group.disk.recent_sync_p99_s > SLOW_DISK_S:
        yield (
            'the disk is slow: 1 % of the syncs of the last minute took '
            f'{_ms(group.disk.recent_sync_p99_s)} or more, which should be {_ms(SLOW_DISK_S)} '
            'at most'
        )


def _ms(seconds: float) -> str:
    return f'{1000 * seconds:.0f} ms'
