# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Random runs on two levels with one-way lanes, and the referee that watches their routes."""

from __future__ import annotations

import pytest

from muster.core.site.rules import SiteRules
from muster.core.types import SetLane, Stop, Submit, TaskSpec
from muster.execution.authority import Authority
from muster.selftest.teams.run import TeamRun
from muster.selftest.teams.sites import RULES, grid


def walk(*places: str, closed: tuple[str, str] | None = None) -> TeamRun:
    run = TeamRun(2, 1, 6.0, (), has_operators=False, has_zones=False, has_levels=True)
    spec = TaskSpec(kind='go_to', stops=tuple(Stop(place=one) for one in places))
    if closed is not None:
        run.agenda.at(1.0, lambda: run.operators.ask(SetLane('close', *closed, True)))
    run.agenda.at(3.0, lambda: run.operators.ask(Submit('go', spec)))
    return run


def test_some_runs_have_levels() -> None:
    runs = (TeamRun(seed, 1) for seed in range(40))
    assert 2 < sum(bool(run.robots['robot_1'].config.roadmap.levels) for run in runs) < 15


def test_a_team_works_on_two_levels() -> None:
    result = TeamRun(1, 3, 20.0, has_zones=False, has_levels=True).run()
    assert result.violation == ''
    assert result.passages > 2


def test_a_body_that_ignores_a_closed_lane_is_caught(monkeypatch: pytest.MonkeyPatch) -> None:
    ends = ('place_11', 'place_12')
    result = walk(*ends, closed=ends).run()
    assert (result.violation, result.tasks) == ('', {'DONE': 1})
    monkeypatch.setattr(Authority, 'reroute', lambda self, effect: None)
    assert 'walks the closed lane' in walk(*ends, closed=ends).run().violation


def test_a_body_that_ignores_a_direction_is_caught(monkeypatch: pytest.MonkeyPatch) -> None:
    result = walk('place_01', 'place_00').run()
    assert (result.violation, result.tasks) == ('', {'DONE': 1})
    run = walk('place_01', 'place_00')
    both_ways = SiteRules(lifts=RULES.lifts, first_level=RULES.first_level)
    monkeypatch.setattr('muster.selftest.teams.sites.RULES', both_ways)
    run.robots['robot_1'].body._roadmap = grid(has_levels=True)
    assert 'against the one-way lane' in run.run().violation
