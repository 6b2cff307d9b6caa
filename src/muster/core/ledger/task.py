# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A task as the ledger holds it, and the table of its life."""

from __future__ import annotations

import zlib
from functools import lru_cache

import msgspec

from muster.core.patches import revision_of
from muster.core.stations import Visit
from muster.core.types import (
    CARGO_MARK,
    CONFIRM,
    MEET,
    Cargo,
    Progress,
    RequestId,
    RobotId,
    TaskId,
    TaskResult,
    TaskSpec,
    TaskState,
)

ATTEMPTS_PER_ORDER = 1000
"""A group gives a task back before it has used up so many. Three levels of groups fit into the
32 bits that an attempt has in messages to bodies."""

KEPT = 500
"""The newest ended tasks that stay in the ledger in any case, for people to look at. More: longer
lists, which a new leader has to tell first of all."""

LONGEST_SEQUENCE = 64
"""Tasks that an operator can put into one order."""

REPORTED_FAILURES = 3
"""Failures without progress after which operators hear of a task."""

RESTORED = 'it was open in the backup from which the team was restored, and may have been done'
"""Stored snapshots mark such a task by this `detail`, so it must never be reworded."""

LIFE: dict[TaskState, frozenset[TaskState]] = {
    TaskState.PENDING: frozenset(
        {TaskState.AWARDED, TaskState.FAILED, TaskState.CANCELLED, TaskState.DONE},
    ),
    TaskState.AWARDED: frozenset(
        {
            TaskState.AWARDED,
            TaskState.EXECUTING,
            TaskState.PENDING,
            TaskState.DONE,
            TaskState.FAILED,
            TaskState.CANCELLED,
        },
    ),
    TaskState.EXECUTING: frozenset(
        {
            TaskState.EXECUTING,
            TaskState.DONE,
            TaskState.PENDING,
            TaskState.FAILED,
            TaskState.CANCELLED,
        },
    ),
    TaskState.DONE: frozenset(),
    TaskState.FAILED: frozenset(),
    TaskState.CANCELLED: frozenset(),
}
"""Which state may follow which. AWARDED -> DONE is an attempt whose start was never recorded,
AWARDED -> AWARDED a trade between robots, PENDING -> DONE work done where no leader was."""


class HandOver(msgspec.Struct, frozen=True):
    """What ties a mission to the other two of a hand-over."""

    parts: tuple[TaskId, ...]
    """The missions of the loader, the vehicle and the unloader."""
    is_loaded: bool = False
    """Set on the vehicle's mission, once the loader may have put the parcel on it."""


class LastJob(msgspec.Struct, frozen=True):
    """What outlasts the `JobRecord` of a failed or cancelled task."""

    visits: tuple[Visit, ...] = ()
    aboard: dict[int, str] = {}


class Setbacks(msgspec.Struct, frozen=True):
    """The attempts of a task that have failed since it last got further."""

    count: int
    step: int
    """The furthest at which one has failed."""
    attempt: int
    """The newest of them."""
    robots: tuple[RobotId, ...]
    detail: str


class Task(msgspec.Struct, frozen=True, kw_only=True):
    """One task. Times are node-clock seconds as stamped by the leader of the moment; 0 = never."""

    id: TaskId
    request_id: RequestId
    spec: TaskSpec
    state: TaskState = TaskState.PENDING
    attempt: int = 0
    """Fencing token: grows with every award, every trade, and every change of a task that
    waits."""
    robot: RobotId = ''
    """Who has it, or had it last; the first of a coalition."""
    crew: tuple[RobotId, ...] = ()
    """All robots of the present attempt, in the order of the task's roles."""
    rank: int = 0
    """Counts awards: every robot serves its coalitions in this order, so that no two wait for each
    other's members."""
    group: TaskId = ''
    """Tasks of one group set out together; named for its oldest task."""
    ready: tuple[RobotId, ...] = ()
    """Of a crew that sets out together: those that stand ready to."""
    ended: tuple[RobotId, ...] = ()
    """Of the crew: those whose body has certainly stopped working on the attempt."""
    trouble: str = ''
    """Why the attempt cannot go on; the crew stops, and when all have, it is over."""
    failed_by: RobotId = ''
    """The robot on which the task itself failed: that counts against `spec.retries`."""
    is_impossible: bool = False
    """No robot can do it as it is described: there is no attempt after the present one."""
    amended: TaskSpec | None = None
    """What the task will be once the present attempt is over."""
    avoid: tuple[RobotId, ...] = ()
    """Robots from which an operator took it."""
    backup: RobotId = ''
    """Who takes a critical task over, without another auction, should its robot fail."""
    award_reason: str = ''
    award_cost: float = 0.0
    account: bytes = b''
    """The bids behind the award, as the auctioneer encoded them."""
    auction_account: bytes = b''
    """That of the auction before, where a trade or a promotion has followed it."""
    failures: int = 0
    failed_on: tuple[RobotId, ...] = ()
    """Robots whose attempt failed: others are preferred next time."""
    setbacks: Setbacks | msgspec.UnsetType = msgspec.UNSET
    """Unlike `failures`, these include the failures and losses of its robots."""
    detail: str = ''
    submitted_at: float = 0.0
    awarded_at: float = 0.0
    started_at: float = 0.0
    ended_at: float = 0.0
    order: int = 0
    """The attempt that this task is in the group above; 0 where an operator submitted it."""
    is_returned: bool = False
    """It goes back to the group above once its crew has stopped."""
    done_too: tuple[RobotId, ...] = ()
    """Robots that did it as well, while they had no leader."""
    cargo: Cargo | None = None
    """The parcel that its newest attempt with one has taken up."""
    progress: Progress | None = None
    """Of a mission that a robot has begun."""
    is_interrupted: bool = False
    """An operator has stopped it: it is not awarded until it is resumed."""
    result: TaskResult | None = None
    """ROS messages have no field for it, so clients get it with `Client.result`."""
    hand_over: HandOver | msgspec.UnsetType = msgspec.UNSET
    """ROS messages have no field for this either; clients see the label `hand_over`."""
    found_empty: str | msgspec.UnsetType = msgspec.UNSET
    """`EndTask.found_empty`, until the team's ledger has taken note of it."""
    waits_since: float | msgspec.UnsetType = msgspec.UNSET
    """The team time from which it ages, after a move to a squad or a correction of the clock."""
    loads: tuple[Cargo, ...] | msgspec.UnsetType = msgspec.UNSET
    """The events of the loads that it has moved, oldest first; see `Client.loads`."""
    findings: tuple[Cargo, ...] | msgspec.UnsetType = msgspec.UNSET
    """What its robots have found at stations; see `muster.core.loads.FINDINGS`."""
    reached: dict[int, int] | msgspec.UnsetType = msgspec.UNSET
    """By earlier attempt: the step at which it has ended with a load."""
    cut_off: dict[RobotId, int] | msgspec.UnsetType = msgspec.UNSET
    """The attempt that each robot was working on when it was lost or restarted."""
    revives: TaskId | msgspec.UnsetType = msgspec.UNSET
    """The ended task whose work it goes on with. Clients see the label of this name."""
    revived_as: TaskId | msgspec.UnsetType = msgspec.UNSET
    last_job: LastJob | msgspec.UnsetType = msgspec.UNSET
    """What a failed or cancelled task has done at stations, for its revival."""
    late_steps: dict[int, TaskResult | None] | msgspec.UnsetType = msgspec.UNSET
    """Likewise, the commands that have ended after it: each with its result, or None if unsent."""
    failure: str | msgspec.UnsetType = msgspec.UNSET
    """Why it has failed, or its last failed attempt: a code of `muster.core.failures`."""

    @property
    def work_began_at(self) -> float:
        """[s] team time; 0 if it has not. A short task may end before its start is recorded."""
        return self.started_at or (self.ended_at if self.state is TaskState.DONE else 0.0)

    @property
    def revision(self) -> str:
        """Identifies what is asked for, including a change that waits for robots to stop."""
        return revision_of(self.amended or self.spec)

    @property
    def keeps_failing(self) -> bool:
        """It has failed again and again, and has not got past that step since."""
        setbacks, step = self.setbacks, self.progress.step if self.progress else 0
        return bool(setbacks and setbacks.count >= REPORTED_FAILURES and step <= setbacks.step)

    @property
    def newest_auction(self) -> bytes:
        """The account of the newest auction that gave it to somebody."""
        return self.auction_account or self.account

    @property
    def is_held(self) -> bool:
        """Some robot has it."""
        return self.state in (TaskState.AWARDED, TaskState.EXECUTING)

    @property
    def may_have_been_done(self) -> bool:
        """It has waited for an operator's word since the team was restored."""
        return self.is_interrupted and self.detail.startswith(RESTORED)

    @property
    def is_loaded(self) -> bool:
        """It is a vehicle's part of a hand-over, whose parcel may be on that vehicle."""
        return bool(self.hand_over and self.hand_over.is_loaded)

    @property
    def sets_out_together(self) -> bool:
        """Its robots begin at the same moment, with each other or with those of other tasks."""
        return len(self.crew) > 1 or bool(self.group)

    @property
    def has_set_out(self) -> bool:
        """Its robots have begun it together, and count on each other."""
        return self.sets_out_together and self.state is TaskState.EXECUTING

    @property
    def awaits_others(self) -> bool:
        """A robot can do no more for it at present than stand ready."""
        return self.sets_out_together and not self.has_set_out

    def includes(self, attempt: int) -> bool:
        """Whether an attempt is the present one, or one that a squad has made under it."""
        while attempt > self.attempt:
            attempt //= ATTEMPTS_PER_ORDER
        return attempt == self.attempt

    def is_at_work(self, robot: RobotId) -> bool:
        """Whether a robot holds the present attempt, and its body may be at it."""
        return self.is_held and robot in self.crew and robot not in self.ended


def with_cargo(detail: str, cargo: Cargo | None) -> str:
    """A task's detail, ending with where its parcel is now."""
    if cargo is None or not detail:
        return detail
    return f'{detail.partition(f"; {CARGO_MARK}")[0]}; {cargo}'


def first_attempt(order: int) -> int:
    """The number below an order's first attempt. Numbers only grow over all groups that a task
    passes through, so a body refuses what has been taken from its squad (invariant I1)."""
    return order * ATTEMPTS_PER_ORDER


def digest(spec: TaskSpec) -> int:
    """Of what is asked for: tells a task from what it was before somebody amended it."""
    return zlib.crc32(_ENCODER.encode(spec))


def wants_credit(task: Task, robot: RobotId, spec: int) -> bool:
    """Whether the ledger has yet to learn that a robot did this task while nobody led it.

    Parameters
    ----------
    spec : digest of the task as the robot knew it; 0 fits any.
    """
    if spec not in (0, digest(task.spec)):
        return False
    if task.state is TaskState.DONE:
        return robot not in (task.robot, *task.crew, *task.done_too)
    return not task.state.is_final


_ENCODER = msgspec.msgpack.Encoder()


def task_name(number: int) -> TaskId:
    """The id of the team's n-th task."""
    return f'task_{number:04d}'


@lru_cache(maxsize=1024)
def task_number(task_id: TaskId) -> int:
    """The inverse of `task_name`; 0 for any other text."""
    digits = task_id.removeprefix('task_')
    number = int(digits) if digits.isascii() and digits.isdigit() and len(digits) < 10 else 0
    return number if task_name(number) == task_id else 0


def awaits_confirmation(task: Task) -> bool:
    """A robot stands at a `CONFIRM` step. To be asked of the top group's task."""
    if task.progress is None or not _is_waiting(task):
        return False
    is_begun = task.progress.action is not None
    steps = task.spec.steps[task.progress.step :][:1]
    return all(one.kind == CONFIRM and (is_begun or not one.station) for one in steps)


def awaits_partner(task: Task) -> bool:
    """A robot or a vehicle stands at a `MEET` step."""
    steps = task.spec.steps[task.progress.step :] if task.progress is not None else ()
    return _is_waiting(task) and bool(steps) and steps[0].kind == MEET


def _is_waiting(task: Task) -> bool:
    is_at_work = task.state is TaskState.EXECUTING and not task.trouble
    return is_at_work and task.progress is not None and not task.progress.is_cleared
