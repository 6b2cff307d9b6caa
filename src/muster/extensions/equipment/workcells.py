# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A station that is one of Open-RMF's dispensers or ingestors.

RMF repeats a request until it has a result, and relies on the workcell to remember its id. A
workcell that restarts would then work twice, so here a request is repeated only if the file allows
it. Every member listens for results, and therefore has them when it takes over.

An idle workcell is `ready`, and an offline one is `faulty`. One that works for somebody else, or
is silent for 6 s, is `unknown`.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial
from typing import Annotated, Any

import msgspec

from muster.core.stations import StationCommand
from muster.extensions.equipment.device import (
    CommandError,
    Reading,
    Transmission,
    UnreachableError,
    Verdict,
    parameters_of,
)
from muster.runtime.equipment_file import MappingEntry

SILENCE_S = 6.0
"""[s] without a state after which a workcell is lost. RMF's own publish every 2 s."""
REPEAT_S = 2.0
DEPTH = 100
"""Messages that are queued, and results that are kept."""


class _Item(msgspec.Struct, forbid_unknown_fields=True):
    type_guid: str = ''
    quantity: Annotated[int, msgspec.Meta(ge=0, lt=2**31)] = 1
    compartment_name: str = ''


class _Parameters(msgspec.Struct):
    items: list[_Item] = []
    transporter_type: str = ''


def kind_of(entry: MappingEntry) -> str:
    return 'dispenser' if entry.dispenser else 'ingestor'


class Workcell:
    """Implements `Device` and `Repeating`. Its owner spins the node on the event loop's thread.

    Parameters
    ----------
    messages : the module `rmf_dispenser_msgs.msg` or `rmf_ingestor_msgs.msg`.
    """

    def __init__(
        self, node: Any, messages: Any, entry: MappingEntry, team: str, now: Callable[[], float]
    ) -> None:
        self._node, self._entry, self._team, self._now = node, entry, team, now
        self._kind, self._guid = kind_of(entry), entry.dispenser or entry.ingestor
        self._request, self._item, state, result = (
            getattr(messages, self._kind.title() + name)
            for name in ('Request', 'RequestItem', 'State', 'Result')
        )
        self._state: Any = None
        self._heard_at = self._sent_at = -math.inf
        self._results: dict[str, Verdict] = {}
        self._requests = node.create_publisher(self._request, f'/{self._kind}_requests', DEPTH)
        node.create_subscription(state, f'/{self._kind}_states', self._on_state, DEPTH)
        node.create_subscription(result, f'/{self._kind}_results', self._on_result, DEPTH)

    async def read(self) -> Reading:
        state = self._state
        is_silent = self._entry.publishes_states and self._now() - self._heard_at > SILENCE_S
        if is_silent or not self._requests.get_subscription_count():
            raise UnreachableError(
                f'the {self._kind} {self._guid} is silent on /{self._kind}_states, or takes no '
                'requests; start it, correct its name, or write publishes_states: false'
            )
        if not self._entry.publishes_states:
            return Reading('ready')
        # While it works for this team, the open command keeps other tasks away.
        requesters = {one.partition('/')[0] for one in state.request_guid_queue}
        if state.mode == state.IDLE or (state.mode == state.BUSY and requesters == {self._team}):
            return Reading('ready')
        if state.mode == state.OFFLINE:
            return Reading('faulty', f'{self._guid} is offline')
        mode = 'busy' if state.mode == state.BUSY else f'in mode {state.mode}'
        return Reading('unknown', f'{self._guid} is {mode}')

    async def prepare(self, command: StationCommand) -> list[Transmission]:
        return [partial(self._send, self._message(command))]

    async def verdict(self, command: StationCommand) -> Verdict | None:
        return self._results.get(self._request_id(command))

    async def repeat(self, command: StationCommand) -> None:
        if self._entry.remembers_requests and self._now() - self._sent_at >= REPEAT_S:
            await self._send(self._message(command))

    def _request_id(self, command: StationCommand) -> str:
        """The time keeps the id apart from those of an earlier ledger."""
        unique = f'{command.number}@{command.issued_at:.3f}'
        return f'{self._team}/{command.task_id}/{command.step}/{unique}'

    def _message(self, command: StationCommand) -> Any:
        (name,) = self._entry.command_names
        if command.name != name:
            raise CommandError(f'the {self._kind} has no command {command.name!r}; write {name}')
        try:
            given = parameters_of(command, _Parameters.__struct_fields__)
            wanted = msgspec.convert(given, _Parameters)
        except msgspec.ValidationError as error:
            raise CommandError(f'the parameters of {name} do not fit: {error}') from error
        return self._request(
            time=self._node.get_clock().now().to_msg(),
            request_guid=self._request_id(command),
            target_guid=self._guid,
            transporter_type=wanted.transporter_type or self._team,
            items=[self._item(**msgspec.structs.asdict(one)) for one in wanted.items],
        )

    async def _send(self, request: Any) -> None:
        self._sent_at = self._now()
        self._requests.publish(request)

    def _on_state(self, state: Any) -> None:
        if state.guid == self._guid:
            self._state, self._heard_at = state, self._now()

    def _on_result(self, result: Any) -> None:
        verdicts = {
            result.SUCCESS: Verdict('done'),
            result.FAILED: Verdict('failed', f'{self._guid} reports a failure'),
        }
        if result.source_guid == self._guid and result.status in verdicts:
            self._results.setdefault(result.request_guid, verdicts[result.status])
            if len(self._results) > DEPTH:
                del self._results[next(iter(self._results))]
