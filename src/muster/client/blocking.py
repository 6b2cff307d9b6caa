# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The blocking client: the methods of `AsyncClient`, run by an event loop on its own thread."""

from __future__ import annotations

import asyncio
import functools
import threading
from collections.abc import Callable, Coroutine, Iterable, Iterator, Sequence
from concurrent.futures import CancelledError, Future
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Concatenate, ParamSpec, TypeVar

from muster.client.asynchronous import POLL_S, AsyncClient, AsyncTaskHandle
from muster.client.errors import NoTeamError, WaitTimeoutError
from muster.client.transport import ANSWER_S, Transport
from muster.core.ledger.history_records import Event
from muster.core.ledger.task import Task
from muster.core.types import Response, TaskId

if TYPE_CHECKING:
    import ssl

    from typing_extensions import Self

Arguments = ParamSpec('Arguments')
Result = TypeVar('Result')


@dataclass(frozen=True)
class TaskHandle:
    """A task that the team has accepted."""

    id: TaskId
    request_id: str
    _client: Client = field(repr=False, compare=False)

    def wait(self, timeout: float | None = None) -> Task:
        """Wait until the task has ended, in any state, and return it; see `Client.wait`."""
        return self._client.wait(self.id, timeout)

    def cancel(self) -> Response:
        """Cancel the task."""
        return self._client.cancel(self.id)

    def confirm(self, step: int | str = '') -> Response:
        """Continue the mission from a `confirm` step. If it has several, name the step."""
        return self._client.confirm(self.id, step=step)


def _blocking(
    method: Callable[Concatenate[AsyncClient, Arguments], Coroutine[Any, Any, Result]],
) -> Callable[Concatenate[Client, Arguments], Result]:
    @functools.wraps(method)
    def call(self: Client, /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        return self._run(lambda: method(self._client, *args, **kwargs))

    return call


def _with_handle(
    method: Callable[Concatenate[Client, Arguments], AsyncTaskHandle],
) -> Callable[Concatenate[Client, Arguments], TaskHandle]:
    @functools.wraps(method)
    def call(self: Client, /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> TaskHandle:
        handle = method(self, *args, **kwargs)
        return TaskHandle(handle.id, handle.request_id, self)

    return call


class Client:
    """A client of a running team, and a context manager. Several threads may share it.

    Arguments, methods and errors are those of `AsyncClient`. The `on_answer` of `request_all` is
    called on the client's thread, and must not call the client.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        timeout: float = ANSWER_S,
        domain_id: int | None = None,
        namespace: str | None = None,
        tls: ssl.SSLContext | None = None,
        transport: Transport | None = None,
    ) -> None:
        self._client = AsyncClient(
            url,
            token=token,
            timeout=timeout,
            domain_id=domain_id,
            namespace=namespace,
            tls=tls,
            transport=transport,
        )
        self.monotonic = self._client.monotonic
        self._loop: asyncio.AbstractEventLoop | None = None

    def __enter__(self) -> Self:
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(
            target=self._loop.run_forever, name='muster client', daemon=True
        )
        self._thread.start()
        try:
            self._run(self._client.__aenter__)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *error: object) -> None:
        loop, self._loop = self._loop, None
        if loop is not None:
            asyncio.run_coroutine_threadsafe(self._close(), loop).result()
            loop.call_soon_threadsafe(loop.stop)
            self._thread.join()
            loop.close()

    async def _close(self) -> None:
        calls = asyncio.all_tasks() - {asyncio.current_task()}
        for call in calls:
            call.cancel()
        await asyncio.gather(*calls, return_exceptions=True)
        await self._client.__aexit__()
        await asyncio.get_running_loop().shutdown_default_executor()

    def _run(self, method: Callable[[], Coroutine[Any, Any, Result]]) -> Result:
        """The coroutine is created on the loop's thread, where Ctrl-C cannot abandon it."""
        loop = self._loop
        if loop is None or threading.current_thread() is self._thread:
            raise RuntimeError('use the client inside `with Client() as team:`, not in on_answer')
        started: Future[Future[Result]] = Future()

        async def call() -> Result:
            return await method()

        try:
            loop.call_soon_threadsafe(
                lambda: started.set_result(asyncio.run_coroutine_threadsafe(call(), loop))
            )
            return started.result().result()
        except CancelledError:
            raise RuntimeError('another thread has closed the client') from None
        finally:
            started.add_done_callback(lambda one: one.result().cancel())  # after Ctrl-C

    request = _blocking(AsyncClient.request)
    request_all = _blocking(AsyncClient.request_all)
    submit = _with_handle(_blocking(AsyncClient.submit))
    submit_mission = _with_handle(_blocking(AsyncClient.submit_mission))
    amend = _blocking(AsyncClient.amend)
    cancel = _blocking(AsyncClient.cancel)
    take_back = _blocking(AsyncClient.take_back)
    confirm = _blocking(AsyncClient.confirm)
    interrupt = _blocking(AsyncClient.interrupt)
    resume_task = _blocking(AsyncClient.resume_task)
    set_schedule = _blocking(AsyncClient.set_schedule)
    remove_schedule = _blocking(AsyncClient.remove_schedule)
    stations = _blocking(AsyncClient.stations)
    report_station = _blocking(AsyncClient.report_station)
    report_command = _blocking(AsyncClient.report_command)
    save_job = _blocking(AsyncClient.save_job)
    remove_job = _blocking(AsyncClient.remove_job)
    loads = _blocking(AsyncClient.loads)
    find_load = _blocking(AsyncClient.find_load)
    remove_load = _blocking(AsyncClient.remove_load)
    jobs = _blocking(AsyncClient.jobs)
    steer_rollout = _blocking(AsyncClient.steer_rollout)
    steer_learning = _blocking(AsyncClient.steer_learning)
    close_lane = _blocking(AsyncClient.close_lane)
    open_lane = _blocking(AsyncClient.open_lane)
    clear_floor = _blocking(AsyncClient.clear_floor)
    set_time = _blocking(AsyncClient.set_time)
    pause = _blocking(AsyncClient.pause)
    resume = _blocking(AsyncClient.resume)
    pause_robot = _blocking(AsyncClient.pause_robot)
    resume_robot = _blocking(AsyncClient.resume_robot)
    evacuate = _blocking(AsyncClient.evacuate)
    shutdown = _blocking(AsyncClient.shutdown)
    end_evacuation = _blocking(AsyncClient.end_evacuation)
    acknowledge = _blocking(AsyncClient.acknowledge)
    answer_help = _blocking(AsyncClient.answer_help)
    drive = _blocking(AsyncClient.drive)
    help_requests = _blocking(AsyncClient.help_requests)
    help_picture = _blocking(AsyncClient.help_picture)
    send_home = _blocking(AsyncClient.send_home)
    call_back = _blocking(AsyncClient.call_back)
    leave = _blocking(AsyncClient.leave)
    pin = _blocking(AsyncClient.pin)
    unpin = _blocking(AsyncClient.unpin)
    estop = _blocking(AsyncClient.estop)
    release_estop = _blocking(AsyncClient.release_estop)
    locate = _blocking(AsyncClient.locate)
    lift_limits = _blocking(AsyncClient.lift_limits)
    confirm_pose = _blocking(AsyncClient.confirm_pose)
    get_up = _blocking(AsyncClient.get_up)
    perform = _blocking(AsyncClient.perform)
    apply_remedy = _blocking(AsyncClient.apply_remedy)
    survey = _blocking(AsyncClient.survey)
    tasks = _blocking(AsyncClient.tasks)
    task = _blocking(AsyncClient.task)
    wait = _blocking(AsyncClient.wait)
    actions = _blocking(AsyncClient.actions)
    account = _blocking(AsyncClient.account)
    schedules = _blocking(AsyncClient.schedules)
    overdue = _blocking(AsyncClient.overdue)
    models = _blocking(AsyncClient.models)
    status = _blocking(AsyncClient.status)
    expected_ends = _blocking(AsyncClient.expected_ends)
    alerts = _blocking(AsyncClient.alerts)
    incidents = _blocking(AsyncClient.incidents)
    vehicles = _blocking(AsyncClient.vehicles)
    closures = _blocking(AsyncClient.closures)
    places = _blocking(AsyncClient.places)
    skills = _blocking(AsyncClient.skills)
    site_map = _blocking(AsyncClient.site_map)
    site = _blocking(AsyncClient.site)
    site_versions = _blocking(AsyncClient.site_versions)
    apply_site = _blocking(AsyncClient.apply_site)
    roll_back_site = _blocking(AsyncClient.roll_back_site)
    deliveries = _blocking(AsyncClient.deliveries)
    result = _blocking(AsyncClient.result)
    result_file = _blocking(AsyncClient.result_file)
    explain = _blocking(AsyncClient.explain)
    now = _blocking(AsyncClient.now)
    cursor = _blocking(AsyncClient.cursor)
    event_page = _blocking(AsyncClient.event_page)

    def events(
        self, cursor: str | None = None, timeout: float | None = None, *, kinds: Iterable[str] = ()
    ) -> Iterator[Event]:
        """Every change of the ledger after `cursor`, once and in order; None: from this call on.

        See `AsyncClient.events`. Raises WaitTimeoutError after `timeout` seconds without an event.
        """
        wanted = (kinds,) if isinstance(kinds, str) else tuple(kinds)
        return self._events(self.cursor() if cursor is None else cursor, timeout, wanted)

    def _events(
        self, cursor: str, timeout: float | None, kinds: tuple[str, ...]
    ) -> Iterator[Event]:
        since = self.monotonic()
        while True:
            left_s = POLL_S if timeout is None else since + timeout - self.monotonic()
            if left_s <= 0:
                raise WaitTimeoutError(f'no event after {cursor} within {timeout:g} s')
            try:
                page = self.event_page(cursor, min(left_s, POLL_S))
            except NoTeamError:
                continue
            cursor = page.cursor
            if events := page.of_kinds(kinds).events:
                yield from events
                since = self.monotonic()
