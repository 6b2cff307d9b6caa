# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the checks of I15 and I16 on one shift, and switches I4 and I10 on while it is calm.

I15: a task that a healthy robot could do is done, whatever blocks other tasks.
I16: whatever makes no progress has a true cause, and an alert if only a person can end it.
"""

from __future__ import annotations

from collections import Counter

from muster.scenarios.shifts.checks.alerts import Alerts
from muster.scenarios.shifts.checks.causes import Causes
from muster.scenarios.shifts.checks.neglect import Neglect
from muster.scenarios.shifts.checks.routes import RETRIES_S
from muster.scenarios.shifts.checks.silence import Silence
from muster.scenarios.shifts.checks.truth import PERIOD_S as PERIOD_S
from muster.scenarios.shifts.checks.truth import Truth
from muster.scenarios.shifts.checks.waits import StatedWaits
from muster.scenarios.shifts.crew import Crew
from muster.scenarios.virtual.link import VirtualLink
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.referee import InvariantViolationError


class ShiftReferee:
    """Watches one run; call `check` every `PERIOD_S`."""

    def __init__(self, link: VirtualLink, crew: Crew) -> None:
        self.only_counts = False
        """Violations are counted in `found`, but do not end the run."""
        self.found: Counter[str] = Counter()
        self.notes: list[str] = []
        self.truth = truth = Truth(link.run, crew)
        unchecked = link.run.checks.unchecked
        unchecked['I4 and I10'] = 'while the shift is disturbed'
        del unchecked['I15'], unchecked['I16']
        causes = Causes(truth)
        self.waits = StatedWaits(truth, causes)
        neglect = Neglect(truth, causes, lambda name: name in self.waits.stated)
        alerts = Alerts(link.observer, truth, causes, self.waits, neglect)
        self._checks = self.waits, neglect, alerts, Silence(truth, self.waits, alerts)
        """Each uses the results of those before it."""
        self._active: set[tuple[str, str]] = set()

    def check(self) -> None:
        """Raise `InvariantViolationError` for the first violation."""
        truth = self.truth
        truth.update()
        is_calm = truth.now - truth.disturbed_at > RETRIES_S
        truth.exemptions[Exemption.DISTURBED] += not is_calm
        truth.run.limit_waits(is_calm and not self.only_counts)
        found = {one[:2]: one for check in self._checks for one in check.check()}
        before, self._active = self._active, set(found)
        for finding in (one for key, one in found.items() if key not in before):
            self.found[finding.kind] += 1
            self.notes.append(f'{truth.now:.0f} s: {finding.text}')
            if not self.only_counts:
                raise InvariantViolationError(finding.invariant, truth.now, finding.text)
