# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What RMF's tools send becomes what the team does, or an error that says what would."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from muster.core.types import Cancel, Interrupt, Stop, Submit, TaskSpec
from muster.extensions.open_rmf.rules.errors import Fault, RequestError
from muster.extensions.open_rmf.rules.requests import TOKEN, TYPES, request_of

from .tools import FLEET, NOW, compose, direct, dispatch


def spec_of(text: str) -> TaskSpec:
    request = request_of('r', text, FLEET)
    assert isinstance(request, Submit)
    return request.spec


def transfer(place: str, *skus: str, quantity: int = 1) -> dict[str, Any]:
    payload = [{'sku': sku, 'quantity': quantity} for sku in skus]
    return {'place': place, 'handler': 'a_dispenser', 'payload': payload}


GO = ('go_to_place', {'one_of': [{'waypoint': 'a'}]})
TO_C = ('go_to_place', 'c')
ANYWHERE = ('go_to_place', {'one_of': ['a', 'b']})
CAUTIOUS = {
    'activity': {'category': 'go_to_place', 'description': 'a'},
    'on_cancel': [{'category': 'go_to_place', 'description': 'b'}],
}
CARELESS = {'activity': CAUTIOUS['activity']}
LOOK = {'category': 'inspect', 'description': {'of': 'label'}, 'use_tool_sink': False}


@pytest.mark.parametrize(
    ('category', 'description', 'kind', 'places'),
    [
        ('patrol', {'places': ['a', 'b'], 'rounds': 2}, 'go_to', 'a b a b'),
        ('patrol', {'places': [{'waypoint': 'a'}]}, 'go_to', 'a'),
        ('delivery', {'pickup': transfer('a'), 'dropoff': transfer('b')}, 'carry_parcel', 'a b'),
        ('compose', compose(GO, ('go_to_place', {'place': 'b'}), TO_C), 'go_to', 'a b c'),
        ('compose', compose(GO, ('perform_action', LOOK)), 'inspect', 'a'),
        ('clean', {'zone': 'hall'}, 'clean', 'hall'),
        (
            'compose',
            compose(('pickup', transfer('a')), ('dropoff', transfer('b'))),
            'carry_parcel',
            'a b',
        ),
    ],
)  # fmt: skip
def test_what_comes_down_to_one_skill_is_that_skill_at_those_places(
    category: str, description: Any, kind: str, places: str
) -> None:
    spec = spec_of(dispatch(category, description))
    assert (spec.kind, spec.requester) == (kind, 'ann')
    assert spec.stops == tuple(Stop(place=name) for name in places.split())


def test_skills_get_what_the_request_says_of_the_thing_or_the_action() -> None:
    delivery = {'pickup': transfer('a', 'parcel_1'), 'dropoff': transfer('b', 'parcel_1')}
    assert json.loads(spec_of(dispatch('delivery', delivery)).parameters)['parcel'] == 'parcel_1'
    action = {**LOOK, 'unix_millis_action_duration_estimate': 2500}
    spec = spec_of(dispatch('compose', compose(GO, ('perform_action', action))))
    assert json.loads(spec.parameters)['of'] == 'label'
    assert spec.duration_s == 2.5


@pytest.mark.parametrize(
    ('category', 'description', 'fault', 'says'),
    [
        ('dance', {}, Fault.UNSUPPORTED, 'patrol, delivery, clean, compose'),
        ('patrol', {'places': 'dock'}, Fault.MALFORMED, '`request.description.places`'),
        ('patrol', {'places': []}, Fault.MALFORMED, 'at least one place'),
        ('patrol', {'places': ['a'], 'rounds': 10**12}, Fault.REFUSED, 'send several tasks'),
        ('patrol', {'places': [7]}, Fault.UNSUPPORTED, 'by the names in its world file'),
        ('delivery', {'pickup': transfer('a')}, Fault.MALFORMED, '`dropoff`'),
        (
            'delivery',
            {'pickup': transfer('a', 'soda'), 'dropoff': transfer('b', 'tea')},
            Fault.REFUSED,
            'no pickup before it takes tea',
        ),
        ('compose', {'phases': []}, Fault.MALFORMED, 'no activity'),
        ('compose', compose(('dance', {})), Fault.UNSUPPORTED, 'go_to_place, perform_action'),
        ('compose', compose(('pickup', transfer('a'))), Fault.REFUSED, 'nothing drops off'),
        ('compose', compose(ANYWHERE), Fault.UNSUPPORTED, 'give one place'),
        (
            'compose',
            compose(('pickup', transfer('a', 'soda', quantity=2)), TO_C),
            Fault.REFUSED,
            'one thing at a time',
        ),
        ('compose', {'phases': [CAUTIOUS, CARELESS]}, Fault.UNSUPPORTED, 'on_cancel'),
    ],
)  # fmt: skip
def test_what_does_not_is_refused_with_what_would(
    category: str, description: Any, fault: Fault, says: str
) -> None:
    with pytest.raises(RequestError, match=says) as raised:
        request_of('r', dispatch(category, description), FLEET)
    assert raised.value.fault is fault


def test_a_task_for_one_robot_names_it() -> None:
    assert spec_of(direct('G1_2')).robot == 'g1_2'
    for text, says in (
        (direct('g1_9'), 'has g1_1, g1_2'),
        (direct('g1_1', fleet='other'), 'the only fleet here is warehouse'),
    ):
        with pytest.raises(RequestError, match=says):
            request_of('r', text, FLEET)


@pytest.mark.parametrize('kind', ['cancel_task_request', 'kill_task_request'])
def test_tasks_are_taken_back(kind: str) -> None:
    text = json.dumps({'type': kind, 'task_id': 'task_0001', 'labels': ['app=dashboard']})
    assert request_of('r', text, FLEET) == Cancel('r', 'task_0001')


def test_times_are_understood_on_the_wall_clock_and_on_simulated_time() -> None:
    def start(fleet_now: float, asked_s: float) -> float:
        text = dispatch(
            'patrol', {'places': ['a']}, unix_millis_earliest_start_time=asked_s * 1000
        )
        request = request_of('r', text.replace('.0', ''), replace(FLEET, now=fleet_now))
        assert isinstance(request, Submit)
        return request.spec.earliest_start_s

    assert start(NOW, NOW + 60) == NOW + 60
    assert start(100.0, NOW + 60) == 160.0
    assert start(100.0, 130) == 130.0
    assert start(NOW + 30, NOW + 20) == NOW + 50, "the sender's clock is behind"
    assert start(NOW - 30, NOW) == 0.0, 'it is ahead'
    assert start(NOW, NOW - 5) == 0.0, 'at once'


def test_urgent_tasks_come_first() -> None:
    patrol = {'places': ['a']}
    urgent = dispatch('patrol', patrol, priority={'type': 'binary', 'value': 1})
    assert spec_of(urgent).priority > spec_of(dispatch('patrol', patrol)).priority


def test_beside_other_fleets_only_what_names_this_one_is_taken() -> None:
    beside = replace(FLEET, is_alone=False)
    foreign = [
        dispatch('patrol', {'places': ['a']}),
        direct('g1_1', fleet='other'),
        json.dumps({'type': 'cancel_task_request', 'task_id': 'patrol.dispatch-3'}),
        json.dumps({'type': 'dance'}),
        'no JSON',
    ]
    assert [request_of('r', text, beside) for text in foreign] == [None] * 5
    assert isinstance(request_of('r', direct('g1_1'), beside), Submit)


@pytest.mark.parametrize('kind', ['cancel', 'kill', 'interrupt', 'resume'])
def test_of_two_teams_beside_a_dispatcher_only_the_owner_answers_for_a_task(kind: str) -> None:
    teams = [replace(FLEET, name=name, is_alone=False) for name in ('north', 'north.annex')]

    def answers(task_id: str) -> list[str]:
        fields = {'for_task': task_id, 'for_tokens': [TOKEN]} if kind == 'resume' else {}
        text = json.dumps({'type': f'{kind}_task_request', **(fields or {'task_id': task_id})})
        return [getattr(request_of('r', text, team), 'task_id', '') for team in teams]

    assert answers('task_0001') == ['', '']
    assert answers(f'{teams[0].prefix}task_0001') == ['task_0001', '']
    assert answers(f'{teams[1].prefix}task_0001') == ['', 'task_0001']


def test_a_task_is_interrupted_and_resumed_by_its_token() -> None:
    text = json.dumps({'type': 'interrupt_task_request', 'task_id': 't'})
    assert request_of('r', text, FLEET) == Interrupt('r', 't')
    resume = {'type': 'resume_task_request', 'for_task': 't', 'for_tokens': [TOKEN]}
    assert request_of('r', json.dumps(resume), FLEET) == Interrupt('r', 't', False)
    with pytest.raises(RequestError, match='only token'):
        request_of('r', json.dumps({**resume, 'for_tokens': ['7']}), FLEET)


FIELDS = (
    *('places', 'phases', 'activity', 'category', 'description', 'activities', 'place', 'rounds'),
    *('payload', 'pickup', 'dropoff', 'one_of', 'waypoint', 'orientation'),
)
JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=8),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(
            st.sampled_from(FIELDS),
            inner | st.sampled_from(['sequence', 'go_to_place', 'perform_action', 'pickup', 'a']),
            max_size=4,
        )
    ),
    max_leaves=12,
)


@settings(max_examples=100, deadline=None)
@given(
    kind=st.sampled_from([*TYPES]),
    category=st.sampled_from(['patrol', 'delivery', 'compose']) | JSON,
    description=JSON,
    more=st.dictionaries(
        st.sampled_from(['priority', 'labels', 'requester', 'unix_millis_earliest_start_time']),
        JSON,
    ),
)
def test_whatever_comes_is_translated_or_refused(
    kind: str, category: Any, description: Any, more: dict[str, Any]
) -> None:
    request = {'category': category, 'description': description, **more}
    message = {'type': kind, 'request': request, 'robot': 'g1_1', 'fleet': 'warehouse'}
    try:
        found = request_of('r', json.dumps(message), FLEET)
    except RequestError as error:
        assert str(error)
    else:
        assert isinstance(found, Submit)
        assert found.spec.parameters


LONE_SURROGATE = dispatch('patrol', {'places': ['\ud800']})


@pytest.mark.parametrize('text', ['', '{', '[' * 100_000, LONE_SURROGATE, '1e999', '[]', 'null'])
def test_what_is_no_request_is_called_malformed(text: str) -> None:
    with pytest.raises(RequestError) as raised:
        request_of('r', text, FLEET)
    assert raised.value.fault is Fault.MALFORMED
