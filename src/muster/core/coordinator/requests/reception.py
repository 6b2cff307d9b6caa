# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a leader answers operators: from the ledger if it knows, else when it does."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable
from itertools import islice

from msgspec.structs import asdict, replace

from muster.core import refusals, types
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.sites import SiteLibrary, is_behind
from muster.core.coordinator.requests.amendment import (
    as_amendment,
    needs_review,
    patch_flaws,
    stale_reason,
)
from muster.core.coordinator.requests.intake import flaw_in_form
from muster.core.coordinator.requests.site_change import NAMING_PLACES, review, with_present_names
from muster.core.cron_forms import plain_cron
from muster.core.ledger import commands
from muster.core.ledger.commands import (
    Command,
    RefuseRequest,
    SetTime,
    decode_command,
    encode_command,
)
from muster.core.ledger.features import Feature, names
from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.receipts import file_digest, refusal_of_reuse, work_digest
from muster.core.missions import step_in_words
from muster.core.operations.table import operation_of
from muster.core.types import (
    Amend,
    ApplySite,
    Check,
    Instant,
    Patch,
    Request,
    RequestId,
    Response,
    Severity,
    Submit,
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
NOT_ALL_UPGRADED = (
    'this needs every robot of the team to have run a release with the feature "{}": upgrade or '
    'start the others, or have them leave; `muster estop`, `pause` and `resume` work meanwhile'
)
NO_LEARNING = 'the team does not learn: a robot has `learning: false`'
TEAM_STOPPED = (
    'all robots were stopped, so no machine is started; ask again after `muster estop --all '
    '--release`, or when a robot that was stopped by name has been released'
)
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
        self._submitted: deque[str] = deque()
        """The keys of the tasks that are proposed and may not be in the ledger yet."""
        self._site_key = ''
        self._joining = ''
        """The newest request that ties tasks to each other, by its key. The next must be judged
        with it: together they may take too many robots, or have tasks wait in a circle."""

    def requested(self, request: Request, now: Instant, knows_time: bool = True) -> None:
        """Answer a request, now or when the ledger is known to hold all that was agreed on."""
        flaw = flaw_in_form(request)
        if flaw:
            self._refuse_unrecorded(request.request_id, flaw, refusals.INVALID)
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
            if operation_of(request).is_stop and led_s >= STOP_WAITS_S:
                request = as_asked = self._hold_team(request.request_id)
            elif operation_of(request).is_stop:
                self._waiting.setdefault(request.request_id, as_asked)
                return
            elif led_s < STARTING_S:
                return  # the operator repeats it
        if self._site and is_behind(self._site[0], ledger) and isinstance(request, NAMING_PLACES):
            return  # likewise
        if self._must_wait_for_site(request) or self._lacks_stations(request):
            self._waiting.setdefault(request.request_id, as_asked)
        elif isinstance(request, Check):
            self._outbox.reply(self._checked(request, now))
        elif (known := self._recall(request.request_id)) is not None:
            answer, work = known
            if not any(self._is_repeat(one, work, now) for one in (request, as_asked)):
                reuse = refusal_of_reuse(answer)
                self._refuse_unrecorded(request.request_id, reuse.reason, reuse.code)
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
                'a member has a release that cannot read this stop, so all robots stand still '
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

    def _lacks_stations(self, request: Request) -> bool:
        """Whether a request must wait until the ledger has the stations of the team file."""
        ledger = self._replica.ledger
        if not (
            self._site
            and self._site[0].stations
            and isinstance(request, (*NAMING_PLACES, types.ReportStation))
        ):
            return False
        return bool(self._site[0].stations.keys() - ledger.stations)

    def _consider_site(
        self, request: ApplySite, config: CoordinatorConfig, library: SiteLibrary, now: Instant
    ) -> None:
        """Until this robot has read the file there is no answer, and the operator asks again.
        A new leader also waits a while for the present version, with which it must compare."""
        site, request_id = library.prepared.get(request.file.sha256), request.request_id
        is_new = now.steady - self._replica.raft.elected_at < STARTING_S
        if site is None or (is_new and is_behind(config, self._replica.ledger)):
            return
        command: Command | str = review(request, site, config, self._replica.ledger, now.node)
        if request.is_check:
            reason = command if isinstance(command, str) else ''
            code = refusals.CONFLICT if reason else ''
            self._outbox.reply(Response(request_id, not reason, '', reason or site.warnings, code))
            return
        if isinstance(command, str):
            work = _work_of(request, now)
            command = RefuseRequest(request_id, command, now.node, work, refusals.CONFLICT)
        self._site_key = REQUEST_KEY + request_id
        self._replica.propose(self._site_key, command)

    def _consider(self, request: Request, now: Instant) -> None:
        key = REQUEST_KEY + request.request_id
        if self._replica.is_under_way(key):
            return
        reason, code = self._refusal(request, now)
        command: Command
        if reason:
            work = _work_of(request, now)
            command = RefuseRequest(request.request_id, reason, now.node, work, code)
        else:
            command = _command_for(request, now)
        if isinstance(command, SetTime):
            command = replace(command, epoch=self._replica.ledger.time_epoch)
        if _ties_tasks(request):
            self._joining = key
        if self._site and isinstance(command, commands.SubmitTask):
            self._submitted.append(key)
        times = self._proposed_at
        times.append(now.steady)
        is_stream = len(times) == STREAM_REQUESTS and 0 < now.steady - times[0] < STREAM_S
        self._replica.propose(key, command, patience_s=STREAM_S if is_stream else 0.0)

    def _recall(self, request_id: RequestId) -> tuple[Response, int] | None:
        """The answer to a request and its digest. Ids that release 0.2.0 has stored have only
        one slash before their key."""
        ids = [request_id]
        if request_id.count('/') > 1:
            parts = request_id.replace('//', '/', 1).split('/')
            ids.append('/'.join(parts))
            ids += ('/'.join((*parts[:names], '', *parts[names:])) for names in (1, 2))
        return next(filter(None, map(self._replica.ledger.recall_request, ids)), None)

    def _without_patches(self, request: Request) -> Request:
        """A request as a team without `Feature.PATCHES` has stored it."""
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
            flaw = flaw_in_form(submit)
            reason, code = (flaw, refusals.INVALID) if flaw else self._refusal(submit, now)
            return Response(check.request_id, not reason, reason=reason, code=code)
        answer, work = known
        if not self._is_repeat(Submit(answer.request_id, check.spec, check.times), work, now):
            answer = refusal_of_reuse(answer)
        return replace(answer, request_id=check.request_id)

    def _refusal(self, request: Request, now: Instant) -> tuple[str, str]:
        """Return the reason to refuse a request, and its code; both are empty if it is fine."""
        if missing := self._lacks_feature(request):
            return missing, refusals.NEEDS_UPGRADE
        if isinstance(request, Patch):
            ledger = self._replica.ledger
            whole = as_amendment(request, ledger)
            if flaw := next(patch_flaws(request, ledger), '') or flaw_in_form(whole):
                is_stale = flaw == stale_reason(request, ledger)
                return flaw, refusals.REVISION_CHANGED if is_stale else refusals.INVALID
            return self._refusal(whole, now) if needs_review(request, ledger) else ('', '')
        if self._starts_machine_in_stop(request):
            return TEAM_STOPPED, refusals.CONFLICT
        if vague := self._lacks_step(request):
            return vague, refusals.CONFLICT
        if full := self._lacks_room(request):
            return full, refusals.LIMIT_REACHED
        reason = self._reason_to_refuse(request, now)
        return reason, refusals.INVALID if reason else ''

    def _starts_machine_in_stop(self, request: Request) -> bool:
        """The leader's own table counts too, because it has a stop before the ledger does."""
        if not (self._site and isinstance(request, types.ReportCommand)):
            return False
        config, committed = self._site[0], self._replica.ledger.duty.stops
        if request.outcome != 'sent' or config.stops is None:
            return False
        return config.stops.is_team_stopped(committed, config.vehicles)

    def _lacks_step(self, request: Request) -> str:
        """Say why a confirmation must name its step: a late one would open the next gate."""
        if not isinstance(request, types.Confirm) or request.step != '':
            return ''
        task = self._replica.ledger.tasks.get(request.task_id)
        if task is None or task.state.is_final:
            return ''
        if sum(one.kind == types.CONFIRM for one in task.spec.steps) < 2:
            return ''
        reason = f'{task.id} has several confirm steps, so name the one that you mean with `step`'
        if task.progress is None or not awaits_confirmation(task):
            return f'{reason}; it waits at none of them now'
        steps, index = task.spec.steps, task.progress.step
        name = f', named {steps[index].name!r}' if steps[index].name else ''
        return f'{reason}; it waits at {step_in_words(steps, index)}{name}'

    def _lacks_room(self, request: Request) -> str:
        """Say why the team takes no further task; empty if it does."""
        if not (self._site and isinstance(request, Submit)):
            return ''
        while self._submitted and not self._replica.is_under_way(self._submitted[0]):
            self._submitted.popleft()
        most = self._site[0].most_open_tasks
        if self._replica.ledger.count_open + len(self._submitted) < most:
            return ''
        return (
            f'the team has reached its limit of {most:,} open tasks; submit this under a new '
            'request id when some have ended, or raise retention.most_open_tasks in the team file'
        )

    def _lacks_feature(self, request: Request) -> str:
        """Why some robots would misread a request; empty if none would."""
        feature = operation_of(request).feature_for(request)
        if not feature or self._replica.ledger.all_have(feature):
            return ''
        return (
            NO_LEARNING if feature == Feature.LEARNING else NOT_ALL_UPGRADED.format(names(feature))
        )

    def _refuse_unrecorded(self, request_id: RequestId, reason: str, code: str) -> None:
        """Any leader would refuse this for its form or its id, so the ledger need not know."""
        self._outbox.report(
            'request_refused',
            severity=Severity.WARNING,
            detail=reason,
            data={'request_id': request_id[:64]},
        )
        self._outbox.reply(Response(request_id, False, reason=reason, code=code))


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
    """A check is never recorded, and the command for a site is the result of its review."""
    if not (name := operation_of(request).command):
        return commands.ApplyRequest(request.request_id, request, now.node)
    if isinstance(request, Patch):
        request = replace(request, fields=tuple(sorted(request.fields)))
    command: Command = getattr(commands, name)(**asdict(request), at=now.node)
    return command
