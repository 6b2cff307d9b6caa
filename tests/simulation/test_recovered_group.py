# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that come back after the group above their squads was recovered form no second one."""

from muster.core.coordinator.base.replica import encode_records
from muster.core.ledger.commands import RecoverTeam, encode_command
from muster.core.raft import Entry, EntryKind, HardState, Membership
from muster.core.raft.log import encode_membership
from muster.simulation.referees.referee import Referee
from muster.simulation.run import TeamRun

AT = 1.8e9
TERM = int(1000 * AT)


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
    entries = (
        Entry(last + 1, TERM, encode_membership(Membership((name,))), EntryKind.MEMBERSHIP),
        Entry(last + 2, TERM, encode_command(RecoverTeam((name,), last, '', '', AT))),
    )
    survivor.disks[top.name].records += encode_records([HardState(TERM), *entries])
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
    assert survivor.host.replicas[top.name].ledger.recoveries
    assert all(one.host.coordinator.has_lease(one.now().steady) for one in run.robots.values())
