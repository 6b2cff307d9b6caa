# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers the leader's calls for bids, and its proposals to trade tasks."""

from __future__ import annotations

from muster.core.allocation.messages import Bid, Bids, Call, TradeAsk, TradeReply
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.types import Instant, TaskId


class Bidding:
    """One robot's side of auctions and trades."""

    def __init__(self, state: WorkState) -> None:
        self._config, self._replica, self._outbox = state.config, state.replica, state.outbox
        self._state = state
        self._call: Call | None = None
        self._asks: list[TradeAsk] = []

    def tick(self, now: Instant) -> None:
        """Answer whatever the ledger has caught up with."""
        if self._asks:
            self._answer_asks(now)
        self._answer_call(now)

    def called(self, call: Call) -> None:
        """The leader asks for bids; they are sent when the ledger is as far as the call says."""
        if call.term == self._replica.raft.term:
            self._call = call

    def asked(self, ask: TradeAsk) -> None:
        """The leader asks whether tasks may change hands; answered likewise."""
        if ask.term == self._replica.raft.term:
            self._asks = [one for one in self._asks if one.term == ask.term] + [ask]

    def _answer_call(self, now: Instant) -> None:
        call = self._call
        if call is None or self._replica.applied_index < call.commit_index:
            return
        self._call = None
        if call.term != self._replica.raft.term or not self._replica.leader:
            return
        answer = Bids(
            auction=call.auction,
            term=call.term,
            outlook=self._state.outlook(),
            bids=self._bids(call, now),
        )
        self._outbox.send(self._replica.leader, answer)

    def _bids(self, call: Call, now: Instant) -> tuple[Bid, ...]:
        unwilling = self._state.unwilling(now)
        if unwilling:
            return (Bid(refusal=unwilling),) * len(call.lots)
        bids = self._state.planner.bids(
            self._state.model(), self._state.schedule, call.lots, call.at
        )
        refusals = [self._reason_to_refuse(task_id, now) for task_id in call.lots]
        return tuple(
            Bid(refusal=refusal) if refusal else bid
            for refusal, bid in zip(refusals, bids, strict=True)
        )

    def _reason_to_refuse(self, task_id: TaskId, now: Instant) -> str:
        state = self._state
        reason = state.reason_to_pass(task_id) or state.returns.reason(task_id, now.work)
        if self._config.obstructions.all:
            return state.reason_if_blocked(task_id, now.work) or reason
        return reason

    def _answer_asks(self, now: Instant) -> None:
        replica = self._replica
        due = [ask for ask in self._asks if replica.applied_index >= ask.commit_index]
        self._asks = [ask for ask in self._asks if replica.applied_index < ask.commit_index]
        for ask in due:
            if ask.term == replica.raft.term and self._replica.leader:
                self._outbox.send(self._replica.leader, self._answer(ask, now))

    def _answer(self, ask: TradeAsk, now: Instant) -> TradeReply:
        refusal = '' if self._state.report.is_fit else self._state.report.unfit_reason
        for task_id, attempt in ask.gives:
            refusal = refusal or self._reason_to_keep(task_id, attempt)
        me = self._state.model()
        private = {
            task_id: self._state.planner.private_cost(me, task_id, now.node)
            for task_id, _ in ask.takes
        }
        for task_id, _ in ask.takes:
            refusal = refusal or self._reason_to_refuse(task_id, now)
        for task_id, assumed in ask.takes:
            if not refusal and private[task_id] > assumed + self._config.auction.stability_s:
                refusal = f'{task_id} costs it {private[task_id]:.0f} more than the leader knows'
        if not refusal:
            self._state.pledges.give(ask.term, ask.trade, ask.gives)
        return TradeReply(
            trade=ask.trade, term=ask.term, refusal=refusal, private=tuple(private.items())
        )

    def _reason_to_keep(self, task_id: TaskId, attempt: int) -> str:
        """Why an attempt cannot change hands any more; empty when it can."""
        if not self._replica.ledger.holds(self._config.me, task_id, attempt):
            return f'{task_id} is not its own any more'
        if self._state.matching(task_id, attempt) is not None:
            return f'{task_id} is under way'
        if self._state.claims.has_ended(task_id, attempt):
            return f'{task_id} is over'
        return ''
