# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""RMF's tools on one side of the adapter, a team in virtual time on the other.

RMF's messages are stood in for, with the fields of the real ones: the package is seldom installed.
"""

from __future__ import annotations

import asyncio
import json
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import Any, ClassVar

import pytest
from aiohttp import web
from click.testing import CliRunner
from tests.virtual_hall import write_hall
from tests.waiting import wait_until

from muster.cli.main import cli
from muster.client.ros.live_runs import LiveRuns
from muster.extensions.open_rmf.adapter import interfaces, server_link, service, topics
from muster.extensions.open_rmf.adapter.adapter import FleetAdapter, Terms
from muster.extensions.open_rmf.adapter.server_link import ServerLink
from muster.extensions.open_rmf.adapter.service import relay
from muster.extensions.open_rmf.adapter.topics import QUALITY, RmfTopics
from muster.testing import VirtualTeam

PATIENCE_S = 60.0


@dataclass
class ApiRequest:
    json_msg: str = ''
    request_id: str = ''


@dataclass
class ApiResponse:
    TYPE_RESPONDING: ClassVar[int] = 2
    type: int = 0
    json_msg: str = ''
    request_id: str = ''


MESSAGES = SimpleNamespace(ApiRequest=ApiRequest, ApiResponse=ApiResponse)


class Tools:
    """Stands in for a node with RMF's topics, and for RMF's tools at their other end."""

    def __init__(self) -> None:
        self.said: dict[str, list[Any]] = {}
        self.turned = threading.Event()
        self._sent: list[tuple[ApiRequest, dict[str, int]]] = []
        self._ears: dict[str, Callable[..., None]] = {}

    def create_publisher(self, kind: type, topic: str, quality: object) -> Any:
        assert quality is QUALITY
        return SimpleNamespace(publish=self.said.setdefault(topic, []).append)

    def create_subscription(
        self, kind: type, topic: str, callback: Callable[..., None], quality: object
    ) -> None:
        assert quality is QUALITY
        self._ears[topic] = callback

    def ask(self, request_id: str, message: dict[str, Any], age_s: float = 0.0) -> None:
        request = ApiRequest(json.dumps(message), request_id)
        sent_at = {'source_timestamp': int((time.time() - age_s) * 1e9)}
        self._sent.append((request, sent_at))

    def listen(self) -> None:
        while self._sent:
            self._ears['task_api_requests'](*self._sent.pop(0))
        self.turned.set()

    @property
    def answers(self) -> dict[str, dict[str, Any]]:
        responses = self.said['task_api_responses']
        assert all(one.type == ApiResponse.TYPE_RESPONDING for one in responses)
        return {one.request_id: json.loads(one.json_msg) for one in responses}

    def updates(self, topic: str) -> list[dict[str, Any]]:
        return [json.loads(one.data)['data'] for one in self.said[topic]]


class Nobody:
    def tell(self, key: str, text: str, *, is_last: bool) -> None:
        pass


@dataclass
class Stage:
    tools: Tools
    until: Callable[[Callable[[], object]], None]


@pytest.fixture
def domain(tmp_path: Path, domain_id: int) -> Iterator[dict[str, str]]:
    reserved = {'ROS_DOMAIN_ID': str(domain_id)}
    with LiveRuns(tmp_path).claim('fake', tmp_path, 'LOCALHOST', reserved) as run:
        yield run.environment


@contextmanager
def adapter(environment: dict[str, str]) -> Iterator[Stage]:
    tools, is_over = Tools(), threading.Event()
    side = RmfTopics(tools, MESSAGES)  # type: ignore[arg-type]
    work = relay(environment, side, tools.listen, Terms(), Nobody(), is_over.is_set)

    def until(condition: Callable[[], object]) -> None:
        def step():
            tools.turned.clear()
            tools.turned.wait(1.0)

        wait_until(condition, within_s=PATIENCE_S, step=step)

    with ThreadPoolExecutor(1) as thread:
        running = thread.submit(asyncio.run, work)
        try:
            yield Stage(tools, until)
        finally:
            is_over.set()
            running.result()


@pytest.fixture
def stage(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Stage]:
    def connect(environment: object, watcher: Any) -> Any:
        def watch(link: Any) -> Iterator[None]:
            watcher.connected(link)
            while not is_closed.is_set():
                watcher.turn(link)
                yield

        async def close() -> None:
            is_closed.set()
            await transport.ended

        is_closed = threading.Event()
        transport: Any = team.transport(rate=20)
        transport.ended = asyncio.ensure_future(transport.run(watch))
        transport.close = close
        return transport

    monkeypatch.setattr(service, 'RosTransport', connect)
    with VirtualTeam(write_hall(tmp_path, 'aa')) as team, adapter({}) as one:
        yield one


def patrol(place: str) -> dict[str, Any]:
    request = {'category': 'patrol', 'description': {'places': [place], 'rounds': 1}}
    return {'type': 'dispatch_task_request', 'request': request}


@pytest.mark.ros
def test_a_script_gets_its_answer_and_the_dashboard_sees_the_task_through(
    stage: Stage, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(topics, 'STARTING_S', 1e9)
    tools = stage.tools
    stage.until(lambda: tools.updates('fleet_state_update'))
    assert set(tools.updates('fleet_state_update')[-1]['robots']) == {'r1', 'r2'}
    tools.ask('yesterday', patrol('a'), age_s=3600.0)
    tools.ask('latched', patrol('a'), age_s=300.0)
    tools.ask('now', patrol('b'), age_s=31.0)
    stage.until(lambda: 'now' in tools.answers)
    answer = tools.answers['now']
    assert answer['success']
    assert answer['state']['detail'] == {'places': ['b'], 'rounds': 1}
    task = answer['state']['booking']['id']
    stage.until(lambda: tools.updates('task_state_update')[-1:])
    stage.until(lambda: tools.updates('task_state_update')[-1]['status'] == 'completed')
    shown = tools.updates('task_state_update')
    assert {one['booking']['id'] for one in shown} == {task}
    assert shown[-1]['assigned_to'] == {'group': 'hall', 'name': 'r2'}
    stage.until(lambda: tools.updates('task_log_update'))
    assert 'task submitted' in tools.updates('task_log_update')[0]['log'][0]['text']
    tools.ask('end', {'type': 'cancel_task_request', 'task_id': task})
    stage.until(lambda: 'end' in tools.answers)
    assert 'done' in tools.answers['end']['errors'][0]['detail'].lower()
    assert 'yesterday' not in tools.answers, 'nobody waits for it, and no robot sets out for it'
    assert not tools.answers['latched']['success']
    monkeypatch.setattr(topics, 'STARTING_S', 0.0)
    tools.ask('behind', patrol('a'), age_s=300.0)
    tools.ask('far behind', patrol('a'), age_s=3600.0)
    stage.until(lambda: 'behind' in tools.answers)
    assert tools.answers['behind']['success']
    assert 'clock' in tools.answers['far behind']['errors'][0]['detail']


@pytest.mark.ros
def test_where_nobody_leads_a_request_is_turned_away(domain: dict[str, str]) -> None:
    with adapter(domain) as stage:
        stage.tools.ask('r', patrol('a'))
        stage.until(lambda: stage.tools.answers)
        (error,) = stage.tools.answers['r']['errors']
        assert 'nobody leads the team' in error['detail']


def test_a_server_that_comes_back_hears_again_of_what_goes_on(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(server_link, 'RETRY_S', 0.05)
    heard: list[str] = []
    troubles: list[str] = []
    has_heard_all = asyncio.Event()

    async def listen(request: web.Request) -> web.WebSocketResponse:
        """Hang up after three messages."""
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        for _ in range(3):
            heard.append(await socket.receive_str())
            if len(heard) == 5:
                has_heard_all.set()
        await socket.close()
        return socket

    async def serve() -> None:
        application = web.Application()
        application.router.add_get('/_internal', listen)
        runner = web.AppRunner(application, shutdown_timeout=0.1)
        await runner.setup()
        site = web.TCPSite(runner, '127.0.0.1', 0)
        await site.start()
        port = runner.addresses[0][1]
        with ServerLink(f'ws://127.0.0.1:{port}/_internal', troubles.append) as link:
            link.tell('a', 'a is over', is_last=True)
            link.tell('b', 'b goes on', is_last=False)
            link.tell('c', 'c goes on', is_last=False)
            await asyncio.wait_for(has_heard_all.wait(), PATIENCE_S)
        await runner.cleanup()

    asyncio.run(serve())
    assert heard == ['a is over', 'b goes on', 'c goes on', 'b goes on', 'c goes on']
    assert any('closed the connection' in one for one in troubles)


def test_without_the_messages_of_rmf_the_command_says_where_to_get_them(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(interfaces, 'PACKAGE', 'rmf_messages_that_nobody_has')
    result = CliRunner().invoke(cli, ['open-rmf'])
    assert result.exit_code == 2
    assert 'is not installed here' in result.output
    assert 'apt install' in result.output


@pytest.mark.parametrize(
    ('signals', 'count'),
    [
        ([(True, ['humanoids']), (False, ['forklifts'])], 2),
        ([(True, ['forklifts'])], 0),
        ([(True, ['humanoids']), (False, [])], 0),
    ],
)
def test_an_emergency_of_the_fleet_is_passed_on_until_the_team_answers(signals, count) -> None:
    side, asked = RmfTopics(Tools(), MESSAGES), []  # type: ignore[arg-type]
    side.signals = [SimpleNamespace(is_emergency=x, fleet_names=named) for x, named in signals]

    def ask(request: Any) -> Future:
        answer: Future = Future()
        answer.set_result(SimpleNamespace(accepted=True) if asked else None)
        asked.append(request.is_evacuating)
        return answer

    fleet = FleetAdapter(side, lambda: None, ask, Terms('humanoids'), Nobody())
    for is_led in (False, True, True, True, True):
        fleet._answer(0.0, is_led)
    assert asked == [True] * count
