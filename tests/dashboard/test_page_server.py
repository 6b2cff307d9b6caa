# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page's server, without a browser."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Awaitable, Callable
from typing import Any

import pytest
from aiohttp import CookieJar
from aiohttp.test_utils import TestClient, TestServer

from muster.dashboard.web.access import Access
from muster.dashboard.web.audience import BACKLOG, Audience
from muster.dashboard.web.deeds import Deeds
from muster.dashboard.web.server import PAGE, application
from muster.runtime.access.operators import OperatorsFile
from muster.runtime.faults.failures import Failure

from .page_stage import KEY, NOBODY, MadeUpContact

Visit = Callable[[TestClient], Awaitable[None]]


def served(visit: Visit, audience: Audience | None = None) -> MadeUpContact:
    """Have the owner of the page visit the server."""
    contact = MadeUpContact()

    async def run() -> None:
        access = Access(OperatorsFile(NOBODY), KEY, 'owner')
        app = application(audience or Audience(), contact, access, Deeds(None, None))
        # Cookies of an address, such as the tests have, are for its own pages too.
        jar = CookieJar(unsafe=True)
        async with TestClient(TestServer(app), cookie_jar=jar) as client:
            response = await client.post('/sign-in', json={'token': KEY.token})
            assert response.status == 200
            await visit(client)

    asyncio.run(run())
    return contact


def post(path: str, body: Any, **headers: str) -> tuple[int, Any, MadeUpContact]:
    answers = []

    async def visit(client: TestClient) -> None:
        response = await client.post(path, json=body, headers=headers)
        answers.append((response.status, await response.json()))

    contact = served(visit)
    return (*answers[0], contact)


def test_the_page_is_made_of_its_own_files_only() -> None:
    async def visit(client: TestClient) -> None:
        response = await client.get('/')
        assert response.status == 200
        assert (
            "default-src 'none'; script-src 'self'" in response.headers['Content-Security-Policy']
        )
        text = await response.text()
        for linked in re.findall(r'(?:src|href)="([^"#]+)', text):
            found = await client.get(f'/{linked}')
            assert found.status == 200, linked
            assert found.headers['X-Content-Type-Options'] == 'nosniff'
        script = await client.get('/main.js')
        assert script.content_type.endswith('javascript')

    served(visit)


@pytest.mark.parametrize('path', sorted(PAGE.rglob('*.*')), ids=lambda path: path.name)
def test_a_file_loads_nothing_from_elsewhere(path: Any) -> None:
    text = path.read_text(encoding='utf-8')
    assert not re.findall(r'(?:from|import|src=|href=|url\()\s*[\'"(]?https?:', text)
    assert 'style="' not in text
    for target in re.findall(r"^import .*?from '([^']+)';", text, re.M | re.S):
        assert (path.parent / target).is_file(), target


def test_a_browser_gets_the_document_and_then_what_changes() -> None:
    audience = Audience()
    audience.show({'now': 1.0, 'robots': {'a': {'x': 1}}})

    async def visit(client: TestClient) -> None:
        async with client.ws_connect('/live') as socket:
            hello = await socket.receive_json()
            assert hello['may_not_act'] == ''
            assert hello['version']
            assert await socket.receive_json() == {
                'whole': {'now': 1.0, 'robots': {'a': {'x': 1}}}
            }
            audience.show({'now': 1.2, 'robots': {'a': {'x': 1}}})
            audience.show({'now': 1.2, 'robots': {'a': {'x': 1}}})
            audience.show({'now': 1.4, 'robots': {'a': {'x': 2}}})
            assert await socket.receive_json() == {'patch': {'now': 1.2}}
            assert await socket.receive_json() == {
                'patch': {'now': 1.4, 'robots': {'a': {'x': 2}}}
            }

    served(visit, audience)


def test_a_browser_that_is_far_behind_gets_the_document_anew() -> None:
    async def run() -> list[str]:
        audience = Audience()
        sent: list[str] = []
        is_free = asyncio.Event()

        async def send(text: str) -> None:
            sent.append(text)
            await is_free.wait()

        attending = asyncio.create_task(audience.attend(send))
        await asyncio.sleep(0)
        for number in range(BACKLOG + 2):
            audience.show({'now': number + 1})
        is_free.set()
        while len(sent) < 2:
            await asyncio.sleep(0)
        attending.cancel()
        return sent

    assert asyncio.run(run()) == ['{"whole":{}}', f'{{"whole":{{"now":{BACKLOG + 2}}}}}']


def test_a_task_is_told_with_its_explanation() -> None:
    async def visit(client: TestClient) -> None:
        told = await (await client.get('/tasks/task_0001')).json()
        assert told['explanation']['refusals'] == {'g1_2': 'lacks arms'}
        assert told['spec']['deadline_s'] == 90.0
        gone = await client.get('/tasks/task_9999')
        assert (gone.status, await gone.json()) == (409, {'error': "there is no task 'task_9999'"})

    served(visit)


def test_what_is_no_request_says_where_it_is_wrong() -> None:
    status, answer, contact = post('/failures', {'robot': 7, 'failure': 'push'})
    assert status == 400
    assert '$.robot' in answer['error']
    assert not contact.asked


def test_failures_are_checked_before_the_simulator_is_asked() -> None:
    status, answer, contact = post('/failures', {'robot': 'g1_1', 'failure': 'push'})
    assert (status, answer, contact.asked) == (
        200,
        {'detail': 'dv 0.4 m/s'},
        [Failure('g1_1', 'push')],
    )
    status, answer, contact = post('/failures', {'robot': 'g1_1', 'failure': 'partition'})
    assert (status, contact.asked) == (409, [])
    assert 'duration_s is missing or 0' in answer['error']


@pytest.mark.parametrize(
    ('headers', 'refusal'),
    [
        ({'Origin': 'https://evil.example'}, 'https://evil.example is another web site'),
        ({'Origin': 'null'}, 'null is another web site'),
        ({'Host': 'evil.example:6878'}, "'evil.example' is no name of this computer"),
        ({'Host': '[::1'}, "'' is no name of this computer"),
        ({'Origin': 'http://['}, 'http://[ is another web site'),
    ],
)
def test_other_web_sites_can_neither_look_nor_act(headers: dict[str, str], refusal: str) -> None:
    body = {'robot': 'g1_1', 'failure': 'push'}
    status, answer, contact = post('/failures', body, **headers)
    assert (status, contact.asked) == (403, [])
    assert answer['error'].startswith(refusal)

    async def visit(client: TestClient) -> None:
        for path in ('/', '/live', '/tasks/task_0001'):
            assert (await client.get(path, headers=headers)).status == 403

    served(visit)


def test_a_form_of_another_site_is_no_request() -> None:
    async def visit(client: TestClient) -> None:
        text = '{"robot": "g1_1", "failure": "push"}'
        response = await client.post('/failures', data=text)
        assert response.status == 415

    assert not served(visit).asked
