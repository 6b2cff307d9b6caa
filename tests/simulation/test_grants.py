# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A grant of floor leaves the leader only after the ledger has recorded it (I9)."""

import pytest
from tests.inputs.stepped_run import SteppedRun
from tests.simulation.vehicles.yard import Yard

from muster.core.coordinator.floor_service import FloorService
from muster.core.raft.node import NotLeaderError
from muster.simulation.referees.referee import InvariantViolationError


def walk_while_the_leader_appends_nothing():
    """For five seconds its log refuses entries, as during a hand-over that fails."""
    yard = Yard(robots=2)
    team, refused = SteppedRun(yard), []
    team.send('robot_1', 'ne')
    body = yard.robots['robot_1'].body
    team.until(lambda: body.pose.y > -2.5)
    raft = yard.robots[yard.leader].host.top_replica().raft
    propose, until = raft.propose, yard.agenda.now + 5.0

    def refusing(*given):
        if yard.agenda.now < until:
            refused.append(given)
            raise NotLeaderError('it is handing over')
        return propose(*given)

    raft.propose = refusing
    team.until(team.is_done)
    assert refused


def test_a_grant_waits_for_an_entry_that_was_refused():
    walk_while_the_leader_appends_nothing()


def test_a_leader_that_takes_a_refused_entry_for_committed_breaks_i9(monkeypatch):
    monkeypatch.setattr(FloorService, '_repeat_refused', lambda *_: None)
    with pytest.raises(InvariantViolationError, match='I9'):
        walk_while_the_leader_appends_nothing()
