# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who belongs to which squad, as the leaders and the robots themselves tell it."""

from __future__ import annotations

from muster.core.coordinator.base.views import SquadView
from muster.dashboard.squads_table import squad_rows, squads_table

from .test_tables import summary, team, text_of

HEARD = {
    view.robot: view
    for view in (
        SquadView(robot='a', squad='beta', leader='d', voters=('d', 'e', 'a'), came_from='alpha'),
        SquadView(robot='d', squad='beta', leader='d', voters=('d', 'e', 'a')),
    )
}


def test_a_squad_has_its_leader_its_voters_and_who_was_taken_in() -> None:
    told = team(
        summary('a', squad='beta'),
        summary('d', squad='beta'),
        summary('e', squad='beta', is_alive=False),
        summary('', squad='gamma', is_alive=False),
    )
    beta, gamma = squad_rows(told.robots, HEARD)
    assert (beta.squad, beta.leader) == ('beta', 'd')
    assert [(one.robot, one.is_alive, one.is_voter) for one in beta.members] == [
        ('a', True, True),
        ('d', True, True),
        ('e', False, True),
    ]
    assert (gamma.squad, gamma.leader, gamma.members) == ('gamma', '', ())
    lines = [line.split() for line in text_of(squads_table((beta, gamma))).splitlines()]
    assert ['beta', 'd', 'a,', 'd,', 'e', '(silent)', '3', 'a', 'of', 'alpha'] in lines
    assert ['gamma', 'none', '0'] in lines


def test_a_robot_is_where_it_says_itself() -> None:
    """The leader of its new squad has yet to tell."""
    told = team(summary('d', squad='beta'), summary('a', squad='alpha', is_alive=False))
    (beta,) = squad_rows(told.robots, HEARD)[1:]
    assert [one.robot for one in beta.members] == ['a', 'd']
