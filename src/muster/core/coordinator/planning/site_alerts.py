# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Alerts operators to a robot that lacks the team's site, and to what no longer fits that site."""

from __future__ import annotations

import math

from muster.core.alerts import Subject, cause_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.sites import SiteLibrary, is_behind
from muster.core.ledger.ledger import Ledger
from muster.core.remedies import Remedy

PATIENCE_S = 10.0
"""[s] for which a robot may lack the ledger's version before it counts as unfit."""


class SiteAlerts:
    """Raises and clears `site_outdated`, `site_file_unused` and `closure_unknown`."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, library: SiteLibrary, outbox: Outbox
    ) -> None:
        self.unfit_reason = ''
        self._config = config
        self._ledger = ledger
        self._library = library
        self._outbox = outbox
        self._behind_since = math.inf
        self.raised: dict[str, str] = {}
        """The texts of the active alerts, by code."""

    def tick(self, now: float) -> None:
        """Look at the ledger. Call it only while that follows a leader."""
        is_late = is_behind(self._config, self._ledger)
        self._behind_since = min(self._behind_since, now) if is_late else math.inf
        self.unfit_reason = self._lack() if now - self._behind_since > PATIENCE_S else ''
        self._set(Warn('site_outdated', True, self.unfit_reason), "it has the team's site")
        self._set(Warn('site_file_unused', True, self._unused_file()), 'its world file is known')
        if not is_late:
            self._set(self._unknown_closures(), 'all lanes are known')

    def _lack(self) -> str:
        site = self._library.next_for(self._config, self._ledger.duty.sites)
        if site is not None:
            return f"it cannot use the team's version of the site: {site.flaw}"
        return (
            "the team's version of the site has not reached it; if no robot in reach has the "
            'file, run `muster site apply` with it again'
        )

    def _unused_file(self) -> str:
        own, history = self._config.world_file, self._ledger.duty.sites
        if own is None or history is None:
            return ''
        if any(one.file.sha256 == own.sha256 for one in history.versions):
            return ''
        return (
            f'its world file {own.name} is not used, because the team has a site of its own; run '
            '`muster site apply` with that file, or replace it by that of `muster site get`'
        )

    def _unknown_closures(self) -> Warn:
        unknown = sorted(self._ledger.closed_lanes - self._config.roadmap.lanes)
        causes = (
            cause_of(
                Subject('lane', f'{a} to {b}'),
                'a closed lane is not in its world file, so the closure has no effect: '
                f'{a} to {b}',
                'if a place was renamed, close the lane by its new name; then `muster lane open` '
                'the old',
                Remedy(f'Drop the closure of {a} to {b}', 'open_lane', {'a': a, 'b': b}),
            )
            for a, b in unknown
        )
        return Warn.about('closure_unknown', causes)

    def _set(self, alert: Warn, when_cleared: str) -> None:
        """Raise an alert, or clear it if it has no text, where that is news."""
        before = self.raised.pop(alert.code, '')
        if alert.text:
            self.raised[alert.code] = alert.text
        if alert.text != before:
            self._outbox.warn(alert if alert.text else Warn(alert.code, False, when_cleared))
