# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a squad's leader and the group above tell each other.

To the group above, a squad is a *unit*: it lives, has room for so much work, and can do such
things; so is a group of squads to the group above that. Talk upward does not grow with the number
of robots beneath, and every message can be lost: the next one makes up for it.
"""

from __future__ import annotations

import enum
import zlib
from collections.abc import Collection, Mapping

import msgspec

from muster.core.membership.admission import Admission
from muster.core.model_versions import ModelReport, Rollouts
from muster.core.services.learning.types.model import TeamModel, Update
from muster.core.types import (
    Blocker,
    Cargo,
    Duty,
    Moment,
    Outcome,
    Pace,
    Pose2D,
    Progress,
    RobotId,
    RobotProfile,
    Standing,
    TaskId,
    TaskResult,
    TaskSpec,
)


class RobotSchedule(msgspec.Struct, frozen=True, array_like=True, omit_defaults=True):
    """What one robot has before it."""

    robot: RobotId
    free_at: Pose2D
    free_in_s: float
    """Where and when it has done what it is at."""
    tasks: tuple[TaskId, ...]
    """Those that it has not begun, in order."""
    is_predictable: bool
    """It is in full health, and has no costs or refusals of its own."""
    pace: Pace | None = None
    percent: int = 100
    is_busy: bool = True
    """Its charge, and whether it holds any task."""
    at: Pose2D | None = None
    """Where it is, in a team that has stations."""


class Summary(msgspec.Struct, frozen=True, array_like=True):
    """All robots of a unit in one."""

    robots: int = 0
    """Those that are heard and fit."""
    unfit: int = 0
    """Those that are lost or cannot work."""
    capacity: int = 0
    """Tasks that the robots can hold, whether they do or not."""
    backlog_s: float = 0.0
    """[s] until a robot has done what it holds, on average."""
    at: Pose2D = Pose2D(0.0, 0.0)
    """The middle of where the robots stand."""
    capabilities: dict[str, int] = {}
    """How many of the robots have each of them now."""
    quantities: dict[str, float] = {}
    """The most of each that one of the robots has now."""
    speed_factor: float = 1.0
    """[0..1] of the robot in the worst mode; 0 if one is unfit."""
    schedules: tuple[RobotSchedule, ...] = ()
    """Of the robots of a squad; empty for a group of squads."""
    pace: Pace | None = None
    """The mean of what the robots have learned of their walking."""
    released: dict[RobotId, int] = {}
    """Those of `Duty.leaving` that have neither work nor a vote in the unit."""
    can_dismiss: bool = True
    """Not read. It keeps the positions of the fields after it, as release 0.7.0 expects."""
    waits: dict[TaskId, float] = {}
    """[s] for which the unit is to keep these tasks if it falls silent."""
    # Release 0.7 sends a tuple of numbers in the next position, which decoding skips.


class Stage(enum.IntEnum):
    """How far a unit is with an order."""

    BEGUN = 0
    ENDED = 1


class News(msgspec.Struct, frozen=True, array_like=True):
    """What has become of one order; repeated until the order itself shows that it was heard."""

    task_id: TaskId
    attempt: int
    stage: Stage
    outcome: Outcome = Outcome.SUCCEEDED
    detail: str = ''
    failures: int = 0
    is_impossible: bool = False
    """No robot could do it as it is described."""
    result: TaskResult | None = None
    found_empty: str = ''
    failure: str = ''


class Wish(msgspec.Struct, frozen=True, array_like=True):
    """A robot beneath wants to have something to itself that robots of other units use too."""

    number: int
    """Of its reservation in the unit's ledger."""
    robot: RobotId
    kind: str
    names: tuple[str, ...]
    task_id: TaskId
    attempt: int
    priority: int
    is_inside: bool
    deadline_s: float = 0.0


class Headcount(msgspec.Struct, frozen=True, array_like=True):
    """Who of a squad is there, for the group above to keep squads in size."""

    robots: int
    """Those that stay, but for such as have fallen silent. Who was not started yet may still
    come."""
    parting: int = 0
    """Robots that are heard, and are to leave."""
    leaving: tuple[RobotId, ...] = ()
    """All that are to leave, heard or not."""
    surplus: tuple[RobotId, ...] = ()
    """Half of those that are heard, where they are too many for one squad: neighbours that could
    be one of their own."""


class UnitReport(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """A unit's leader to the leader above: the unit lives, and this is how it fares."""

    unit: str
    term: int
    """In which the sender leads the unit."""
    sent_at: float
    """[s] the sender's steady clock, before sending; the answer carries it back."""
    summary: Summary
    orders_term: int = 0
    """The term above whose orders the sender has."""
    orders_seen: int = 0
    """How many of that term it has taken in."""
    lanes: int = 0
    """Fingerprint of the lanes that it takes to be closed."""
    news: tuple[News, ...] = ()
    seats: int = 0
    """Fingerprint of whom it takes to keep the ledger above."""
    keepers: tuple[RobotId, ...] = ()
    """Those that keep the unit's own ledger and are well: seats above can be given to them."""
    wishes: tuple[Wish, ...] = ()
    """That the ledger above does not show yet, as far as the sender knows."""
    through: tuple[int, ...] = ()
    """Numbers of reservations that the ledger above shows, and that are over."""
    turns_seen: int = 0
    """`UnitGrant.turns_at` of the newest `standings` in the term `orders_term`."""
    crews: dict[str, dict[RobotId, RobotProfile]] | None = None
    """Who belongs to each squad beneath, and what they have: nobody, to one that is no more. None
    when the leader above knows."""
    headcount: Headcount | None = None
    """Of a squad; groups of squads see to theirs themselves."""
    elsewhere: int = 0
    """Fingerprint of who is to belong to other squads, as the squad's ledger has it."""
    pins: int = 0
    """Fingerprint of the pins that it knows."""
    fallen: dict[RobotId, Pose2D] = {}
    """Robots beneath that lie on the floor, and where."""
    silent: tuple[RobotId, ...] = ()
    """Robots of `crews` that are not heard: nobody knows whether they stand."""
    duty: int = 0
    """`Duty.number`, as far as it knows."""
    blockers: tuple[Blocker, ...] = ()
    """That the unit's own robots are, or have met."""
    blockers_known: int = 0
    """`fingerprint_of_blockers` of those of the whole team, as its ledger has them."""
    cargo: tuple[tuple[TaskId, Cargo], ...] = ()
    """Reports of loads that the ledger above may lack. An answer acknowledges them."""
    features: int = 0
    """The ledger features that all its robots have, as bits."""
    steps: tuple[tuple[TaskId, int, Progress], ...] = ()
    """Steps of missions that are not cleared yet, each with the number of its order."""
    rollouts: int = 0
    """`Rollouts.number`, as far as it knows."""
    models: tuple[ModelReport, ...] = ()
    """Of its robots, while a roll-out is under way."""
    restarts: tuple[int, int] | None = None
    """During a shutdown: how many of its robots have restarted, and how many were left on."""


class OrderGiven(msgspec.Struct, frozen=True, array_like=True):
    """One step in what a unit has to do."""

    task_id: TaskId
    attempt: int
    spec: TaskSpec | None = None
    """None: the unit has to stop the task, and to tell when it has; or it has it no more."""
    company: int = 1
    """How many orders from this one on are to be taken together."""
    is_unwanted: bool = False
    """An operator wants others to do it than those who have it."""
    is_gone: bool = False
    """The unit has it no more, and need tell nothing of it."""
    waits_since: float = 0.0
    """[s] team time from which the task ages; 0: from its arrival in the unit."""


class UnitGrant(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """The leader above to a unit's leader: go on, and do this."""

    term: int
    unit_term: int
    """`UnitReport.term`, carried back: orders are numbered anew for each leader of a unit."""
    heard_at: float
    """`UnitReport.sent_at`, carried back."""
    lease_s: float
    """For how long after it the unit may let its robots do exclusive work; 0 grants nothing."""
    orders_total: int
    """Steps so far. The lease counts once all of them are in the unit's ledger: its robots must
    not go on with work that the ledger above has taken from it."""
    first: int = 1
    """Number of the first of `orders`."""
    orders: tuple[OrderGiven, ...] = ()
    lanes: tuple[tuple[str, str], ...] | None = None
    """Closed ones; None when the unit knows them."""
    seats: tuple[RobotId, ...] | None = None
    """Who keeps the ledger above; None when the unit knows."""
    turns_at: int = 0
    """Entry of the ledger above since which `standings` are as they are."""
    standings: tuple[tuple[int, Standing], ...] | None = None
    """Of all reservations of the unit's robots, by their numbers there; None when the unit knows.
    The lease counts once its ledger shows them."""
    docks: dict[str, tuple[RobotId, ...]] = {}
    """With `standings`: who wants each dock, of all units, in the order of their turns."""
    crews: int = 0
    """Fingerprint of `UnitReport.crews` as the sender knows them."""
    elsewhere: tuple[tuple[RobotId, bool], ...] | None = None
    """Robots of the squad that are to belong to others, and whether they do already; None when the
    squad knows."""
    pins: dict[str, str] | None = None
    """Robots and squads that operators have fixed; None when the unit knows."""
    duty: Duty | None = None
    """Who is to work; None when the unit knows."""
    at: Moment | None = None
    """[s] the team's time: the leader of the unit goes by it, and tells its members."""
    blockers: tuple[Blocker, ...] | None = None
    """Of the whole team; None when the unit knows them."""
    features: int = 0
    """The ledger features that the team has enabled, as bits."""
    crowding: float = 0.0
    """With `blockers`."""
    cleared: tuple[tuple[TaskId, Progress], ...] = ()
    """Those of `UnitReport.steps` that the robots may go ahead with."""
    asked_back: tuple[tuple[TaskId, int], ...] = ()
    """Orders that another squad can do sooner: the unit returns those that have not begun."""
    rollouts: Rollouts | None = None
    """None when the unit knows them."""


class LearningReport(UnitReport, frozen=True, kw_only=True, array_like=True):
    """A report of a unit in a team that learns."""

    learned: int = 0
    """`TeamModel.number`, as far as it knows."""
    update: Update | None = None
    """The average of its members' updates, once in a round."""


class LearningGrant(UnitGrant, frozen=True, kw_only=True, array_like=True):
    """A grant for a unit that lacks the team's newest model."""

    learned: TeamModel = TeamModel()


class AskThere(msgspec.Struct, frozen=True, array_like=True):
    """The sender does not lead the group above; it follows this robot, if anybody."""

    leader: RobotId


class SeatGiven(msgspec.Struct, frozen=True, array_like=True):
    """A robot is to keep the ledger of the group above, and this is how its log begins; repeated
    until it follows."""

    admission: Admission


class HomeAsked(msgspec.Struct, frozen=True, array_like=True):
    """A robot has had no authority for long: does its squad still exist, and if not, which one
    takes it in? Repeated while that is so."""

    squad: str
    at: Pose2D
    home: str = ''
    """The squad that it has been told, and has not come to belong to yet."""
    is_free: bool = False
    """Its squad exists, and has let it go to another one."""


class HomeGiven(msgspec.Struct, frozen=True, array_like=True):
    """The leader above to such a robot: it is to join another squad. If it is to do so with the
    robot itself, the robot begins that squad."""

    squad: str
    """`HomeAsked.squad`, carried back."""
    home: str
    """Empty: the robot has left the team."""
    leader: RobotId
    """Of that squad: who admits it."""


def fingerprint_of_crews(crews: Mapping[str, Mapping[RobotId, RobotProfile]]) -> int:
    """Of who belongs to which squad, and what they have."""
    return zlib.crc32(msgspec.msgpack.encode(crews))


def fingerprint_of_blockers(blockers: tuple[Blocker, ...], crowding: float = 0.0) -> int:
    """0 for none."""
    known = (*blockers, crowding) if crowding else blockers
    return zlib.crc32(msgspec.msgpack.encode(known)) if known else 0


def fingerprint(known: Collection[str] | Collection[tuple[str, str | bool]]) -> int:
    """Of closed lanes, of seats, and of whatever else is told once, in any order."""
    return zlib.crc32(msgspec.msgpack.encode(sorted(known)))
