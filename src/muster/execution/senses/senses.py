# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All inputs of one body together: what its skills see, and whether it is fit for work."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping

from muster.core.floor.people import PeopleConfig
from muster.core.health.handicaps import Handicap, Handicaps
from muster.core.types import FALLEN, Pose2D, RobotReport, separation
from muster.execution.policy_link import PolicyLink
from muster.execution.senses.battery import BatteryGauge
from muster.execution.senses.detections import CAMERA_GRACE_S, Detections
from muster.execution.senses.inputs import BATTERY, INFERENCE, IS_HOLDING, OBJECTS, Setup
from muster.execution.senses.locator import NOT_LOCALISED, Locator
from muster.execution.senses.odometry import OdometryTrack
from muster.execution.senses.posture import Posture
from muster.execution.senses.ranges import RangeInputs
from muster.execution.skills import CAMERA, TOP_SPEED, BodyView, Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.separation import keeps_separation

NEIGHBOURS_S = 2.0
"""[s] for which a reading of `neighbours` shows that the robot senses others."""
AT_M, AT_RAD = 0.3, 0.3
"""Within which a localiser has taken a pose that it was given."""
PICTURE_S = 0.5
"""[s] age up to which a skill gets a picture."""
HEALTH, DETECTORS = 'health', 'detectors'
"""The sources of the handicaps that the robot's fault tree and its old detections impose."""


class Senses:
    """One thread passes readings to its parts; any thread may ask for `flaw` and `report`.

    Parameters
    ----------
    level : on which the robot is, until its driver names another.
    levels : of the world.
    detections : makes that part, for a driver that extends it.
    """

    def __init__(
        self,
        setup: Setup,
        level: str = '',
        levels: Collection[str] = (),
        detections: Callable[[Setup, OdometryTrack], Detections] = Detections,
    ) -> None:
        self.setup, self.levels = setup, levels
        self.odometry = OdometryTrack(setup, level)
        self.locator = Locator(setup.time)
        """A driver may replace it by one that reaches a localiser, or has a saved fix."""
        self.posture = Posture()
        self.detections = detections(setup, self.odometry)
        self.ranges: RangeInputs | None = None
        """None on a robot that cannot have range sensors."""
        self.battery = BatteryGauge()
        self.handicaps = Handicaps()
        self.stated_limits: dict[str, Handicap] = {}
        """The restrictions of other nodes, which a driver keeps for the robot's next process."""
        self.is_localising = False
        """It has changed level, and is not localised there yet."""
        self.lost = ''
        """Why that has failed."""
        self.defect = ''
        """What the driver itself knows to keep the body from working."""
        self.setting_problem = ''
        """Why the robot cannot work with its files."""
        self.unheard_input = ''
        """Why a publisher of obstacles, people or limits cannot be heard."""
        self.output_problem = ''
        """Why no driver hears the robot's commands."""
        self.obstacles: tuple[Pose2D, ...] = ()
        """Those that its skills have met recently."""
        self.waits_for_person: complex | None = None
        """Where a remembered person holds the body up, at a place that no look has shown."""
        self.picture = b''
        """The camera's newest JPEG, while a skill asks for one."""
        self.policies: Mapping[str, PolicyLink] = {}
        self.top_speed = TOP_SPEED
        self._needs_battery = False
        self._people: PeopleConfig | None = None
        self._expects_people = False
        self._unknown_level = ''
        self._most_loads, self._has_own_hands = 1, False
        self._allowed_at: dict[str, float] = {}
        """By the source of limits that `wait_for` names: when it last let the body move."""

    def require(self, names: Collection[str]) -> None:
        """Work only with current readings of the battery and the detectors that are named."""
        self._needs_battery = BATTERY in names
        self.detections.require(names)

    def wait_for(self, source: str) -> None:
        """Stay fit while this camera ladder makes the body stand for a short time."""
        self._allowed_at[source] = -math.inf

    def expect_ladder(
        self,
        name: str,
        safe_speed_factor: float | None,
        max_age_s: float = 0.0,
        has_neighbours: bool = False,
        has_sightings: bool = False,
    ) -> None:
        """Rely on a ladder, and keep to its safe speed, if it has one, whenever it is silent. The
        other parameters describe its camera."""
        if safe_speed_factor is not None:
            self.handicaps.expect(INFERENCE + name, safe_speed_factor)
        if has_neighbours:
            self.wait_for(INFERENCE + name)
        self.detections.expect_camera(max_age_s, has_neighbours, has_sightings, name)

    def expect_people(self, people: PeopleConfig | None, world: World) -> None:
        """Require a source of people while the team or an area of the site has a separation."""
        self._people, self._expects_people = people, True
        is_kept = keeps_separation(people.distance_m if people else 0.0, world)
        self.detections.expect_people(people is not None or is_kept, is_kept)

    def follow_site(self, world: World) -> None:
        """Take another version of the site."""
        self.levels = tuple(world.levels)
        if self._expects_people:
            self.expect_people(self._people, world)

    def describe_hands(self, most_loads: int, are_own: bool) -> None:
        """Set how many loads the robot can hold, and whether the user's actions handle them."""
        self._most_loads, self._has_own_hands = most_loads, are_own

    def hear_odometry(
        self,
        velocity: Twist2D,
        stamp_s: float,
        pose: Pose2D | None,
        variance: float = 0.0,
        frame: str = '',
        problem: str = '',
    ) -> None:
        """Take a reading, whose pose is None if it is not finite.

        Parameters
        ----------
        variance : [m^2] of the position.
        frame, problem : for a pose that is not in the map, its frame and the reason.
        """
        locator, odometry = self.locator, self.odometry
        if pose is not None and (pose := locator.place(pose, variance, frame)) is None:
            remedy = 'or say where the robot stands with `muster locate`'
            odometry.problem = f'{NOT_LOCALISED}: {problem}; {remedy}'
            return
        if level := locator.restored_level:
            locator.restored_level = ''
            if level in self.levels:
                odometry.change_level(level)
        odometry.sigma_m = locator.sigma_m
        odometry.hear(pose, velocity, stamp_s)

    def is_at(self, pose: Pose2D) -> bool:
        """Whether the robot has taken a pose that it was given."""
        here = self.odometry.pose
        is_turned = abs(math.remainder(pose.yaw - here.yaw, math.tau)) > AT_RAD
        is_open = is_turned or bool(self.odometry.problem) or self.locator.awaits_estimate
        return separation(pose, here) <= AT_M and not is_open

    def trust_pose(self) -> None:
        """An operator has located the robot, or confirmed its pose."""
        self.lost, self.is_localising = '', False

    def hear_holding(self, is_holding: bool) -> None:
        self.posture.is_holding = is_holding
        self.detections.watches[IS_HOLDING].hear(is_holding, self.setup.time())

    def hear_picture(self, jpeg: bytes, age_s: float) -> None:
        """Take the camera's newest picture. A skill gets it only if it shows the present."""
        self.picture = jpeg if age_s <= PICTURE_S else b''

    def hear_limits(
        self, source: str, speed_factor: float, lost: Collection[str] = (), reason: str = ''
    ) -> None:
        """Take the limits that a driver or a ladder states, and its lost capabilities."""
        speed = min(max(speed_factor, 0.0), 1.0)
        if math.isnan(speed_factor):
            speed, reason = 0.0, f'the speed_factor of {source!r} is not a number'
        source = f'node {source}' if source in (HEALTH, DETECTORS) else source
        handicap = Handicap(speed, frozenset(lost), reason)
        if source.startswith(INFERENCE):  # Its silence is that of a model, even if undeclared.
            self.handicaps.expect(source, 1.0)
        elif handicap.restricts:
            self.stated_limits[source] = handicap
        else:
            self.stated_limits.pop(source, None)
        self.note(source, handicap)

    def restore_limits(self, stated: Mapping[str, Handicap]) -> None:
        """Take the `stated_limits` of the robot's last process."""
        for source, one in stated.items():
            self.hear_limits(source, one.speed_factor, one.lost_capabilities, one.reason)

    def lift_limits(self) -> list[str]:
        """End the restrictions of silent sources for an operator, and name those sources."""
        lifted = self.handicaps.lift_silent(self.setup.work_time())
        self.stated_limits = {k: x for k, x in self.stated_limits.items() if k not in lifted}
        return lifted

    def hear_level(self, level: str) -> None:
        """A level that the world lacks makes the robot unfit."""
        self._unknown_level = '' if level in self.levels else level
        if level in self.levels:
            self.change_level(level)

    def change_level(self, level: str) -> None:
        """The robot is on another level of the world now."""
        if level != self.odometry.pose.level:
            self.locator.change_level(level)
        self.odometry.change_level(level)

    def forget(self) -> None:
        """An operator has located the robot, or has looked: drop what it only remembers."""
        self.detections.forget()
        if self.ranges is not None:
            self.ranges.forget()

    def note(self, source: str, handicap: Handicap) -> None:
        """Take what a source says keeps the body below its best."""
        now = self.setup.work_time()
        self.handicaps.note(source, handicap, now)
        if handicap.speed_factor and source in self._allowed_at:
            self._allowed_at[source] = now

    def handicap(self) -> Handicap:
        """What keeps the body below its best at present."""
        return self.handicaps.together(self.setup.work_time())

    def look(self, looks: bool) -> None:
        """Set whether a skill wants the camera's sightings."""
        self.detections.look(looks)

    def view(self, now_s: float) -> BodyView:
        """What a skill sees; `now_s` is node time."""
        setup, odometry, posture, seen = self.setup, self.odometry, self.posture, self.detections
        # What the fault tree says is lost counts for later work: a limping robot ends its task.
        bodily = self.handicaps.together(setup.work_time(), without=HEALTH)
        silent, ranges, now = seen.failed(), self.ranges, setup.time()
        fault = self.lost or (seen.problem if silent else '') or self._range_problem
        scanned, walls = (None, None) if ranges is None else (ranges.scanned, ranges.walls)
        seen.take_scan(scanned, walls, posture.is_holding)
        return BodyView(
            now_s=now_s,
            pose=odometry.pose,
            velocity=odometry.velocity,
            battery=self.battery.charge,
            is_fallen=posture.is_fallen,
            neighbours=seen.neighbours(silent),
            objects={} if OBJECTS in silent else seen.objects,
            sight=seen.sight,
            is_holding=posture.is_holding,
            held=seen.held,
            most_loads=self._most_loads,
            has_own_hands=self._has_own_hands,
            recognises_loads=setup.has_source(OBJECTS),
            senses_holding=posture.is_holding or setup.has_source(IS_HOLDING),
            is_sitting=posture.is_sitting,
            sensed_age_s=odometry.age_s(),
            lost_capabilities=bodily.lost_capabilities,
            top_speed=self.top_speed,
            senses_others=now - seen.neighbours_at < NEIGHBOURS_S,
            ranges=ranges.ranges(seen.walkers()) if ranges is not None else None,
            pose_sigma_m=odometry.sigma_m,
            pose_time_s=odometry.measured_s,
            fault=fault,
            silent_input=_listed(silent) if silent else '',
            is_localising=self.is_localising,
            policies=self.policies,
            picture=self.picture,
            people=seen.people(silent),
            remembered=seen.remembered(),
            seen_floor=seen.seen_floor(),
        )

    def report(self, flaw: str) -> RobotReport:
        """What the coordinator is told of a body that `flaw` keeps from working, if any."""
        handicap = self.handicap()
        return RobotReport(
            pose=self.odometry.pose,
            battery=self.battery.charge,
            is_fit=not flaw,
            unfit_reason=flaw,
            has_fallen=self.posture.is_fallen,
            lost_capabilities=tuple(sorted(handicap.lost_capabilities)),
            speed_factor=handicap.speed_factor or 1.0,
            obstacles=self.obstacles,
            is_limping=handicap.is_limping,
            is_battery_known=self.battery.is_known(self.setup.time()),
        )

    def flaw(self, sensing_timeout_s: float, least_battery: float) -> str:
        """Why the body is not up to any work; empty when it is."""
        return (
            self.defect
            or self.odometry.flaw(sensing_timeout_s)
            or self._posture_problem()
            or self.lost
            or self.detections.problem
            or self._battery_problem(least_battery)
            or self._order_to_stand()
            or self._range_problem
            or self.setting_problem
        )

    @property
    def _range_problem(self) -> str:
        return self.unheard_input or (self.ranges.problem if self.ranges is not None else '')

    def _posture_problem(self) -> str:
        if self._unknown_level:
            known = ', '.join(self.levels)
            return f'its driver reports the level {self._unknown_level!r}; the world has {known}'
        return FALLEN if self.posture.is_fallen else ''

    def _battery_problem(self, least: float) -> str:
        if self._needs_battery and not self.battery.is_known(self.setup.time()):
            return f'its charge is unknown: check the driver of {BATTERY}'
        return f'battery below {least:.0%}' if self.battery.charge < least else ''

    def _order_to_stand(self) -> str:
        now = self.setup.work_time()
        awaited = [name for name, at in self._allowed_at.items() if now - at <= CAMERA_GRACE_S]
        handicap = self.handicaps.together(now, without=awaited)
        return '' if handicap.speed_factor else handicap.reason or 'it must stand'


def _listed(inputs: Collection[str]) -> str:
    """Skills know all cameras by one name."""
    return ', '.join(dict.fromkeys(CAMERA if x.startswith(CAMERA) else x for x in inputs))
