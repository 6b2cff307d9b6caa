# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The words that robots exchange: each kind of envelope, and what its payload holds.

The kind is readable in a packet dump; the payload is a msgpack map, or an array where a message is
sent all the time, so that a field with a default may be added, at the end, without breaking older
peers. Long payloads are compressed with zlib: log entries that travel together are much alike.

What goes to one peer at one moment shares an envelope. It holds an array of payloads, and its kind
names all that is in it, such as `raft.append_reply+team.heartbeat`. Kinds are prefixed with the
group's name in a parent group (`warehouse/raft.append`), and with the squad's name after a robot
has changed squads.

Each kind's message, who sends it, and to whom:

- `raft.vote` (`Vote`): from a candidate, also for a pre-vote; to every robot.
- `raft.vote_reply` (`VoteReply`): from a robot that was asked for its vote; to the one that asked.
- `raft.append` (`Append`): from the leader, every `heartbeat_s` and when there are entries; to
  every robot.
- `raft.append_reply` (`AppendReply`): from a robot; to the leader.
- `raft.snapshot` (`SnapshotChunk`): from the leader; to a follower behind the compacted log.
- `raft.snapshot_reply` (`SnapshotReply`): from a robot that is sent a snapshot; to the leader.
- `raft.propose` (`Propose`): from a robot, with commands for the log; to the leader.
- `raft.take_over` (`TakeOver`): from a leader that hands over; to its successor.
- `swim.ping` (`Ping`): from the leader, or every robot while there is none; to the probed robot.
- `swim.ask` (`Ask`): from a robot whose probe timed out; to others, which probe for it.
- `swim.ack` (`Ack`): from the probed robot, or an intermediary; to the one that asked.
- `swim.nack` (`Nack`): from an intermediary whose probe timed out; to the one that asked.
- `team.heartbeat` (`Heartbeat`): from a robot, every `report_s`; to the leader.
- `team.grant` (`Grant`): from the leader; to the robot whose heartbeat it answers.
- `auction.call` (`Call`): from the leader; to live, fit robots with room.
- `auction.bids` (`Bids`): from a robot that was called; to the leader.
- `ledger.claim` (`ClaimMade`): from a robot that is ready, starts or ends an attempt, or requests
  or releases a resource; to the leader.
- `trade.ask` (`TradeAsk`): from the leader; to robots whose tasks may change hands.
- `trade.reply` (`TradeReply`): from a robot that was asked about a trade; to the leader.
- `alone.standings` (`Standings`): from a robot in leaderless mode; to its squad.
- `request.forward` (`RequestForwarded`): from a robot with an unanswered request; to the leader.
- `unit.report` (`UnitReport`): from the leader of a squad, or of a group of squads; to the leader
  of the group above.
- `unit.grant` (`UnitGrant`): from the leader of a group of squads; to the leader that it answers,
  or has orders for.
- `unit.help` (`HelpReport`): sent as `unit.report`, while robots ask for help; to the leader of
  the group above.
- `unit.learning_report` (`LearningReport`): sent as `unit.report`, in a team that learns; to the
  leader of the group above.
- `unit.learning_grant` (`LearningGrant`): sent as `unit.grant`, with the team's learned model; to
  a leader that lacks it.
- `learning.update` (`Update`): from a robot that is sampled for a round of learning; to the
  leader.
- `unit.ask_there` (`AskThere`): from a robot that does not lead the group above; to a robot that
  took it for the leader.
- `unit.seat` (`SeatGiven`): from the leader of a group of squads; to a robot that replaces a lost
  voter of that group.
- `unit.ask_home` (`HomeAsked`): from a robot without authority, or one that its squad has freed;
  to the leader of the parent group, or a robot that may know it.
- `unit.home` (`HomeGiven`): from the leader of a group of squads; to a robot that is to join
  another squad.
- `unit.offer` (`Offer`): from the leader of a group of squads; to the leaders of the most
  promising squads.
- `unit.prices` (`Prices`): from a squad's leader that was asked; to the one that asked.
- `team.join` (`JoinAsked`): from a robot that belongs to no team; to a robot that does, then its
  leader.
- `team.joined` (`JoinAnswered`): from the leader, or a robot that names it; to the robot that
  wants to join.
- `team.roll_call` (`RollCall`): from a robot that has had no leader for 5 s; to its squad.
- `team.farewell` (`Farewell`): from the leader; to a former member.
- `team.namesake` (`Namesake`): from every robot, once a second; a leader that hears a duplicate;
  to that name's inbox.
- `team.stops` (`Stops`): from every member, while an emergency stop is open; to its peers.
- `time.report` (`ClockReport`): from every robot, and the leader of each unit, every 5 s; to its
  leader.
- `time.told` (`TimeTold`): from a leader; to a member whose time is out of step.
- `floor.report` (`FloorReport`): from every robot, one to five times a second; to the team's
  leader.
- `floor.grant` (`FloorGrant`): from the team's leader; to a robot that has reported.
- `floor.redirect` (`FloorRedirect`): from a robot that does not lead the team; to a robot that has
  reported to it.
- `floor.vehicle_link` (`LinkReport`): from a member that reaches the vehicles' broker, or has
  heard a stop of one; to the team's leader.
- `floor.vehicle_speak` (`SpeakFor`): from the team's leader, while it does not reach that broker;
  to the member that speaks for it.
"""

from __future__ import annotations

import functools
import zlib
from collections.abc import Sequence
from typing import TypeAlias

import msgspec

from muster.core.allocation.consensus_bundle import Standings
from muster.core.allocation.messages import Bids, Call, Offer, Prices, TradeAsk, TradeReply
from muster.core.floor.messages import FloorGrant, FloorRedirect, FloorReport
from muster.core.ledger.commands import Claim, NoteHelp
from muster.core.membership.admission import Farewell, JoinAnswered, JoinAsked, RollCall
from muster.core.membership.clocks import ClockReport, TimeTold
from muster.core.membership.messages import Grant, Heartbeat, Namesake
from muster.core.membership.swim import Ack, Ask, Nack, Ping, SwimMessage
from muster.core.membership.units import (
    AskThere,
    HomeAsked,
    HomeGiven,
    LearningGrant,
    LearningReport,
    SeatGiven,
    UnitGrant,
    UnitReport,
)
from muster.core.raft.messages import (
    Append,
    AppendReply,
    Message,
    Propose,
    SnapshotChunk,
    SnapshotReply,
    TakeOver,
    Vote,
    VoteReply,
)
from muster.core.services.learning.types.model import Update
from muster.core.services.vehicles.types.relay import LinkReport, SpeakFor
from muster.core.stops.table import Stops
from muster.core.types import UNREADABLE, ProtocolError, Request


class ClaimMade(msgspec.Struct, frozen=True):
    """A robot asks its leader to record what it did."""

    claim: Claim


class HelpReport(msgspec.Struct, frozen=True):
    """A unit's leader passes on requests for help, with each of its reports."""

    notes: tuple[NoteHelp, ...]


class RequestForwarded(msgspec.Struct, frozen=True):
    """A request that the leader may not have heard itself."""

    request: Request


RaftMessage: TypeAlias = Message
PeerMessage: TypeAlias = (
    RaftMessage
    | SwimMessage
    | Heartbeat
    | Grant
    | Call
    | Bids
    | TradeAsk
    | TradeReply
    | Standings
    | ClaimMade
    | RequestForwarded
    | UnitReport
    | HelpReport
    | UnitGrant
    | LearningReport
    | LearningGrant
    | AskThere
    | SeatGiven
    | HomeAsked
    | HomeGiven
    | Offer
    | Prices
    | JoinAsked
    | JoinAnswered
    | RollCall
    | Farewell
    | Namesake
    | Update
    | FloorReport
    | FloorGrant
    | FloorRedirect
    | LinkReport
    | SpeakFor
    | ClockReport
    | TimeTold
    | Stops
)

Letter: TypeAlias = tuple[str, bytes]
"""Kind and payload of one message."""

OLDEST_VERSION, VERSION = 1, 2
"""This release sends `VERSION`. Release 0.7.0 sends the same envelopes as version 1 until it has
applied its log."""
NAMESAKE = 'team.namesake'
"""All that a robot hears of its own name."""
STOPS = 'team.stops'
"""Always travels in an envelope of its own."""
FOR_LEADER_SERVICES = (Update,)
"""What a member says to an optional service of its squad's leader."""
FOR_THE_HOST = (FloorReport, FloorGrant, FloorRedirect, LinkReport, SpeakFor, Stops)
"""What concerns the floor or the stops, and so no coordinator."""
KINDS: dict[str, type[PeerMessage]] = {
    'raft.vote': Vote,
    'raft.vote_reply': VoteReply,
    'raft.append': Append,
    'raft.append_reply': AppendReply,
    'raft.snapshot': SnapshotChunk,
    'raft.snapshot_reply': SnapshotReply,
    'raft.propose': Propose,
    'raft.take_over': TakeOver,
    'swim.ping': Ping,
    'swim.ask': Ask,
    'swim.ack': Ack,
    'swim.nack': Nack,
    'team.heartbeat': Heartbeat,
    'team.grant': Grant,
    'auction.call': Call,
    'auction.bids': Bids,
    'trade.ask': TradeAsk,
    'trade.reply': TradeReply,
    'alone.standings': Standings,
    'ledger.claim': ClaimMade,
    'request.forward': RequestForwarded,
    'unit.report': UnitReport,
    'unit.help': HelpReport,
    'unit.grant': UnitGrant,
    'unit.learning_report': LearningReport,
    'unit.learning_grant': LearningGrant,
    'learning.update': Update,
    'unit.ask_there': AskThere,
    'unit.seat': SeatGiven,
    'unit.ask_home': HomeAsked,
    'unit.home': HomeGiven,
    'unit.offer': Offer,
    'unit.prices': Prices,
    'team.join': JoinAsked,
    'team.joined': JoinAnswered,
    'team.roll_call': RollCall,
    'team.farewell': Farewell,
    NAMESAKE: Namesake,
    STOPS: Stops,
    'time.report': ClockReport,
    'time.told': TimeTold,
    'floor.report': FloorReport,
    'floor.grant': FloorGrant,
    'floor.redirect': FloorRedirect,
    'floor.vehicle_link': LinkReport,
    'floor.vehicle_speak': SpeakFor,
}
COMPRESSED_FROM = 400
"""[B] shorter payloads gain nothing by it."""
THOROUGH_UP_TO = 16_000
"""[B] longer payloads come in bulk, where the time to compress counts more than a few bytes."""
MAX_UNPACKED_BYTES = 8 * 1024 * 1024
"""Many times the longest that a peer sends."""
_ZLIB = b'\x78'
"""What compressed data begin with, and no msgpack map or array does."""
_ENCAPSULATION_BYTES = 4
_NAMES = {message: kind for kind, message in KINDS.items()}
_JOINT = '+'
"""Between the kinds of messages that share an envelope."""
_ENCODER = msgspec.msgpack.Encoder()
_PAYLOADS = msgspec.msgpack.Decoder(tuple[bytes, ...])
_DECODERS = {kind: msgspec.msgpack.Decoder(message) for kind, message in KINDS.items()}


def version_refusal(version: int) -> str:
    """Why envelopes of a protocol version are refused, and the remedy; empty if they are not."""
    if OLDEST_VERSION <= version <= VERSION:
        return ''
    return (
        f'protocol version {version}, but this robot speaks {OLDEST_VERSION} to {VERSION}: '
        f'upgrade {"this robot" if version > VERSION else "the sender"}'
    )


def encode_message(message: PeerMessage) -> tuple[str, bytes]:
    """Kind and payload of a message."""
    payload = _ENCODER.encode(message)
    if len(payload) >= COMPRESSED_FROM:
        payload = zlib.compress(payload, 6 if len(payload) <= THOROUGH_UP_TO else 1)
    return _NAMES[type(message)], payload


def decode_message(kind: str, payload: bytes) -> PeerMessage:
    """The message in an envelope; ProtocolError when there is none."""
    decoder = _DECODERS.get(kind)
    if decoder is None:
        raise ProtocolError(f'unknown kind of envelope {kind!r}')
    try:
        return decoder.decode(_unpacked(kind, payload) if payload[:1] == _ZLIB else payload)
    except (*UNREADABLE, zlib.error) as error:
        raise ProtocolError(f'{kind}: {error}') from error


def pack(letters: Sequence[tuple[str, bytes]]) -> tuple[str, bytes]:
    """Kind and payload of an envelope with these messages, of which there is at least one."""
    if len(letters) == 1:
        return letters[0]
    kinds, payloads = zip(*letters, strict=True)
    return _JOINT.join(kinds), _ENCODER.encode(payloads)


def unpack(kind: str, payload: bytes) -> tuple[tuple[str, bytes], ...]:
    """Kinds and payloads of the messages in an envelope; ProtocolError when they do not fit."""
    if _JOINT not in kind:
        return ((kind, payload),)
    kinds = kind.split(_JOINT)
    try:
        payloads = _PAYLOADS.decode(payload)
    except UNREADABLE as error:
        raise ProtocolError(f'{kind}: {error}') from error
    if len(payloads) != len(kinds):
        raise ProtocolError(f'{kind}: {len(payloads)} payloads for {len(kinds)} messages')
    return tuple(zip(kinds, payloads, strict=True))


def envelope_bytes(
    team: str, sender: str, recipient: str, kind: str, payload_bytes: int, tag_bytes: int = 0
) -> int:
    """Size of a muster_msgs/Envelope as ROS 2 serializes it (CDR), without what the transport
    adds."""
    size = _header_bytes(team, sender, recipient, kind) + payload_bytes
    return _ENCAPSULATION_BYTES + size + -size % 4 + 4 + tag_bytes


@functools.lru_cache(maxsize=4096)
def _header_bytes(*texts: str) -> int:
    size = 2
    for text in texts:
        size += -size % 4 + 4 + len(text.encode()) + 1
    return size + -size % 8 + 16 + 4


def _unpacked(kind: str, payload: bytes) -> bytes:
    """A payload as it was before compression; ProtocolError when it is too long for any."""
    inflater = zlib.decompressobj()
    data = inflater.decompress(payload, MAX_UNPACKED_BYTES)
    if not inflater.eof:
        raise ProtocolError(
            f'{kind}: the payload is cut off, or unpacks to more than {MAX_UNPACKED_BYTES} bytes'
        )
    return data
