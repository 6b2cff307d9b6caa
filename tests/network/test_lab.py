# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots and a witness on a network that drops multicast, each computer with the internal
address of a G1 on a second interface. Like robots of one disk image, all have one machine id."""

from __future__ import annotations

import json
import os
import re
import shutil
import statistics
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from muster.core.types import Pose2D
from muster.runtime.processes.supervisor import find_executable

from .hosts import DIES_WITH_US, Host, Switch, reason_to_skip
from .team import NETWORK, HostedTeam

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(600),
    pytest.mark.skipif(bool(reason := reason_to_skip()), reason=reason),
]
INTERNAL = '192.168.123.164'
TEAM = """
team: lab
world: hall.yaml
network: subnet
body: {radius_m: 0.25, deceleration: 0.8}
trusted_network: true
robots:
  - {name: r1, start: [0, 0, 0], capabilities: [walk], address: 10.83.0.1, interface: eth0}
  - {name: r2, start: [2, 0, 0], capabilities: [walk], address: 10.83.0.2}
witnesses:
  - {name: laptop, address: 10.83.0.3}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
coordination: {timing: wifi}
"""


def like_wifi(host: Host) -> None:
    host.add_internal_cable(INTERNAL)
    host.block_multicast()


def write_team(folder: Path) -> Path:
    path = HostedTeam(folder)._write_files()
    path.write_text(TEAM)
    return path


def muster(host: Host, *words: str, **variables: str) -> subprocess.Popen[str]:
    command = (*DIES_WITH_US, *host.inside, find_executable('muster', 'muster'), *words)
    environment = {**os.environ, **NETWORK, **variables}
    return subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True)


class Lab(HostedTeam):
    """Its bodies have no DDS profile, like any driver. The operator is not in the team file."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.names = ('r1', 'r2', 'laptop')

    def _write_files(self) -> Path:
        return write_team(self.folder)

    def _start_operator(self):
        for host in self.hosts.values():
            like_wifi(host)
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv('MUSTER_TEAM', str(self.team_file))
            return super()._start_operator()

    def _start_body(self, name: str, pose: Pose2D) -> None:
        if name != 'laptop':
            super()._start_body(name, pose)

    def command(self, *words: str, meanwhile=lambda: None, **variables: str) -> tuple[int, dict]:
        """The exit status and the JSON of a command on the operator's computer."""
        variables = {'MUSTER_TEAM': str(self.team_file), **variables}
        with muster(self.hosts['operator'], *words, '--json', **variables) as process:
            self.until(lambda: meanwhile() or process.poll() is not None, 'the end of the command')
            return process.returncode, json.loads(process.stdout.read())


@pytest.fixture(scope='module')
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lab]:
    with Lab(tmp_path_factory.mktemp('lab')) as team:
        yield team


def test_the_team_is_found_by_its_addresses_alone(lab: Lab) -> None:
    status, told = lab.command('status')
    assert (status, [one['robot'] for one in told['robots']]) == (0, [*lab.names])
    assert all(host.dropped('wifi') for host in lab.hosts.values())
    status, told = lab.command('doctor', '--network', '--timeout', '3', MUSTER_TEAM='')
    assert (status, [one['name'] for one in told['checks']]) == (1, ['members'])


def test_doctor_measures_loss_and_delay_where_they_are(lab: Lab) -> None:
    hosts, delays = lab.hosts, []
    with hosts['r2'].drops(20, of=[hosts['r1']]), hosts['laptop'].is_delayed(hosts['r1']) as delay:
        _, told = lab.command('doctor', '--network', meanwhile=lambda: delays.append(delay()))
    found = {one['name']: f'{one["detail"]} {one["remedy"]}' for one in told['checks']}
    timing = found.pop('timing')
    loss = {name: float(re.search(r'([\d.]+)%', text)[1]) for name, text in found.items()}
    trip_s = {name: int(re.search(r'(\d+) ms', text)[1]) / 1000 for name, text in found.items()}
    assert 8 < loss.pop('r1 to r2') < 35
    assert len(loss) == 5 and max(loss.values()) < 5
    delay_s = statistics.median(delays)
    assert delay_s > 0.06
    assert trip_s['laptop to r2'] == pytest.approx(delay_s, rel=0.5)
    assert trip_s['r2 to r1'] < delay_s / 2
    assert 'timing: lan' not in timing


@pytest.mark.sweep('real losses')
def test_work_and_stops_go_on_without_any_one_member(lab: Lab) -> None:
    for lost, robot, place in (('laptop', 'r2', 'c'), ('r1', 'r2', 'd'), ('r2', 'r1', 'b')):
        lab.kill(lost)
        lab._supervisor.stop(lost)
        walk = lab.submit(place)
        lab.finish(walk)
        assert lab.performer(walk) == robot
        assert lost not in lab._supervisor.pids
        if lost == 'laptop':
            status, told = lab.command('estop', '--all')
            assert (status, told['done']) == (0, ['r1', 'r2'])
        lab.start(lost)
        lab.until(lambda lost=lost: lab.robots[lost].incarnation > 1, 'its return')
        if lost == 'laptop':
            assert lab.command('estop', '--all', '--release')[0] == 0
        lab.until(lab.is_whole, 'a whole team')
    lab.judge()
    assert not lab.heard('robot_unfit', 'laptop')


@pytest.mark.skipif(not shutil.which('ddsperf'), reason='needs apt-get install cyclonedds-tools')
def test_cyclone_finds_its_peer_with_the_printed_profile(tmp_path: Path) -> None:
    file = str(write_team(tmp_path))
    with ExitStack() as stack:
        switch = stack.enter_context(Switch())
        hosts = [stack.enter_context(Host(f'r{n}', f'10.83.0.{n}', switch)) for n in (1, 2)]
        for host in hosts:
            like_wifi(host)
        words = ('doctor', '--print-profile', 'cyclone', '--team', file)
        profiles = [one.communicate()[0] for one in [muster(host, *words) for host in hosts]]

        def statuses(*uris: str) -> list[int]:
            command = ('ddsperf', '-D', '3', '-Q', 'minmatch:1', 'pong')
            peers = [
                subprocess.Popen(
                    (*DIES_WITH_US, *host.inside, *command),
                    env=os.environ | {'CYCLONEDDS_URI': uri},
                )
                for host, uri in zip(hosts, uris, strict=True)
            ]
            return [one.wait(60) for one in peers]

        assert statuses(*profiles) == [0, 0]
        assert all(host.dropped('wifi') for host in hosts)
