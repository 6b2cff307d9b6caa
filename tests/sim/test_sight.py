# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots see in the pictures of their head cameras, and what becomes of work that depends on
it."""

from __future__ import annotations

import math
import subprocess
import sys

import pytest

from muster.core.types import ConfigurationError, Outcome
from muster.execution.skills import SkillStep, Trouble
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import open_network
from muster.runtime.faults.failures import Failure
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import Parcel, Person, Place, World
from muster.skills.inspect import Inspect
from muster.skills.sightings import question, sightings
from muster_sim.bodies.head_camera import HeadCamera
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics


def studio() -> World:
    """A crate and a person in the north, a dock in the west, and nothing in the south."""
    return World(
        name='studio',
        bounds=(-8, -8, 8, 8),
        places={
            'north': Place(x=0, y=0, yaw=math.pi / 2),
            'south': Place(x=0, y=-1, yaw=-math.pi / 2),
            'west': Place(x=-1, y=0, yaw=math.pi),
            'shelf': Place(x=-0.5, y=2.5),
            'desk': Place(x=0.8, y=3),
            'plate': Place(x=-3.5, y=0, kind='dock'),
        },
        parcels=(Parcel(name='crate', place='shelf', size=(0.4, 0.4, 0.4)),),
        people=(Person(places=('desk', 'desk'), rests_s=1000.0),),
        lanes=(('north', 'desk'), ('north', 'south'), ('north', 'west')),
    )


def look_for(kind: str, place: str, stage: Stage | None = None) -> SkillStep:
    """How an inspection ends."""
    stage = stage or Stage(studio(), {'a': (0.0, -0.5, 0.0)}, tier='kinematic')
    spec = task('inspect', place, duration_s=0.5, parameters=f'{{"find": "{kind}"}}')
    stage.perform('a', Inspect(spec, stage.floor))
    assert stage.run(60.0)
    return stage.ends['a']


@pytest.mark.parametrize(
    ('kind', 'place', 'away_m'),
    [('parcel', 'north', 2.5), ('person', 'north', 3.1), ('dock', 'west', 2.5)],
)
def test_an_inspection_is_done_when_the_detector_has_seen_the_thing(
    kind: str, place: str, away_m: float
) -> None:
    end = look_for(kind, place)
    assert end.outcome is Outcome.SUCCEEDED
    told = f'looked at {place}, saw a {kind} '
    assert end.detail.startswith(told)
    assert float(end.detail.removeprefix(told).split()[0]) == pytest.approx(away_m, abs=0.4)


@pytest.mark.parametrize(('kind', 'place'), [('parcel', 'south'), ('fallen robot', 'north')])
def test_what_is_not_there_has_not_been_inspected(kind: str, place: str) -> None:
    end = look_for(kind, place)
    assert (end.outcome, end.trouble) == (Outcome.TASK_FAILED, Trouble.NOT_SEEN)
    assert end.detail.startswith(f'no {kind} at {place}: 0 of ')


def test_a_robot_with_a_black_camera_leaves_the_search_to_another_one() -> None:
    """Even if nothing but the missing pictures tells that it is black."""
    stage = Stage(studio(), {'a': (0.0, -0.5, 0.0)}, tier='kinematic')
    stage.world.submit(1, Failure('a', 'camera_blackout'))
    end = look_for('parcel', 'north', stage)
    assert (end.outcome, end.trouble) == (Outcome.ROBOT_FAILED, Trouble.BLIND)
    assert stage.snapshot.sensor_faults


@pytest.mark.parametrize('rung', ['full', 'int8', 'tiny', 'geometry'])
def test_each_detector_of_the_ladder_sees_what_is_there(rung: str) -> None:
    file, paths = read_ladder(find_config('head_camera', 'ladders'))
    detector, _ = open_network(paths[[one.name for one in file.rungs].index(rung)])
    world = SimulatedWorld(Setup(studio(), (RobotStart('a', (0.0, 0.0, math.pi / 2)),)))
    camera = HeadCamera(studio(), robots=1)
    picture = camera.look(0, world.snapshot())
    world.close()
    camera.close()
    (answer,) = detector((question(picture),))
    ahead = {one.kind: one.ahead_m for one in sightings(answer)}
    assert ahead == {'parcel': pytest.approx(2.3, abs=0.4), 'person': pytest.approx(2.9, abs=0.4)}


def test_only_what_cameras_know_can_be_looked_for() -> None:
    with pytest.raises(ConfigurationError, match="find is 'dog', but cameras know person, parcel"):
        Inspect(task('inspect', 'north', parameters='{"find": "dog"}'), studio())


def test_the_detector_without_a_network_needs_no_pybullet() -> None:
    """Robots have none, and it is their last rung."""
    program = "import sys; sys.modules['pybullet'] = None; import muster_sim.sight.geometry"
    subprocess.run([sys.executable, '-c', program], check=True)
