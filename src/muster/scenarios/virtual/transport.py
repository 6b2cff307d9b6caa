# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The client's connection to a simulated team. Time passes only while somebody waits."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable, Sequence
from concurrent.futures import Future

from muster.client.errors import NoTeamError, NotFoundError
from muster.client.jobs.link import FIND_S, Job, Result
from muster.client.jobs.runner import TURN_S
from muster.client.jobs.transport import JobTransport
from muster.client.transport import (
    CameraPicture,
    DriveCommand,
    DriveState,
    OnAnswer,
    StopReport,
    Survey,
)
from muster.core.coordinator.status.explanation import Explanation, explain_ended
from muster.core.services.interface import find
from muster.core.types import Request, Response, RobotId, Stop, TaskId
from muster.extensions.learning.rules.hooks import LearningMember
from muster.extensions.rollout.rules.status import Models, RobotModels, summaries_of
from muster.runtime.storage.archive import Query
from muster.scenarios.virtual import bodies
from muster.scenarios.virtual.link import VirtualLink


class VirtualTransport(JobTransport[VirtualLink]):
    """Implements `Transport`. Every call takes at least `TURN_S`, so polling lets time pass too.

    Parameters
    ----------
    rate : the most simulated seconds in a real one.
    advances : False if the simulation steps this transport's coroutines, without an event loop.
    """

    def __init__(self, link: VirtualLink, rate: float = math.inf, advances: bool = True) -> None:
        self.monotonic = link.monotonic
        """The clock of the client's timeouts."""
        self._link = link
        self._pause_s = TURN_S / rate
        self._advances = advances

    async def open(self) -> None:
        """The team is there already."""

    async def close(self) -> None:
        """The team outlives its clients."""

    async def start(self, job: Callable[[VirtualLink], Job[Result]]) -> Future[Result]:
        return self._link.start(job(self._link))

    async def run(self, job: Callable[[VirtualLink], Job[Result]]) -> Result:
        future = await self.start(job)
        try:
            while not future.done():
                before = self.monotonic()
                await asyncio.sleep(self._pause_s)
                if self._advances and self.monotonic() == before:  # one waiter does it for all
                    self._link.advance(TURN_S)
            return future.result()
        finally:
            future.cancel()

    async def compute(self, work: Callable[[], Result], *, in_child: bool = False) -> Result:
        return work()

    async def request_all(
        self, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
    ) -> list[Response | None]:
        if requests and not self._link.observer.hosts:
            await self.run(VirtualLink.found)
        return await self.run(lambda link: link.request_all(requests, on_answer, timeout))

    async def models(self) -> Models:
        return await self.run(_models)

    async def survey(self) -> Survey:
        return await self.run(_survey)

    async def explain(self, task_id: TaskId) -> Explanation:
        return await self.run(lambda link: _explain(link, task_id))

    async def estop(self, robots: Sequence[RobotId], is_stopped: bool, by: str) -> StopReport:
        with self._link.lock:
            self._link.run.checks.stop_sent(robots, is_stopped)
        return await self.run(lambda link: bodies.estop(link, robots, is_stopped, by))

    async def locate(self, robot: RobotId, stop: Stop | None, yaw: float | None, by: str) -> str:
        return await self.run(lambda link: bodies.locate(link, robot, stop, yaw, by))

    async def get_up(self, robot: RobotId, by: str) -> str:
        return await self.run(lambda link: bodies.get_up(link, robot, by))

    async def lift_limits(self, robot: RobotId, by: str) -> str:
        return await self.run(lambda link: bodies.lift_limits(link, robot, by))

    async def drive(self, robot: RobotId, command: DriveCommand, by: str) -> DriveState:
        return await self.run(lambda link: bodies.drive(link, robot, command, by))

    async def help_picture(self, robot: RobotId) -> CameraPicture:
        return await self.run(lambda link: bodies.picture(link, robot))


def _survey(link: VirtualLink) -> Job[Survey]:
    """These robots have neither health monitors nor keys."""
    leader, hosts = (yield from link.found()).leader, link.observer.hosts
    resources = sorted(hosts[leader].resource_views() or (), key=lambda x: (x.kind, x.name))
    return Survey(squads={k: x.squad_view() for k, x in hosts.items()}, resources=tuple(resources))


def _models(link: VirtualLink) -> Job[Models]:
    yield from link.found()
    for name, host in link.observer.hosts.items():
        rollouts, member = host.coordinator.ledger.rollouts, find(host.services, LearningMember)
        learning = member.own.status if member is not None else None
        told = RobotModels(name, (), rollouts.number, summaries_of(rollouts), learning)
        link.observer.hear_models(told)
    return link.observer.models


def _explain(link: VirtualLink, task_id: TaskId) -> Job[Explanation]:
    """Leaders are asked first, and then those whose ledger is furthest."""
    if not (yield from link.until(lambda: bool(link.observer.hosts), FIND_S)):
        raise NoTeamError(f'no robot runs that could explain {task_id}')
    hosts = link.observer.hosts
    logs = {name: host.coordinator.replica for name, host in hosts.items()}
    for name in sorted(logs, key=lambda x: (not logs[x].is_leader, -logs[x].applied_index)):
        if found := hosts[name].explain(task_id):
            return found
        for task in link.ask_archive(name, Query(task_ids=(task_id,))).result().tasks:
            return explain_ended(task)
    raise NotFoundError(f'no robot knows a task {task_id!r}')
