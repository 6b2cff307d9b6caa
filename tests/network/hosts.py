# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Computers of their own on one switch, and the faults of the cables between them.

A host is a process that keeps a network and a mount namespace open. The kernel kills it when the
test run ends, however that ends, and every program that runs on it likewise; with them go its
interfaces and its file systems. Nothing has a name outside, so nothing can be left over and two
runs cannot meet.
"""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from pathlib import Path
from types import TracebackType

DIES_WITH_US = ('setpriv', '--pdeathsig', 'KILL', '--')
NEEDED = {'ip': 'iproute2', 'tc': 'iproute2', 'nft': 'nftables', 'nsenter': 'util-linux'}
"""Programs, and the Debian packages that have them."""
CABLE = 'eth0'
BRIDGE = 'switch'
FILLER = """
import socket, sys
sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
sender.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 32768)
while True:
    sender.sendto(bytes(1400), (sys.argv[1], 9))
"""
"""Blocks while its buffer is full, so the queue that it fills has a bounded length."""


def reason_to_skip() -> str:
    """Why there can be no hosts on this machine; empty when there can."""
    missing = sorted({package for name, package in NEEDED.items() if shutil.which(name) is None})
    if missing:
        return f'needs {" and ".join(missing)}: apt-get install {" ".join(missing)}'
    trial = ('unshare', '--net', '--mount', '--', 'nft', 'add', 'table', 'netdev', 'trial')
    refused = subprocess.run(trial, capture_output=True, text=True)
    if refused.returncode:
        return f'needs root and network namespaces: {refused.stderr.strip()}'
    return ''


class Machine:
    """A network and a mount namespace, for as long as it is open."""

    def __init__(self) -> None:
        self._keeper = subprocess.Popen(
            (
                *DIES_WITH_US,
                'unshare',
                '--net',
                '--mount',
                '--',
                'sh',
                '-c',
                'echo up; exec sleep infinity',
            ),
            stdout=subprocess.PIPE,
        )
        assert self._keeper.stdout is not None
        assert self._keeper.stdout.readline() == b'up\n'

    def __enter__(self) -> Machine:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._keeper.kill()
        self._keeper.communicate()

    @property
    def pid(self) -> int:
        """Names its namespaces in /proc."""
        return self._keeper.pid

    @property
    def inside(self) -> tuple[str, ...]:
        """What to put before a command to have it run there, in the process that is started."""
        return ('nsenter', f'--target={self.pid}', '--net', '--mount', '--')

    def run(self, *command: str, text: str = '') -> str:
        """Run a short command there; returns what it prints."""
        done = subprocess.run((*self.inside, *command), input=text, capture_output=True, text=True)
        assert done.returncode == 0, f'{" ".join(command)}: {done.stderr}{text}'
        return done.stdout


class Host(Machine):
    """One computer with one cable to a switch."""

    def __init__(self, name: str, address: str, switch: Machine) -> None:
        super().__init__()
        self.name = name
        self.address = address
        self.outages = 0
        self._switch = switch
        self._ip('link set lo up')
        self.plug_in()

    def plug_in(self) -> None:
        """A new cable: another interface with the same address."""
        self._switch.run(
            *('ip', '-batch', '-'),
            text=f'link add {self.name} type veth peer name {CABLE} netns {self.pid}\n'
            f'link set {self.name} master {BRIDGE} up\n',
        )
        self._ip(
            f'link set {CABLE} up',
            f'address add {self.address}/24 dev {CABLE}',
            f'route add 224.0.0.0/4 dev {CABLE}',
        )

    def pull_out(self) -> None:
        """The cable is gone, and the interface with it."""
        self._ip(f'link delete {CABLE}')

    def set_radio(self, is_on: bool, hosts: Collection[Host]) -> None:
        """Without radio nothing passes the switch. `hosts` then forget all hardware addresses, as
        Linux does within a minute."""
        self._switch.run(
            'ip', 'link', 'set', self.name, *(('master', BRIDGE) if is_on else ('nomaster',))
        )
        self.outages += not is_on
        for host in () if is_on else hosts:
            host.run(
                'ip',
                'neigh',
                'flush',
                'dev',
                CABLE,
                'nud',
                'reachable',
                'nud',
                'stale',
                'nud',
                'delay',
            )

    def unanswered(self) -> set[str]:
        """The addresses for which the kernel holds packets back at present."""
        told = self.run('ip', '-j', 'neigh', 'show', 'nud', 'incomplete')
        return {one['dst'] for one in json.loads(told)}

    def add_internal_cable(self, address: str) -> None:
        """A second interface, which leads to no other host."""
        self._ip(
            'link add name inside type veth peer name motors',
            'link set inside up',
            'link set motors up',
            f'address add {address}/24 dev inside',
        )

    def block_multicast(self) -> None:
        """No multicast arrives by the cable from now on."""
        self.run(
            *('nft', '-f', '-'),
            text='table netdev wifi {\n'
            f'chain arriving {{\ntype filter hook ingress device {CABLE} priority -1;\n'
            'ip daddr 224.0.0.0/4 counter drop\n}\n}\n',
        )

    def dropped(self, table: str) -> int:
        """Packets that the rule of `block_multicast` (wifi) or `drops` (faults) has dropped."""
        told = json.loads(self.run('nft', '-j', 'list', 'table', 'netdev', table))
        (counter,) = (
            part['counter']
            for item in told['nftables']
            for part in item.get('rule', {}).get('expr', ())
            if 'counter' in part
        )
        return counter['packets']

    @contextmanager
    def is_delayed(self, towards: Host) -> Iterator[Callable[[], float]]:
        """Delay all that it sends, without loss, by keeping a queue filled: not every kernel has
        netem. Gives a function that reads the present delay [s] from that queue."""
        rate = 250_000
        self.run('tc', *f'qdisc add dev {CABLE} root tbf rate {rate}bps burst 3k limit 1m'.split())
        command = (*DIES_WITH_US, *self.inside, sys.executable, '-c', FILLER, towards.address)

        def delay_s() -> float:
            (told,) = json.loads(self.run('tc', '-s', '-j', 'qdisc', 'show', 'dev', CABLE))
            return told['backlog'] / rate

        with subprocess.Popen(command) as filler:
            try:
                yield delay_s
            finally:
                filler.kill()
        self.run('tc', 'qdisc', 'delete', 'dev', CABLE, 'root')

    def mount_small_disk(self, folder: Path, kilobytes: int) -> None:
        """A file system of its own at a folder, as this host sees it."""
        folder.mkdir(parents=True, exist_ok=True)
        self.run('mount', '-t', 'tmpfs', '-o', f'size={kilobytes}k', 'small', str(folder))

    @contextmanager
    def drops(self, percent: int = 100, of: Collection[Host] = ()) -> Iterator[None]:
        """Lose a share of what arrives, of certain hosts or of all; asserts that it did."""
        sources = ', '.join(one.address for one in of)
        rule = f'ip saddr {{ {sources} }} ' if of else ''
        if percent < 100:
            rule += f'numgen random mod 100 < {percent} '
        self.run(
            *('nft', '-f', '-'),
            text='table netdev faults {\n'
            f'chain arriving {{\ntype filter hook ingress device {CABLE} priority 0;\n'
            f'{rule}counter drop\n}}\n}}\n',
        )
        yield
        lost = self.dropped('faults')
        self.run('nft', 'delete', 'table', 'netdev', 'faults')
        assert lost, f'{self.name} lost nothing that it was to lose'

    @contextmanager
    def is_throttled(self, kilobits: int) -> Iterator[None]:
        """Send and receive no more than so many kbit/s; asserts that something had to wait."""
        ends = ((self, CABLE), (self._switch, self.name))
        limit = f'tbf rate {kilobits}kbit burst 3000 latency 400ms'
        for machine, interface in ends:
            machine.run('tc', *f'qdisc add dev {interface} root {limit}'.split())
        yield
        delayed = 0
        for machine, interface in ends:
            (told,) = json.loads(machine.run('tc', '-s', '-j', 'qdisc', 'show', 'dev', interface))
            machine.run('tc', 'qdisc', 'delete', 'dev', interface, 'root')
            delayed += told['overlimits']
        assert delayed, f'nothing had to wait for the link of {self.name}'

    def _ip(self, *lines: str) -> None:
        self.run('ip', '-batch', '-', text='\n'.join(lines) + '\n')


class Switch(Machine):
    """What the cables of all hosts end in."""

    def __init__(self) -> None:
        super().__init__()
        self.run(
            *('ip', '-batch', '-'),
            text=f'link add {BRIDGE} type bridge mcast_snooping 0\nlink set {BRIDGE} up\n',
        )
