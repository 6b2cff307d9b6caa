# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which robots take the seats that are free in a group of squads."""

from __future__ import annotations

import pytest

from muster.core.hierarchy.parent.seating import choose_spares


@pytest.mark.parametrize(
    ('seated', 'well', 'count', 'learners', 'expected'),
    [
        ('a1 a2 b1 b2', 'a3 b3 c2', 1, '', 'c2'),  # no seat is with squad c
        ('a1 a2 b1 c1', 'a3 b3 c2', 1, '', 'b3'),
        ('a1 b1 c1', 'a2 b2 c2', 2, '', 'a2 b2'),
        ('a1 b1', 'c1 c2 a2', 3, '', 'c1 a2 c2'),
        ('a1 a2 b1 b2', 'a3 c2', 1, 'a3', 'a3'),  # it has the log already
        ('a1 b1 c1', 'a2', 2, '', 'a2'),
        ('a1 b1 c1', 'a2 b2', 0, '', ''),
    ],
)
def test_free_seats_go_to_squads_with_few(
    seated: str, well: str, count: int, learners: str, expected: str
) -> None:
    robots = (*seated.split(), *well.split())
    spares = choose_spares(
        seated.split(),
        {robot: robot[0] for robot in well.split()},
        {robot: robot[0] for robot in robots},
        count,
        tuple(learners.split()),
    )
    assert spares == expected.split()
