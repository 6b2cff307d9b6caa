# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The alert about webhooks whose receivers take nothing, from their records in the ledger."""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.core.types import NOTICES, Delivery

STALLED_S = 15.0
"""[s] of failures without progress. Less, and every restart of a receiver raises the alert."""
PERIOD_S = 1.0


class WebhookAlert:
    """One robot's. It raises the alert while that robot leads the team."""

    def __init__(self) -> None:
        self.due = -math.inf
        """Steady time from which `look` is worth calling."""
        self._since: dict[tuple[str, str], float] = {}
        self._text = ''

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
        text = '; '.join(f'webhook {name} is stalled: {stalled[name]}' for name in sorted(stalled))
        if text == self._text:
            return ()
        self._text = text
        if not text:
            return (
                Warn('webhook_stalled', False, 'no webhook is stalled, or another robot leads'),
            )
        remedies = tuple(
            Remedy(f'Skip what {name} does not take', 'skip_delivery', {'name': name})
            for name in sorted(stalled)
        )
        advice = 'Repair the receiver, or run `muster webhook skip` with its name'
        return (Warn('webhook_stalled', True, f'{text}. {advice}', remedies=remedies),)
