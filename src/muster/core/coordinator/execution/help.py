# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Has a robot wait for a person where its attempt would fail.

The skill has ended, but the robot does not tell the team so: it keeps the attempt, and its
heartbeats carry a request for help. The body does nothing meanwhile, so the wait outlasts a lapsed
lease, a pause and an emergency stop. A person who has taken the request may drive the body, which
runs under the attempt's fencing token and lease like a skill.

The robot takes no new work, and teammates get the queued tasks that they can do. It keeps hold of
a parcel that an earlier step of its mission has picked, and sets any other down. A retry uses none
of the task's retries.

A step without a stop still runs where it belongs (invariant I20). So after `retry` or `skip`, a
robot that was driven away first walks back, and asks again if it cannot.

A robot that is still unfit after the answer asks again. If it fell with a mission's parcel,
`retry` starts a new attempt at the `pick`.

A request outlasts a change of leader, a pause and an emergency stop. It ends unanswered when the
attempt does. Coalitions, idle robots and leaderless work never ask. Requests, answers and driving
are archived as `help_...` events, but the picture is not.
"""

from __future__ import annotations

import json
import math

from msgspec.structs import replace

from muster.core.coordinator.base.config import AFTER_DRIVING, DRIVE, WALK, CoordinatorConfig
from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.coordinator.base.events import SkillEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.running import Running
from muster.core.ledger.help_requests import TAKEN_REASON
from muster.core.ledger.ledger import Ledger
from muster.core.stations import steps_of
from muster.core.types import (
    ASKED,
    FALLEN,
    OUT_OF_RETRIES,
    STUCK,
    TAKEN_OVER,
    HelpRequest,
    Outcome,
    Pose2D,
    RobotReport,
    Stop,
    TaskSpec,
    separation,
)
from muster.core.waits import Wait, WaitKind

REASON_LENGTH = 300
NOTED_M = 0.5
"""[m] that a robot is driven between two records in the ledger."""
REDRIVE_S = 0.5
"""[s] before driving begins again after the body has ended it."""
FIT_WITHIN_S = 2.0
"""[s] for which an answer waits for an unfit robot. It can overtake the release of a stop."""
AWAY_M = 0.6
"""[m] from the place of its work within which a robot stays where a person has put it."""


def drive_spec(config: CoordinatorConfig, person: str, step: int, keeps_load: bool) -> TaskSpec:
    """Return the work in which a body obeys a person, at the index of a mission's step."""
    terms = json.dumps({'by': person, 'speed': config.help.drive_speed})
    return TaskSpec(kind=DRIVE, parameters=terms, first_step=step, keeps_load=keeps_load)


class Help:
    """One robot's requests for help, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, outbox: Outbox) -> None:
        self.request: HelpRequest | None = None
        """Set while the robot waits."""
        self.repeat = 0
        """`StartTask.repeat` of the newest start."""
        self.is_being_taken = False
        """The body has been told to stop, so that an operator can drive it."""
        self._me = config.me
        self._config = config
        self._rules = config.help
        self._ledger = ledger
        self._outbox = outbox
        self._asked = 0
        self._failure: SkillEnded | None = None
        self._unhelped_since = 0.0
        self._answered_at = math.inf
        self._driver: str | None = None
        """The person whom the body obeys; empty while it stops, and None when it has."""
        self._drive_at = -math.inf
        self._asked_at = Pose2D(0.0, 0.0)
        self._was_driven = self._is_returning = False
        self._cannot_return = ''
        self._keeps_load = False

    def ask(
        self, running: Running, end: SkillEnded, step: int, report: RobotReport, now: float
    ) -> bool:
        """Begin to wait, if the skill or a rule asks for that instead of this end.

        Parameters
        ----------
        step : of a mission, from 1; otherwise 0.
        """
        cause = self._cause(running, end, report)
        self.is_being_taken = False
        if not cause:
            return False
        if cause == TAKEN_OVER:
            end = replace(end, detail=TAKEN_REASON)
        elif end.outcome is Outcome.STOPPED:
            end = replace(end, outcome=Outcome.ROBOT_FAILED, detail='the robot fell')
        self._failure, running.stopping_because = end, ''
        request = HelpRequest(
            id='',
            robot=self._me,
            task_id=running.task_id,
            attempt=running.attempt,
            number=0,
            cause=cause,
            reason='',
            step=step,
        )
        self._asked_at, self._was_driven, self._cannot_return = report.pose, False, ''
        self._keeps_load = cause == TAKEN_OVER
        self._open(request, end.detail, report.pose, now)
        return True

    def note_away(self, place: Pose2D) -> None:
        """A retreat has taken the body from its work. Driving ends the body's own walk back."""
        self._asked_at, self._was_driven = place, True

    def drive_ended(self, end: SkillEnded, now: float) -> None:
        """The body obeys no person any more, or has ended its walk back."""
        if self._is_returning and end.outcome is Outcome.SUCCEEDED:
            self._was_driven = False
        elif self._is_returning and end.outcome is not Outcome.STOPPED:
            self._cannot_return = end.detail or 'the walk failed'
        self._is_returning = False
        self._driver, self._drive_at = None, now + REDRIVE_S

    def tick(
        self,
        running: Running,
        report: RobotReport,
        held: Wait | None,
        has_parcel: bool,
        now: float,
        is_over: bool = False,
    ) -> SkillEnded | int | None:
        """Follow the ledger. Call it after any reason to stop is set.

        Parameters
        ----------
        held : why the body may not move. After an answer, that is all that the robot waits for.
        has_parcel : an earlier step of the mission has picked a parcel, and none has dropped it.
        is_over : the mission's last step was confirmed meanwhile.

        Returns
        -------
        The end of the step or task, the `StartTask.repeat` with which to begin it again, or None
        while the robot waits.
        """
        request, failure = self.request, self._failure
        assert request is not None and failure is not None
        helper, answer = self._answer_to(request)
        asking = Wait(WaitKind.HELP, helper, f'{self._me}: {request.reason}')
        running.wait, may_move = held if answer else asking, held is None
        is_open = not (answer or running.stopping_because or is_over)
        if helper:
            self._unhelped_since = now
        can_move = may_move and report.is_fit
        if self._is_returning:
            self._watch_return(running, can_move and bool(answer))
            return None
        self._let_drive(running, helper if is_open and can_move else '', now)
        if self._driver is not None:
            self._note_pose(request, report.pose, self._driver or helper)
            return None
        if running.stopping_because:
            return self._close(replace(failure, outcome=Outcome.STOPPED, is_impossible=False))
        if is_over:
            return self._close(replace(failure, outcome=Outcome.SUCCEEDED, detail='confirmed'))
        running.activity = (running.wait or asking).activity
        if 0 < self._rules.timeout_s < now - self._unhelped_since:
            detail = f'{failure.detail}; nobody helped within {self._rules.timeout_s:g} s'
            return self._close(replace(failure, detail=detail))
        if answer not in ('retry', 'skip'):
            return None
        begins_anew = has_parcel and request.cause == FALLEN and answer == 'retry'
        place = None if begins_anew else self._place_of_work(running, answer, report.pose)
        if place is not None and report.is_fit:
            self._return_to(place, running, report.pose, may_move, has_parcel, now)
            return None
        return self._obey(running, report, may_move, has_parcel, now)

    def _answer_to(self, request: HelpRequest) -> tuple[str, str]:
        """Return the helper and the answer. An answer waits while the robot is taken anew."""
        known, orders = self._ledger.duty.help_for(self._me), self._ledger.duty.orders_of(self._me)
        if orders.control is not None:
            return orders.control.helper, ''
        if known is not None and known.id == request.id:
            return known.helper, known.answer
        is_given_back = request.cause == TAKEN_OVER and not orders.takeover
        return '', 'retry' if is_given_back else ''  # That was before the ledger had the request.

    def _obey(
        self, running: Running, report: RobotReport, may_move: bool, has_parcel: bool, now: float
    ) -> SkillEnded | int | None:
        """Retry or skip the step, as `tick` does."""
        request, failure = self.request, self._failure
        assert request is not None and failure is not None
        helper, answer = self._answer_to(request)
        self._answered_at = min(self._answered_at, now)
        if not report.is_fit:
            if now - self._answered_at >= FIT_WITHIN_S:
                reason = f'it cannot go on yet: {report.unfit_reason}'
                self._ask_again(request, reason, report.pose, now)
        elif answer == 'skip':
            detail = f'{helper} skipped step {request.step}'
            return self._close(
                SkillEnded(request.task_id, request.attempt, Outcome.SUCCEEDED, detail)
            )
        elif has_parcel and request.cause == FALLEN:
            return self._close(failure)  # the next attempt begins by picking the parcel up again
        elif may_move:
            self.request, running.wait, running.activity = None, None, 'starting'
            return self.next_repeat()
        return None

    def next_repeat(self) -> int:
        """Return the `StartTask.repeat` with which the body accepts the same step again."""
        self.repeat += 1
        return self.repeat

    def _cause(self, running: Running, end: SkillEnded, report: RobotReport) -> str:
        task, when = self._ledger.tasks.get(running.task_id), self._rules.when
        if task is None or running.is_alone or task.sets_out_together or task.trouble:
            return ''
        holds = self._ledger.holds(self._me, running.task_id, running.attempt)
        if not holds:
            return ''
        if end.outcome is Outcome.STOPPED:  # the coordinator may see a fall before the skill does
            if self.is_being_taken and not (running.stopping_because or report.has_fallen):
                return TAKEN_OVER
            return FALLEN if report.has_fallen and FALLEN in when else ''
        if end.outcome is Outcome.SUCCEEDED or end.is_impossible:
            return ''
        if end.help_cause in (ASKED, *when):
            return end.help_cause
        is_last = end.outcome is Outcome.TASK_FAILED and task.failures >= task.spec.retries
        return OUT_OF_RETRIES if is_last and OUT_OF_RETRIES in when else ''

    def _open(self, request: HelpRequest, reason: str, pose: Pose2D, now: float) -> None:
        self._asked += 1
        self._unhelped_since, self._answered_at = now, math.inf
        self.request = replace(
            request,
            id=f'{request.task_id}.{request.attempt}.{self._asked}',
            number=self._asked,
            reason=reason[:REASON_LENGTH] or 'the skill did not say why',
            pose=pose,
            driven_m=0.0,
        )

    def _ask_again(self, request: HelpRequest, reason: str, pose: Pose2D, now: float) -> None:
        """A robot that was given back is no longer taken over, but it cannot go on either."""
        cause = STUCK if request.cause == TAKEN_OVER else request.cause
        self._open(replace(request, cause=cause), reason, pose, now)

    def _close(self, end: SkillEnded) -> SkillEnded:
        self.request = None
        return end

    def _let_drive(self, running: Running, person: str, now: float) -> None:
        """Have the body obey this person, or nobody."""
        assert self.request is not None
        if self._driver and self._driver != person:
            self._driver = ''
            self._outbox.stop(StopTask(running.task_id, running.attempt, 'the driving is over'))
        elif self._driver is None and person and now >= self._drive_at:
            self._driver, self.repeat = person, self.repeat + 1
            step = max(self.request.step - 1, 0)
            spec = drive_spec(self._config, person, step, self._keeps_load)
            self._outbox.start(StartTask(running.task_id, running.attempt, spec, self.repeat))

    def _place_of_work(self, running: Running, answer: str, here: Pose2D) -> Stop | None:
        """Return where the body must walk before the answer takes effect, if anywhere."""
        assert self.request is not None
        steps, index = steps_of(running.spec), max(self.request.step - 1, 0)
        ahead = steps[index + (answer == 'skip') :]
        if not (self._was_driven and ahead) or ahead[0].stops:
            return None
        place = steps[index].stops[-1] if steps[index].stops else Stop(pose=self._asked_at)
        at = self._config.roadmap.pose_of(place)
        return place if at is not None and separation(at, here) > AWAY_M else None

    def _return_to(
        self, place: Stop, running: Running, here: Pose2D, may_move: bool, keeps: bool, now: float
    ) -> None:
        assert self.request is not None
        if why := self._cannot_return:
            self._cannot_return = ''
            reason = f'it cannot return to the place of its work, so drive it there: {why}'
            self._ask_again(self.request, reason, here, now)
        elif may_move and now >= self._drive_at:
            self._is_returning, self._driver = True, WALK
            spec = TaskSpec(
                kind=WALK,
                stops=(place,),
                labels={AFTER_DRIVING: ''},
                first_step=max(self.request.step - 1, 0),
                keeps_load=keeps,
            )
            start = StartTask(running.task_id, running.attempt, spec, self.next_repeat())
            self._outbox.start(start)

    def _watch_return(self, running: Running, can_move: bool) -> None:
        running.activity = 'returning to the place of its work'
        if self._driver and (running.stopping_because or not can_move):
            self._driver = ''
            self._outbox.stop(StopTask(running.task_id, running.attempt, 'the walk must wait'))

    def _note_pose(self, request: HelpRequest, pose: Pose2D, person: str) -> None:
        metres = separation(request.pose, pose)
        if metres >= NOTED_M:
            self._was_driven = True
            driven_m = round(request.driven_m + (metres if math.isfinite(metres) else NOTED_M), 2)
            self.request = replace(request, pose=pose, driven_m=driven_m, helper=person)
