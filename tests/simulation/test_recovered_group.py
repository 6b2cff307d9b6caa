# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that come back after a recovery form no second team."""

import pytest

from muster.core.coordinator.base.recovery import recovery_records
from muster.core.coordinator.base.replica import Replica, encode_records
from muster.core.ledger.commands import RecoverTeam
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import LostMajority
from muster.simulation.referees.referee import Referee

AT = 1.8e9


@pytest.mark.parametrize('are_wiped', [False, True])
@pytest.mark.parametrize(('robots', 'survivors'), [(3, 1), (5, 2)])
def test_repaired_robots_are_turned_away_and_join_again(sweep, robots, survivors, are_wiped):
    names = tuple(f'robot_{number + 1}' for number in range(survivors))
    for seed in sweep(range(2), soak=range(20)):
        fault = LostMajority(4.0, 4.0, names, are_wiped)
        result = TeamRun(seed, robots, 14.0, (fault,), has_zones=False).run()
        assert result.violation == '', seed
        for bite in ('repaired robots turned away', 'repaired robots admitted'):
            assert result.bites[bite] == robots - survivors, seed


def test_a_second_team_is_caught(monkeypatch):
    monkeypatch.setattr(Replica, 'turns_away', lambda *given: False)
    fault = LostMajority(4.0, 4.0, ('robot_1',))
    assert TeamRun(0, 3, 14.0, (fault,), has_zones=False).run().violation.startswith('I5')


def test_former_voters_give_up_their_votes_and_work_under_the_recovered_group(monkeypatch):
    for check in ('writes', 'observe'):  # a recovery breaks agreement with the old history
        monkeypatch.setattr(Referee, check, lambda *given: None)
    run = TeamRun(0, 6, 60.0, (), 2, has_operators=False, has_zones=False)
    run.begin()
    run.agenda.run(6.0)
    top = run.groups[-1]
    name = top.seats[0]
    survivor = run.robots[name]
    last = survivor.host.replicas[top.name].raft.log.last_index
    for robot in run.robots.values():
        robot.crash()
    audit = RecoverTeam((name,), last, '', '', AT)
    survivor.disks[top.name].records += encode_records(recovery_records(audit))
    for robot in run.robots.values():
        if robot is not survivor:
            robot.boot()
    run.agenda.run(12.0)

    def leaders():
        return [one for one, robot in run.robots.items() if robot.host and robot.host.leads_team]

    assert leaders() not in ([], [name])
    survivor.boot()
    run.agenda.run(14.0)
    assert leaders() == [name]
    run.agenda.run(40.0)
    assert leaders() == [name]
    replicas = [one.host.replicas.get(top.name) for one in run.robots.values()]
    assert survivor.host.replicas[top.name].ledger.recoveries
    assert all(one.has_left or one.ledger.recoveries for one in replicas if one is not None)
    assert all(one.host.coordinator.has_lease(one.now().steady) for one in run.robots.values())
