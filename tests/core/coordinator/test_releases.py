# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ledger features wait for every member, and peers of other releases are refused."""

from __future__ import annotations

from dataclasses import replace

import pytest
from tests.releases.older import OF_0_6, baseline_of_0_6

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.standstill import standstill
from muster.core.coordinator.base.wire import VERSION, version_refusal
from muster.core.coordinator.requests.reception import STARTING_S
from muster.core.ledger import features
from muster.core.ledger.commands import EnableFeatures
from muster.core.ledger.features import BASELINE, SUPPORTED, Feature
from muster.core.ledger.ledger import Ledger
from muster.core.operations.table import operation_of
from muster.core.types import Pause, SetPause
from muster.core.waits import WaitKind

from .team import Team, cut_off, team_at_work, with_task
from .test_missions import ask

REMEDY = 'stop all robots, install this release on each'


def restart_with(team: Team, name: str, features: int) -> None:
    team.kill(name)
    team[name].config = replace(team[name].config, features=features)
    team.boot(name)


NEXT = 1 << 60
"""A feature of a later release."""


def team_of_0_6() -> Team:
    team = Team(3)
    for name in team.robots:
        restart_with(team, name, OF_0_6)
    team.run(2.5)
    assert team[team.leader].machine.ledger.enabled == OF_0_6
    return team


def alerts(team: Team, name: str, code: str) -> list[Warn]:
    return [one for one in team[name].asked_for(Warn) if one.code == code]


def test_the_baseline_is_fixed() -> None:
    assert BASELINE == 0x1_FFFF_FEFF


def test_a_new_team_enables_the_baseline_before_any_other_command(monkeypatch) -> None:
    apply, early = Ledger.apply, set()

    def noted(ledger, command):
        early.update(() if ledger.all_have(BASELINE) else (type(command),))
        return apply(ledger, command)

    monkeypatch.setattr(Ledger, 'apply', noted)
    with_task(team_at_work())
    assert early == {EnableFeatures}


def test_a_later_feature_and_its_requests_wait_for_the_last_member(monkeypatch) -> None:
    monkeypatch.setattr(features, '_ALL', features._ALL | NEXT)
    request = SetPause('pause', Pause.HOLDING)
    monkeypatch.setitem(vars(operation_of(request)), 'feature_for', lambda request: NEXT)
    team = Team(3)
    for name in team.robots:
        restart_with(team, name, BASELINE if name == 'r3' else SUPPORTED | NEXT)
    team.run(STARTING_S + 5.0)
    with_task(team)
    assert not team[team.leader].machine.ledger.all_have(NEXT)
    assert ask(team, request).code == 'needs_upgrade'
    restart_with(team, 'r3', SUPPORTED | NEXT)
    team.run(5.0)
    assert ask(team, SetPause('again', Pause.HOLDING)).accepted
    restart_with(team, old := team.others(team.leader)[0], BASELINE)
    team.run(2.0)
    assert alerts(team, old, 'ledger_unreadable')


def test_an_older_team_that_is_upgraded_whole_does_not_wait_for_an_absent_member() -> None:
    with baseline_of_0_6():
        team = team_of_0_6()
        task_id, _ = with_task(team)
        for name in team.robots:
            team.kill(name)
    for name in ('r1', 'r2'):
        restart_with(team, name, SUPPORTED)
    team.run(5.0)
    ledger = team[team.leader].machine.ledger
    assert ledger.all_have(BASELINE) and task_id in ledger.tasks
    assert not any(alerts(team, name, 'other_release') for name in ('r1', 'r2'))


def test_a_robot_stands_in_a_team_that_an_older_robot_leads(monkeypatch) -> None:
    monkeypatch.setattr('muster.core.coordinator.base.replica.BASELINE', OF_0_6)
    monkeypatch.setattr('muster.core.coordinator.inbox.shortfall', lambda enabled, offered: '')
    monkeypatch.setattr('muster.core.coordinator.base.replica.shortfall', lambda *features: '')
    team = team_of_0_6()
    restart_with(team, new := team.others(team.leader)[0], SUPPORTED)
    team.run(3.0)
    alert, machine = alerts(team, new, 'other_release')[-1], team[new].machine
    assert alert.is_active and f'{team.leader} is refused' in alert.text and REMEDY in alert.text
    assert standstill(machine.config, machine.ledger).kind is WaitKind.UPGRADE


def test_an_older_member_gets_no_lease(monkeypatch) -> None:
    monkeypatch.setattr('muster.core.coordinator.base.replica.shortfall', lambda *features: '')
    team = team_at_work()
    restart_with(team, old := team.others(team.leader)[0], OF_0_6)
    team.run(3.0)
    assert REMEDY in alerts(team, team.leader, 'other_release')[-1].text
    assert not team[old].machine.has_lease(team.now)


def test_an_applicant_without_the_enabled_features_is_refused() -> None:
    team = team_at_work()
    team.arrive('r4', team.leader, features=0)
    team.run(2.0)
    assert 'r4' not in team[team.leader].machine.ledger.members
    assert REMEDY in alerts(team, 'r4', 'not_admitted')[-1].text


def test_a_member_that_was_rolled_back_is_named_until_it_is_gone() -> None:
    team = team_at_work()
    leader = team.leader
    old = team.others(leader)[0]
    team.loses = lambda sender, recipient, kind: recipient == old  # it drops protocol version 2
    restart_with(team, old, 0)
    team.run(12.0)
    (alert,) = alerts(team, leader, 'other_release')
    assert alert.is_active and f'{old} is refused' in alert.text and REMEDY in alert.text
    team.loses = cut_off(old)
    team.run(16.0)
    assert not alerts(team, leader, 'other_release')[-1].is_active


def test_a_robot_leaves_a_ledger_with_features_that_it_lacks() -> None:
    team = team_at_work()
    old = team.others(team.leader)[0]
    restart_with(team, old, Feature.BLOCKERS)
    team.run(2.0)
    assert 'install that version' in alerts(team, old, 'ledger_unreadable')[0].text


@pytest.mark.parametrize(
    ('version', 'remedy'), [(0, 'upgrade the sender'), (VERSION + 1, 'upgrade this robot')]
)
def test_only_neighbouring_protocol_versions_are_accepted(version: int, remedy: str) -> None:
    assert not version_refusal(VERSION - 1) and not version_refusal(VERSION)
    assert remedy in version_refusal(version)
