# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Remembers since when robots have lain, and which troubles have come back.

The leader keeps this for one term and shows it to clients, so that all of them make the same
incidents. A new leader counts anew.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from muster.core.alerts import NEEDS_HELP, OF_THE_LEADER, Episode, OpenAlert, alert_id
from muster.core.ledger.state import LedgerState
from muster.core.types import ASKED, FALLEN, OUT_OF_RETRIES, STUCK, Instant, RobotId

RETURN_S = 300.0
"""[s] after its end within which the same trouble counts as having come back."""


@dataclass(frozen=True)
class _Trouble:
    key: str
    what: object = None
    """If this differs, it is another trouble of the same subject."""
    occasion: object = None
    """If there is one, the trouble has come back when this changes, and only then."""


@dataclass(frozen=True)
class _Known:
    trouble: _Trouble
    episode: Episode
    seen_at: float


class Episodes:
    """One robot's. It counts while that robot leads the team."""

    def __init__(self) -> None:
        self.shown: dict[str, Episode] = {}
        """The open falls, and the other open troubles that have come back."""
        self._known: dict[str, _Known] = {}
        self._open: set[str] = set()

    def look(
        self,
        ledger: LedgerState,
        alerts: Iterable[OpenAlert],
        fallen: Iterable[RobotId],
        now: Instant,
    ) -> None:
        """Take the present troubles, at a team time."""
        falls = [_Trouble(alert_id(FALLEN, robot)) for robot in fallen]
        found = {one.key: one for one in (*falls, *_troubles(ledger, alerts))}
        self._known = {k: x for k, x in self._known.items() if now.work - x.seen_at < RETURN_S}
        for key, trouble in found.items():
            self._known[key] = _Known(trouble, self._episode(trouble, now.node), now.work)
        self._open = set(found)
        episodes = ((key, self._known[key].episode) for key in found)
        self.shown = {key: x for key, x in episodes if x.returns or found[key] in falls}

    def _episode(self, trouble: _Trouble, at: float) -> Episode:
        old = self._known.get(trouble.key)
        if old is None or old.trouble.what != trouble.what:
            return Episode(at)
        if trouble.occasion is None:
            is_back = trouble.key not in self._open
        else:
            is_back = trouble.occasion != old.trouble.occasion
        return Episode(at, old.episode.returns + 1) if is_back else old.episode


def _troubles(ledger: LedgerState, alerts: Iterable[OpenAlert]) -> Iterator[_Trouble]:
    for one in (x for x in ledger.duty.inbox if x.cause in (ASKED, STUCK, OUT_OF_RETRIES)):
        yield _Trouble(alert_id(NEEDS_HELP, one.robot), (one.task_id, one.step, one.cause), one.id)
    for alert in (one for one in alerts if one.code in OF_THE_LEADER):
        remedies = alert.cause.remedies
        taken = (x.arguments['task_id'] for x in remedies if x.operation == 'take_back')
        task = ledger.tasks.get(str(next(taken, '')))
        # A robot that creeps on between two waits has not had its task taken back.
        yield _Trouble(alert.id, remedies, task.attempt if task else None)
