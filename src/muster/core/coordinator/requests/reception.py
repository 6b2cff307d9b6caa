# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a leader answers operators: from the ledger if it knows, else when it does."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable
from itertools import islice

from msgspec.structs import replace

from muster.core import types
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.sites import SiteLibrary, is_behind
from muster.core.coordinator.requests.amendment import as_amendment, needs_review, patch_flaws
from muster.core.coordinator.requests.intake import flaw_in_form
from muster.core.coordinator.requests.job_checks import (
    NOT_UPGRADED,
    needs_controls,
    needs_missions,
)
from muster.core.coordinator.requests.site_change import NAMING_PLACES, review, with_present_names
from muster.core.cron_forms import plain_cron
from muster.core.ledger.commands import (
    AcknowledgeAlert,
    AmendTask,
    AnswerHelp,
    CancelTask,
    ClearFloor,
    Command,
    ConfirmTask,
    DismissRobot,
    InterruptTask,
    NoteDelivery,
    PauseRobot,
    PinMembership,
    RefuseRequest,
    RemoveSchedule,
    SetEvacuation,
    SetHome,
    SetLane,
    SetPause,
    SetSchedule,
    SetTime,
    StartRollout,
    SteerLearning,
    SteerRollout,
    SubmitTask,
    TakeBackTask,
    decode_command,
    encode_command,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.receipts import file_digest, refusal_of_reuse, work_digest
from muster.core.rollout.plans import plan_flaws
from muster.core.site.rules import lane
from muster.core.types import (
    Amend,
    ApplySite,
    Cancel,
    Check,
    Instant,
    Leave,
    Patch,
    Pin,
    Request,
    RequestId,
    Response,
    Severity,
    Submit,
    TakeBack,
    asked_by,
)

AT_ONCE = 64
"""Of the requests that a new leader finds waiting, so many are taken up in one turn. Who looks at
a thousand is not heard meanwhile; somebody else is elected, and finds the same thousand."""
TURN_S = 0.02
"""[s] from one turn to the next, at least."""
REQUEST_KEY = 'request '
"""Begins the key of a request's proposal."""
STARTING_S = 20.0
"""[s] after its election for which a leader waits for the other robots' features, before it
refuses requests that need them."""
STOP_WAITS_S = 5.0
"""[s] likewise, before it holds the whole team in place of a stop that needs them."""
NO_ROLLOUTS = (
    'roll-outs need every robot of the team to have run a release that knows them: upgrade or '
    'start the others, or have them leave'
)
NO_FLOOR = (
    'the team records no floor until every robot has run a release with traffic control: upgrade '
    'or start the others, or have them leave'
)
NO_TIME_STEPS = (
    'team time cannot be set until every robot has run release 0.3 or later: upgrade or start the '
    'others, or have them leave'
)
NO_CONTROLS = (
    'this needs every robot of the team to have run release 0.3 or later: upgrade or start the '
    'others, or have them leave; `muster estop`, `pause` and `resume` work meanwhile'
)
NO_LEARNING = 'the team does not learn: a robot has `learning: false`, or an older release'
STREAM_REQUESTS, STREAM_S = 4, 0.012
"""While so many requests come within so long [s], each waits that long for others. Entries that
travel together share their envelopes, answers and disk syncs, and compress well."""


class Reception:
    """Of one leader in one term.

    Parameters
    ----------
    reason_to_refuse : why those who would have to do it cannot; empty when they can.
    corrected : gives a request the team's spelling of names.
    site : the configuration by which requests are judged, and the versions of the site that the
        robot has ready.
    """

    def __init__(
        self,
        replica: Replica,
        outbox: Outbox,
        reason_to_refuse: Callable[[Request, Instant], str],
        corrected: Callable[[Request], Request] = lambda request: request,
        site: tuple[CoordinatorConfig, SiteLibrary] | None = None,
    ) -> None:
        self._site = site
        self._corrected = corrected
        self._replica = replica
        self._outbox = outbox
        self._reason_to_refuse = reason_to_refuse
        self._backlog: dict[RequestId, Request] = {}
        """What came before the leader could judge it, and all that has come since, in order."""
        self._turn_due = -math.inf
        self._proposed_at: deque[float] = deque(maxlen=STREAM_REQUESTS)
        self._waiting: dict[RequestId, Request] = {}
        """For `_joining`, or a change of the site, to be agreed on."""
        self._site_key = ''
        self._joining = ''
        """The newest request that ties tasks to each other, by its key. The next must be judged
        with it: together they may take too many robots, or have tasks wait in a circle."""

    def requested(self, request: Request, now: Instant, knows_time: bool = True) -> None:
        """Answer a request, now or when the ledger is known to hold all that was agreed on."""
        flaw = flaw_in_form(request)
        if flaw:
            self._refuse_unrecorded(request.request_id, flaw)
        elif self._backlog or not (knows_time and self._replica.is_settled):
            self._backlog.setdefault(request.request_id, request)
        else:
            self._take_up(request, now)

    def tick(self, now: Instant) -> None:
        """Take up what has waited. Only for a leader whose replica is settled."""
        if self._waiting:
            waiting, self._waiting = self._waiting, {}
            for request in waiting.values():
                self._take_up(request, now)
        if self._backlog and now.steady >= self._turn_due:
            self._turn_due = now.steady + TURN_S
            for request_id in list(islice(self._backlog, AT_ONCE)):
                self._take_up(self._backlog.pop(request_id), now)

    def _take_up(self, request: Request, now: Instant) -> None:
        ledger, as_asked = self._replica.ledger, self._corrected(request)
        request = with_present_names(as_asked, ledger)
        if self._lacks_feature(request):
            led_s = now.steady - self._replica.raft.elected_at
            if _is_stop(request) and led_s >= STOP_WAITS_S:
                request = as_asked = self._hold_team(request.request_id)
            elif _is_stop(request):
                self._waiting.setdefault(request.request_id, as_asked)
                return
            elif led_s < STARTING_S:
                return  # the operator repeats it
        if self._site and is_behind(self._site[0], ledger) and isinstance(request, NAMING_PLACES):
            return  # likewise
        if self._must_wait_for_site(request):
            self._waiting.setdefault(request.request_id, as_asked)
        elif isinstance(request, Check):
            self._outbox.reply(self._checked(request, now))
        elif (known := self._recall(request.request_id)) is not None:
            answer, work = known
            if not any(self._is_repeat(one, work, now) for one in (request, as_asked)):
                self._refuse_unrecorded(request.request_id, refusal_of_reuse(answer).reason)
            else:
                self._outbox.reply(replace(answer, request_id=request.request_id))
        elif _ties_tasks(request) and self._replica.is_under_way(self._joining):
            self._waiting.setdefault(request.request_id, request)
        elif isinstance(request, ApplySite) and self._site and not self._lacks_feature(request):
            self._consider_site(request, *self._site, now)
        else:
            self._consider(request, now)

    def _hold_team(self, request_id: RequestId) -> Request:
        """The request that stands in for a stop which some member's release cannot read."""
        is_under_way = self._replica.is_under_way(REQUEST_KEY + request_id)
        if not is_under_way and self._recall(request_id) is None:
            detail = (
                'a member was last heard with release 0.2 or older, so all robots stand still '
                'instead; `muster resume` ends that'
            )
            self._outbox.report('team_held_instead', severity=Severity.WARNING, detail=detail)
        return types.SetPause(request_id, types.Pause.HOLDING)

    def _must_wait_for_site(self, request: Request) -> bool:
        """A new site is checked against all earlier requests, and later ones against that site."""
        if isinstance(request, ApplySite):
            return not request.is_check and self._replica.count_under_way(REQUEST_KEY) > 0
        return isinstance(request, NAMING_PLACES) and (
            self._replica.is_under_way(self._site_key)
            or any(isinstance(one, ApplySite) for one in self._waiting.values())
        )

    def _consider_site(
        self, request: ApplySite, config: CoordinatorConfig, library: SiteLibrary, now: Instant
    ) -> None:
        """Until this robot has read the file there is no answer, and the operator asks again."""
        site, request_id = library.prepared.get(request.file.sha256), request.request_id
        if site is None:
            return
        command: Command | str = review(request, site, config, self._replica.ledger, now.node)
        if request.is_check:
            reason = command if isinstance(command, str) else ''
            self._outbox.reply(Response(request_id, not reason, reason=reason or site.warnings))
            return
        if isinstance(command, str):
            command = RefuseRequest(request_id, command, now.node, _work_of(request, now))
        self._site_key = REQUEST_KEY + request_id
        self._replica.propose(self._site_key, command)

    def _consider(self, request: Request, now: Instant) -> None:
        key = REQUEST_KEY + request.request_id
        if self._replica.is_under_way(key):
            return
        reason = self._reason(request, now)
        command: Command
        if reason:
            command = RefuseRequest(request.request_id, reason, now.node, _work_of(request, now))
        elif not self._replica.ledger.all_have(Feature.PATCHES):
            command = _command_for(self._without_patches(request), now)
            if isinstance(request, Patch) and isinstance(command, AmendTask):
                command = replace(command, work=_work_of(request, now))
        else:
            command = _command_for(request, now)
        if isinstance(command, SetTime):
            command = replace(command, epoch=self._replica.ledger.time_epoch)
        if _ties_tasks(request):
            self._joining = key
        times = self._proposed_at
        times.append(now.steady)
        is_stream = len(times) == STREAM_REQUESTS and 0 < now.steady - times[0] < STREAM_S
        self._replica.propose(key, command, patience_s=STREAM_S if is_stream else 0.0)

    def _recall(self, request_id: RequestId) -> tuple[Response, int] | None:
        """The answer to a request and its digest. Servers of release 0.2.0 put one slash before
        every key, and a request may be repeated at a server of another release."""
        ids = [request_id]
        if request_id.count('/') > 1:
            parts = request_id.replace('//', '/', 1).split('/')
            ids.append('/'.join(parts))
            ids += ('/'.join((*parts[:names], '', *parts[names:])) for names in (1, 2))
        return next(filter(None, map(self._replica.ledger.recall_request, ids)), None)

    def _without_patches(self, request: Request) -> Request:
        """A request as a team without `Feature.PATCHES` records it."""
        match request:
            case Submit():
                return replace(request, times='')
            case Patch():
                return as_amendment(request, self._replica.ledger)
            case types.SetSchedule(schedule=one):
                return replace(request, schedule=replace(one, cron=plain_cron(one.cron)))
        return request

    def _is_repeat(self, request: Request, work: int, now: Instant) -> bool:
        """A request asks for the work with this digest, which may be from before an upgrade."""
        if work in (0, _work_of(request, now)):
            return True
        return work == _work_of(self._without_patches(request), now)

    def _checked(self, check: Check, now: Instant) -> Response:
        operator = asked_by(check.request_id)
        ids = (f'{operator}/{check.submit_id}', check.submit_id) if check.submit_id else ()
        known = next(filter(None, map(self._recall, ids)), None)
        if known is None:
            submit = Submit(check.submit_id or check.request_id, check.spec)
            reason = flaw_in_form(submit) or self._reason(submit, now)
            return Response(check.request_id, not reason, reason=reason)
        answer, work = known
        if not self._is_repeat(Submit(answer.request_id, check.spec, check.times), work, now):
            answer = refusal_of_reuse(answer)
        return Response(check.request_id, answer.accepted, answer.task_id, answer.reason)

    def _reason(self, request: Request, now: Instant) -> str:
        if missing := self._lacks_feature(request):
            return missing
        if (
            isinstance(request, types.SetLane)
            and not request.is_closed
            and lane(request.a, request.b) in self._replica.ledger.closed_lanes
        ):
            return ''  # even if the world file has lost that lane
        if isinstance(request, Patch):
            ledger = self._replica.ledger
            whole = as_amendment(request, ledger)
            flaw = next(patch_flaws(request, ledger), '') or flaw_in_form(whole)
            return flaw or (self._reason(whole, now) if needs_review(request, ledger) else '')
        if isinstance(request, types.StartRollout):
            return next(plan_flaws(request.plan), '') or self._reason_to_refuse(request, now)
        return self._reason_to_refuse(request, now)

    def _lacks_feature(self, request: Request) -> str:
        """Why some robots would misread a request; empty if none would."""
        has = self._replica.ledger.all_have
        if needs_controls(request):
            return '' if has(Feature.CONTROLS) else NO_CONTROLS
        if isinstance(request, types.StartRollout | types.SteerRollout):
            return '' if has(Feature.ROLLOUTS) else NO_ROLLOUTS
        if isinstance(request, types.SteerLearning):
            return '' if has(Feature.LEARNING) else NO_LEARNING
        if isinstance(request, types.ClearFloor):
            return '' if has(Feature.FLOOR) else NO_FLOOR
        if isinstance(request, types.SetTime):
            return '' if has(Feature.TIME_STEPS) else NO_TIME_STEPS
        return NOT_UPGRADED if needs_missions(request) and not has(Feature.MISSIONS) else ''

    def _refuse_unrecorded(self, request_id: RequestId, reason: str) -> None:
        """Any leader would refuse this for its form or its id, so the ledger need not know."""
        self._outbox.report(
            'request_refused',
            severity=Severity.WARNING,
            detail=reason,
            data={'request_id': request_id[:64]},
        )
        self._outbox.reply(Response(request_id, False, reason=reason))


def _is_stop(request: Request) -> bool:
    if isinstance(request, types.SetEvacuation):
        return request.is_evacuating
    return isinstance(request, types.PauseRobot) and request.is_paused


def _ties_tasks(request: Request) -> bool:
    return isinstance(request, Amend | Patch) or (
        isinstance(request, Submit) and bool(request.spec.starts_with)
    )


def _work_of(request: Request, now: Instant) -> int:
    """The digest that replicas compute: they see the command after its decoding."""
    if isinstance(request, ApplySite):
        return file_digest(request.file)
    try:
        return work_digest(decode_command(encode_command(_command_for(request, now))))
    except types.ProtocolError:
        return 0


def _command_for(request: Request, now: Instant) -> Command:
    match request:
        case Check() | ApplySite():
            raise AssertionError('a check is never recorded, and a site needs a review')
        case Submit(request_id=request_id, spec=spec, times=times):
            return SubmitTask(request_id, spec, now.node, times)
        case Cancel(request_id=request_id, task_id=task_id):
            return CancelTask(request_id, task_id, now.node)
        case Amend(request_id=request_id, task_id=task_id, spec=spec):
            return AmendTask(request_id, task_id, spec, now.node)
        case Patch(request_id=request_id, task_id=task_id, spec=spec):
            how = tuple(sorted(request.fields)), request.keeps_labels, request.if_match
            return AmendTask(request_id, task_id, spec, now.node, *how, request.times)
        case TakeBack(request_id=request_id, task_id=task_id):
            return TakeBackTask(request_id, task_id, now.node)
        case Leave(request_id=request_id, robot=robot):
            return DismissRobot(request_id, robot, now.node)
        case types.SetPause(request_id=request_id, pause=pause):
            return SetPause(request_id, pause, now.node)
        case types.SetHome(request_id=request_id, robot=robot, is_home=is_home):
            return SetHome(request_id, robot, is_home, now.node)
        case types.PauseRobot(request_id=request_id, robot=robot, is_paused=is_paused):
            return PauseRobot(request_id, robot, is_paused, now.node)
        case types.SetEvacuation(request_id=request_id, is_evacuating=is_evacuating):
            return SetEvacuation(request_id, is_evacuating, now.node)
        case types.AcknowledgeAlert(request_id=request_id, robot=robot, code=code):
            return AcknowledgeAlert(request_id, robot, code, now.node)
        case types.NoteDelivery(request_id=request_id, delivery=delivery):
            return NoteDelivery(request_id, delivery, now.node)
        case types.AnswerHelp(request_id=request_id, robot=robot):
            return AnswerHelp(request_id, robot, request.action, request.help_id, now.node)
        case Pin(request_id=request_id, name=name, squad=squad, is_pinned=is_pinned):
            return PinMembership(request_id, name, squad, is_pinned, now.node)
        case types.SetLane(request_id=request_id, a=a, b=b, is_closed=is_closed):
            return SetLane(request_id, a, b, is_closed, now.node)
        case types.ClearFloor(request_id=request_id, robot=robot):
            return ClearFloor(request_id, robot, now.node)
        case types.SetTime(request_id=request_id, to=to):
            return SetTime(request_id, to, now.node)
        case types.Confirm(request_id=request_id, task_id=task_id):
            return ConfirmTask(request_id, task_id, now.node)
        case types.Interrupt(request_id=request_id, task_id=task_id, is_interrupted=stops):
            return InterruptTask(request_id, task_id, stops, now.node)
        case types.SetSchedule(request_id=request_id, schedule=schedule):
            return SetSchedule(request_id, schedule, now.node)
        case types.RemoveSchedule(request_id=request_id, name=name):
            return RemoveSchedule(request_id, name, now.node)
        case types.SteerLearning(request_id=request_id, action=steering):
            return SteerLearning(request_id, steering, now.node)
        case types.StartRollout(request_id=request_id, plan=plan):
            return StartRollout(request_id, plan, now.node)
        case types.SteerRollout(request_id=request_id, ladder=ladder, action=action):
            return SteerRollout(request_id, ladder, action, now.node)
