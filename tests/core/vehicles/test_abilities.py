# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle's size and abilities, and the legs into which it divides a task."""

import pytest

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import Factsheet
from muster.core.services.vehicles.types.profile import described
from muster.core.services.vehicles.types.work import (
    STANDARD_ACTIONS,
    CannotDoError,
    Leg,
    is_loaded,
    legs_of,
)
from muster.core.types import Step, Stop, TaskSpec

CART, NEEDS = VehicleConfig('cart'), {'scan': ['camera'], 'carry_parcel': ['hands'], 'go_to': []}


@pytest.mark.parametrize(
    ('stated', 'sheet', 'expected'),
    [
        ({}, None, (0.6, True, 1, 1)),
        ({}, Factsheet(radius_m=9, speed=2, most_loads=3), (5, False, 2, 3)),
        ({}, Factsheet(radius_m=1, lacks_outline=True), (1, True, 1, 1)),
        (
            {'radius_m': 0.4, 'speed': 0.5, 'most_loads': 2},
            Factsheet(radius_m=1, speed=2, most_loads=3, lacks_outline=True),
            (0.4, False, 0.5, 2),
        ),
    ],
)
def test_the_team_file_outranks_the_factsheet_and_a_later_leader_keeps_both(
    stated, sheet, expected
):
    config = VehicleConfig('cart', **stated)
    made = described(None, config, sheet, NEEDS)
    assert (made.radius_m, made.is_size_guessed, made.speed, made.most_loads) == expected
    assert (made.profile.motion['speed'], made.profile.quantities) == (0.7 * made.speed, {})
    assert described(made, config, None, NEEDS) == made


def test_the_radius_covers_the_load_and_shrinks_only_when_the_vehicle_says_so():
    made = None
    for load_m, radius_m in (
        (0.6, 0.6),
        (0.901, 0.91),
        (0.82, 0.91),
        (None, 0.91),
        (0.92, 0.92),
        (0.8, 0.8),
        (9, 5),
        (0, 0.6),
    ):
        made = described(made, CART, None, NEEDS, load_radius_m=load_m)
        assert (made.radius_m, made.empty_radius_m) == (radius_m, 0.6 * (radius_m > 0.6))


def test_a_vehicle_has_the_capabilities_of_the_actions_that_it_offers():
    made = described(
        None, CART, Factsheet(actions=('scan', 'pick', 'go_to'), payload_kg=30), NEEDS
    )
    assert made.actions == {'scan': 'scan', 'pick': 'pick'}
    assert (made.profile.capabilities, made.profile.quantities) == (
        ('camera', 'vehicle'),
        {'payload_kg': 30},
    )
    assert described(made, CART, None, NEEDS) == made
    assert described(made, CART, Factsheet(), NEEDS).profile.capabilities == ('hands', 'vehicle')
    assert described(made, VehicleConfig('cart', actions={}), None, NEEDS).actions == {}
    assert described(made, VehicleConfig('cart', is_commanded=False), None, NEEDS).profile is None


def legs(kind, places='', charger='z', **fields):
    spec = TaskSpec(kind=kind, stops=tuple(map(Stop, places)), **fields)
    return list(legs_of(spec, STANDARD_ACTIONS, charger, lambda stop: stop.place))


def test_a_task_is_divided_into_drives_and_actions():
    carry = legs('carry_parcel', 'ab', parameters='{}')
    assert carry == [Leg(0, 'pick', 'a', 'pick', '{}'), Leg(0, 'drop', 'b', 'drop', '{}')]
    assert [is_loaded([*carry, *carry][:n]) for n in range(4)] == [False, True, False, True]
    assert legs('pick', 'abc') == [
        Leg(0, 'go_to', 'a'),
        Leg(0, 'go_to', 'b'),
        Leg(0, 'pick', 'c', 'pick'),
    ]
    assert (
        legs('charge')
        == legs('charge', 'z')
        == [Leg(0, 'charge', 'z', 'startCharging'), Leg(0, 'fill')]
    )
    steps = tuple(Step(kind=x) for x in ('pick', 'confirm', 'drop'))
    assert legs('mission', steps=steps, first_step=1) == [
        Leg(1, 'confirm'),
        Leg(2, 'drop', '', 'drop'),
    ]


@pytest.mark.parametrize(
    ('kind', 'places', 'fields'),
    [
        ('go_to', 'a', {'robots_needed': 2}),
        ('go_to', ['a', ''], {}),
        ('scan', 'a', {}),
        ('charge', 'a', {}),
        ('charge', '', {'charger': ''}),
        ('carry_parcel', 'abc', {}),
    ],
)
def test_what_a_vehicle_cannot_do_is_refused(kind, places, fields):
    with pytest.raises(CannotDoError):
        legs(kind, places, **fields)
