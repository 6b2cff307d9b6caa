# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Parameters that are nested almost as deeply as Python can parse harm nobody else."""

import json

import pytest

from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.task import Task
from muster.core.loads import Access, named_load, split_hint, with_access
from muster.core.operations.stations import values_flaw
from muster.core.parameters import MOST_LEVELS, read_parameters, with_parameters
from muster.core.types import Stop, TaskSpec
from muster.execution.results import result_flaw
from muster.execution.skills import Result

from .plant import done, move, plant


def nested(levels, **members):
    return json.dumps(members | {'deep': None}).replace('null', '[' * levels + ']' * levels)


def from_depth(frames, call):
    return from_depth(frames - 1, call) if frames else call()


def test_a_replica_with_a_deeper_stack_grants_the_same_task(tmp_path):
    with plant(tmp_path, {'T': 'conveyor'}) as team:
        done(team, move(team, 'conveyor', 'rack', 'T'))
        ledger = team.simulation.ledger
        for levels in (MOST_LEVELS, 920, 940):
            spec = TaskSpec(
                kind='pick', stops=(Stop('bin'),), parameters=nested(levels, parcel='T')
            )
            task = Task(id='deep', request_id='deep', spec=spec)
            granted = spec_for_attempt(ledger, task)
            assert from_depth(100, lambda task=task: spec_for_attempt(ledger, task)) == granted


def test_the_deepest_readable_parameters_take_further_members():
    text = with_parameters(nested(MOST_LEVELS - 1, parcel='T'), {'force': 3})
    assert (named_load(text), read_parameters(text)['force']) == ('T', 3)


def test_brackets_in_text_are_no_levels():
    assert read_parameters(json.dumps({'note': '["' * 2000})) == {'note': '["' * 2000}


@pytest.mark.parametrize('text', [nested(MOST_LEVELS, last_seen={}), '[1]', 'plain text'])
def test_parameters_that_cannot_be_read_pass_unchanged(text):
    spec = TaskSpec(kind='pick', parameters=text)
    assert with_parameters(text, {'force': 3}) == with_access(text, Access(source='a')) == text
    assert split_hint(spec) == (spec, None)


def test_values_that_only_a_newer_python_could_read_are_refused():
    values = {'deep': json.loads('[' * MOST_LEVELS + ']' * MOST_LEVELS)}
    assert values_flaw(values) and result_flaw(Result(values))
    assert not values_flaw({'deep': [[[1]]]})
