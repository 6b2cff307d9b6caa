# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares the values of a mapping with the types that its server declares."""

from __future__ import annotations

from collections.abc import AsyncIterator, Collection, Iterator
from typing import Any

from asyncua import ua

from muster.extensions.equipment.device import CommandError
from muster.extensions.equipment.opc_ua_session import Session
from muster.extensions.equipment.opc_ua_values import can_show, variant
from muster.runtime.equipment_file import STATES, CommandEntry, MappingEntry
from muster.runtime.files.call_entry import PARAMETER, is_reference

_EXAMPLES = {'$number': 2, '$step': 2, '$task': 'task_0001'}


async def type_mistakes(
    session: Session, entry: MappingEntry, missing: Collection[str]
) -> AsyncIterator[str]:
    """Yield the values that their nodes cannot have. Each message begins with its field."""
    for at, node, value, is_written in _uses(entry):
        if node in missing:
            continue
        if not (await session.read([node], 'DataType'))[node].StatusCode.is_good():
            yield f'{at}: {node} is no variable; correct its id'
        elif not _fits(kind := await session.type_of(node), value, is_written):
            yield _mismatch(at, node, kind, value)
    for name, command in entry.commands.items():
        if (call := command.call) is None or call.method in missing:
            continue
        at, inputs = f'commands.{name}.call.arguments', await session.inputs_of(call.method)
        if len(inputs) != len(call.arguments):
            yield f'{at}: give those of the method: {", ".join(x for x, _ in inputs) or "none"}'
        for (argument, kind), given in zip(inputs, call.arguments, strict=False):
            if not _fits(kind, value := _example(given, command), True):
                yield _mismatch(at, argument, kind, value)


def _uses(entry: MappingEntry) -> Iterator[tuple[str, str, Any, bool]]:
    for at, one in entry.states.items():
        yield from ((f'{at}.{k}', one.node, x, False) for k in STATES for x in getattr(one, k))
    if entry.count:
        yield 'count', entry.count, 1, False
    for name, command in entry.commands.items():
        for part, values in (command.written | command.compared).items():
            at, is_written = f'commands.{name}.{part}', part in command.written
            yield from ((at, k, _example(x, command), is_written) for k, x in values.items())


def _example(value: Any, command: CommandEntry) -> Any:
    """Return None for a parameter that only the step gives."""
    if not is_reference(value):
        return value
    return _EXAMPLES.get(value, command.defaults.get(value.removeprefix(PARAMETER)))


def _fits(kind: ua.VariantType, value: Any, is_written: bool) -> bool:
    if value is None or not is_written:
        return value is None or can_show(kind, value)
    try:
        variant(value, kind, '')
    except CommandError:
        return False
    return True


def _mismatch(at: str, node: str, kind: ua.VariantType, value: Any) -> str:
    return f'{at}: {node} has the type {kind.name}, which cannot be {value!r:.40}; change either'
