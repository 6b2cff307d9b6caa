# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the checks of I15 and I16 on any rehearsal, and switches I4 and I10 on while it is calm.

I15: a task that a healthy robot could do is done, whatever blocks other tasks.
I16: whatever makes no progress has a true cause, and an alert if only a person can end it.
"""

from __future__ import annotations

from collections import Counter

from muster.core.coordinator.base.effects import StartTask
from muster.core.types import Request
from muster.execution.skills import SkillStep
from muster.scenarios.checks.alerts import Alerts
from muster.scenarios.checks.causes import Causes
from muster.scenarios.checks.neglect import Neglect
from muster.scenarios.checks.routes import RETRIES_S
from muster.scenarios.checks.silence import Silence
from muster.scenarios.checks.truth import Truth
from muster.scenarios.checks.waits import StatedWaits
from muster.scenarios.virtual.observer import VirtualObserver
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker
from muster.simulation.referees.exemptions import Exemption


class ProgressChecker(Checker):
    """Watches one run; call `check` every `PERIOD_S`."""

    def __init__(self, truth: Truth, observer: VirtualObserver, has_own_times: bool) -> None:
        self.only_counts = has_own_times
        """Violations are counted in `found`, but are not reported."""
        self.found: Counter[str] = Counter()
        self.notes: list[str] = []
        self.truth, checks = truth, truth.run.checks
        checks.attach(self, 'I15', 'I16')
        checks.stock.alerted = observer.subjects
        if has_own_times:
            truth.omit('I15 and I16', 'because the team file changes the times of recovery')
        causes = Causes(truth)
        self.waits = StatedWaits(truth, causes)
        neglect = Neglect(truth, causes, lambda name: name in self.waits.stated)
        self.alerts = alerts = Alerts(observer, truth, causes, self.waits, neglect)
        self._checks = self.waits, neglect, alerts, Silence(truth, self.waits, alerts)
        """Each uses the results of those before it."""
        self._active: set[tuple[str, str]] = set()

    def requested(self, request: Request) -> None:
        self.truth.orders.note(request)

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        self.truth.note_end(body.robot, work, last)
        if work.spec.kind in self.truth.foreign:
            self.truth.omit('I16', f'for the progress and the waits of the skill {work.spec.kind}')

    def check(self) -> None:
        """Report the violations that are new."""
        truth = self.truth
        truth.update()
        is_calm = truth.now - truth.disturbed_at > RETRIES_S
        is_calm &= not any(one.config.costs for one in truth.run.robots.values())
        is_limited = truth.run.follow_calm(is_calm and not self.only_counts)
        truth.exemptions[Exemption.DISTURBED] += not is_limited
        found = {one[:2]: one for check in self._checks for one in check.check()}
        before, self._active = self._active, set(found)
        for finding in (one for key, one in found.items() if key not in before):
            self.found[finding.kind] += 1
            self.notes.append(f'{truth.now:.0f} s: {finding.text}')
            if not self.only_counts:
                truth.run.checks.report(finding.invariant, finding.subject, finding.text)
