# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a member does while it leads: replicate, commit, prove that it leads, change the group,
hand over.

An object of this class lives from an election to its end, and ends by `RaftNode` dropping it.

A leader whose write has waited 1 s hands over to a voter with a much faster disk. Election
timeouts grow with the time that a vote takes to write, so elections end even if all disks are
slow.
"""

from __future__ import annotations

import math
from collections import OrderedDict, deque
from collections.abc import Callable, Collection, Sequence
from operator import attrgetter

from muster.core.raft.log import encode_membership
from muster.core.raft.membership import Membership
from muster.core.raft.messages import (
    NO_ROUND,
    Append,
    AppendReply,
    Entry,
    EntryKind,
    SnapshotReply,
    TakeOver,
)
from muster.core.raft.metrics import LatencyWindow
from muster.core.raft.progress import Pace, Progress
from muster.core.raft.snapshots import checksum_of, chunk_of
from muster.core.raft.state import MemberState
from muster.core.types import MusterError, RobotId

ROUNDS_REMEMBERED = 4096
FASTER = 3
"""Factor by which a successor's disk must be faster. Equal disks may differ by two, because a
write waits for the sync that is under way."""
SUCCESSOR_PATIENCE = 5
"""Factor on `disk_stall_s` after a hand-over, so that disks that stall in turn cause only one."""
_ANSWERED_AT = attrgetter('answered_at')
_MATCH_INDEX, _ANSWER_ARRIVED_AT = attrgetter('match_index'), attrgetter('answer_arrived_at')


class MembershipRefusedError(MusterError):
    """The change was not begun. The message says why."""


class TransferRefusedError(MusterError):
    """Leadership cannot go there. The message says why."""


class Leader:
    """One leader in one term.

    Parameters
    ----------
    state : of the member.
    commit_times : takes the duration from proposal to commitment.
    """

    def __init__(self, state: MemberState, commit_times: LatencyWindow, now: float) -> None:
        self.elected_at = now
        self.transfer_to: RobotId = ''
        """Who is to lead next; no commands are taken meanwhile."""
        self._transfer_until = math.inf
        self._excused_until = now
        self._has_called_successor = False
        self._heartbeat_due = now
        self._notice_due = math.inf
        """When those followers are to learn of the newest commit who have not yet."""
        self._awaited_index = state.log.last_index
        """Of the newest entry that followers wait to see committed."""
        self._first_index = state.log.last_index + 1
        """Of this term."""
        self._state = state
        self._log = state.log
        self._commit_times = commit_times
        self._last_commit_s = 0.0
        self._proposed: deque[tuple[int, float]] = deque()
        """(last index, time) of each proposal that is not committed."""
        self._progress: dict[RobotId, Progress] = {}
        self._round = 0
        self._round_sent_at: OrderedDict[int, float] = OrderedDict()
        self._shared_append: tuple[tuple[int, int, int], Append, int] | None = None
        self._overtaken: tuple[float, dict[RobotId, float]] = (math.inf, {})
        """When the oldest write began, and after how long each follower had its entries."""
        self._snapshot_checksum = (-1, 0)
        self._follow_membership()

    # Authority

    def quorum_heard_at(self, now: float) -> float:
        """Send time of the newest messages that a quorum has answered; -inf if never.

        No other leader can have been elected before that moment.
        """
        return self._quorum_of(_ANSWERED_AT, now)

    def silent_since(self, now: float) -> float:
        """Since when this leader has waited for answers of a quorum.

        Late answers prove no authority, but they show that the group still follows this leader.
        """
        return max(self._quorum_of(_ANSWER_ARRIVED_AT, now), self._excused_until)

    def excuse_silence(self, seconds: float, now: float) -> None:
        """Wait so much longer for a quorum."""
        self._excused_until = min(self.silent_since(now) + seconds, now)

    def has_lease(self, now: float) -> bool:
        """Whether no other leader can have been elected until now, by clocks that drift no more
        than promised.

        Never again once a successor was called: the call may arrive at any time, even after the
        transfer was given up, and the election that it brings about waits for nobody's patience.
        """
        if self._log.membership.has_quorum((self._state.config.me,)):
            return True
        lease_end = self.quorum_heard_at(now) + self._state.config.lease_s
        return now < lease_end and not self._has_called_successor

    @property
    def is_settled(self) -> bool:
        """An entry of this term is committed: the commit index is now everyone's (section 6.4)."""
        return self._state.commit_index >= self._first_index

    def _quorum_of(self, value: Callable[[Progress], float], mine: float) -> float:
        values = {robot: value(progress) for robot, progress in self._progress.items()}
        values[self._state.config.me] = mine
        return self._log.membership.reached_by_quorum(values.__getitem__)

    # Replication

    def append(
        self, items: Sequence[tuple[EntryKind, bytes]], now: float, is_urgent: bool = True
    ) -> tuple[int, ...]:
        """Add to the log of the group; returns the indices. Call `replicate` afterwards."""
        term, first = self._state.term, self._log.last_index + 1
        entries = [
            Entry(index, term, data, kind) for index, (kind, data) in enumerate(items, start=first)
        ]
        self._log.extend(entries)
        self._state.durability.appended(entries)
        if is_urgent:
            self._awaited_index = self._log.last_index
        if entries:
            self._proposed.append((self._log.last_index, now))
        if self._log.membership_index >= first:
            self._follow_membership()
        return tuple(range(first, first + len(entries)))

    def replicate(self, now: float) -> None:
        """Send to every follower what it lacks, as far as there is room."""
        self._open_round(now)
        supplied = [self._supply(peer, progress) for peer, progress in self._progress.items()]
        if all(supplied):
            self._put_off_heartbeat(now)

    @property
    def next_due(self) -> float:
        """Steady time at which `attend` is next needed."""
        return self._heartbeat_due if self._heartbeat_due < self._notice_due else self._notice_due

    def attend(self, now: float) -> None:
        """Send what is due: a heartbeat to everybody, or news of a commit to those without it."""
        if now >= self._heartbeat_due:
            self.heartbeat(now)
        elif now >= self._notice_due:
            self._open_round(now)
            behind = {
                peer: progress
                for peer, progress in self._progress.items()
                if progress.told_commit < self._state.commit_index
            }
            for peer, progress in behind.items():
                self._send_sign_of_life(peer, progress)
            if behind.keys() == self._progress.keys():
                self._put_off_heartbeat(now)
            self._notice_due = math.inf

    def announce_commit(self, now: float) -> None:
        """Send news of a commit to those without it, however fresh it is."""
        self._notice_due = now
        self.attend(now)

    def heartbeat(self, now: float) -> None:
        """Let every follower hear from the leader, whether there is news or not."""
        self._put_off_heartbeat(now)
        self._notice_due = math.inf
        self._open_round(now)
        for peer, progress in self._progress.items():
            is_supplied = False
            if self._lacks_entries(progress) and not self._is_silent(progress, now):
                progress.give_up_probe()
                is_supplied = self._supply(peer, progress)
            if not is_supplied:
                self._send_sign_of_life(peer, progress)

    def _put_off_heartbeat(self, now: float) -> None:
        """Every follower hears from the leader now: that will do for a while."""
        self._heartbeat_due = now + self._state.config.heartbeat_when(self._state.slowdown)

    def on_append_reply(self, sender: RobotId, reply: AppendReply, now: float) -> None:
        progress = self._answered(sender, reply.round, now)
        if progress is None:
            return
        if reply.is_accepted and reply.round == NO_ROUND:
            progress.answer_arrived_at = now
            return
        if reply.is_accepted:
            progress.accept(min(reply.match_index, self._log.last_index))
        else:
            agreed = self._log.last_not_after(reply.hint_index, reply.hint_term)
            progress.refuse(reply.prev_index, agreed + 1)
        if self._lacks_entries(progress):
            self._open_round(now)
            self._supply(sender, progress)
        if self.transfer_to:
            self._maybe_hand_over()

    def on_snapshot_reply(self, sender: RobotId, reply: SnapshotReply, now: float) -> None:
        progress = self._answered(sender, reply.round, now)
        if progress is None:
            return
        if reply.is_installed:
            progress.accept(min(reply.index, self._log.last_index))
        elif progress.snapshot is not None and reply.index == progress.snapshot.index:
            progress.accept_chunks(reply.offset, min(reply.round, self._round), self._round)
        self._open_round(now)
        self._supply(sender, progress)

    def _answered(self, sender: RobotId, round: int, now: float) -> Progress | None:
        progress = self._progress.get(sender)
        if progress is None:
            return None
        sent_at = self._round_sent_at.get(round, -math.inf)
        if sent_at > progress.answered_at:
            progress.answered_at, progress.answer_arrived_at = sent_at, now
        return progress

    def _supply(self, peer: RobotId, progress: Progress) -> bool:
        """Send to a follower what it lacks, as far as there is room; returns whether anything
        was."""
        is_supplied = False
        while progress.has_room():
            if progress.next_index <= self._log.base_index:
                self._choose_snapshot(progress)
            if progress.pace is Pace.SNAPSHOT:
                self._open_round(self._round_sent_at[self._round])
                size = self._send_chunk(peer, progress, progress.chunk_bytes)
                progress.sent_chunk(self._round, size)
            elif self._lacks_entries(progress):
                self._send_entries(peer, progress)
            else:
                break
            is_supplied = True
        return is_supplied

    def _lacks_entries(self, progress: Progress) -> bool:
        """False for a follower to which the whole log has been streamed."""
        return progress.next_index <= self._log.last_index or progress.pace is not Pace.STREAM

    def _is_silent(self, progress: Progress, now: float) -> bool:
        """Nothing but signs of life is sent to a follower that has not answered for long."""
        heard_at = max(progress.answered_at, self.elected_at)
        return now - heard_at > self._state.config.election_min_s

    def _send_sign_of_life(self, peer: RobotId, progress: Progress) -> None:
        if progress.next_index <= self._log.base_index:
            self._choose_snapshot(progress)
        if progress.pace is Pace.SNAPSHOT:
            self._send_chunk(peer, progress, max_bytes=0)
        else:
            progress.told_commit = self._state.commit_index
            self._state.send(peer, self._append_after(progress.next_index - 1, 0)[0])

    def _send_entries(self, peer: RobotId, progress: Progress) -> None:
        prev_index = progress.next_index - 1
        message, size = self._append_after(prev_index, progress.append_bytes)
        progress.told_commit = self._state.commit_index
        self._state.send(peer, message)
        progress.sent(prev_index + len(message.entries), size)

    def _append_after(self, prev_index: int, max_bytes: int) -> tuple[Append, int]:
        """Entries after an index, and their size. Followers that lack the same are sent the same
        object, so that it need be encoded only once."""
        key = (self._round, prev_index, max_bytes)
        if self._shared_append is None or self._shared_append[0] != key:
            entries, size = self._log.batch(prev_index + 1, max_bytes) if max_bytes else ((), 0)
            message = Append(
                term=self._state.term,
                prev_index=prev_index,
                prev_term=self._log.term_at(prev_index),
                commit_index=self._state.commit_index,
                round=self._round,
                entries=entries,
            )
            self._shared_append = (key, message, size)
        return self._shared_append[1:]

    def _send_chunk(self, peer: RobotId, progress: Progress, max_bytes: int) -> int:
        """Send the next piece of the snapshot; returns its size. The answer to an empty one tells
        whether those before it have arrived."""
        assert progress.snapshot is not None
        chunk = chunk_of(
            progress.snapshot,
            progress.snapshot_checksum,
            progress.next_offset,
            max_bytes,
            self._state.term,
            self._round,
        )
        self._state.send(peer, chunk)
        return len(chunk.data)

    def _choose_snapshot(self, progress: Progress) -> None:
        newest = self._log.snapshot
        if self._snapshot_checksum[0] != newest.index:
            self._snapshot_checksum = (newest.index, checksum_of(newest.data))
        progress.needs_snapshot(newest, self._snapshot_checksum[1])

    def _open_round(self, now: float) -> None:
        """What is sent from here on is evidence, once answered, that this leader led at `now`."""
        self._round += 1
        self._shared_append = None
        self._round_sent_at[self._round] = now
        if len(self._round_sent_at) > ROUNDS_REMEMBERED:
            self._round_sent_at.popitem(last=False)

    # Commitment

    def advance_commit(self, now: float) -> bool:
        """Move the commit index to the newest entry of this term that a quorum holds durably.

        Only entries of the present term are counted (section 3.6.2): an older entry on a majority
        can still be replaced, and becomes committed along with a newer one.
        """
        state = self._state
        if state.commit_index >= self._log.last_index:
            return False
        index = int(self._quorum_of(_MATCH_INDEX, state.durability.index))
        if index <= state.commit_index or self._log.term_at(index) != state.term:
            return False
        is_awaited = state.commit_index < self._awaited_index
        state.commit(index)
        while self._proposed and self._proposed[0][0] <= index:
            self._last_commit_s = now - self._proposed.popleft()[1]
            self._commit_times.add(self._last_commit_s)
        if is_awaited:
            self._notice_due = min(self._notice_due, now + state.config.commit_notice_s)
        return True

    # Membership

    @property
    def is_changing(self) -> bool:
        """A change of the group is under way."""
        log = self._log
        return log.membership.is_joint or log.membership_index > self._state.commit_index

    def change(
        self, voters: tuple[RobotId, ...], learners: tuple[RobotId, ...], now: float
    ) -> int:
        """Begin a change of the group; returns the index of its entry. It ends by itself.

        Raises
        ------
        MembershipRefusedError
            this leader hands over, another change is under way, or the new voters could not decide
            anything now.
        """
        before = self._log.membership
        if self.transfer_to:
            raise MembershipRefusedError(f'leadership is on its way to {self.transfer_to}')
        if self.is_changing:
            raise MembershipRefusedError('another change of the group is under way: wait for it')
        if not voters or len(set(voters)) != len(voters) or set(voters) & set(learners):
            raise MembershipRefusedError(
                'the voters must be named, each once, and none of them as a learner too'
            )
        after = Membership(voters, learners)
        missing = sorted(robot for robot in voters if not self.is_up_to_date(robot, now))
        if after.lost_quorum(missing):
            raise MembershipRefusedError(
                f'the new group could not decide anything: {", ".join(missing)} '
                'do not answer or lag behind; let them join as learners first'
            )
        is_same_vote = set(voters) == set(before.voters)
        target = after if is_same_vote else before.joint_towards(voters, learners)
        return self.append([(EntryKind.MEMBERSHIP, encode_membership(target))], now)[0]

    def is_up_to_date(self, robot: RobotId, now: float) -> bool:
        """Whether a member has been heard lately, and has all that is committed: it could vote."""
        if robot == self._state.config.me:
            return True
        progress = self._progress.get(robot)
        return (
            progress is not None
            and now - progress.answered_at <= self._state.config.election_max_s
            and progress.match_index >= self._state.commit_index
        )

    def answered_at(self, robot: RobotId) -> float:
        """Send time of the newest message that a member has answered; -inf if never."""
        progress = self._progress.get(robot)
        return progress.answered_at if progress is not None else -math.inf

    def acknowledged_by(self, robot: RobotId) -> int:
        """Index up to which a member has acknowledged entries."""
        progress = self._progress.get(robot)
        return progress.match_index if progress is not None else 0

    def settle_membership(self, now: float) -> bool:
        """Leave the joint membership once it is committed; returns whether an entry was added."""
        membership = self._log.membership
        if not membership.is_joint or self._log.membership_index > self._state.commit_index:
            return False
        settled = encode_membership(membership.settled())
        self.append([(EntryKind.MEMBERSHIP, settled)], now)
        return True

    def has_left(self) -> bool:
        """This leader is no voter any more, and the group knows it for certain."""
        membership = self._log.membership
        return (
            not membership.is_voter(self._state.config.me)
            and self._log.membership_index <= self._state.commit_index
        )

    def _follow_membership(self) -> None:
        """Keep a progress for every member but this one."""
        next_index = self._log.last_index + 1
        self._progress = {
            robot: self._progress.get(robot) or Progress(self._state.config, next_index)
            for robot in self._log.membership.everyone
            if robot != self._state.config.me
        }

    # Handing over

    def transfer(self, target: RobotId, now: float) -> None:
        """Have another voter lead, as soon as it has the whole log.

        Raises
        ------
        TransferRefusedError
            it is no voter, or another transfer is under way.
        """
        if target == self._state.config.me or target not in self._log.membership.voters:
            raise TransferRefusedError(f'{target!r} is no other voter of the group')
        if self.transfer_to:
            raise TransferRefusedError(f'leadership is on its way to {self.transfer_to}')
        self.transfer_to = target
        self._transfer_until = now + self._state.config.election_max_s
        # The successor must write the rest of the log and then its vote.
        self._transfer_until += 3 * min(self._last_commit_s, self._state.disk_delay_s(now))
        self._maybe_hand_over()

    def best_successor(self, now: float, among: Collection[RobotId] | None = None) -> RobotId:
        """The voter, perhaps of these only, that is furthest and has been heard lately; empty when
        there is none."""
        live = [
            (progress.match_index, robot)
            for robot, progress in self._progress.items()
            if robot in self._log.membership.voters
            and (among is None or robot in among)
            and now - progress.answered_at <= self._state.config.election_max_s
        ]
        return max(live)[1] if live else ''

    def watch_disk(self, now: float, is_successor: bool) -> None:
        """Hand over if this disk has stalled on entries that a voter has written much sooner."""
        disk = self._state.durability
        if not (waited_s := disk.pending_s(now)):
            return
        if self._overtaken[0] != disk.oldest_write():
            self._overtaken = (disk.oldest_write(), {})
        took_s = self._overtaken[1]
        for robot, progress in self._progress.items():
            if progress.match_index > disk.index:
                took_s.setdefault(robot, waited_s)
        stall_s = self._state.config.disk_stall_s * (SUCCESSOR_PATIENCE if is_successor else 1)
        if waited_s > stall_s and not self.transfer_to:
            faster = [robot for robot in took_s if FASTER * took_s[robot] < waited_s]
            if successor := self.best_successor(now, faster):
                self.transfer(successor, now)

    def end_transfer_if_late(self, now: float) -> None:
        if now > self._transfer_until:
            self.transfer_to, self._transfer_until = '', math.inf

    def call_successor(self, now: float) -> None:
        """Have the best voter stand for election at once; it may lack entries, and then others
        will not vote for it."""
        successor = self.best_successor(now)
        if successor:
            self._state.send(successor, TakeOver(self._state.term))

    def _maybe_hand_over(self) -> None:
        progress = self._progress.get(self.transfer_to)
        if progress is not None and progress.match_index == self._log.last_index:
            self._has_called_successor = True
            self._state.send(self.transfer_to, TakeOver(self._state.term))
