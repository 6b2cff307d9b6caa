# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A G1 that walks by a policy in its own process, whose latency and faults are real."""

from __future__ import annotations

import fcntl
import os
import socket
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import msgspec
import numpy as np
import psutil
import pytest

from muster.models.selection.governor import Change
from muster.runtime.faults.failures import Failure
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import process_specs
from muster.runtime.processes.supervisor import Supervisor
from muster_sim.setup_file import read_setup
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.verdict import Verdict
from muster_sim.walking.policy_link import PolicyLink
from muster_sim.walking.policy_messages import PolicyReply
from muster_sim.walking.starvation import Starvation
from muster_sim.world import World

from .stage import open_floor

pytestmark = [pytest.mark.physics, pytest.mark.real_time]

START = RobotStart('g1_2', (0.0, 0.0, 0.0), policy_address='\0unused')


@pytest.fixture
def last_core(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Every starvation uses the same core. Two at once leave it no pause, and both robots fall."""
    with (tmp_path_factory.getbasetemp().parent / 'last_core.lock').open('w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@pytest.fixture
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, last_core: None) -> Iterator[World]:
    """With the robot's process, started as a team starts it."""
    monkeypatch.setenv('ROS_DOMAIN_ID', f'test{os.getpid()}')  # only a part of the address here
    team_file = find_config('onboard', 'teams')
    specs = process_specs(read_team(team_file)[0], team_file, tmp_path, use_sim_time=True)
    address = read_setup('onboard', None, 0, 0.0).robots[1].policy_address
    setup = Setup(open_floor(), (replace(START, policy_address=address),), hoist_after_s=0.0)
    policies = [spec for spec in specs if spec.name == 'g1_2_policy']
    with Supervisor(policies, tmp_path) as supervisor, closing(World(setup)) as world:
        supervisor.start()
        world.locomotion.await_policy_processes()
        assert world.computers.policy_links[0].process.pid == supervisor.pids['g1_2_policy']
        yield world


def walk(world: World, seconds: float) -> None:
    for _ in range(round(seconds * world.ticks_per_second)):
        world.command(0, 0.4, 0.0, 0.0)
        world.step()


def inject(world: World, failure: str) -> Verdict:
    world.submit(1, Failure('g1_2', failure))
    while not (verdicts := world.verdicts()):
        walk(world, 0.02)
    return verdicts[0][1]


@pytest.mark.slow
def test_it_walks_on_while_its_best_model_is_killed_and_it_is_starved(world: World) -> None:
    link = world.computers.policy_links[0]
    walk(world, 2.0)
    assert world.pose(0).x > 0.3
    best = psutil.Process(link.latest.best_pid)
    killed = inject(world, 'model_kill')
    assert killed.has_bitten, killed.detail
    assert killed.evidence['pid'] == best.pid
    assert not best.is_running() or best.status() == psutil.STATUS_ZOMBIE
    assert link.latest.rung != 'fast_sac'
    assert any(one.change and one.change.before == 'fast_sac' for one in world.events())
    cores = link.process.cpu_affinity()
    starved = inject(world, 'cpu_starvation')
    assert starved.has_bitten, starved.detail
    assert link.process.cpu_affinity() == [max(cores)]
    children = psutil.Process().children()
    spinners = [one for one in children if 'muster_sim.walking.starvation' in one.cmdline()]
    assert spinners
    assert inject(world, 'mend').has_bitten
    walk(world, 0.1)
    assert link.process.cpu_affinity() == cores
    assert not any(one.is_running() for one in spinners)
    assert not world.is_down[0]


@pytest.mark.slow
def test_starvation_is_judged_only_after_its_busy_processes_have_started(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    walk(world, 1.0)
    with monkeypatch.context() as patch:
        patch.setattr(Starvation, 'has_begun', False)
        world.submit(1, Failure('g1_2', 'cpu_starvation', severity=0.2))
        walk(world, 6.0)
        assert not world.verdicts()
    while not (verdicts := world.verdicts()):
        walk(world, 0.02)
    assert verdicts[0][1].evidence['median_ms'] > 0


@pytest.mark.parametrize(
    ('latency_s', 'applied'),
    [
        (0.001, [1, 1, 1, 2, 2, 2, 3, 3, 3]),
        (0.013, [0, 0, 1, 1, 1, 2, 2, 2, 3]),
        (0.027, [0, 0, 0, 0, 1, 1, 1, 1, 1]),
    ],
)
def test_the_joints_get_each_reply_after_its_latency(
    latency_s: float, applied: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    replies = (PolicyReply(0.0, (0.1 * number,) * 29, speed_factor=1.0) for number in (1, 2, 3))
    monkeypatch.setattr(PolicyLink, 'exchange', lambda *_: (next(replies), latency_s))
    with closing(World(Setup(open_floor(), (START,)))) as world:
        targets = []
        for _ in range(3):
            world.step()
            ((_, lag),) = world.locomotion.lags()
            last = world.locomotion.arrived(np.zeros(1, int)) - world.robots.posture
            targets += (last + lag)[:, 0].tolist()
    assert targets == pytest.approx([0.025 * number for number in applied])


def test_without_its_process_it_falls_and_faults_that_cannot_act_are_refused() -> None:
    starts = (START, RobotStart('usual', (0.0, 5.0, 0.0)))
    with closing(World(Setup(open_floor(), starts, hoist_after_s=0.0))) as world:
        wanted = [
            Failure('usual', 'cpu_starvation'),
            *(Failure('g1_2', name) for name in ('cpu_starvation', 'model_kill', 'fan_failure')),
        ]
        for number, failure in enumerate(wanted):
            world.submit(number, failure)
        assert [verdict.accepted for _, verdict in world.verdicts()] == [False] * 4
        walk(world, 3.0)
        assert world.is_down.tolist() == [True, False]


def test_the_changes_of_a_reply_that_came_too_late_are_kept(monkeypatch):
    monkeypatch.setattr('muster_sim.walking.policy_link.REPLY_S', 0.0)
    link, change = PolicyLink('g1_1', ''), Change('best', 'small', 'it died')
    link._socket, process = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with link._socket, process:
        assert link.exchange(np.zeros(1, np.float32)) is None
        for reply in (PolicyReply(0.0, changes=(change,)), PolicyReply(0.0)):
            process.send(msgspec.msgpack.encode(reply))
        assert link.exchange(np.zeros(1, np.float32)) is not None
    assert link.changes == [change]
