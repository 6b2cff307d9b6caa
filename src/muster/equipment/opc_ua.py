# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A station whose state and commands are nodes of an OPC UA server.

Only a value of good quality counts. An uncertain or bad one makes the state unknown, and never
ends a command.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any

from asyncua import ua
from asyncua.common.ua_utils import data_type_to_variant_type

from muster.core.stations import StationCommand
from muster.core.types import StationState
from muster.equipment.device import (
    CommandError,
    Reading,
    Transmission,
    UnreachableError,
    Verdict,
    parameters_of,
)
from muster.equipment.opc_ua_session import Session
from muster.equipment.opc_ua_values import plain, variant
from muster.runtime.equipment_file import CommandEntry, MappingEntry, MethodEntry
from muster.runtime.files.call_entry import PARAMETER, is_reference

MISSING = ('BadNodeIdUnknown', 'BadNodeIdInvalid')
REFUSALS = (
    *MISSING,
    *('BadUserAccessDenied', 'BadNotWritable', 'BadWriteNotSupported', 'BadTypeMismatch'),
    *('BadOutOfRange', 'BadNotExecutable', 'BadMethodInvalid', 'BadInvalidArgument'),
    *('BadArgumentsMissing', 'BadTooManyArguments', 'BadInvalidState'),
)
"""These prove that a write or call had no effect. A gateway's BadTimeout, say, does not."""


class OpcUaDevice:
    """Implements `Device` and `Withdrawing`. `locate` adds a field's file and line to a text."""

    def __init__(
        self, session: Session, entry: MappingEntry, locate: Callable[[str], str]
    ) -> None:
        self._session, self._entry, self._locate = session, entry, locate
        named = {'state.node': entry.state.node if entry.state else None}
        named |= {'count': entry.count, 'loads': entry.loads}
        self._essential = {at: node for at, node in named.items() if node}

    async def read(self) -> Reading:
        entry = self._entry
        data = await self._session.read([*self._essential.values(), *entry.values.values()])
        values = {name: _good(data[node]) for name, node in entry.values.items()}
        for at, node in self._essential.items():
            if flaw := self._flaw(at, node, data[node]):
                return Reading('unknown', flaw, values=values)
        count = _good(data[entry.count]) if entry.count else None
        if entry.count and not (isinstance(count, int | float) and 0 <= count == int(count)):
            flaw = self._locate(f'count: is {count!r:.40}; name a node that counts the loads')
            return Reading('unknown', flaw, values=values)
        state: StationState = 'ready'
        reason = ''
        if entry.state is not None:
            state = entry.state.state_of(value := _good(data[entry.state.node]))
            if state in ('unknown', 'faulty'):
                reason = f'{entry.state.node} is {value!r:.40}'
        return Reading(
            state,
            reason,
            count=None if count is None else int(count),
            loads=_names(_good(data[entry.loads])) if entry.loads else None,
            values=values,
        )

    async def mistakes(self) -> list[str]:
        """Name the nodes of the mapping that the server does not have."""
        nodes = [*self._essential.items()]
        nodes += [(f'values.{name}', node) for name, node in self._entry.values.items()]
        for name, entry in self._entry.commands.items():
            nodes += _nodes_of(name, entry)
        return await self._missing(nodes)

    async def prepare(self, command: StationCommand) -> list[Transmission]:
        entry, resolve = self._mapped(command)
        if mistakes := await self._missing(_nodes_of(command.name, entry)):
            raise CommandError(mistakes[0])
        for node, data in (await self._session.read([*entry.done, *entry.failed])).items():
            if flaw := self._flaw('commands', node, data):
                raise CommandError(flaw)
        if earlier := await self.verdict(command):
            at = f'commands.{command.name}.{earlier.outcome}'
            raise CommandError(self._locate(f'{at}: holds before the start; reset the equipment'))
        async with self._session.connected() as client:
            requests = await self._writes(client, entry.write, resolve)
            if entry.call is not None:
                requests.append((entry.call.method, await self._call(client, entry.call, resolve)))
        *first, last = (partial(self._send, client, *one) for one in requests)
        return [*first, partial(self._start, last, entry)]

    async def verdict(self, command: StationCommand) -> Verdict | None:
        try:
            entry, resolve = self._mapped(command)
        except CommandError:  # A member with another file has sent it.
            return None
        data = await self._session.read([*entry.done, *entry.failed])

        def holds(condition: Mapping[str, Any]) -> bool:
            matches = [_good(data[node]) == resolve(value) for node, value in condition.items()]
            return bool(matches) and all(matches)

        if not all(one.StatusCode.is_good() for one in data.values()):
            return None
        if holds(entry.failed):
            detail = f'the equipment reports that {command.name} has failed'
            return Verdict('failed', detail, await self._values(entry))
        return Verdict('done', values=await self._values(entry)) if holds(entry.done) else None

    def offers_withdrawal(self, command: StationCommand) -> bool:
        try:
            return self._mapped(command)[0].withdraw is not None
        except CommandError:
            return False

    async def can_withdraw(self, command: StationCommand) -> bool:
        entry, resolve = self._mapped(command)
        if entry.withdraw is None:
            return False
        data = await self._session.read(idle := entry.withdraw.idle)
        return all(_good(data[node]) == resolve(value) for node, value in idle.items())

    async def withdraw(self, command: StationCommand) -> None:
        entry, resolve = self._mapped(command)
        assert entry.withdraw is not None
        async with self._session.connected() as client:
            requests = await self._writes(client, entry.withdraw.write, resolve)
        for one in requests:
            await self._send(client, *one)

    async def _writes(
        self, client: Any, values: Mapping[str, Any], resolve: Callable[[Any], Any]
    ) -> list[tuple[str, Any]]:
        requests: list[tuple[str, Any]] = []
        for name, value in values.items():
            node = client.get_node(self._session.node_id(name))
            typed = variant(resolve(value), await node.read_data_type_as_variant_type(), name)
            # Many controllers refuse a write that carries a timestamp.
            requests.append((name, partial(node.write_value, ua.DataValue(typed))))
        return requests

    def _mapped(self, command: StationCommand) -> tuple[CommandEntry, Callable[[Any], Any]]:
        """Return a command's entry, and a function that replaces the references in it."""
        entry = self._entry.commands.get(command.name)
        if entry is None:
            known = ', '.join(self._entry.commands) or 'none'
            raise CommandError(
                self._locate(f'commands: {command.name!r} is not among them ({known}); add it')
            )
        given = entry.defaults | parameters_of(command, entry.parameters)
        if missing := sorted(entry.parameters - given.keys()):
            raise CommandError(f'{command.name} needs {missing[0]}; add it to the parameters')
        meanings = {f'{PARAMETER}{name}': value for name, value in given.items()}
        meanings |= {'$number': command.number, '$task': command.task_id, '$step': command.step}

        def resolve(value: Any) -> Any:
            if is_reference(value):
                return meanings[value]
            return value.removeprefix('$') if isinstance(value, str) else value

        return entry, resolve

    async def _call(self, client: Any, call: MethodEntry, resolve: Callable[[Any], Any]) -> Any:
        method = client.get_node(self._session.node_id(call.method))
        try:
            declared = await (await method.get_child('0:InputArguments')).read_value() or []
        except ua.uaerrors.BadNoMatch:
            declared = []
        if len(declared) != len(call.arguments):
            names = ', '.join(one.Name for one in declared) or 'none'
            raise CommandError(
                self._locate(f'commands: give {call.method} its arguments: {names}')
            )
        arguments = []
        for one, value in zip(declared, call.arguments, strict=True):
            kind = await data_type_to_variant_type(client.get_node(one.DataType))
            arguments.append(variant(resolve(value), kind, f'{one.Name} of {call.method}'))
        owner = client.get_node(self._session.node_id(call.object))
        return partial(owner.call_method, method, *arguments)

    async def _send(self, client: Any, node: str, request: Any) -> Any:
        async with self._session.connected(only=client):
            try:
                return await request()
            except ua.UaStatusCodeError as error:
                status = ua.StatusCode(error.code).name
                kind = CommandError if status in REFUSALS else UnreachableError
                raise kind(f'the server answers {status} for {node}') from error

    async def _start(self, send: Any, entry: CommandEntry) -> Verdict | None:
        returned = plain(await send())
        if entry.done:
            return None
        values = {} if returned is None else {'result': returned}
        return Verdict('done', values=values | await self._values(entry))

    async def _values(self, entry: CommandEntry) -> dict[str, Any]:
        data = await self._session.read(entry.values.values())
        return {name: _good(data[node]) for name, node in entry.values.items()}

    async def _missing(self, nodes: Iterable[tuple[str, str]]) -> list[str]:
        nodes = list(nodes)
        data = await self._session.read((node for _, node in nodes), 'NodeClass')
        return [flaw for at, node in nodes if (flaw := self._flaw(at, node, data[node]))]

    def _flaw(self, at: str, node: str, data: Any) -> str:
        if data.StatusCode.is_good():
            return ''
        if data.StatusCode.name in MISSING:
            return self._locate(f'{at}: the server has no node {node}; correct its id')
        return f'{node} has the quality {data.StatusCode.name}; check the equipment'


def _good(data: Any) -> Any:
    return plain(data.Value.Value) if data.StatusCode.is_good() and data.Value else None


def _names(value: Any) -> tuple[str, ...]:
    """Controllers mark a free position with blanks or with zero."""
    names = (
        str(one or '').strip(' \0') for one in (value if isinstance(value, list) else [value])
    )
    return tuple(filter(None, names))


def _nodes_of(name: str, entry: CommandEntry) -> Iterator[tuple[str, str]]:
    for part in ('write', 'done', 'failed'):
        yield from ((f'commands.{name}.{part}', node) for node in getattr(entry, part))
    yield from ((f'commands.{name}.values.{key}', node) for key, node in entry.values.items())
    if entry.withdraw is not None:
        nodes = (*entry.withdraw.write, *entry.withdraw.idle)
        yield from ((f'commands.{name}.withdraw', node) for node in nodes)
    if entry.call is not None:
        yield f'commands.{name}.call.object', entry.call.object
        yield f'commands.{name}.call.method', entry.call.method
