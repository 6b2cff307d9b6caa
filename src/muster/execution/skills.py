# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The seam between muster and a robot's body: what a skill sees and what it may command.

A skill is a small sans-I/O machine. The robot's `skills` node steps it at a fixed rate with a
`BodyView` and carries out the `SkillStep` it returns; nothing in a skill knows ROS, threads or
clocks, so the same skill runs on a robot, in PyBullet and in a unit test. Skills are found by
entry point (group `muster.skills`, the name is the task kind), so that a robot maker adds one
without touching muster.
"""

from __future__ import annotations

import abc
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from importlib.metadata import EntryPoint, entry_points
from typing import Any, Protocol

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.messages import Carrying as Carrying
from muster.core.loads import LastSeen
from muster.core.progress.recovery import DEFAULT_TABLE
from muster.core.site.rules import RouteConditions
from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.core.waits import Wait
from muster.execution.free_floor import ShownFloor
from muster.execution.pilot import STANDING, DockingPilot, Leg
from muster.execution.policy_link import JointCommand, PolicyLink
from muster.execution.quick_init import quick_init
from muster.execution.results import Result as Result
from muster.execution.seen_floor import Remembered, SeenFloor
from muster.execution.values import Trouble as Trouble
from muster.execution.values import Twist2D as Twist2D
from muster.execution.values import replace
from muster.runtime.files.world_file import World

ENTRY_POINT_GROUP = 'muster.skills'
TOP_SPEED = 0.6
"""[m/s] of a body that states no other."""
FALLEN = 'fallen '
"""What the names of robots that lie on the floor begin with in `BodyView.objects`."""
SHUT = 'shut '
"""Likewise of doors that are not open."""
CAMERA = 'camera'
"""In `BodyView.silent_input`: the camera ladder that feeds `neighbours` has no fresh result."""
HELD = 'held '
"""Precedes the name of a load on the topic `objects` to say that it is in the robot's hands."""


@dataclass(frozen=True)
class Sight:
    """What the detector of a robot's camera saw in one picture."""

    taken_s: float
    """[s] when the image was taken. A new value means a new image."""
    things: tuple[tuple[str, Pose2D], ...] = ()
    """The kind of each detection, such as `parcel`, and its pose in the map frame."""
    age_s: float = 0.0
    """[s] from when the image was taken until its detections arrived."""


@dataclass(frozen=True)
class SensedPeople:
    """The people whom a robot has last sensed. They are also among `BodyView.neighbours`."""

    poses: tuple[Pose2D, ...] = ()
    """In the map frame."""
    age_s: float = 0.0
    """[s] since they were there."""


@dataclass(frozen=True)
class Ranges:
    """What a robot's range sensors last saw."""

    points: NDArray[np.complex128]
    """[m] in base_link: the real part is ahead, and the imaginary part to the left."""
    age_s: float = 0.0
    clearance_m: float = 0.15
    """[m] that the body keeps between itself and a point ahead."""
    remembered: NDArray[np.complex128] | None = None
    """Points that have left the field of view, in the same form."""
    floor: ShownFloor | None = None
    """The floor that they have shown free."""
    walkers: SensedPeople | None = None
    """Whatever walks in the newest reading and may be a person, unless a driver reports it."""


@dataclass(frozen=True)
class SharedLoad:
    """What a robot carries with one partner, or stands ready to lift at its own end."""

    span_m: float
    """Between the two robots."""
    width_m: float
    """Of the load, across the line between them."""
    leads: bool
    """The robot would rather lead. `BodyView.carrying` says whether it does."""
    top_speed: float
    """[m/s] of the pair."""
    speed: float = 0.0
    """[m/s] at which the executor may lead this robot until the next step."""


class PathWithStops(tuple[Pose2D, ...]):
    """A path that keeps its stops when another skill copies only `SkillStep.path`."""

    stops: tuple[Pose2D, ...] = ()


class PilotAccess(Protocol):
    """Lets skills walk by their robot's pilot."""

    pilot: DockingPilot

    def walk(self, walker: object, goal: Pose2D, body: BodyView) -> Leg:
        """Advance a walk by one period. A new `walker` ends the previous walk."""
        ...


@quick_init
@dataclass(frozen=True)
class BodyView:
    """What the robot knows at one step."""

    now_s: float
    """[s] node clock, less `suspended_s`: a skill's timers stand still while it is suspended."""
    pose: Pose2D
    """In the map frame."""
    velocity: Twist2D
    """Measured, in base_link."""
    battery: float
    """[0..1] state of charge."""
    is_fallen: bool
    """The robot lies on the floor."""
    neighbours: tuple[Pose2D, ...] = ()
    """Other robots and people within sensing range, in the map frame."""
    objects: Mapping[str, Pose2D] = field(default_factory=dict)
    """Recognised objects by name, with their poses in the map frame, including parcels that a
    robot holds. Names of fallen robots begin with `FALLEN`, and of shut doors with `SHUT`."""
    sight: Sight | None = None
    """The detections in the newest camera image. It is None until there is one, and unless the
    skill sets `SkillStep.looks`."""
    is_holding: bool = False
    """The gripper holds something."""
    is_sitting: bool = False
    """The robot is on a seat. It gets up when it is commanded to walk."""
    sensed_age_s: float = 0.0
    """[s] since the newest odometry; skills stop when it grows."""
    lost_capabilities: frozenset[str] = frozenset()
    """Capabilities that the robot lacks at present: see `BodyLimits`."""
    wait_at: Pose2D | None = None
    """Set while the path leads into a zone that the robot may not enter yet. Wait at this
    pose until it is None, and keep reporting the same `SkillStep.path`."""
    conditions: RouteConditions = field(default_factory=RouteConditions)
    """The closed and blocked lanes, as bids see them: see `Roadmap.set_conditions`."""
    is_held: bool = False
    """The body ignores commands: it waits for a door, a lift or free floor, or it is led."""
    piloting: PilotAccess | None = None
    """Set on a robot that walks by a pilot such as Nav2; `Navigator` then uses it."""
    top_speed: float = TOP_SPEED
    """[m/s] at which the body walks on a free route."""
    senses_others: bool = False
    """The robot has a working source of `neighbours`."""
    is_led: bool = False
    """Among other robots, the executor steers the body to the skill's stops by a planned route.
    `is_held` is then set too. Keep reporting a path from where the body is."""
    is_goal_taken: bool = False
    """Another robot of the same task has the goal, and the body is as near to it as it can get."""
    ranges: Ranges | None = None
    """Set on a robot that has a laser scanner or a depth sensor. The executor stops before what
    they show."""
    pose_sigma_m: float = 0.0
    """[m] standard deviation of the position, where its source states one."""
    pose_time_s: float | None = None
    """[s] when the pose was measured, on any steady clock; None if it is current."""
    fault: str = ''
    """Why the body must not move, such as a silent range sensor. It ends the attempt."""
    is_localising: bool = False
    """The robot has changed level, and stands until it is localised there."""
    shut_doors: frozenset[str] = frozenset()
    """The automatic doors that the building reports as not open, and the lifts that do not stand
    open for this robot on its level."""
    policies: Mapping[str, PolicyLink] = field(default_factory=dict)
    """The team file's policies that this robot is capable of, by task kind, for `PolicyPlayer`."""
    picture: bytes = b''
    """The camera's newest picture as a JPEG of at most 640 pixels. It is empty until there is one,
    and unless the skill's last step has set `takes_picture`."""
    radius_m: float = 0.25
    """[m] of a circle around the body."""
    carrying: Carrying = Carrying.UNMANAGED
    """The traffic controller's answer to `SkillStep.load`. Lift only if it names a role, or is
    `UNMANAGED`."""
    patience_s: float = DEFAULT_TABLE.obstacle.fail_s
    """[s] without getting nearer to a goal after which `Navigator` gives up."""
    silent_input: str = ''
    """The detectors that have fallen silent. The body stands, and its skill is not stepped."""
    suspended_s: float = 0.0
    """For which the attempt has been suspended so far, because the robot had no radio, or its
    camera ladder no fresh result."""
    held: tuple[str, ...] = ()
    """The names of the loads in the hands, on a body that reports them."""
    most_loads: int = 1
    """How many loads the robot can hold at once."""
    recognises_loads: bool = True
    """The robot has a source of `objects`."""
    senses_holding: bool = True
    """The robot has a source of `is_holding`."""
    has_own_hands: bool = False
    """The user's own `drop` sets loads down, in place of `SkillStep.grip`."""
    loads: Mapping[str, Pose2D | None] = field(default_factory=dict)
    """The loads that skills have reported in `SkillStep.carries` and not delivered, oldest first.
    The value is None for one in the hands, and otherwise where the robot has lost it."""
    task_id: str = ''
    """The task that the skill works on. It stays the same over all attempts and robots."""
    step: int = 1
    """The number of the mission's step, from 1. A task without steps has 1."""
    last_seen: LastSeen | None = None
    """Where the team last knew the task's load to be, unless that is its first stop."""
    handed_over: tuple[str, ...] = ()
    """In a drop: its loads that a receiver has already taken from the hands at its stop."""
    people: SensedPeople | None = None
    """Set on a robot that has a working source of people, if its team file has `people`."""
    remembered: tuple[Remembered, ...] = ()
    """Those of `people` and `neighbours` who have left the robot's view."""
    seen_floor: SeenFloor | None = None
    """Set on a robot that senses people only by cameras. The executor keeps it to that floor."""
    container: str = ''
    """In a drop with `into`: the load that is to receive it. The hands open only within 0.6 m of
    that, and if no other load is as near."""
    keep_clear: tuple[Pose2D, ...] = ()
    """Near the stop of a drop without `into`: the loads that are or may be containers. The hands
    do not open within 0.85 m of one that is known to be."""


@quick_init
@dataclass(frozen=True)
class SkillStep:
    """What a skill wants for the next period, and whether it has ended."""

    command: Twist2D = STANDING
    """The velocity until the next step; zero by default."""
    grip: bool | None = None
    """Close (True) or open (False) the gripper; None leaves it as it is."""
    sit: bool | None = None
    """Sit down (True) or get up (False), where the body can; None leaves it as it is."""
    looks: bool = False
    """Run the detector on the camera's images, to get `BodyView.sight`."""
    progress: float = 0.0
    """[0..1] share of the task that is done."""
    activity: str = ''
    """What the robot is doing, in words for operators."""
    outcome: Outcome | None = None
    """How the attempt has ended; None while it is under way."""
    detail: str = ''
    """Why the attempt has ended, in words for operators."""
    trouble: Trouble = Trouble.NONE
    """Why the attempt has failed, as a number for programs."""
    path: tuple[Pose2D, ...] = field(default=())
    """The route still ahead. Zones, doors, lifts and speed limits are found along it."""
    obstacle: Pose2D | None = None
    """A point on a lane that the robot cannot get past; the team routes around it."""
    carries: str = ''
    """The name in `BodyView.objects` of the task's parcel, while the body holds it. The team
    records it, and where it is left if the attempt ends early."""
    stops: tuple[Pose2D, ...] = ()
    """The points of `path` that the body must visit, in order, if it is led by another route. The
    last point of `path` always counts. If a skill names none and goes on steering while it is led,
    all points count."""
    joints: JointCommand | None = None
    """Joint positions to publish once. A step with an outcome publishes none."""
    wake_s: float | None = None
    """[s] after which the skill wants its next step, if that is sooner than the next period."""
    result: Result | None = None
    """What the skill has found. It counts only together with an outcome."""
    takes_picture: bool = False
    """Ask for `BodyView.picture`. Making one takes time, so stop asking once it has come."""
    wait: Wait | None = None
    """What the robot waits for. Set it with `waiting`."""
    load: SharedLoad | None = None
    """Set it from standing ready to lift until the load is down. The two robots then hold the
    floor between them, and are led as one body to the end of the leader's `path`."""
    grip_target: str = ''
    """The load that `grip` is meant for. Without one, the hands close on the nearest load, and
    set down all that they hold."""
    final_yaw: float | None = None
    """[rad] the heading that the skill wants at the end of `path`. The executor may steer the last
    metre and turn the body meanwhile. The skill still finishes the turn."""

    def waiting(self, wait: Wait) -> SkillStep:
        """This step with a wait, and with the activity that describes it."""
        return replace(self, wait=wait, activity=wait.activity)


def ask_for_help(reason: str) -> SkillStep:
    """The last step of a skill that needs a person, who reads `reason`.

    The robot keeps its task. If the person has it try again, the skill is built anew. Where a
    robot cannot wait, as in a coalition, this is an ordinary failure of the task.
    """
    return SkillStep(outcome=Outcome.TASK_FAILED, detail=reason, trouble=Trouble.NEEDS_HELP)


class Skill(Protocol):
    """One attempt at one task. Built anew for every attempt."""

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period. Must return at once; called no more after it has given an
        outcome."""
        ...


class BackgroundSkill(abc.ABC):
    """A skill whose work goes on between its steps, such as a goal on an action server.

    The team learns that its attempt has ended only when nothing is `running` any more.
    """

    @abc.abstractmethod
    def step(self, body: BodyView) -> SkillStep:
        """See `Skill`."""

    @abc.abstractmethod
    def cancel(self) -> None:
        """The attempt has ended, for whatever reason: stop its work. Must return at once."""

    def suspend(self) -> bool:
        """The lease has lapsed. To keep the attempt, stop what is running and return True; a
        later `step` then resumes it. By default the attempt ends if anything is running."""
        return not self.running

    @property
    @abc.abstractmethod
    def running(self) -> str:
        """The name of what may still be working; empty when nothing is."""


SkillFactory = Callable[[TaskSpec, World], Skill]
"""Raises ConfigurationError when the spec cannot be performed (the attempt is refused with its
message)."""


def installed_skills() -> dict[str, SkillFactory]:
    """All skills on this machine, by task kind; ConfigurationError as in `load_skills`."""
    return load_skills(ENTRY_POINT_GROUP)


def skill_entries(group: str) -> dict[str, EntryPoint]:
    """The entry points of a group by name. Another package's skill replaces muster's own of the
    same name, whatever the order in which Python finds the two."""
    entries = sorted(entry_points(group=group), key=lambda x: not x.value.startswith('muster.'))
    return {entry.name: entry for entry in entries}


def load_skills(group: str) -> dict[str, Any]:
    """What packages on this machine name in a group of entry points.

    Raises
    ------
    ConfigurationError
        if an entry point cannot be loaded; the message names its package.
    """
    skills = {}
    for entry in skill_entries(group).values():
        try:
            skills[entry.name] = entry.load()
        except Exception as error:  # importing runs the user's code
            raise ConfigurationError(
                f'skill {entry.name!r} ({entry.value}) cannot be loaded: {error}; '
                'reinstall its package'
            ) from error
    return skills
