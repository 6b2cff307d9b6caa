# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The alert about webhooks whose receivers take nothing, from their records in the ledger."""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.alerts import Subject, cause_of
from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.core.types import NOTICES, Delivery

STALLED_S = 15.0
"""[s] of failures without progress. Less, and every restart of a receiver raises the alert."""
PERIOD_S = 1.0
OVER = 'no webhook is stalled, or another robot leads'
ADVICE = 'repair the receiver, or run `muster webhook skip` with its name'


class WebhookAlert:
    """One robot's. It raises the alert while that robot leads the team."""

    def __init__(self) -> None:
        self.due = -math.inf
        """Steady time from which `look` is worth calling."""
        self._since: dict[tuple[str, str], float] = {}
        self.state = Warn('webhook_stalled', False, OVER)

    def look(self, deliveries: Iterable[Delivery], now: float) -> tuple[Warn, ...]:
        """The change of the alert, if any. A robot that does not lead passes no records."""
        self.due = now + PERIOD_S
        # Notices pass one that fails, so their cursor shows no progress of that one.
        failing = {
            (one.name, '' if one.name.endswith(NOTICES) else one.cursor): one.error
            for one in deliveries
            if one.is_failing
        }
        self._since = {key: self._since.get(key, now) for key in failing}
        stalled = {
            key[0].removesuffix(NOTICES): failing[key]
            for key in sorted(failing, reverse=True)
            if now - self._since[key] >= STALLED_S
        }
        causes = (
            cause_of(
                Subject('webhook', name),
                f'webhook {name} is stalled: {error}',
                ADVICE,
                Remedy(f'Skip what {name} does not take', 'skip_delivery', {'name': name}),
            )
            for name, error in sorted(stalled.items())
        )
        undecided = (Subject('webhook', name.removesuffix(NOTICES)) for name, _ in failing)
        before = self.state
        self.state = Warn.about('webhook_stalled', causes, OVER, undecided=undecided)
        return (self.state,) if self.state.text != before.text else ()
