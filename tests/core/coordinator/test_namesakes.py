# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two machines that were started under one name: neither works on, and people are told."""

from __future__ import annotations

import pytest

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.wire import encode_message
from muster.core.membership.messages import Namesake
from muster.core.types import Stop

from .team import Team, team_at_work


def told_of(team: Team, name: str) -> list[str]:
    return [one.text for one in team[name].asked_for(Warn) if one.code == 'name_taken']


@pytest.mark.parametrize('lives', [1, 3], ids=['as often started', 'started less often'])
@pytest.mark.parametrize('is_leader', [False, True])
def test_two_machines_of_one_name_both_stop_and_say_so(lives: int, is_leader: bool) -> None:
    team = team_at_work()
    name = team.leader if is_leader else team.others(team.leader)[0]
    for _ in range(lives - 1):
        team.kill(name)
        team.boot(name)
        team.run(3.0)
    twin = team.boot_twin(name)
    team.run(3.0)
    for one in (name, twin):
        (text,) = told_of(team, one)
        assert f'another process runs as {name}' in text
        assert 'restart' in text
        assert team[one].machine.replica.has_left
        assert not team[one].machine.report.is_fit
    team.submit('q1', exclusive=True)
    team.run(1.0)
    assert team.task(team.reply('q1').task_id).robot not in (name, twin)


def test_exclusive_work_never_runs_on_two_machines_of_one_name() -> None:
    """Not even where they cannot hear each other, but only their leader."""
    team = team_at_work(with_arms=('r1',))
    assert team.leader != 'r1'
    team.loses = lambda sender, recipient, kind: 'r1' in sender and 'r1' in recipient
    twin = team.boot_twin('r1')
    team.run(0.5)
    team.submit('q1', kind='carry', stops=(Stop(place='shelf'), Stop(place='bench')))
    team.run(3.0)
    assert team['r1'].started == [(team.reply('q1').task_id, 1)]
    assert not team[twin].started
    assert told_of(team, twin)


def test_a_robot_that_restarts_is_not_taken_for_two() -> None:
    """Though what its former life has said, to others and to its own name, is still on its way."""
    team = team_at_work()
    name = team.others(team.leader)[0]
    late = [mail for sender, _, mail in team.carried if sender == name][-20:]
    former = Namesake(began_at=team[name].machine.began_at)
    team.kill(name)
    team.boot(name)
    team.run(0.1)
    team.step(name, EnvelopeReceived(name, 1, 1, *encode_message(former)))
    team.run(1.0)
    for envelope in late:
        team.step(team.leader, envelope)
    team.run(3.0)
    assert team[team.leader].machine.ledger.roster[name].incarnation == 2
    assert team[name].machine.has_lease(team.now)
    assert not told_of(team, name)


def test_neither_can_be_restarted_beside_the_other() -> None:
    team = team_at_work()
    name = team.others(team.leader)[0]
    team.boot_twin(name)
    team.run(2.0)
    team.kill(name)
    team[name].effects.clear()
    team.boot(name)
    team.run(2.0)
    assert told_of(team, name)
