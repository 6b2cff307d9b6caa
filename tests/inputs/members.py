# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Members of the team that fail, as an input of the others."""

from dataclasses import replace

from tests.inputs.teams import Team

from muster.core.ledger.features import SUPPORTED
from muster.core.types import ClearFloor, SetEvacuation, separation


def never_heard(tmp_path):
    for squads in (1, 2):
        team = Team(tmp_path, squads, off=('r2',))
        assert not SUPPORTED & ~team.run.ledger.enabled
        team.crosses()
        assert team.alerts['member_unheard'].startswith('r2:')
        assert team.ask(SetEvacuation('alarm', True)).accepted
        assert team.run.ledger.duty.is_evacuating
        team.carry('r2', 2, 2)  # Its start was only a guess, so this needs no operator.
        team.wait(1)
        team.robots['r2'].boot()
        team.until(lambda team=team: not team.alerts['member_unheard'], 10)
        team.wait(2)
        assert not team.robots['r2'].body.unfit_reason


def silent(tmp_path):
    team = Team(tmp_path)
    team.robots['r2'].crash()
    team.submit('p2_0', robot='r0')
    team.until(lambda: 'r2' in team.alerts.get('floor_blocked', ''), 40)
    assert not team.ended()
    team.carry('r2', 8, -2)
    assert team.ask(ClearFloor('clear', 'r2')).accepted
    team.until_all_done(30)


def stale(tmp_path):
    team = Team(tmp_path)
    team.submit('p0_2', robot='r1')
    team.until(lambda: team.pose('r1').x < 5.5, 20)
    team.robots['r1'].stall()
    team.wait(6)
    team.robots['r0'].crash()
    team.robots['r2'].crash()
    frozen_at = team.pose('r1')
    team.robots['r1'].resume()  # It finds old grants in its queue.
    team.wait(3)
    assert separation(frozen_at, team.pose('r1')) < 0.01


def invalid(tmp_path):
    team = Team(tmp_path, off=('r2',))
    old = team.robots['r2']
    old.config = replace(old.config, features=1)
    old.boot()
    team.crosses()
    assert team.alerts['ledger_unreadable']
    assert team.pose('r2').x == 4


def restarted(tmp_path):
    team = Team(tmp_path)
    team.submit('p0_2', robot='r1')
    team.until(lambda: team.pose('r1').x < 4.5, 20)
    team.restart(*team.robots)
    team.crosses()
    assert 'pose_doubted' not in team.alerts


def contradictory(tmp_path):
    team = Team(tmp_path)
    team.restart('r1', meanwhile=lambda: team.carry('r1', 2, 0))
    team.crosses()
    assert team.alerts['pose_doubted'].startswith('r1:')
    assert team.robots['r1'].body.unfit_reason
