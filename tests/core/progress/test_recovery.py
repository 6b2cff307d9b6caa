# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The recovery table, and the waits that count as overdue or as roots."""

import json
import math

import pytest
from tests.plane import first
from tests.small_sites import STREET, tower
from tests.virtual_hall import write_hall

from muster.core.floor.messages import Immobility, Stall
from muster.core.progress.recovery import DEFAULT_TABLE, Recovery, expected_s
from muster.core.types import ConfigurationError
from muster.core.waits import Wait, WaitKind
from muster.runtime.files.team_file import read_team

from .watch import Watch, waiting

SLOW = tower(lifts={'lift': {'places': ('cabin_low', 'cabin_high'), 'wait_s': 200}})


@pytest.mark.parametrize(
    ('cause', 'step', 'right', 'wrong', 'named'),
    [
        ('lift', 'give_back_s', 116, 117, 'lift.fail_s'),
        ('lift', 'alert_s', 116, 117, 'lift.fail_s'),
        ('door', 'reroute_s', 56, 57, 'door.give_back_s'),
        ('vehicle', 'alert_s', 60, 61, 'vehicle.give_back_s'),
        ('door', 'again_s', 60, 61, 'again_s'),
        ('door', 'give_back_s', 91, 92, 'obstacle.fail_s'),
        ('building_fault', 'give_back_s', 91, 92, 'obstacle.fail_s'),
        *(('other', 'alert_s', 10, x, 'other.alert_s') for x in (9.9, math.inf, math.nan)),
    ],
)
def test_steps_must_keep_their_order(cause, step, right, wrong, named):
    row = getattr(DEFAULT_TABLE.changed({cause: {step: right}}), cause)
    assert row.steps == getattr(DEFAULT_TABLE, cause).steps | {step: right}
    with pytest.raises(ConfigurationError, match=named):
        DEFAULT_TABLE.changed({cause: {step: wrong}})


@pytest.mark.parametrize(
    ('times', 'named'),
    [
        ({'elevator': {}}, 'elevator.*lift'),
        ({'dock': {'fail_s': 50}}, 'fail_s.*reroute_s'),
        ({'obstacle': {'fail_s': 200}, 'building_fault': {'give_back_s': 117}}, 'lift.fail_s'),
    ],
)
def test_a_team_file_with_a_wrong_table_is_refused(tmp_path, times, named):
    file = write_hall(tmp_path, 'a')
    file.write_text(json.dumps(json.loads(file.read_text()) | {'progress': times}))
    with pytest.raises(ConfigurationError, match=f'progress.*{named}'):
        read_team(file)


def test_only_a_working_lift_has_an_expected_time():
    rules = SLOW.roadmap().rules
    assert expected_s(Wait(WaitKind.LIFT, 'lift'), rules) == 204
    for wait in (None, Wait(WaitKind.LIFT, 'lift', 'broken'), Wait(WaitKind.ZONE, 'lift')):
        assert expected_s(wait, rules) == 0


@pytest.mark.parametrize(('queued_s', 'alert_s'), [(0, 314), (500, 304)])
def test_the_alert_about_a_lift_counts_from_its_expected_time(queued_s, alert_s):
    watch = Watch()
    watch.roadmap = SLOW.roadmap()

    def is_reported(waited_s):
        stall = waiting(queued_s + waited_s, WaitKind.LIFT, 'lift', waited_s=waited_s)
        watch.report('me', 0, stall=stall)
        return watch.alerts()

    assert first(is_reported, (20, 200, *range(300, 320))) == alert_s


def test_the_monitor_follows_a_changed_table():
    watch = Watch()
    watch.monitor.table = DEFAULT_TABLE.changed({'teammate': {'alert_s': 12}})
    for seconds, alerts in ((11, {}), (12, {'me': 'robot_down'})):
        watch.report('me', 0, stall=Stall(seconds, Immobility.FALLEN))
        assert watch.alerts() == alerts


@pytest.mark.parametrize('kind', [WaitKind.FLOOR, WaitKind.ZONE, WaitKind.ROUTE])
def test_a_wait_behind_something_else_has_no_recovery_of_its_own(kind):
    assert DEFAULT_TABLE.row(Wait(kind), is_over_estimate=True) == Recovery()


@pytest.mark.parametrize(
    'stall', [Stall(28), waiting(99, WaitKind.SKILL), waiting(99, WaitKind.LIFT, 'lift')]
)
def test_a_robot_that_stands_for_its_own_reason_is_not_barred_by_a_neighbour(stall):
    watch = Watch(STREET)
    watch.report('down', 10, stall=Stall(50, Immobility.FALLEN))
    watch.walks(8, 0, stall=stall)
    assert not watch.barred_by()


def test_one_jam_has_one_alert_at_its_root():
    watch = Watch()
    for at, (name, awaited) in enumerate(('ac', 'bc', 'cd', 'db', 'ea')):
        watch.report(name, 2 * at, stall=waiting(100, WaitKind.FLOOR, awaited))
    assert [watch.alerts(), watch.alerts(10)] == [{}, {'b': 'robot_stuck'}]
    assert (watch.monitor.deadlocked, watch.monitor.stuck) == (set('bcd'), set('abcde'))


@pytest.mark.parametrize(
    ('kind', 'can_make_room', 'code'),
    [
        (WaitKind.AREA, True, 'robot_stuck'),
        (WaitKind.ROUTE, False, 'robot_stuck'),
        (WaitKind.AREA, False, 'floor_blocked'),
    ],
)
def test_a_robot_without_a_route_for_its_errand_blocks_nobody(kind, can_make_room, code):
    watch = Watch()
    watch.report('idle', 10, can_make_room=can_make_room, stall=waiting(30, kind, 'a~b'))
    watch.walks(0, 20, stall=Stall(10))
    assert watch.alerts() == {'idle': code}
