# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a body is and has been, by its odometry.

A reading that is not finite, or that repeats the last, is ignored: a broken sensor then shows as
one that has fallen silent.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from collections import deque
from operator import itemgetter

from muster.core.health.stamp_age import AHEAD_S
from muster.core.types import Pose2D
from muster.execution.senses.inputs import Delay, Setup, Stamps
from muster.execution.values import Twist2D

MOTION_S = 0.25
"""[s] of poses that show whether the body moves."""
STILL_M_S, STILL_RAD_S = 0.12, 0.15
"""Up to which a body stands: a humanoid may sway and step on the spot."""
PAST_POSES = 2000


class OdometryTrack:
    """Follows one body, which starts on `level`."""

    def __init__(self, setup: Setup, level: str = '') -> None:
        self.pose = Pose2D(0.0, 0.0, 0.0, level)
        self.velocity = Twist2D()
        self.sigma_m = 0.0
        """[m] standard deviation of the position; 0 if nobody states one."""
        self.problem = ''
        """Why the driver could not place its newest reading in the map."""
        self._heard_at = -math.inf
        self.measured_s: float | None = None
        """When the pose was measured, on a clock that is at least as fast as the stamps."""
        self._setup = setup
        self._stamps, self._delay = Stamps(), Delay(setup)
        self._late_s = 0.0
        self._stamp_s = 0.0
        self._past: deque[tuple[float, float, Pose2D]] = deque(maxlen=PAST_POSES)
        """When each pose arrived, and when it was measured."""

    def hear(self, pose: Pose2D | None, velocity: Twist2D, stamp_s: float) -> None:
        """Take a pose in the map, or None for one that is not finite. Its level does not count."""
        self.problem = ''
        if self._stamps.repeats(stamp_s, pose) or pose is None:
            return
        if not math.isfinite(velocity.vx + velocity.vy + velocity.wz):
            return
        if pose.level != self.pose.level:
            pose = Pose2D(pose.x, pose.y, pose.yaw, self.pose.level)
        now, measured_s = self._setup.time(), 0.0
        if self.measured_s is not None:
            # Readings that were held up arrive together, so their stamps count too.
            measured_s = self.measured_s + max(now - self._heard_at, stamp_s - self._stamp_s)
        self._past.append((now, measured_s, pose))
        self.pose, self.velocity, self.measured_s = pose, velocity, measured_s
        self._stamp_s, self._heard_at, self._late_s = stamp_s, now, self._delay.of(stamp_s, now)

    def change_level(self, level: str) -> None:
        self.pose = Pose2D(self.pose.x, self.pose.y, self.pose.yaw, level)

    @property
    def was_heard(self) -> bool:
        """Before the first reading, the pose means nothing."""
        return self.measured_s is not None

    def age_s(self) -> float:
        """[s] since the newest reading should have arrived; infinite before the first."""
        return self._setup.time() - self._heard_at + self._late_s

    def flaw(self, timeout_s: float) -> str:
        """Why the body cannot work with this odometry; empty if it can."""
        age_s = self.age_s()
        if age_s <= timeout_s:
            return ''
        if math.isinf(age_s):
            return self.problem or 'no odometry yet'
        if age_s - self._late_s <= timeout_s:
            return 'its odometry arrives late: check its driver, and synchronise its clock'
        return self.problem or f'no odometry for more than {timeout_s:.1f} s'

    def motion(self) -> str:
        """How the body moves, in words; empty if it stands, or has no current odometry."""
        if len(self._past) < 2 or self.age_s() > 2 * MOTION_S:
            return ''
        _, now, pose = self._past[-1]
        older = (one for one in reversed(self._past) if now - one[1] >= MOTION_S)
        _, then, before = next(older, self._past[0])
        seconds = max(now - then, MOTION_S)
        speed = math.hypot(pose.x - before.x, pose.y - before.y) / seconds
        rate = abs(math.remainder(pose.yaw - before.yaw, math.tau)) / seconds
        is_still = speed <= STILL_M_S and rate <= STILL_RAD_S
        return '' if is_still else f'{speed:.1f} m/s and {rate:.1f} rad/s'

    def stop_doubt(self) -> str:
        """Why `motion` cannot show that a stopped body stands; empty if it can."""
        if self.was_heard and self.age_s() > self._setup.timeout_s():
            return 'its odometry is silent, so nothing shows that the body stands: look at it'
        return ''

    def remembers(self, age_s: float) -> bool:
        """Whether it knows where the body was so long ago."""
        return self.was_heard and self._past[0][0] <= self._setup.time() - age_s

    def pose_before(self, age_s: float) -> Pose2D:
        """Where the body was so long ago, or as near to that time as is known. It needs a
        reading."""
        at = bisect_left(self._past, self._setup.time() - age_s, key=itemgetter(0))
        return self._past[min(at, len(self._past) - 1)][2]

    def clocks(self, now: float) -> tuple[float, ...]:
        """What the clocks show by which a detector may stamp. It may share that of the odometry,
        on another computer."""
        own = self._setup.node_time()
        if not self._stamp_s:
            return (own,)
        other = self._stamp_s + now - self._heard_at
        return (own,) if abs(other - own) <= AHEAD_S else (own, other)
