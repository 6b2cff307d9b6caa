# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Requests of the kinds that RMF's scripts make, judged by a team's own checks."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.requests.intake import flaw_in_form, reason_to_refuse
from muster.core.ledger.ledger import Ledger
from muster.core.types import Response, Submit, TaskSpec
from muster.extensions.open_rmf.rules.desk import ApiDesk
from muster.runtime.configure import coordinator_config
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

from .test_requests import transfer
from .tools import FLEET, NOW, compose, dispatch

CONFIG = coordinator_config(*read_team(find_config('warehouse', 'teams')), 'g1_1')
CONFIG = replace(CONFIG, motion=replace(CONFIG.motion, battery_j=3e6))
"""With a battery that lasts for the longest patrol here, 4 km."""
A, B, C = 'pick_north', 'shelf_a_north', 'south_east'


def accepted(text: str, **skills: SkillProfile) -> TaskSpec:
    """The task that a team ends up with."""
    config, desk = replace(CONFIG, skills={**CONFIG.skills, **skills}), ApiDesk()
    limits = {kind: one.max_stops for kind, one in config.skills.items()}
    request = desk.hear('r', text, replace(FLEET, limits=limits))
    assert isinstance(request, Submit)
    reason = flaw_in_form(request) or reason_to_refuse(request, config, Ledger(), (), NOW)
    desk.answered(Response(request.request_id, not reason, 'task_0001', reason))
    ((_, answer),) = desk.outbox
    assert json.loads(answer)['success'], answer
    return request.spec


def steps(spec: TaskSpec) -> list[str]:
    return [' '.join((one.kind, *(stop.place for stop in one.stops))) for one in spec.steps]


def action(name: str) -> tuple[str, Any]:
    description = {'category': name, 'description': {}}
    return 'perform_action', {**description, 'unix_millis_action_duration_estimate': 60000}


def go(place: Any) -> tuple[str, Any]:
    return 'go_to_place', place


@pytest.mark.parametrize(('rounds', 'most_stops'), [(2, 1), (10, 8), (100, 1), (250, 8)])
def test_a_patrol_of_any_length_visits_its_places_in_order(rounds: int, most_stops: int) -> None:
    patrol = dispatch('patrol', {'places': [A, B], 'rounds': rounds})
    spec = accepted(patrol, go_to=SkillProfile(max_stops=most_stops))
    assert [stop.place for step in spec.steps for stop in step.stops] == [A, B] * rounds


def test_an_action_at_several_places_takes_the_skills_own_time_at_each() -> None:
    look = action('inspect')
    spec = accepted(dispatch('compose', compose(go(A), look, go(B), look, action('hold'))))
    assert steps(spec) == [f'inspect {A}', f'inspect {B}', f'hold {B}']
    assert {step.duration_s for step in spec.steps} == {0.0}
    assert accepted(dispatch('compose', compose(go(A), look))).duration_s == 0.0


@pytest.mark.parametrize('name', ['light', 'confirm'])
def test_the_robot_walks_to_an_action_that_takes_no_place(name: str) -> None:
    text = dispatch('compose', compose(go(A), action(name)))
    spec = accepted(text, light=SkillProfile(min_stops=0, max_stops=0))
    assert steps(spec) == [f'go_to {A}', name]


def test_an_orientation_is_the_heading_of_the_walk() -> None:
    text = dispatch('compose', compose(go({'one_of': [{'waypoint': A, 'orientation': -0.5}]})))
    (step,) = accepted(text).steps
    assert json.loads(step.parameters) == {'yaw': -0.5}


def test_several_deliveries_are_one_trip_each() -> None:
    pickups = [('pickup', transfer(A, sku)) for sku in ('tea', 'tea', 'parcel_1')]
    ends = ((B, 'parcel_1'), (C, 'tea'), (B, 'tea'))
    dropoffs = [('dropoff', transfer(*one)) for one in ends]
    spec = accepted(dispatch('compose', compose(*pickups, *dropoffs)))
    assert steps(spec) == [f'carry_parcel {A} {goal}' for goal, _ in ends]
    assert [step.parameters for step in spec.steps] == ['{"parcel":"parcel_1"}', '', '']
    two = {'pickup': transfer(A, 'tea', quantity=2), 'dropoff': transfer(B)}
    assert steps(accepted(dispatch('delivery', two))) == [f'carry_parcel {A} {B}'] * 2


def test_work_between_pickup_and_dropoff_and_a_clean_up() -> None:
    description = compose(
        go(A), ('pickup', transfer(A)), go(B), action('confirm'), ('dropoff', transfer(C))
    )
    description['phases'][0]['on_cancel'] = [{'category': 'go_to_place', 'description': A}]
    spec = accepted(dispatch('compose', description))
    assert steps(spec) == [f'pick {A}', f'go_to {B}', 'confirm', f'drop {C}']
    assert [step.kind for step in spec.on_cancel] == ['go_to']


def test_labels_carry_over_as_far_as_the_team_takes_them() -> None:
    text = dispatch('patrol', {'places': [A]}, labels=['order=7=a', 'night', '=x', 'n' * 99])
    assert accepted(text).labels == {'order': '7=a', 'night': ''}
