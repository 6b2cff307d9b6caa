# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Names the ledger features of this release. A team enables each once all its robots have it.

To add a command or change a rule of the ledger, append a member to `Feature` and ask
`LedgerState.all_have` before proposing the command or applying the rule. The answer changes at one
entry of the log, on every replica alike, and never back. docs/design/membership.md has the
reasoning.

Each robot's heartbeats list the ledger features that its release supports, and the roster records
them. A squad reports the features that all its robots support. When every robot supports a
feature, the team's leader enables it with one ledger entry, and the squads copy that entry. No
robot uses the feature before then. The ledger's rules depend only on that entry and not on the
roster, because a leader of an older release would drop the roster's record from its snapshots.

`BASELINE` needs no such question outside the ledger: a leader enables it before it does anything
else, and robots that lack it are refused. The ledger's own rules still ask, so that older logs
replay to the same state.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable


class Feature(enum.IntFlag):
    """Stored and sent as bits: append members, and never reorder or remove one."""

    BLOCKERS = enum.auto()
    """The command `SetBlockers`."""
    CARGO = enum.auto()
    """The command `NoteCargo`."""
    LOG_IDENTITY = enum.auto()
    """The command `RecordLog`."""
    FILES = enum.auto()
    """`DescribeRobot.files`."""
    RECEIPTS = enum.auto()
    """`ForgetTasks.remember_s`."""
    AISLES = enum.auto()
    """Reservations of the kind `AISLE`."""
    MISSIONS = enum.auto()
    """Tasks with steps, labels or a named robot; interruptions; schedules."""
    ROLLOUTS = enum.auto()
    """Roll-outs of models."""
    LEARNING = enum.auto()
    """The team's learned model. A robot with `learning: false` does not offer it."""
    FLOOR = enum.auto()
    """The commands `SetFloor` and `ClearFloor`."""
    TIME_STEPS = enum.auto()
    """The commands `SetTime` and `StepTime`."""
    PATCHES = enum.auto()
    """`AmendTask.fields`, changes that stop no robot, stated times of requests, and the cron forms
    of `muster.core.cron_forms`."""
    OLDER_VERSIONS = enum.auto()
    """`Rollout.can_go_further`: the running version is rolled back after a rejected one."""
    CONTROLS = enum.auto()
    """Paused robots, evacuations, acknowledgements, help, and `Schedule.skips_if_open`."""
    VEHICLES = enum.auto()
    """The command `SetVehicle`, and hand-overs."""
    KEPT_WAITS = enum.auto()
    """A correction of team time keeps the waits that were given as durations."""
    SQUADS = enum.auto()
    """With several squads: `DismissRobot`, `NoteDepartures`, and tasks for vehicles."""
    QUEUES = enum.auto()
    """`ReserveResources.deadline_s` and `Cargo.at`."""
    LOADS = enum.auto()
    """`VehicleRecord.load`, which `PauseRobot` clears."""
    ALERTS = enum.auto()
    """The command `SetAlerts`."""
    RADIO = enum.auto()
    """The commands `KeepWork` and `SetRadio`, `LoseRobot.keeps_work`, and retreats."""
    SHUTDOWN = enum.auto()
    """The request `ShutDown` and the command `NoteStartUp`."""
    LOAD_HISTORY = enum.auto()
    """`Cargo.event`, `Task.loads`, and the requests `FindLoad` and `RemoveLoad`."""
    DISPATCH = enum.auto()
    """`Task.waits_since`, and the commands `NoteDemand` and `SetIdleOrders`."""
    JOBS = enum.auto()
    """Stations, standing orders, the rules of steps, and amendments that stop no mission."""
    STOPS = enum.auto()
    """The command `SetStops`, and `JoinRobot.follows_crash`."""
    KEPT_CLAIMS = enum.auto()
    """Interrupted work keeps its claims until its body has certainly stopped."""
    SECTIONS = enum.auto()
    """Renames and corrections of the clock reach every section of the ledger. A person decides
    the `once` steps of a restored mission."""
    LOAD_TABLE = enum.auto()
    """The table of loads, `Step.into`, `Step.transfer`, and missions that queue at machines."""
    LONG_RUNS = enum.auto()
    """`StationCommand.sent_as` and `Station.sensed`. A renewal leaves no record, and a review
    looks only at the front of each queue."""
    FEWER_GUESSES = enum.auto()
    """A `dispense` that works on a dropped load puts nothing on the robot, a link says when its
    count is in doubt, and robots that were killed together count as restarted."""
    EDITIONS = enum.auto()
    """The command `SetEdition`, `Duty.robot_orders`, and the request `Revive`."""
    LOAD_MOVES = enum.auto()
    """Stations count the moves in the table of loads, and tasks claim where that has their loads.
    Also `Task.findings`, `Cargo.is_kept` and `Station.occupants`."""
    KEPT_FACTS = enum.auto()
    """`RobotOrders.control`, the record of a revival, hand-overs of earlier attempts, the misses
    of an ended task, the parts of a kit, and `Task.cut_off`."""
    REACH = enum.auto()
    """`StationConfig.reach`, `SetFloor.in_reach`, `Step.may_stay`, `Access.containers` and
    `LedgerState.containers`."""
    KEPT_DATES = enum.auto()
    """A deadline that was given as a date stays, even if a correction of team time passes it."""
    REVISIONS = enum.auto()
    """`SaveJob.if_match` and `SetSchedule.if_match`."""
    CLOSURE_ENDS = enum.auto()
    """The request `CloseLaneUntil` and the command `EndClosure`."""
    SEQUENCES = enum.auto()
    """The request `OrderTasks`, and `RobotOrders.sequence`."""
    ROUNDS = enum.auto()
    """`TaskSpec.any_order`, the command `OrderRound`, and `Schedule.after_success_s`."""
    LOAD_KINDS = enum.auto()
    """`TaskSpec.load_kind`, and the command `SetHiddenLoads`."""
    CHOICES = enum.auto()
    """The command `ChooseStations`, and `Progress.asked`."""
    FAILURES = enum.auto()
    """`Task.failure`."""
    PREFETCH = enum.auto()
    """The command `PrefetchLoad`, `JobRecord.waits_at` and `TaskHold.waits_at`."""


_ALL = sum(Feature)
SUPPORTED = _ALL - Feature.LEARNING
"""The features that every robot of this release offers."""
BASELINE = 2 * int(Feature.LOAD_MOVES) - 1 - int(Feature.LEARNING)
"""The features of release 0.7.0, the oldest that works in one team with this one."""
UNHEARD_S = 1.0
"""[s] after its election for which a leader waits for members that have never been heard. It then
enables features without them, and they must come with this release."""


def common(features: Iterable[int]) -> int:
    """The features of this release that are in every one of the sets."""
    sets = list(features) or [SUPPORTED]
    shared = _ALL
    for one in sets:
        shared &= one
    return shared


def names(features: int) -> str:
    """A set of features as people read it."""
    return ', '.join(str(one.name).lower() for one in Feature if one & features)


def shortfall(enabled: int, offered: int) -> str:
    """Why a robot that offers these features cannot be in the team; empty if it can."""
    if BASELINE & ~offered:
        return (
            'its release of muster is older than 0.7.0: stop all robots, install this release on '
            'each, and start them again; their data opens'
        )
    lacking = enabled & ~offered & ~int(Feature.LEARNING)  # Learning can be turned off.
    if not lacking:
        return ''
    return (
        f'its release of muster lacks features that the team uses ({names(lacking)}): '
        'install the release of the other robots'
    )
