# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is said to Open-RMF's tools has the form that RMF publishes.

Its JSON schemas are part of the ROS package `rmf_api_msgs`. Where that is installed, or
RMF_API_SCHEMAS names the folder `schemas` of its source, they judge as well.
"""

from __future__ import annotations

import json
import os
import random
import sys
from collections.abc import Iterator
from functools import cache, partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import jsonschema
import msgspec
import pytest
import referencing

from muster.core.types import Pose2D, Response, Severity, TaskState
from muster.extensions.open_rmf.rules.desk import ApiDesk
from muster.extensions.open_rmf.rules.requests import TOKEN
from muster.extensions.open_rmf.rules.states import fleet_state, task_log, task_state

from .published import FORMS
from .test_states import asked_by_rmf, mission_of_three, team_of_four
from .tools import FLEET, NOW, direct, dispatch

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / 'tools'))

from fuzz.mangling import mangled

CHANGES = 300
"""Of each message."""


def schemas() -> Path | None:
    prefixes = os.environ.get('AMENT_PREFIX_PATH', '').split(os.pathsep)
    installed = [Path(prefix) / 'share' / 'rmf_api_msgs' / 'schemas' for prefix in prefixes]
    places = [Path(os.environ.get('RMF_API_SCHEMAS', 'nowhere')), *installed]
    return next((place for place in places if place.is_dir()), None)


@cache
def judge(name: str) -> jsonschema.Draft202012Validator | None:
    """RMF's own schema of that name, where there is one."""
    folder = schemas()
    if folder is None:
        return None
    known = {path.stem: json.loads(path.read_text()) for path in folder.glob('*.json')}
    resources = [referencing.Resource.from_contents(schema) for schema in known.values()]
    registry = referencing.Registry().with_resources((one.id(), one) for one in resources)
    return jsonschema.Draft202012Validator(known[name], registry=registry)


def has_form(name: str, value: Any) -> bool:
    try:
        msgspec.convert(value, FORMS[name])
    except msgspec.ValidationError:
        return False
    return True


def messages() -> Iterator[tuple[str, Any]]:
    """Everything that is said to RMF's tools, and what the other tests ask for as they do."""
    for state in TaskState:
        shown = task_state(asked_by_rmf(state, robot='g1_1', detail='why'), 'warehouse')
        yield 'task_state_update', {'type': 'task_state_update', 'data': shown}
        mission = task_state(mission_of_three(state, is_interrupted=True), 'warehouse', 'w.')
        yield 'task_state_update', {'type': 'task_state_update', 'data': mission}
    log = task_log('task_0001', 7, NOW, Severity.WARNING, 'released')
    yield 'task_log_update', {'type': 'task_log_update', 'data': log}
    located = SimpleNamespace(pose=Pose2D(1.0, 2.0, 0.5))
    fleet = fleet_state(team_of_four(), {'a': located}, 'warehouse', 'L1', NOW)
    yield 'fleet_state_update', {'type': 'fleet_state_update', 'data': fleet}
    patrol = dispatch('patrol', {'places': ['dock'], 'rounds': 1})
    cancel = json.dumps({'type': 'cancel_task_request', 'task_id': 'task_0001'})
    interrupt = json.dumps({'type': 'interrupt_task_request', 'task_id': 'task_0001'})
    resume = {'type': 'resume_task_request', 'for_task': 'task_0001', 'for_tokens': [TOKEN]}
    requests = {'dispatch': patrol, 'robot': direct('g1_1'), 'cancel': cancel}
    requests |= {'interrupt': interrupt, 'resume': json.dumps(resume)}
    for kind, asked in requests.items():
        yield f'{kind}_task_request', json.loads(asked)
        for is_accepted in (True, False):
            desk = ApiDesk()
            assert desk.hear('r', asked, FLEET)
            desk.answered(Response('open-rmf/r', is_accepted, 'task_0001', reason='why not'))
            yield f'{kind}_task_response', json.loads(desk.outbox[0][1])


MESSAGES = [(name, json.loads(json.dumps(value))) for name, value in messages()]


@pytest.mark.parametrize(('name', 'value'), MESSAGES)
def test_messages_have_the_published_form(name: str, value: Any) -> None:
    msgspec.convert(value, FORMS[name])
    official = judge(name)
    if official is not None:
        official.validate(value)


@pytest.mark.parametrize(('name', 'value'), MESSAGES)
def test_rmf_takes_what_has_this_form(name: str, value: Any) -> None:
    """So the forms are no laxer than its schemas."""
    official = judge(name)
    if official is None:
        pytest.skip('rmf_api_msgs is not installed, and RMF_API_SCHEMAS is not set')
    rng = random.Random(name)
    changed = (mangled(rng, value) for _ in range(CHANGES))
    for one in filter(partial(has_form, name), changed):
        official.validate(one)


def test_a_misspelt_field_is_noticed() -> None:
    _, update = MESSAGES[0]
    update = {**update, 'data': {**update['data'], 'catgeory': 'patrol'}}
    assert not has_form('task_state_update', update)
