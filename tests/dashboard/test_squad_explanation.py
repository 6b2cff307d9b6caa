# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an operator is told of one squad."""

from __future__ import annotations

from muster.core.coordinator.base.views import SquadView
from muster.dashboard.squad_explanation import explain_squad, squad_parts
from muster.dashboard.squads_table import squad_rows

from .test_tables import summary, text_of

VOTERS = ('a', 'b', 'c')


def view(robot: str, leader: str = 'a') -> SquadView:
    return SquadView(robot=robot, squad='alpha', leader=leader, voters=VOTERS)


def test_it_says_how_many_voters_can_still_be_lost() -> None:
    told = [
        summary('a', is_fit=False, unfit_reason='it has fallen'),
        summary('b', task_id='task_0001'),
        summary('c', queued=2),
    ]
    (row,) = squad_rows(told, {one: view(one) for one in VOTERS})
    explained = explain_squad(row, told, {})
    assert explained.can_decide
    assert 'a leads alpha.' in explained.summary
    assert '3 of its 3 voters are reachable, and it needs 2' in explained.summary
    assert 'It could lose 1 more of them.' in explained.summary
    assert '1 of 3 robots are at work; 2 tasks wait there.' in explained.summary
    assert [one.condition for one in explained.robots] == ['unfit', 'well', 'well']
    assert 'it has fallen' in ''.join(map(text_of, squad_parts(explained)))


def test_without_a_majority_it_names_who_must_come_back() -> None:
    told = [summary('a', is_alive=False), summary('b', is_alive=False), summary('c')]
    (row,) = squad_rows(told, {'c': view('c', leader='')})
    explained = explain_squad(row, told, {})
    assert not explained.can_decide
    assert 'alpha has no leader.' in explained.summary
    assert 'until enough of a, b are back' in explained.summary
