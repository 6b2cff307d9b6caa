# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers that are remembered: for whom, and for how long."""

from __future__ import annotations

import numpy as np
from hypothesis import given
from hypothesis import strategies as st

from muster.models.selection.memory import Memory
from muster.models.selection.verdict import Values


def row(*values: float) -> tuple[Values, ...]:
    return (np.array([values], np.float32),)


def test_questions_that_hardly_differ_share_an_answer_for_a_while() -> None:
    memory = Memory(alike=0.1, lasts_s=1.0)
    memory.note(row(0.51, 2.0), row(7.0), now=0.0)
    assert memory.recall(row(0.55, 2.05), now=0.9) == row(7.0)
    assert memory.recall(row(0.65, 2.0), now=0.9) == ()
    assert memory.recall(row(0.51, 2.0), now=1.0) == (), 'too old'
    assert memory.hits.rate == 1 / 2


def test_what_nobody_asked_for_longest_makes_room() -> None:
    memory = Memory(alike=0.0, lasts_s=9.0, room_bytes=8)
    memory.note(row(1.0), row(1.0), now=0.0)
    memory.note(row(2.0), row(2.0), now=0.0)
    assert memory.recall(row(1.0), now=1.0)
    memory.note(row(3.0), row(3.0), now=1.0)
    assert [bool(memory.recall(row(one), now=2.0)) for one in (1.0, 2.0, 3.0)] == [
        True,
        False,
        True,
    ]


def test_nothing_is_remembered_unless_it_is_wanted() -> None:
    memory = Memory(alike=1.0, lasts_s=0.0)
    memory.note(row(1.0), row(1.0), now=0.0)
    assert memory.recall(row(1.0), now=0.0) == ()


@given(
    st.floats(-1e3, 1e3, width=32),
    st.floats(-1e3, 1e3, width=32),
    st.sampled_from([0.01, 0.5, 20]),
)
def test_who_shares_an_answer_is_no_further_apart_than_allowed(
    one: float, other: float, alike: float
) -> None:
    memory = Memory(alike, lasts_s=1.0)
    memory.note(row(one), row(1.0), now=0.0)
    if memory.recall(row(other), now=0.5):
        assert abs(one - other) <= alike * 1.01
