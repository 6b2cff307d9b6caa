# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Humanoids in PyBullet whose own inference nodes look at their pictures, and at each other's."""

from __future__ import annotations

import subprocess
from collections import Counter
from pathlib import Path

import pytest
from conftest import ROBOTS, SIMULATED, Start
from muster_msgs.msg import BodyLimits, SensedObjects, Stop, Task, TaskRequest, TaskSpec
from std_msgs.msg import Bool
from wire import RobotProcesses, Wire

from muster.client.ros.injector import Bite, Injector
from muster.ros.base import qos
from muster.runtime.faults.failures import Failure

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.physics, pytest.mark.slow]

FILES = {
    'studio.yaml': """
name: studio
bounds: [-4, -4, 6, 4]
places: {lookout: {x: 0.6, y: 0.0}, nearer: {x: 1.2, y: 0.0}, shelf: {x: 3.5, y: 0.0}}
lanes: [[lookout, nearer], [nearer, shelf]]
parcels: [{name: crate, place: shelf, size: [0.4, 0.4, 0.4]}]
""",
    'trio.yaml': """
team: trio
world: studio.yaml
coordination: {timing: wifi}
robots:
  - {name: r1, squad: alpha, start: [0, 0, 0], capabilities: [walk, camera]}
  - {name: r2, squad: alpha, start: [-2, 2, 0], capabilities: [walk]}
  - {name: r3, squad: alpha, start: [-2, -2, 0], capabilities: [walk]}
skills:
  inspect: {requires: [walk, camera], stops: [1, 1]}
""",
    'poisoned.py': """
import numpy as np
INPUTS = ((1, 120, 160, 4),)
def answer(question):
    return np.full((1, 24, 7), np.nan)
""",
}
LADDER = """
ladder: head_camera
period_s: 0.4
deadline_s: 0.4
stuck_calls: 0
safe_speed_factor: 0.5
rungs: [{{name: only, model: '{model}', in_process: true}}]
"""
Models = dict[str, subprocess.Popen[str]]


@pytest.fixture
def team_file(tmp_path: Path) -> Path:
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    return tmp_path / 'trio.yaml'


@pytest.fixture
def models(robots: RobotProcesses, team_file: Path, start: Start) -> Models:
    """The inference nodes of a simulated team at work. The detector of r1 is of no use."""
    start('muster_sim', '--team', team_file, '--ros-args', '-p', 'robots_detect:=true')
    started = {}
    for robot in ROBOTS:
        robots.start(robot, *SIMULATED)
        model = 'poisoned.py' if robot == 'r1' else 'muster_sim:models/sight_full.onnx'
        ladder = team_file.with_name(f'{robot}.yaml')
        ladder.write_text(LADDER.format(model=model))
        options = [f'--robot={robot}', f'--ladder={ladder}']
        options += [f'--share-with={other}' for other in ROBOTS if other != robot]
        started[robot] = start('muster_inference', *options, '--ros-args', *SIMULATED)
    return started


@pytest.mark.soak
def test_a_robot_without_a_detector_sees_by_neighbours_though_one_is_slow_and_one_lost(
    wire: Wire, models: Models
) -> None:
    seen, falls, limits = [], [], []
    wire.node.create_subscription(SensedObjects, '/r1/sightings', seen.append, qos.SENSORS)
    wire.node.create_subscription(Bool, '/r1/is_fallen', falls.append, qos.SENSORS)
    wire.node.create_subscription(BodyLimits, '/r1/limits', limits.append, qos.SENSORS)
    wire.until(lambda: wire.team and all(one.is_fit for one in wire.team.robots), 'a team')
    wire.until(lambda: answers(wire)['by r2'] and answers(wire)['by r3'], 'both answer')
    wire.until(lambda: any(one.speed_factor == 0.5 for one in limits), 'r1 is to walk slowly')
    wire.until(lambda: any(picture.objects for picture in seen), 'it sees something')

    inject(wire, Failure('r2', 'message_delay', severity=250.0))
    further(wire, 'by r3', 10)
    before = answers(wire)
    find_the_parcel(wire, 'lookout')
    assert answers(wire)['by r2'] == before['by r2']

    models['r3'].kill()
    further(wire, 'unanswered', 5)
    assert further(wire, 'unanswered', 10).keys() == {'unanswered'}, 'r2 is too slow, r3 is gone'

    inject(wire, Failure('r2', 'mend'))
    further(wire, 'by r2', 5)
    find_the_parcel(wire, 'nearer')
    assert not answers(wire)['by r1']
    assert {one.data for one in falls} == {False}


def find_the_parcel(wire: Wire, place: str) -> None:
    """Have r1 walk to a place, and see it from there."""
    find = '{"find": "parcel"}'
    spec = TaskSpec(kind='inspect', stops=[Stop(place=place)], robots_needed=1, parameters=find)
    wire.ask(TaskRequest(request_id=place, operation=TaskRequest.SUBMIT, spec=spec))
    wire.until(
        lambda: (place, Task.DONE) in [(one.request_id, one.state) for one in wire.tasks.tasks],
        f'the parcel found from {place}',
    )


def answers(wire: Wire) -> Counter[str]:
    """What became of the pictures of r1 so far."""
    status = wire.diagnostics.get('r1: head_camera shared')
    return Counter({one.key: int(one.value) for one in status.values} if status else {})


def further(wire: Wire, what: str, count: int) -> Counter[str]:
    """What becomes of its next pictures, until so many have fared so."""
    before = answers(wire)
    wire.until(lambda: (answers(wire) - before)[what] >= count, f'{count} more {what}')
    return answers(wire) - before


def inject(wire: Wire, failure: Failure) -> None:
    bites: list[Bite] = []
    injector = Injector(wire.node)
    wire.until(lambda: injector.is_ready, 'the simulator')
    injector.inject(failure, bites.append)
    wire.until(lambda: bites, failure.failure)
    assert bites[0].has_bitten, bites[0].detail
