# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operators hear of every change of the ledger once, whoever leads while it happens."""

from __future__ import annotations

import itertools
from collections import Counter

import pytest

from muster.core.coordinator.base.effects import Report
from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.types import GroupId
from muster.invariants.retelling import Retelling
from muster.selftest.teams.run import TeamRun

KILLS = 20
SECONDS = 40.0
EVERY_S = 4.0
DOWN_S = 2.0
APART_S = 0.002
"""After a change has been committed: before others know of it, while they learn, and after."""


@pytest.mark.slow
def test_twenty_killed_leaders_lose_and_double_no_event() -> None:
    killed = again = 0
    for seed in itertools.count():
        kills, repeated = told_once(seed)
        killed += kills
        again += repeated
        if killed >= KILLS:
            break
    assert again > 0, 'no leader died in the middle of a change'


def told_once(seed: int) -> tuple[int, int]:
    """Kill whoever leads soon after changes of the ledger; how often, and how often a change was
    told again."""
    run = TeamRun(seed, 5, SECONDS, faults=(), has_zones=False)
    ledger, retelling = Ledger(), Retelling()
    happened: Counter[tuple[str, str, int, str, str]] = Counter()
    heard: Counter[tuple[str, str, int, str, str]] = Counter()
    repeated: list[Report] = []
    killed: list[str] = []
    due = [0.0]

    def note_committed(group: GroupId, command: Command | None, _: Ledger) -> None:
        changes = ledger.apply(command).changes if command is not None else ()
        for one in changes:
            happened[one.kind, one.task_id, one.attempt, one.robot, one.detail] += 1
        now = run.agenda.now
        if changes and now > due[-1] + EVERY_S:
            due.append(now + len(due) % 5 * APART_S)
            run.agenda.at(due[-1], kill_leader)

    def note_told(robot: str, report: Report) -> None:
        if 'entry' not in report.data:
            return
        if retelling.is_first(report):
            words = (report.task_id, report.attempt, report.subject, report.detail)
            heard[(report.kind, *words)] += 1
        else:
            repeated.append(report)

    def kill_leader() -> None:
        for name, robot in run.robots.items():
            if robot.host is not None and robot.host.coordinator.replica.is_leader:
                killed.append(name)
                robot.crash()
                run.agenda.at(run.agenda.now + DOWN_S, robot.boot)
                return

    run.referee.on_committed = note_committed
    run.shared.on_report = note_told
    assert run.run().violation == ''
    assert heard == happened, f'seed {seed}'
    return len(killed), len(repeated)
