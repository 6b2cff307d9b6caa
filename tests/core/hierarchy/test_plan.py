# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which groups there are above the squads, and for how long each must wait."""

from __future__ import annotations

import itertools

import pytest

from muster.core.hierarchy.base.plan import (
    UpperGroup,
    groups_above,
    name_part,
    origin_of,
    plan_groups,
)
from muster.core.membership.config import MembershipConfig

ROBOTS = MembershipConfig()
UNITS = MembershipConfig(report_s=0.5, detection_s=2.0)


def planned(squads: int, size: int = 5) -> tuple[UpperGroup, ...]:
    members = {f's{n}': [f'r{n}_{k}' for k in range(size)] for n in range(squads)}
    return plan_groups('team', members, ROBOTS, UNITS)


def test_one_squad_is_a_team_by_itself() -> None:
    assert planned(1) == ()


@pytest.mark.parametrize(('squads', 'levels'), [(2, 1), (16, 1), (17, 2), (256, 2), (257, 3)])
def test_more_robots_mean_more_levels_and_never_larger_groups(squads: int, levels: int) -> None:
    groups = planned(squads)
    top = groups[-1]
    assert top.name == 'team'
    assert len(top.robots) == 5 * squads
    assert {len(groups_above(robot, groups)) for robot in top.robots} == {levels}
    assert all(len(group.units) <= 16 for group in groups)
    assert all(len(group.seats) <= 7 and len(group.seats) % 2 for group in groups)
    seats = [seat for group in groups for seat in group.seats]
    assert max(map(seats.count, seats)) == 1, 'nobody does the work of two'


@pytest.mark.parametrize('squads', [3, 4, 5, 16])
def test_a_team_decides_without_any_one_of_its_squads(squads: int) -> None:
    (team,) = planned(squads, size=3)
    for lost in team.units.values():
        left = set(team.seats) - set(lost)
        assert 2 * len(left) > len(team.seats)


def test_two_squads_of_three_decide_without_most_of_either() -> None:
    (team,) = planned(2, size=3)
    for robots in team.units.values():
        for lost in itertools.combinations(robots, 2):
            left = set(team.seats) - set(lost)
            assert 2 * len(left) > len(team.seats)


def test_work_is_taken_from_a_silent_squad_when_its_last_robot_has_stopped() -> None:
    """The chain of leases: the squad's from above, and the robots' that its leader granted until
    the end of that one."""
    low, top = planned(17)[0], planned(17)[-1]
    after_squad = UNITS.lease_s + ROBOTS.lease_s
    assert low.membership.release_wait_s > after_squad
    assert top.membership.release_wait_s > after_squad + UNITS.lease_s


def test_a_squad_that_was_split_off_tells_from_which() -> None:
    part = name_part('alpha', ())
    again = name_part(part, {part})
    assert [origin_of(one) for one in ('alpha', part, again)] == ['alpha'] * 3
    assert len({'alpha', part, again}) == 3
