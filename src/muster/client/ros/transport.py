# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The client's connection over ROS.

One thread owns the node. Coroutines hand it jobs, which are generators that yield while they wait,
so any number are under way at once and none blocks the others. If the whole team falls silent,
the node is made anew: a team that starts again from nothing has lower terms, and may be in another
domain. What was known of the team stays, as stale.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future
from functools import partial
from typing import Any, Protocol

from muster.client.errors import NoTeamError
from muster.client.jobs.link import Result
from muster.client.jobs.runner import TURN_S, step_job
from muster.client.jobs.transport import JobTransport
from muster.client.ros import assistance, queries
from muster.client.ros.body_operations import operate
from muster.client.ros.live_runs import team_environment
from muster.client.ros.request_window import Batch, RequestWindow
from muster.client.ros.survey import survey
from muster.client.ros.team_link import Job, TeamLink
from muster.client.team_state import TeamState
from muster.client.transport import (
    CameraPicture,
    DriveCommand,
    DriveState,
    OnAnswer,
    StopReport,
    Survey,
)
from muster.core.coordinator.status.explanation import Explanation
from muster.core.types import (
    Request,
    Response,
    RobotId,
    Stop,
    TaskId,
)
from muster.extensions.rollout.rules.status import Models

LOOK_S = 1.0
"""[s] between two searches for a team."""
LOST_S = 10.0
"""[s] of silence after which the team may have ended."""
_ENVIRONMENT = threading.Lock()
"""Held while the process's environment leads to one client's team."""


class Watcher(Protocol):
    """Shares the transport's node. Its methods are called on the node's thread."""

    def connected(self, link: TeamLink) -> None:
        """There is a new node."""

    def turn(self, link: TeamLink) -> None:
        """Called at least every `TURN_S`."""

    def not_found(self, reason: str) -> None:
        """There is no domain to listen in."""


class RosTransport(JobTransport[TeamLink]):
    """Implements `Transport`.

    Parameters
    ----------
    environment : ROS variables that lead to the team; empty: find it as the commands do.
    watcher : with one, the transport opens without a team, and waits for one to start.
    """

    def __init__(self, environment: Mapping[str, str], watcher: Watcher | None = None) -> None:
        self.ended: Future[None] = Future()
        """Done when the thread has ended, with the error that ended it."""
        self._given = dict(environment)
        self._watcher = watcher
        self._link: TeamLink | None = None
        self._known: tuple[dict[str, str], TeamState] | None = None
        """The environment and the state of the last connection."""
        self._absence = 'the client is not open'
        self._window = RequestWindow()
        self._new: deque[tuple[Callable[[TeamLink], Job[Any]], Future[Any]]] = deque()
        self._jobs: list[tuple[Job[Any], Future[Any]]] = []
        self._closing = threading.Event()
        self._lock = threading.Lock()
        """Keeps the node from being closed while another thread hands it work."""
        self._thread: threading.Thread | None = None

    async def open(self) -> None:
        opened: Future[None] = Future()
        opened.set_running_or_notify_cancel()
        self.ended = Future()
        self.ended.set_running_or_notify_cancel()
        self._closing.clear()
        self._thread = threading.Thread(target=self._run, args=(opened,), name='ros', daemon=True)
        self._thread.start()
        await asyncio.wrap_future(opened)

    async def close(self) -> None:
        self._closing.set()
        if self._thread is not None:
            await asyncio.to_thread(self._thread.join)

    async def start(self, job: Callable[[TeamLink], Job[Result]]) -> Future[Result]:
        future: Future[Result] = Future()
        await self._hand_over(partial(self._new.append, (job, future)))
        return future

    async def _hand_over(self, add: Callable[[], None]) -> None:
        for _ in range(round(LOOK_S / TURN_S)):  # the node may be about to be replaced
            with self._lock:
                if self._link is not None:
                    add()
                    self._link.wake()
                    return
            if self._thread is not None and self.ended.done():
                raise RuntimeError(self._absence)
            await asyncio.sleep(TURN_S)
        raise NoTeamError(self._absence)

    async def request_all(
        self, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
    ) -> list[Response | None]:
        if not requests:
            return []
        if self._link is None or not self._link.was_found:
            await self.run(TeamLink.found)
        loop = asyncio.get_running_loop()
        results: asyncio.Queue[tuple[int, Response | None]] = asyncio.Queue()

        def deliver(index: int, response: Response | None) -> None:
            loop.call_soon_threadsafe(results.put_nowait, (index, response))

        batch = Batch(deque(enumerate(requests)), timeout, deliver)
        await self._hand_over(partial(self._window.add, batch))
        answers: list[Response | None] = [None] * len(requests)
        try:
            for _ in requests:
                index, response = await results.get()
                answers[index] = response
                if response is not None:
                    on_answer(response)
        finally:
            batch.is_abandoned = True
        return answers

    async def models(self) -> Models:
        return await self.run(queries.models)

    async def survey(self) -> Survey:
        return await self.run(survey)

    async def explain(self, task_id: TaskId) -> Explanation:
        return await self.run(lambda link: queries.explain(link, task_id))

    async def estop(self, robots: Sequence[RobotId], is_stopped: bool, by: str) -> StopReport:
        return await self.run(lambda link: queries.estop(link, robots, is_stopped, by))

    async def locate(self, robot: RobotId, stop: Stop | None, yaw: float | None, by: str) -> str:
        name = 'confirm' if stop is None else 'locate'
        return await self.run(
            lambda link: operate(link.session.node, link.meant, robot, name, by, stop, yaw)
        )

    async def get_up(self, robot: RobotId, by: str) -> str:
        return await self.run(
            lambda link: operate(link.session.node, link.meant, robot, 'get_up', by)
        )

    async def lift_limits(self, robot: RobotId, by: str) -> str:
        return await self.run(
            lambda link: operate(link.session.node, link.meant, robot, 'lift_limits', by)
        )

    async def drive(self, robot: RobotId, command: DriveCommand, by: str) -> DriveState:
        return await self.run(lambda link: assistance.drive(link, robot, command, by))

    async def help_picture(self, robot: RobotId) -> CameraPicture:
        return await self.run(lambda link: assistance.picture(link, robot))

    # The node's thread

    def _run(self, opened: Future[None]) -> None:
        try:
            while not self._closing.is_set():
                self._connect(opened)
            self._absence = 'the client is closed'
            self.ended.set_result(None)
        except Exception as error:
            self._absence = f'the client has failed: {error!r}'
            self.ended.set_exception(error)
        finally:
            self._window.work(None, float('inf'))
            if not opened.done():
                opened.set_exception(self.ended.exception() or NoTeamError(self._absence))

    def _connect(self, opened: Future[None]) -> None:
        try:
            environment = self._find()
        except NoTeamError as error:
            if self._watcher is not None:
                self._watcher.not_found(str(error))
            elif not opened.done():
                raise
            self._absence = str(error)
            if not opened.done():
                opened.set_result(None)
            self._window.work(None, time.monotonic())
            self._closing.wait(LOOK_S)
            return
        with contextlib.ExitStack() as stack:
            with _ENVIRONMENT:
                link = stack.enter_context(TeamLink(environment, is_lean=True))
                link.session.restore_environment()
            if self._known is not None and self._known[0] == environment:
                link.observer.inherit(self._known[1])
            self._known = environment, link.observer
            self._window.attach(link)
            if self._watcher is not None:
                self._watcher.connected(link)
            self._link = link
            stack.callback(self._disconnect)
            if not opened.done():
                opened.set_result(None)
            self._serve(link, environment)

    def _find(self) -> dict[str, str]:
        with _ENVIRONMENT:
            return self._given | team_environment({**os.environ, **self._given})

    def _serve(self, link: TeamLink, environment: dict[str, str]) -> None:
        look_at = time.monotonic() + LOOK_S
        while not self._closing.is_set():
            link.spin_until_woken(TURN_S)
            self._step_jobs(link)  # first, because one may be an emergency stop
            self._window.work(link, time.monotonic())
            link.shed_tasks()
            if self._watcher is not None:
                self._watcher.turn(link)
            if time.monotonic() >= look_at:
                look_at = time.monotonic() + LOOK_S
                if self._is_lost(link, environment):
                    return

    def _is_lost(self, link: TeamLink, environment: dict[str, str]) -> bool:
        state = link.observer
        if state.team_heard_at > state.opened_at:
            is_another = time.monotonic() - state.other_history_at < LOOK_S
            is_gone = state.silence > LOST_S and (is_another or not state.current_robots)
            return (is_gone or state.has_begun_anew) and not link.is_stopping
        try:
            return not link.observer.heard and self._find() != environment
        except NoTeamError:
            return True

    def _step_jobs(self, link: TeamLink) -> None:
        while self._new:
            begin, future = self._new.popleft()
            self._jobs.append((begin(link), future))
        self._jobs = [one for one in self._jobs if step_job(*one)]

    def _disconnect(self) -> None:
        with self._lock:
            self._link = None
        self._absence = f'no leader has been heard for {LOST_S:g} s'
        for job, _ in self._jobs:
            job.close()
        for _, future in (*self._jobs, *self._new):
            if future.set_running_or_notify_cancel():
                future.set_exception(NoTeamError(self._absence))
        self._jobs.clear()
        self._new.clear()
