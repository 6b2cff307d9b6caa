# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that talks nonsense, under its own name and with the right keys, may keep a team from
its work. It does not bring down the processes of the others."""

from __future__ import annotations

import math
import random
from typing import Any

import msgspec
import pytest

from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.wire import pack, unpack
from muster.core.trust.keyring import Cover
from muster.core.types import ProtocolError
from muster.selftest.teams.run import TeamRun
from muster.simulation.robot import SimulatedRobot

LIAR = 'robot_2'
NUMBERS = (0, -1, 1, 7, 2**31, 2**53, 2**63 - 1, -(2**63))
REALS = (0.0, -1.0, 1e300, math.inf, -math.inf, math.nan)
TEXTS = ('', 'robot_1', LIAR, 'nobody', 'task_0001', 'place_00', 'charge')


def mangled(rng: random.Random, value: Any) -> Any:
    """A msgpack value with one thing in it changed, which most often leaves it a message."""
    match value:
        case [*items] if items:
            place = rng.randrange(len(items))
            items[place] = mangled(rng, items[place])
            return items * rng.choice((1, 1, 1, 1, 2))
        case {**fields} if fields:
            name = rng.choice(sorted(fields))
            return {**fields, name: mangled(rng, fields[name])}
        case bool():
            return not value
        case int():
            return rng.choice((*NUMBERS, value + 1, value - 1))
        case float():
            return rng.choice((*REALS, value + 100.0))
        case str():
            return rng.choice(TEXTS)
        case bytes():
            return _mangled_bytes(rng, value)
    return rng.choice((None, 0, '', [], {}))


def _mangled_bytes(rng: random.Random, data: bytes) -> bytes:
    """Of a value in a value, or of anything else."""
    try:
        inner = msgspec.msgpack.decode(data)
    except msgspec.DecodeError:
        return data[: rng.randrange(len(data) + 1)]
    return msgspec.msgpack.encode(mangled(rng, inner))


@pytest.mark.sweep
@pytest.mark.filterwarnings('ignore:invalid value encountered:RuntimeWarning')
@pytest.mark.parametrize('seed', [0, 2, 8])
def test_lies_do_not_bring_others_down(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    rng = random.Random(seed)
    hear = SimulatedRobot.hear
    lies = unheard = 0

    def lie(kind: str, payload: bytes) -> tuple[str, bytes]:
        """About all but consensus, where one lie ends all talk: a term that is never over."""
        return (kind, payload if kind.startswith('raft.') else _mangled_bytes(rng, payload))

    def hear_lies(
        robot: SimulatedRobot, envelope: EnvelopeReceived, cover: Cover, tag: bytes
    ) -> None:
        nonlocal lies, unheard
        if envelope.sender == LIAR:
            letters = unpack(envelope.kind, envelope.payload)
            kind, payload = pack([lie(*letter) for letter in letters])
            lies += payload != envelope.payload
            envelope = msgspec.structs.replace(envelope, kind=kind, payload=payload)
        try:
            hear(robot, envelope, cover, tag)
        except ProtocolError:  # which a robot counts, and goes on
            unheard += 1

    monkeypatch.setattr(SimulatedRobot, 'hear', hear_lies)
    run = TeamRun(seed, robots=3, seconds=20.0, faults=())
    for robot in run.robots.values():
        run.agenda.at(0.0, robot.boot)
        run.agenda.at(0.1, robot.body.sense)
    run.agenda.run(20.0)
    assert lies - unheard > 50, 'some make sense, and are heeded'
    assert all(robot.is_up for robot in run.robots.values())
