# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is sent to a robot may be garbage all day long: it keeps nothing of it, and goes on."""

from __future__ import annotations

import gc
import random
import sys
from pathlib import Path

import msgspec
import pytest

from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.types import (
    UNREADABLE,
    Amend,
    Cancel,
    Pause,
    ProtocolError,
    Request,
    SetHome,
    SetLane,
    SetPause,
    Stop,
    Submit,
    TakeBack,
    TaskSpec,
)

from .team import Team, team_at_work

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / 'tools'))

from fuzz.examples import examples
from fuzz.mangling import JSON, MSGPACK, changed
from fuzz.targets import BY_NAME

ENVELOPES = REQUESTS = 100_000
WARM = 10_000
"""After so many, all is there that a robot needs for its work."""
KEPT = 1000
"""Objects that may come and go."""
GO = TaskSpec(kind='go_to', stops=(Stop(place='shelf'),))
SENSIBLE = (
    Submit('again', GO),
    Amend('again', 'task_0001', GO),
    TakeBack('again', 'task_0001'),
    Cancel('again', 'task_0001'),
    SetLane('again', 'dock', 'shelf', is_closed=False),
    SetHome('again', 'r3', is_home=True),
)


def test_a_hundred_thousand_envelopes_of_garbage_do_no_harm() -> None:
    team, rng = Team(1), random.Random(0)
    team.now = 0.7251  # what tells a process from others is not to be guessed
    team.boot('r1')
    team.run(3.0)
    machine, seeds = team['r1'].machine, list(BY_NAME['envelope'].seeds())
    refused = objects = 0
    for number in range(ENVELOPES):
        if number == WARM:
            objects = len(gc.get_objects())
        kind, payload = msgspec.msgpack.decode(rng.choice(seeds), type=tuple[str, bytes])
        garbage = changed(payload, rng, MSGPACK) or payload[: rng.randrange(len(payload) + 1)]
        sender = rng.choice(('r1', 'r2', f'x{number}'))
        life, sequence = rng.randrange(2**64), rng.randrange(2**64)
        try:
            machine.step(EnvelopeReceived(sender, life, sequence, kind, garbage), team.instant)
        except ProtocolError:
            refused += 1
    assert refused > ENVELOPES // 2
    gc.collect()
    assert len(gc.get_objects()) - objects < KEPT
    team.submit('a')
    team.run(2.0)
    assert team['r1'].started, 'it still works'


@pytest.mark.slow
@pytest.mark.sweep('long runs')
def test_a_hundred_thousand_requests_of_garbage_do_no_harm() -> None:
    team, rng = team_at_work(), random.Random(0)
    team.are_searches_slow = True  # plans are none the better for so many tasks
    seeds = [msgspec.json.encode(one) for one in (*examples(Request), *SENSIBLE)]
    understood = 0
    for number in range(REQUESTS):
        garbage = rng.choice(seeds)
        for _ in range(rng.randrange(1, 3)):
            garbage = changed(garbage, rng, JSON) or garbage
        try:
            request = msgspec.json.decode(garbage, type=Request)
        except UNREADABLE:
            continue
        understood += 1
        if request.request_id == 'again':
            request = msgspec.structs.replace(request, request_id=f'{number}')
        team.ask(request, rng.choice(('r1', 'r2', 'r3')))
        if understood % 200 == 0:
            team.run(0.1)
    assert REQUESTS // 10 < understood < REQUESTS // 2
    tasks = team[team.leader].machine.ledger.tasks
    assert len(tasks) > 10, 'some made sense'
    team.ask(SetPause('go on', Pause.NONE))
    for name in team.robots:
        team.ask(SetHome(f'{name} works', name, is_home=False))
    team.submit('last', priority=255)
    team.run(2.0)
    assert team.reply('last').accepted, 'it still works'
