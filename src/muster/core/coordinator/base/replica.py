# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""This robot's copy of the ledger: a Raft member, the state machine that it feeds, and their form
on disk.

A robot's *incarnation* is the number of times it has booted. It is a record in the same log,
durable before the robot says a word, so that no peer can take a robot that has forgotten its work
for the one that had it.
"""

from __future__ import annotations

import itertools
import math
import random
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from typing import TypeAlias

import msgspec

from muster.core.coordinator.base.effects import Persist, Warn
from muster.core.coordinator.base.log_identity import (
    DOUBT_S,
    LIVES_SKIPPED,
    TERMS_SKIPPED,
    Doubt,
    LogIdentities,
    draw_mark,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.recovery import farewell_to, is_of_other_history, recovery_in
from muster.core.coordinator.base.wire import RaftMessage
from muster.core.ledger.commands import (
    Command,
    CreditTask,
    EnableFeatures,
    RecordLog,
    RecoverTeam,
    decode_command,
    encode_command,
)
from muster.core.ledger.features import BASELINE, SUPPORTED, shortfall
from muster.core.ledger.ledger import Applied, Ledger, RosterEntry
from muster.core.ledger.robots import LIVES_APART
from muster.core.membership.admission import Admission
from muster.core.raft.config import RaftConfig
from muster.core.raft.leader import MembershipRefusedError
from muster.core.raft.membership import Membership
from muster.core.raft.messages import (
    Append,
    AppendReply,
    Entry,
    EntryKind,
    HardState,
    KnownLog,
    Ready,
    Snapshot,
    SnapshotChunk,
    StateChange,
    Vote,
)
from muster.core.raft.node import NotLeaderError, RaftNode
from muster.core.site_versions import SiteHistory
from muster.core.types import (
    UNREADABLE,
    GroupId,
    Instant,
    ProtocolError,
    RobotId,
    RobotProfile,
    StorageError,
)

HOLD_S = 0.01
"""Longest that proposals wait for those before them to be committed."""
_WITH_KNOWN_LOG = (Append, Vote, SnapshotChunk)


class Boot(msgspec.Struct, frozen=True, tag='boot', omit_defaults=True):
    """The process has started for the `incarnation`-th time."""

    incarnation: int
    squad: GroupId = ''
    """To which the robot was admitted; empty for one that was there from the beginning."""
    mark: int = 0
    """Tells this start from any other with the same number; 0 before release 0.2."""


class Told(msgspec.Struct, frozen=True, tag='told', omit_defaults=True):
    """The ledger was applied up to here, so a leader had told the world of it."""

    index: int
    is_shut_down: bool = False
    is_taken: bool = False
    sites: SiteHistory | None = None
    """None if they have not changed since an earlier record."""


class DoneAlone(msgspec.Struct, frozen=True, tag='done_alone'):
    """Some robot did a task where no leader was, and no leader is known to have recorded it."""

    credit: CreditTask


class Admitted(msgspec.Struct, frozen=True, tag='admitted'):
    """The beginning of the log of a robot that was admitted to a group at work. One record, so
    that a crash leaves all of it or nothing."""

    admission: Admission

    def unfold(self) -> tuple[StoredRecord, ...]:
        """What it stands for: earlier lives, the group as it was, and promises that an earlier
        robot of its name may have made."""
        told = self.admission
        group = Snapshot(0, 0, Membership(told.voters, told.learners), b'')
        promises = HardState(told.term, '', forgot_until=told.term, forgot_index=told.index)
        return (Boot(told.incarnation, told.squad), group, promises)


class Left(msgspec.Struct, frozen=True, tag='left'):
    """The robot belongs to the group no more: this log is of no use to it."""

    reason: str
    was_member: bool = True
    """False: it never did. The log is of use if it comes to."""


class Entries(msgspec.Struct, frozen=True, tag='entries'):
    """Entries that were written together."""

    entries: tuple[Entry, ...]


StoredRecord: TypeAlias = Boot | Told | Left | DoneAlone | Entry | HardState | Snapshot

_ENCODER = msgspec.msgpack.Encoder()
_Written: TypeAlias = Boot | Told | Admitted | Left | DoneAlone | Entries | HardState | Snapshot
_DECODER: msgspec.msgpack.Decoder[_Written] = msgspec.msgpack.Decoder(_Written)


def encode_records(records: Iterable[StoredRecord]) -> tuple[bytes, ...]:
    """Records as they are written to disk; entries that follow one another make one."""
    encoded = []
    for is_entry, run in itertools.groupby(records, lambda one: type(one) is Entry):
        if is_entry:
            encoded.append(_ENCODER.encode(Entries(tuple(run))))  # type: ignore[arg-type]
        else:
            encoded.extend(map(_ENCODER.encode, run))
    return tuple(encoded)


def decode_records(records: Iterable[bytes]) -> list[StoredRecord]:
    """What the log on disk says; StorageError when a record cannot be understood."""
    decoded: list[StoredRecord] = []
    for number, record in enumerate(records, start=1):
        try:
            one = _DECODER.decode(record)
        except UNREADABLE as error:
            raise StorageError(
                f'record {number} of the log is not one of this version of muster ({error}); '
                'start the version that wrote it, or set the folder aside and let the robot join '
                'under a new name: under its own it would have to keep promises it has forgotten'
            ) from error
        match one:
            case Entries(entries=entries):
                decoded.extend(entries)
            case Admitted():
                decoded.extend(one.unfold())
            case _:
                decoded.append(one)
    return decoded


def begin_as_admitted(admission: Admission) -> tuple[bytes, ...]:
    """The log with which a robot begins that has been admitted to a group."""
    return (_ENCODER.encode(Admitted(admission)),)


def begin_squad(
    me: RobotId, has: RobotProfile, incarnation: int, before: Ledger
) -> tuple[bytes, ...]:
    """The log of a squad that a robot begins by itself; others are admitted to it.

    Parameters
    ----------
    has : names the new squad.
    incarnation : of the robot's life in its former one.
    before : the ledger of that one. Turns count on from there, for the robot's body may know some.
    """
    ledger = Ledger()
    ledger.members = {me: has}
    ledger.roster = {me: RosterEntry(incarnation, False)}
    ledger.turns_taken = before.turns_taken
    ledger.closed_lanes, ledger.seats_above = before.closed_lanes, before.seats_above
    ledger.duty, ledger.enabled = before.duty, before.enabled
    group = Snapshot(1, 1, Membership((me,), ()), ledger.encode())
    return encode_records((Boot(incarnation, has.squad), group, HardState(1, '')))


def belongs(records: Iterable[bytes]) -> bool:
    """Whether a log is that of a member: it has begun, and the robot has not left for good.

    Nor was it told that nobody knows it, or it has heard of the ledger since."""
    stored = decode_records(records)
    is_member = bool(stored)
    for one in stored:
        match one:
            case Left(was_member=True):
                return False
            case Left():
                is_member = False
            case Entry() | Snapshot():
                is_member = True
    return is_member


def squad_of(records: Iterable[bytes]) -> GroupId:
    """The squad to which the robot was admitted that a log is of; empty when it was there from the
    beginning. Every log begins with a boot or an admission."""
    first = decode_records(itertools.islice(records, 1))
    return first[0].squad if first and isinstance(first[0], Boot) else ''


class Replica:
    """The ledger as this robot knows it, and the means to extend it.

    Parameters
    ----------
    config : the Raft group.
    records : everything that was ever persisted, oldest first.
    on_applied : called with the effect of each command as it is applied, and whether that is news:
        a robot that has restarted goes through all that it knew before.
    is_of_units : the ledger is one of squads, not of robots.
    written : sequence of the newest write to the same log, if this process has written before.
    features : the ledger features that this robot has.
    """

    def __init__(
        self,
        config: RaftConfig,
        records: Iterable[bytes],
        rng: random.Random,
        now: float,
        outbox: Outbox,
        on_applied: Callable[[Applied, bool], None],
        is_of_units: bool = False,
        written: int = 0,
        features: int = SUPPORTED,
    ) -> None:
        stored = decode_records(records)
        boots = [record for record in stored if isinstance(record, Boot)]
        self.incarnation = max((boot.incarnation for boot in boots), default=0) + 1
        self._squad = boots[0].squad if boots else ''
        told = [Told(0), *(one for one in stored if isinstance(one, Told))]
        self._told = max(one.index for one in told)
        self.is_shut_down = told[-1].is_shut_down
        """As the ledger last said. After a restart, no entry is applied until somebody leads."""
        self.is_taken = told[-1].is_taken
        """Likewise, whether a person has control of this robot."""
        self._told_sites = next((one.sites for one in reversed(told) if one.sites), None)
        self.owed = {
            one.credit.task_id: one.credit for one in stored if isinstance(one, DoneAlone)
        }
        """What was done without a leader, by task, until a leader has recorded it."""
        self.ledger = Ledger(is_of_units)
        self._features = features
        self._mark = draw_mark(rng, now)
        self.identities = LogIdentities(self.ledger)
        for boot in (*boots, self._boot_record()):
            self.identities.booted(boot.incarnation, boot.mark)
        self.identities.scan(stored)
        self._stored_recovery = recovery_in(stored)
        self.doubt: Doubt | None = None
        self.is_catching_up = False
        """This process has found its log wiped or outdated, and has no vote yet."""
        self.applied_index = 0
        self.applied_term = 0
        """Of the newest entry applied."""
        self.has_left = False
        """It can no longer be trusted with the ledger: it says and promises nothing any more."""
        self.left_because = ''
        """Why, and the remedy; empty while it has not left."""
        self._outbox = outbox
        self._on_applied = on_applied
        self.written = written
        """Sequence of the newest write."""
        self._boot_sequence: int | None = None
        self.is_awake = False
        """The incarnation is durable and the disk works: the robot may speak."""
        self._known_logs: dict[RobotId, KnownLog] = {}
        """As last told to each peer, until the log or the ledger changes."""
        self._is_own_log_in_order = False
        self._answered = (0, 0)
        """Term and round of the newest sign of life that was answered."""
        self._answered_index = 0
        """The commit index at that answer."""
        self._saving: dict[int, int] = {}
        self._proposals: list[tuple[str, Command]] = []
        self._is_urgent = False
        """Somebody waits for one of the proposals."""
        self._is_awaited = False
        """Followers wait to see one of them committed."""
        self._patience_s = math.inf
        """For how long those may wait for others, even if nothing is being committed."""
        self._held_since = now
        self._under_way: dict[str, int] = {}
        self._term_of_proposals = 0
        self._compact_every = config.compact_every
        self._snapshot: tuple[int, Iterator[bytes | None]] | None = None
        """The index and the remaining slices of the snapshot that is being encoded."""
        self.has_parted = False
        """It has left for good: the team does not count on it."""
        self._farewell = next(
            (one.reason for one in stored if isinstance(one, Left) and one.was_member), ''
        )
        members = (
            record for record in stored if not isinstance(record, Boot | Told | Left | DoneAlone)
        )
        self.raft = RaftNode(config, members, rng, now)
        self._stored_index = self.raft.log.last_index

    @property
    def is_outdated(self) -> bool:
        """The ledger lacks entries from before a restart, which wait until somebody leads."""
        return self.applied_index < min(self._stored_index, self.raft.log.last_index)

    @property
    def leader(self) -> RobotId:
        """Whom this robot follows; nobody while it may not speak."""
        return self.raft.state.leader if self.is_awake else ''

    @property
    def is_leader(self) -> bool:
        return self.raft.is_leader and self.is_awake

    @property
    def is_settled(self) -> bool:
        """It leads, and its ledger holds all that was committed before it did, and `BASELINE`."""
        return self._has_applied_own_term() and self.ledger.all_have(BASELINE)

    def _has_applied_own_term(self) -> bool:
        state = self.raft.state
        return state.leader == state.config.me and self.applied_term == state.term

    def boot(self) -> None:
        """Write down that this incarnation has begun."""
        self._boot_sequence = self._persist((self._boot_record(),))
        if self._farewell:
            self.part(self._farewell)

    def persisted(self, sequence: int, now: float) -> None:
        if self._boot_sequence is not None and sequence >= self._boot_sequence:
            self.is_awake = not self.has_left
        done = [number for number in self._saving if number <= sequence]
        for number in done:
            self.raft.persisted(self._saving.pop(number), now)

    def part(self, reason: str, was_member: bool = True) -> None:
        """Belong to the group no more, also after a restart if it ever did."""
        if self.has_left:
            return
        if not self._farewell:
            self._persist((Left(reason, was_member),))
        self.has_left = self.has_parted = True
        self.is_awake = False
        again = ' again' if was_member else ''
        remedy = f'start it with --join and the name of another robot to have it take part{again}'
        if self.ledger.is_of_units:
            remedy = "it goes on in its squad, without a vote on the team's ledger"
        self.left_because = f'{reason}; {remedy}'
        self._outbox.warn(Warn('left_team', True, self.left_because))

    def leave(self, code: str, reason: str) -> None:
        """Take no further part in the team, until the process is started again.

        The robot falls silent, so its authority runs out and others get its work.
        """
        if not self.has_left:
            self.has_left, self.is_awake = True, False
            self._outbox.fall_silent()
            self.left_because = f'{reason}; the robot has left the team until it is restarted'
            self._outbox.warn(Warn(code, True, self.left_because, is_critical=True))

    def step(self, sender: RobotId, message: RaftMessage, now: float) -> None:
        """A peer's Raft message; ProtocolError when no correct peer sends it."""
        self.raft.step(sender, message, now)
        if isinstance(message, AppendReply) and message.own is not None:
            self._record_log(sender, message.own)

    @property
    def recovery(self) -> RecoverTeam | None:
        """The newest time that people had the group go on without a majority."""
        known = (*self.ledger.recoveries[-1:], self._stored_recovery)
        return max(filter(None, known), key=lambda one: one.at, default=None)

    def turns_away(self, sender: RobotId, incarnation: int, messages: Sequence[object]) -> bool:
        """Answer an envelope if it is of the history before a recovery; ask before `step`."""
        if not (self.ledger.recoveries or self._stored_recovery) or self.recovery is None:
            return False
        members = self.raft.membership.everyone
        farewell = farewell_to(sender, incarnation, messages, self.recovery, members)
        if farewell is not None:
            self._outbox.send(sender, farewell)
        return farewell is not None

    # Log identity

    def from_newcomer(
        self, sender: RobotId, incarnation: int, messages: Sequence[object]
    ) -> list[RaftMessage]:
        """Return what to take from a leader or a candidate that this log does not name yet.

        It may have joined while this member was away. Its record of this log proves that.
        """
        entry = self.ledger.roster.get(sender)
        if entry is not None and incarnation <= entry.incarnation:  # That life has left the group.
            return []
        of_raft = (one for one in messages if isinstance(one, _WITH_KNOWN_LOG))
        return [one for one in of_raft if self.identities.confirms(one.known)]

    def accepts(self, sender: RobotId, message: RaftMessage, now: Instant) -> bool:
        """Whether this log is the one that a message is meant for; ask before `step`. If it is
        not, the member gives up its vote and begins a new incarnation."""
        if self.doubt is not None:
            if now.steady - self.doubt.since >= DOUBT_S:
                self._start_over(self.doubt, now)
            return False
        if is_of_other_history(message, self.raft):
            self.part(f'the team has gone on with {sender} from an older state (`muster recover`)')
            return False
        if not isinstance(message, _WITH_KNOWN_LOG) or message.known is None:
            return True
        known, raft = message.known, self.raft
        is_shorter = (
            known.acknowledged > raft.state.log.last_index
            and message.term >= raft.term
            and not raft.is_forgetful
        )
        if not (is_shorter or self.identities.contradicts(known)):
            return True
        if self.may_succeed(known.incarnation):
            self.doubt = Doubt(sender, known.incarnation, message.term, now.steady)
        return False

    def missed_restore(self, peer: RobotId, generation: int, now: float) -> None:
        """Treat this empty log as a lost one, so that empty logs cannot outvote restored ones."""
        self.doubt = Doubt(peer, generation, generation, now)

    def may_succeed(self, incarnation: int) -> bool:
        """Whether this robot may go on after a recorded incarnation of its name. It may not if the
        name has since gone to another machine."""
        if self.ledger.logs.get(self.raft.config.me) == (self.incarnation, self._mark):
            return False  # the later incarnation began while this process ran
        is_near = incarnation - self.incarnation < LIVES_APART
        return is_near or self.ledger.is_of_units or not self.raft.log.last_index

    def _start_over(self, doubt: Doubt, now: Instant) -> None:
        term = max(max(doubt.term, self.raft.term) + TERMS_SKIPPED, int(now.node * 1000))
        self.incarnation = max(self.incarnation, doubt.incarnation) + LIVES_SKIPPED
        self.identities.booted(self.incarnation, self._mark)
        # In this order: if the write is torn, the loss is detected again.
        records = (self.raft.forget(term, now.steady), self._boot_record())
        self._boot_sequence, self.is_awake = self._persist(records), False
        self.doubt, self.is_catching_up, self._is_own_log_in_order = None, True, False
        text = (
            f'{doubt.peer} knows a later state of this log: the data folder was emptied or '
            'restored from a backup. The robot has no vote until the others have elected a '
            'leader and it has caught up; keep them running'
        )
        self._outbox.warn(Warn('log_replaced', True, text))

    def _boot_record(self) -> Boot:
        return Boot(self.incarnation, self._squad, self._mark)

    def _is_unrecorded(self, robot: RobotId, incarnation: int) -> bool:
        return incarnation > self.ledger.logs.get(robot, (0, 0))[0]

    def _record_log(self, robot: RobotId, own: KnownLog) -> None:
        is_news = self._is_unrecorded(robot, own.incarnation)
        if is_news and self.is_settled:
            self.propose(f'log {robot}', RecordLog(robot, own.incarnation, own.mark))

    def _with_identity(self, recipient: RobotId, message: RaftMessage) -> RaftMessage:
        if isinstance(message, _WITH_KNOWN_LOG):
            known, index = self._known_logs.get(recipient), self.raft.acknowledged_by(recipient)
            if known is None or known.acknowledged != index:
                known = KnownLog(*self.identities.of(recipient), index)
                self._known_logs[recipient] = known
            return msgspec.structs.replace(message, known=known)
        if isinstance(message, AppendReply) and not self._is_own_log_in_order:
            life = (self.incarnation, self._mark)
            if self.ledger.logs.get(self.raft.config.me) != life:
                return msgspec.structs.replace(message, own=KnownLog(*life))
        return message

    def _watch_own_log(self) -> None:
        is_recorded = self.ledger.logs.get(self.raft.config.me) == (self.incarnation, self._mark)
        self._is_own_log_in_order = is_recorded and not self.is_catching_up
        if self.raft.is_leader and self._is_unrecorded(self.raft.config.me, self.incarnation):
            self._record_log(self.raft.config.me, KnownLog(self.incarnation, self._mark))
        if self.is_catching_up and not self.raft.is_forgetful:
            self.is_catching_up = False
            self._outbox.warn(Warn('log_replaced', False, 'it has caught up, and may vote again'))

    # Time

    def tick(self, now: float) -> None:
        if self.is_awake and now >= self.raft.next_tick():
            self._propose_all(now)  # what has waited takes the heartbeat's place
            self.raft.tick(now)

    def next_tick(self) -> float:
        """Steady time at which something is due, if nothing else happens."""
        due = self.raft.next_tick()
        if not self._is_urgent:
            return due
        return min(due, self._held_since + max(HOLD_S, self._patience_s))

    def owe(self, credit: CreditTask) -> None:
        """Remember, beyond a restart, what the next leader must be told."""
        if credit.task_id not in self.owed:
            self.owed[credit.task_id] = credit
            if self.is_awake:
                self._persist((DoneAlone(credit),))

    # Proposing

    def propose(
        self,
        key: str,
        command: Command,
        may_wait: bool = False,
        patience_s: float = 0.0,
        concerns_followers: bool = True,
    ) -> None:
        """Have the leader append a command at the end of the step, unless one of that key is under
        way. One that may wait leaves with whatever the leader says next, be it a heartbeat.
        One with patience waits at most so long for others. Followers that a command does not
        concern learn of its commit with the next append."""
        if key not in self._under_way:
            self._under_way[key] = 0
            self._proposals.append((key, command))
            if not may_wait:
                self._is_urgent, self._patience_s = True, min(self._patience_s, patience_s)
                self._is_awaited |= concerns_followers

    def change_members(self, planned: Membership, now: float) -> None:
        """Have the leader begin a change of the group, if one is due and none is under way. One
        that cannot be made yet is to be asked for again."""
        raft = self.raft
        # What the configuration says of the beginning may be edited; what is in the log stays.
        is_written = raft.log.membership_index > 0
        if raft.is_changing or (planned == raft.membership and is_written):
            return
        with suppress(MembershipRefusedError):
            raft.change_membership(planned.voters, planned.learners, now)

    @property
    def has_proposals(self) -> bool:
        """Something waits for the next `flush`."""
        return self._is_urgent

    def is_under_way(self, key: str) -> bool:
        """Proposed by this leader in this term, and not applied yet."""
        return key in self._under_way

    def count_under_way(self, prefix: str) -> int:
        """Likewise, how many whose keys begin so."""
        return sum(key.startswith(prefix) for key in self._under_way)

    def flush(self, now: float) -> bool:
        """Propose, persist, send and apply all that is due; returns whether ledger or role may
        have changed."""
        if not self.is_awake:
            return False
        if not self._is_own_log_in_order:
            self._watch_own_log()
        if not (self._proposals or self._under_way):
            self._held_since = now
        elif not self._holds_back(now):
            self._propose_all(now)
        if not self.raft.has_news():
            return False
        if self._snapshot is not None:
            self._continue_snapshot()
        ready = self.raft.ready()
        if ready.records:
            self._write(ready)
            self.identities.scan(ready.records)
            self._known_logs.clear()
        for recipient, message in ready.messages:
            self._send(recipient, message)
        for change in ready.changes:
            self._outbox.note(_sentence(change))
        if ready.snapshot is None and not ready.committed:
            return bool(ready.changes)
        if ready.snapshot is not None:
            self._restore(ready.snapshot)
        self._apply(ready.committed)
        self._store_orders()
        self._known_logs.clear()
        self._is_own_log_in_order = False
        if self.ledger.enabled & ~self._features and shortfall(
            self.ledger.enabled, self._features
        ):
            self._cannot_read('a feature', ProtocolError('the team has enabled it'))
        if ready.committed and self._under_way:
            self._under_way = {
                key: index
                for key, index in self._under_way.items()
                if index == 0 or index > self.applied_index
            }
        if not self.ledger.all_have(BASELINE) and self._has_applied_own_term():
            self.propose('baseline', EnableFeatures(BASELINE, self.ledger.last_stamp))
        is_long = self.applied_index - self.raft.log.snapshot.index >= self._compact_every
        if is_long and self._snapshot is None and not self.has_left:
            self._snapshot = self.applied_index, self.ledger.encode_in_slices()
            self._continue_snapshot()
        return True

    @property
    def sites(self) -> SiteHistory | None:
        """The versions of the team's site, also while a restarted robot's ledger lacks some."""
        return self.ledger.duty.sites if self.applied_index >= self._told else self._told_sites

    def _store_orders(self) -> None:
        """Write down the orders that must hold after a restart, before anybody leads."""
        duty = self.ledger.duty
        orders = duty.is_shut_down, duty.control_of(self.raft.config.me) is not None, duty.sites
        is_new = orders != (self.is_shut_down, self.is_taken, self._told_sites)
        if is_new and self.applied_index >= self._told:
            self._told = self.applied_index
            self.is_shut_down, self.is_taken, self._told_sites = orders
            self._persist((Told(self._told, *orders),))

    def _continue_snapshot(self) -> None:
        """Encode one more slice, so that no step takes longer with the backlog."""
        if self._snapshot is not None and (data := next(self._snapshot[1])):
            (index, _), self._snapshot = self._snapshot, None
            if index > self.raft.log.snapshot.index:  # The leader may have sent a newer one.
                self.raft.compact(index, data, self._compact_every // 4)

    def _send(self, recipient: RobotId, message: RaftMessage) -> None:
        """An answer that acknowledges nothing but what is committed only says that this robot
        hears its leader. It waits for company, and a newer one takes its place. On a quiet
        ledger it leaves at once if no newer one can come in time, which saves a tick."""
        state, message = self.raft.state, self._with_identity(recipient, message)
        if not (
            isinstance(message, AppendReply)
            and message.is_accepted
            and message.match_index <= state.commit_index
            and not state.is_behind
        ):
            self._outbox.send(recipient, message)
        elif (message.term, message.round) < self._answered:
            self._outbox.send(recipient, message, state.config.answer_patience_s)
        else:
            self._answered = (message.term, message.round)
            before, self._answered_index = self._answered_index, state.commit_index
            patience_s = state.config.answer_patience_s
            is_in_vain = before == state.commit_index and patience_s < state.config.heartbeat_s
            self._outbox.send_instead(recipient, message, 0.0 if is_in_vain else patience_s)

    def _write(self, ready: Ready) -> None:
        records: list[StoredRecord] = list(ready.records)
        if ready.is_checkpoint:
            records.insert(0, self._boot_record())
            records += map(DoneAlone, self.owed.values())
        if self.applied_index > self._told or ready.is_checkpoint:
            self._told = max(self._told, self.applied_index)
            sites = self._told_sites if ready.is_checkpoint else None
            records.append(Told(self._told, self.is_shut_down, self.is_taken, sites))
        self._saving[self._persist(records, ready.is_checkpoint)] = ready.sequence

    def _restore(self, snapshot: Snapshot) -> None:
        try:
            self.ledger.restore(snapshot.data)
        except ProtocolError as error:
            self._cannot_read(f'the snapshot at entry {snapshot.index}', error)
            return
        self.applied_index, self.applied_term = snapshot.index, snapshot.term
        self._on_applied(Applied(), False)

    def _cannot_read(self, what: str, error: ProtocolError) -> None:
        """The team has agreed on it, so to skip it would make two ledgers of one."""
        text = f'{what} of the ledger is of a later version: {error}'
        self.leave('ledger_unreadable', f'{text}; install that version')

    def _apply(self, entries: Iterable[Entry]) -> None:
        for entry in entries:
            if entry.kind is EntryKind.COMMAND and entry.data:
                try:
                    command = decode_command(entry.data)
                except ProtocolError as error:
                    self._cannot_read(f'entry {entry.index}', error)
                    return
                result = self.ledger.apply(command)
                result = msgspec.structs.replace(result, entry=entry.index, command=command)
                self._on_applied(result, entry.index > self._told)
            self.applied_index, self.applied_term = entry.index, entry.term

    def _holds_back(self, now: float) -> bool:
        """Whether proposals wait for those before them: what comes in meanwhile goes together."""
        raft = self.raft
        if self._proposals and raft.is_leader and now < self._held_since + self._patience_s:
            return True
        if not self._proposals or not raft.is_leader or raft.commit_index >= raft.log.last_index:
            self._held_since = now
            return False
        return now - self._held_since < HOLD_S

    def _propose_all(self, now: float) -> None:
        if self._term_of_proposals != self.raft.term or not self.raft.is_leader:
            fresh = {key for key, _ in self._proposals} if self.raft.is_leader else set()
            self._under_way = {key: 0 for key in self._under_way if key in fresh}
            self._term_of_proposals = self.raft.term
        if not self._proposals:
            return
        proposals, self._proposals = self._proposals, []
        self._held_since = now
        is_awaited, self._is_awaited = self._is_awaited, False
        self._is_urgent, self._patience_s = False, math.inf
        if not self.raft.is_leader:
            return
        commands = [encode_command(command) for _, command in proposals]
        try:
            indices = self.raft.propose(commands, now, is_awaited)
        except NotLeaderError:
            for key, _ in proposals:
                del self._under_way[key]
            return
        for (key, _), index in zip(proposals, indices, strict=True):
            self._under_way[key] = index

    def _persist(self, records: Iterable[StoredRecord], is_checkpoint: bool = False) -> int:
        self.written += 1
        encoded = encode_records(records)
        self._outbox.persist(Persist(self.written, encoded, is_checkpoint, self._outbox.group))
        return self.written


def _sentence(change: StateChange) -> str:
    leader = f', led by {change.leader}' if change.leader else ''
    return f'consensus: {change.role.value} in term {change.term}{leader}: {change.cause}'
