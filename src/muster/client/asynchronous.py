# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The asyncio client. `blocking.Client` runs the same methods on a thread of its own."""

from __future__ import annotations

import contextlib
import math
import os
import time
from collections.abc import AsyncGenerator, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypedDict, get_args

import msgspec

from muster.client.errors import (
    InvalidRequestError,
    NoTeamError,
    OutcomeUnknownError,
    RefusedError,
    WaitTimeoutError,
)
from muster.client.identity import account, new_request_id
from muster.client.sites import (
    DEFAULT_NAME,
    SiteChange,
    SiteEdit,
    SiteFile,
    SiteRecord,
    rollback_edit,
    text_of,
)
from muster.client.transport import (
    ANSWER_S,
    TOKEN_VARIABLE,
    Alert,
    AlertSource,
    CameraPicture,
    Closure,
    DriveCommand,
    DriveState,
    EventPage,
    OnAnswer,
    Status,
    StopReport,
    Survey,
    Transport,
    read_alerts,
    whom_to_switch_on,
)
from muster.client.unconfirmed import still_stopped_advice
from muster.core import types
from muster.core.ledger.history_records import Action, Event
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task
from muster.core.model_versions import RolloutAction
from muster.core.remedies import Remedy
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationStatus
from muster.core.types import (
    MusterError,
    Pause,
    Request,
    Response,
    RobotId,
    Stop,
    TaskId,
    TaskState,
)
from muster.runtime.site_listing import PlaceRecord, SkillRecord
from muster.runtime.storage.task_filter import TaskFilter

if TYPE_CHECKING:
    import ssl

    from typing_extensions import Self, Unpack

    from muster.client.incidents import Incident
    from muster.client.typed_fields import Options
    from muster.core.coordinator.status.explanation import Explanation
    from muster.core.shift.account import ShiftAccount
    from muster.extensions.rollout.rules.status import Models

    class Changes(Options, total=False):
        """The fields that `amend` can replace, and its condition."""

        if_match: str | None
        stops: Sequence[StopLike]
        parameters: Mapping[str, Any]
        steps: Sequence[StepLike]
        on_cancel: Sequence[StepLike]
        on_failure: Sequence[StepLike]


POLL_S = 10.0
"""[s] for which one call of the transport waits for a task or an event."""
SILENT_S = 30.0
"""[s] without a team after which waiting for a task is given up."""
StopLike = str | Stop | Mapping[str, Any]
StepLike = Mapping[str, Any]


class Times(TypedDict, total=False):
    """Limits on the times of listed tasks; `models.PeriodModel` describes them."""

    submitted_after: float | str | date | None
    submitted_before: float | str | date | None
    ended_after: float | str | date | None
    ended_before: float | str | date | None


@dataclass(frozen=True)
class AsyncTaskHandle:
    """A task that the team has accepted."""

    id: TaskId
    request_id: str
    _client: AsyncClient = field(repr=False, compare=False)

    async def wait(self, timeout: float | None = None) -> Task:
        """The task when it has ended, in whichever state; see `AsyncClient.wait`."""
        return await self._client.wait(self.id, timeout)

    async def cancel(self) -> Response:
        return await self._client.cancel(self.id)

    async def confirm(self, step: int | str = '') -> Response:
        return await self._client.confirm(self.id, step=step)


class AsyncClient:
    """A client of a running team, and an asynchronous context manager.

    A request is sent again under one id until the team answers. It raises `RefusedError` or
    `NoTeamError` if nothing was changed, and `OutcomeUnknownError` if it may have been done.

    Parameters
    ----------
    url : of a robot's HTTP server, or of several, which are tried in turn. None: use ROS.
    token : for HTTP, from `muster operators add`; by default `MUSTER_TOKEN`.
    timeout : [s] to wait for the answer to a request.
    domain_id, namespace : for ROS; by default the team is found as the `muster` command finds it.
    tls : for HTTPS with a certificate that the system does not trust.
    transport : a connection to use in place of these.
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
        self._timeout = timeout
        if transport is None and url:
            from muster.client.connections.pooled import PooledConnections
            from muster.client.http import HttpTransport

            urls = [url] if isinstance(url, str) else url
            token = token or os.environ.get(TOKEN_VARIABLE, '')
            transport = HttpTransport(urls, token, timeout, PooledConnections(tls))
        if transport is None:
            transport = _ros_transport(domain_id, namespace)
        self._transport = transport
        self.monotonic: Callable[[], float] = getattr(transport, 'monotonic', time.monotonic)
        """[s] the clock of all timeouts, which is virtual for a team in virtual time."""

    async def __aenter__(self) -> Self:
        await self._transport.open()
        return self

    async def __aexit__(self, *error: object) -> None:
        await self._transport.close()

    # Requests

    async def request(self, request: Request, timeout: float | None = None) -> Response:
        """Send any request of `muster.core.types`, and return its acceptance."""
        (response,) = await self.request_all([request], timeout=timeout)
        if response is None:
            raise OutcomeUnknownError(
                f'no answer within {timeout or self._timeout:g} s: the outcome of request '
                f'{request.request_id} is unknown{await self._lack_of_leader()}',
                request.request_id,
            )
        if not response.accepted:
            raise RefusedError.of(response)
        return response

    async def _lack_of_leader(self) -> str:
        with contextlib.suppress(MusterError):
            if isinstance(self._transport, AlertSource):
                return whom_to_switch_on(await self._transport.alerts(waits=False))
        return ''

    async def perform(
        self, operation: str, /, *, request_id: str | None = None, **arguments: Any
    ) -> Response:
        """Ask for any operation by its name, as in `perform('pause_robot', robot='g1_1')`."""
        from muster.core.operations.table import OPERATIONS

        if operation not in OPERATIONS:
            raise InvalidRequestError(f'{operation!r} is none of {", ".join(OPERATIONS)}')
        try:
            request = OPERATIONS[operation].build(_id(request_id), **arguments)
        except ValueError as error:
            raise InvalidRequestError(str(error)) from None
        return await self.request(request)

    async def apply_remedy(
        self, remedy: Remedy, *, request_id: str | None = None, **arguments: str | bool
    ) -> Response:
        """Carry out one of an alert's `remedies`. That of `locate` needs the argument `where`."""
        from muster.client.remedies import apply_remedy

        whole = msgspec.structs.replace(remedy, arguments=remedy.arguments | arguments)
        return await apply_remedy(self._transport, whole, _id(request_id), account(), self.request)

    async def request_all(
        self,
        requests: Iterable[Request],
        on_answer: OnAnswer | None = None,
        timeout: float | None = None,
    ) -> list[Response | None]:
        """Send many requests in order, a window at a time, and return their answers in order.

        Refusals are answers too. None means that the outcome is unknown: once a request has gone
        unanswered for `timeout` seconds, no further ones are sent.
        """
        tell = on_answer or (lambda response: None)
        return await self._transport.request_all(list(requests), tell, timeout or self._timeout)

    async def submit(
        self,
        kind: str,
        stops: Sequence[StopLike] = (),
        *,
        request_id: str | None = None,
        parameters: Mapping[str, Any] | None = None,
        **options: Unpack[Options],
    ) -> AsyncTaskHandle:
        """Ask for a task. One `request_id` makes one task, however often it is sent."""
        fields = {'kind': kind, 'stops': stops, 'parameters': parameters or {}, **options}
        return await self._submit(fields, request_id)

    async def submit_mission(
        self,
        steps: Sequence[StepLike],
        *,
        on_cancel: Sequence[StepLike] = (),
        on_failure: Sequence[StepLike] = (),
        request_id: str | None = None,
        **options: Unpack[Options],
    ) -> AsyncTaskHandle:
        """Ask for a mission; each step has the fields of `models.StepModel`."""
        fields = {'steps': steps, 'on_cancel': on_cancel, 'on_failure': on_failure, **options}
        return await self._submit(fields, request_id)

    async def _submit(self, fields: Mapping[str, Any], request_id: str | None) -> AsyncTaskHandle:
        from muster.client.models import parse_work, submission

        work = parse_work(_as_json(fields))
        now = await self.now() if work.needs_time else 0.0
        response = await self.request(submission(_id(request_id), work, now))
        return AsyncTaskHandle(response.task_id, response.request_id, self)

    async def amend(
        self, task_id: TaskId, *, request_id: str | None = None, **changes: Unpack[Changes]
    ) -> Response:
        """Replace the given fields of a task, and no others.

        A running task goes on if only its priority, labels, requester or steps that have not begun
        change. Otherwise its robots stop, and it is awarded anew. With `if_match`, the change is
        refused unless that is still the task's `revision`.
        """
        from muster.client.models import AmendmentModel, parse

        if_match = changes.pop('if_match', None)
        amendment = parse(AmendmentModel, _as_json(changes))
        now = await self.now() if amendment.needs_time else 0.0
        revisions = () if if_match is None else (if_match,)
        return await self.request(amendment.to_patch(_id(request_id), task_id, now, revisions))

    async def cancel(self, task_id: TaskId, *, request_id: str | None = None) -> Response:
        """Cancel a task, whether it is waiting or running."""
        return await self.request(types.Cancel(_id(request_id), task_id))

    async def take_back(self, task_id: TaskId, *, request_id: str | None = None) -> Response:
        """Take a task from its robots, so that others do it."""
        return await self.request(types.TakeBack(_id(request_id), task_id))

    async def confirm(
        self,
        task_id: TaskId,
        *,
        request_id: str | None = None,
        step: int | str = '',
        outcome: types.StepOutcome = 'done',
        values: Mapping[str, Any] | None = None,
    ) -> Response:
        """Answer a `confirm` step, or decide a step whose outcome is unknown.

        With `step`, a number or a name, it is refused unless the mission waits at that step.
        A mission with several `confirm` steps needs it.
        """
        answer = {'task_id': task_id, 'step': step, 'outcome': outcome, 'values': values}
        return await self.perform('confirm', request_id=request_id, **answer)

    async def stations(self) -> list[StationStatus]:
        """The stations, with their states, loads, claims and commands."""
        return list((await self.status()).stations)

    async def report_station(
        self,
        name: str,
        state: types.StationState,
        *,
        count: int | None = None,
        loads: Sequence[str] | None = None,
        values: Mapping[str, Any] | None = None,
        reason: str = '',
        valid_s: float = 0.0,
        request_id: str | None = None,
    ) -> Response:
        """Report a station's state. With `valid_s`, it is unknown again after that time."""
        report = {'count': count, 'loads': loads, 'values': values, 'reason': reason}
        return await self.perform(
            'report_station',
            request_id=request_id,
            name=name,
            state=state,
            valid_s=valid_s,
            **report,
        )

    async def report_command(
        self,
        name: str,
        number: int,
        outcome: types.CommandOutcome,
        *,
        values: Mapping[str, Any] | None = None,
        detail: str = '',
        request_id: str | None = None,
    ) -> Response:
        """Report on a station's command. Only one caller's `sent` is accepted, so send the command
        to the equipment only after that."""
        report = {'number': number, 'outcome': outcome, 'values': values, 'detail': detail}
        return await self.perform('report_command', request_id=request_id, name=name, **report)

    async def interrupt(self, task_id: TaskId, *, request_id: str | None = None) -> Response:
        """Stop a task, and keep it waiting until `resume_task`."""
        return await self.request(types.Interrupt(_id(request_id), task_id))

    async def resume_task(self, task_id: TaskId, *, request_id: str | None = None) -> Response:
        """Resume an interrupted task."""
        return await self.request(types.Interrupt(_id(request_id), task_id, False))

    async def set_schedule(
        self,
        name: str,
        task: Mapping[str, Any],
        *,
        every_s: float | str | None = None,
        cron: str | None = None,
        time_zone: str = 'UTC',
        skips_missed: bool = False,
        request_id: str | None = None,
        skips_if_open: bool = False,
        whenever: str | None = None,
        after_success_s: float | str | None = None,
    ) -> Response:
        """Add or replace a recurring task; `task` has the fields of a task or a mission."""
        from muster.client.models import ScheduleModel, parse

        fields = {'name': name, 'task': _as_json(task), 'every_s': every_s, 'cron': cron}
        fields |= {'time_zone': time_zone, 'skips_missed': skips_missed}
        fields |= {'skips_if_open': skips_if_open, 'whenever': whenever}
        fields |= {'after_success_s': after_success_s}
        schedule = parse(ScheduleModel, fields).to_schedule()
        return await self.request(types.SetSchedule(_id(request_id), schedule))

    async def remove_schedule(self, name: str, *, request_id: str | None = None) -> Response:
        """End a schedule; the tasks that it has made stay."""
        return await self.request(types.RemoveSchedule(_id(request_id), name))

    async def save_job(
        self, name: str, task: Mapping[str, Any], *, request_id: str | None = None
    ) -> Response:
        """Keep a task or mission under a name, from which operators start it on the dashboard."""
        from muster.client.models import JobModel, parse

        spec = parse(JobModel, {'task': _as_json(task)}).task.to_spec(0.0)
        return await self.request(types.SaveJob(_id(request_id), name, spec))

    async def remove_job(self, name: str, *, request_id: str | None = None) -> Response:
        """Forget a saved job."""
        return await self.request(types.RemoveJob(_id(request_id), name))

    async def loads(self) -> list[LoadRecord]:
        """All loads in the ledger. Beyond the newest 200, the history has only its last entry."""
        return await self._transport.loads()

    async def find_load(self, name: str, place: str, *, request_id: str | None = None) -> Response:
        """Say that a load lies at a place."""
        return await self.request(types.FindLoad(_id(request_id), name, place))

    async def remove_load(self, name: str, *, request_id: str | None = None) -> Response:
        """Say that a load has left the site."""
        return await self.request(types.RemoveLoad(_id(request_id), name))

    async def jobs(self) -> list[types.SavedJob]:
        """The saved jobs, by name."""
        return await self._transport.jobs()

    async def steer_rollout(
        self, ladder: str, action: RolloutAction, *, request_id: str | None = None
    ) -> Response:
        """`pause`, `resume`, `promote` or `rollback` the roll-out of a ladder."""
        if action not in get_args(RolloutAction):
            raise InvalidRequestError(f'action: {action!r} is none of {get_args(RolloutAction)}')
        return await self.request(types.SteerRollout(_id(request_id), ladder, action))

    async def steer_learning(
        self, action: types.LearningAction, *, request_id: str | None = None
    ) -> Response:
        """`freeze`, `thaw` or `reset` what the team learns from its work."""
        if action not in (actions := get_args(types.LearningAction)):
            raise InvalidRequestError(f'action: {action!r} is none of {actions}')
        return await self.request(types.SteerLearning(_id(request_id), action))

    async def close_lane(
        self,
        a: str,
        b: str,
        *,
        request_id: str | None = None,
        for_s: float | None = None,
        until: float | None = None,
    ) -> Response:
        """Close the lane between two neighbouring places. It opens again by itself after `for_s`
        seconds or at the team time `until`, if one is given."""
        if for_s is not None or until is not None:
            end = for_s or 0.0, until or 0.0
            return await self.request(types.CloseLaneUntil(_id(request_id), a, b, *end))
        return await self.request(types.SetLane(_id(request_id), a, b, True))

    async def open_lane(self, a: str, b: str, *, request_id: str | None = None) -> Response:
        """Undo `close_lane`."""
        return await self.request(types.SetLane(_id(request_id), a, b, False))

    async def clear_floor(self, robot: RobotId, *, request_id: str | None = None) -> Response:
        """Free the floor of a robot that was switched off and carried away."""
        return await self.request(types.ClearFloor(_id(request_id), robot))

    async def set_time(self, to: float, *, request_id: str | None = None) -> Response:
        """Correct team time to a moment [s since 1970], such as `time.time()`."""
        return await self.request(types.SetTime(_id(request_id), to))

    async def pause(self, *, hold: bool = False, request_id: str | None = None) -> Response:
        """Start no new tasks. With `hold`, also stop the running ones."""
        pause = Pause.HOLDING if hold else Pause.FINISHING
        return await self.request(types.SetPause(_id(request_id), pause))

    async def resume(self, *, request_id: str | None = None) -> Response:
        """End a pause or a shutdown."""
        return await self.request(types.SetPause(_id(request_id), Pause.NONE))

    async def shutdown(self, *, request_id: str | None = None) -> Response:
        """Prepare for switching the robots off. Work resumes when they are switched on again."""
        return await self.request(types.ShutDown(_id(request_id)))

    async def pause_robot(self, robot: RobotId, *, request_id: str | None = None) -> Response:
        """Have one robot stop walking. It keeps its tasks, and gets no more."""
        return await self.request(types.PauseRobot(_id(request_id), robot, True))

    async def resume_robot(self, robot: RobotId, *, request_id: str | None = None) -> Response:
        """Undo `pause_robot`."""
        return await self.request(types.PauseRobot(_id(request_id), robot, False))

    async def evacuate(self, *, request_id: str | None = None) -> Response:
        """Have all robots leave their work and walk to the marked places."""
        return await self.request(types.SetEvacuation(_id(request_id), True))

    async def end_evacuation(self, *, request_id: str | None = None) -> Response:
        """Let work resume after `evacuate` or a fire alarm."""
        return await self.request(types.SetEvacuation(_id(request_id), False))

    async def acknowledge(
        self, robot: RobotId, code: str, *, request_id: str | None = None
    ) -> Response:
        """Tell the other operators that an alert has been seen.

        Give its `robot`, and its `id` as `code`. A plain code covers every alert that the robot
        has raised with it.
        """
        return await self.request(types.AcknowledgeAlert(_id(request_id), robot, code))

    async def answer_help(
        self,
        robot: RobotId,
        action: types.HelpAction,
        help_id: str = '',
        *,
        request_id: str | None = None,
    ) -> Response:
        """Take, release or answer a robot's request for help.

        With `help_id`, the team refuses if the robot has made another request meanwhile.
        """
        if action not in get_args(types.HelpAction):
            actions = ', '.join(get_args(types.HelpAction))
            raise InvalidRequestError(f'action: {action!r}, but must be one of {actions}')
        return await self.request(types.AnswerHelp(_id(request_id), robot, action, help_id))

    async def drive(
        self, robot: RobotId, vx: float = 0.0, vy: float = 0.0, wz: float = 0.0, ticket: str = ''
    ) -> DriveState:
        """Send one velocity [m/s, m/s, rad/s] to a robot whose request for help you have taken.

        The robot moves only if `ticket` is that of its last answer, and only until 0.4 s after
        that answer. Call this about ten times a second, and once without a ticket to stop.
        """
        if not math.isfinite(vx + vy + wz):
            raise InvalidRequestError(f'the velocity is ({vx}, {vy}, {wz}), but must be finite')
        return await self._transport.drive(robot, DriveCommand(vx, vy, wz, ticket), account())

    async def send_home(self, robot: RobotId, *, request_id: str | None = None) -> Response:
        """Have a robot finish its task, go home and take no work."""
        return await self.request(types.SetHome(_id(request_id), robot, True))

    async def call_back(self, robot: RobotId, *, request_id: str | None = None) -> Response:
        """Undo `send_home`."""
        return await self.request(types.SetHome(_id(request_id), robot, False))

    async def leave(self, robot: RobotId, *, request_id: str | None = None) -> Response:
        """Have a robot leave the team."""
        return await self.request(types.Leave(_id(request_id), robot))

    async def pin(self, name: str, squad: str = '', *, request_id: str | None = None) -> Response:
        """Keep a robot, or all robots of a squad, in their squad or in `squad`."""
        return await self.request(types.Pin(_id(request_id), name, squad, True))

    async def unpin(self, name: str, *, request_id: str | None = None) -> Response:
        """Undo `pin`."""
        return await self.request(types.Pin(_id(request_id), name, '', False))

    async def estop(self, *robots: RobotId) -> StopReport:
        """Stop robots at once, or all if none is named. It needs no leader.

        Raises OutcomeUnknownError if a robot has not answered or still brakes: it may still move.
        """
        return _checked(await self._transport.estop(robots, True, account()))

    async def release_estop(self, *robots: RobotId) -> StopReport:
        """Release robots from every stop. If none is named, end only the stop of all: the report's
        `still_stopped` has the robots that were stopped by name.
        """
        return _checked(await self._transport.estop(robots, False, account()))

    async def locate(self, robot: RobotId, where: StopLike, yaw: float | None = None) -> str:
        """Tell a robot where it stands, and return its answer. It needs no leader.

        `yaw` [rad] replaces the heading of `where`.
        """
        from muster.client.models import LocationModel, parse

        given = parse(LocationModel, {'where': _as_json(where), 'yaw': yaw})
        return await self._transport.locate(robot, given.stop, given.yaw, account())

    async def confirm_pose(self, robot: RobotId) -> str:
        """Accept the pose that a robot reports, after it has jumped. It needs no leader."""
        return await self._transport.locate(robot, None, None, account())

    async def get_up(self, robot: RobotId) -> str:
        """Have a fallen robot get up at once, by its maker's routine. It needs no leader."""
        return await self._transport.get_up(robot, account())

    async def lift_limits(self, robot: RobotId) -> str:
        """End the restrictions of a robot's silent sources on `limits`. It needs no leader."""
        return await self._transport.lift_limits(robot, account())

    # Reading

    async def tasks(
        self,
        states: Iterable[TaskState | str] = (),
        labels: Mapping[str, str] | None = None,
        robot: RobotId = '',
        kind: str = '',
        ids: Iterable[TaskId] = (),
        limit: int | None = None,
        *,
        archived: bool = True,
        **times: Unpack[Times],
    ) -> list[Task]:
        """The tasks that match all filters, oldest first; with a `limit`, only the newest.

        With `archived`, also those that have left the ledger.
        """
        periods = {}
        if times:
            from muster.client.models import PeriodModel, parse

            periods = parse(PeriodModel, dict(times)).periods
        wanted = TaskFilter(
            task_ids=_several(ids),
            states=tuple(map(state_of, _several(states))),
            labels=dict(labels or {}),
            robot=robot.lower(),
            kind=kind,
            **periods,
        )
        return await self._transport.tasks(wanted, 2**31 if limit is None else limit, archived)

    async def task(self, task_id: TaskId) -> Task:
        """Return one task from the ledger or an archive. Raises NotFoundError if there is none."""
        return await self._transport.task(task_id, 0.0)

    async def wait(self, task_id: TaskId, timeout: float | None = None) -> Task:
        """A task when it is done, failed or cancelled.

        Raises WaitTimeoutError after `timeout` seconds, and NoTeamError after 30 s without a team.
        """
        heard_at = self.monotonic()
        deadline = heard_at + (math.inf if timeout is None else timeout)
        while True:
            try:
                wait_s = min(max(deadline - self.monotonic(), 0.0), POLL_S)
                task = await self._transport.task(task_id, wait_s)
            except NoTeamError:
                if self.monotonic() >= min(heard_at + SILENT_S, deadline):
                    raise
                continue
            if task.state.is_final:
                return task
            heard_at = self.monotonic()
            if heard_at >= deadline:
                raise WaitTimeoutError(f'{task_id} is {task.state.name} after {timeout:g} s')

    async def actions(self, ids: Iterable[TaskId] = (), limit: int | None = None) -> list[Action]:
        """Who asked for what and when, oldest first; only about these tasks, if any are named."""
        return await self._transport.actions(_several(ids), 2**31 if limit is None else limit)

    async def account(
        self,
        since: float | str | date | None = None,
        until: float | str | date | None = None,
        last: float | str | None = None,
    ) -> ShiftAccount:
        """What was done in a period, what is late, and where the robots' time went.

        `since` and `until` are dates, or team time as numbers. `last` is a duration, such as
        `'8h'`, that takes the place of `since`. The default is the last 24 hours.
        """
        from muster.client.models import ShiftModel, parse

        period = parse(ShiftModel, {'since': since, 'until': until, 'last': last})
        return await self._transport.account(*period.limits)

    async def schedules(self) -> list[types.ScheduleStatus]:
        """The recurring tasks."""
        return await self._transport.schedules()

    async def overdue(self) -> list[types.ScheduleStatus]:
        """The schedules with `after_success_s` whose work is overdue, the longest first."""
        return types.overdue(await self.schedules(), await self.now())

    async def models(self) -> Models:
        """The roll-outs, and each robot's version, rung, latency and energy."""
        return await self._transport.models()

    async def status(self) -> Status:
        """The team, its robots and their alerts."""
        return await self._transport.status()

    async def survey(self) -> Survey:
        """Each robot's squad, health and keys, and who holds the docks, zones and tools."""
        return await self._transport.survey()

    async def expected_ends(self) -> dict[TaskId, float]:
        """[s] team time at which tasks should end, for those whose robots can estimate it."""
        return await self._transport.expected_ends()

    async def alerts(self) -> list[Alert]:
        """The active alerts, and who has acknowledged each. It needs no leader."""
        return list(await read_alerts(self._transport))

    async def incidents(self) -> list[Incident]:
        """The causes that need a person, with their alerts, most urgent first."""
        from muster.client.incidents import read_incidents

        return list(await read_incidents(self._transport))

    async def vehicles(self) -> list[VehicleView]:
        """The wheeled vehicles that the team commands or watches."""
        return list((await self.status()).vehicles)

    async def help_requests(self) -> list[types.HelpRequest]:
        """The open requests for help, oldest first."""
        return list((await self.status()).help)

    async def help_picture(self, robot: RobotId) -> CameraPicture:
        """What the camera of a robot that asks for help shows now, as a JPEG."""
        return await self._transport.help_picture(robot)

    async def closures(self) -> list[Closure]:
        """The lanes that operators have closed."""
        return list((await self.status()).closed_lanes)

    async def places(self) -> list[PlaceRecord]:
        """The places that tasks can name."""
        return await self._transport.places()

    async def skills(self) -> list[SkillRecord]:
        """The kinds of task that the team accepts."""
        return await self._transport.skills()

    async def site_map(self) -> dict[str, Any]:
        """The site, with the fields of a world file."""
        return (await self._transport.site_map()).world

    async def site(self, version: int | None = None) -> SiteFile:
        """The world file that the team works with, or that of an earlier version."""
        return await self._transport.site_file(version or 0)

    async def site_versions(self) -> list[SiteRecord]:
        """The versions of the site that the team keeps, oldest first. The last is in use."""
        return await self._transport.site_versions()

    async def apply_site(
        self,
        world: str | os.PathLike[str],
        *,
        renames: Mapping[str, str] | None = None,
        base: int | None = None,
        name: str = DEFAULT_NAME,
        dry_run: bool = False,
    ) -> SiteChange:
        """Switch the working team to a world file, given as its text or as a `Path`.

        `renames` has the new names of places that have also moved, by their old ones. With `base`,
        the team must still have that version. A conflict raises RefusedError; a dry run lists it.
        """
        if not isinstance(world, str):
            name, world = Path(world).name, text_of(world)
        edit = SiteEdit(
            text=world, name=name, renames=dict(renames or {}), base=base or 0, dry_run=dry_run
        )
        return await self._transport.change_site(edit, new_request_id(), self._timeout)

    async def roll_back_site(
        self, version: int | None = None, *, dry_run: bool = False
    ) -> SiteChange:
        """Apply the file of an earlier version again; by default, the one before the present."""
        edit = await rollback_edit(self._transport, version or 0, dry_run)
        return await self._transport.change_site(edit, new_request_id(), self._timeout)

    async def deliveries(self) -> list[types.Delivery]:
        """How far each webhook has been served."""
        return await self._transport.deliveries()

    async def result(self, task_id: TaskId) -> types.TaskResult:
        """What a task that has ended has found: values, and the names and hashes of files."""
        return await self._transport.result(task_id)

    async def result_file(self, task_id: TaskId, name: str) -> bytes:
        """The content of one file of a task's result, from any robot that has it."""
        return await self._transport.result_file(task_id, name)

    async def explain(self, task_id: TaskId) -> Explanation:
        """Explain why a task was awarded to its robot, or why it is still pending."""
        return await self._transport.explain(task_id)

    async def now(self) -> float:
        """[s] team time."""
        return await self._transport.now()

    async def cursor(self) -> str:
        """A cursor from which `events` gives everything that happens from now on."""
        return (await self._transport.events(None, 0.0)).cursor

    async def event_page(self, cursor: str, wait_s: float = 0.0) -> EventPage:
        """The next events after a cursor, waiting up to `wait_s` seconds for the first."""
        return await self._transport.events(cursor, wait_s)

    async def events(
        self, cursor: str | None = None, *, kinds: Iterable[str] = ()
    ) -> AsyncGenerator[Event, None]:
        """Every change of the ledger after `cursor`, once and in order, without end.

        An event's `id` is the cursor after it, and '0' is the start of the archives. None: from
        the first iteration on. It waits through any loss of robots. Raises EventsLostError if no
        robot has the next events any more. With `kinds`, other events are left out.
        """
        kinds = _several(kinds)
        cursor = await self.cursor() if cursor is None else cursor
        while True:
            try:
                page = await self.event_page(cursor, POLL_S)
            except NoTeamError:
                continue
            for event in page.of_kinds(kinds).events:
                yield event
            cursor = page.cursor


def state_of(state: TaskState | str) -> TaskState:
    """A state by its name in any letter case."""
    try:
        return TaskState[state.upper()] if isinstance(state, str) else TaskState(state)
    except (KeyError, ValueError):
        names = ', '.join(one.name for one in TaskState)
        raise InvalidRequestError(f'{state!r} is no state; there are {names}') from None


def _ros_transport(domain_id: int | None, namespace: str | None) -> Transport:
    try:
        from muster.client.ros.transport import RosTransport
    except ModuleNotFoundError as error:
        raise types.ConfigurationError(
            f'{error}: source ROS 2 and muster_msgs, or give the client a URL'
        ) from error
    given = {'ROS_DOMAIN_ID': domain_id, 'MUSTER_NAMESPACE': namespace}
    return RosTransport({name: str(value) for name, value in given.items() if value is not None})


def _id(request_id: str | None) -> str:
    return request_id or new_request_id()


def _several(values: Any) -> tuple[Any, ...]:
    """A lone string is one value, not its letters."""
    return (values,) if isinstance(values, str | TaskState) else tuple(values)


def _as_json(value: Any) -> Any:
    """Python's arguments in the forms that the strict models take."""
    match value:
        case Stop():
            return {'place': value.place} if value.place else msgspec.structs.asdict(value.pose)
        case Mapping():
            return {
                key: {} if key == 'labels' and one is None else _as_json(one)
                for key, one in value.items()
            }
        case list() | tuple():
            return [_as_json(one) for one in value]
    return value


def _checked(report: StopReport) -> StopReport:
    if report.silent or report.refused:
        held = [still_stopped_advice(report.still_stopped)] if report.still_stopped else []
        text = '; '.join((*report.troubles, *held))
        raise (OutcomeUnknownError if report.silent else RefusedError)(text)
    return report
