# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the page asks for, each as a small machine that is worked on between other things.

Many errands are under way at once, and the picture of the team goes on meanwhile: none of them
waits.
"""

from __future__ import annotations

import asyncio
import time
from collections import deque
from collections.abc import Callable, Collection
from typing import Any, Protocol

from muster.cli.arguments.options import ANSWER_S
from muster.cli.client.brakes import Brakes, Pull
from muster.cli.client.inquiry import Inquiry
from muster.cli.client.requester import Bite, Injector
from muster.cli.client.team_link import TeamLink
from muster.cli.terminal.exits import FailedError, NoTeamError, OutcomeUnknownError, RefusedError
from muster.core.types import MusterError, Request, RobotId
from muster.ros.base.conversions import explanation_from_msg
from muster.runtime.faults.failures import Failure

BRAKE_S = 2.0
"""[s] after which a robot that has not answered is said to move still."""


class Errand(Protocol):
    """Under way until `work` returns something, or raises a MusterError."""

    def work(self) -> Any: ...


class Ask:
    """Puts a request to the team; its response is the result."""

    def __init__(self, link: TeamLink, request: Request) -> None:
        self._link = link
        self._request_id = request.request_id
        self._deadline = time.monotonic() + ANSWER_S
        link.desk.answers.pop(self._request_id, None)
        link.desk.ask(request)

    def work(self) -> Any:
        answer = self._link.desk.answers.get(self._request_id)
        if answer is None and time.monotonic() > self._deadline:
            self._link.desk.give_up(self._request_id)
            raise OutcomeUnknownError(f'no answer to request {self._request_id}')
        return answer


class Explain:
    """Asks the robots why a task is where it is; the explanation is the result."""

    def __init__(self, link: TeamLink, task_id: str) -> None:
        self._task_id = task_id
        self._inquiry = Inquiry(link.session.node, task_id)
        self._deadline = time.monotonic() + ANSWER_S

    def work(self) -> Any:
        if not self._inquiry.is_over() and time.monotonic() < self._deadline:
            return None
        answer = self._inquiry.answer
        self._inquiry.close()
        if answer is None:
            raise NoTeamError(f'no robot has explained {self._task_id} within {ANSWER_S:g} s')
        if not answer.found:
            raise RefusedError(f'{answer.answered_by} knows no task {self._task_id!r}')
        return explanation_from_msg(answer.explanation)


class PullBrakes:
    """Stops robots, or lets them go on; what is not as was asked for is the result, in words."""

    def __init__(
        self,
        link: TeamLink,
        brakes: Brakes,
        robots: Collection[RobotId],
        *,
        is_pulled: bool,
        by: str,
        is_for_all: bool = False,
    ) -> None:
        self._link = link
        self._robots = robots
        self._pull = Pull(brakes, is_pulled=is_pulled, by=by, is_for_all=is_for_all)
        self._pull.ask(robots)
        self._deadline = time.monotonic() + BRAKE_S

    def work(self) -> Any:
        self._pull.ask(self._robots)
        if self._pull.silent and time.monotonic() < self._deadline:
            return None
        self._pull.tell(self._link.now if self._link.observer.team else None)
        return self._pull.troubles


class Inject:
    """Has the simulator break something; what it has measured is the result."""

    def __init__(self, injector: Injector, failure: Failure) -> None:
        if not injector.is_ready:
            raise RefusedError('no simulator was found: failures are injected in simulation only')
        self._name = f'{failure.failure} of {failure.robot}'
        self._answers: list[Bite] = []
        self._deadline = time.monotonic() + ANSWER_S
        injector.inject(failure, self._answers.append)

    def work(self) -> Any:
        if not self._answers:
            if time.monotonic() > self._deadline:
                raise OutcomeUnknownError(f'{self._name}: the simulator has not answered')
            return None
        bite = self._answers[0]
        if not bite.accepted:
            raise RefusedError(bite.detail)
        if not bite.has_bitten:
            raise FailedError(f'{self._name} did not bite: {bite.detail}')
        return bite.detail


class Errands:
    """Those that are under way.

    `run` belongs to the event loop, the rest to the thread that touches ROS.
    """

    def __init__(self) -> None:
        self.wake: Callable[[], None] = lambda: None
        """Interrupts the wait of the thread that touches ROS."""
        self._wanted: deque[tuple[Callable[[], Errand], asyncio.Future[Any]]] = deque()
        self._under_way: list[tuple[Errand, asyncio.Future[Any]]] = []

    async def run(self, begin: Callable[[], Errand]) -> Any:
        """The result of an errand; what it raises is raised here."""
        future: asyncio.Future[Any] = asyncio.get_running_loop().create_future()
        self._wanted.append((begin, future))
        self.wake()
        return await future

    @property
    def are_waiting(self) -> bool:
        """Somebody wants something that has not been begun."""
        return bool(self._wanted)

    def begin(self) -> None:
        """Set out on what has been asked for."""
        while self._wanted:
            begin, future = self._wanted.popleft()
            try:
                self._under_way.append((begin(), future))
            except MusterError as error:
                _end(future, error)

    def work(self) -> None:
        """See which are over."""
        left = []
        for errand, future in self._under_way:
            try:
                result = errand.work()
            except MusterError as error:
                result = error
            if result is None:
                left.append((errand, future))
            else:
                _end(future, result)
        self._under_way = left

    def abandon(self, error: MusterError) -> None:
        """End all of them with an error."""
        futures = [future for _, future in (*self._wanted, *self._under_way)]
        self._wanted.clear()
        self._under_way.clear()
        for future in futures:
            _end(future, error)


def _end(future: asyncio.Future[Any], result: Any) -> None:
    """Hand a result, or an error, over to the event loop."""

    def conclude() -> None:
        if future.done():
            return  # whoever asked has gone
        if isinstance(result, MusterError):
            future.set_exception(result)
        else:
            future.set_result(result)

    future.get_loop().call_soon_threadsafe(conclude)
