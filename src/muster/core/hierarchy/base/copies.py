# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sections of the ledger that a group copies from the group above.

A report says which version the group has, the answer carries the section if that is outdated, and
a command writes it into the group's ledger. New state needs no row here: it goes into `Duty`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from operator import attrgetter, lt, ne
from typing import Any, NamedTuple

from muster.core.ledger import commands
from muster.core.ledger.features import Feature
from muster.core.ledger.state import LedgerState
from muster.core.membership.units import (
    LearningGrant,
    UnitGrant,
    UnitReport,
    fingerprint,
    fingerprint_of_blockers,
)


class Copy(NamedTuple):
    """How one section travels."""

    report_field: str
    version: Callable[[LedgerState], int]
    is_outdated: Callable[[int, int], bool]
    grant_field: str
    content: Callable[[LedgerState], object]
    command: Callable[[Any, float], commands.Command]
    """Of the grant and the team time."""
    subject: Callable[[Any], object]
    """Of the content. It tells the proposals of two versions apart."""
    feature: int = 0


_NUMBER = attrgetter('number')
COPIES = {
    'lanes': Copy(
        report_field='lanes',
        version=lambda ledger: fingerprint(ledger.closed_lanes),
        is_outdated=ne,
        grant_field='lanes',
        content=lambda ledger: tuple(sorted(ledger.closed_lanes)),
        command=lambda grant, at: commands.FollowLanes(grant.lanes, at),
        subject=fingerprint,
    ),
    'blockers': Copy(
        report_field='blockers_known',
        version=lambda ledger: fingerprint_of_blockers(ledger.blockers, ledger.crowding),
        is_outdated=ne,
        grant_field='blockers',
        content=attrgetter('blockers'),
        command=lambda grant, at: commands.SetBlockers(
            grant.blockers, at, is_from_above=True, crowding=grant.crowding
        ),
        subject=lambda blockers: '',
    ),
    'duty': Copy(
        report_field='duty',
        version=attrgetter('duty.number'),
        is_outdated=lt,
        grant_field='duty',
        content=attrgetter('duty'),
        command=lambda grant, at: commands.FollowDuty(grant.duty, at),
        subject=_NUMBER,
    ),
    'rollouts': Copy(
        report_field='rollouts',
        version=attrgetter('rollouts.number'),
        is_outdated=lt,
        grant_field='rollouts',
        content=attrgetter('rollouts'),
        command=lambda grant, at: commands.FollowRollouts(grant.rollouts, at),
        subject=_NUMBER,
    ),
    'learning': Copy(
        report_field='learned',
        version=attrgetter('learned.number'),
        is_outdated=lt,
        grant_field='learned',
        content=attrgetter('learned'),
        command=lambda grant, at: commands.SetModel(grant.learned, at, is_from_above=True),
        subject=_NUMBER,
        feature=Feature.LEARNING,
    ),
    'squads': Copy(
        report_field='pins',
        version=lambda ledger: fingerprint(ledger.homes.pinned.items()),
        is_outdated=ne,
        grant_field='pins',
        content=attrgetter('homes.pinned'),
        command=lambda grant, at: commands.FollowPins(grant.pins, at),
        subject=lambda pins: fingerprint(pins.items()),
    ),
}


def versions(ledger: LedgerState) -> dict[str, Any]:
    """Return the fields of a report that say what a group has."""
    return {one.report_field: one.version(ledger) for one in COPIES.values()}


def outdated(ledger: LedgerState, report: UnitReport) -> dict[str, Any]:
    """Return the fields of a grant for the sections that a group lacks."""
    return {
        one.grant_field: one.content(ledger)
        for one in COPIES.values()
        if (known := getattr(report, one.report_field, None)) is not None
        and one.is_outdated(known, one.version(ledger))
    }


def grant_type(sections: dict[str, Any]) -> type[UnitGrant]:
    """Return the message that can carry these sections."""
    return LearningGrant if 'learned' in sections else UnitGrant


def proposals(
    ledger: LedgerState, grant: UnitGrant, at: float
) -> Iterator[tuple[str, commands.Command]]:
    """Yield the commands that copy a grant's sections, each with its subject."""
    for one in COPIES.values():
        content = getattr(grant, one.grant_field, None)
        if content is not None and ledger.all_have(one.feature):
            yield f'{one.grant_field} {one.subject(content)}'.strip(), one.command(grant, at)
