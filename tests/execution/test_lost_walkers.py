# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Somebody who walked out of sight is not taken to stand where they were last seen."""

import pytest

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PeopleConfig
from muster.execution.people.speed import Walk, lost_track, possible_places, speed_near_people
from muster.execution.seen_floor import Remembered

BACKWARDS = Walk(0j, 0.0, -1 + 0j, 0.3)
RULES = [PeopleConfig(field_m=1.0), PeopleConfig(separation_m=1.0)]


def speed_beside(config, unseen_s, stands, at=0.4 - 0.4j):
    person = Remembered(at, unseen_s, 0.0, 0.2, stands=stands)
    places = possible_places(lost_track(person, 10.0, config.speed), BACKWARDS)
    return speed_near_people(BACKWARDS, places, 0.2, FloorConfig(), config)


@pytest.mark.parametrize('config', RULES)
@pytest.mark.parametrize('unseen_s', [0.3, 0.6, 2.0, 3.9])
def test_a_robot_does_not_back_away_while_the_walker_may_be_overtaking_it(config, unseen_s):
    assert speed_beside(config, unseen_s, stands=False) == 0.0


@pytest.mark.parametrize('config', RULES)
@pytest.mark.parametrize(('unseen_s', 'stands'), [(0.6, True), (4.1, False)])
def test_it_backs_away_from_somebody_who_stood_or_has_had_time_to_pass(config, unseen_s, stands):
    assert speed_beside(config, unseen_s, stands) >= CREEP_SPEED
