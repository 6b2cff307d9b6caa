# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs whose roadmaps have parts with room for one robot, and the referee that watches these."""

from __future__ import annotations

from typing import Any

import pytest

from muster.core.coordinator.execution.right_of_way import RightOfWay
from muster.core.hierarchy.child.wishes import Wishes
from muster.core.hierarchy.parent.turns import Turns
from muster.selftest.teams.run import TeamRun


def with_zones(seed, faults):
    return TeamRun(seed, 5, 40.0, faults, has_zones=True)


@pytest.mark.sweep('long runs')
@pytest.mark.slow
def test_robots_pass_zones_one_at_a_time_and_all_promises_hold() -> None:
    passages = 0
    for seed in range(8):
        result = TeamRun(seed, 5, 30.0, has_zones=True).run()
        assert result.violation == '', f'seed {seed}'
        passages += result.passages
    assert passages > 20


@pytest.mark.slow
def test_robots_of_several_squads_never_meet_in_a_zone_either() -> None:
    result = TeamRun(7, 9, 25.0, squads=3, has_zones=True).run()
    assert result.violation == ''
    assert result.passages > 10


def test_a_squad_that_gives_back_what_is_in_use_is_caught(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Wishes, 'through', lambda self: tuple(self._standings))
    violation = TeamRun(0, 9, 25.0, squads=3, has_zones=True).run().violation
    assert violation.startswith(('zones', 'energy')), 'two robots in a zone, or at a dock'


@pytest.mark.slow
def test_a_team_that_does_not_listen_to_its_squads_is_caught(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(Turns, 'reported', lambda *_: None)
    violation = TeamRun(7, 9, 25.0, squads=3, has_zones=True).run().violation
    assert violation.startswith('I4')
    assert 'is not heard' in violation


def test_some_runs_have_zones_and_most_have_none() -> None:
    zoned = sum(bool(TeamRun(seed, 3).robots['robot_1'].config.zones) for seed in range(40))
    assert 5 < zoned < 30


def test_robots_that_tarry_in_zones_are_caught(monkeypatch: pytest.MonkeyPatch, expose) -> None:
    monkeypatch.setattr(RightOfWay, 'should_step_out', lambda self, next_task: False)
    assert expose(with_zones, 40).violation.startswith(('I4', 'I2'))


def test_robots_that_enter_out_of_turn_are_caught(monkeypatch: pytest.MonkeyPatch, expose) -> None:
    clear = RightOfWay._clear
    monkeypatch.setattr(RightOfWay, '_clear', lambda self, zone: clear(self, self._seen.zone))
    assert expose(with_zones, 40).violation.startswith('zones')


def test_robots_that_give_zones_back_too_early_are_caught(
    monkeypatch: pytest.MonkeyPatch, expose
) -> None:
    def wrong(self: RightOfWay, mine: Any) -> bool:
        return self._seen.zone in mine.names and not self._seen.is_inside

    monkeypatch.setattr(RightOfWay, '_wants', wrong)
    assert expose(with_zones, 40).violation.startswith('zones')
