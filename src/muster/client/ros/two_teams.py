# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices that robots of one team work under two leaders.

That can follow `muster recover`, if robots that were given up return and elect a leader of their
own. Each part has a majority by its own log, so a client may be the only one that hears both.
"""

from __future__ import annotations

from collections import defaultdict

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.views import RobotView
from muster.core.types import GroupId, RobotId

REPORT_S = 2.0
"""[s] by which a report may be older than the lease that it tells of, on a congested network."""
CHANGE_S = 3.0
"""[s] that a change of leader may take after the former leader's leases have run out."""

Sides = dict[RobotId, list[RobotId]]
"""Robots that hold a lease, by the leader that they follow."""


class TwoTeams:
    """Compares the reports of all robots that a client hears."""

    def __init__(self) -> None:
        self.team_names: dict[RobotId, str] = {}
        """Of the team that each robot last spoke for."""
        self._reports: dict[RobotId, tuple[RobotView, float]] = {}
        self._since: dict[GroupId, float] = {}
        """[s] steady time since which each group has had several leaders."""
        self._text = ''

    @property
    def is_undecided(self) -> bool:
        """Two leaders are followed, but a change of leader may still explain it."""
        return bool(self._since) and not self._text

    def hear(self, view: RobotView, steady: float) -> None:
        """Take in a robot's report."""
        self._reports[view.robot] = view, steady

    def check(self, steady: float) -> Warn | None:
        """The alert, if it has begun, changed or ended."""
        leased = [
            view
            for view, heard_at in self._reports.values()
            if view.lease_remaining_s > 0 and steady < heard_at + view.lease_remaining_s + REPORT_S
        ]
        split = {group: sides for group, sides in _sides(leased).items() if self._is_split(sides)}
        self._since = {group: self._since.get(group, steady) for group in split}
        lease_s = max((view.lease_remaining_s for view in leased), default=0.0)
        patience_s = 0.0 if self._text else lease_s + REPORT_S + CHANGE_S
        lasting = [one for one in sorted(split) if steady - self._since[one] >= patience_s]
        text = _describe(split[lasting[0]]) if lasting else ''
        if text == self._text:
            return None
        self._text = text
        return Warn('two_teams', bool(text), text or 'one leader is followed', is_critical=True)

    def _is_split(self, sides: Sides) -> bool:
        names = [self.team_names[leader] for leader in sides if leader in self.team_names]
        is_each_its_own_team = len(set(names)) == len(sides)
        return len(sides) > 1 and not is_each_its_own_team


def _sides(views: list[RobotView]) -> dict[GroupId, Sides]:
    """For each squad, and each group of squads."""
    groups: dict[GroupId, Sides] = defaultdict(lambda: defaultdict(list))
    for view in views:
        leaders = {one.group: one.leader for one in view.groups} | {view.squad: view.leader}
        for group, leader in leaders.items():
            if leader:
                groups[group][leader].append(view.robot)
    return groups


def _describe(sides: Sides) -> str:
    parts = '; '.join(
        f'{leader} leads {", ".join(sorted(robots))}' for leader, robots in sorted(sides.items())
    )
    return (
        f'the robots work as separate teams, and may do a task twice: {parts}. Stop the robots '
        'that were given up by `muster recover`, and start them with `--join`'
    )
