# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a team to RMF's tools, for as long as anybody wants it."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Callable, Mapping
from concurrent.futures import Future
from functools import partial

from rclpy.executors import Executor

from muster.client.asynchronous import AsyncClient
from muster.client.errors import NoTeamError
from muster.client.ros.ros_session import RosSession
from muster.client.ros.transport import RosTransport
from muster.core.types import Request, Response
from muster.extensions.open_rmf.adapter.adapter import Audience, FleetAdapter, Terms
from muster.extensions.open_rmf.adapter.interfaces import TaskMessages, fleet_messages
from muster.extensions.open_rmf.adapter.server_link import ServerLink
from muster.extensions.open_rmf.adapter.topics import RmfTopics, open_node
from muster.extensions.open_rmf.rules.desk import PATIENCE_S
from muster.runtime.processes.stop_signals import StopSignals

LOOK_S = 0.1
"""[s] within which a signal is noticed."""


class _Nobody:
    """Stands where no api-server is to be told."""

    def tell(self, key: str, text: str, *, is_last: bool) -> None:
        pass


def serve(
    environment: Mapping[str, str],
    messages: TaskMessages,
    terms: Terms,
    server: str,
    report: Callable[[str], None],
) -> None:
    """Until a signal comes. The team may begin later, end, and begin anew meanwhile.

    Parameters
    ----------
    environment : ROS variables that lead to the team.
    server : URI of RMF's api-server; empty: nobody is told but those on the topics.
    """
    with StopSignals() as stop, contextlib.ExitStack() as stack:
        audience: Audience = _Nobody()
        if server:
            audience = stack.enter_context(ServerLink(server, report))
        # A context of its own: the client makes a new one whenever it loses the team.
        session = stack.enter_context(RosSession('muster_open_rmf', environment))
        node, ear = stack.enter_context(open_node(session.node.context))
        topics = RmfTopics(node, messages, fleet_messages())
        listen = partial(_listen, topics, ear)
        asyncio.run(relay(environment, topics, listen, terms, audience, lambda: stop.is_set))


async def relay(
    environment: Mapping[str, str],
    topics: RmfTopics,
    listen: Callable[[], None],
    terms: Terms,
    audience: Audience,
    is_over: Callable[[], bool],
) -> None:
    """Connect RMF's topics to a client of the team, until `is_over`."""
    loop = asyncio.get_running_loop()

    async def answer_to(request: Request) -> Response | None:
        try:
            return (await client.request_all([request]))[0]
        except NoTeamError:
            return None

    def ask(request: Request) -> Future[Response | None]:
        return asyncio.run_coroutine_threadsafe(answer_to(request), loop)

    transport = RosTransport(environment, FleetAdapter(topics, listen, ask, terms, audience))
    client = AsyncClient(transport=transport, timeout=PATIENCE_S)
    async with client:
        while not is_over() and not transport.ended.done():
            await asyncio.sleep(LOOK_S)
    transport.ended.result()


def _listen(topics: RmfTopics, ear: Executor) -> None:
    """Take in all that has come; the executor hands over one request at a time."""
    count = -1
    while len(topics.heard) + len(topics.signals) != count:
        count = len(topics.heard) + len(topics.signals)
        ear.spin_once(timeout_sec=0.0)
