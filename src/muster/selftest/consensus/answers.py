# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that what the clients were told is linearizable (Herlihy and Wing 1990).

Reads are commands too, so no order has to be searched for: it must be that of the committed log.
A command takes effect at its first entry, unless a later command of its client came before.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import NoReturn

from muster.selftest.consensus.client import Client
from muster.selftest.consensus.key_values import Command, RegisterAnswer, Write, value_after

PROMISE = 'linearizability'


def check_answers(
    clients: Iterable[Client], log: Mapping[int, Command], fail: Callable[[str, str], NoReturn]
) -> None:
    """Each answered command took effect between its request and its answer, and got the answer
    that a single copy of the store would have given. No refused command took effect."""
    effects = _effects(log)
    for client in clients:
        for command in client.refused & effects.keys():
            fail(PROMISE, f'{command} was refused, but took effect')
        for command, answer, asked_at, answered_at in client.answered:
            if command not in effects:
                fail('nothing lost', f'{command} was answered')
            index, right = effects[command]
            if not asked_at < index <= answered_at:
                span = f'between the commits of entries {asked_at} and {answered_at}'
                fail(PROMISE, f'{command} was under way {span}, but took effect at entry {index}')
            if answer != right:
                fail(PROMISE, f'{command} at entry {index} got {answer!r}, not {right!r}')


def _effects(log: Mapping[int, Command]) -> dict[Command, tuple[int, RegisterAnswer]]:
    """Return the index and the right answer of each command that takes effect.

    This does not use `KeyValues`, whose mistakes it is to find.
    """
    values: dict[str, str] = {}
    newest: dict[str, int] = {}
    effects: dict[Command, tuple[int, RegisterAnswer]] = {}
    for index, command in log.items():
        if command.number > newest.get(command.client, 0):
            newest[command.client] = command.number
            before = values.get(command.key, '')
            values[command.key] = value_after(before, command.request)
            effects[command] = index, True if isinstance(command.request, Write) else before
    return effects
