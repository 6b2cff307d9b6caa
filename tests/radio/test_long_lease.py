# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rules of the longer lease, one by one, with messages that are late or lost."""

import pytest
from tests.core.floor.desk import strip
from tests.core.ledger.stage import Stage

from muster.core.coordinator.radio.crossings import CrossingRecords
from muster.core.floor.messages import FloorReport, FloorRequest
from muster.core.ledger.commands import KeepWork, LoseRobot, ReserveResources, SetRadio
from muster.core.ledger.ledger import Ledger
from muster.core.membership.config import MembershipConfig
from muster.core.membership.lease import AuthorityLease
from muster.core.membership.messages import Grant
from muster.core.radio import RadioReport
from muster.core.types import Crossing

RECORD = Crossing('store', 0.5, since=10.0, seconds=100.0, life=7, incarnation=2, groups=('b',))


@pytest.mark.parametrize(('member', 'is_of_units'), [('a', False), ('b', True)])
def test_a_release_that_follows_the_record_has_no_effect(member, is_of_units):
    stage = Stage()
    stage.ledger.is_of_units = is_of_units
    stage.submit()
    stage.award(1, member)
    stage.do(SetRadio({'a': RECORD}, ()))
    assert stage.lose(member) == [] and stage.lose('c') == ['robot_lost']
    stage.do(SetRadio({}, ()))
    assert stage.lose(member) == ['robot_lost', 'task_released']


def test_a_kept_task_keeps_its_tool_but_no_zone_also_through_a_snapshot():
    stage = Stage()
    stage.submit()
    stage.award(1, 'a')
    for kind in 'tool', 'zone':
        stage.do(ReserveResources('a', kind, ('thing',)))
    stage.do(KeepWork('a', {stage[1].id: 30.0}))
    snapshot, stage.ledger = stage.ledger.encode(), Ledger()
    stage.ledger.restore(snapshot)
    stage.do(LoseRobot('a', 1, 'silent', 50.0, keeps_work=True))
    assert [one.kind for one in stage.ledger.reservations.values()] == ['tool']
    assert stage.lose('a') == ['task_released'] and not stage.ledger.reservations


@pytest.mark.parametrize(('now', 'left_s'), [(12.0, 90.0), (13.0, 0.0)])
def test_only_a_running_lease_is_extended(now, left_s):
    lease = AuthorityLease()
    lease.granted(Grant(term=1, heard_at=10.0, lease_s=3.0, commit_index=0), 0, 10.0)
    lease.extend(110.0, now)
    assert lease.remaining(20.0) == left_s


@pytest.mark.parametrize(
    ('life', 'incarnation', 'ended', 'after_s', 'stays'),
    [
        (7, 2, None, 102.5, True),
        (7, 2, None, 103, False),
        (7, 2, 9.0, 1, True),
        (7, 2, 10.0, 1, False),
        (6, 1, 99.0, 1, True),
        (6, 2, 99.0, 1, True),
        (8, 3, None, 1, False),
    ],
    ids=['drift', 'expired', 'earlier end', 'given up', 'former process', 'clone', 'restart'],
)
def test_a_record_stays_while_its_process_may_rely_on_it(life, incarnation, ended, after_s, stays):
    records, radio = CrossingRecords(), RadioReport(incarnation, ('b',), ended=ended)
    reports = {'a': FloorReport(life, 11.0, FloorRequest(strip(0)), radio=radio)}
    records.watch({'a': RECORD}, 500.0)
    assert bool(records.open({'a': RECORD}, reports, MembershipConfig(), 500 + after_s)) == stays
