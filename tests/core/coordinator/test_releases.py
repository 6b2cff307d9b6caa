# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ledger features wait for every member, and peers of other releases are refused."""

from __future__ import annotations

from dataclasses import replace

import pytest

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.wire import VERSION, version_refusal, version_to_send
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.types import Cargo, RobotReport, Stop

from .team import Team, cut_off, team_at_work, with_task


def restart_with(team: Team, name: str, features: int) -> None:
    team.kill(name)
    team[name].config = replace(team[name].config, features=features)
    team.boot(name)


def mixed_team() -> Team:
    team = Team(3)
    for name in team.robots:
        restart_with(team, name, 0 if name == 'r3' else SUPPORTED)
    team.run(2.5)
    return team


def alerts(team: Team, name: str, code: str) -> list[Warn]:
    return [one for one in team[name].asked_for(Warn) if one.code == code]


def test_a_claim_of_a_new_feature_waits_for_the_last_member() -> None:
    team = mixed_team()
    task_id, _ = with_task(team)
    cargo = Cargo('box', 'r1', 1, Stop(place='shelf'))
    team.step('r1', BodySensed(RobotReport(), cargo=(task_id, cargo)))
    team.run(2.0)
    assert not team[team.leader].machine.ledger.all_have(Feature.CARGO)
    assert team.task(task_id).cargo is None
    restart_with(team, 'r3', SUPPORTED)
    team.run_until(lambda: team.task(task_id, 'r1').cargo == cargo)
    assert (
        len([one for name in team.robots for one in team[name].reports('features_enabled')]) == 1
    )


def test_a_leader_records_once_what_an_old_snapshot_has_dropped() -> None:
    team = mixed_team()
    leader = team[team.leader].machine
    assert leader.ledger.features == {'r1': SUPPORTED, 'r2': SUPPORTED}
    leader.ledger.features.clear()
    before = leader.replica.applied_index
    team.run(5.0)
    assert leader.ledger.features == {'r1': SUPPORTED, 'r2': SUPPORTED}
    assert leader.replica.applied_index == before + 2


def test_an_applicant_without_the_enabled_features_is_refused() -> None:
    team = team_at_work()
    team.arrive('r4', team.leader, features=0)
    team.run(2.0)
    assert 'r4' not in team[team.leader].machine.ledger.members
    assert 'lacks features that the team uses' in alerts(team, 'r4', 'not_admitted')[-1].text


def test_a_member_that_was_rolled_back_is_named_until_it_is_gone() -> None:
    team = team_at_work()
    leader = team.leader
    old = team.others(leader)[0]
    team.loses = lambda sender, recipient, kind: recipient == old  # it drops protocol version 2
    restart_with(team, old, 0)
    team.run(12.0)
    (alert,) = alerts(team, leader, 'other_release')
    assert alert.is_active and f'{old} is refused: its release of muster lacks' in alert.text
    team.loses = cut_off(old)
    team.run(16.0)
    assert not alerts(team, leader, 'other_release')[-1].is_active


def test_a_robot_leaves_a_ledger_with_features_that_it_lacks() -> None:
    team = team_at_work()
    old = team.others(team.leader)[0]
    restart_with(team, old, Feature.BLOCKERS)
    team.run(2.0)
    assert 'install that version' in alerts(team, old, 'ledger_unreadable')[0].text


def test_the_protocol_version_rises_when_features_are_enabled() -> None:
    assert (version_to_send(0), version_to_send(SUPPORTED)) == (1, VERSION)


@pytest.mark.parametrize(
    ('version', 'remedy'), [(0, 'upgrade the sender'), (VERSION + 1, 'upgrade this robot')]
)
def test_only_neighbouring_protocol_versions_are_accepted(version: int, remedy: str) -> None:
    assert not version_refusal(VERSION - 1) and not version_refusal(VERSION)
    assert remedy in version_refusal(version)
