# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The replicated state machine: every robot applies the same commands in the same order to the
same state.

`apply` is a pure function of state and command: no clock, no randomness, no dependence on who
applies it. A command that no longer fits (an attempt that is over, a robot that is gone) changes
nothing, so commands may be repeated freely. That, with `attempt` growing at every award, is what
makes retries safe.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import msgspec

from muster.core.formats import SNAPSHOT, version_of
from muster.core.ledger import (
    blockers,
    commands,
    controls,
    floor,
    forgetting,
    homes,
    learning,
    missions,
    orders,
    requests,
    resources,
    robots,
    rollouts,
    schedules,
    sites,
    time_steps,
    work,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.hand_over.meetings import with_meetings
from muster.core.ledger.jobs import reports, stock
from muster.core.ledger.jobs.review import with_jobs
from muster.core.ledger.receipts import work_digest
from muster.core.ledger.state import Applied, Change, LedgerContents, LedgerState, RosterEntry
from muster.core.types import UNREADABLE, ProtocolError

__all__ = ['Applied', 'Change', 'Ledger', 'RosterEntry']

_ENCODER = msgspec.msgpack.Encoder()
_DECODER = msgspec.msgpack.Decoder(LedgerContents)
_EFFECTS: dict[type[commands.Command], Callable[[LedgerState, Any], Applied]] = {
    commands.SubmitTask: requests.submit,
    commands.CancelTask: requests.cancel,
    commands.AmendTask: requests.amend,
    commands.TakeBackTask: requests.take_back,
    commands.SetLane: requests.set_lane,
    commands.SetSite: sites.set_site,
    commands.SetBlockers: blockers.set_blockers,
    commands.SetFloor: floor.set_floor,
    commands.SetVehicle: floor.set_vehicle,
    commands.ClearFloor: floor.clear_floor,
    commands.SetTime: time_steps.set_time,
    commands.StepTime: time_steps.step_time,
    commands.DismissRobot: requests.dismiss,
    commands.PinMembership: requests.pin,
    commands.SetPause: requests.set_pause,
    commands.SetHome: requests.set_home,
    commands.PauseRobot: controls.pause_robot,
    commands.SetEvacuation: controls.set_evacuation,
    commands.AcknowledgeAlert: controls.acknowledge,
    commands.SetAlerts: controls.set_alerts,
    commands.NoteDelivery: controls.note_delivery,
    commands.NoteHelp: controls.note_help,
    commands.AnswerHelp: controls.answer_help,
    commands.ConfirmTask: reports.confirm,
    commands.ReviewStations: reports.review_stations,
    commands.FollowSteps: missions.follow_steps,
    commands.InterruptTask: requests.interrupt,
    commands.SetSchedule: schedules.set_schedule,
    commands.RemoveSchedule: schedules.remove_schedule,
    commands.FireSchedule: schedules.fire,
    commands.StartRollout: rollouts.start,
    commands.SteerRollout: rollouts.steer,
    commands.AdvanceRollout: rollouts.advance,
    commands.FollowRollouts: rollouts.follow,
    commands.SetModel: learning.set_model,
    commands.NoteDemand: learning.note_demand,
    commands.SetIdleOrders: learning.set_idle_orders,
    commands.SteerLearning: learning.steer,
    commands.NoteStep: missions.note_step,
    commands.ClearStep: missions.clear_step,
    commands.ApplyRequest: lambda state, one: requests.rule(one.request, state, one.at),
    commands.RefuseRequest: requests.refuse,
    commands.TakeOrders: orders.take,
    commands.ReturnTask: work.send_back,
    commands.FollowLanes: orders.follow_lanes,
    commands.FollowDuty: orders.follow_duty,
    commands.FollowSeats: orders.follow_seats,
    commands.FollowTurns: resources.follow_turns,
    commands.FollowPins: homes.follow_pins,
    commands.FollowHomes: homes.follow_homes,
    commands.LetGo: homes.let_go,
    commands.AwardTasks: work.award,
    commands.TradeTasks: work.trade,
    commands.ReadyForTask: work.ready,
    commands.BeginTask: work.begin,
    commands.EndTask: work.end,
    commands.CreditTask: work.credit,
    commands.NoteCargo: stock.note_cargo,
    commands.FailTask: work.fail,
    commands.RecallTask: work.recall,
    commands.ForgetTasks: forgetting.forget,
    commands.FoundGroup: robots.found,
    commands.DescribeRobot: robots.describe,
    commands.AdmitRobot: robots.admit,
    commands.NoteDepartures: robots.note_departures,
    commands.ForgetRobot: robots.forget,
    commands.JoinRobot: robots.join,
    commands.EnableFeatures: robots.enable_features,
    commands.RecordLog: robots.record_log,
    commands.LoseRobot: robots.lose,
    commands.NoteStartUp: controls.note_start_up,
    commands.SetStops: controls.set_stops,
    commands.KeepWork: robots.keep_work,
    commands.SetRadio: floor.set_radio,
    commands.DissolveUnit: robots.dissolve,
    commands.MergeUnit: homes.merge,
    commands.SplitUnit: homes.split,
    commands.ReserveResources: resources.reserve,
    commands.FreeResources: resources.free,
    commands.RecoverTeam: robots.recover,
}


class Ledger(LedgerState):
    """The state, and the one way to change it."""

    def apply(self, command: commands.Command) -> Applied:
        """Change the state by one committed command."""
        answers = len(self.requests)
        # A recovery is dated by the operator's clock.
        if self.all_have(Feature.TIME_STEPS) and not isinstance(command, commands.RecoverTeam):
            self.last_stamp = getattr(command, 'at', 0.0) or self.last_stamp
        # Each request is answered once. The progress of a webhook has a version number instead.
        request_id = getattr(command, 'request_id', None)
        is_once = request_id is not None and not isinstance(command, commands.NoteDelivery)
        known = self.recall_request(str(request_id)) if is_once else None
        result = Applied(response=known[0]) if known else _EFFECTS[type(command)](self, command)
        if result.response is not None and len(self.requests) > answers:
            self.work_digests[result.response.request_id] = work_digest(command)
        if self.changed_jobs or self.needs_job_review:
            result = with_jobs(self, result)
        if self.vehicles:
            result = with_meetings(self, result, getattr(command, 'at', 0.0))
        if self.stations:
            schedules.count_failures(self, result)
        result = missions.with_cleanups(self, result)
        return with_jobs(self, result) if self.changed_jobs else result

    def encode(self) -> bytes:
        """All that the ledger holds, as a snapshot."""
        return _ENCODER.encode(self.contents())

    def restore(self, data: bytes) -> None:
        """Become what `encode` wrote, in place.

        Raises
        ------
        ProtocolError
            `data` is no such thing, or is of a newer release; nothing was changed.
        """
        SNAPSHOT.check(version_of(data, 'msgpack'), 'the snapshot', ProtocolError)
        try:
            contents = _DECODER.decode(data)
        except UNREADABLE as error:
            raise ProtocolError(f'not a snapshot of a ledger: {error}') from error
        self.become(contents)
