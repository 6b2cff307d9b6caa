# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every failure of bodies in the table bites, says how that shows, and ends; and none claims to
have bitten where it changed nothing."""

from __future__ import annotations

import math
import random
from dataclasses import replace

import numpy as np
import pytest
from tests.radio.sites import HOUSE

from muster.core.types import Outcome, Pose2D, Stop, TaskSpec
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.faults.failures import FAILURES, MEND, Failure, Lasts
from muster.runtime.files.floor import Floor
from muster.runtime.files.world_file import Box
from muster.runtime.files.world_file import World as SiteFile
from muster.runtime.simulators import BRIDGED, LACKS
from muster.sites.derivation import derive_roadmap
from muster.skills.inspect import Inspect
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.policy_process import OF_POLICY_PROCESSES
from muster_sim.failures.registry import INJURIES
from muster_sim.requests import Obstruct
from muster_sim.ros import conversions
from muster_sim.ros.failure_port import WITHOUT_PHYSICS
from muster_sim.scene.obstacles import OBSTACLES
from muster_sim.scene.passages import Passages
from muster_sim.scene.radio import Radio
from muster_sim.sensors.suite import SensorSuite
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.snapshot import Snapshot, Whereabouts
from muster_sim.verdict import Verdict
from muster_sim.world import World
from muster_sim.worlds.office import office as generate_office

from .stage import open_floor, warehouse

pytestmark = pytest.mark.physics

LASTS_S = 1.2
LASTING = [name for name in INJURIES if FAILURES[name].lasts is not Lasts.AN_INSTANT]


def _world(robots: int, **options: object) -> World:
    starts = tuple(RobotStart(f'r{i}', (0.0, 3.0 * i, 0.0)) for i in range(robots))
    return World(Setup(open_floor(100.0), starts, hoist_after_s=0.0, **options))


def _walk(world: World, vx: float, seconds: float) -> dict[int, Verdict]:
    """Let everybody walk; returns the verdicts that came meanwhile."""
    verdicts = {}
    for _ in range(math.ceil(seconds / 0.02)):
        world.command_all(np.tile((vx, 0.0, 0.0), (len(world.names), 1)))
        world.step()
        verdicts.update(world.verdicts())
    return verdicts


def _wanted(robot: int, failure: str, **terms: object) -> Failure:
    if FAILURES[failure].lasts is not Lasts.AN_INSTANT:
        terms.setdefault('duration_s', LASTS_S)
    return Failure(f'r{robot}', failure, **terms)


@pytest.fixture(scope='module')
def broken() -> tuple[World, dict[int, Verdict], set[str]]:
    """One robot for each failure, all walking: the world afterwards, verdicts, and what ended."""
    world = _world(len(INJURIES))
    _walk(world, 0.5, 1.5)
    for robot, failure in enumerate(INJURIES):
        world.submit(robot, _wanted(robot, failure))
    verdicts = _walk(world, 0.5, 3.1)
    return world, verdicts, {event.detail for event in world.events() if event.kind == 'recovers'}


@pytest.mark.parametrize('failure', [one for one in INJURIES if one != 'camera_blackout'])
def test_a_failure_bites_and_says_how_that_shows(
    broken: tuple[World, dict[int, Verdict], set[str]], failure: str
) -> None:
    verdict = broken[1][list(INJURIES).index(failure)]
    assert verdict.accepted
    assert verdict.has_bitten, verdict.detail
    assert verdict.evidence


@pytest.mark.parametrize('failure', ['sensor_freeze', 'sensor_bias'])
def test_robots_walk_by_what_their_inertial_units_show(failure: str) -> None:
    world = _world(2)
    _walk(world, 0.5, 1.5)
    world.submit(1, Failure('r1', failure, sensor='imu', duration_s=9.0))
    verdict = _walk(world, 0.5, 3.0)[1]
    assert verdict.has_bitten, verdict.detail
    assert world.is_down.tolist() == [False, True]


def test_what_lasts_ends_after_its_time(
    broken: tuple[World, dict[int, Verdict], set[str]],
) -> None:
    world, _, ended = broken
    assert ended == set(LASTING)
    healthy = Injuries(*world.robots.angles.shape)
    for name, value in vars(healthy).items():
        np.testing.assert_array_equal(vars(world.failures.injuries)[name], value, err_msg=name)


def test_a_failure_may_strike_before_anything_has_moved() -> None:
    world = _world(len(INJURIES))
    for robot, failure in enumerate(INJURIES):
        world.submit(robot, _wanted(robot, failure))
    verdicts = _walk(world, 0.5, 3.1)
    assert len(verdicts) == len(INJURIES)
    assert all(verdict.accepted for verdict in verdicts.values())


def test_every_failure_of_the_table_belongs_to_somebody() -> None:
    of_bodies = {*INJURIES, *OF_POLICY_PROCESSES}
    assert sorted(FAILURES) == sorted([*of_bodies, *OBSTACLES, *WITHOUT_PHYSICS, MEND])
    assert FAILURES.keys() - LACKS[BRIDGED] == {*WITHOUT_PHYSICS, 'push', MEND}


def test_who_stands_still_does_not_feel_everything() -> None:
    failures = ('slippery_floor', 'brown_out', 'thermal_throttle', 'locked_joint')
    world = _world(len(failures))
    _walk(world, 0.0, 1.0)
    for robot, failure in enumerate(failures):
        world.submit(robot, _wanted(robot, failure, duration_s=0.0))
    for failure, verdict in sorted(_walk(world, 0.0, 3.1).items()):
        assert verdict.accepted
        assert not verdict.has_bitten, (failures[failure], verdict.detail)
    world.submit(9, Failure('r3', 'mend'))
    assert world.verdicts() == [(9, Verdict(True, True, 'ended: locked_joint'))]


def test_a_world_comes_back_with_what_was_broken_in_it() -> None:
    """Bullet itself remembers neither brakes nor friction."""
    world = _world(2)
    _walk(world, 0.4, 1.0)
    world.submit(0, _wanted(0, 'locked_joint', joints=('left_elbow_joint',)))
    world.submit(1, _wanted(1, 'slippery_floor', severity=0.7))
    _walk(world, 0.4, 0.3)
    saved = world.save()
    runs = []
    for _ in range(2):
        _walk(world, 0.4, 1.5)
        runs.append(world.robots.position.tobytes())
        world.restore(saved)
    assert runs[0] == runs[1]


def test_drifting_odometry_gains_its_error_steadily() -> None:
    world, sensors, errors = _world(1), SensorSuite(1, seed=0), []
    world.submit(0, Failure('r0', 'sensor_drift', severity=300.0))
    for _ in range(50):
        _walk(world, 0.0, 0.02)
        state = world.snapshot()
        errors.append(sensors.read(state).position[0, 0] - state.position[0, 0])
    assert errors[-1] - errors[0] == pytest.approx(0.3, abs=0.03)
    assert np.abs(np.diff(errors)).max() < 0.02


def test_topics_show_what_broken_sensors_show() -> None:
    world = _world(4)
    sensors = SensorSuite(4, seed=0)
    for robot, failure in enumerate(('sensor_dropout', 'sensor_freeze', 'sensor_bias')):
        world.submit(robot, _wanted(robot, failure))
    _walk(world, 0.5, 0.02)
    first = sensors.read(world.snapshot())
    _walk(world, 0.5, 1.0)
    state = world.snapshot()
    shown = sensors.read(state)
    assert [state.is_silent(robot, 'odometry') for robot in range(4)] == [
        True,
        False,
        False,
        False,
    ]
    assert (shown.position[1] == first.position[1]).all()
    off = shown.position[:, 0] - state.position[:, 0]
    assert off[2] == pytest.approx(0.3, abs=0.06)
    assert abs(off[3]) < 0.06


def test_a_black_camera_recognises_nothing_and_the_body_says_so() -> None:
    world = World(Setup(warehouse(), (RobotStart('one', (0.2, 0.0, 0.0), tier='kinematic'),)))
    before = world.snapshot()
    world.submit(1, Failure('one', 'camera_blackout', duration_s=2.0))
    verdicts = _walk(world, 0.0, 1.5)
    state: Snapshot = world.snapshot()
    assert verdicts[1].has_bitten
    assert '3 parcels' in verdicts[1].detail
    seen = [
        conversions.objects(one, 0, world.hands.names, world.setup).objects
        for one in (before, state)
    ]
    assert [len(one) for one in seen] == [3, 0]
    assert conversions.limits(before, 0).reason == ''
    assert list(conversions.limits(state, 0).lost_capabilities) == ['camera']


def test_radios_reach_as_far_as_they_are_told_and_not_through_shelves() -> None:
    places = {'a': (-2.2, 0.4, 0.0), 'b': (-2.2, 3.2, 0.0), 'c': (5.2, 0.0, 0.0)}
    starts = tuple(RobotStart(name, at, tier='kinematic') for name, at in places.items())
    world = World(Setup(warehouse(), starts))
    state = world.snapshot()
    radio = Radio(tuple(places), warehouse())
    assert radio.links(state).are_whole
    radio.begin(Failure('a', 'occlusion', duration_s=3.0), state.time_s)
    assert radio.links(state).cut == (('a', 'b'),)
    assert radio.severed(Failure('a', 'occlusion'), state) == {('a', 'b'): 'behind shelf_a'}
    radio.begin(Failure('a', 'radio_range', 5.0), state.time_s)
    assert radio.links(state).cut == (('a', 'b'), ('a', 'c'))
    world.step(151)
    assert radio.links(world.snapshot()).cut == (('a', 'c'),)
    assert radio.mend('a') == ['radio_range']
    assert radio.links(world.snapshot()).are_whole


def test_of_two_troubles_of_a_radio_the_worse_one_counts() -> None:
    names = ('a', 'b')
    starts = tuple(
        RobotStart(name, (at, 0.0, 0.0), tier='kinematic') for at, name in enumerate(names)
    )
    world = World(Setup(open_floor(), starts))
    radio = Radio(names, open_floor())
    for severity in (2.0, 0.5, 3.0):
        radio.begin(Failure('a', 'low_bandwidth', severity), 0.0)
        radio.begin(Failure('b', 'message_delay', 100.0 * severity), 0.0)
    links = radio.links(world.snapshot())
    assert links.bytes_per_s == {'a': 500.0}
    assert links.delay_s == {'b': 0.3}


def test_a_blind_robot_does_not_claim_to_have_looked() -> None:
    skill = Inspect(TaskSpec(kind='inspect', stops=(Stop('shelf_a_north'),)), warehouse())
    body = BodyView(0.0, Pose2D(-2.2, 3.2), Twist2D(), battery=1.0, is_fallen=False)
    assert skill.step(body).outcome is None
    blind = replace(body, now_s=1.0, lost_capabilities=frozenset({'camera'}))
    assert skill.step(blind).outcome is Outcome.ROBOT_FAILED


@pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
def test_crates_stop_who_walks_into_them_until_they_are_gone(tier: str) -> None:
    start = RobotStart('one', (-4.8, 3.4, 0.0), tier=tier)
    world = World(Setup(warehouse(), (start,)))
    passages = Passages(warehouse())
    state = world.snapshot()
    lane = passages.choose(0, Failure('one', 'blocked_aisle'), state)
    assert lane == ('shelf_a_north', 'north_mid')
    spot = passages.spot('blocked_aisle', lane, state)
    assert passages.witness(spot, state) == 0
    saved = world.save()
    world.submit(1, Obstruct('blocked_aisle', spot))
    assert len(world.snapshot().obstacles) == 6
    _walk(world, 0.6, 9.0)
    assert world.pose(0).x < spot.x
    world.restore(saved)
    assert not len(world.snapshot().obstacles)
    _walk(world, 0.6, 9.0)
    assert world.pose(0).x > spot.x


def test_a_door_jams_in_its_frame() -> None:
    office = derive_roadmap(generate_office(random.Random(0), rooms=4, docks=1))
    passages = Passages(office)
    state = World(
        Setup(office, (RobotStart('one', (0.0, 0.0, 0.0), tier='kinematic'),))
    ).snapshot()
    lane = passages.choose(0, Failure('one', 'jammed_door'), state)
    spot = passages.spot('jammed_door', lane, state)
    door = next(office.places[name] for name in lane if name.startswith('door'))
    assert (spot.x, spot.y) == (door.x, door.y)
    box = Box(name='leaf', center=(spot.x, spot.y), size=(0.08, 1.1, 2.0), yaw=spot.yaw)
    jammed = office.model_copy(update={'boxes': (*office.boxes, box)})
    through = [Pose2D(door.x, door.y + side) for side in (-0.8, 0.8)]
    assert Floor(office).is_clear(*through, margin=0.3)
    assert not Floor(jammed).is_clear(*through, margin=0.0)


def test_dead_spots_gaps_and_marked_lifts_take_the_radio_on_the_right_level() -> None:
    setup = Setup(SiteFile.model_validate(HOUSE), ())
    radio, top = Radio(('a', 'b'), setup.world, setup.site), setup.layout.offset('top')

    def offline(time_s: float, *xs: float) -> set[str]:
        return set(radio.links(Whereabouts(time_s, np.array([(x, 0, 0) for x in xs]))).offline)

    assert offline(0, 5.9, top + 6.1) == {'b'}
    radio.begin(Failure('a', 'dead_spot', center='lobby'), 0)
    assert offline(0, 3, top + 3) == {'b'}
    radio.begin(Failure('a', 'roaming', period_s=10), 1)
    assert [offline(at, 0, top) for at in (1, 5, 12)] == [{'a'}, set(), {'a'}]
    radio.mend('a')
    assert not offline(12, 3, top + 3)
