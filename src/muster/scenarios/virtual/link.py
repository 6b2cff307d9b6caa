# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects a client's jobs to simulated robots, and steps them on the simulation's clock."""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Sequence
from concurrent.futures import Future
from functools import partial
from typing import Any

from muster.client.errors import NoTeamError, NotFoundError
from muster.client.jobs.link import FIND_S, Job, Link, Result
from muster.client.jobs.runner import TURN_S, WINDOW, step_job, typed_request
from muster.client.ros.request_desk import RESEND_S
from muster.client.transport import OnAnswer, whom_to_switch_on
from muster.core import kernel, refusals
from muster.core.coordinator.base.effects import Effect
from muster.core.coordinator.base.views import TeamView
from muster.core.ledger.history import Archive
from muster.core.model_versions import ModelFile
from muster.core.types import Request, RequestId, Response, RobotId
from muster.runtime.files.scenario_file import Stage
from muster.runtime.kernel_cache import copy_prepared_kernels
from muster.runtime.site_listing import SiteListing
from muster.runtime.storage.archive import IN_MEMORY, NO_ARCHIVE, ArchiveFile, Found, Query
from muster.scenarios.virtual.files import CLIENT, VirtualFiles
from muster.scenarios.virtual.observer import VirtualObserver
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.simulated_run import SimulatedRun

EXCHANGE_S = 0.2
"""[s] between two exchanges of files."""


class VirtualLink(Link):
    """Shared by all clients of one run. Make it before the run begins, and `close` it."""

    observer: VirtualObserver

    def __init__(self, run: SimulatedRun, stage: Stage) -> None:
        super().__init__(lambda: run.agenda.now)
        self.run = run
        self.observer = VirtualObserver(run)
        self.lock = threading.RLock()
        """Held by the thread that runs or changes the simulation."""
        self.failure: Exception | None = None
        """What has ended the simulation, such as a broken invariant."""
        self.estops = 0
        """Numbers the emergency stops and releases, so that a run repeats exactly."""
        self._files = VirtualFiles(run, stage)
        self._archives = {
            name: ArchiveFile(IN_MEMORY, one.config.archive_s)
            for name, one in run.robots.items()
            if one.config.archive_s
        }
        self._unwritten: dict[RobotId, list[Archive]] = {}
        self._jobs: list[tuple[Job[Any], Future[Any]]] = []
        self._asked: set[RequestId] = set()
        self._answers: dict[RequestId, Response | None] = {}
        """To the requests that are under way."""
        self._judge = run.shared.on_response
        run.shared.on_response, run.shared.on_published = self._answered, self.publish
        run.agenda.after(TURN_S, self._turn)
        run.agenda.after(EXCHANGE_S, self._exchange)

    def close(self) -> None:
        with self.lock:
            self.failure = self.failure or RuntimeError('the simulated team has been closed')
            for job, _ in self._jobs:
                job.close()
            for archive in self._archives.values():
                archive.close()

    def advance(self, seconds: float) -> None:
        """Let time pass. Once the simulation has failed, every call raises that error."""
        copy_prepared_kernels()
        with self.lock, kernel.quickened():
            if self.failure is not None:
                raise self.failure
            try:
                self.run.agenda.run(self.monotonic() + seconds)
            except Exception as error:
                self.failure = error
                raise

    def start(self, job: Job[Result]) -> Future[Result]:
        """Begin a job at the next turn."""
        future: Future[Result] = Future()
        with self.lock:
            self._jobs.append((job, future))
        return future

    def publish(self, robot: RobotId, effect: Effect) -> None:
        """Take an event, an alert, or records for a robot's archive."""
        if isinstance(effect, Archive):
            self._unwritten.setdefault(robot, []).append(effect)
        else:
            self.observer.hear(robot, effect)

    def request_all(
        self, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
    ) -> Job[list[Response | None]]:
        """See `Transport.request_all`."""
        answers: list[Response | None] = [None] * len(requests)

        def ask(index: int) -> Job[None]:
            answers[index] = answer = yield from self._request(requests[index], timeout)
            if answer is None:
                unsent.clear()
            else:
                on_answer(answer)

        unsent, sent = deque(range(len(requests))), list[Job[None]]()
        try:
            while unsent or sent:
                sent += [
                    ask(unsent.popleft()) for _ in range(min(len(unsent), WINDOW - len(sent)))
                ]
                sent = [job for job in sent if next(job, False) is None]
                yield
        finally:
            for job in sent:
                job.close()
        return answers

    def _request(self, request: Request, timeout: float) -> Job[Response | None]:
        key, deadline, typed = (
            request.request_id,
            self.monotonic() + timeout,
            typed_request(request),
        )
        if isinstance(typed, str):
            return Response(key, False, reason=typed, code=refusals.INVALID)
        # Answers carry only the id, so a second use of one waits for the first's answer.
        if not (yield from self.until(lambda: key not in self._answers, timeout)):
            return None
        self._asked.add(key)
        self._answers[key] = None
        try:
            while not self._answers[key] and (left_s := deadline - self.monotonic()) > 0:
                for robot in self.run.robots.values():
                    self.run.agenda.after(0.0, partial(robot.request, typed))
                yield from self.until(lambda: bool(self._answers[key]), min(left_s, RESEND_S))
            return self._answers[key]
        finally:
            del self._answers[key]

    def _answered(self, robot: RobotId, response: Response) -> None:
        key = response.request_id
        if key in self._answers:
            self._answers[key] = self._answers[key] or response
        # A client may reuse an id, so only answers that name a task must agree.
        if key not in self._asked or (response.accepted and response.task_id):
            self._judge(robot, response)

    def found(self) -> Job[TeamView]:
        if not (yield from self.until(lambda: self.observer.tasks_are_current, FIND_S)):
            running = ', '.join(self.observer.hosts) or 'none'
            running += whom_to_switch_on(self.observer.active_alerts())
            raise NoTeamError(f'the team has no majority, so nobody leads; running: {running}')
        assert self.observer.team is not None
        return self.observer.team

    def site(self) -> Job[SiteListing]:
        history = (yield from self.controls()).sites
        return self._files.listing(history.current.file if history else None)

    def archives(self, robots: list[RobotId]) -> Job[list[RobotId]]:
        yield from ()
        return [one for one in robots if one in self.observer.hosts]

    def ask_archive(self, robot: RobotId, query: Query) -> Future[Found]:
        answer: Future[Found] = Future()
        if robot not in self._archives:
            answer.set_result(Found(error=NO_ARCHIVE))
        elif robot in self.observer.hosts:
            self._archives[robot].add(self._unwritten.pop(robot, ()))
            answer.set_result(self._archives[robot].find(query))
        return answer

    def fetch(self, file: ModelFile) -> Job[bytes]:
        holders = self._files.holders[file.sha256]
        if not (
            yield from self.until(lambda: not holders.isdisjoint(self.observer.hosts), FIND_S)
        ):
            raise NotFoundError(f'no robot in reach has {file.name}: those that keep it are away')
        return self._files.contents[file.sha256]

    def serve(self, file: ModelFile, data: bytes, holders: set[str]) -> Job[None]:
        try:
            while True:
                self._files.add(file.name, data, CLIENT)
                holders |= self._files.holders[file.sha256] & {*self.observer.hosts}
                yield
        finally:
            self._files.holders[file.sha256].discard(CLIENT)

    def _turn(self) -> None:
        self.run.agenda.after(TURN_S, self._turn)
        if self._jobs:
            self.observer.look()
            jobs, self._jobs = self._jobs, []
            self._jobs[:0] = [one for one in jobs if step_job(*one)]

    def _exchange(self) -> None:
        self.run.agenda.after(EXCHANGE_S, self._exchange)
        for name, robot in self.run.robots.items():
            while isinstance(robot.body, ExecutorBody) and robot.body.result_files:
                self._files.add(*robot.body.result_files.popleft(), name)
        self._files.exchange(self.observer.hosts)
