# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real processes of an earlier release and of this one work in one team."""

from __future__ import annotations

import itertools
import json
import math
import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
from lone_body import Body
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec, Tensor
from muster_msgs.srv import Infer
from tiny_models import write_ladder
from wire import RobotProcesses, Wire

from muster.core.types import Pose2D
from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
RELEASES = {
    '0.1.0': ('866afaf9', 'muster_sim.skills.go_to:GoTo'),
    '0.2.0': ('66696256', 'muster.skills.go_to:GoTo'),
    '0.3.0': ('e9dfdb56', 'muster.skills.go_to:GoTo'),
    '0.4.0': ('6bd86fe2', 'muster.skills.go_to:GoTo'),
    '0.5.0': ('6677e5e0', 'muster.skills.go_to:GoTo'),
    '0.6.0': ('e9b8783c', 'muster.skills.go_to:GoTo'),
}
"""The commit of each, and where it has the skill `go_to`."""
ROOT = Path(__file__).parents[2]
ALL = ('r1', 'r2', 'r3')
BODY_WIDTH = 0.5
NO_NUMBA = "import sys; sys.modules['numba'] = None"
"""Kernels run uncompiled: the exported source has no cache of them."""


@pytest.fixture
def old(request: pytest.FixtureRequest, tmp_path: Path, robots: RobotProcesses) -> str:
    """A prelude that makes a robot one of an earlier release; by default of the first."""
    robots.forks = False
    version = getattr(request, 'param', '0.1.0')
    commit, go_to = RELEASES[version]
    folder = tmp_path / commit
    if shutil.which('git') is None:
        pytest.skip('git is not installed')
    export = ['git', '-C', str(ROOT), 'archive', commit, 'src', 'sim', 'config', 'package.xml']
    archive = subprocess.run(export, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f'commit {commit} is not in this clone: fetch the whole history')
    folder.mkdir()
    subprocess.run(['tar', '-x', '-C', str(folder)], input=archive.stdout, check=True)
    # Hides the installed entry points, which name modules of this release.
    info = folder / 'src' / f'muster_ros-{version}.dist-info'
    info.mkdir()
    (info / 'METADATA').write_text(f'Name: muster-ros\nVersion: {version}\n')
    skills = f'[muster.skills]\ngo_to = {go_to}\n'
    (info / 'entry_points.txt').write_text(skills)
    paths = [str(folder / 'src'), str(folder / 'sim')]
    return (
        f'{NO_NUMBA}; sys.path[:0] = {paths!r}; import muster\n'
        f'assert muster.__file__.startswith({paths[0]!r}), muster.__file__'
    )


def done(wire: Wire) -> set[str]:
    tasks = wire.tasks.tasks if wire.tasks else ()
    return {task.request_id for task in tasks if task.state == Task.DONE}


def await_robot(robots: RobotProcesses, wire: Wire, robot: str) -> None:
    """Wait until the robot's present process holds a lease."""

    def is_back() -> bool:
        status = wire.status.get(robot)
        is_new = status is not None and status.process_id == robots.pid(robot)
        return is_new and status.lease_remaining_s > 0

    wire.until(is_back, f'{robot} at work')


def work(wire: Wire, request_id: str) -> None:
    spec = TaskSpec(kind='go_to', stops=[Stop(place='west')], robots_needed=1, exclusive=True)
    wire.until(lambda: wire.requests.get_subscription_count() >= 3, 'all robots hear requests')
    request = TaskRequest(request_id=request_id, operation=TaskRequest.SUBMIT, spec=spec)
    repeat = wire.node.create_timer(0.5, lambda: wire.requests.publish(request))
    wire.until(lambda: request_id in done(wire), f'{request_id} done')
    repeat.cancel()


@pytest.mark.soak
def test_a_team_is_upgraded_one_robot_at_a_time_and_then_survives_a_wiped_disk(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], old: str
) -> None:
    for robot in ALL:
        robots.start(robot, prelude=old)
    for robot in ALL:
        await_robot(robots, wire, robot)
    work(wire, 'before')

    # The leader goes last but one, so that robots of each release follow a leader of the other.
    leader = wire.status['r1'].leader
    first, last = (robot for robot in ALL if robot != leader)
    for robot in (first, leader, last):
        assert 'features_enabled' not in wire.kinds()
        assert robots.stop(robot) == 0
        robots.start(robot, prelude=NO_NUMBA)
        await_robot(robots, wire, robot)
        work(wire, f'after {robot}')
    wire.until(lambda: 'features_enabled' in wire.kinds(), 'the new features')
    assert 'envelope_dropped' not in wire.kinds()
    assert 'ledger_unreadable' not in wire.warnings()

    robots.kill(first)
    shutil.rmtree(robots.data / first)
    robots.start(first, prelude=NO_NUMBA)
    await_robot(robots, wire, first)
    wire.until(lambda: sum(one.code == 'log_replaced' for one in wire.alerts) >= 2, 'the alerts')
    assert [one.is_active for one in wire.alerts if one.code == 'log_replaced'] == [True, False]
    work(wire, 'wiped')
    assert done(wire) == {'before', 'wiped', *(f'after {robot}' for robot in ALL)}


class Shuttle:
    """Keeps the robots walking through the one aisle between two halls, and watches them."""

    AISLE_X = (2.0, 3.5)
    ENDS = (('w1', 'e1'), ('e2', 'w2'), ('w3', 'e3'))
    """Of each robot's walk; it starts at the first."""
    PLACES = (
        *((f'w{n}', 0.0, 1.2 * (n - 2)) for n in (1, 2, 3)),
        *((f'e{n}', 5.5, 1.2 * (n - 2)) for n in (1, 2, 3)),
        ('west', 1.2, 0.0),
        ('east', 4.3, 0.0),
    )

    def __init__(self, wire: Wire, team_file: Path) -> None:
        self.has_orders = True
        self.asked = {robot: [f'{robot} 0'] for robot in ALL}
        self.entries: list[str] = []
        """Robots that have walked into the aisle."""
        self.contacts: list[tuple[str, str]] = []
        self._inside: set[str] = set()
        self._touching: set[tuple[str, str]] = set()
        self._wire = wire
        poses = {name: Pose2D(x, y) for name, x, y in self.PLACES}
        starts = {robot: poses[ends[0]] for robot, ends in zip(ALL, self.ENDS, strict=True)}
        self._write_files(team_file, starts)
        self._bodies = {robot: Body(wire.node, robot, start) for robot, start in starts.items()}
        wire.node.create_timer(0.5, self._ask)
        wire.node.create_timer(0.05, self._watch)

    def _write_files(self, team_file: Path, starts: dict[str, Pose2D]) -> None:
        middle, length = sum(self.AISLE_X) / 2, self.AISLE_X[1] - self.AISLE_X[0]
        world = {
            'name': 'hall',
            'bounds': [-2, -3, 7.5, 3],
            'boxes': [
                {'name': name, 'center': [middle, y], 'size': [length, 2.4, 1.6]}
                for name, y in (('south', -1.8), ('north', 1.8))
            ],
            'places': {name: {'x': x, 'y': y} for name, x, y in self.PLACES},
            'lanes': [
                ['west', 'east'],
                *([f'{hall[0]}{n}', hall] for hall in ('west', 'east') for n in (1, 2, 3)),
            ],
        }
        team = {
            'team': 'trio',
            'world': 'hall.yaml',
            'robots': [
                {'name': name, 'squad': 'a', 'start': [at.x, at.y, 0], 'capabilities': ['walk']}
                for name, at in starts.items()
            ],
            'skills': {'go_to': {'requires': ['walk'], 'stops': [1, 8]}},
            'coordination': {'timing': 'wifi'},
        }
        team_file.with_name('hall.yaml').write_text(json.dumps(world))
        team_file.write_text(json.dumps(team))

    def _goal(self, robot: str) -> str:
        return self.ENDS[ALL.index(robot)][len(self.asked[robot]) % 2]

    def _ask(self) -> None:
        finished = done(self._wire)
        for robot, asked in self.asked.items():
            if asked[-1] in finished and self.has_orders:
                asked.append(f'{robot} {len(asked)}')
            spec = TaskSpec(
                kind='go_to',
                stops=[Stop(place=self._goal(robot))],
                parameters=json.dumps({'_muster': {'robot': robot}}),
            )
            request = TaskRequest(request_id=asked[-1], operation=TaskRequest.SUBMIT, spec=spec)
            self._wire.requests.publish(request)

    def _watch(self) -> None:
        poses = {robot: body.pose for robot, body in self._bodies.items()}
        inside = {one for one, at in poses.items() if self.AISLE_X[0] < at.x < self.AISLE_X[1]}
        self.entries += inside - self._inside
        self._inside = inside
        touching = {
            (a, b)
            for a, b in itertools.combinations(ALL, 2)
            if math.hypot(poses[a].x - poses[b].x, poses[a].y - poses[b].y) < BODY_WIDTH
        }
        self.contacts += touching - self._touching
        self._touching = touching

    def await_entry(self, *robots: str) -> None:
        """Wait until one of these robots walks into the aisle."""
        self.entries.clear()
        self._wire.until(lambda: {*robots} & {*self.entries}, f'{robots} in the aisle', 120.0)


@pytest.mark.timeout(400)
@pytest.mark.parametrize(
    ('old', 'lacks'),
    [
        pytest.param('0.3.0', 'kept_waits', marks=pytest.mark.soak),
        pytest.param('0.4.0', '', marks=pytest.mark.soak),
        pytest.param('0.5.0', 'stops', marks=pytest.mark.soak),
        ('0.6.0', 'editions'),
    ],
    indirect=['old'],
)
def test_a_team_at_work_keeps_its_bodies_apart_while_it_is_upgraded_robot_by_robot(
    robots: RobotProcesses, wire: Wire, old: str, lacks: str
) -> None:
    """`lacks` is a ledger feature that the old release does not have, if there is one."""

    def has_new_features() -> bool:
        enabled = (one.detail for one in wire.events if one.kind == 'features_enabled')
        return bool(lacks) and any(lacks in one for one in enabled)

    def upgrade(robot: str) -> None:
        assert not has_new_features()
        assert robots.stop(robot) == 0
        robots.forks = True
        robots.start(robot)
        await_robot(robots, wire, robot)

    shuttle = Shuttle(wire, robots.team_file)
    for robot in ALL:
        robots.start(robot, prelude=old)
    for robot in ALL:
        await_robot(robots, wire, robot)
    shuttle.await_entry(*ALL)

    leader = wire.status['r1'].leader
    first, last = (robot for robot in ALL if robot != leader)
    upgrade(first)
    upgrade(leader)
    shuttle.has_orders = False
    asked, before = {one for some in shuttle.asked.values() for one in some}, done(wire)
    wire.until(lambda: done(wire) - before, 'a walk that ends in the mixed team', patience_s=120.0)
    upgrade(last)
    if lacks:
        wire.until(has_new_features, 'the new features')
    wire.until(lambda: done(wire) == asked, 'the end of all walks', patience_s=120.0)

    assert not shuttle.contacts
    assert not {'envelope_dropped', 'task_failed'} & set(wire.kinds())
    alerts = {one.code for one in wire.alerts if one.is_active}
    assert not alerts & {
        'ledger_unreadable',
        'internal_error',
        'files_differ',
        'floor_unprotected',
    }
    wire.until(lambda: all(wire.status[robot].is_fit for robot in ALL), 'all robots fit')


@pytest.mark.soak
@pytest.mark.timeout(400)
@pytest.mark.parametrize('old', ['0.2.0'], indirect=True)
def test_a_robot_among_those_of_release_0_2_stands_and_alerts_until_all_are_upgraded(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], old: str
) -> None:
    def upgrade(robot: str) -> None:
        assert robots.stop(robot) == 0
        robots.forks = True
        robots.start(robot)
        await_robot(robots, wire, robot)

    for robot in ALL:
        robots.start(robot, prelude=old)
    for robot in ALL:
        await_robot(robots, wire, robot)
    leader = wire.status['r1'].leader
    first, last = (robot for robot in ALL if robot != leader)
    upgrade(first)
    start = bodies[first].pose
    work(wire, 'mixed')
    wire.until(lambda: 'floor_unprotected' in wire.warnings(), 'the alert', patience_s=60.0)
    assert bodies[first].pose == start
    upgrade(leader)
    upgrade(last)
    work(wire, 'upgraded')
    wire.until(
        lambda: any(x.code == 'floor_unprotected' and not x.is_active for x in wire.alerts),
        'the end of the alert',
    )
    assert not {'envelope_dropped', 'task_failed'} & set(wire.kinds())


def test_robots_of_both_releases_forward_inference_to_each_other(
    wire: Wire, old: str, start, tmp_path: Path
) -> None:
    """Each has a ladder that the other lacks."""
    for robot, other, prelude, factor in (('r1', 'r2', old, 2.0), ('r2', 'r1', '', 3.0)):
        layer = {'weight_0': np.float32([[factor]]), 'bias_0': np.float32([0.0])}
        np.savez(tmp_path / f'{robot}.npz', **layer)
        ladder = write_ladder(
            tmp_path, robot, {'name': 'a', 'model': f'{robot}.npz', 'in_process': True}
        )
        program = f'{prelude}\nfrom muster.ros.inference_process import main\nmain()'
        options = '--robot', robot, '--ladder', ladder, '--share-with', other
        start(Path(sys.executable).name, '-c', program, *options, popen=subprocess.Popen)

    def ask(robot: str, ladder: str, *values: float) -> Infer.Response:
        request = Infer.Request(ladder=ladder, inputs=[Tensor(values=values)], within_s=5.0)
        return wire.call(clients[robot], request)

    clients = {
        robot: wire.node.create_client(Infer, f'/{robot}/infer', qos_profile=qos.REQUESTS)
        for robot in ('r1', 'r2')
    }
    wire.until(lambda: all(one.service_is_ready() for one in clients.values()), 'both nodes')
    wire.until(lambda: ask('r1', 'r2', 1.0).outputs and ask('r2', 'r1', 1.0).outputs, 'discovery')
    assert list(ask('r2', 'r1', 5.0).outputs[0].values) == [10.0]
    assert list(ask('r1', 'r2', 5.0).outputs[0].values) == [15.0]
    assert ask('r2', 'r1', 1.0, 2.0).reason.startswith('inputs: ')
