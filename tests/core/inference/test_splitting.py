# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether models are split only where that pays."""

from __future__ import annotations

import numpy as np
import pytest

from muster.models.selection.splitting.plans import Host, Part, Plan, plans
from muster.models.selection.splitting.recipe import (
    below,
    beside,
    micro_batches,
    read_recipe,
    waves,
)

MB = 1_000_000
DETECTOR = (
    Part(0.02, 800_000, MB),
    Part(0.03, 50_000, MB),
    Part(0.05, 1_000, 4 * MB, has_columns=True),
)
"""0.1 s, of which the last layer takes half."""
PICTURE_BYTES = 300_000


def hosts(count: int, way_s: float = 0.002, room_bytes: float = float('inf')) -> list[Host]:
    """With a link of 100 Mbit/s, the first of them at home."""
    others = (
        Host(f'r{number}', 1.0, way_s, 12.5 * MB, room_bytes) for number in range(2, count + 1)
    )
    return [Host('r1', room_bytes=room_bytes), *others]


def best(found: list[Plan], kind: str) -> Plan:
    return next(plan for plan in found if plan.kind == kind)


def test_a_walking_policy_is_not_split() -> None:
    """Its answer takes a tenth of the way to another robot."""
    policy = [Part(0.0001, 1024, MB, has_columns=True)] * 4
    assert plans(policy, 400, hosts(5))[0] == Plan('whole', pytest.approx(0.0004), ('r1',))


def test_many_questions_are_dealt_out() -> None:
    found = plans(DETECTOR, PICTURE_BYTES, hosts(3), count=6)
    assert (found[0].kind, found[0].robots) == ('questions', ('r1', 'r2', 'r3'))
    # Two each: a picture takes 24 ms on its way, and 4 ms there and back.
    assert found[0].takes_s == pytest.approx(0.2 + 301_000 / (12.5 * MB) + 0.004)
    assert best(found, 'whole').takes_s == pytest.approx(0.6)


def test_one_question_is_worked_on_together_where_the_link_is_quick() -> None:
    found = plans(DETECTOR, PICTURE_BYTES, hosts(2))
    assert (found[0].kind, found[0].ends) == ('columns', (2, 3))
    assert found[0].takes_s == pytest.approx(0.05 + 0.025 + 50_500 / (12.5 * MB) + 0.004)
    assert plans(DETECTOR, PICTURE_BYTES, hosts(2, way_s=0.02))[0].kind == 'whole'


def test_a_model_that_no_robot_has_room_for_becomes_a_pipeline_cut_where_little_passes() -> None:
    found = plans(DETECTOR, PICTURE_BYTES, hosts(2, room_bytes=5 * MB), count=10)
    assert {plan.kind for plan in found} == {'pipeline', 'columns'}
    assert found[0].kind == 'pipeline'
    assert (found[0].robots, found[0].ends) == (('r1', 'r2'), (2, 3))
    assert found[0].takes_s == pytest.approx(0.1 + 51_000 / (12.5 * MB) + 0.004 + 9 * 0.05)
    assert plans(DETECTOR, PICTURE_BYTES, hosts(2, room_bytes=MB)) == []


def test_what_passes_between_two_other_robots_goes_through_the_one_that_asks() -> None:
    plan = next(one for one in plans(DETECTOR, PICTURE_BYTES, hosts(3)) if len(one.ends) == 3)
    bytes_sent = 800_000 + 2 * 50_000 + 1_000
    assert plan.takes_s == pytest.approx(0.1 + bytes_sent / (12.5 * MB) + 4 * 0.002)


def test_a_slow_robot_gets_fewer_questions() -> None:
    slow = Host('slow', speed=0.25)
    found = plans(DETECTOR, PICTURE_BYTES, [Host('r1'), slow], count=5)
    assert found[0] == Plan('questions', pytest.approx(0.4), ('r1', 'slow'))


def test_parts_are_put_together_as_the_recipe_says() -> None:
    assert read_recipe('front|left + right|back') == (('front',), ('left', 'right'), ('back',))
    left, right = np.zeros((2, 3), np.float32), np.ones((2, 1), np.float32)
    (joined,) = beside([(left,), (right,)])
    assert joined.tolist() == [[0, 0, 0, 1]] * 2
    with pytest.raises(ValueError, match='shorter'):
        beside([(left, left), (right,)])


def test_micro_batches_follow_each_other_so_that_all_parts_work_at_once() -> None:
    front, back = recipe = read_recipe('front|left+right')
    assert list(waves(recipe, 3)) == [
        {0: front},
        {1: front, 0: back},
        {2: front, 1: back},
        {2: back},
    ]


@pytest.mark.parametrize(('most', 'rows'), [(0, [5]), (2, [3, 2]), (9, [1] * 5)])
def test_micro_batches_have_all_rows_in_their_order(most: int, rows: list[int]) -> None:
    question = np.arange(10.0).reshape(5, 2), np.arange(5.0)
    batches = micro_batches(question, most)
    assert [len(one[0]) for one in batches] == rows
    np.testing.assert_equal(below(batches), question)


def test_arrays_of_unlike_rows_make_no_micro_batches() -> None:
    with pytest.raises(ValueError, match=r'there are \[2, 5\]'):
        micro_batches((np.ones(5), np.ones(2)), 2)
