# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that operators hear of whatever only they can end (I16).

A task that stands is followed through its true blockers. Something on that chain must get on, end
at a set time, or be named by a true alert. Any other alert excuses nothing.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.types import RobotId, TaskId
from muster.scenarios.checks.alerts import Alerts
from muster.scenarios.checks.causes import TIME
from muster.scenarios.checks.finding import JAM, SILENT_STALL, Finding
from muster.scenarios.checks.truth import DOWN, STALLS_S, Fact, Truth
from muster.scenarios.checks.waits import CAUSE_S, StatedWaits
from muster.simulation.referees.exemptions import Exemption

ALERT_S = 50.0
"""[s] of unchanged links after which an alert must name a robot that is down."""
SILENCE_S = 150.0
"""[s] for which a task may stand without an excuse."""


class Silence:
    """Watches one run."""

    def __init__(self, truth: Truth, waits: StatedWaits, alerts: Alerts) -> None:
        self._truth, self._waits, self._alerts = truth, waits, alerts
        self._down_since: dict[RobotId, float] = {}
        self._excused_at: dict[TaskId, float] = {}

    def check(self) -> Iterator[Finding]:
        robots = self._truth.run.robots.values()
        if all(one.is_stalled or not (one.is_up and one.has_radio) for one in robots):
            self._truth.exemptions[Exemption.TEAM_SILENT] += 1
            self._excused_at.clear()
        yield from self._robots()
        yield from self._tasks()
        yield from self._jams()

    def _robots(self) -> Iterator[Finding]:
        truth, now = self._truth, self._truth.now
        on_floor = (name for name in truth.bodies if not truth.holds(name, Fact.OFF_THE_FLOOR))
        self._down_since = {
            x: self._down_since.get(x, now)
            for x in on_floor
            if truth.holds(x, *DOWN, Fact.NO_RADIO) and not truth.holds(x, Fact.DISMISSED)
            if not (truth.holds('', Fact.SHUT_DOWN) and truth.holds(x, Fact.SILENT))
        }
        settled_s = max(map(truth.run.links.linked_s, truth.run.robots))
        for name, since in self._down_since.items():
            if now - since <= ALERT_S or name in self._alerts.named:
                continue
            if settled_s <= ALERT_S:
                truth.exemptions[Exemption.TEAM_UNSETTLED] += 1
            elif truth.held(name, Fact.CROSSING):
                truth.exemptions[Exemption.MAY_BE_CROSSING] += 1
            elif not self._alerts.is_shown(name):
                yield Finding(SILENT_STALL, name, f'{name} is down, and no alert names it')

    def _tasks(self) -> Iterator[Finding]:
        truth, now = self._truth, self._truth.now
        standing = [x.id for x in truth.watched if now - truth.advanced_at[x.id] > CAUSE_S]
        self._excused_at = {one: self._excused_at.get(one, now - CAUSE_S) for one in standing}
        for task_id in standing:
            chain = self._chain(task_id)
            if TIME in chain or truth.holds('', Fact.SHUT_DOWN) or any(map(self._gets_on, chain)):
                truth.exemptions[Exemption.BEHIND_PROGRESS] += 1
            elif chain & self._alerts.named:
                truth.exemptions[Exemption.BEHIND_ALERT] += 1
            else:
                if now - self._excused_at[task_id] > SILENCE_S:
                    text = (
                        f'nothing gets on, and no alert names any of: {", ".join(sorted(chain))}'
                    )
                    yield Finding(SILENT_STALL, task_id, text)
                continue
            self._excused_at[task_id] = now

    def _jams(self) -> Iterator[Finding]:
        """Healthy robots that wait only for each other are jammed, whatever an alert calls it."""
        truth = self._truth
        stalled = {
            name
            for name in truth.bodies
            if truth.tracks[name].stalled_s > SILENCE_S
            and truth.holds(name, Fact.AT_WORK)
            and not truth.is_immobile(name, SILENCE_S)
        }
        for name in sorted(stalled):
            if len(chain := self._chain(name)) > 1 and chain <= stalled:
                yield Finding(JAM, name, f'robots wait for each other: {", ".join(sorted(chain))}')

    def _chain(self, subject: str) -> set[str]:
        """A robot or a task, its blockers, their blockers, and so on."""
        chain = [subject]
        for one in chain:
            chain += self._waits.blockers.get(one, set()).difference(chain)
        return set(chain)

    def _gets_on(self, subject: str) -> bool:
        """A task that gets on is not asked for its blockers, so no chain leads to its robot."""
        truth = self._truth
        track = truth.tracks.get(subject)
        advanced_at = track.advanced_at if track else truth.advanced_at.get(subject)
        return advanced_at is not None and truth.now - advanced_at <= STALLS_S
