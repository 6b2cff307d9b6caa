# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How simulated people walk, and what robots sense of them."""

import math
from types import SimpleNamespace

import numpy as np
import pytest

from muster.core.floor.people import PeopleConfig
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.pedestrians import BUMPS_M, Pedestrians
from muster.simulation.bodies.terrain import Terrain
from muster.testing import VirtualTeam

SHELF = {'name': 'shelf', 'center': [2, 2], 'size': [2, 0.5, 2], 'yaw': 0.3}
DOOR = {'name': 'gate', 'lane': ['west', 'east'], 'automatic': True}


def hall(*people, **more):
    places = {'west': {'x': 0, 'y': 0}, 'east': {'x': 8, 'y': 0}}
    people = [{'places': ['west', 'east'], 'speed': 1.0, 'rests_s': 1, **one} for one in people]
    fields = {'name': 'hall', 'bounds': [-6, -6, 12, 6], 'lanes': [['west', 'east']]}
    return World(**fields | more, places=places, people=people)


def walk(world, robot, seconds):
    """Return the track of a world's person, beside a robot whose position depends on the time."""
    people, track = Pedestrians(world, 0.1), []
    for now in np.arange(0.0, seconds, 0.1):
        people.tick(now, np.array([robot(now)], float))
        track.append(people.poses[0, :2].copy())
    assert np.hypot(*np.diff(track, axis=0).T).max() <= 0.1 + 1e-9
    return np.array(track)


def sensing(people, config, **more):
    agenda = Agenda()
    terrain = Terrain(hall(**more), agenda, people=config)
    terrain.bodies['r'] = SimpleNamespace(pose=Pose2D(2.0, 0.0), has_fallen=False)
    terrain.people.update(people)
    return agenda, terrain


@pytest.mark.parametrize('aside_m', [0.0, 0.2, -0.2])
def test_somebody_who_does_not_look_bumps_into_a_robot_and_goes_round(aside_m):
    track = walk(hall({'looks': False}), lambda now: (4, aside_m), 11)
    assert BUMPS_M <= np.hypot(*(track - (4, aside_m)).T).min() < BUMPS_M + 0.1
    assert track[0, 0] < 0.2 and track[:, 0].max() > 7.8


def test_somebody_who_cannot_get_round_a_robot_turns_back():
    walls = [{'start': [2, y], 'end': [6, y]} for y in (-0.7, 0.7)]
    track = walk(hall({'looks': False}, walls=walls), lambda now: (4, 0), 18)
    assert 3.3 < track[:, 0].max() < 4 and track[60:, 0].min() < 0.2
    assert np.abs(track[:, 1]).max() < 0.45


def test_a_follower_walks_behind_a_robot_and_then_returns_to_the_way():
    track = walk(hall({'follows_s': 6}), lambda now: (1, min(1 + now / 2, 5)), 20)
    assert math.dist(track[55], (1, 3.75)) == pytest.approx(1.0, abs=0.15)
    assert np.abs(track[100:, 1]).min() < 0.1


def test_somebody_lingers_in_a_doorway():
    track = walk(hall({'lingers_s': 5}, doors=[DOOR]), lambda now: (0, 5), 16)
    assert 50 <= (np.abs(track[:, 0] - 4) < 0.11).sum() <= 55 and track[:, 0].max() > 7.8


def test_a_line_of_sight_is_hidden_where_it_has_no_clearance():
    floor = floor_of(hall(boxes=[SHELF]))
    starts, ends = np.random.default_rng(0).uniform(0, 4, (2, 300, 2))
    clearance, hidden = floor.line_clearance(starts, ends, 0.01), floor.hides(starts, ends)
    assert hidden[clearance < 0].all() and not hidden[clearance > 0.01].any()
    assert 50 < hidden.sum() < 250


def test_a_robot_senses_people_late_and_only_in_the_open_within_its_range_and_view():
    spots = {'open': (4, -1), 'far': (5, -4), 'behind': (0, 0), 'shelf': (2, 3), 'door': (5, 0)}
    people = {name: Pose2D(*at) for name, at in spots.items()}
    config = PeopleConfig(sight_m=4.0, view_deg=200.0)
    agenda, terrain = sensing(people, config, boxes=[SHELF], doors=[DOOR])
    agenda.run(0.21)
    assert terrain.neighbours('r') == ()
    agenda.run(1.01)
    terrain.people['open'] = Pose2D(3.0, -1.0)
    agenda.run(1.21)
    assert terrain.neighbours('r') == terrain.people_near('r').poses == (people['open'],)
    assert terrain.people_near('r').age_s == pytest.approx(0.21)
    del terrain.building.shut['gate']
    agenda.run(1.5)
    assert terrain.neighbours('r') == (Pose2D(3.0, -1.0), people['door'])


def test_a_team_without_the_section_senses_people_at_once_and_through_shelves():
    _, terrain = sensing({'ann': Pose2D(2.0, 3.0)}, None, boxes=[SHELF])
    assert terrain.neighbours('r') == (Pose2D(2.0, 3.0),) and terrain.people_near('r') is None


def test_a_test_places_locates_and_removes_people():
    team = VirtualTeam('lobby')
    team.place_person('ann', 'reception')
    team.place_person('bob', Pose2D(1.0, 3.0))
    team.place_person('ann', (0.0, 3.0))
    team.remove_person('bob')
    people = team.true_people()
    assert people['ann'] == Pose2D(0.0, 3.0) and 'person_0' in people and 'bob' not in people
    for name in ('bob', 'person_0'):
        with pytest.raises(ConfigurationError, match='place_person'):
            team.remove_person(name)
    for name, at in (('person_0', 'lift'), ('ann', (99.0, 0.0)), ('ann', Pose2D(0, 0, 0, 'roof'))):
        with pytest.raises(ConfigurationError):
            team.place_person(name, at)
