# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Team files (`config/teams/*.yaml`): which robots there are, where, what they can do, and how
they coordinate.

Every robot of the team reads the same file. It is turned into core configuration here and nowhere
else.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import asdict
from functools import cache
from pathlib import Path
from typing import Annotated, Any, ClassVar, Literal

from pydantic import AfterValidator, ConfigDict, Field, model_validator

from muster.core.allocation.config import AUCTION
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import USUAL_TOP_SPEED, PeopleConfig
from muster.core.hierarchy.base.plan import MOST_UNITS, voters_above
from muster.core.load_kinds import TOP_OVER_MEAN
from muster.core.membership.config import Voters
from muster.core.progress.recovery import (
    DEFAULT_TABLE,
)
from muster.core.radio import RadioConfig
from muster.core.raft.timing import LAN, TIMINGS
from muster.core.services.learning.types.own_models import MAX_MODELS
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.site.sizes import RADIUS, radius_of
from muster.core.squads.forming import form_squads
from muster.core.squads.sizes import SizeLimits
from muster.core.types import ConfigurationError, Pose2D, RobotProfile
from muster.runtime.files.call_entry import CallEntry
from muster.runtime.files.jobs.load_kind_entry import LoadKindEntry
from muster.runtime.files.jobs.station_entry import StationEntry, station_mistakes
from muster.runtime.files.jobs.task_settings import Amounts
from muster.runtime.files.lane_delays import lane_delays
from muster.runtime.files.member_entry import MemberEntry, RobotName, shared_addresses
from muster.runtime.files.obstructions import blocked_lanes, blocked_places
from muster.runtime.files.policy_entry import PolicyEntry
from muster.runtime.files.robots.model_file import read_model
from muster.runtime.files.share import find_config
from muster.runtime.files.text_file import warn
from muster.runtime.files.vehicles.section import Vda5050Entry, VehicleEntry
from muster.runtime.files.world_file import World, read_stored_world, read_world
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml, with_lines
from muster.runtime.files.yaml_values import Angle

FINITE = ConfigDict(allow_inf_nan=False)
"""Of models whose numbers are planned with: nothing can be worked out from what has no end."""


class Motion(Strict):
    """How robots move, for schedules and batteries; measured, not wished."""

    model_config = FINITE

    speed: float = Field(default=0.55, gt=0)
    """[m/s] Mean speed along the roadmap, including turns and stops. Measure it."""
    battery_j: float = Field(default=3.0e6, gt=0)
    """[J] Battery capacity."""
    idle_w: float = Field(default=150.0, ge=0)
    """[W] Power while standing."""
    walking_w: float = Field(default=350.0, ge=0)
    """[W] Power while walking."""
    battery_reserve: float = Field(default=0.1, ge=0, lt=1)
    """[0..1] Charge that plans never use. Higher: fewer stranded robots, more tasks without a
    bidder."""
    charge_w: float = Field(default=0.0, ge=0)
    """[W] Charging power at a dock. 0: robots do not use docks."""
    charge_below: float = Field(default=0.3, ge=0, le=1)
    """[0..1] Charge at which an idle robot goes to a dock; above `battery_reserve`. Higher: robots
    are ready for longer tasks, and docks are busier."""
    charge_to: float = Field(default=1.0, gt=0, le=1)
    """[0..1] charge at which a robot leaves its dock at the latest."""
    charge_at_least: float = Field(default=0.0, ge=0, le=1)
    """[0..1] Charge below which a robot stays on its dock although ordinary work waits."""
    sit_below: float = Field(default=0.0, ge=0, lt=1)
    """[0..1] Charge with which a robot that cannot charge is to [sit off the
    lanes](docs/guides/batteries.md#5-prepare-for-a-dead-dock); below `battery_reserve`. 0: it
    stays where it is."""
    swap_s: float = Field(default=0.0, ge=0)
    """[s] Duration of a [battery swap](docs/guides/batteries.md#4-or-swap-batteries) at a dock,
    which replaces `charge_w`. 0: docks charge."""
    swap_by_hand: bool = False
    """A person swaps the battery, and is called by an alert."""
    sits_on_floor: bool = False
    """Lets a real G1 or T1 [go down to the floor](docs/reference/humanoids.md#sitting-down) at a
    seat. It then never sits just to rest."""

    @property
    def dock_w(self) -> float:
        """[W] with which a stay at a dock is planned."""
        return self.battery_j / max(self.swap_s, 1.0) if self.swap_s else self.charge_w

    @property
    def flaw(self) -> str:
        """What does not go together, and the remedy; empty where all is well."""
        if self.swap_by_hand and not self.swap_s:
            return 'swap_by_hand is set, but swap_s is 0; give the seconds that a swap takes'
        if self.sit_below and self.sit_below >= self.battery_reserve:
            return (
                f'sit_below is {self.sit_below:g}, but must be less than battery_reserve '
                f'({self.battery_reserve:g}), which robots may have left at a dock'
            )
        if self.charge_to < (
            least := min(1.0, max(self.charge_below + 0.05, self.charge_at_least))
        ):
            return (
                f'charge_to is {self.charge_to:g}, but must be at least {least:g}; raise it, or '
                'lower charge_below and charge_at_least'
            )
        if not self.dock_w or self.charge_below > self.battery_reserve:
            return ''
        return (
            f'charge_below is {self.charge_below:g}, but must be more than battery_reserve '
            f'({self.battery_reserve:g}), or idle robots are stranded on the way to a dock'
        )


class BodyBounds(Strict):
    """What keeps robots from touching rests on these bounds. The size is that of robots which
    state none; for the rest, give the bounds of the worst robot."""

    model_config = FINITE

    radius_m: float = Field(default=0.25, gt=0, le=2)
    """[m] of a circle around the body and its load."""
    height_m: float = Field(default=1.2, gt=0, le=3)
    """[m] By which the body may reach from its reported position after a fall."""
    pose_error_m: float = Field(default=0.05, ge=0, le=2)
    """[m] by which a robot's reported position may be wrong."""
    pose_limit_m: float = Field(default=0.5, ge=0, le=4)
    """[m] reported standard deviation of its position above which a robot stops. Between
    `pose_error_m` and this, it holds wider floor."""
    reaction_s: float = Field(default=0.6, ge=0, le=5)
    """[s] from the last velocity command until the body brakes: its command timeout, the lag of
    its odometry, and the longest step of a skill."""
    deceleration: float = Field(default=0.8, ge=0.05)
    """[m/s^2] with which the body can always brake."""


SHIPPED_MODELS = ('unitree_g1', 'booster_t1')
"""They state no size and no battery, so a robot's own process does not read their files."""
G1_NOT_WALKING = {
    0: 'zero torque',
    1: 'damping',
    2: 'squatting',
    3: 'sitting',
    4: 'standing with locked joints',
    702: 'getting up',
    706: 'squatting or rising from a squat',
}
"""The states of a Unitree G1 that are known not to walk, by id."""


class OdometryMount(Strict):
    """The pose of the odometry's child frame on the standing robot, from the floor under its
    centre. The angles are as in URDF."""

    model_config = FINITE

    x: float = Field(default=0.0, ge=-2, le=2)
    """[m] Ahead."""
    y: float = Field(default=0.0, ge=-2, le=2)
    """[m] To the left."""
    z: float = Field(ge=0, le=3)
    """[m] Above the floor."""
    roll: float = Field(default=0.0, ge=-6.3, le=6.3)
    """[rad] 3.1416 for a frame that hangs upside down."""
    pitch: float = Field(default=0.0, ge=-6.3, le=6.3)
    """[rad] Downwards."""
    yaw: float = Field(default=0.0, ge=-6.3, le=6.3)
    """[rad] To the left."""


class SimulatedCamera(Strict):
    """The head camera of a robot in PyBullet."""

    model_config = FINITE

    width: int = Field(default=160, ge=16, le=1920)
    """[pixels] Larger pictures take longer to draw."""
    height: int = Field(default=120, ge=16, le=1920)
    """[pixels]"""
    rate_hz: float = Field(default=5.0, ge=0.1, le=50)
    """Pictures per simulated second, as far as the computer can draw them."""
    pitch: float = Field(default=0.2618, ge=-1.5, le=1.5)
    """[rad] Downwards. That of a real G1 is 0.831."""
    vertical_fov_deg: float = Field(default=60.0, ge=10, le=120)
    """From the top of the picture to its bottom. That of a real G1 is 42.5."""


G1_CAMERA = {'pitch': 0.831, 'vertical_fov_deg': 42.5, 'rate_hz': 6.0}


class RobotEntry(MemberEntry):
    """One robot."""

    model: str = Field(default='unitree_g1', min_length=1)
    """`unitree_g1`, `booster_t1`, or the path of a [robot model
    file](docs/reference/files.md#robot-model-files). A real robot names it, or states `body`."""
    start: tuple[float, float, Angle]
    """x [m], y [m], yaw [rad] at the start, map frame."""
    level: str = ''
    """Level at the start, until the driver publishes `level`; by default the world's first."""
    home: str = ''
    """Place where it waits after `muster home`; by default its start. Must be outside zones."""
    capabilities: tuple[str, ...] = ()
    """Labels that skills and tasks may require, such as `walk`, `camera`, `arms`."""
    quantities: Amounts = Field(default_factory=dict)
    """Amounts that tasks may require, such as `{payload_kg: 8, hands: 2}`; missing ones are 0.
    `loads` says [how many it can hold](docs/reference/loads.md#several-loads)."""
    motion: Motion | None = None
    """Overrides of the team's [`motion`](docs/reference/files.md#motion), such as `{speed:
    0.4}`."""
    battery: float = Field(default=1.0, ge=0, le=1)
    """State of charge at the start of a simulation, 0 to 1."""
    tier: Literal['dynamic', 'kinematic'] = 'dynamic'
    """[Simulation tier](docs/reference/simulators.md#physics-simulation): `dynamic` or
    `kinematic`."""
    walks_by: str = ''
    """In a simulation, the [ladder that the robot's own process walks
    by](docs/reference/inference.md#included-ladders). Without it, the simulator runs the
    policy."""
    gait: str = ''
    """The [gait file](docs/reference/files.md#gait-files) of that ladder. Without it, the ladder
    has the interface of the included policy."""
    camera: SimulatedCamera = SimulatedCamera()
    """In a simulation, its [head camera](docs/reference/files.md#camera), such as `{width: 320,
    height: 240}`."""
    lidar: bool = False
    """In PyBullet, a lidar on `scan` takes the place of its exact sense of `neighbours`. If all
    robots have one, rehearsals simulate it and their camera too."""
    stock_drivers: bool = False
    """A G1 [runs FAST-LIO and the RealSense driver](docs/guides/lab.md). Its body node then
    leaves `odom` to FAST-LIO, and the simulator imitates those drivers."""
    ladders: tuple[str, ...] | None = None
    """Replaces the team's `ladders`; `[]` starts no inference node."""
    sensors: tuple[
        Literal['scan', 'points', 'battery', 'neighbours', 'people', 'objects', 'is_holding'], ...
    ] = ()
    """Those of `scan`, `points`, `battery`, `neighbours`, `people`, `objects` and `is_holding`
    without whose [valid data](docs/reference/guarantees.md#when-an-input-fails) it does not
    work."""
    odometry_mount: OdometryMount | None = None
    """Where the odometry's child frame is on the body, in place of tf, such as `{z: 1.265, roll:
    3.1416, pitch: 0.051}`."""
    max_speed: float | None = Field(default=None, ge=0.1, le=10, allow_inf_nan=False)
    """[m/s] At least 0.1. No command of any skill, or of Nav2, is faster. Plans then assume a
    `speed` of at most 92 % of it. Without it, the included skills walk at up to 0.6 m/s."""
    walking_states: tuple[Annotated[int, Field(ge=0)], ...] = ()
    """Further [states of a real G1](docs/reference/humanoids.md#start) in which it follows
    velocity commands, such as `[802]`."""
    body: BodyBounds | None = None
    """Overrides of `radius_m` and `height_m` in the team's
    [`body`](docs/reference/files.md#body)."""

    @model_validator(mode='after')
    def _gait_has_ladder(self) -> RobotEntry:
        if self.gait and not self.walks_by:
            raise ValueError('has a gait, but no policy; name its ladder file in `walks_by`')
        return self

    @model_validator(mode='after')
    def _body_is_a_size(self) -> RobotEntry:
        named = self.body.model_fields_set if self.body is not None else set()
        if shared := sorted(named - {'radius_m', 'height_m'}):
            raise ValueError(
                f'body names {", ".join(shared)}, but a robot states only radius_m and height_m; '
                "give the worst robot's value in the team's `body`"
            )
        return self

    @property
    def simulated_camera(self) -> SimulatedCamera:
        """Its `camera`. With `stock_drivers`, only the picture's size can differ from a G1's."""
        return self.camera.model_copy(update=G1_CAMERA) if self.stock_drivers else self.camera

    @property
    def amounts(self) -> dict[str, float]:
        """Its quantities as the team learns them, with its own radius if it states one."""
        if self.body is None or 'radius_m' not in self.body.model_fields_set:
            return self.quantities
        return self.quantities | {RADIUS: self.body.radius_m}

    @property
    def own_motion(self) -> dict[str, float]:
        """Numbers in which it is unlike the team."""
        return self.motion.model_dump(exclude_unset=True) if self.motion is not None else {}


class SkillEntry(Strict):
    """What a task kind asks of a robot before any task adds to it."""

    model_config = FINITE

    requires: tuple[str, ...] = ()
    """Required capabilities, in addition to the task's own."""
    stops: tuple[int, int] = (1, 1)
    """Minimum and maximum number of stops."""
    duration_s: float = Field(default=0.0, ge=0)
    """[s] Default working time at the stops. Too small: deadlines are missed."""
    power_w: float = Field(default=0.0, ge=0)
    """[W] Power drawn by that work, in addition to `idle_w`."""
    needs: Amounts = Field(default_factory=dict)
    """Required quantities, such as `{payload_kg: 5}`, in addition to the task's own."""
    tools: tuple[str, ...] = ()
    """Tools that every task of this kind uses."""
    interruptible: bool = False
    """A running task of this kind [stops for one of higher
    priority](docs/design/allocation.md#priorities) and starts again later."""
    ros: CallEntry | None = None
    """The action or service that performs it, instead of an installed skill."""
    policy: PolicyEntry | None = None
    """The policy that performs it, instead of an installed skill. It needs `duration_s`, and
    allows one stop at most."""

    @property
    def is_declared(self) -> bool:
        """The team file says how it is performed, so it needs no installed skill."""
        return self.ros is not None or self.policy is not None

    @model_validator(mode='after')
    def _some_number_of_stops_fits(self) -> SkillEntry:
        fewest, most = self.stops
        if not 0 <= fewest <= most:
            raise ValueError(
                f'stops is [{fewest}, {most}], but must be the fewest and the most of a task'
            )
        if self.ros is not None and self.ros.needs_stop and not fewest:
            raise ValueError(
                f'ros.goal uses a stop of the task, but stops is [0, {most}]; require at least one'
            )
        return self

    @model_validator(mode='after')
    def _policy_can_be_played(self) -> SkillEntry:
        if self.policy is None:
            return self
        if self.ros is not None:
            raise ValueError('give either ros or policy')
        if not self.duration_s:
            raise ValueError('a policy needs duration_s: how long it plays, or plays at most')
        if self.stops[1] > 1:
            raise ValueError(
                f'stops allows {self.stops[1]}, but a policy plays at one stop at most; use a '
                'mission for several'
            )
        return self


class Coordination(Strict):
    """Time constants; see docs/reference/files.md for which way to turn each."""

    model_config = FINITE

    timing: Literal['lan', 'wifi'] = 'lan'
    """The [profile](docs/guides/network.md#2-measure-the-links) that sets the next three fields,
    unless they are given: `lan` or `wifi`."""
    heartbeat_s: float = Field(default=LAN.heartbeat_s, gt=0)
    """Raft heartbeat interval; at most half of `election_min_s`. Larger: losses are noticed later.
    Smaller: more traffic."""
    election_min_s: float = Field(default=LAN.election_min_s, gt=0)
    """Minimum election timeout. Smaller: short stalls cause elections. Larger: slower failover."""
    election_max_s: float = Field(default=LAN.election_max_s, gt=0)
    """Maximum election timeout. A narrow range makes split votes likelier. A leader without a
    majority steps down after this time."""
    report_s: float = Field(default=0.2, gt=0)
    """Interval of a robot's heartbeats to its leader. Smaller: more traffic."""
    detection_s: float = Field(default=1.5, gt=0)
    """Silence after which auctions stop waiting for a robot; at least twice `report_s`."""
    lease_s: float = Field(default=3.0, gt=0)
    """Lease duration; more than twice `report_s`. Smaller: a dead robot's work is reassigned
    sooner, and shorter outages stop work."""
    clock_drift: float = Field(default=0.01, ge=0, lt=0.5)
    """[1] Bound on the rate error of steady clocks. Invariant I1 depends on it."""
    lease_grace_s: float = Field(default=0.6, gt=0)
    """Time in which a body must drop its last command and brake. muster's own bodies do so after
    half of it, at most 0.5 s. Work also waits for the stopping time that follows from `body`.
    Invariant I1 depends on it."""
    seat_patience_s: float = Field(default=30.0, gt=0)
    """Silence after which a voter may be replaced. Smaller: fault tolerance recovers sooner, but
    restarting robots lose their vote."""
    voters: Voters = 'auto'
    """Who votes. `auto`: robots that are heard. `all` or `witnesses` [fix the
    voters](docs/design/membership.md#fixed-voters)."""
    bid_timeout_s: float = Field(default=1.0, gt=0)
    """Longest wait for bids. Smaller: slow robots lose tasks that they should win."""
    schedule_capacity: int = Field(default=8, ge=1)
    """[tasks] Queued per robot besides the current one. Larger: better routes, more to reassign
    after a failure."""
    idle: Literal['stay', 'home', 'forecast'] = 'stay'
    """[Where robots wait](docs/design/allocation.md#idle-robots) without work: `stay`, `home` or
    `forecast`."""
    work_wait_s: float = Field(default=RadioConfig.work_wait_s, ge=0, le=3600)
    """Silence for which a robot [keeps a task](docs/reference/radio.md#a-gap-suspends-work) that
    it has worked at on the spot. Larger: a robot that has lost power delays it more."""
    load_wait_s: float = Field(default=RadioConfig.load_wait_s, ge=0, le=3600)
    """The same for a robot that holds a load."""
    retreat_m: float = Field(default=RadioConfig.retreat_m, ge=0, le=20)
    """How far a robot may [walk back into coverage](docs/reference/radio.md#dead-spots), at most
    20. It hears no stop meanwhile, and robots follow each other less closely."""
    dead_spot_m: float = Field(default=RadioConfig.dead_spot_m, ge=0, le=10)
    """The radius that robots keep from a dead spot, at most 10; 0 lets them pass."""
    leave_keeps_floor: bool = True
    """Has no effect, and can be removed. A robot that has left always keeps its floor."""

    @model_validator(mode='before')
    @classmethod
    def _fill_in_profile(cls, given: Any) -> Any:
        timing = given.get('timing', 'lan') if isinstance(given, dict) else None
        if not isinstance(timing, str) or timing not in TIMINGS:
            return given  # reported by the fields themselves
        return {**asdict(TIMINGS[timing]), **given}

    @property
    def command_timeout_s(self) -> float:
        """How long muster's own bodies, real or simulated, obey a velocity command."""
        return min(self.lease_grace_s / 2, 0.5)


MOST_WEIGHT = 1e6
"""Of a cost: sums with larger ones are no longer exact."""


class Allocation(Strict):
    """What makes a distribution of work good; see docs/reference/files.md for which way to turn
    each."""

    weight_sum: float = Field(default=0.0, ge=0, le=MOST_WEIGHT)
    """Cost per second of walking, working and charging. Minimises wear and energy, but may load
    few robots."""
    weight_max: float = Field(default=0.0, ge=0, le=MOST_WEIGHT)
    """Cost per second until the last task ends. Minimises the makespan."""
    weight_latency: float = Field(default=1.0, ge=0, le=MOST_WEIGHT)
    """Cost per second until each task ends, scaled by priority. Minimises mean completion time."""
    duration_quantile: float = Field(default=0.8, gt=0, lt=1)
    """Quantile of a task's duration used in plans; 0.5 is the mean. Lower: more missed deadlines.
    Higher: more idle time and refused deadlines."""
    stability_s: float = Field(default=5.0, ge=0, allow_inf_nan=False)
    """[s] Gain required to move a task to another robot. Smaller: plans churn. Larger: useful
    trades are missed."""
    trade_budget_s: float = Field(default=0.05, ge=0, le=10)
    """[s] Search time for trades after an auction. Larger: better plans, later. 0: no trades."""
    aging_s: float = Field(default=300.0, ge=1, allow_inf_nan=False)
    """[s] Of waiting for each step of [age](docs/design/allocation.md#no-task-starves), which
    orders the tasks of one priority."""
    promote_after_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] Of waiting after which a task goes before all priorities but 255. 0: never."""
    allocator: str = AUCTION
    """`auction`, `nearest`, `hungarian`, `ssi`, `cbba`, or [your
    own](docs/reference/allocators.md)."""
    allocator_timeout_s: float = Field(default=5.0, gt=0, le=300)
    """[s] For the answer of such a plug-in."""

    @model_validator(mode='after')
    def _something_counts(self) -> Allocation:
        if not (self.weight_sum or self.weight_max or self.weight_latency):
            raise ValueError(
                'weight_sum, weight_max and weight_latency are all 0; give one that counts'
            )
        return self


class BetweenSquads(Strict):
    """How squads and the groups above them keep in touch, in a team of several squads."""

    most_squads: int = Field(default=MOST_UNITS, ge=2, le=64)
    """Maximum squads per group. Larger: fewer levels, more traffic per leader."""
    report_s: float = Field(default=0.5, gt=0)
    """Interval of a squad leader's reports. Smaller: more traffic."""
    detection_s: float = Field(default=2.0, gt=0)
    """Silence after which a squad gets no new work; at least twice `report_s`."""
    lease_s: float = Field(default=3.0, gt=0)
    """Duration of a squad's lease; more than twice `report_s`. Smaller: a lost squad's work is
    reassigned sooner, and shorter outages stop work."""
    dissolve_after_s: float = Field(default=120.0, gt=0)
    """Wait before a squad without a majority is dissolved. Smaller: survivors work again sooner,
    but slow starters find their squad gone. `.inf`: never."""
    fewest_robots: int = Field(default=3, ge=1)
    """A squad with fewer live robots is [merged](docs/guides/maintenance.md#manage-squads). 1:
    never."""
    most_robots: int = Field(default=14, ge=1)
    """A squad with more live robots is split; at least twice `fewest_robots` minus one. Larger:
    longer auctions, fewer squads."""
    resize_after_s: float = Field(default=300.0, gt=0)
    """Time out of bounds before a merge or split. Smaller: restarting robots may find themselves
    in another squad. `.inf`: never."""
    keep_partners: bool = False
    """Automatic squads have up to `most_robots`, and keep robots with rare capabilities together.
    Change it only before the first start, or while the team has one squad."""
    least_voters: Literal[5, 7] = 7
    """Voters of a parent group, as far as it has members. A running team may raise it."""

    @property
    def sizes(self) -> SizeLimits:
        """The limits as the core takes them."""
        limits = self.fewest_robots, self.most_robots, self.resize_after_s
        return SizeLimits(*limits, self.keep_partners, voters_above(self.least_voters))

    @model_validator(mode='after')
    def _halves_are_large_enough(self) -> BetweenSquads:
        least = 2 * self.fewest_robots - 1
        if self.most_robots < least:
            raise ValueError(
                f'most_robots is {self.most_robots}, but must be at least {least}: half of a '
                f'squad that is split must have fewest_robots, {self.fewest_robots}'
            )
        return self


class Retention(Strict):
    """How long the team remembers what is over."""

    model_config = FINITE

    request_days: float = Field(default=7.0, gt=0, le=3650)
    """Least time for which a [repeated request id](docs/design/architecture.md#retention) is
    recognised. The leader's value counts."""
    archive_days: float = Field(default=90.0, ge=0, le=36500)
    """Time for which each robot [archives](docs/reference/operations.md#history) ended tasks,
    events and operators' actions. 0: no archive."""
    most_open_tasks: int = Field(default=100_000, ge=1)
    """With so many open tasks, new ones are refused and schedules wait. The leader's value
    counts."""


class People(Strict):
    """The people on the floor, and what the robots sense of them."""

    model_config = FINITE

    field_m: float = Field(default=0.0, ge=0, le=3)
    """[m] Between centres. A robot does not walk nearer than this to a person, though it may creep
    past one who stands. 0: it only keeps from walking into people."""
    separation_m: float = Field(default=0.0, ge=0, le=10)
    """[m] Between centres. A robot walks so that it stands before an approaching person is this
    near. 0: none."""
    speed: float = Field(default=PeopleConfig.speed, gt=0, le=5)
    """[m/s] That no person exceeds."""
    sight_m: float = Field(default=PeopleConfig.sight_m, ge=1, le=50)
    """[m] Within which a robot senses a person whom nothing hides."""
    view_deg: float = Field(default=PeopleConfig.view_deg, ge=30, le=360)
    """The width of its field of view, around its heading. A real robot with a driver of `people`
    must have this stated."""

    def config(self) -> PeopleConfig:
        return PeopleConfig(**self.model_dump())


class Help(Strict):
    """When robots ask for a person instead of failing."""

    model_config = FINITE

    when: tuple[Literal['stuck', 'fallen', 'out_of_retries'], ...] = ()
    """Any of `stuck`, `fallen` and `out_of_retries`. A skill may ask without them."""
    timeout_s: float = Field(default=0.0, ge=0)
    """[s] Without a helper for this long, the attempt fails as it would have. 0: the robot waits
    for ever."""
    drive_speed: float = Field(default=0.4, ge=0.1, le=2)
    """[m/s] Highest speed while a person drives, from 0.1 to 2."""


def _in_order(times: dict[str, dict[str, float]]) -> dict[str, dict[str, float]]:
    try:
        DEFAULT_TABLE.changed(times)
    except ConfigurationError as error:
        raise ValueError(str(error)) from None
    return times


class Team(Strict):
    """A team file."""

    refuses_bare_keys: ClassVar[bool] = True

    team: str = RobotName
    """Team name: lower case, digits and underscores. Envelopes of other teams are dropped."""
    edition: Any = None
    """Has no effect, and can be removed."""
    world: str
    """World file: a name, or a path relative to the team file."""
    network: Literal['localhost', 'subnet'] = 'localhost'
    """`localhost` keeps the team on one computer. `subnet` lets other computers reach it, and
    needs `operators` or `trusted_network`. Must be `subnet` if a member has an `address` or
    `interface`. Simulations ignore all of these."""
    trusted_network: bool = False
    """States that everybody who reaches the network may command the robots, so that the team
    [runs there without operators](docs/reference/security.md#teams-without-keys)."""
    robots: tuple[RobotEntry, ...] = Field(min_length=1)
    """At least one."""
    witnesses: tuple[MemberEntry, ...] = ()
    """Members without a body. They vote, take no task and hold no floor."""
    vda5050: Vda5050Entry | None = None
    """Wheeled vehicles and their MQTT broker."""
    skills: dict[str, SkillEntry]
    """By task kind."""
    motion: Motion = Motion()
    """Speed and energy model used for bids."""
    body: BodyBounds = BodyBounds()
    """Size and braking of the robots, by which traffic control keeps them apart."""
    coordination: Coordination = Coordination()
    """Timing within a squad."""
    between_squads: BetweenSquads = BetweenSquads()
    """Timing and size limits of squads."""
    allocation: Allocation = Allocation()
    """Objective of the auctions."""
    retention: Retention = Retention()
    """How long request ids and history are kept."""
    people: People | None = None
    """With this section, even an empty one, robots [treat people as
    people](docs/reference/people.md)."""
    help: Help = Help()
    """When robots [ask for a person](docs/reference/operations.md#help-a-robot)."""
    progress: Annotated[dict[str, dict[str, float]], AfterValidator(_in_order)] = Field(
        default_factory=dict
    )
    """Times that replace those of the [recovery
    table](docs/design/progress.md#the-recovery-table)."""
    learning: bool = True
    """Whether robots [learn](docs/reference/learning.md) durations and energy from their work."""
    trains: tuple[str, ...] = Field(default=(), max_length=MAX_MODELS)
    """[Your own models](docs/reference/learning.md#your-own-models) to train: at most two entry
    points in `muster.learners`."""
    health: str = 'humanoid'
    """[Health file](docs/reference/files.md#health-files): a name, or a path relative to the team
    file."""
    keys: str = ''
    """[Key file](docs/reference/security.md), relative to the team file. Without it, envelopes are
    not authenticated."""
    operators: str = ''
    """[List of operators](docs/reference/security.md#signed-requests), relative to the team file;
    needs `keys`. Without it, requests need no signature."""
    tools: tuple[str, ...] = ()
    """Names of [shared tools](docs/reference/missions.md#tools)."""
    stations: dict[str, StationEntry] = Field(default_factory=dict, max_length=1000)
    """[Stations](docs/reference/stations.md) by place."""
    containers: tuple[str, ...] = ()
    """The loads that are [containers](docs/reference/loads.md#containers-and-new-parts), by name
    or as in `box_*`. Those that an order has named with `into` need not be listed."""
    load_kinds: dict[str, LoadKindEntry] = Field(default_factory=dict, max_length=100)
    """[Speed limits for loads](docs/reference/loads.md#speed-limits), by kind."""
    equipment: str = ''
    """[Equipment file](docs/reference/stations.md#opc-ua), relative to the team file."""
    costs: tuple[str, ...] = ()
    """Entry-point names of [custom costs](docs/reference/extending.md#custom-costs)."""
    ladders: tuple[str, ...] = ()
    """[Ladder files](docs/reference/files.md#ladder-files) that each robot's inference node
    serves: names, or paths relative to the team file."""
    share_models: bool = False
    """The robots of a squad [share](docs/reference/inference.md#sharing-between-robots) those
    ladders."""

    @model_validator(mode='after')
    def _entries_go_together(self) -> Team:
        if mistakes := list(self._mistakes()):
            raise ValueError('\n'.join(mistakes))
        return self

    def _mistakes(self) -> Iterator[str]:
        counts = Counter(self.member_names)
        if twice := sorted(name for name, count in counts.items() if count > 1):
            yield f'robots: the names {", ".join(twice)} occur more than once'
        lists = {'robots': self.robots, 'witnesses': self.witnesses}
        yield from shared_addresses(
            {f'{key}[{n}]': one for key, listed in lists.items() for n, one in enumerate(listed)}
        )
        if self.vda5050 is not None:
            yield from self.vda5050.mistakes_in_team(counts, self.skills)
        if self.names_network and self.network == 'localhost':
            yield (
                'network is localhost, but members have an address or an interface; write '
                '`network: subnet`'
            )
        managed = {kind for kind, one in self.skills.items() if one.ros and one.ros.manages_loads}
        if managed and managed != {'pick', 'drop'}:
            yield (
                f'skills.{min(managed)}.ros.manages_loads is on for {", ".join(sorted(managed))}; '
                'set it for both pick and drop, and for no other skill'
            )
        if self.motion.flaw:
            yield f'motion: {self.motion.flaw}'
        if self.trains and not self.learning:
            yield 'trains needs learning: take out `learning: false`'
        if self.operators and not self.keys:
            yield (
                'operators is set but keys is not, so anybody could pose as a robot that forwards '
                'a verified request; run `muster keys create`, and set keys'
            )
        for number, robot in enumerate(self.robots):
            if robot.motion is not None and (flaw := self.motion_of(robot).flaw):
                yield f'robots[{number}].motion: {flaw}'
            for key in ('walking_states', 'stock_drivers'):
                if getattr(robot, key) and robot.model != 'unitree_g1':
                    yield f'robots[{number}].{key} is only for a unitree_g1; remove it'
            for state in sorted(G1_NOT_WALKING.keys() & robot.walking_states):
                yield (
                    f'robots[{number}].walking_states has {state} ({G1_NOT_WALKING[state]}), in '
                    'which a G1 cannot walk; remove it'
                )
            if robot.squad == self.team or robot.squad.startswith(f'{self.team}_'):
                yield (
                    f'robots[{number}].squad is {robot.squad!r}, but {self.team!r} and names that '
                    f'begin with {self.team}_ are for groups above the squads; choose another'
                )
        for kind, skill in self.skills.items():
            for tool in skill.tools:
                if tool not in self.tools:
                    yield (
                        f'skills.{kind}.tools names {tool!r}, which is not in tools; add it there'
                    )

    @property
    def members(self) -> tuple[MemberEntry, ...]:
        """The robots, then the witnesses."""
        return (*self.robots, *self.witnesses)

    @property
    def vehicles(self) -> tuple[VehicleEntry, ...]:
        return self.vda5050.vehicles if self.vda5050 is not None else ()

    @property
    def member_names(self) -> tuple[str, ...]:
        return tuple(one.name for one in self.members)

    @property
    def names_network(self) -> bool:
        """Some member has an address or an interface."""
        return any(one.address or one.interface for one in self.members)

    def member_squads(self) -> dict[str, str]:
        """The squad of each member. A witness that names none joins the smallest squad with an
        even number of members, where its vote counts most, or else the smallest."""
        squads = {one.name: one.squad for one in self.robots}
        squads |= {one.name: one.squad for one in self.witnesses if one.squad}
        for one in self.witnesses:
            sizes = Counter(squads.values())
            squads.setdefault(one.name, min((n % 2, n, squad) for squad, n in sizes.items())[2])
        return squads

    def is_witness(self, name: str) -> bool:
        return any(one.name == name for one in self.witnesses)

    def require_member(self, name: str) -> None:
        """Raise ConfigurationError unless a robot or a witness has that name."""
        if name not in self.member_names:
            robots = ', '.join(one.name for one in self.robots)
            witnesses = ', '.join(one.name for one in self.witnesses)
            raise ConfigurationError(
                f'{name!r} is not in team {self.team!r}, whose robots are {robots}'
                + (f', and whose witnesses are {witnesses}' if witnesses else '')
            )

    def robot(self, name: str) -> RobotEntry:
        """The entry of one robot; KeyError when the team has none of that name."""
        for robot in self.robots:
            if robot.name == name:
                return robot
        raise KeyError(name)

    def motion_of(self, robot: RobotEntry) -> Motion:
        """How one robot moves: as the team does, but for what its entry names."""
        motion = self.motion.model_copy(update=robot.own_motion)
        if robot.max_speed is None or motion.speed <= robot.max_speed / TOP_OVER_MEAN:
            return motion
        return motion.model_copy(update={'speed': robot.max_speed / TOP_OVER_MEAN})

    def body_of(self, robot: RobotEntry | None = None) -> FloorConfig:
        """The bounds on one robot's body, or the team's defaults."""
        body = self.body.model_dump()
        if robot is not None:
            body |= robot.body.model_dump(exclude_unset=True) if robot.body else {}
            body['radius_m'] = radius_of(robot.amounts, self.body.radius_m)
        return FloorConfig(**body)

    @property
    def stopping_s(self) -> float:
        """From the last command until the fastest robot stands, by the bounds under `body`."""
        speeds = (
            one.max_speed or max(USUAL_TOP_SPEED, TOP_OVER_MEAN * self.motion_of(one).speed)
            for one in self.robots
        )
        return self.body.reaction_s + max(speeds, default=0.0) / self.body.deceleration

    def ladders_of(self, robot: RobotEntry | str) -> tuple[str, ...]:
        """The ladder files of a robot, given by its entry or its name, as the file writes them."""
        if isinstance(robot, str) and self.is_witness(robot):
            return ()
        entry = self.robot(robot) if isinstance(robot, str) else robot
        return self.ladders if entry.ladders is None else entry.ladders

    def unheard_of(self) -> str:
        """What skills require and no robot of the file has, in words; empty for nothing. No error,
        since a robot that joins a team names only itself."""
        commanded = [one for one in self.vehicles if one.is_commanded]
        known = {name for robot in self.robots for name in robot.capabilities}
        known.update(name for one in commanded for name in (VEHICLE, *one.capabilities))
        found = [
            f'skills.{kind}.requires names {name}'
            for kind, skill in self.skills.items()
            for name in skill.requires
            if name not in known
        ]
        have = ', '.join(sorted(known)) or 'no capabilities'
        return f'{"; ".join(found)}, but the robots here have {have}' if found else ''

    def start_pose(self, name: str) -> Pose2D:
        """Where a robot stands at the start."""
        robot = self.robot(name)
        return Pose2D(*robot.start, robot.level)


def read_team(path: Path, world_file: Path | None = None) -> tuple[Team, World]:
    """Read a team file and the world file it names; ConfigurationError lists every mistake."""
    team = with_models(_with_squads(read_yaml(path, Team)), path)
    if world_file is not None:
        team = team.model_copy(update={'world': str(world_file)})
    squads = sorted({one.squad for one in team.robots})
    if mistakes := [
        f'witnesses[{number}].squad is {one.squad!r}, but the robots are in {", ".join(squads)}; '
        'name one of these, or leave it out'
        for number, one in enumerate(team.witnesses)
        if one.squad not in ('', *squads)
    ]:
        raise file_error(path, mistakes)
    witnessed = {squad for name, squad in team.member_squads().items() if team.is_witness(name)}
    if team.coordination.voters == 'witnesses' and (bare := sorted({*squads} - witnessed)):
        who = f'squad {bare[0]}' if witnessed else 'the team'
        mistake = (
            f'coordination.voters is witnesses, but {who} has no witness; add one to `witnesses` '
            'for each squad, or write all or auto'
        )
        raise file_error(path, [mistake])
    world_file = find_config(team.world, 'worlds', beside=path.parent)
    world = read_world(world_file)
    if mistakes := list(_unknown_to_the_world(team, world)):
        raise file_error(path, mistakes)
    world = _for_team(team, world, world_file, team.world)
    for message in with_lines(world_file, blocked_lanes(world)):
        warn(message)
    robots = (one.model_copy(update={'level': world.level_of(one.level)}) for one in team.robots)
    return team.model_copy(update={'robots': tuple(robots)}) if world.levels else team, world


def with_models(team: Team, path: Path) -> Team:
    """The team of a file, in which each robot has the size and the battery of its model unless it
    states its own. Raises ConfigurationError if a model file cannot be read."""
    robots, read = list(team.robots), cache(read_model)
    decelerations = []
    for number, robot in enumerate(team.robots):
        if robot.model in SHIPPED_MODELS:
            continue
        try:
            found = find_config(robot.model, 'robots', beside=path.parent)
        except ConfigurationError as error:
            raise file_error(path, [f'robots[{number}].model: {error}']) from error
        model, _ = read(str(found))
        decelerations.append(model.deceleration)
        size = model.model_dump(include={'radius_m', 'height_m'}, exclude_none=True)
        size |= robot.body.model_dump(exclude_unset=True) if robot.body else {}
        motion = model.model_dump(include={'battery_j'}, exclude_none=True)
        motion |= robot.own_motion
        own = {'model': str(found), 'body': BodyBounds(**size), 'motion': Motion(**motion)}
        robots[number] = robot.model_copy(update=own)
    body, stated = team.body, [one for one in decelerations if one is not None]
    if stated and 'deceleration' not in body.model_fields_set:
        default = [body.deceleration] * (len(stated) < len(robots))
        body = body.model_copy(update={'deceleration': min(stated + default)})
        if None in decelerations:  # It still counts as unstated for those models.
            body.model_fields_set.discard('deceleration')
    return team.model_copy(update={'robots': tuple(robots), 'body': body})


def read_world_of(team: Team, path: Path) -> World:
    """Read a stored version of a team's site; ConfigurationError lists every mistake."""
    return _for_team(team, read_stored_world(path), path, path.name)


def _for_team(team: Team, world: World, world_file: Path, name: str) -> World:
    if len(world.places) > 1 and not (world.lanes or world.lifts):
        raise ConfigurationError(
            f'{name}: lanes: there are none, so nobody gets from one place to another; '
            '`muster sim world roadmap` finds some'
        )
    people = (team.people or People()).config()
    if world.speed_limits or world.lifts or world.areas or people.distance_m:
        world = world.model_copy(update={'planning_speed': team.motion.speed})
        world.take_delays(lane_delays(world, team.body_of(), people, team.motion.speed))
    if mistakes := list(blocked_places(world)):
        raise file_error(world_file, mistakes)
    return world


def _unknown_to_the_world(team: Team, world: World) -> Iterator[str]:
    yield from station_mistakes(team.stations, world.places)
    if team.vda5050 is not None:
        yield from team.vda5050.mistakes_in_world(world.places, world.levels)
    for number, robot in enumerate(team.robots):
        if robot.home and robot.home not in world.places:
            yield (
                f'robots[{number}].home is {robot.home!r}, which is no place of the world '
                f'{team.world}; name one of its places, or leave it out'
            )
        if robot.level and robot.level not in world.levels:
            yield (
                f'robots[{number}].level is {robot.level!r}, but the levels of the world '
                f'{team.world} are {", ".join(world.levels) or "none"}; name one, or leave it out'
            )


def _with_squads(team: Team) -> Team:
    """Put robots that name no squad into one, the same on every robot that reads the file."""
    if all(robot.squad for robot in team.robots):
        return team
    profiles = {
        robot.name: RobotProfile(squad=robot.squad, capabilities=robot.capabilities)
        for robot in team.robots
    }
    places = {robot.name: Pose2D(*robot.start) for robot in team.robots}
    # Names that begin like that of the team are for groups above the squads.
    prefix = 'squad' if team.team != 'squad' else 'robots'
    squads = form_squads(profiles, places, prefix, team.between_squads.sizes)
    robots = tuple(one.model_copy(update={'squad': squads[one.name]}) for one in team.robots)
    return team.model_copy(update={'robots': robots})
