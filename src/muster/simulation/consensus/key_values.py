# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state machine that the group hosts: texts by key, with the requests that the checker of
histories has a model of.

Reads are commands too. Like the ledger, it recognises a command that is proposed again.
"""

from __future__ import annotations

import msgspec

from muster.core.types import UNREADABLE, ProtocolError
from muster.invariants.registers import RegisterAnswer, RegisterRequest, Write, value_after


class Command(msgspec.Struct, frozen=True, array_like=True):
    """A request about one key. Each client numbers its commands from 1."""

    client: str
    number: int
    key: str
    request: RegisterRequest


class _State(msgspec.Struct, array_like=True):
    values: dict[str, str] = {}
    newest: dict[str, tuple[int, RegisterAnswer]] = {}
    """The number and answer of each client's newest command."""


_ENCODER = msgspec.msgpack.Encoder()
_COMMANDS = msgspec.msgpack.Decoder(Command)
_STATES = msgspec.msgpack.Decoder(_State)


def encode_command(command: Command) -> bytes:
    return _ENCODER.encode(command)


def decode_command(data: bytes) -> Command:
    return _COMMANDS.decode(data)


class KeyValues:
    """Texts by key; a key that was never written holds the empty text."""

    def __init__(self) -> None:
        self._state = _State()

    def __getitem__(self, key: str) -> str:
        return self._state.values.get(key, '')

    def apply(self, command: Command) -> RegisterAnswer | None:
        """Return the answer, which a repetition gets too. A command that comes after a later one
        of its client has neither effect nor answer."""
        number, answer = self._state.newest.get(command.client, (0, ''))
        if command.number <= number:
            return answer if command.number == number else None
        before = self[command.key]
        self._state.values[command.key] = value_after(before, command.request)
        answer = True if isinstance(command.request, Write) else before
        self._state.newest[command.client] = command.number, answer
        return answer

    def encode(self) -> bytes:
        return _ENCODER.encode(self._state)

    def restore(self, data: bytes) -> None:
        try:
            self._state = _STATES.decode(data)
        except UNREADABLE as error:
            raise ProtocolError(f'not texts by key: {error}') from error
