# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the robot's sensors last told, for its skills and for its coordinator."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Collection
from functools import partial
from pathlib import Path
from typing import Any

from muster_msgs.msg import BodyLimits
from nav_msgs.msg import Odometry
from rclpy.lifecycle import LifecycleNode
from sensor_msgs.msg import BatteryState, Temperature
from std_msgs.msg import Bool, String

from muster.core.health.handicaps import Handicap, Handicaps
from muster.core.types import Pose2D, RobotReport, separation
from muster.execution.skills import BodyView, Twist2D
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.stamps import Stamps, node_time, seconds
from muster.ros.base.steady import steady_now
from muster.ros.base.work_time import WorkTime
from muster.ros.skills.battery import BatteryGauge
from muster.ros.skills.detections import CAMERA_GRACE_S, Detections
from muster.ros.skills.localisation import MAP, TIMEOUT_S, Localisation
from muster.ros.skills.locator import Locator
from muster.ros.skills.transform_tree import TransformError

NEIGHBOURS_S = 2.0
"""[s] for which a message on `neighbours` shows that the robot senses others."""
MOTION_S = 0.25
"""[s] of poses that show whether the body moves."""
STILL_M_S, STILL_RAD_S = 0.12, 0.15
"""Up to which a body stands: a humanoid may sway and step on the spot."""
AT_M, AT_RAD = 0.3, 0.3
"""Within which a localiser has taken a pose that it was given."""


class Body:
    """Subscribed on the skill server's thread; `report` may be asked for on any.

    Poses are converted to the map from the frame that their message names. Values that are not
    finite are ignored: a broken sensor then shows as one that has fallen silent. With
    `use_sim_time` silence is measured in simulated time: a simulator that stalls, with all that
    moves in it, is no broken sensor.

    Parameters
    ----------
    level : on which the robot is, until its driver names another.
    levels : of the world.
    transform_timeout_s : [s] age at which a transform expires.
    battery_scale : the `percentage` of a full battery; 0 to detect it.
    fix_file : keeps where an operator has located the robot, for its next process.
    sensing_timeout_s : [s] of silence of a detector that stop the body.
    """

    def __init__(
        self,
        node: LifecycleNode,
        fuse: Fuse,
        level: str = '',
        levels: Collection[str] = (),
        map_frame: str = MAP,
        transform_timeout_s: Callable[[], float] = lambda: TIMEOUT_S,
        battery_scale: Callable[[], float] = lambda: 0.0,
        fix_file: Path | None = None,
        sensing_timeout_s: Callable[[], float] = lambda: 1.0,
    ) -> None:
        is_simulated = bool(node.get_parameter('use_sim_time').value)
        self.time = partial(node_time, node) if is_simulated else steady_now
        self.work_time = WorkTime(node).now
        """[s] Never jumps, and passes as fast as the world does."""
        self.localisation = Localisation(
            node, node.get_namespace(), self.time, map_frame, transform_timeout_s, fuse.guard
        )
        self.locator = Locator(node, self.localisation, self.time, fuse.guard, fix_file)
        self.is_localising = False
        """It has changed level, and is not localised there yet."""
        self.lost = ''
        """Why that has failed."""
        self._track: deque[tuple[float, Pose2D]] = deque()
        """The newest poses, on a clock that is at least as fast as their stamps."""
        self._stamp_s = math.inf
        self._stamps = Stamps()
        self.frame_problem = ''
        """Why the newest odometry could not be placed in the map."""
        self.base_frame = 'base_link'
        self._sensed_at = -math.inf
        self._pose = Pose2D(0.0, 0.0, 0.0, level)
        self.levels = levels
        self._unknown_level = ''
        self.obstacles: tuple[Pose2D, ...] = ()
        """Those that its skills have met recently."""
        self._velocity = Twist2D()
        self.battery = BatteryGauge()
        self.needs_battery = False
        """The team file names the battery among its sensors."""
        self._battery_scale = battery_scale
        self.battery_temperature = math.nan
        """[C]; nan where nobody tells."""
        self.computer_temperature = math.nan
        """[C] likewise; the health of a robot with a thermometer of its own needs no message."""
        self._is_fallen = False
        self._is_holding = False
        self._is_sitting = False
        self._most_loads, self._has_own_hands = 1, False
        self._sources: set[str] = set()
        """The detectors' topics that have ever had a publisher."""
        self.detections = Detections(
            node, self.localisation, levels, self.time, sensing_timeout_s, fuse.guard
        )
        self.detections.level = level
        self._watches = self.detections.watches
        self.handicaps = Handicaps()
        self._allowed_at: dict[str, float] = {}
        """By the source of limits that `wait_for` names: when it last let the body move."""
        self._node = node
        sources: tuple[tuple[type, str, Callable[[Any], None]], ...] = (
            (Odometry, names.ODOMETRY, self._on_odometry),
            (BatteryState, names.BATTERY, self._on_battery),
            (Temperature, names.COMPUTER_TEMPERATURE, self._on_computer_temperature),
            (Bool, names.IS_FALLEN, self._on_fallen),
            (Bool, names.IS_HOLDING, self._on_holding),
            (Bool, names.IS_SITTING, self._on_sitting),
            (BodyLimits, names.LIMITS, self._on_limits),
            *([(String, names.LEVEL, self._on_level)] if levels else []),
        )
        self._subscriptions = [
            node.create_subscription(kind, topic, fuse.guard(callback), qos.SENSORS)
            for kind, topic, callback in sources
        ]
        self.odometry = self._subscriptions[0]

    def require(self, topics: Collection[str]) -> None:
        """Work only with current data on the topics that the team file names."""
        self.needs_battery = names.BATTERY in topics
        for topic, watch in self._watches.items():
            watch.is_expected |= topic in topics
        if names.PEOPLE in topics:
            self.detections.listen_for_people()

    def wait_for(self, source: str) -> None:
        """Stay fit while this camera ladder makes the body stand for a short time."""
        self._allowed_at[source] = -math.inf

    def describe_hands(self, most_loads: int, are_own: bool) -> None:
        """Set how many loads the robot can hold, and whether the user's actions handle them."""
        self._most_loads, self._has_own_hands = most_loads, are_own

    def _has_source(self, topic: str) -> bool:
        """A driver may publish only while it detects something, so a silent one counts too."""
        if topic not in self._sources and (
            self._watches[topic].is_expected
            or self._node.count_publishers(self._node.resolve_topic_name(topic))
        ):
            self._sources.add(topic)
        return topic in self._sources

    @property
    def detector_problem(self) -> str:
        """Why the robot cannot rely on its detectors; empty if it can."""
        return self.detections.problem

    def sensed_age(self) -> float:
        """[s] since the newest odometry; inf before the first."""
        return self.time() - self._sensed_at

    def handicap(self) -> Handicap:
        """What keeps the body below its best at present."""
        return self.handicaps.together(self.work_time())

    def note(self, source: str, handicap: Handicap) -> None:
        """Somebody in this process says what keeps the body below its best."""
        self.handicaps.note(source, handicap, self.work_time())
        if handicap.speed_factor and source in self._allowed_at:
            self._allowed_at[source] = self.work_time()

    def look(self, looks: bool) -> None:
        """Whether pictures are to be looked at from now on: detectors work for those alone who
        listen."""
        self.detections.look(looks)

    @property
    def is_localised(self) -> bool:
        """There has been odometry; before that, its pose means nothing."""
        return math.isfinite(self._sensed_at)

    @property
    def is_upright(self) -> bool:
        """It neither lies nor sits."""
        return not (self._is_fallen or self._is_sitting)

    @property
    def is_fallen(self) -> bool:
        return self._is_fallen

    @property
    def is_holding(self) -> bool:
        return self._is_holding

    def motion(self) -> str:
        """How the body moves, in words; empty if it stands, or has no current odometry."""
        if len(self._track) < 2 or self.sensed_age() > 2 * MOTION_S:
            return ''
        (then, before), (now, pose) = self._track[0], self._track[-1]
        seconds = max(now - then, MOTION_S)
        speed = math.hypot(pose.x - before.x, pose.y - before.y) / seconds
        rate = abs(math.remainder(pose.yaw - before.yaw, math.tau)) / seconds
        is_still = speed <= STILL_M_S and rate <= STILL_RAD_S
        return '' if is_still else f'{speed:.1f} m/s and {rate:.1f} rad/s'

    def is_at(self, pose: Pose2D) -> bool:
        """Whether the robot has taken a pose that it was given."""
        is_turned = abs(math.remainder(pose.yaw - self._pose.yaw, math.tau)) > AT_RAD
        is_open = is_turned or bool(self.frame_problem) or self.locator.awaits_estimate
        return separation(pose, self._pose) <= AT_M and not is_open

    @property
    def pose(self) -> Pose2D:
        """As last sensed."""
        return self._pose

    def change_level(self, level: str) -> None:
        """The robot is on another level of the world now."""
        if level != self._pose.level:
            self.locator.change_level(level)
        self._pose = Pose2D(self._pose.x, self._pose.y, self._pose.yaw, level)
        self.detections.level = level

    def view(self, now_s: float) -> BodyView:
        """What a skill sees; `now_s` is node time.

        What health says is lost counts for work to come alone: a robot that limps ends what it is
        at.
        """
        bodily = self.handicaps.together(self.work_time(), without=names.HEALTH)
        seen = self.detections
        silent = seen.failed()
        return BodyView(
            now_s=now_s,
            pose=self._pose,
            velocity=self._velocity,
            battery=self.battery.charge,
            is_fallen=self._is_fallen,
            neighbours=seen.neighbours(silent),
            objects={} if names.OBJECTS in silent else seen.objects,
            sight=seen.sight,
            is_holding=self._is_holding,
            held=seen.held,
            most_loads=self._most_loads,
            has_own_hands=self._has_own_hands,
            recognises_loads=bool(seen.objects) or self._has_source(names.OBJECTS),
            senses_holding=self._is_holding or self._has_source(names.IS_HOLDING),
            is_sitting=self._is_sitting,
            sensed_age_s=self.sensed_age(),
            lost_capabilities=bodily.lost_capabilities,
            senses_others=self.time() - seen.neighbours_at < NEIGHBOURS_S,
            pose_sigma_m=self.locator.sigma_m,
            pose_time_s=self._track[-1][0] if self._track else None,
            fault=self.lost or (self.detector_problem if silent else ''),
            silent_input=', '.join(silent),
            is_localising=self.is_localising,
            people=seen.people(silent),
        )

    def report(self, flaw: str) -> RobotReport:
        """What the coordinator is told: where the robot is, and what keeps it from working (if
        anything)."""
        handicap = self.handicap()
        return RobotReport(
            pose=self._pose,
            battery=self.battery.charge,
            is_fit=not flaw,
            unfit_reason=flaw,
            has_fallen=self._is_fallen,
            lost_capabilities=tuple(sorted(handicap.lost_capabilities)),
            speed_factor=handicap.speed_factor or 1.0,
            obstacles=self.obstacles,
            is_limping=handicap.is_limping,
            is_battery_known=self.battery.is_known(self.time()),
        )

    def flaw(self, sensing_timeout_s: float, least_battery: float) -> str:
        """Why the body is not up to any work; empty when it is."""
        age = self.sensed_age()
        if self.frame_problem and age > sensing_timeout_s:
            return self.frame_problem
        if math.isinf(age):
            return 'no odometry yet'
        if age > sensing_timeout_s:
            return f'no odometry for more than {sensing_timeout_s:.1f} s'
        if self._unknown_level:
            known = ', '.join(self.levels)
            return f'its driver reports the level {self._unknown_level!r}; the world has {known}'
        if self._is_fallen:
            return 'fallen'
        if problem := self.lost or self.detector_problem:
            return problem
        if self.needs_battery and not self.battery.is_known(self.time()):
            return f'its charge is unknown: check the driver of {names.BATTERY}'
        if self.battery.charge < least_battery:
            return f'battery below {least_battery:.0%}'
        now = self.work_time()
        awaited = [name for name, at in self._allowed_at.items() if now - at <= CAMERA_GRACE_S]
        handicap = self.handicaps.together(now, without=awaited)
        if not handicap.speed_factor:
            return handicap.reason or 'it must stand'
        return ''

    def _on_odometry(self, message: Odometry) -> None:
        self.base_frame = message.child_frame_id or self.base_frame
        try:
            pose = self.locator.place(message)
        except TransformError as error:
            self.frame_problem = f'not localised: {error}'
            return
        self.frame_problem = ''
        twist = message.twist.twist
        velocity = Twist2D(twist.linear.x, twist.linear.y, twist.angular.z)
        if self._stamps.repeats(message.header.stamp, pose):
            return
        if pose is not None and all(map(math.isfinite, (velocity.vx, velocity.vy, velocity.wz))):
            level, self.locator.restored_level = self.locator.restored_level, ''
            level = level if level in self.levels else self._pose.level
            self._pose = Pose2D(pose.x, pose.y, pose.yaw, level)
            self._velocity = velocity
            self._extend_track(stamp_s := seconds(message.header.stamp))
            self.detections.level = level
            self.detections.note_pose(self._pose, message.child_frame_id, stamp_s)
            self._sensed_at = self.time()

    def _extend_track(self, stamp_s: float) -> None:
        """Messages that were held up arrive together, so their stamps count too."""
        track, passed_s = self._track, max(self.sensed_age(), stamp_s - self._stamp_s)
        track.append((track[-1][0] + passed_s if track else 0.0, self._pose))
        self._stamp_s = stamp_s
        while len(track) > 2 and (track[-1][0] - track[1][0] >= MOTION_S or len(track) > 500):
            track.popleft()

    def _on_level(self, message: String) -> None:
        self._unknown_level = '' if message.data in self.levels else message.data
        if message.data in self.levels:
            self.change_level(message.data)

    def _on_battery(self, message: BatteryState) -> None:
        self.battery.read(message, self.time(), self._battery_scale())
        self.battery_temperature = float(message.temperature)

    def _on_computer_temperature(self, message: Temperature) -> None:
        self.computer_temperature = message.temperature

    def _on_fallen(self, message: Bool) -> None:
        self._is_fallen = message.data

    def _on_sitting(self, message: Bool) -> None:
        self._is_sitting = message.data

    def _on_limits(self, message: BodyLimits) -> None:
        speed, reason = min(max(float(message.speed_factor), 0.0), 1.0), message.reason
        if math.isnan(message.speed_factor):
            speed, reason = 0.0, f'the speed_factor of {message.source!r} is not a number'
        if message.source.startswith(f'{names.INFERENCE_NODE}/'):
            self.handicaps.expect(message.source, 1.0)
        self.note(message.source, Handicap(speed, frozenset(message.lost_capabilities), reason))

    def _on_holding(self, message: Bool) -> None:
        self._is_holding = message.data
        self._watches[names.IS_HOLDING].hear(message.data, self.time())
