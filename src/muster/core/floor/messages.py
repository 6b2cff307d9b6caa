# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots and the traffic controller tell each other, and what the ledger keeps of it."""

from __future__ import annotations

import enum
from collections.abc import Iterable
from functools import lru_cache
from typing import Annotated

import msgspec

from muster.core.floor.geometry import length
from muster.core.queues import TeamQueues, Urgency
from muster.core.radio import RadioReport
from muster.core.stops.table import Stops
from muster.core.types import Blocker, Pose2D, RobotId, TaskId
from muster.core.waits import Wait, WaitKind

MOST_POINTS = 48
MOST_PLACES = 4
MOST_SPAN_CM = 3000
MOST_OBSTRUCTIONS = 32
UNKNOWN_LEVEL = '?'
"""The level in the ledger's record of a robot that may be anywhere, as after a restore."""
Centimetres = Annotated[int, msgspec.Meta(ge=-(2**40), le=2**40)]
RadiusCm = Annotated[int, msgspec.Meta(ge=0, le=1000)]
Metres = Annotated[float, msgspec.Meta(ge=0.0, le=1e3)]
Seconds = Annotated[float, msgspec.Meta(ge=0.0, le=1e9)]


class Strip(msgspec.Struct, frozen=True, array_like=True):
    """The points within some distance of a polyline: where the centre of a body may be."""

    level: str
    centimetres: Annotated[
        tuple[Centimetres, ...], msgspec.Meta(min_length=2, max_length=2 * MOST_POINTS)
    ]
    """x and y of each point in turn."""
    room_cm: Annotated[int, msgspec.Meta(ge=0, le=1000)] = 0

    @classmethod
    def of(cls, level: str, line: Iterable[complex], room_m: float = 0.0) -> Strip:
        """The strip along the first `MOST_POINTS` of a polyline, to the nearest centimetre."""
        numbers: list[int] = []
        last = None
        for point in line:
            if (pair := (round(100 * point.real), round(100 * point.imag))) != last:
                numbers += pair
                last = pair
        return cls(level, tuple(numbers[: 2 * MOST_POINTS]), round(100 * room_m))

    @property
    def line(self) -> list[complex]:
        return list(_points(self.centimetres))

    @property
    def length_m(self) -> float:
        return _length_m(self.centimetres)

    @property
    def room_m(self) -> float:
        return self.room_cm / 100


@lru_cache(maxsize=1024)
def _points(numbers: tuple[int, ...]) -> tuple[complex, ...]:
    pairs = zip(numbers[::2], numbers[1::2], strict=False)
    return tuple([complex(x / 100, y / 100) for x, y in pairs])


@lru_cache(maxsize=256)
def _length_m(numbers: tuple[int, ...]) -> float:
    return length(_points(numbers))


class Doubt(msgspec.Struct, frozen=True, array_like=True):
    """What is not known of a robot's position. Release 0.3 ignores it."""

    margin_cm: Annotated[int, msgspec.Meta(ge=0, le=1000)] = 0
    """By which its floor is wider, because it reports an uncertain position."""
    elsewhere: Annotated[tuple[Strip, ...], msgspec.Meta(max_length=MOST_PLACES)] = ()
    """Other places where it may be."""
    needs_operator: bool = False
    """If its process restarts, somebody must say where it is."""


class Load(msgspec.Struct, frozen=True, array_like=True):
    """What a robot carries with its crew, or stands ready to lift."""

    span_cm: Annotated[int, msgspec.Meta(ge=1, le=MOST_SPAN_CM)]
    """Between the two robots."""
    width_cm: Annotated[int, msgspec.Meta(ge=0, le=MOST_SPAN_CM)]
    leads: bool


class Carrying(enum.IntEnum):
    """A robot's part in carrying a load with another."""

    UNMANAGED = 0
    """No controller plans for loads, so the skill lifts and steers by itself."""
    WAITS = 1
    """The two do not hold the floor under the load, so they may not lift it."""
    LEADS = 2
    """They hold that floor, and are led to the end of this robot's path."""
    FOLLOWS = 3
    """They hold that floor, and this robot is led in its partner's track."""
    NO_ROUTE = 4
    """Whoever leads, the load does not fit any route to its goal."""
    TAKES_FAR_END = 5
    """It is to take the other end: its partner has this one, or cannot get past it."""
    TAKES_NEAR_END = 6
    """It cannot get past its partner, which goes on to the other end."""
    AWAITS_PARTNER = 7
    """Its partner is still on the way, however long that takes."""


class Footprint(msgspec.Struct, frozen=True, array_like=True):
    """The floor that a body covers around its centre. Release 0.3 ignores it."""

    radius_cm: RadiusCm = 0
    """0 stands for the team's default."""
    is_fallen: bool = False
    mate: RobotId = ''
    """With this robot it holds the floor under a load, if the other's record agrees."""
    load: Load | None = None
    """It outlasts the pair until this robot reports again."""


class Hold(msgspec.Struct, frozen=True, array_like=True, omit_defaults=True):
    """The ledger's record of all floor that one robot may be on."""

    number: int
    """Of the newest grant to the robot; -1 for the start of one that has never reported."""
    strips: tuple[Strip, ...]
    doubt: Doubt | None = None
    footprint: Footprint = Footprint()
    kept: tuple[Strip, ...] = ()
    retreat_m: Metres = 0.0
    """Both as in `FloorRequest`."""
    is_cleared: bool = False
    """An operator has cleared it. It stays until the robot cannot be moving any more."""


class FloorRequest(msgspec.Struct, frozen=True, array_like=True):
    """What a body holds, and where it wants to go."""

    held: Strip
    """The body stays on it until it takes a grant with a higher number."""
    number: int = 0
    """Of the newest grant that it has seen."""
    goals: Strip | None = None
    """The points to visit in turn, by whichever route."""
    path: Strip | None = None
    """The route that its skill would take."""
    needs_floor: bool = False
    """That route is about to leave what it holds."""
    is_working: bool = False
    """It cannot be led away: it works on the spot, or its skill must steer."""
    waits: bool = False
    """It is to wait near its last goal, for a zone."""
    stay_s: Seconds = 0.0
    """How long it expects to work at its last goal."""
    speed: Annotated[float, msgspec.Meta(ge=0.01, le=100.0)] = 0.6
    zone: str = ''
    """The zone that it may walk in."""
    crew: str = ''
    """The task that it does together with other robots."""
    is_coupled: bool = False
    """It carries one load with its crew, whose skill keeps the robots apart."""
    senses_others: bool = False
    obstacles: Strip | None = None
    """Points that it cannot get past."""
    shut_in: str = ''
    """A zone that it is in and does not hold. It stands until it gets that zone."""
    rules: Annotated[bytes, msgspec.Meta(max_length=4096)] = b''
    """The areas and restrictions that apply to it, as `Rulebook.packed` gives them."""
    doubt: Doubt | None = None
    unchecked: Pose2D | None = None
    """The pose of a new process, until the controller or an operator has accepted it."""
    is_fallen: bool = False
    radius_cm: RadiusCm = 0
    """By which the body reaches beyond its strip; 0 for the team's default."""
    load: Load | None = None
    kept: Annotated[tuple[Strip, ...], msgspec.Meta(max_length=MOST_PLACES)] = ()
    """Further floor that it holds, as its route into radio coverage."""
    retreat_m: Metres = 0.0
    """That it would walk back if it lost its radio."""
    lift_exit: Strip | None = None
    """The floor on another level that it needs to leave a lift without radio."""
    dead_spot: Pose2D | None = None
    """From which it has just retreated."""
    people: Strip | None = None
    """Where people stand from whom it keeps a distance. The room is its separation."""
    is_posture_assumed: bool = False
    """Its process has not heard whether the body has fallen, so it cannot end a known fall."""


class Intent(msgspec.Struct, frozen=True, array_like=True):
    """A task that a robot wants to begin, and that leads into a deep dead end."""

    task: int
    """Its number."""
    priority: int
    stops: Strip
    stay_s: Seconds = 0.0
    """How long it works at the last of these stops."""


class Turn(msgspec.Struct, frozen=True, array_like=True):
    """The answer to an intent."""

    task: int
    in_s: Annotated[int, msgspec.Meta(ge=0, le=10**9)]
    """[s] until the robot is expected to be let go; 0 lets it go now."""


class Evacuee(msgspec.Struct, frozen=True, array_like=True):
    """A robot's part in an evacuation."""

    places: Annotated[tuple[Strip, ...], msgspec.Meta(max_length=MOST_PLACES)] = ()
    """The places that it may walk to, in groups from the best to the worst. Empty if it stays."""
    place: Strip | None = None
    """The one that it walks to, or has arrived at."""
    is_own: bool = False
    """As in the last answer."""
    has_arrived: bool = False
    hindrance: str = ''
    """Where it is and why it does not get on, as words that follow its name."""


class Refuge(msgspec.Struct, frozen=True, array_like=True):
    """The place to which a robot is to evacuate."""

    place: Strip
    is_own: bool
    """It is free and not barred. Otherwise the robot gets as near to it as it can."""
    is_shared: bool
    """Another robot is sent there too, because places are short."""


class Immobility(enum.IntEnum):
    """Why a robot will not move by itself. The values are sent, so never change one."""

    WAITING = 1
    """For something that is no teammate, and for longer than that should take."""
    SILENT = 2
    FALLEN = 3
    STOPPED = 4
    UNFIT = 5
    PAUSED = 6
    TEAM_PAUSED = 7
    PARKED = 8
    """It has no work, and cannot be sent out of the way."""

    @classmethod
    def _missing_(cls, value: object) -> Immobility:
        """A later release may send further causes."""
        return cls.WAITING


class Stall(msgspec.Struct, frozen=True, array_like=True):
    """A robot's lack of progress."""

    seconds: Annotated[int, msgspec.Meta(ge=0, le=10**9)]
    cause: Immobility | None = None
    wait: Wait | None = None
    task: TaskId = ''
    """The one that it is at, or else the next."""
    detail: str = ''
    """Why it is unfit."""
    is_overdue: bool = False
    """Its work has taken far longer than estimated."""
    waited_s: int = 0
    """For how long `wait` has had the same cause."""

    @property
    def kind(self) -> WaitKind | None:
        return self.wait.kind if self.wait is not None else None


class Obstruction(msgspec.Struct, frozen=True, array_like=True):
    """A robot that will not move by itself, or a barrier."""

    robot: RobotId
    """For a barrier, what and where it is, in words."""
    cause: Immobility
    floor: tuple[Strip, ...]
    """All that it may cover, in the graph's plane."""
    zone: str = ''
    """The zone that it keeps."""
    barrier: Blocker | None = None
    """Where it lies, if it is no robot. It then has no floor."""
    dead_spot: Strip | None = None
    """A circle in the graph's plane that robots may only leave."""

    @property
    def shapes(self) -> list[tuple[list[complex], float]]:
        return [(one.line, one.room_m) for one in self.floor]


class FailingTask(msgspec.Struct, frozen=True, array_like=True):
    """A task that has failed several times without getting further."""

    task_id: TaskId
    detail: str
    robots: tuple[RobotId, ...] = ()
    """On which it has failed; by default the sender."""


class FloorReport(msgspec.Struct, frozen=True, array_like=True):
    """From a robot to the traffic controller."""

    life: int
    """Drawn at the start of the robot's process."""
    sent_at: float
    request: FloorRequest
    can_make_room: bool = False
    """It has no work, and would walk away if it were asked to."""
    intent: Intent | None = None
    evacuee: Evacuee | None = None
    urgency: Urgency | None = None
    """Of the work that its goals are for."""
    waited_s: Annotated[int, msgspec.Meta(ge=0, le=10**9)] = 0
    """[s] since it asked for its goals, so that a new controller keeps the order of a queue."""
    begun: int = 0
    """How many tasks it has begun at a station where it already stood."""
    stall: Stall | None = None
    obstructions: Annotated[tuple[RobotId, ...], msgspec.Meta(max_length=MOST_OBSTRUCTIONS)] = ()
    """Those of its last grant, for a new leader."""
    failing: FailingTask | None = None
    radio: RadioReport | None = None


class FloorGrant(msgspec.Struct, frozen=True, array_like=True):
    """The answer to a report."""

    life: int
    heard_at: float
    """`sent_at` of the report."""
    number: int = 0
    strip: Strip | None = None
    """The floor of that grant, if the robot has not seen it yet."""
    is_led: bool = False
    """The body is to follow the line of its strip, whatever its skill commands."""
    make_room_at: Pose2D | None = None
    is_beside: bool = False
    """Its goal is taken by its crew, and it has come as near as it can."""
    waits_for: RobotId = ''
    onward_deg: Annotated[int, msgspec.Meta(ge=-180, le=180)] | None = None
    """The direction in which its plan goes on after the floor that it holds."""
    is_barred: bool = False
    """It waits for a robot that will not move by itself, so its wait has no bound."""
    lifts_in_use: tuple[str, ...] = ()
    """The lifts that another robot has reserved, or whose cabin or door it may be in."""
    unheard: tuple[Strip, ...] | None = None
    """All floor of robots that have not been heard lately. Only one robot is told: the one that is
    to release the doors and lifts which teammates have abandoned."""
    turn: Turn | None = None
    recorded: Strip | None = None
    """Where the team has the robot, if it does not accept the unchecked pose."""
    is_recalled: bool = False
    """Another robot may be on the floor ahead, so the body is to stop and return it."""
    refuge: Refuge | None = None
    contender: Urgency | None = None
    """The claim of the first robot that waits for the spot on which this one stands."""
    carrying: Carrying = Carrying.UNMANAGED
    obstructions: tuple[Obstruction, ...] | None = None
    """All that have blocked somebody; None until a new leader knows them."""
    queues: TeamQueues | None = None
    """Sent now and then, in a team of several squads."""
    is_followed: bool = True
    """Another robot waits for the floor that this one returns, so it is to report often."""
    may_retreat: bool = False
    lift_exit: Strip | None = None
    """Granted together with `strip`."""
    ends_crossing: float | None = None
    """`Crossing.since` of a record that the robot is to give up."""
    refusal: Wait | None = None
    """Why it may not enter an area without radio, or the reach of a machine."""
    is_new_leader: bool = False
    """The leader has only just been elected, which would explain a robot's lack of answers."""
    stops: Stops | None = None
    """The committed stops, if one of them holds this robot (invariant I19)."""


class FloorRedirect(msgspec.Struct, frozen=True, array_like=True):
    """The answer of a robot that is not the traffic controller."""

    controller: RobotId
