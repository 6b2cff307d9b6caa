# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that are to change squads: what the ledger above says, and what their squad's follows."""

from __future__ import annotations

import pytest

from muster.core.hierarchy.base.homes import home_of
from muster.core.ledger.commands import (
    DissolveUnit,
    FollowHomes,
    ForgetRobot,
    FoundGroup,
    JoinRobot,
    LetGo,
    LoseRobot,
    MergeUnit,
    PinMembership,
    ReserveResources,
    SplitUnit,
)
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import Parting
from muster.core.types import RobotProfile


@pytest.fixture
def above() -> Ledger:
    """With three squads at work."""
    ledger = Ledger(is_of_units=True)
    for squad in ('alpha', 'beta', 'gamma'):
        ledger.apply(JoinRobot(squad, 1, 1.0))
    return ledger


@pytest.fixture
def squad() -> Ledger:
    ledger = Ledger()
    ledger.apply(FoundGroup({robot: RobotProfile() for robot in 'abc'}, 0.0))
    for robot in 'abc':
        ledger.apply(JoinRobot(robot, 1, 1.0))
    return ledger


def test_a_squad_takes_part_in_one_merger_at_a_time(above: Ledger) -> None:
    assert above.apply(MergeUnit('alpha', 'beta', 'small', 2.0)).changes
    assert not above.apply(MergeUnit('beta', 'gamma', 'small', 2.0)).changes
    assert not above.apply(MergeUnit('gamma', 'alpha', 'small', 2.0)).changes
    assert above.homes.merged == {'alpha': 'beta'}


def test_who_was_pinned_to_a_squad_that_merges_follows_it_when_the_pin_is_lifted(
    above: Ledger,
) -> None:
    above.apply(MergeUnit('alpha', 'beta', 'small', 2.0))
    above.apply(PinMembership('q1', 'a1', 'alpha', True, 3.0))
    assert home_of(above, 'a1', 'alpha') == ''
    above.apply(PinMembership('q2', 'a1', '', False, 4.0))
    assert home_of(above, 'a1', 'alpha') == 'beta'
    assert home_of(above, 'a1', 'beta') == '', 'it does not go back'


def test_nobody_is_sent_to_a_squad_that_is_no_more(above: Ledger) -> None:
    above.apply(MergeUnit('alpha', 'beta', 'small', 2.0))
    above.apply(SplitUnit('gamma', 'gamma_S2', ('g1', 'g2'), 'large', 2.0))
    above.apply(LoseRobot('beta', 1, 'silent', 9.0))
    for squad in ('beta', 'gamma_S2'):
        above.apply(DissolveUnit(squad, 'why', 9.0))
    assert not above.homes.merged
    assert not above.homes.robots
    assert not above.apply(SplitUnit('gamma', 'gamma_S2', ('g1',), 'large', 10.0)).changes, (
        'the name is taken for ever'
    )


def test_a_robot_may_go_when_it_has_nothing_left(squad: Ledger) -> None:
    squad.apply(ReserveResources('b', 'dock', ('north',)))
    squad.apply(FollowHomes((('b', False),), 2.0))
    assert 'b' in squad.leaving
    squad.apply(LetGo('b', 3.0))
    assert squad.moving == {'b': Parting.TOLD}
    squad.apply(LoseRobot('b', 1, 'silent', 4.0))
    squad.apply(LetGo('b', 5.0))
    assert squad.moving == {'b': Parting.FREE}


def test_who_need_not_go_any_more_is_a_member_like_any_other(squad: Ledger) -> None:
    squad.apply(FollowHomes((('b', False), ('c', False)), 2.0))
    squad.apply(LetGo('b', 3.0))
    squad.apply(FollowHomes((('c', False),), 4.0))
    assert squad.leaving == {'c'}
    assert squad.moving == {'c': Parting.TOLD}


def test_who_has_gone_is_forgotten_and_so_is_where_it_went(squad: Ledger) -> None:
    squad.apply(FollowHomes((('b', True),), 2.0))
    squad.apply(ForgetRobot('b', 1, 3.0))
    assert set(squad.members) == {'a', 'c'}
    assert not squad.moving
    assert not squad.leaving


def test_pins_are_kept_in_snapshots(above: Ledger) -> None:
    above.apply(PinMembership('q1', 'alpha', '', True, 2.0))
    above.apply(PinMembership('q2', 'a1', 'beta', True, 2.0))
    copy = Ledger(is_of_units=True)
    copy.restore(above.encode())
    assert copy.homes.pinned == {'alpha': '', 'a1': 'beta'}
    assert copy.apply(PinMembership('q3', 'alpha', '', False, 3.0)).response.accepted  # type: ignore[union-attr]
    refused = copy.apply(PinMembership('q4', 'alpha', '', False, 3.0)).response
    assert refused is not None
    assert 'is not pinned' in refused.reason
