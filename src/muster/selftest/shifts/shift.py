# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everything that one shift is made of, as data that can be stored and replayed."""

from __future__ import annotations

import enum
from typing import Annotated, Any

import msgspec

from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.simulation.faults import Fault


class Happening(str, enum.Enum):
    """The kinds of events, each with the `arguments` that it takes."""

    ORDER = 'order'
    """`spec`, a `TaskSpec` whose times count from the event. `previous` is the task before."""
    REQUEST = 'request'
    """Those of the operation. A `task_id` that is a number picks among the tasks so far, and
    `order` names the task of an order, counted from 1."""
    FAILURE = 'failure'
    """The fields of a `Failure`. Without a duration it lasts until somebody repairs the robot."""
    SPILL = 'spill'
    """`place`, around which a keep-out area is drawn."""
    POWER_CUT = 'power_cut'
    """`seconds` for which all members are off."""
    POWER_LOSS = 'power_loss'
    """`robot`, which goes off. Its teammates cannot tell that from lost radio."""
    CARRIED = 'carried'
    """`robot`, which somebody carries to a free start."""
    VEHICLE_FAULT = 'vehicle_fault'
    """The fields of a `FleetFault`."""
    BUILDING_FAULT = 'building_fault'
    """`lift`, which is put out of service; without one, all controllers fall silent."""
    SLOW_LIFT = 'slow_lift'
    """`lift`, which from now on comes after `busy_s`, and shows a ride's goal `early_s` before its
    doors close."""
    BAD_GAUGE = 'bad_gauge'
    """`robot`, whose battery shows `reading` for `seconds`."""
    CRATES = 'crates'
    """`lane`, across whose middle somebody leaves crates and tells nobody."""
    OTHER_LOADS = 'other_loads'
    """`places`, at each of which somebody leaves a load that no task is about."""
    LOAD_MOVED = 'load_moved'
    """`robot`, whose load somebody takes from its hands and puts down behind it."""
    RENAME = 'rename'
    """`place` and `to`. Later events still use the first name."""
    POWER_ON = 'power_on'
    """None. Somebody starts all members that are off."""


class Moment(str, enum.Enum):
    """What a robot is in the middle of when a fault is to strike it."""

    WORKS = 'works'
    WALKS = 'walks'
    LEADS = 'leads'
    CARRIES = 'carries'
    CARRIES_IN_PAIR = 'carries in a pair'
    CARRIES_TO_GROUP = 'carries to a group'
    CHANGES_STATION = 'changes its station'
    PREFETCHES = 'prefetches'
    IS_IN_LATER_STEP = 'is in a later step'
    IS_IN_LIFT = 'is in a lift'
    CHARGES = 'charges'


class Situation(str, enum.Enum):
    """What a full sweep must reach. Stored shifts contain the values."""

    TASK_TAKEN_OVER = 'a task is taken over'
    MISSION_TAKEN_OVER = 'a mission is taken over after its first step'
    LOAD_TAKEN_OVER = 'a load is picked up by a second robot'
    TAKEN_OVER_BY_SQUAD = 'a task is taken over by another squad'
    DOWN_WHILE_WALKING = 'a robot goes down while it walks'
    DOWN_WITH_LOAD = 'a robot goes down with a load'
    DOWN_IN_PAIR = 'a robot goes down while it carries with a partner'
    DOWN_IN_LIFT = 'a robot goes down in a lift'
    DOWN_WHILE_CHARGING = 'a robot goes down at a dock'
    LEADER_DOWN = 'the leader goes down at work'
    TEAM_SILENT = 'the whole team falls silent'
    CUT_OFF_AT_WORK = 'a robot loses the majority at work'
    STOPPED_AT_WORK = 'a robot is stopped at work'
    MOVED_AT_WORK = 'a robot is moved by hand at work'
    EVACUATION_AT_WORK = 'an evacuation interrupts work'
    WORK_AFTER_REJOINING = 'a dismissed robot joins and works again'
    BEHIND_TEAMMATE = 'a robot waits behind a healthy teammate'
    BEHIND_ROBOT_DOWN = 'a robot waits behind one that cannot move'
    BEHIND_VEHICLE = 'a robot waits behind a vehicle'
    BEHIND_CRATES = 'a robot waits before crates'
    BEHIND_BUILDING_FAULT = 'a robot waits for a broken door or lift'
    NEAR_CRATES = 'a robot at work comes up to crates'
    LOAD_CARRIED = 'a robot carries a load'
    LIFT_USED = 'a robot enters a lift'
    SKILL_STANDS = 'a skill stands on its way to work'
    PAIR_CARRIES = 'a pair carries a load'
    PARTNER_AWAITED = 'a robot waits for its partner'
    QUEUE_FOR_LIFT = 'a robot queues for a lift'
    QUEUE_FOR_TOOL = 'a robot queues for a tool'
    QUEUE_FOR_DOCK = 'a robot queues for a dock'
    HELP_NEEDED = 'a robot waits for help'
    CONFIRMATION_NEEDED = 'a robot waits for a confirmation'
    TASK_BEHIND_AREA = 'a task waits for a keep-out area'
    SITE_CHANGES = 'the site changes while a robot is down'
    SENT_HOME = 'a robot is sent home'
    VEHICLE_DOWN = 'a vehicle goes down at work'
    VEHICLE_HELD_UP = 'a vehicle is held up'
    UNTOLD_DEATH = 'a robot dies at work, and its teammates are not told'
    RESUMED = 'an attempt goes on after a gap in the radio'
    RESUMED_WITH_LOAD = 'a robot keeps its load through a gap in the radio'
    IN_DEAD_SPOT = 'a robot at work is in a dead spot'
    RETREAT = 'a robot retreats without radio'
    AREA_CROSSED = 'a robot walks without radio in a marked area'
    LIFT_CROSSED = 'a robot is without radio in a marked lift'
    SLOW_DISK = 'a robot works with a slow disk'
    CHARGED = 'a robot stands at a dock to charge or for a swap'
    ALL_STOPPED = 'all robots are stopped'
    CORRIDOR_USED = 'a robot walks between the two halls'
    STATION_CHANGED = 'a robot turns to another station with its load'
    SOURCE_AWAITED = 'a robot waits at the source of a standing order'
    PART_PREFETCHED = "a robot carries a machine's next part during its cycle"


class Event(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """One thing that happens to the team."""

    at: float
    """[s] after the team has become ready."""
    kind: Happening
    arguments: dict[str, Any]
    operation: str = ''
    """Of a request: a row of the table of operations, or `estop` or `release_estop`."""
    when: Moment | None = None
    """The event waits for a robot that is at this moment, and is then about that robot. If none
    comes to it in time, any robot at work will do."""

    def __str__(self) -> str:
        when = f', when a robot {self.when.value}' if self.when else ''
        return f'{self.at:g} s{when}: {self.operation or self.kind.value} {self.arguments}'


class Shift(
    msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True
):
    """One run."""

    seed: int
    seconds: float
    """[s] in which the events are due. The run goes on until all work has ended."""
    world: dict[str, Any]
    team: dict[str, Any]
    """The contents of the two files."""
    events: tuple[Event, ...]
    faults: tuple[Fault, ...] = ()
    """A schedule whose times count from the start of the run."""
    features: tuple[str, ...] = ()
    sensors: dict[str, Any] = {}
    handling: dict[str, Any] = {}
    """Both as in a scenario."""
    scenario: dict[str, Any] = {}
    """Further fields of a scenario, such as `machines` and `loads`."""
    switched_off: tuple[str, ...] = ()
    vehicles: dict[str, VehicleSetup] = {}
    """Those that are not as the team file describes them."""
    operator_s: tuple[float, ...] = (10.0,)
    """[s] that the operator takes to come after an alert; each visit draws one of these.
    Without any, nobody comes, and no fault or order may block the work for good."""
    backlog: tuple[dict[str, Any], ...] = ()
    """Tasks that are ordered in turn whenever the team is short of work, until a while after the
    last event."""
    moment_s: float = 45.0
    """[s] for which an event waits for its moment."""
    busy_s: float = 30.0
    """[s] after the last event for which the backlog keeps the team at work."""
    open_tasks: Annotated[int, msgspec.Meta(ge=0)] = 0
    """How many the backlog keeps open; 0 for enough to keep every robot busy."""
    situations: tuple[Situation, ...] = ()
    """The run fails unless it reaches all of these."""
    violation: str = ''
    """How it failed when it was stored. This changes nothing in a run."""
