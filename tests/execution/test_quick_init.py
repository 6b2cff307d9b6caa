# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A dataclass with the quick `__init__` behaves as one with the standard one."""

import dataclasses
import inspect
import pickle
from dataclasses import dataclass, field

import pytest

from muster.execution.quick_init import quick_init


@quick_init
@dataclass(frozen=True)
class Reading:
    name: str
    metres: float = 1.0
    notes: list[str] = field(default_factory=list)


def test_arguments_and_defaults_are_those_of_the_fields():
    assert list(inspect.signature(Reading).parameters) == ['name', 'metres', 'notes']
    assert dataclasses.astuple(Reading('a')) == ('a', 1.0, [])
    assert Reading('a').notes is not Reading('a').notes
    assert Reading('a', 2.0, ['x']) == Reading(notes=['x'], metres=2.0, name='a')
    for arguments in ({}, {'name': 'a', 'feet': 3}):
        with pytest.raises(TypeError):
            Reading(**arguments)


def test_it_stays_frozen_and_can_be_copied():
    reading = Reading('a')
    with pytest.raises(dataclasses.FrozenInstanceError):
        reading.metres = 2.0
    assert dataclasses.replace(reading, metres=2.0) == Reading('a', 2.0)
    assert pickle.loads(pickle.dumps(reading)) == reading


def test_a_class_that_checks_its_fields_is_refused():
    @dataclass(frozen=True)
    class Checked:
        metres: float

        def __post_init__(self):
            raise ValueError

    with pytest.raises(TypeError, match='Checked'):
        quick_init(Checked)
