# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The checker of I22 blames a robot for what it could have avoided, and for nothing else."""

import math

import pytest
from tests.virtual_plant import GRID, Plant

from muster.core.floor.config import FloorConfig
from muster.core.types import Pose2D
from muster.core.waits import WaitKind
from muster.execution.skills import SensedPeople
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.people import (
    FIELD_BROKEN,
    SEPARATION_BROKEN,
    WALKED_INTO,
    Encounters,
    Motion,
)
from muster.simulation.referees.referee import InvariantViolationError


def judge(person, speed=0.5, separation_m=0.0, sensed_from_s=0.0, seconds=4.0, field_m=0.0):
    """Return what is counted for a robot that walks along x and is at 0 after 4 s."""
    told = []
    judged = Encounters(
        {'r': FloorConfig()}, 1.6, lambda robot, text: told.append(text), field_m=field_m
    )
    for now in (tick / 10 for tick in range(round(10 * seconds))):
        people = {'ann': Pose2D(*at)} if (at := person(now)) else {}
        sensed = people if now >= sensed_from_s else {}
        here = Pose2D(speed * (now - 4.0), 0.0)
        judged.see(now, {'r': Motion(here, complex(speed), sensed, separation_m)}, people)
    assert len(told) == sum(judged.counts.values())
    return {what: n for what, n in (judged.counts | judged.exemptions).items() if n}


@pytest.mark.parametrize(
    ('person', 'options', 'found'),
    [
        (lambda now: (0.3, 0), {}, WALKED_INTO),
        (lambda now: (0.3, 4.0 - now), {}, WALKED_INTO),
        (lambda now: (0.3, 0.6), {}, None),
        (lambda now: (-0.3 + 0.5 * (now - 4), 0), {}, None),
        (lambda now: (0.3, 0), {'speed': 0.0}, None),
        (lambda now: (0.3, 0), {'sensed_from_s': 3.0}, Exemption.PERSON_HIDDEN),
        (lambda now: now > 3 and (0.3, 0), {}, Exemption.PERSON_PLACED),
        (lambda now: (0.3, min(1.0, 1.5 * (4 - now))), {}, Exemption.PERSON_STEPPED_IN),
        (lambda now: (0.4, 0.7), {'field_m': 1.0}, FIELD_BROKEN),
        (lambda now: (0.4, 0.7), {'field_m': 1.0, 'speed': 0.15}, None),
        (lambda now: (0.6, 4.3 - now), {'field_m': 1.0, 'speed': 0.15}, FIELD_BROKEN),
        (lambda now: (-0.7 + 0.5 * (now - 4), 0), {'field_m': 1.0}, None),
        (
            lambda now: (0.6, min(1.5, 6.4 - 1.5 * now)),
            {'field_m': 1},
            Exemption.PERSON_STEPPED_IN,
        ),
        (lambda now: (4.3 - now, min(1.1, 4.7 - now)), {'field_m': 1}, FIELD_BROKEN),
        (lambda now: (0, 0.9), {'separation_m': 1.0}, SEPARATION_BROKEN),
        (lambda now: (0.9, 0), {'separation_m': 1.0, 'speed': 0.1}, SEPARATION_BROKEN),
        (lambda now: (-0.9, 0), {'separation_m': 1.0, 'speed': 0.1}, None),
        (lambda now: (0, 0.6 + 3 * (4 - now)), {'separation_m': 1.0}, Exemption.PERSON_TOO_FAST),
    ],
)
def test_an_encounter_is_counted_once_as_what_it_was(person, options, found):
    assert judge(person, **options) == ({found: 1} if found else {})


@pytest.mark.parametrize(
    ('speed', 'behind_m', 'found'),
    [
        (0.15, 0.6, {Exemption.PERSON_STEPPED_IN}),
        (0.15, 1.8, {WALKED_INTO, SEPARATION_BROKEN}),
        (0.25, 0.6, {WALKED_INTO, SEPARATION_BROKEN}),
    ],
)
def test_a_robot_that_is_overtaken_is_to_blame_if_it_was_too_fast_or_had_time_to_stop(
    speed, behind_m, found
):
    def person(now):
        return max(-behind_m, 1.2 * (now - 4)), 0

    assert judge(person, speed, separation_m=1.0, seconds=4.15).keys() == found


def test_a_robot_that_has_just_crept_past_somebody_needs_time_to_stop_when_they_set_off():
    def person(now):
        walked_s = max(0.0, now - 3.8)
        return 1.1 * walked_s - 0.06, 0.6 - 0.5 * walked_s

    found = judge(person, 0.15, separation_m=0.59, seconds=4.1)
    assert found == {Exemption.PERSON_STEPPED_IN: 1}


@pytest.mark.parametrize(
    ('turns_s', 'found'), [(3.7, Exemption.PERSON_STEPPED_IN), (math.inf, FIELD_BROKEN)]
)
def test_a_robot_that_sets_off_answers_for_the_course_that_it_knew_then(turns_s, found):
    judged = Encounters({'r': FloorConfig()}, 1.6, lambda *_: None, field_m=1.0)
    x, lane = 0.0, 1.12 if turns_s < 4 else 0.95
    for now in (tick / 10 for tick in range(41)):
        speed, turned_s = max(0.0, 1.6 * (now - 3.5)), max(0.0, now - turns_s)
        x += speed / 10
        people = {'ann': Pose2D(0.7 * (now - turned_s - 3.3), lane - 0.6 * turned_s)}
        judged.see(now, {'r': Motion(Pose2D(x, 0.0), complex(speed), people, 0.0)}, people)
    assert [what for what, n in (judged.counts | judged.exemptions).items() if n] == [found]


def test_a_robot_that_walks_on_after_it_has_sensed_a_hidden_person_is_to_blame():
    found = judge(lambda now: (0.9, 0.6), separation_m=1.5, sensed_from_s=3.0, seconds=5.0)
    assert found == {Exemption.PERSON_HIDDEN: 1, SEPARATION_BROKEN: 1}


@pytest.mark.parametrize(
    ('people', 'kind'), [({}, WALKED_INTO), ({'separation_m': 1}, SEPARATION_BROKEN)]
)
def test_a_robot_that_ignores_its_detections_breaks_i22(tmp_path, monkeypatch, people, kind):
    monkeypatch.setattr(Terrain, 'people_near', lambda *_: SensedPeople())
    plant = Plant(tmp_path, people=people)
    with pytest.raises(InvariantViolationError, match=r'^I22 .* ann'), plant:
        plant.place_person('ann', (GRID['s0'][0] + 2.5, GRID['s0'][1]))
        plant.client.submit('go_to', ['s2']).wait(30)
    assert plant.encounters[kind] == 1 and plant.encounters['nearest_m'] < 1.0
    assert 'I22' not in plant.unchecked and 'I22' in Plant(tmp_path).unchecked


def test_a_long_wait_for_a_person_is_true_and_so_is_its_alert(tmp_path):
    with Plant(tmp_path, people={'separation_m': 1}) as plant:
        plant.simulation.limit_waits(True)
        plant.place_person('ann', 's1')
        order = plant.client.submit('go_to', ['s1'])
        plant.run(170)
        assert 'a person to move on' in plant.alert('robot_stuck').text
        plant.remove_person('ann')
        plant.finish(order)
    assert plant.encounters['nearest_m'] > 1.0


def test_a_wait_for_a_person_who_is_not_there_breaks_i16(tmp_path, monkeypatch):
    monkeypatch.setattr(Terrain, 'people_near', lambda *_: SensedPeople((Pose2D(4.0, 0.0),), 0.2))
    false_cause = f'^I16 .* false cause of the kind {WaitKind.PERSON.value}'
    with (
        pytest.raises(InvariantViolationError, match=false_cause),
        Plant(tmp_path, people={}) as plant,
    ):
        plant.client.submit('go_to', ['s1']).wait(60)
