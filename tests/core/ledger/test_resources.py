# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Zones and tools: who has them, who waits, and that nobody waits for ever."""

from __future__ import annotations

import msgspec
import pytest

from muster.core.ledger.commands import ForgetRobot, FreeResources, ReserveResources
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import MOST_OVERTAKEN

from .stage import Stage, name

TOOL, LIFT = 'tool', 'lift'


def reserve(stage: Stage, robot: str, *names: str, kind: str = 'zone', **more: int) -> list[str]:
    """Ask for resources; returns who has been given some."""
    return given(stage, ReserveResources(robot, kind, names, **more))  # type: ignore[arg-type]


def free(stage: Stage, robot: str, kind: str = 'zone') -> list[str]:
    one = stage.ledger.reservation_of(robot, kind)
    assert one is not None
    return given(stage, FreeResources(robot, one.number))


def given(stage: Stage, command: ReserveResources | FreeResources) -> list[str]:
    changes = stage.ledger.apply(command).changes
    return [one.robot for one in changes if one.kind == 'resources_assigned']


def test_one_robot_has_a_zone_and_the_others_follow_in_the_order_in_which_they_asked() -> None:
    stage = Stage()
    assert reserve(stage, 'b', 'aisle') == ['b']
    assert reserve(stage, 'a', 'aisle') == reserve(stage, 'c', 'aisle') == []
    assert reserve(stage, 'b', 'aisle') == [], 'it has it already'
    assert stage.ledger.user_of('zone', 'aisle') == 'b'
    assert free(stage, 'b') == ['a']
    assert free(stage, 'c') == [], 'it waits no longer, and nobody moves'
    assert free(stage, 'a') == []
    assert stage.ledger.user_of('zone', 'aisle') == ''


def test_urgent_work_goes_first_but_takes_nothing_away() -> None:
    stage = Stage()
    reserve(stage, 'a', 'aisle', priority=10)
    reserve(stage, 'b', 'aisle', priority=10)
    assert reserve(stage, 'c', 'aisle', priority=200) == []
    assert free(stage, 'a') == ['c']
    assert free(stage, 'c') == ['b']


@pytest.mark.parametrize(('features', 'first'), [(Feature.QUEUES, 'c'), (0, 'b')])
def test_the_earlier_deadline_goes_first_once_every_robot_knows_that_rule(features, first):
    stage = Stage()
    stage.ledger.enabled = int(features)
    reserve(stage, 'a', 'aisle')
    reserve(stage, 'b', 'aisle', deadline_s=900)
    reserve(stage, 'c', 'aisle', deadline_s=60)
    assert free(stage, 'a') == [first]


def pass_by(stage: Stage, turns: int) -> str:
    """Two urgent robots take turns at the aisle, and one is always there before the other is
    through; returns who was served."""
    has, comes, served = 'a', 'b', ''
    for _ in range(turns):
        reserve(stage, comes, 'aisle', priority=200)
        served += free(stage, has)[0]
        has, comes = comes, has
        if served[-1] not in 'ab':
            break
    return served


def test_who_was_overtaken_often_is_next_however_urgent_the_others_are() -> None:
    stage = Stage()
    reserve(stage, 'a', 'aisle', priority=200)
    reserve(stage, 'c', 'aisle')
    reserve(stage, 'd', 'aisle', priority=50)
    assert pass_by(stage, 100) == 'ba' * (MOST_OVERTAKEN // 2) + 'c'
    assert free(stage, 'c') == ['d'], 'it was overtaken as often, and asked later'


def test_who_was_overtaken_is_not_forgotten_in_a_snapshot() -> None:
    stage = Stage()
    reserve(stage, 'a', 'aisle', priority=200)
    reserve(stage, 'c', 'aisle')
    assert 'overtaken' not in msgspec.msgpack.decode(stage.ledger.encode())
    half = MOST_OVERTAKEN // 4 * 2
    assert pass_by(stage, half) == 'ba' * (half // 2)
    snapshot, stage.ledger = stage.ledger.encode(), Ledger()
    stage.ledger.restore(snapshot)
    assert pass_by(stage, 100) == 'ba' * ((MOST_OVERTAKEN - half) // 2) + 'c'
    assert 'overtaken' not in msgspec.msgpack.decode(stage.ledger.encode())


def test_who_stands_in_the_way_goes_before_everybody_that_waits() -> None:
    stage = Stage()
    reserve(stage, 'a', 'aisle')
    reserve(stage, 'b', 'aisle', priority=255)
    reserve(stage, 'c', 'aisle', is_inside=True)
    assert free(stage, 'a') == ['c']


def test_who_needs_several_has_all_or_nothing_and_is_not_overtaken() -> None:
    stage = Stage()
    reserve(stage, 'a', 'drill', kind=TOOL)
    assert reserve(stage, 'b', 'drill', 'lamp', kind=TOOL) == []
    assert stage.ledger.user_of(TOOL, 'lamp') == ''
    assert reserve(stage, 'c', 'lamp', kind=TOOL) == [], 'b was there before'
    assert reserve(stage, 'd', 'saw', kind=TOOL) == ['d']
    assert free(stage, 'a', TOOL) == ['b']
    assert free(stage, 'b', TOOL) == ['c']


def test_what_a_lost_or_restarted_robot_had_is_free() -> None:
    stage = Stage()
    for robot in 'abc':
        reserve(stage, robot, 'aisle')
    assert stage.lose('a') == ['robot_lost', 'resources_assigned']
    assert stage.ledger.user_of('zone', 'aisle') == 'b'
    assert stage.restart('b') == ['robot_joined', 'resources_assigned']
    assert stage.ledger.user_of('zone', 'aisle') == 'c'
    assert reserve(stage, 'a', 'aisle') == [], 'it is not there'
    assert stage.ledger.reservation_of('a', 'zone') is None


def test_a_robot_leaves_the_team_with_nothing_in_its_hands() -> None:
    stage = Stage()
    stage.ledger.members = dict.fromkeys('ab')  # type: ignore[arg-type]
    reserve(stage, 'a', 'aisle')
    assert stage.do(ForgetRobot('a', 1, 50.0)) == []
    free(stage, 'a')
    assert stage.do(ForgetRobot('a', 1, 50.0)) == ['robot_left']


def test_a_late_word_about_an_earlier_reservation_changes_nothing() -> None:
    stage = Stage()
    reserve(stage, 'a', 'aisle')
    first = stage.ledger.reservation_of('a', 'zone')
    assert first is not None
    free(stage, 'a')
    reserve(stage, 'a', 'aisle')
    reserve(stage, 'b', 'aisle')
    assert given(stage, FreeResources('a', first.number)) == []
    assert given(stage, FreeResources('b', first.number + 1)) == [], "it is another robot's"
    assert stage.ledger.user_of('zone', 'aisle') == 'a'


def test_a_circle_of_waits_is_broken_at_its_youngest_whose_task_is_given_back() -> None:
    """Robots do not get into one; this is what happens should they."""
    stage = Stage()
    stage.submit()
    stage.award(1, 'a')
    stage.begin(1, 'a')
    reserve(stage, 'a', 'hoist', kind=LIFT)
    reserve(stage, 'b', 'drill', kind=TOOL)
    assert reserve(stage, 'b', 'hoist', kind=LIFT) == []
    wait = ReserveResources('a', TOOL, ('drill',), name(1), stage[1].attempt)
    assert stage.do(wait) == ['circle_broken', 'task_troubled']
    assert stage[1].trouble == 'a waited for drill in a circle'
    assert stage.ledger.reservation_of('a', TOOL) is None
    assert free(stage, 'a', LIFT) == ['b'], 'with its task it gives up what it has'


def test_a_circle_of_four_is_found_and_a_chain_is_none() -> None:
    stage = Stage()
    reserve(stage, 'a', 'hoist', kind=LIFT)
    reserve(stage, 'b', 'drill', kind=TOOL)
    reserve(stage, 'c', 'ramp', kind=LIFT)
    reserve(stage, 'd', 'lamp', kind=TOOL)
    chain = [
        ReserveResources('a', TOOL, ('drill',)),
        ReserveResources('b', LIFT, ('ramp',)),
        ReserveResources('c', TOOL, ('lamp',)),
    ]
    assert [stage.do(wait) for wait in chain] == [[], [], []]
    assert stage.do(ReserveResources('d', LIFT, ('hoist',))) == ['circle_broken']
    assert free(stage, 'd', TOOL) == ['c']


def test_who_is_in_a_zone_and_in_the_queue_for_a_tool_is_in_nobodys_way() -> None:
    """It walks out, and does what it can until it has the tool."""
    stage = Stage()
    reserve(stage, 'b', 'drill', kind=TOOL)
    reserve(stage, 'a', 'drill', kind=TOOL)
    reserve(stage, 'a', 'aisle')
    assert stage.do(ReserveResources('b', 'zone', ('aisle',))) == []
    assert free(stage, 'a') == ['b']


def test_reservations_outlive_a_snapshot_which_says_nothing_where_there_are_none() -> None:
    stage, restored = Stage(), Ledger()
    assert 'reservations' not in msgspec.msgpack.decode(stage.ledger.encode())
    reserve(stage, 'a', 'aisle')
    reserve(stage, 'b', 'aisle')
    restored.restore(stage.ledger.encode())
    assert restored.reservations == stage.ledger.reservations
    assert restored.encode() == stage.ledger.encode()
