# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team's leader commits the edition that the files of all members name."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeAlias

from muster.core.alerts import MOST_NAMED, TEAM, Cause
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.commands import SetEdition
from muster.core.ledger.features import Feature

Editions: TypeAlias = Mapping[str, tuple[int, ...]]
"""The editions in the files of each robot, or of each squad; an empty tuple while unknown."""


def named_editions(editions: Editions) -> tuple[int, ...]:
    """Return all editions that members name, in order; nothing while one is unknown."""
    if not all(editions.values()):
        return ()
    return tuple(sorted({number for some in editions.values() for number in some}))


def follow_files(replica: Replica, editions: Editions, at: float) -> None:
    """Propose the edition on which the members agree, if the ledger has another one."""
    ledger, named = replica.ledger, named_editions(editions)
    is_agreed = len(named) == 1 and ledger.all_have(Feature.EDITIONS)
    if is_agreed and named[0] != ledger.duty.edition:
        replica.propose('edition', SetEdition(named[0], at))


def disagreement(editions: Editions, committed: int) -> Warn:
    """Return the alert `editions_differ`, which is active while the files name several."""
    named, causes = named_editions(editions), []
    if len(named) > 1:
        groups = '; '.join(f'edition {one} on {_members_with(editions, one)}' for one in named)
        text = (
            f'the team files differ ({groups}), so the team keeps edition {committed}. Restart '
            'all members with the same `edition`, and dismiss those that will not return'
        )
        causes.append(Cause(TEAM, text))
    # A new leader that has not heard all members cannot tell that an inherited alert has ended.
    undecided = () if named else (TEAM,)
    return Warn.about('editions_differ', causes, 'the editions agree', undecided=undecided)


def _members_with(editions: Editions, number: int) -> str:
    names = sorted(name for name, some in editions.items() if number in some)
    more = f' and {len(names) - MOST_NAMED} more' if len(names) > MOST_NAMED else ''
    return ', '.join(names[:MOST_NAMED]) + more
