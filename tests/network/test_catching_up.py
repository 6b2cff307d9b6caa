# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that lacks a large ledger fetches it over a link that loses packets."""

from __future__ import annotations

import random
import time
from pathlib import Path

import pytest

from muster.core.coordinator.base.replica import Boot, encode_records
from muster.core.ledger.commands import SubmitTask, encode_command
from muster.core.ledger.ledger import Ledger
from muster.core.raft.membership import Membership
from muster.core.raft.messages import Entry, HardState, Snapshot
from muster.core.types import Stop, TaskSpec
from muster.runtime.storage.wal import WriteAheadLog

from .hosts import reason_to_skip
from .team import HostedTeam

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(400),
]
IN_SNAPSHOT, IN_LOG = 2000, 200
"""Tasks."""
LOSS_PERCENT = 10


class TeamWithHistory(HostedTeam):
    """r1 and r2 start with a snapshot of 5 MB and entries after it; r3 is switched off."""

    def _begin(self) -> None:
        records = history(self.names)
        for name in ('r1', 'r2'):
            folder = Path(f'/proc/{self.hosts[name].pid}/root{self.data}') / name / 'log'
            with WriteAheadLog(folder, f'hosted/{name}') as log:
                log.checkpoint(records)
        self.start('r1', 'r2')
        self.until(lambda: self.leader(('r1', 'r2')), 'a leader')


def history(voters: tuple[str, ...]) -> tuple[bytes, ...]:
    """A log of tasks for tomorrow. Their labels are random, so compression gains little."""
    rng, now = random.Random(0), time.time()
    commands = [
        SubmitTask(
            f'order {number}',
            TaskSpec(
                kind='go_to',
                stops=(Stop(place='a'),),
                earliest_start_s=now + 86_400,
                labels={f'part_{part}': rng.randbytes(100).hex() for part in range(12)},
            ),
            now,
        )
        for number in range(IN_SNAPSHOT + IN_LOG)
    ]
    ledger = Ledger()
    for command in commands[:IN_SNAPSHOT]:
        ledger.apply(command)
    snapshot = Snapshot(IN_SNAPSHOT, 1, Membership(voters, ()), ledger.encode())
    assert len(snapshot.data) > 5_000_000
    entries = [
        Entry(index, 1, encode_command(command))
        for index, command in enumerate(commands[IN_SNAPSHOT:], start=IN_SNAPSHOT + 1)
    ]
    return encode_records((Boot(1), snapshot, HardState(1, ''), *entries))


def test_a_robot_catches_up_on_five_megabytes_while_a_tenth_of_its_packets_is_lost(
    tmp_path: Path,
) -> None:
    if reason := reason_to_skip():
        pytest.skip(reason)
    with TeamWithHistory(tmp_path, size=3) as team:
        late, leader = team.hosts['r3'], team.leader(('r1', 'r2'))
        term = team.robots[leader].term
        with late.drops(LOSS_PERCENT), team.hosts[leader].drops(LOSS_PERCENT, of=[late]):
            team.start('r3')
            team.until(lambda: team.leader(team.names), 'a robot that hears its leader')
            began = time.monotonic()
            team.until(lambda: team.robots['r3'].applied_index > IN_SNAPSHOT + IN_LOG, 'the log')
            print(f'caught up in {time.monotonic() - began:.1f} s')
        assert team.robots['r3'].groups[0].snapshots_installed == 1
        assert team.robots['r3'].term == term
        team.finish(team.submit('d'))
