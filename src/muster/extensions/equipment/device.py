# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interface between a station's link and a protocol."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable, Collection
from dataclasses import dataclass, field
from typing import Any, Literal, Protocol, runtime_checkable

from muster.core.stations import StationCommand
from muster.core.types import MusterError, StationState


class UnreachableError(MusterError):
    """This computer gets no usable answer. Anything that was being sent may have arrived."""


class CommandError(MusterError):
    """The command was certainly not started."""


class NotReadyError(MusterError):
    """The command cannot start yet, and nothing of it was sent."""


@dataclass(frozen=True)
class Life:
    """The value of a life counter, which must change within a time."""

    node: str
    value: Any
    within_s: float


@dataclass(frozen=True)
class Reading:
    """The present state of a station, as its equipment tells it."""

    state: StationState
    reason: str = ''
    count: int | None = None
    loads: tuple[str, ...] | None = None
    values: dict[str, Any] = field(default_factory=dict)
    life: Life | None = field(default=None, compare=False)
    written_at: object = field(default=None, compare=False)
    """The time at which the controller last wrote the count, if the equipment tells it."""
    senses_every_drop: bool = field(default=False, compare=False)
    """No load can leave the station without having been counted."""


@dataclass(frozen=True)
class Verdict:
    """The end of a command."""

    outcome: Literal['done', 'failed', 'unknown']
    detail: str = ''
    values: dict[str, Any] = field(default_factory=dict)


Transmission = Callable[[], Awaitable[Verdict | None]]
"""Sends one message. The last of a command starts it, and may already return its end."""


class Device(Protocol):
    """The equipment of one station. Every method may raise `UnreachableError`."""

    async def read(self) -> Reading: ...

    async def prepare(self, command: StationCommand) -> list[Transmission]:
        """Check a command without starting it, or raise `CommandError` or `NotReadyError`."""
        ...

    async def verdict(self, command: StationCommand) -> Verdict | None:
        """Ask how a command has ended, whoever sent it. Return None if nothing shows an end."""
        ...


@runtime_checkable
class Repeating(Protocol):
    """A device that may send a command again, because its equipment recognises a repetition."""

    async def repeat(self, command: StationCommand) -> None:
        """Send a command that has shown no end again, if that is allowed and due."""


@runtime_checkable
class Withdrawing(Protocol):
    """A device that can take requests back. Its methods may also raise `CommandError`."""

    def offers_withdrawal(self, command: StationCommand) -> bool:
        """Return whether this kind of command can ever be withdrawn."""

    async def can_withdraw(self, command: StationCommand) -> bool:
        """Return whether the command has a withdrawal, and the machine is certainly idle."""
        ...

    async def withdraw(self, command: StationCommand) -> None:
        """Remove the request, so that the machine cannot begin it any more."""
        ...


@runtime_checkable
class Retaining(Protocol):
    """A device whose memory keeps the traces of earlier commands. It raises as `prepare` does."""

    async def free_number(self, command: StationCommand) -> int:
        """Return a number for a command that the equipment can hold, and does not hold now."""
        ...

    async def acknowledge(self, command: StationCommand) -> None:
        """Tell the equipment that the end which it shows has been recorded."""
        ...


def parameters_of(command: StationCommand, known: Collection[str]) -> dict[str, Any]:
    """Decode a command's parameters, or raise `CommandError`."""
    try:
        given = json.loads(command.parameters or '{}')
    except ValueError:
        given = None
    if not isinstance(given, dict):
        raise CommandError(f'the parameters of {command.name} must be a JSON object')
    if others := sorted(given.keys() - known):
        takes = ', '.join(sorted(known)) or 'none'
        raise CommandError(f'{command.name} has no parameter {others[0]!r}; it takes {takes}')
    return given
