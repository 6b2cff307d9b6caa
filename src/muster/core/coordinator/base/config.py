# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All that one robot's coordinator must know at its start: itself, its team, the roadmap, the
constants."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Literal

from muster.core.allocation.config import AuctionConfig, MotionProfile, SkillProfile
from muster.core.allocation.consensus_bundle import BundleConfig
from muster.core.allocation.custom import Cost
from muster.core.coordinator.base.result_room import ResultRoom
from muster.core.floor.config import FloorConfig
from muster.core.floor.graph import FloorGraph
from muster.core.floor.people import PeopleConfig
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.load_kinds import LoadKinds
from muster.core.membership.config import MembershipConfig
from muster.core.missions import GO_TO
from muster.core.model_versions import ModelFile
from muster.core.progress.obstructions import Obstructions
from muster.core.progress.recovery import (
    DEFAULT_TABLE,
    RecoveryTable,
)
from muster.core.queues import KnownQueues
from muster.core.radio import RadioConfig
from muster.core.raft.config import RaftConfig
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import Zones
from muster.core.site_versions import SiteHistory
from muster.core.stations import StationConfig
from muster.core.stops.keeper import StopKeeper
from muster.core.traffic.spots import Spots
from muster.core.types import (
    ConfigurationError,
    GroupId,
    Pose2D,
    RobotId,
    RobotProfile,
    separation,
)

WALK = GO_TO
"""The kind of task by which bodies go where nobody has sent them: out of zones, home, ahead."""
SIT = 'sit_down'
ROOM_M = 1.0
"""[m] that whoever waits leaves around a dock."""
SITE_FIELDS = (
    *('roadmap', 'docks', 'zones', 'home', 'obstacle_at', 'seats', 'parking', 'work_places'),
    *('spots', 'floor', 'evacuation_places', 'walking_only', 'bends', 'people'),
)
"""The fields of a configuration that follow from the world file."""
AFTER_DRIVING = 'muster.after_driving'
"""The label of the walk that takes a driven body back to its work."""
STANDING_CLEAR = 'muster.standing_clear'
"""The label of a mission's walk out of a machine's reach, and of its walk back."""
DRIVE = 'muster.drive'
"""The kind of work by which a person drives a body. It is no task, and needs no skill."""


@dataclass(frozen=True)
class HelpRules:
    """When a robot asks for a person although its skill does not, and on what terms."""

    when: tuple[str, ...] = ()
    """Causes of `HelpRequest`."""
    timeout_s: float = 0.0
    """[s] without a helper after which the attempt fails as it would have; 0: never."""
    drive_speed: float = 0.4
    """[m/s] at most, while a person drives."""


def _nothing(pose: Pose2D) -> str:
    return ''


def _no_cron(expression: str, time_zone: str, after: float) -> float:
    raise ValueError('cron: this team has no calendar; give every_s')


@dataclass(frozen=True)
class CoordinatorConfig:
    """Robots that found a group together must have the same but for `me` and `home`. Only
    a change of the site changes it, and each machine has a copy of its own for that."""

    me: RobotId
    team: str
    founders: Mapping[RobotId, RobotProfile]
    """The robots with which the group begins, this one among them. Who belongs to it later is in
    the ledger: ask `Roster`."""
    skills: Mapping[str, SkillProfile]
    """By task kind."""
    roadmap: Roadmap
    raft: RaftConfig
    membership: MembershipConfig = field(default_factory=MembershipConfig)
    motion: MotionProfile = field(default_factory=MotionProfile)
    """Of robots whose profiles say nothing else."""
    auction: AuctionConfig = field(default_factory=AuctionConfig)
    docks: tuple[str, ...] = ()
    """Places of the roadmap where one robot at a time can charge."""
    tools: tuple[str, ...] = ()
    """Things that one robot at a time can use."""
    zones: Zones = field(default_factory=Zones)
    """Parts of the roadmap where one robot at a time can walk."""
    bundle: BundleConfig = field(default_factory=BundleConfig)
    alone_after_s: float = 5.0
    """[s] steady: without a leader for this long, robots share out what is not exclusive among
    themselves. Several elections, or they begin what a new leader would give to others."""
    levels: int = 0
    """Of groups above the squad, without whose word it may do no exclusive work."""
    elsewhere: Mapping[GroupId, tuple[RobotId, ...]] = field(default_factory=dict)
    """Robots of the other squads, as the team file has them."""
    costs: Mapping[str, Cost] = field(default_factory=dict)
    """The team's own costs, by name."""
    home: Pose2D | None = None
    """Where this robot waits when it is sent home; None: where it happens to be."""
    obstacle_at: Callable[[Pose2D], str] = _nothing
    """What leaves no room to stand at a pose; empty where there is room."""
    features: int = SUPPORTED
    """The ledger features that this robot offers; fewer only to simulate the release before."""
    request_memory_s: float = 7 * 86400.0
    """[s] for which a request id is recognised. Longer: 20 bytes more per request in snapshots."""
    most_open_tasks: int = field(default=100_000, kw_only=True)
    """Further tasks are refused. Each takes memory on every robot, and room in its snapshots."""
    archive_s: float = 0.0
    """[s] for which the driver archives ended tasks and operators' actions; 0: not at all."""
    spots: Spots | None = None
    """Where robots stand without blocking anybody."""
    next_cron: Callable[[str, str, float], float] = _no_cron
    """See `muster.runtime.cron.next_cron`."""
    learning: bool = False
    """Whether the robot learns durations and energy from its work, and plans with them."""
    trains: tuple[str, ...] = ()
    """Users' own models that the team trains, by name."""
    robot_kind: str = ''
    """Robots of one kind share what they learn."""
    floor: FloorGraph | None = None
    """Where bodies can stand and walk; None for bodies that take up no room."""
    starts: Mapping[RobotId, Pose2D] = field(default_factory=dict)
    """Where robots are taken to stand until they have reported for the first time."""
    max_speed: float | None = None
    """[m/s] to which this robot's skill executor limits every command."""
    evacuation_places: tuple[tuple[Pose2D, ...], ...] = ()
    """Where robots go in an evacuation: to the first of these groups that they can reach."""
    help: HelpRules = HelpRules()
    world_file: ModelFile | None = None
    """The file with which the process was started."""
    own_areas: frozenset[str] = frozenset()
    """The names of the areas in that file."""
    home_places: Mapping[RobotId, str] = field(default_factory=dict)
    """The places that the team file names as homes."""
    site_version: int = 0
    """The ledger's version that the fields in `SITE_FIELDS` are from; 0: `world_file`."""
    poll_scale: float = 1.0
    """Multiplies the periods of routine checks. Only simulations without faults raise it."""
    vehicles: Mapping[RobotId, VehicleConfig] = field(default_factory=dict)
    """The wheeled vehicles that the team watches or commands. They need `floor`."""
    walking_only: frozenset[tuple[str, str]] = frozenset()
    """The lanes that vehicles cannot use, such as those with doors or stairs."""
    bends: frozenset[str] = frozenset()
    """The places along curves, which vehicles do not know as nodes."""
    site_digests: Mapping[str, int] = field(default_factory=dict)
    """Of the sections of `world_file` that restrict motion and are not in `Terms`."""
    obstructions: Obstructions = field(default_factory=Obstructions, compare=False)
    """The robots that block the floor. Like the roadmap, each coordinator has its own."""
    date_at: Callable[[float], float] = float
    """Gives the date at the present team time. They differ under a simulator's clock."""
    own_body: FloorConfig | None = None
    """The bounds on this robot's body; None: the team's, which `floor` has."""
    team_queues: KnownQueues = field(default_factory=KnownQueues, compare=False)
    """The queues of all squads. Each coordinator has its own."""
    recovery: RecoveryTable = DEFAULT_TABLE
    radio: RadioConfig = field(default_factory=RadioConfig)
    people: PeopleConfig | None = field(default=None, kw_only=True)
    """None for a team that does not tell people from other obstacles."""
    follows_crash: bool = False
    """The process replaces one that has just crashed, so nobody has switched the robot on."""
    stops: StopKeeper | None = field(default=None, compare=False)
    """The emergency stops that the process knows; set by its driver."""
    result_room: ResultRoom = field(default_factory=ResultRoom, compare=False)
    """Whether the disk has room for the files of results; kept up to date by the driver."""
    ended_processes: dict[RobotId, int] = field(default_factory=dict, compare=False)
    """The incarnations of teammates that are known to have ended. Each host has its own."""
    seats: tuple[str, ...] = ()
    parking: tuple[str, ...] = ()
    """The places of these two kinds, where robots may stay for long."""
    idle: Literal['stay', 'home', 'forecast'] = 'stay'
    """Where a robot without work waits."""
    stations: Mapping[str, StationConfig] = field(default_factory=dict)
    """By the names of their places."""
    containers: tuple[str, ...] = ()
    """Patterns for the names of the loads that are containers."""
    load_kinds: LoadKinds = field(default_factory=dict)
    work_places: tuple[str, ...] = ()
    extensions: Mapping[str, Callable[[Any], Any]] = field(default_factory=dict, compare=False)
    """By name, what builds each optional `Service` from its context."""
    """The places of any kind that is not meant for passing, charging or waiting."""

    def __post_init__(self) -> None:
        if self.features | Feature.LEARNING == SUPPORTED | Feature.LEARNING:
            object.__setattr__(self, 'features', SUPPORTED + Feature.LEARNING * self.learning)
        if self.home is not None and (zone := self.zones.at(self.home)):
            raise ConfigurationError(
                f'home of {self.me}: it is in {zone}, where whoever waits keeps everybody out; '
                'choose a place outside'
            )
        if self.me not in self.founders:
            raise ConfigurationError(
                f'{self.me!r} is not in team {self.team!r}, whose robots are '
                f'{", ".join(self.founders)}'
            )
        for dock in self.docks:
            if dock not in self.roadmap.places:
                raise ConfigurationError(
                    f'docks names {dock!r}, which is no place of the roadmap; name one of its '
                    'places, or leave it out'
                )
            zone = self.zones.at(self.roadmap.places[dock])
            if zone:
                raise ConfigurationError(
                    f'zones.{zone}: the dock {dock} is in it, and whoever charges there would '
                    'keep everybody out; leave one of its lanes unmarked'
                )
        if self.zones and WALK not in self.skills:
            raise ConfigurationError(
                f'skills: there are zones, and no {WALK}, by which robots step out of them; add it'
            )

    def take_site(self, other: CoordinatorConfig, history: SiteHistory) -> None:
        """Replace all that follows from the world file, for every part that has this object."""
        roadmap = other.roadmap.copy()
        roadmap.version = self.roadmap.version + 1
        self.share_site(other, roadmap)
        object.__setattr__(self, 'site_version', history.current.number)
        if name := self.home_places.get(self.me):
            object.__setattr__(self, 'home', self.home_at(history.former_names.get(name, name)))

    def share_site(self, other: CoordinatorConfig, roadmap: Roadmap) -> None:
        """Have the same site as another configuration, with a roadmap that may be a copy."""
        for name in (*SITE_FIELDS, 'site_version'):
            object.__setattr__(self, name, roadmap if name == 'roadmap' else getattr(other, name))

    @property
    def body(self) -> FloorConfig | None:
        """The bounds on this robot's body; None for one that takes up no room."""
        return None if self.floor is None else self.own_body or self.floor.config

    def home_at(self, place: str) -> Pose2D | None:
        """Return the pose of a place, if a robot may wait there for long."""
        pose = self.roadmap.places.get(place)
        return None if pose is None or self.zones.at(pose) else pose

    def has_radio_at(self, pose: Pose2D, margin_m: float = 0.0) -> bool:
        """Return whether a pose lies outside the areas and lifts that are marked `no_radio`."""
        level, at = self.roadmap.on_level(pose).level, complex(pose.x, pose.y)
        return self.roadmap.rules.local.without_radio_at(level, at, margin_m) is None

    def can_wait_at(self, pose: Pose2D) -> bool:
        """Robots can go there by themselves, and one that stands there is in nobody's way."""
        docks = (self.roadmap.places[dock] for dock in self.docks)
        return (
            WALK in self.skills
            and not self.zones.at(pose)
            and self.has_radio_at(pose)
            and not (self.spots is not None and self.spots.is_in_aisle(pose))
            and all(separation(dock, pose) > ROOM_M for dock in docks)
        )

    @property
    def profile(self) -> RobotProfile:
        """Of this robot."""
        return self.founders[self.me]

    @cached_property
    def own_motion(self) -> MotionProfile:
        """How this robot moves."""
        return self.motion.of(self.profile.motion)
