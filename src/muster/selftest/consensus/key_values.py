# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state machine that the group hosts: texts by key, which clients read, write, compare and
set, and append to.

Reads are commands too. Like the ledger, it recognises a command that is proposed again.
"""

from __future__ import annotations

from typing import TypeAlias

import msgspec

from muster.core.types import UNREADABLE, ProtocolError


class Read(msgspec.Struct, frozen=True, tag='read'):
    """Answered by the value."""


class Write(msgspec.Struct, frozen=True, tag='write'):
    """Answered by True."""

    value: str


class CompareAndSet(msgspec.Struct, frozen=True, tag='compare_and_set'):
    """Answered by the value before, which is the new one now if it was as expected."""

    expected: str
    value: str


class Append(msgspec.Struct, frozen=True, tag='append'):
    """Answered by the value before."""

    text: str


RegisterRequest: TypeAlias = Read | Write | CompareAndSet | Append
RegisterAnswer: TypeAlias = str | bool


def value_after(value: str, request: RegisterRequest) -> str:
    """Return what a key holds after a request, if it held some value before."""
    match request:
        case Write(value=new):
            return new
        case CompareAndSet(expected=expected, value=new) if value == expected:
            return new
        case Append(text=text):
            return value + text
    return value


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
