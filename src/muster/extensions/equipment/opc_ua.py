# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A station whose state and commands are nodes of an OPC UA server.

Only a value of good quality counts. An uncertain or bad one makes the state unknown, and never
ends a command.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any, Literal

from asyncua import ua

from muster.core.stations import OUT_OF_SERVICE, StationCommand
from muster.core.types import StationState
from muster.extensions.equipment.device import (
    CommandError,
    Life,
    NotReadyError,
    Reading,
    Transmission,
    UnreachableError,
    Verdict,
    parameters_of,
)
from muster.extensions.equipment.opc_ua_checks import type_mistakes
from muster.extensions.equipment.opc_ua_session import ANSWER_S, Session, variant_type
from muster.extensions.equipment.opc_ua_values import (
    good_value,
    highest_number,
    plain,
    shows,
    status_name,
    variant,
)
from muster.runtime.equipment_file import CommandEntry, MappingEntry, MethodEntry
from muster.runtime.files.call_entry import PARAMETER, is_reference

NUMBER = '$number'
_PRECEDENCE: tuple[StationState, ...] = ('faulty', 'unknown', 'full', 'empty', 'ready')
MISSING = ('BadNodeIdUnknown', 'BadNodeIdInvalid')
REFUSALS = (
    *MISSING,
    *('BadUserAccessDenied', 'BadNotWritable', 'BadWriteNotSupported', 'BadTypeMismatch'),
    *('BadOutOfRange', 'BadNotExecutable', 'BadMethodInvalid', 'BadInvalidArgument'),
    *('BadArgumentsMissing', 'BadTooManyArguments', 'BadInvalidState', 'BadNotImplemented'),
    *('BadSecurityModeInsufficient', 'BadAttributeIdInvalid', 'BadRequiresLock', 'BadLocked'),
)
"""These prove that a write or call had no effect. A gateway's BadTimeout, say, does not."""


class OpcUaDevice:
    """A `Device` that is `Withdrawing` and `Retaining`. `locate` adds file and line to a text."""

    def __init__(
        self, session: Session, entry: MappingEntry, locate: Callable[[str], str]
    ) -> None:
        self._session, self._entry, self._locate = session, entry, locate
        named: dict[str, str | None] = {f'{at}.node': x.node for at, x in entry.states.items()}
        named |= {'count': entry.count, 'loads': entry.loads, 'life': entry.life}
        self._essential = {at: node for at, node in named.items() if node}

    async def read(self) -> Reading:
        entry = self._entry
        data = await self._session.read([*self._essential.values(), *entry.values.values()])
        values = {name: good_value(data[node]) for name, node in entry.values.items()}
        for at, node in self._essential.items():
            if flaw := self._flaw(at, node, data[node]):
                return Reading('unknown', flaw, values=values)
        count = good_value(data[entry.count]) if entry.count else None
        if entry.count and not (isinstance(count, int | float) and 0 <= count == int(count)):
            flaw = self._locate(f'count: is {count!r:.40}; name a node that counts the loads')
            return Reading('unknown', flaw, values=values)
        life = Life(entry.life, good_value(data[entry.life]), entry.life_s) if entry.life else None
        counter = entry.count or entry.loads
        return Reading(
            *_state_of(entry, data),
            life=life,
            written_at=data[counter].SourceTimestamp if counter else None,
            senses_every_drop=entry.senses_every_drop,
            count=None if count is None else int(count),
            loads=_names(good_value(data[entry.loads])) if entry.loads else None,
            values=values,
        )

    async def mistakes(self) -> list[str]:
        """Name the nodes of the mapping that the server lacks, or has with an unfit type."""
        nodes = [*self._essential.items()]
        nodes += [(f'values.{name}', node) for name, node in self._entry.values.items()]
        for name, entry in self._entry.commands.items():
            nodes += _nodes_of(name, entry)
        missing = await self._missing(nodes)
        others = type_mistakes(self._session, self._entry, missing)
        return [*missing.values(), *[self._locate(one) async for one in others]]

    async def free_number(self, command: StationCommand) -> int:
        entry, _ = self._mapped(command)
        await self._require_nodes(command.name, entry)
        parts = (entry.written | entry.compared).values()
        nodes = [node for part in parts for node, value in part.items() if value == NUMBER]
        kinds = [await self._session.type_of(node) for node in nodes]
        if (call := entry.call) is not None:
            inputs = zip(await self._session.inputs_of(call.method), call.arguments, strict=False)
            kinds += (kind for (_, kind), value in inputs if value == NUMBER)
        data = await self._session.read([*nodes, *entry.done, *entry.failed])
        self._require_quality(entry, data)
        highest = min(map(highest_number, kinds), default=command.number)
        numbers = ((command.number - 1 + n) % highest + 1 for n in range(len(nodes) + 1))
        return next(x for x in numbers if not any(shows(data[node], x) for node in nodes))

    async def acknowledge(self, command: StationCommand) -> None:
        entry, resolve = self._mapped(command)
        if entry.reset and await self.verdict(command):
            await self._write(entry.reset, resolve)

    async def prepare(self, command: StationCommand) -> list[Transmission]:
        entry, resolve = self._mapped(command)
        await self._require_nodes(command.name, entry)
        data = await self._session.read([*entry.done, *entry.failed, *entry.reset])
        self._require_quality(entry, data)
        if earlier := _outcome(entry, data, resolve):
            at = f'commands.{command.name}.{earlier}'
            await self.acknowledge(command)
            error = NotReadyError if entry.reset else CommandError
            raise error(self._locate(f'{at}: holds before the start; reset the equipment'))
        for node in entry.reset:
            if node in entry.write and shows(data[node], resolve(entry.write[node])):
                raise NotReadyError(f'{node} still has an earlier request; clear it')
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
        if (outcome := _outcome(entry, data, resolve)) is None:
            return None
        detail = f'the equipment reports that {command.name} has failed' * (outcome == 'failed')
        return Verdict(outcome, detail, await self._values(entry))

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
        return all(shows(data[node], resolve(value)) for node, value in idle.items())

    async def withdraw(self, command: StationCommand) -> None:
        entry, resolve = self._mapped(command)
        assert entry.withdraw is not None
        await self._write(entry.withdraw.write, resolve)

    async def _write(self, values: Mapping[str, Any], resolve: Callable[[Any], Any]) -> None:
        async with self._session.connected() as client:
            requests = await self._writes(client, values, resolve)
        for one in requests:
            await self._send(client, *one)

    async def _writes(
        self, client: Any, values: Mapping[str, Any], resolve: Callable[[Any], Any]
    ) -> list[tuple[str, Any]]:
        requests: list[tuple[str, Any]] = []
        for name, value in values.items():
            node = client.get_node(self._session.node_id(name))
            kind = await variant_type(client.get_node(await node.read_data_type()))
            typed = variant(resolve(value), kind, name)
            requests.append((name, partial(_write_exactly, node, name, typed)))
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
        meanings |= {NUMBER: command.sent_as or command.number}
        meanings |= {'$task': command.task_id, '$step': command.step}

        def resolve(value: Any) -> Any:
            if is_reference(value):
                return meanings[value]
            return value.removeprefix('$') if isinstance(value, str) else value

        return entry, resolve

    async def _call(self, client: Any, call: MethodEntry, resolve: Callable[[Any], Any]) -> Any:
        inputs = await self._session.inputs_of(call.method)
        if len(inputs) != len(call.arguments):
            names = ', '.join(name for name, _ in inputs) or 'none'
            raise CommandError(
                self._locate(f'commands: give {call.method} its arguments: {names}')
            )
        arguments = [
            variant(resolve(value), kind, f'{name} of {call.method}')
            for (name, kind), value in zip(inputs, call.arguments, strict=True)
        ]
        owner, method = map(self._session.node_id, (call.object, call.method))

        async def request() -> Any:
            (result,) = await client.uaclient.call(
                [ua.CallMethodRequest(owner, method, arguments)]
            )
            outputs = [plain(one.Value) for one in result.OutputArguments or ()]
            # OPC UA Robotics, 7.12.1: a refusal by the output may have an uncertain result code.
            is_judged = call.accepted and outputs and not result.StatusCode.is_bad()
            if is_judged and outputs[0] not in map(resolve, call.accepted):
                raise CommandError(f'{call.method} refuses with {outputs[0]!r:.40}')
            result.StatusCode.check()
            return outputs[0] if len(outputs) == 1 else outputs or None

        return request

    async def _send(self, client: Any, node: str, request: Any) -> Any:
        async with self._session.connected(only=client):
            try:
                return await asyncio.wait_for(request(), ANSWER_S)
            except ua.UaStatusCodeError as error:
                status = status_name(error.code)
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
        return {name: good_value(data[node]) for name, node in entry.values.items()}

    async def _require_nodes(self, name: str, entry: CommandEntry) -> None:
        for mistake in (await self._missing(_nodes_of(name, entry))).values():
            raise CommandError(mistake)

    def _require_quality(self, entry: CommandEntry, data: Mapping[str, Any]) -> None:
        for node in (*entry.done, *entry.failed):
            if flaw := self._flaw('commands', node, data[node]):
                raise NotReadyError(flaw)

    async def _missing(self, nodes: Iterable[tuple[str, str]]) -> dict[str, str]:
        nodes = list(nodes)
        data = await self._session.read((node for _, node in nodes), 'NodeClass')
        return {node: flaw for at, node in nodes if (flaw := self._flaw(at, node, data[node]))}

    def _flaw(self, at: str, node: str, data: Any) -> str:
        if data.StatusCode.is_good():
            return ''
        if (status := status_name(data.StatusCode.value)) in MISSING:
            return self._locate(
                f'{at}: the server has no node {node}; load its program, or correct the id'
            )
        return f'{node} has the quality {status}; check the equipment'


async def _write_exactly(node: Any, name: str, value: ua.Variant) -> None:
    # Many controllers refuse a write that carries a timestamp.
    write = ua.WriteValue(node.nodeid, ua.AttributeIds.Value, Value=ua.DataValue(value))
    (status,) = await node.write_params(ua.WriteParameters([write]))
    status.check()
    if status_name(status.value) == 'GoodClamped':
        raise UnreachableError(
            f'{name} took another value than {value.Value!r:.40}; check its range'
        )


def _state_of(entry: MappingEntry, data: Mapping[str, Any]) -> tuple[StationState, str]:
    """Return the most restrictive state that any node shows, and the reason for it."""
    found: dict[StationState, str] = {}
    for one in entry.states.values():
        value = good_value(data[one.node])
        found.setdefault(one.state_of(value), f'{one.node} is {value!r:.40}')
    if 'empty' in found and 'full' in found:
        found.setdefault('unknown', f'{found["empty"]}, but {found["full"]}')
    state = min(found or _PRECEDENCE[-1:], key=_PRECEDENCE.index)
    return state, found[state] if state in OUT_OF_SERVICE else ''


def _outcome(
    entry: CommandEntry, data: Mapping[str, Any], resolve: Callable[[Any], Any]
) -> Literal['done', 'failed'] | None:
    def holds(condition: Mapping[str, Any]) -> bool:
        return bool(condition) and all(shows(data[k], resolve(x)) for k, x in condition.items())

    if not all(data[node].StatusCode.is_good() for node in (*entry.done, *entry.failed)):
        return None
    return 'failed' if holds(entry.failed) else 'done' if holds(entry.done) else None


def _names(value: Any) -> tuple[str, ...]:
    """Controllers mark a free position with blanks or with zero."""
    names = (
        str(one or '').strip(' \0') for one in (value if isinstance(value, list) else [value])
    )
    return tuple(filter(None, names))


def _nodes_of(name: str, entry: CommandEntry) -> Iterator[tuple[str, str]]:
    for part, nodes in (entry.written | entry.compared).items():
        yield from ((f'commands.{name}.{part}', node) for node in nodes)
    yield from ((f'commands.{name}.values.{key}', node) for key, node in entry.values.items())
    if entry.call is not None:
        yield f'commands.{name}.call.object', entry.call.object
        yield f'commands.{name}.call.method', entry.call.method
