# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of a group, from its seed to its verdict."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict
from functools import partial
from typing import Any

import msgspec

from muster.core.raft import RaftConfig, Record
from muster.core.raft.membership import Membership
from muster.core.raft.timing import LAN, WIFI, Timing
from muster.selftest.consensus.answers import check_answers
from muster.selftest.consensus.client import Client
from muster.selftest.consensus.faults import GroupFault, draw_schedule
from muster.selftest.consensus.key_values import Command, decode_command
from muster.selftest.consensus.member import GroupSurroundings, Member
from muster.selftest.consensus.nemesis import Nemesis
from muster.selftest.consensus.referee import GroupReferee
from muster.selftest.consensus.stored import Stored
from muster.simulation.clock import Clock
from muster.simulation.disk import Disk
from muster.simulation.network import Network
from muster.simulation.seeded_run import SeededRun

SIZES = (1, 3, 5, 7)
SPARES = 2
"""Processes that are no members in the beginning."""
SECONDS = 20.0
RECOVERY_S = 20.0
"""Within this time after the last fault the group must have come together."""
CHECK_S = 0.1
RARE_HEARTBEATS = Timing(heartbeat_s=0.1, election_min_s=0.2, election_max_s=0.4)
"""Leases run out between two of them."""


def size_of(seed: int) -> int:
    """Members of a run that was not given their number."""
    return SIZES[seed % len(SIZES)]


class GroupResult(msgspec.Struct, frozen=True, kw_only=True):
    """What a run came to."""

    seed: int
    members: int
    seconds: float
    faults: tuple[GroupFault, ...]
    violation: str
    """Empty when every promise held."""
    trace: tuple[str, ...]
    events: int
    elections: int
    commands: int
    """Entries of the log that clients proposed."""
    requests: dict[str, int]
    """Number of requests by how they ended for their client."""
    bites: dict[str, int]
    """What the faults did, and what Raft did about them."""
    recovery_s: float
    """From the last fault until the group had come together and had answered everybody."""


class GroupRun(SeededRun):
    """A group, its clients and its nemesis. Use once.

    Parameters
    ----------
    members : in the beginning; by default the seed decides.
    seconds : of virtual time in which there are faults.
    """

    def __init__(
        self,
        seed: int,
        members: int | None = None,
        seconds: float = SECONDS,
        faults: Sequence[GroupFault] | None = None,
    ) -> None:
        super().__init__(seed)
        self.seconds = seconds
        self.size = size_of(seed) if members is None else members
        names = tuple(f'm{number}' for number in range(1, self.size + SPARES + 1))
        self.faults = tuple(
            draw_schedule(self.stream('faults'), names[: self.size], names[self.size :], seconds)
            if faults is None
            else faults
        )
        self.referee = GroupReferee(self.agenda, self.bites, Membership(names[: self.size]))
        self.members: dict[str, Member] = {}
        self.shared = GroupSurroundings(
            self.agenda,
            Network(self.agenda, self.stream('network'), self.bites),
            self.referee,
            self.members,
            self.bites,
            self.note,
        )
        self._recovery_s = 0.0
        rng = self.stream('group')
        drift = rng.choice((0.001, 0.05, 0.4))
        self._build(names, drift, rng)
        self.nemesis = Nemesis(self.shared, drift)
        self.clients = [
            Client(name, self.stream(f'client {name}'), self.shared, seconds)
            for name in 'abcde'[: rng.randint(2, 5)]
        ]

    def run(self) -> GroupResult:
        """Run to the end, or to the first violation."""
        violation = self._violation_in(self._run)
        if violation:
            self.note(violation)
        requests = sum((client.ends for client in self.clients), Counter[str]())
        return GroupResult(
            seed=self.seed,
            members=self.size,
            seconds=self.seconds,
            faults=self.faults,
            violation=violation,
            trace=tuple(self.trace),
            events=self.agenda.count,
            elections=sum(member.elections for member in self.members.values()),
            commands=len({*self._commands().values()}),
            requests=dict(sorted(requests.items())),
            bites=dict(sorted(self.bites.items())),
            recovery_s=round(self._recovery_s, 3),
        )

    def _run(self) -> None:
        for fault in self.faults:
            self.agenda.at(fault.at, partial(self.nemesis.inject, fault))
        for member in self.members.values():
            self.agenda.at(0.0, member.boot)
        for client in self.clients:
            client.start()
        self.agenda.run(self.seconds)
        self.note('the faults are over')
        while reason := self._what_is_missing():
            if self.agenda.now >= self.seconds + RECOVERY_S:
                self.referee.fail('liveness', reason)
            self.agenda.run(self.agenda.now + CHECK_S)
        self._recovery_s = self.agenda.now - self.seconds
        check_answers(self.clients, self._commands(), self.referee.fail)

    # Building

    def _build(self, names: tuple[str, ...], drift: float, rng: random.Random) -> None:
        voters = names[: self.size]
        limits: dict[str, Any] = {
            **asdict(rng.choice((LAN, WIFI, RARE_HEARTBEATS))),
            'compact_every': rng.choice((6, 15, 40)),
            'chunk_bytes': rng.choice((64, 200, 1000)),
            'max_append_bytes': rng.choice((100, 1000, 48_000)),
            'max_inflight_bytes': rng.choice((300, 3000, 1_000_000)),
            'min_message_bytes': 50,
            'max_inflight_messages': rng.choice((2, 16, 128)),
        }
        stall_s = rng.choice((0.2, 1.0))
        for name in names:
            config = RaftConfig(
                me=name,
                voters=voters,
                clock_drift=drift,
                disk_stall_s=stall_s,
                **limits,
            )
            clock = Clock(rng.uniform(0.0, 1e5), 1.0 + rng.choice((-drift, 0.0, drift)))
            disk: Disk[Record] = Disk(self.agenda, self.stream(f'disk {name}'), self.bites)
            self.referee.stored[name] = Stored()
            disk.on_kept = partial(self.referee.kept, name)
            self.members[name] = Member(config, str(self.seed), clock, disk, self.shared)

    # Judging

    def _what_is_missing(self) -> str:
        """Why the group has not come together yet; empty when it has."""
        nodes = {name: one.node for name, one in self.members.items() if one.node is not None}
        leaders = [node for node in nodes.values() if node.is_leader]
        if not leaders:
            return 'nobody leads'
        leader = max(leaders, key=lambda node: node.term)
        membership = leader.membership
        if membership.is_joint or leader.log.membership_index > leader.commit_index:
            return f'the change to {membership} does not end'
        for name in membership.everyone:
            if name == self.nemesis.absent:
                continue
            member, node = self.members[name], nodes.get(name)
            if node is None or not member.is_running:
                return f'{name} is down'
            if name in membership.voters and node.leader != leader.config.me:
                return f'{name} follows {node.leader or "nobody"}, not {leader.config.me}'
            if member.applied_index < leader.log.last_index:
                return (
                    f'{name} has applied {member.applied_index} of {leader.log.last_index} entries'
                )
        waiting = [client for client in self.clients if not client.is_finished]
        return f'{len(waiting)} clients wait for answers' if waiting else ''

    def _commands(self) -> dict[int, Command]:
        """The commands in the log of the group, by their index."""
        return {
            index: decode_command(entry.data)
            for index, entry in sorted(self.referee.agreement.committed.items())
            if entry.data and entry.kind == entry.kind.COMMAND
        }
