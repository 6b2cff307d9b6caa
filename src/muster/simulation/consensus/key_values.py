# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state machine that the group hosts: texts by key, with the requests that the checker of
histories has a model of."""

from __future__ import annotations

import msgspec

from muster.core.types import UNREADABLE, ProtocolError
from muster.invariants.registers import (
    Append,
    CompareAndSet,
    RegisterAnswer,
    Write,
    value_after,
)


class Command(msgspec.Struct, frozen=True, array_like=True):
    """A request that changes a key."""

    key: str
    request: Write | CompareAndSet | Append


_ENCODER = msgspec.msgpack.Encoder()
_COMMANDS = msgspec.msgpack.Decoder(Command)
_ANSWERS: msgspec.msgpack.Decoder[RegisterAnswer] = msgspec.msgpack.Decoder(str | bool)
_STATES = msgspec.msgpack.Decoder(dict[str, str])


def encode_command(key: str, request: Write | CompareAndSet | Append) -> bytes:
    return _ENCODER.encode(Command(key, request))


def decode_answer(result: bytes) -> RegisterAnswer:
    return _ANSWERS.decode(result)


class KeyValues:
    """Texts by key; a key that was never written holds the empty text."""

    def __init__(self) -> None:
        self._values: dict[str, str] = {}

    def __getitem__(self, key: str) -> str:
        return self._values.get(key, '')

    def apply(self, command: bytes) -> bytes:
        """Change a key; returns the encoded answer."""
        one = _COMMANDS.decode(command)
        before = self[one.key]
        self._values[one.key] = value_after(before, one.request)
        return _ENCODER.encode(True if isinstance(one.request, Write) else before)

    def encode(self) -> bytes:
        return _ENCODER.encode(self._values)

    def restore(self, data: bytes) -> None:
        try:
            self._values = _STATES.decode(data)
        except UNREADABLE as error:
            raise ProtocolError(f'not texts by key: {error}') from error
