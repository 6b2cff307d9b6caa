# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides who may speak to a robot's coordinator, and hands each message to its part."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from itertools import starmap

from muster.core.allocation.consensus_bundle import Standings
from muster.core.allocation.messages import Bids, Call, Offer, Prices, TradeAsk, TradeReply
from muster.core.coordinator.base.events import (
    EnvelopeReceived,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.base.team_time import SQUAD, TeamTime
from muster.core.coordinator.base.wire import (
    FOR_LEADER_SERVICES,
    FOR_THE_HOST,
    ClaimMade,
    HelpReport,
    PeerMessage,
    RaftMessage,
    RequestForwarded,
    decode_message,
    unpack,
)
from muster.core.coordinator.execution.performer import Performer
from muster.core.coordinator.leader.leader_role import LeaderRole
from muster.core.coordinator.leader.leadership import Leadership
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.coordinator.peers.name_watch import NameWatch
from muster.core.coordinator.peers.release_alert import ReleaseAlert
from muster.core.ledger.features import shortfall
from muster.core.membership.admission import Farewell, JoinAnswered, JoinAsked, RollCall
from muster.core.membership.clocks import ClockReport, TimeTold
from muster.core.membership.messages import Grant, Heartbeat, Namesake
from muster.core.membership.swim import Ack, Ask, Nack, Ping
from muster.core.membership.units import (
    AskThere,
    HomeAsked,
    HomeGiven,
    SeatGiven,
    UnitGrant,
    UnitReport,
)
from muster.core.raft.messages import Append, AppendReply
from muster.core.services.interface import Source
from muster.core.types import (
    Instant,
    Pose2D,
    ProtocolError,
    RobotId,
    StrangerError,
)

_ABOUT_NAMES = frozenset((Namesake, RollCall, JoinAsked))
_NOT_ABOUT_WORK = frozenset(
    (Append, AppendReply, Ping, Ask, Ack, Nack, Heartbeat, Grant, ClockReport)
)
"""Regular messages: they concern the robot's own work only if they bring news."""


@dataclass
class Inbox:
    """Of one coordinator, whose parts it is given."""

    _me: RobotId
    _began_at: float
    _replica: Replica
    _outbox: Outbox
    _time: TeamTime
    _roster: Roster
    _role: LeaderRole[Leadership]
    _performer: Performer
    _lookout: Lookout
    _name_watch: NameWatch
    _release_alert: ReleaseAlert
    _wake: Callable[[], None]
    """Has the robot's work looked through at the end of the step."""
    _note_leader: Callable[[Instant], None]
    leader: RobotId = ''
    """The leader that the coordinator has last taken note of."""
    leader_in_way: dict[RobotId, Pose2D] = field(default_factory=dict)
    """Where the newest leader stood by its last grant, if that blocks a lane."""
    _lives: dict[RobotId, int] = field(default_factory=dict)

    def receive(self, event: EnvelopeReceived, now: Instant) -> None:
        """Take an envelope; ProtocolError if no correct peer sends it."""
        letters = unpack(event.kind, event.payload)
        messages = list(starmap(decode_message, letters))
        kinds = set(map(type, messages))
        if not _ABOUT_NAMES.isdisjoint(kinds):
            self._hear_namesakes(event.sender, messages, now)
            if self._replica.is_awake and event.sender != self._me:
                self._hear_stranger(event.sender, event.incarnation, messages, now)
            if kinds == {Namesake}:
                self._wake()
                return
        if not self._replica.is_awake:
            return
        if self._replica.turns_away(event.sender, event.incarnation, messages):
            return
        if not self._is_peer(event.sender):
            self._hear_outsider(event.sender, event.incarnation, messages, now)
            return
        if event.incarnation < self._newest_life(event.sender):
            if self._role.term is not None:
                self._role.term.asked_who_belongs(event.sender, event.incarnation)
            return
        self._lookout.heard(event.sender, event.incarnation, now.steady)
        if not kinds <= _NOT_ABOUT_WORK:
            self._wake()
        self._outbox.talk.heard(letters)
        for message in messages:
            self._deliver(event.sender, event.incarnation, message, now)
        self._lives[event.sender] = event.incarnation

    def _hear_namesakes(
        self, sender: RobotId, messages: Sequence[PeerMessage], now: Instant
    ) -> None:
        for call in messages:
            if not isinstance(call, Namesake):
                continue
            if sender in (self._me, self.leader) or self._replica.doubt is not None:
                self._name_watch.heard(call)
            elif self._role.term is not None:
                self._role.term.asked_for_namesake(sender, call, now)

    def _is_peer(self, robot: RobotId) -> bool:
        """Also those who have the log, before and after the ledger names them."""
        is_known = robot in self._roster or robot in self._replica.raft.membership.everyone
        return is_known and robot != self._me

    def _hear_stranger(
        self, robot: RobotId, incarnation: int, messages: Sequence[PeerMessage], now: Instant
    ) -> None:
        """What a robot may say that does not belong to the group, or not any more."""
        for message in messages:
            if not isinstance(message, (RollCall, JoinAsked)):
                continue
            if reason := shortfall(self._replica.ledger.enabled, message.features):
                self._release_alert.refused(robot, reason, now.steady)
            match message:
                case RollCall():
                    if self._role.term is not None:
                        self._role.term.asked_who_belongs(robot, incarnation)
                case JoinAsked(ticket=ticket):
                    if self._role.term is not None:
                        self._role.term.asked_to_admit(robot, message, now)
                    else:
                        answer = JoinAnswered(ticket=ticket, leader=self.leader)
                        self._outbox.send(robot, answer)

    def _hear_outsider(
        self, robot: RobotId, incarnation: int, messages: Sequence[PeerMessage], now: Instant
    ) -> None:
        """Follow a newcomer, and raise StrangerError for anything else that only members say."""
        if robot != self._me and (
            of_raft := self._replica.from_newcomer(robot, incarnation, messages)
        ):
            for message in of_raft:
                self._on_raft(robot, message, now)
            self._wake()
            return
        has_left = robot in self._replica.ledger.roster and robot != self._me
        if not (has_left or all(isinstance(one, JoinAsked | RollCall) for one in messages)):
            raise StrangerError(f'{robot!r} is no other robot of this team')

    def _newest_life(self, robot: RobotId) -> int:
        """The newest incarnation that was heard, or that the ledger knows: a robot whose memory
        was wiped counts from 1 again, and knows nothing of what it has promised."""
        known = self._replica.ledger.roster.get(robot)
        heard = self._lives.get(robot, 0)
        return known.incarnation if known and known.incarnation > heard else heard

    def deliver_own(self, now: Instant) -> None:
        """Take what the robot has said to itself."""
        for message in self._outbox.take_own():
            if type(message) not in _NOT_ABOUT_WORK:
                self._wake()
            self._deliver(self._me, self._replica.incarnation, message, now)

    def _deliver(
        self, sender: RobotId, incarnation: int, message: PeerMessage, now: Instant
    ) -> None:
        leadership = self._role.term
        match message:
            case Append() | AppendReply():  # most frequent, so tried first
                self._on_raft(sender, message, now)
            case Heartbeat():
                if reason := shortfall(self._replica.ledger.enabled, message.features):
                    self._release_alert.refused(sender, reason, now.steady)
                elif leadership is not None:
                    leadership.heard(sender, incarnation, message, now)
            case Grant():
                if sender == self.leader:
                    if self._performer.awaits_grant:
                        self._wake()
                    is_mine = self._performer.granted(message, now.steady)
                    if is_mine and sender != self._me:
                        self._time.told(SQUAD, message.at, message.heard_at)
                        at = message.leader_in_way_at
                        self.leader_in_way = {} if at is None else {sender: at}
            case Ping() | Ask() | Ack() | Nack():
                self._lookout.deliver(sender, incarnation, message, now.steady)
            case ClockReport():
                if leadership is not None:
                    leadership.timekeeper.heard(sender, message)
            case TimeTold():
                if sender == self.leader != self._me:
                    self._time.corrected(SQUAD, message)
            case Call():
                if sender == self.leader:
                    self._performer.bidding.called(message)
            case Bids():
                if leadership is not None:
                    leadership.bids(sender, message)
            case TradeAsk():
                if sender == self.leader:
                    self._performer.bidding.asked(message)
            case TradeReply():
                if leadership is not None:
                    leadership.trade_replied(sender, message, now)
            case Standings():
                self._performer.alone.heard(sender, message, now.steady)
            case ClaimMade(claim=claim):
                if leadership is not None:
                    leadership.claimed(sender, claim, now)
            case RequestForwarded(request=request):
                self._role.forwarded(request, now)
            case (
                UnitReport()
                | HelpReport()
                | UnitGrant()
                | AskThere()
                | SeatGiven()
                | HomeAsked()
                | HomeGiven()
                | Offer()
                | Prices()
            ):
                raise ProtocolError(f'{type(message).__name__} is not for a squad')
            case _ if isinstance(message, FOR_LEADER_SERVICES):
                if leadership is not None:
                    leadership.services.step(message, now, Source(sender))
            case _ if isinstance(message, FOR_THE_HOST):
                raise ProtocolError(f'{type(message).__name__} is not for a coordinator')
            case Farewell():
                # A member with a wiped or restored log goes on: see `Replica.accepts`.
                goes_on = message.newest_life and self._replica.may_succeed(message.newest_life)
                if message.incarnation == self._replica.incarnation and not goes_on:
                    self._replica.part(message.reason, message.was_member)
                    self._performer.lease.give_up(now.steady)
            case JoinAsked() | JoinAnswered() | RollCall():
                pass  # for robots that do not belong to the group
            case Namesake():
                pass  # heard before it was asked who belongs to the group
            case _:
                self._on_raft(sender, message, now)

    def _on_raft(self, sender: RobotId, message: RaftMessage, now: Instant) -> None:
        if self._replica.is_awake and self._replica.accepts(sender, message, now):
            self._replica.step(sender, message, now.steady)
        elif self._replica.doubt is not None and isinstance(message, Append):
            self._outbox.send(sender, Namesake(self._began_at))
        if self._replica.leader != self.leader:
            self._note_leader(now)
