# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real processes upgrade robot by robot from the last release, and all at once from older ones."""

from __future__ import annotations

import itertools
import json
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import numpy as np
import pytest
import yaml
from lone_body import Body
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec, Tensor
from muster_msgs.srv import Infer
from test_trust import has_keys
from tiny_models import write_ladder
from wire import PATIENCE_S, RobotProcesses, Wire

from muster import Client
from muster.core.types import Pose2D, separation
from muster.ros.base import qos
from muster.runtime.access.signers import Role, Signer, write_signers
from muster.runtime.access.signing_key import create_key

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
RELEASES = {
    '0.1.0': ('866afaf9', 'muster_sim.skills.go_to:GoTo'),
    '0.6.0': ('e9b8783c', 'muster.skills.go_to:GoTo'),
    '0.7.0': ('ba188733', 'muster.skills.go_to:GoTo'),
}
"""The commit of each, and where it has the skill `go_to`."""
ROOT = Path(__file__).parents[2]
ALL = ('r1', 'r2', 'r3')
BODY_WIDTH = 0.5
NO_NUMBA = "import sys; sys.modules['numba'] = None"
"""Kernels run uncompiled: the exported source has no cache of them."""


@pytest.fixture
def old(request: pytest.FixtureRequest, tmp_path: Path, robots: RobotProcesses) -> str:
    """A prelude that makes a robot one of an earlier release; by default of the last."""
    robots.forks = False
    version = getattr(request, 'param', '0.7.0')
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
@pytest.mark.timeout(400)
@pytest.mark.parametrize('old', ['0.1.0', '0.6.0'], indirect=True)
def test_an_older_team_is_upgraded_whole_and_a_forgotten_robot_is_refused(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], old: str
) -> None:
    for robot in ALL:
        robots.start(robot, prelude=old)
    for robot in ALL:
        await_robot(robots, wire, robot)
    work(wire, 'before')
    for robot in ALL:
        assert robots.stop(robot) == 0
    for robot in ALL[:2]:
        robots.start(robot)
    for robot in ALL[:2]:
        await_robot(robots, wire, robot)
    robots.start('r3', prelude=old)
    wire.until(lambda: 'other_release' in wire.warnings(), 'the refusal of the older robot')
    robots.kill('r3')
    robots.start('r3')
    await_robot(robots, wire, 'r3')
    work(wire, 'after')
    assert done(wire) == {'before', 'after'}


class Halls:
    """Two halls with one aisle between them, and three bodies whose contacts it records."""

    AISLE_X = (2.0, 3.5)
    ENDS = {'r1': ('w1', 'e1'), 'r2': ('e2', 'w2'), 'r3': ('w3', 'e3')}  # noqa: RUF012
    """Of each robot's walks; it starts at the first."""
    PLACES = (
        *((f'w{n}', 0.0, 1.2 * (n - 2)) for n in (1, 2, 3)),
        *((f'e{n}', 5.5, 1.2 * (n - 2)) for n in (1, 2, 3)),
        ('west', 1.2, 0.0),
        ('east', 4.3, 0.0),
    )

    def __init__(self, wire: Wire, team_file: Path, squads: dict[str, str]) -> None:
        self.contacts: set[tuple[str, str]] = set()
        poses = {name: Pose2D(x, y) for name, x, y in self.PLACES}
        self.starts = {robot: poses[ends[0]] for robot, ends in self.ENDS.items()}
        self._write_files(team_file, squads)
        self.bodies = {name: Body(wire.node, name, at) for name, at in self.starts.items()}
        wire.node.create_timer(0.05, self._watch)

    def _write_files(self, team_file: Path, squads: dict[str, str]) -> None:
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
                {'name': name, 'squad': squads[name], 'start': [at.x, at.y, 0]}
                for name, at in self.starts.items()
            ],
            'witnesses': [{'name': x, 'squad': squads[x]} for x in squads if x not in ALL],
            'body': {'radius_m': 0.25, 'deceleration': 0.8},
            'skills': {'go_to': {'stops': [1, 8]}},
            'coordination': {'timing': 'wifi'},
        }
        team_file.with_name('hall.yaml').write_text(json.dumps(world))
        team_file.write_text(yaml.safe_dump(team))

    def _watch(self) -> None:
        self.contacts |= {
            (a, b)
            for a, b in itertools.combinations(ALL, 2)
            if separation(self.bodies[a].pose, self.bodies[b].pose) < BODY_WIDTH
        }


def require_signatures(team_file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    key = team_file.with_name('alice.key')
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(key))
    signer = Signer(Role.ADMIN, create_key(key, 'alice').public_key)
    write_signers(team_file.with_name('trio.operators'), {'alice': signer})
    has_keys(team_file)
    team_file.write_text(f'{team_file.read_text()}operators: trio.operators\n')


@pytest.mark.timeout(500)
@pytest.mark.parametrize(
    'squads',
    [
        pytest.param(dict.fromkeys(ALL, 'a'), id='one squad'),
        pytest.param(
            dict(zip((*ALL, 'w1', 'w2', 'w3'), 'abbaab', strict=True)),
            id='squads and signatures',
            marks=pytest.mark.soak,
        ),
    ],
)
def test_a_team_at_work_is_upgraded_robot_by_robot(
    robots: RobotProcesses, domain: None, old: str, squads: dict[str, str], monkeypatch
) -> None:
    """r1 and r2 pass each other in the aisle meanwhile. r3 is stopped, and has a task waiting."""
    with closing(Wire(squads)) as wire, ThreadPoolExecutor(1) as operator:

        def ask(call):
            """The bodies move only while the test's node spins."""
            answer = operator.submit(call)
            wire.until(answer.done, 'an answer', patience_s=120.0)
            return answer.result()

        def walk(robot: str) -> str:
            stops = halls.ENDS[robot][::-1][: 1 + (robot != 'r3')]
            return ask(lambda: client.submit('go_to', list(stops), robot=robot)).id

        def await_done(ids: list[str]) -> None:
            def ended() -> set[str]:
                return {one.id for one in wire.tasks.tasks if one.state == Task.DONE}

            wire.until(lambda: wire.tasks and {*ids} <= ended(), f'the end of {ids}', 240.0)

        def start(robot: str, prelude: str = '') -> None:
            robots.forks = not prelude
            robots.start(robot, prelude=prelude)

        halls = Halls(wire, robots.team_file, squads)
        if len(squads) > len(ALL):
            require_signatures(robots.team_file, monkeypatch)
        for robot in squads:
            start(robot, old)
        for robot in squads:
            await_robot(robots, wire, robot)
        client = ask(Client(timeout=PATIENCE_S).__enter__)
        try:
            ask(lambda: client.estop('r3'))
            waiting, walks = walk('r3'), [walk('r1'), walk('r2')]
            wire.until(lambda: halls.bodies['r1'].pose.x > 1.0, 'r1 on its way', 120.0)
            # The leader goes last but one, so that each release follows a leader of the other.
            leader = wire.team.leader
            *first, last = (robot for robot in squads if robot != leader)
            for robot in (*first, leader, last):
                if robot == last:
                    await_done(walks[:1])
                    walks.append(walk('r1'))
                assert robots.stop(robot) == 0
                start(robot)
                await_robot(robots, wire, robot)
            await_done(walks)
            assert separation(halls.bodies['r3'].pose, halls.starts['r3']) < 0.01
            ask(lambda: client.release_estop('r3'))
            await_done([waiting])
            codes = {one.code for one in ask(client.alerts)}
        finally:
            ask(lambda: client.__exit__(None, None, None))

    assert not halls.contacts
    assert not {'envelope_dropped', 'task_failed'} & set(wire.kinds())
    assert not codes - {'editions_differ'}  # A new leader ends that alert within 15 s.
    assert not {'ledger_unreadable', 'internal_error', 'files_differ'} & wire.warnings().keys()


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
