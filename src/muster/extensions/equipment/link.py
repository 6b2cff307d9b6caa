# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reports one station to the team, and passes each of its commands on at most once.

Every member runs a link. The one that the station's last report names is active. The others leave
the equipment alone, since a controller admits few sessions, and take over when the report is not
renewed. Two links may be active for a moment. That repeats reports, but no command: a link sends
only after the ledger has accepted its `sent`, which it does for one caller.
"""

from __future__ import annotations

import logging
import math
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

import msgspec

from muster.client import AsyncClient
from muster.client.errors import RefusedError
from muster.client.identity import new_request_id
from muster.core.operations.stations import MOST_TEXT, values_flaw
from muster.core.stations import (
    ALIVE,
    LINK,
    OUT_OF_SERVICE,
    SENT_AS,
    StationCommand,
    StationStatus,
)
from muster.extensions.equipment.device import (
    CommandError,
    Device,
    NotReadyError,
    Reading,
    Repeating,
    Retaining,
    Transmission,
    UnreachableError,
    Verdict,
    Withdrawing,
)
from muster.extensions.equipment.life import LifeWatch

RENEW, TAKE_OVER, STAGGER = 1 / 3, 1 / 2, 1 / 4
"""Shares of a report's validity. The last link's turn still comes before the report expires."""
SEND_S = 10.0
"""[s] from claiming a command until its last message. A link that was frozen for longer must not
start a machine, because a person may have decided about the step since."""
ARRIVED_S = SEND_S + 5.0
"""[s] after a command was claimed from which no link's message can overtake its withdrawal."""
REACTION_S = 2.0
"""[s] within which a machine that has read a request must cease to show that it is idle."""
OVERRUN = 1.5
"""A command may take so many times its planned duration before its outcome is unknown."""
VALUES_S = 1.0
"""[s] between reports that only bring new values, so that a noisy gauge cannot fill the ledger."""
_log = logging.getLogger(__name__)


@dataclass
class _Claim:
    """A command that this link has asked to send, kept until the team has heard the rest."""

    number: int
    request_id: str
    transmissions: list[Transmission]
    deadline: float
    sent_as: int
    verdict: Verdict | None = None


class StationLink:
    """Serves one station from one member.

    Parameters
    ----------
    rank : [0..1] the member's place in the order of taking over.
    timeout_s : time after which a command without an end has an unknown outcome.
    """

    def __init__(
        self,
        client: AsyncClient,
        device: Device,
        *,
        name: str,
        rank: float,
        valid_s: float,
        timeout_s: float,
    ) -> None:
        self._client, self._device = client, device
        self._name, self._rank = name, rank
        self._valid_s, self._timeout_s = valid_s, timeout_s
        self._now = client.monotonic
        self._last_report: tuple[object, float] | None = None
        self._renewed_at = self._reported_at = -math.inf
        self._reported: Reading | None = None
        self._claim: _Claim | None = None
        self._handled = self._awaited = self._ended = self._acknowledged = (0, 0.0)
        self._life = LifeWatch()
        self._obstacle: tuple[str, float] | None = None
        """Why the pending command cannot start, and since when."""
        self._awaited_since = 0.0
        self._withdrawn_at: float | None = None

    async def step(self, station: StationStatus) -> None:
        """Do what is due. After an error of the client, the next step carries on."""
        await self._carry_out(station.name)
        if not self._is_active(station):
            return
        command = station.command
        if command is not None and _identity(command) == self._ended:
            command = None
        is_open = command is not None and command.state in ('sent', 'unknown')
        verdict = None
        try:
            # In this order, the step after a command never meets the state from before it.
            verdict = await self._device.verdict(command) if command and is_open else None
            if command and is_open and verdict is None:
                may_repeat = command.state == 'sent' and station.may_start
                if may_repeat and isinstance(self._device, Repeating):
                    await self._device.repeat(command)
                verdict = await self._withdraw(command)
            reading = self._life.judge(await self._device.read(), self._now())
            if reading is None:
                return
            await self._serve(station, command, _fit_for_ledger(reading, self._name))
        except UnreachableError as error:
            await self._resign(station, str(error))
        if command and verdict:
            await self._conclude(station.name, command.number, verdict)
            self._ended = _identity(command)
        elif command and command.state == 'sent':
            limit_s = max(self._timeout_s, command.timeout_s, OVERRUN * command.duration_s)
            if self._open_s(command) > limit_s:
                detail = f'{station.name} showed no end of {command.name} in {limit_s:g} s'
                await self._conclude(station.name, command.number, Verdict('unknown', detail))
        if station.command and (verdict or not station.command.is_open):
            await self._acknowledge(station.command)

    async def _serve(
        self, station: StationStatus, command: StationCommand | None, reading: Reading
    ) -> None:
        """Report a reading, and begin the command if it is pending."""
        may_begin = command and command.state == 'pending' and reading.state not in OUT_OF_SERVICE
        if not may_begin:
            self._obstacle = None
        if self._obstacle and self._now() - self._obstacle[1] > REACTION_S:
            reading = Reading('unknown', self._obstacle[0][:MOST_TEXT], values=reading.values)
        await self._report(station, reading)
        if command and may_begin:
            await self._begin(station.name, command)

    async def _acknowledge(self, command: StationCommand) -> None:
        """The equipment may forget an end only after the ledger has it."""
        if _identity(command) != self._acknowledged and isinstance(self._device, Retaining):
            with suppress(UnreachableError):
                with suppress(CommandError):  # The next start meets the same, and reports it.
                    await self._device.acknowledge(command)
                self._acknowledged = _identity(command)

    def _is_active(self, station: StationStatus) -> bool:
        holder = station.values.get(LINK)
        if (holder, station.valid_until) != self._last_report:
            self._last_report, self._renewed_at = (holder, station.valid_until), self._now()
        share = (TAKE_OVER if holder else 0.0) + STAGGER * self._rank
        return holder == self._name or self._now() - self._renewed_at >= share * self._valid_s

    def _open_s(self, command: StationCommand) -> float:
        """Return for how long this link has known that a command was claimed."""
        if _identity(command) != self._awaited:
            self._awaited, self._awaited_since = _identity(command), self._now()
            self._withdrawn_at = None
        return self._now() - self._awaited_since

    async def _withdraw(self, command: StationCommand) -> Verdict | None:
        """Take an abandoned or replaced request back. It has ended if the machine stays idle."""
        device, is_due = self._device, self._open_s(command) > ARRIVED_S and command.is_abandoned
        is_due |= command.is_repeat and command.state == 'pending'
        has_settled = (
            self._withdrawn_at is not None and self._now() > self._withdrawn_at + REACTION_S
        )
        try:
            if not (
                is_due and isinstance(device, Withdrawing) and await device.can_withdraw(command)
            ):
                return None
            if self._withdrawn_at is None:
                await device.withdraw(command)
                self._withdrawn_at = self._now()
        except CommandError as error:
            if self._withdrawn_at is None:
                _log.warning('command %d cannot be withdrawn: %s', command.number, error)
            self._withdrawn_at = math.inf  # The station waits for a person.
            return None
        return Verdict('failed', 'the link has withdrawn it') if has_settled else None

    async def _report(self, station: StationStatus, reading: Reading) -> None:
        last, age_s = self._reported, self._now() - self._reported_at
        is_news = last is None or replace(last, values=reading.values) != reading
        # Doubt comes and goes where the controller's cycle is slower than the link's.
        values, told = ({ALIVE: False} | one.values for one in (reading, station))
        differs = told != values or station.reason != reading.reason
        if is_news or age_s >= (VALUES_S if differs else RENEW * self._valid_s):
            await self._publish(station.name, reading, self._valid_s)

    async def _resign(self, station: StationStatus, reason: str) -> None:
        """Say once why the state is unknown, and let the other members try."""
        reading = Reading('unknown', reason[:MOST_TEXT], values={LINK: ''})
        if reading != self._reported:
            await self._publish(station.name, reading, 0.0)

    async def _publish(self, name: str, reading: Reading, valid_s: float) -> None:
        last, self._reported = self._reported, None
        await self._client.report_station(
            name,
            reading.state,
            count=reading.count,
            loads=reading.loads,
            values=reading.values,
            reason=reading.reason,
            valid_s=valid_s,
        )
        self._reported, self._reported_at = reading, self._now()
        if last is None or (last.state, last.reason) != (reading.state, reading.reason):
            _log.info('%s is %s%s', name, reading.state, reading.reason and f': {reading.reason}')

    async def _begin(self, name: str, command: StationCommand) -> None:
        if _identity(command) == self._handled:
            return
        if command.is_repeat and not await self._has_cleared_the_way(command):
            return
        try:
            if command.sent_as and isinstance(self._device, Retaining):
                number = await self._device.free_number(command)
                command = msgspec.structs.replace(command, sent_as=number)
            transmissions = await self._device.prepare(command)
        except NotReadyError as error:
            self._obstacle = str(error), self._obstacle[1] if self._obstacle else self._now()
            return
        except CommandError as error:
            detail = str(error)[:MOST_TEXT]
            await self._client.report_command(name, command.number, 'refused', detail=detail)
        else:
            if self._obstacle is not None:
                self._obstacle = None
                return  # The next step first reports that the station is in service.
            self._awaited = (0, 0.0)  # Its age counts from this claim.
            deadline = self._now() + min(SEND_S, self._timeout_s)
            self._claim = _Claim(
                command.number, new_request_id(), transmissions, deadline, command.sent_as
            )
        self._handled = _identity(command)
        await self._carry_out(name)

    async def _has_cleared_the_way(self, repeat: StationCommand) -> bool:
        """Withdraw the request that a repetition replaces, so that the machine never has both.
        Where that is impossible, the person who has asked for the repetition has cleared it."""
        if not (isinstance(self._device, Withdrawing) and self._device.offers_withdrawal(repeat)):
            return True
        return await self._withdraw(repeat) is not None or self._withdrawn_at == math.inf

    async def _carry_out(self, name: str) -> None:
        claim = self._claim
        if claim is None:
            return
        try:
            if claim.transmissions:
                # If the answer is lost, the same id later tells whether this link has won.
                await self._client.report_command(
                    name,
                    claim.number,
                    'sent',
                    values={SENT_AS: claim.sent_as},
                    request_id=claim.request_id,
                )
                transmissions, claim.transmissions = claim.transmissions, []
                _log.info('%s: sending command %d', name, claim.number)
                claim.verdict = await self._transmit(transmissions, claim.deadline)
            if claim.verdict is not None:
                await self._conclude(name, claim.number, claim.verdict)
        except RefusedError:  # Another link has won, or the team is on hold.
            self._claim, self._handled = None, (0, 0.0)
            raise
        self._claim = None

    async def _transmit(self, parts: list[Transmission], deadline: float) -> Verdict | None:
        verdict = None
        for transmit in parts:
            try:
                if self._now() > deadline:
                    raise CommandError('the link was delayed, so it did not start the command')
                verdict = await transmit()
            except CommandError as error:
                return Verdict('failed', str(error))
            except UnreachableError as error:
                _log.warning('the command may not have arrived: %s', error)
                return None
        return verdict

    async def _conclude(self, name: str, number: int, verdict: Verdict) -> None:
        await self._client.report_command(
            name,
            number,
            verdict.outcome,
            values=_fitting(verdict.values),
            detail=verdict.detail[:MOST_TEXT],
        )
        _log.info('%s: command %d is %s', name, number, verdict.outcome)


def _fit_for_ledger(reading: Reading, link: str) -> Reading:
    """Sensors that contradict each other make the state unknown."""
    values, named = _fitting(reading.values | {LINK: link}), len(reading.loads or ())
    count = named if reading.count is None else reading.count
    if count < named or (count and reading.state == 'empty'):
        reason = (
            f'it reads as {reading.state}, counts {count} and names {named}; check its sensors'
        )
        return Reading('unknown', reason, values=values)
    return replace(reading, reason=reading.reason[:MOST_TEXT], values=values)


def _fitting(values: dict[str, Any]) -> dict[str, Any]:
    """Leave out the largest values, since a refused report would stop the station."""
    values = dict(values)
    while values_flaw(values):
        del values[
            max(sorted(values.keys() - {LINK, ALIVE}), key=lambda name: len(repr(values[name])))
        ]
    return values


def _identity(command: StationCommand) -> tuple[int, float]:
    """Numbers begin again if the team starts with a new ledger."""
    return command.number, command.issued_at
