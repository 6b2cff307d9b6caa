# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Watches a run and stops it at the first broken promise: invariants I1 to I3, I5, I6, I8.

The referee sees everything at once, as no robot can. It checks what has changed after every event,
so a violation is reported at the moment at which it arises. (I4, progress, needs patience: see
`muster.simulation.referees.progress`.)
"""

from __future__ import annotations

import hashlib
from collections import defaultdict, deque
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import NoReturn

import msgspec

from muster.core.coordinator.base.effects import Persist, StartTask
from muster.core.coordinator.base.replica import Replica, decode_records
from muster.core.hierarchy.host import Host
from muster.core.ledger.commands import AwardTasks, Command, TradeTasks, decode_command
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import ATTEMPTS_PER_ORDER
from muster.core.raft import Entry, EntryKind
from muster.core.refusals import ID_REUSED
from muster.core.types import GroupId, MusterError, RequestId, Response, RobotId, TaskId
from muster.invariants.exactly_once import Intake
from muster.invariants.nothing_lost import loss_of
from muster.invariants.single_execution import Execution, SingleExecution
from muster.simulation.agenda import Agenda
from muster.simulation.referees.agreement import Agreement
from muster.simulation.referees.judge import Judge

DIGEST_EVERY, LONG_LOG = 16, 4096
"""Ledgers are compared whenever this many more entries have been applied. That interval grows
after every `LONG_LOG` entries, because a ledger grows for hours and a difference stays."""
TALK_WINDOW_S = 5.0
MOST_SENT = 1000
"""Envelopes that a robot may send within that time for each other robot of its squad, whatever
fails and however many squads there are. Three times what was seen in busy teams."""
FEWEST_PEERS = 4
"""Who is in a small squad may lead groups above it."""


class InvariantViolationError(MusterError):
    """A promise was broken; the message says which, when and how."""

    def __init__(self, invariant: str, at: float, text: str) -> None:
        super().__init__(f'{invariant} broken at {at:.3f} s: {text}')
        self.invariant = invariant


@dataclass
class _Group:
    """What was seen of one squad, or of a group of squads."""

    agreement: Agreement
    replicas: dict[RobotId, Replica] = field(default_factory=dict)
    digests: dict[int, bytes] = field(default_factory=dict)
    applied: dict[RobotId, int] = field(default_factory=dict)
    """As far as each robot had its copy of the ledger when it was last looked at."""
    seen: dict[RobotId, tuple[object, ...]] = field(default_factory=dict)
    """Each robot's state in Raft then: while that stays, there is nothing new to judge."""


class Referee(Judge):
    """Judges one run."""

    def __init__(self, agenda: Agenda) -> None:
        self.executions = 0
        self.handovers = 0
        """Executions of a task that another robot had begun before."""
        self._agenda = agenda
        self._hosts: dict[RobotId, Host] = {}
        self._groups: dict[GroupId, _Group] = {}
        self._noted: dict[RobotId, Mapping[GroupId, Replica]] = {}
        self._executing, self._intake = SingleExecution(), Intake()
        self._executed_by: dict[TaskId, RobotId] = {}
        self.on_committed: Callable[[GroupId, Command | None, Ledger], None] = lambda *_: None
        """Called with everything that a group agrees on, and its ledger with it."""
        self.on_began: Callable[[RobotId, StartTask], None] = lambda *_: None
        self.reused: set[RequestId] = set()
        """Ids that were sent with other work too, which is to be refused."""
        self._sent: defaultdict[RobotId, deque[float]] = defaultdict(deque)
        """When each robot has sent its envelopes, of the last seconds."""

    # Called by robots and bodies

    def booted(self, robot: RobotId, host: Host) -> None:
        self._hosts[robot] = host
        self._note_replicas(robot, host)

    def crashed(self, robot: RobotId) -> None:
        del self._hosts[robot], self._noted[robot]
        for group in self._groups.values():
            if group.replicas.pop(robot, None) is not None:
                group.agreement.crashed(robot)

    def execution_began(self, robot: RobotId, start: StartTask) -> None:
        self.count_execution(robot, start)
        self.works_on(robot, start)

    def count_execution(self, robot: RobotId, start: StartTask) -> None:
        """A body begins an attempt."""
        self.executions += 1
        self.on_began(robot, start)
        if self._executed_by.get(start.task_id, robot) != robot:
            self.handovers += 1
        self._executed_by[start.task_id] = robot

    def works_on(self, robot: RobotId, start: StartTask) -> None:
        """I1: nobody else is at it, but for the rest of the same attempt's crew."""
        if start.spec.exclusive:
            new = Execution(start.task_id, start.attempt, robot, self._agenda.now)
            for offence in self._executing.begin(new, start.spec.robots_needed > 1):
                self.fail('I1', offence.text)

    def execution_ended(self, robot: RobotId, start: StartTask) -> None:
        self._executing.end(start.task_id, robot)

    def answered(self, response: Response) -> None:
        """I3: a request has one answer, whoever gives it, however often it is asked."""
        if response.code == ID_REUSED and response.request_id in self.reused:
            return
        if before := self._intake.answered(response):
            self.fail('I3', f'request {response.request_id}: first {before}, then {response}')

    def sends(self, robot: RobotId) -> None:
        """I8: nobody floods the network."""
        sent, now = self._sent[robot], self._agenda.now
        sent.append(now)
        while sent[0] < now - TALK_WINDOW_S:
            sent.popleft()
        if len(sent) > MOST_SENT * FEWEST_PEERS:
            host = self._hosts.get(robot)
            peers = len(host.coordinator.peers) if host is not None else 0
            if len(sent) > MOST_SENT * max(peers, FEWEST_PEERS):
                self.fail('I8', f'{robot} sent {len(sent)} envelopes in {TALK_WINDOW_S:g} s')

    def writes(self, robot: RobotId, effect: Persist) -> None:
        """Records on their way to the disk."""
        host = self._hosts[robot]
        self._note_replicas(robot, host)
        name = effect.group or host.squad
        self._groups[name].agreement.writes(robot, decode_records(effect.records))

    def observe(self, robot: RobotId) -> None:
        """Look at a robot that has just done something."""
        host = self._hosts.get(robot)
        if host is None:
            return
        if host.replicas is not self._noted[robot]:
            self._note_replicas(robot, host)
        for name, replica in host.replicas.items():
            state, group = replica.raft.state, self._groups[name]
            seen = (
                state.term,
                state.leader,
                state.commit_index,
                state.log.last_index,
                replica.applied_index,
            )
            if seen == group.seen.get(robot):
                continue
            group.seen[robot] = seen
            for entry in group.agreement.observe(robot):
                self._check_awards(name, entry, replica.ledger)
            if replica.applied_index > group.applied[robot]:
                group.applied[robot] = replica.applied_index
                self._check_ledger(robot, group, replica)

    def _note_replicas(self, robot: RobotId, host: Host) -> None:
        """The ledgers that a robot keeps; it may come to keep that of another group while its
        process runs."""
        self._noted[robot] = host.replicas
        for name, replica in host.replicas.items():
            group = self._groups.get(name)
            if group is None:
                agreement = Agreement(partial(self.fail, 'I5', of=name))
                group = self._groups[name] = _Group(agreement)
            if group.replicas.get(robot) is not replica:
                group.replicas[robot], group.applied[robot] = replica, 0
                group.seen.pop(robot, None)
                group.agreement.booted(robot, replica.raft)

    # Judging

    def has_all_committed(self, robot: RobotId, group: GroupId) -> bool:
        """Whether a running robot has applied every entry that was ever committed."""
        seen = self._groups[group]
        return seen.replicas[robot].applied_index >= seen.agreement.committed_index

    def acknowledged(self) -> list[Response]:
        """Answers that promise a task."""
        return [one for one in self._intake.answers.values() if one.accepted and one.task_id]

    def review(self, ledger: Ledger, is_final: bool) -> None:
        self.check_at_end(ledger, may_be_open=not is_final)

    def check_at_end(self, ledger: Ledger, may_be_open: bool = False) -> None:
        """I2: every task that was ever acknowledged is there, and has come to an end, unless a
        time limit has cut the run short."""
        for answer in self.acknowledged():
            task = ledger.tasks.get(answer.task_id)
            loss = loss_of(task.state if task else None, task.detail if task else '', may_be_open)
            if loss and not ledger.has_forgotten(answer.task_id):
                self.fail('I2', f'{answer.task_id}: {loss}')

    def _check_awards(self, group: GroupId, entry: Entry, ledger: Ledger) -> None:
        """I6: a body has stopped exclusive work before anyone is awarded it."""
        is_command = entry.kind is EntryKind.COMMAND and entry.data
        command = decode_command(entry.data) if is_command else None
        self.on_committed(group, command, ledger)
        if not isinstance(command, AwardTasks | TradeTasks):
            return
        for award in command.awards:
            if ledger.tasks[award.task_id].attempt != award.attempt:
                continue
            for begun in self._executing.under_way.get(award.task_id, ()):
                if _is_before(begun.attempt, award.attempt):
                    self.fail(
                        'I6',
                        f'{award.task_id} is awarded to {award.robot} (attempt {award.attempt}) '
                        f'while {begun.robot} is still at it (attempt {begun.attempt})',
                    )

    def _check_ledger(self, robot: RobotId, group: _Group, replica: Replica) -> None:
        applied = replica.applied_index
        every = round(DIGEST_EVERY * self._hosts[robot].config.poll_scale)
        if applied % (every * (1 + applied // LONG_LOG)):
            return
        digest = ledger_digest(replica.ledger)
        if group.digests.setdefault(applied, digest) != digest:
            self.fail('I5', f'{robot} has another ledger at entry {applied} than others')

    def fail(self, invariant: str, text: str, of: GroupId = '') -> NoReturn:
        text = f'{of}: {text}' if of and len(self._groups) > 1 else text
        raise InvariantViolationError(invariant, self._agenda.now, text)


def _is_before(begun: int, awarded: int) -> bool:
    """Whether a body's attempt was given out before one that a group awards now.

    Each group that a task passes through adds a place to the number. One that was cut off may give
    out again what has been taken back from it, and in its hands nobody may begin that.
    """
    scale: int = ATTEMPTS_PER_ORDER ** max(0, _places(begun) - _places(awarded))
    return begun < awarded * scale


def _places(attempt: int) -> int:
    places = 0
    while attempt:
        attempt //= ATTEMPTS_PER_ORDER
        places += 1
    return places


def ledger_digest(ledger: Ledger) -> bytes:
    """A fingerprint of all that the ledger holds."""
    state = (
        list(ledger.tasks.items()),
        list(ledger.requests.items()),
        list(ledger.roster.items()),
        list(ledger.members.items()),
        list(ledger.reservations.items()),
        list(ledger.overtaken.items()),
        list(ledger.schedules.items()),
        ledger.rollouts,
        ledger.learned,
        ledger.duty,
    )
    return hashlib.sha256(msgspec.msgpack.encode(state)).digest()
