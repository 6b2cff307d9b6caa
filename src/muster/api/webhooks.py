# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Delivers the ledger's events to webhooks: in order, and each at least once.

Every server that has a webhook in its file watches that webhook's record in the ledger. The server
that the record names delivers, and moves the record's cursor on. If events wait and the record
does not change, another server takes it over and goes on from the cursor. Two servers may overlap,
which repeats events and loses none. Alerts and stops go beside the events: see `pager`. Requests
are signed, and answers heeded (see `webhook_pace`), as Standard Webhooks 1.0 describes.
"""

from __future__ import annotations

import asyncio
import base64
import hashlib
import hmac
import logging
import os
import random
import socket
import time
from collections.abc import Awaitable, Callable, Mapping
from datetime import datetime, timezone

import aiohttp
import msgspec

from muster import __version__
from muster.api.notices import Conditions, Listener, Look, Notice
from muster.api.pager import Pager
from muster.api.webhook_pace import Pace
from muster.client import wire
from muster.client.errors import EventsLostError, NoTeamError
from muster.client.identity import new_request_id
from muster.client.jobs.transport import JobTransport
from muster.client.transport import EventPage, Transport
from muster.core.ledger.history import Event
from muster.core.types import (
    SKIPPED,
    ConfigurationError,
    Delivery,
    MusterError,
    NoteDelivery,
    Response,
)
from muster.runtime.access.webhook_kinds import never_sent
from muster.runtime.access.webhooks import Webhook, WebhooksFile

POST_S = 30.0
"""[s] in which a receiver must answer. Standard Webhooks recommends 15 to 30."""
PROPOSE_S = 5.0
"""[s] in which the team must answer."""
TAKEOVER_S = 8.0
"""[s] for which events wait behind an unchanged record before another server takes it over."""
NOTE_S = 1.0
"""[s] between two records of progress. A takeover repeats the events of about this time."""
RETRY_S = (1.0, 60.0)
"""[s] before the first retry, and the most to which that doubles."""
LOOK_S = 1.0
"""[s] between two looks at the file, and at a team that does not answer."""
_LOGGER = logging.getLogger(__name__)


async def serve_webhooks(team: Transport, file: WebhooksFile, me: str = '') -> None:
    """Serve the webhooks of a file, and follow its changes, until this is cancelled.

    `me` names this server in the ledger; by default it is the host and the process id.
    """
    me = me or f'{socket.gethostname()[:48]}:{os.getpid()}'
    running: dict[tuple[str, Webhook], asyncio.Task[None]] = {}
    pagers: dict[tuple[str, Webhook], Pager] = {}
    conditions, problem = Conditions(with_incidents=True), ''
    watching = asyncio.create_task(_watch(team, conditions, pagers))
    async with aiohttp.ClientSession(cookie_jar=aiohttp.DummyCookieJar()) as session:
        try:
            while True:
                try:
                    wanted, problem = set(file.all().items()), ''
                except ConfigurationError as error:
                    if str(error) != problem:
                        _LOGGER.warning('the webhooks stay as they were: %s', error)
                    wanted, problem = set(running), str(error)
                for gone in running.keys() - wanted:
                    running.pop(gone).cancel()
                    del pagers[gone]
                for name, webhook in wanted - running.keys():
                    for sentence in never_sent(webhook.kinds):
                        _LOGGER.warning('webhook %s: %s', name, sentence)
                    sender = _Sender(team, session, me, name, webhook, conditions)
                    pagers[name, webhook] = sender.pager
                    running[name, webhook] = asyncio.create_task(sender.run())
                await asyncio.sleep(LOOK_S)
        finally:
            for task in (watching, *running.values()):
                task.cancel()
            await asyncio.gather(watching, *running.values(), return_exceptions=True)


async def _watch(
    team: Transport, conditions: Conditions, pagers: Mapping[tuple[str, Webhook], Pager]
) -> None:
    """Give the pagers every notice. Only a direct link to the robots works without a leader."""
    if not isinstance(team, JobTransport):
        _LOGGER.warning('webhooks get no alerts and stops through this transport')
        return
    listener = Listener()

    async def look() -> None:
        try:
            # Unlike `run`, this lets no time pass in a simulated team.
            seen = await asyncio.wrap_future(await team.start(listener.look))
        except NoTeamError:
            seen = Look(is_settled=True)
        for notice in conditions.take(seen):
            for pager in pagers.values():
                pager.add(notice)

    await _repeat(look, 'the watch for alerts', LOOK_S / 2)


async def _repeat(step: Callable[[], Awaitable[None]], what: str, pause_s: float = 0.0) -> None:
    """Go on after any error, or events would wait unnoticed."""
    problem = ''
    while True:
        try:
            await step()
            problem = ''
        except Exception as error:
            if repr(error) != problem:
                is_bug = not isinstance(error, MusterError)
                _LOGGER.warning('%s waits: %s', what, error, exc_info=is_bug)
            problem = repr(error)
        await asyncio.sleep(LOOK_S if problem else pause_s)


def signed_headers(key: bytes, message_id: str, at: int, body: bytes) -> Mapping[str, str]:
    """The headers of one attempt, at Unix time `at`."""
    digest = hmac.digest(key, f'{message_id}.{at}.'.encode() + body, 'sha256')
    return {
        'Content-Type': 'application/json',
        'User-Agent': f'muster/{__version__}',
        'webhook-id': message_id,
        'webhook-timestamp': str(at),
        'webhook-signature': f'v1,{base64.b64encode(digest).decode()}',
    }


class _Sender:
    """One server's part in one webhook."""

    def __init__(
        self,
        team: Transport,
        session: aiohttp.ClientSession,
        me: str,
        name: str,
        hook: Webhook,
        conditions: Conditions,
    ) -> None:
        self._team = team
        self._session = session
        self._me = me
        self._name = name
        self._hook = hook
        self._retry_s = RETRY_S[0]
        self._conditions, self._pace = conditions, Pace(name, hook)
        takeover_s = TAKEOVER_S * random.uniform(1.0, 1.25)
        self.pager = Pager(
            name,
            me,
            hook.kinds,
            conditions,
            self._page,
            self._note_notices,
            takeover_s,
            RETRY_S,
            self._may_page,
        )

    async def run(self) -> None:
        what = f'webhook {self._name}'
        await asyncio.gather(
            _repeat(self._take_turn, what), _repeat(self.pager.step, what, LOOK_S / 4)
        )

    async def _take_turn(self) -> None:
        record = await self._record()
        if record is None:
            now = await self._team.events(None, 0.0)
            await self._note(Delivery(self._name, 0, now.cursor, self._me), now.cursor)
            return
        if not self._pace.may_post():
            await asyncio.sleep(LOOK_S / 2)
            return
        page = await self._events_after(record.cursor)
        if not page.events:
            return
        if record.sender == self._me:
            await self._deliver(record, page)
            return
        await asyncio.sleep(TAKEOVER_S * random.uniform(1.0, 1.25))
        if await self._record() == record:
            await self._note(record, record.cursor, record.error)

    async def _record(self) -> Delivery | None:
        records = await self._team.deliveries()
        self._pace.take_records(records)
        return next((one for one in records if one.name == self._name), None)

    def _may_page(self) -> bool:
        self._pace.take_records(self._conditions.look.deliveries)
        return self._pace.may_post()

    async def _events_after(self, cursor: str) -> EventPage:
        """A gap that no archive can fill is told to the receiver as an event."""
        try:
            return await self._team.events(cursor, TAKEOVER_S)
        except EventsLostError as error:
            lost = Event(id=error.cursor, kind='events_lost', data={'after': cursor})
            return EventPage((lost,), error.cursor)

    async def _deliver(self, record: Delivery, page: EventPage) -> None:
        """Post events for up to `NOTE_S`, and record how far that got."""
        began, cursor, error = time.monotonic(), record.cursor, ''
        kinds, skips = self._hook.kinds, record.error == SKIPPED
        for event in page.events:
            if not self._pace.may_post():
                break
            is_wanted = not kinds or event.kind in (*kinds, 'events_lost')
            if is_wanted and skips:
                skips = False
            elif is_wanted and (error := await self._post(event)):
                break
            cursor, self._retry_s = event.id, RETRY_S[0]
            if time.monotonic() > began + NOTE_S:
                break
        # A repeated failure changes nothing, so that a server with a better link can take over.
        # A repeated wish to wait is recorded, since every server must heed it.
        is_asked_to_wait = bool(error) and not self._pace.may_post()
        if cursor != record.cursor or error not in ('', record.error) or is_asked_to_wait:
            await self._note(await self._after_takeover(record, cursor), cursor, error)
        if error:
            await self._wait_to_retry(self._retry_s * random.uniform(0.8, 1.0))
            self._retry_s = min(2.0 * self._retry_s, RETRY_S[1])
        else:
            await asyncio.sleep(max(began + NOTE_S - time.monotonic(), 0.0))

    async def _after_takeover(self, record: Delivery, cursor: str) -> Delivery:
        """The record that progress replaces. A post may outlast `TAKEOVER_S`, and servers would
        take the same event from each other for ever if its success did not count then."""
        latest = await self._record() if cursor != record.cursor else None
        return latest if latest is not None and latest.cursor == record.cursor else record

    async def _wait_to_retry(self, seconds: float) -> None:
        """An operator who skips the event ends the wait."""
        until = time.monotonic() + seconds
        while (left_s := until - time.monotonic()) > LOOK_S:
            await asyncio.sleep(LOOK_S)
            if (record := await self._record()) is None or record.error == SKIPPED:
                return
        await asyncio.sleep(max(left_s, 0.0))

    async def _page(self, notice: Notice, cursor: str) -> str:
        event = msgspec.structs.replace(notice.event, id=cursor)
        return await self._post(event, f'ntc_{notice.id}')

    async def _post(self, event: Event, message_id: str = '') -> str:
        """Why the receiver has not taken an event; empty if it has. It never names the address."""
        at = datetime.fromtimestamp(event.at, timezone.utc) if event.at else None
        data = msgspec.Raw(wire.encode(event))
        body = msgspec.json.encode({'type': event.kind, 'timestamp': at, 'data': data})
        # Positions in the log are used again after a recovery, so the content is part of the id.
        digest = hashlib.sha256(body).hexdigest()[:12]
        message_id = message_id or f'evt_{event.id.replace(".", "_")}_{digest}'
        try:
            async with self._session.post(
                self._hook.url,
                data=body,
                headers=signed_headers(self._hook.key, message_id, int(time.time()), body),
                timeout=aiohttp.ClientTimeout(total=POST_S),
                allow_redirects=False,
            ) as response:
                return self._pace.take_answer(response.status, response.headers)
        except asyncio.TimeoutError:
            return f'the receiver does not answer within {POST_S:g} s'
        except aiohttp.ClientError as error:
            return f'the receiver cannot be reached ({type(error).__name__})'

    async def _note(self, before: Delivery, cursor: str, error: str = '') -> None:
        """Record the next version. It is refused if another server has been faster."""
        record = Delivery(self._name, before.number + 1, cursor, self._me, error)
        answer = await self._propose(record)
        if answer is not None and not answer.accepted:
            if await self._record() in (before, None):
                raise ConfigurationError(f'its progress cannot be recorded: {answer.reason}')
            await asyncio.sleep(LOOK_S)

    async def _note_notices(self, record: Delivery) -> bool:
        answer = await self._propose(record)
        if answer is not None and not answer.accepted:
            await asyncio.sleep(LOOK_S)
        return answer is not None and answer.accepted

    async def _propose(self, record: Delivery) -> Response | None:
        request = NoteDelivery(new_request_id(), self._pace.with_wish(record))
        (answer,) = await self._team.request_all([request], lambda response: None, PROPOSE_S)
        return answer
