# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Somebody who leaves the picture without ever being measured may be anywhere in their bound."""

import numpy as np
import pytest
from pytest import approx

from muster.core.people_reading import SeenPerson
from muster.execution.people.memory import PeopleMemory
from muster.execution.seen_floor import Surroundings, View


def view(taken_at, corners=(0, 3 + 2j, 3 + 3j)):
    return View(np.array(corners, complex), 0j, 1, 1.0, taken_at, Surroundings(way=[5 + 0j]))


@pytest.mark.parametrize(
    ('far', 'feared'), [(2 - 0.8j, [2 - 0.3j]), (2 - 0.2j, [2]), (2 - 2j, [])]
)
def test_the_far_end_of_a_bound_is_remembered_nearer_to_the_path(far, feared):
    memory = PeopleMemory()
    memory.update([SeenPerson(far / 3, far)], view(0.0), 0j)
    memory.update([], view(0.5), 0j)
    assert [one.person.at for one in memory.unseen] == approx([far / 3, *feared])
    memory.update([], view(1.0, (0, 4 - 5j, 4 + 5j)), 0j)
    assert not memory.unseen
