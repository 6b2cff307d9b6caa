# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who may do what through the page."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from operator import itemgetter
from pathlib import Path
from typing import Any

import msgspec
import pytest
from aiohttp import CookieJar, web
from aiohttp.test_utils import TestClient, TestServer

from muster.api.server import add_api
from muster.api.tokens import Tokens
from muster.core.types import ConfigurationError
from muster.dashboard.server.certificate import Certificate
from muster.dashboard.server.service import serve
from muster.dashboard.web.access import COOKIE, SIGNED_IN_S, Access
from muster.dashboard.web.api_session import HEADER
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.blame import LOGGER
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.patience import Patience
from muster.dashboard.web.server import application
from muster.runtime.access import operators
from muster.runtime.access.operators import OperatorsFile, Right

from .certificates import certificate_for
from .page_stage import KEY, MadeUpContact

CANCEL = {'type': 'cancel', 'request_id': 'one', 'task_id': 'task_0001'}
BATCH = {'requests': [CANCEL]}
REQUESTS, STOP, GO_ON = '/api/v1/requests', '/api/v1/estop', '/api/v1/estop/release'
OF_PAGE = {HEADER: '1'}


class House:
    """A server with two operators, and what it has noted."""

    def __init__(self, folder: Path) -> None:
        self.now = 1000.0
        self.contact = MadeUpContact()
        self.operators = OperatorsFile(folder / 'operators.json')
        self.alice = self.operators.add('alice', Right.OPERATOR, at=self.now)
        self.olaf = self.operators.add('olaf', Right.OBSERVER, at=self.now)
        self._deeds = (folder / 'deeds.jsonl', folder / 'refusals.jsonl')
        self._moments = itertools.count()

    def visit(
        self,
        visit: Callable[[TestClient], Awaitable[None]],
        remote: str = '',
        host: str = '',
        tls: Certificate | None = None,
    ) -> None:
        async def run() -> None:
            ended = self.operators.path.with_name('signed_out')
            access = Access(self.operators, KEY, 'owner', host, lambda: self.now, ended=ended)
            deeds = Deeds(*self._deeds, clock=partial(next, self._moments))
            tokens, audience = Tokens(self.operators, KEY, 'owner'), Audience()
            app = application(audience, self.contact, access, deeds, tokens)
            add_api(app, self.contact, tokens)
            if remote:
                app.middlewares.insert(0, _from(remote))
            server = TestServer(app)
            await server.start_server(ssl=tls and tls.context(), logger=LOGGER)
            async with TestClient(server, cookie_jar=CookieJar(unsafe=True)) as client:
                await visit(client)

        asyncio.run(run())

    @property
    def deeds(self) -> list[Any]:
        lines = [
            line for path in self._deeds if path.exists() for line in path.read_text().splitlines()
        ]
        return sorted(map(msgspec.json.decode, lines), key=itemgetter('at'))


def _from(remote: str) -> Any:
    """Requests come from another computer."""

    @web.middleware
    async def move(request: web.Request, handler: Any) -> web.StreamResponse:
        return await handler(request.clone(remote=remote))

    return move


@pytest.fixture
def house(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[House]:
    # At its real cost, the hash of tokens would take most of these tests' time.
    monkeypatch.setitem(operators._SCRYPT, 'n', 16)
    yield House(tmp_path)


async def status(client: TestClient, path: str, body: Any) -> int:
    return (await client.post(path, json=body, headers=OF_PAGE)).status


@pytest.mark.parametrize(
    ('who', 'remote', 'cancels', 'stops', 'lets_go_on'),
    [
        ('', '', 403, 200, 403),
        ('', '192.168.0.7', 403, 403, 403),
        ('olaf', '192.168.0.7', 403, 200, 403),
        ('alice', '192.168.0.7', 200, 200, 200),
        ('owner', '', 200, 200, 200),
    ],
)
def test_everybody_may_do_what_they_may(
    house: House, who: str, remote: str, cancels: int, stops: int, lets_go_on: int
) -> None:
    async def visit(client: TestClient) -> None:
        if who:
            token = KEY.token if who == 'owner' else getattr(house, who)
            assert await status(client, '/sign-in', {'token': token}) == 200
        assert await status(client, REQUESTS, BATCH) == cancels
        assert await status(client, STOP, {}) == stops
        assert await status(client, GO_ON, {}) == lets_go_on
        assert await status(client, '/failures', {'robot': 'a', 'failure': 'push'}) == cancels

    house.visit(visit, remote)
    assert len(house.contact.asked) == 2 * (cancels == 200)
    assert house.contact.stopped_by == [who] * ((stops == 200) + (lets_go_on == 200))
    deeds = [deed for deed in house.deeds if deed['kind'] != 'sign-in']
    assert [deed['who'] for deed in deeds] == [who] * 4
    assert [bool(deed.get('refusal')) for deed in deeds] == [
        answer == 403 for answer in (cancels, stops, lets_go_on, cancels)
    ]


@pytest.mark.parametrize('change', ['time', 'removed', 'renewed', 'forged', 'borrowed', 'damaged'])
def test_a_browser_is_a_stranger_once(house: House, change: str) -> None:
    async def visit(client: TestClient) -> None:
        await client.post('/sign-in', json={'token': house.alice})
        assert await status(client, REQUESTS, BATCH) == 200
        cookies = client.session.cookie_jar.filter_cookies(client.make_url('/'))
        badge = cookies[COOKIE].value
        if change == 'time':
            house.now += SIGNED_IN_S + 1
        elif change == 'damaged':
            house.operators.path.write_text('{')
        elif change in ('removed', 'renewed'):
            house.operators.remove('alice')
            if change == 'renewed':
                house.operators.add('alice', Right.OPERATOR, at=0.0)
        else:
            name, until, seal = badge.split('.')
            other = {'forged': f'{name}.{int(until) + 1}.{seal}', 'borrowed': f'.{until}.{seal}'}
            client.session.cookie_jar.update_cookies({COOKIE: other[change]}, client.make_url('/'))
        assert await status(client, REQUESTS, BATCH) == 403
        # Whatever is wrong with the operators, robots can be stopped.
        assert await status(client, STOP, {}) == 200

    house.visit(visit)


def test_tokens_cannot_be_guessed_for_long_but_robots_are_always_stopped(house: House) -> None:
    async def visit(client: TestClient) -> None:
        guesses = [await status(client, '/sign-in', {'token': 'alice.a'}) for _ in range(6)]
        assert guesses == [403] * 5 + [429]
        # The right one would have to wait, too.
        response = await client.post('/sign-in', json={'token': house.alice})
        assert response.status == 429
        assert 0 < int(response.headers['Retry-After']) <= 12
        assert {await status(client, STOP, {}) for _ in range(60)} == {200}

    house.visit(visit)
    assert len(house.contact.stopped) == 60


@pytest.mark.parametrize('badge', ['', 'alice', 'a.b.c', '.1.ü', 'alice.99999999999.ü', '.9.a.b'])
def test_a_badge_that_is_none_is_a_stranger_s(house: House, badge: str) -> None:
    async def visit(client: TestClient) -> None:
        headers = {'Cookie': f'{COOKIE}={badge}', **OF_PAGE}
        assert (await client.post(REQUESTS, json=BATCH, headers=headers)).status == 403

    house.visit(visit)


def test_too_many_requests_have_to_wait(house: House) -> None:
    async def visit(client: TestClient) -> None:
        await client.post('/sign-in', json={'token': house.alice})
        push = {'robot': 'a', 'failure': 'push'}
        found = [await status(client, '/failures', push) for _ in range(200)]
        assert 50 <= found.count(200) < 200
        assert {*found} == {200, 429}

    house.visit(visit)


def test_nobody_can_have_the_log_forget_what_was_done(
    house: House, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr('muster.dashboard.web.deeds.SIZE_BYTES', 1000)

    async def visit(client: TestClient) -> None:
        await client.post('/sign-in', json={'token': house.alice})
        assert await status(client, REQUESTS, BATCH) == 200
        client.session.cookie_jar.clear()
        tries = [await status(client, REQUESTS, BATCH) for _ in range(100)]
        assert {*tries} == {403}

    house.visit(visit)
    done = [deed['kind'] for deed in house.deeds if 'refusal' not in deed]
    assert done == ['sign-in', 'requests']
    assert len(house.deeds) < 50, 'of what was refused, only the newest is kept'


def test_who_only_looks_does_not_keep_robots_busy_with_questions(house: House) -> None:
    async def visit(client: TestClient) -> None:
        found = [(await client.get('/tasks/task_0001')).status for _ in range(100)]
        assert 20 <= found.count(200) < 100
        assert {*found} == {200, 429}

    house.visit(visit)


def test_what_is_too_long_is_not_read(house: House) -> None:
    async def visit(client: TestClient) -> None:
        await client.post('/sign-in', json={'token': house.alice})
        assert await status(client, '/failures', {'robot': 'a' * 100_000}) == 413

    house.visit(visit)


@pytest.mark.parametrize(
    'path', ['/../access.py', '/%2e%2e/access.py', '/style/..%2f..%2faccess.py', '//etc/passwd']
)
def test_only_files_of_the_page_are_served(house: House, path: str) -> None:
    async def visit(client: TestClient) -> None:
        reader, writer = await asyncio.open_connection(client.host, client.port)
        writer.write(f'GET {path} HTTP/1.1\r\nHost: {client.host}\r\n\r\n'.encode())
        answer = await reader.readline()
        assert answer.split()[1] in (b'403', b'404')
        writer.close()

    house.visit(visit)


_SIGN_IN = 'POST /sign-in HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n'


@pytest.mark.parametrize(
    ('said', 'answer'),
    [
        ('GET / HTTP/1.1\r\n\r\n', b'400'),
        ('what?\r\n\r\n', b'400'),
        (f'GET /{"a" * 300} HTTP/1.1\r\nHost: localhost\r\n\r\n', b'404'),
        (f'GET /{"a" * 10_000} HTTP/1.1\r\nHost: localhost\r\n\r\n', b'400'),
        (f'{_SIGN_IN}Content-Encoding: gzip\r\nContent-Length: 3\r\n\r\nabc', b'400'),
        (f'{_SIGN_IN}Content-Length: 30\r\n\r\nabc', b''),
    ],
)
def test_what_visitors_do_wrong_fills_no_log(
    house: House, said: str, answer: bytes, caplog: pytest.LogCaptureFixture
) -> None:
    async def visit(client: TestClient) -> None:
        reader, writer = await asyncio.open_connection(client.host, client.port)
        writer.write(said.encode())
        if answer:
            assert (await reader.readline()).split()[1] == answer
        writer.close()
        await writer.wait_closed()
        assert (await client.get('/')).status == 200, 'the server has seen the end of it'

    house.visit(visit)
    assert not [record for record in caplog.records if record.exc_info]


@pytest.mark.parametrize(
    ('is_secure', 'names'),
    [
        (False, {'localhost': 200, 'robot.example': 200, 'other.example': 403}),
        (True, {'localhost': 200, 'robot.example': 200, 'other.example': 200}),
    ],
)
def test_the_page_goes_by_the_names_that_it_was_given(
    house: House, tmp_path: Path, is_secure: bool, names: dict[str, int]
) -> None:
    """And, over TLS, by whatever name a browser has found in the certificate."""
    certificate = certificate_for('robot.example', tmp_path) if is_secure else None

    async def visit(client: TestClient) -> None:
        for name, status in names.items():
            answer = await client.get('/', headers={'Host': f'{name}:6878'}, ssl=False)
            assert answer.status == status
        answer = await client.post('/sign-in', json={'token': house.alice}, ssl=False)
        assert ('Secure' in answer.headers['Set-Cookie']) == is_secure

    house.visit(visit, host='robot.example', tls=certificate)


def test_connections_that_never_ask_are_ended() -> None:
    async def answer(request: web.Request) -> web.Response:
        return web.Response(text='here')

    async def run() -> None:
        patience = Patience(0.05)
        app = web.Application()
        patience.attend(app)
        app.router.add_get('/', answer)
        async with TestServer(app) as server:
            assert server.runner.server is not None
            watching = asyncio.create_task(patience.watch(server.runner.server))
            slow = await asyncio.open_connection(server.host, server.port)
            slow[1].write(b'GET / HTTP/1.1\r\nHo')
            polite = await asyncio.open_connection(server.host, server.port)
            polite[1].write(b'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
            assert (await polite[0].readline()).split()[1] == b'200'
            assert await asyncio.wait_for(slow[0].read(), 60) == b''
            polite[1].write(b'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
            assert (await asyncio.wait_for(polite[0].readuntil(b'here'), 60)).endswith(b'here')
            for _, writer in (slow, polite):
                writer.close()
            watching.cancel()

    asyncio.run(run())


@pytest.mark.parametrize(
    ('who', 'remote', 'headers', 'statuses'),
    [
        ('alice', '10.0.0.7', {'Muster-Dashboard': '1'}, [200, 200, 200]),
        ('olaf', '10.0.0.7', {'Muster-Dashboard': '1'}, [200, 403, 403]),
        ('', '', {'Muster-Dashboard': '1'}, [200, 403, 403]),
        ('', '10.0.0.7', {'Muster-Dashboard': '1'}, [403, 403, 403]),
        ('alice', '', {}, [401, 401, 401]),
        ('alice', '', {'Muster-Dashboard': '1', 'Origin': 'http://other.test'}, [403, 403, 403]),
        ('', '', {'Muster-Dashboard': '1', 'Host': 'other.test'}, [403, 403, 403]),
    ],
)
def test_the_dashboard_calls_the_api_with_its_visitors_rights(
    tmp_path, who, remote, headers, statuses
):
    house = House(tmp_path)
    start = {'type': 'set_evacuation', 'request_id': 'x', 'is_evacuating': True}
    end = {**start, 'request_id': 'y', 'is_evacuating': False}
    calls = (
        ('estop', {}),
        ('requests', {'requests': [start]}),
        ('requests', {'requests': [start, end]}),
    )

    async def visit(client):
        if who:
            await client.post('/sign-in', json={'token': getattr(house, who)})
        for (path, body), status in zip(calls, statuses, strict=True):
            assert (
                await client.post(f'/api/v1/{path}', json=body, headers=headers)
            ).status == status
        assert (await client.get('/api/v1/webhooks', headers=headers)).status == 401

    house.visit(visit, remote)
    assert len(house.contact.asked) == (statuses[1] == 200) + 2 * (statuses[2] == 200)
    done = [one for one in house.deeds if one['kind'] != 'sign-in' and 'refusal' not in one]
    assert [one['who'] for one in done] == [who] * statuses.count(200)


@pytest.mark.parametrize('path', ['/requests', '/estop', '/body', '/help/g1_1/drive'])
def test_robots_are_commanded_only_through_the_api(house, path):
    async def visit(client):
        await client.post('/sign-in', json={'token': house.alice})
        assert await status(client, path, {}) in (404, 405)

    house.visit(visit)


@pytest.mark.parametrize(('who', 'remote'), [('', ''), ('', '192.0.2.7'), ('olaf', '192.0.2.7')])
def test_another_computer_sees_the_team_only_after_a_sign_in(house, who, remote):
    may_view = bool(who or not remote)

    async def visit(client):
        if who:
            await client.post('/sign-in', json={'token': house.olaf})
        for path in ('/', '/main.js'):
            assert (await client.get(path)).ok
        for path in ('/tasks/task_0001', '/metrics'):
            assert (await client.get(path)).ok == may_view
        for token, is_valid in ((house.olaf, True), ('olaf.wrong', False)):
            answer = await client.get('/metrics', headers={'Authorization': f'Bearer {token}'})
            assert answer.ok == (is_valid or may_view)

    house.visit(visit, remote)


def test_a_stranger_behind_a_proxy_is_sent_nothing_but_the_greeting(house, monkeypatch):
    attended = []

    async def attend(self, send):
        attended.append(send)

    async def visit(client):
        for headers in ({'X-Forwarded-For': '192.0.2.7'}, {}):
            async with client.ws_connect('/live', headers=headers) as live:
                assert bool((await live.receive_json())['may_not_view']) == bool(headers)
            assert len(attended) == (not headers)

    monkeypatch.setattr(Audience, 'attend', attend)
    house.visit(visit)


def test_no_port_is_opened_to_other_computers_without_tls_or_a_proxy(monkeypatch):
    monkeypatch.setattr(web, 'TCPSite', None)
    with pytest.raises(ConfigurationError, match='--certificate'):
        asyncio.run(serve('0.0.0.0', 0, '', None, as_json=False))


def test_a_cookie_opens_nothing_after_its_sign_out_also_on_the_next_server(house):
    kept = {}

    async def sign_in_twice_and_out_once(client):
        for name in ('other', 'ended'):
            await client.post('/sign-in', json={'token': house.alice})
            cookies = client.session.cookie_jar.filter_cookies(client.make_url('/'))
            kept[name] = cookies[COOKIE].value
        await client.post('/sign-out', json={})
        await try_both(client)

    async def try_both(client):
        for name, answer in (('ended', 403), ('other', 200)):
            client.session.cookie_jar.update_cookies({COOKIE: kept[name]}, client.make_url('/'))
            assert await status(client, REQUESTS, BATCH) == answer

    house.visit(sign_in_twice_and_out_once)
    house.visit(try_both)


@pytest.mark.parametrize('how', ['removed', 'signed out'])
def test_an_open_page_is_sent_nothing_more_once_its_session_has_ended(house, how):
    async def visit(client):
        await client.post('/sign-in', json={'token': house.alice})
        async with client.ws_connect('/live') as socket:
            assert (await socket.receive_json())['who'] == 'alice'
            if how == 'removed':
                house.operators.remove('alice')
            else:
                await client.post('/sign-out', json={})

            async def read_to_the_end():
                return [one async for one in socket]

            await asyncio.wait_for(read_to_the_end(), 30)
        async with client.ws_connect('/live') as socket:
            assert (await socket.receive_json())['may_not_view']

    house.visit(visit, remote='192.0.2.7')
