# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whether a body's pose can be trusted within the bound that invariant I9 rests on.

After a jump nobody knows whether the old or the new pose is right. The body then stands, and holds
both places, until the pose jumps back or an operator says where the robot is. A new process has no
old pose, so the traffic controller judges its first one by the ledger.

A robot stops, returns its work and gives the reason in `muster status` in three cases:

- Its pose jumps by more than 0.5 rad, or by more than 0.25 m and twice `pose_error_m` and twice
  its recent standard deviation, beyond what a body can move meanwhile: The pose jumps back, or you
  locate the robot, or accept the new pose with `muster locate ROBOT --confirm`.
- After a restart, its first pose is further than 0.25 m and twice `pose_error_m` from the floor
  that the ledger has for it. Or it reports its `start` or the map's origin, as odometry does after
  a power cut, and was not there: Its pose agrees with that floor, or you locate it or accept the
  pose.
- The standard deviation of its position exceeds `pose_limit_m` (0.5 m): The deviation is below
  that limit again.

Meanwhile it holds both its old floor and the place that it reports, and the leader raises
`pose_doubted`. The ledger records a jump, so a restart does not end the doubt. It records no
heading: locate a robot that was turned while it was off. A restarted robot does not walk before a
leader has judged its pose. One that has never reported, or whose floor was cleared, is believed.

A standard deviation above `pose_error_m` widens the robot's floor by twice the excess. All planned
routes then keep that much more distance for each of the two most uncertain robots, which can close
narrow passing places. The standard deviation comes from the covariance of `odom`, unless a
localiser corrects that through tf.
"""

from __future__ import annotations

import cmath
import math
from dataclasses import dataclass

from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.messages import UNKNOWN_LEVEL, Doubt, FloorGrant, Strip
from muster.core.types import Pose2D
from muster.execution.held_floor import HeldFloor
from muster.execution.pilot import STANDING
from muster.execution.skills import BodyView, Twist2D

JUMP_M, JUMP_RAD = 0.25, 0.5
"""[m] and [rad] between two readings that count as a jump, beyond what a body moves meanwhile."""
SPARE_SPEED, TURN_RATE = 0.5, 2.0
"""[m/s] above its usual speed, and [rad/s], at which a body may move when it is pushed."""
GAP_S, CREEPS_S = 1.5, 0.6
"""After a gap of so long [s] in the readings, the body has walked only for as long, and as fast,
as it was commanded. It may have been pushed for the second time [s]."""
FALLS_S = 2.0
"""[s] before a fall or a change of level in which a jump is a part of that."""
SETTLES_S = 2.0
"""[s] for which a pose that has jumped back must stay there. Two sources may take turns."""
MARGIN_STEP_CM = 2


@dataclass(frozen=True)
class Shift:
    """A rigid motion of the floor: a turn around the origin, and then an offset."""

    offset: complex = 0j
    turn: float = 0.0

    @classmethod
    def between(cls, source: Pose2D, target: Pose2D) -> Shift:
        """The motion that takes one pose to another."""
        turn = math.remainder(target.yaw - source.yaw, math.tau)
        turned = complex(source.x, source.y) * cmath.rect(1.0, turn)
        return cls(complex(target.x, target.y) - turned, turn)

    def apply(self, pose: Pose2D) -> Pose2D:
        at = complex(pose.x, pose.y) * cmath.rect(1.0, self.turn) + self.offset
        return Pose2D(at.real, at.imag, math.remainder(pose.yaw + self.turn, math.tau), pose.level)


class PoseCheck:
    """Follows the readings of one body."""

    def __init__(self, body: FloorConfig) -> None:
        self.problem = ''
        """Why the pose cannot be trusted, with the remedy; empty if it can."""
        self.doubt: Doubt | None = None
        """For the traffic controller."""
        self.is_checked = False
        """The traffic controller or an operator has accepted a pose of this process."""
        self.is_located = False
        """An operator has vouched for the next reading."""
        self.commanded_at = -math.inf
        """When the body was last told to move."""
        self._orders: list[tuple[float, float]] = []
        """The time and the speed [m/s] of each command that was faster than all later ones."""
        self.is_lost = False
        """The driver knows that the body is not localised."""
        self._body = body
        self._jump_m = max(JUMP_M, 2.0 * body.pose_error_m)
        self._limit_m = max(body.pose_limit_m, body.pose_error_m)
        self._last: tuple[Pose2D, float, float, float] | None = None
        """The newest reading, its time, the body's speed then, and when it arrived."""
        self._undo: Shift | None = None
        """Takes readings to where they would be without the jump."""
        self._jump = self._dispute = ''
        self._jumped_at = self._settles_at = -math.inf
        self._asked_at, self._excused_at = math.inf, -math.inf
        self._trusted_in_lift = False
        """The last trusted reading was taken during a ride."""
        self._reported: HeldFloor | None = None
        self._sigma = 0.0, -math.inf
        """[m] the highest recent standard deviation, and when it was last stated. A localiser may
        lower it a moment before its correction arrives."""

    @property
    def has_jumped(self) -> bool:
        """Nobody knows whether the pose before or after a jump is right."""
        return self._undo is not None

    def accept(self) -> None:
        """Trust the next reading, wherever it is."""
        self._last = self._undo = None
        self.is_located = True
        self.is_checked, self._dispute, self._settles_at = True, '', -math.inf

    def excuse(self, now: float) -> None:
        """The body is being lifted, by people or by a lift. That ends no earlier doubt."""
        self._last, self._excused_at = None, now
        if now - self._jumped_at < FALLS_S:
            self._undo, self._settles_at = None, -math.inf

    def note_command(self, command: Twist2D, now: float) -> None:
        """Take what the body is told in each period. Only that explains a move during a gap."""
        if command != STANDING:
            self.commanded_at, speed = now, math.hypot(command.vx, command.vy)
            while self._orders and self._orders[-1][1] <= speed:
                self._orders.pop()
            self._orders.append((now, speed))

    def heed(self, grant: FloorGrant | None, steady_now: float) -> None:
        """Take the controller's verdict on a pose that is not checked yet."""
        self._asked_at = min(self._asked_at, steady_now)
        if grant is None or grant.heard_at < self._asked_at:
            return
        self.is_checked = grant.recorded is None
        self._dispute = '' if grant.recorded is None else _dispute(grant.recorded)

    def update(self, view: BodyView, now: float) -> Pose2D:
        """Check a reading. Returns the pose whose floor the body is to hold."""
        pose = view.pose
        time = now - view.sensed_age_s if view.pose_time_s is None else view.pose_time_s
        if not math.isfinite(view.sensed_age_s + pose.x + pose.y):
            return pose
        self.is_located = False
        is_in_lift = self._excused_at == now and not view.is_localising
        if is_in_lift and self._trusted_in_lift:  # Any return to the shaft is a jump back.
            self._undo = None
        if view.is_fallen or (self._last is not None and self._last[0].level != pose.level):
            self.excuse(now)
        self._excused_at = -math.inf  # A site's clock may give two readings the same time.
        if self._last is not None and pose is not self._last[0] and not self._dispute:
            before, then, measured, arrived_at = self._last
            seconds, speed = max(time - then, 0.0), max(view.top_speed, measured)
            reach_m = seconds * (speed + SPARE_SPEED)
            if seconds > GAP_S:
                seconds = min(seconds, self._moves_for(self.commanded_at - arrived_at, speed))
                walked_m = min(seconds * speed, self._ordered_m(arrived_at, measured))
                reach_m = walked_m + CREEPS_S * SPARE_SPEED
            if self._undo is None:  # The body holds floor for an error of two deviations.
                reach_m += max(2.0 * self._sigma[0] - self._jump_m, 0.0)
            if self._differ(before, pose, reach_m, seconds * TURN_RATE):
                self._jumped_at = now if self._undo is None else self._jumped_at
                self._settles_at = now + SETTLES_S
                self._note_jump(before, pose)
        if self._undo is None:
            self._trusted_in_lift = is_in_lift
        sigma_m = min(self._limit_m, view.pose_sigma_m)
        if sigma_m >= self._sigma[0] or now - self._sigma[1] > SETTLES_S:
            self._sigma = sigma_m, now
        speed = math.hypot(view.velocity.vx, view.velocity.vy)
        self._last = (pose, time, speed, now - view.sensed_age_s)
        if self._undo is None and now < self._settles_at:
            return pose
        self.problem = self._dispute or (self._jump if self._undo is not None else '')
        if not (view.pose_sigma_m <= self._limit_m or self.problem):
            self.problem = (
                f'its pose is uncertain by more than pose_limit_m ({self._limit_m:g} m): run '
                '`muster locate`, improve its localisation, or raise that limit in the team file'
            )
        self.doubt = self._doubt(view)
        return pose if self._undo is None else self._undo.apply(pose)

    def _moves_for(self, ordered_s: float, speed: float) -> float:
        """Return [s] until the body stands, if its last command comes after `ordered_s`."""
        return max(ordered_s + self._body.reaction_s + speed / self._body.deceleration, 0.0)

    def _ordered_m(self, since: float, measured: float) -> float:
        """Return how far [m] the commands can have moved the body since a reading.

        `since` is the time of that reading, and `measured` its speed [m/s].
        """
        longest_s, fastest = 0.0, measured
        for at, speed in self._orders:
            seconds = self._moves_for(at - since, max(speed, measured))
            longest_s = max(longest_s, seconds)
            fastest = max(fastest, min(speed, seconds * self._body.deceleration))
        return longest_s * fastest if self._orders else math.inf

    def _doubt(self, view: BodyView) -> Doubt | None:
        needs_operator = self._undo is not None or view.is_localising or self.is_lost
        excess_m = min(self._limit_m, view.pose_sigma_m) - self._body.pose_error_m
        if excess_m <= 0.0 and not (needs_operator or self.problem):
            self._reported = None
            return None
        margin_cm = MARGIN_STEP_CM * max(math.ceil(200 * excess_m / MARGIN_STEP_CM - 1e-6), 0)
        if self._undo is None and view.pose_sigma_m <= self._limit_m:
            return Doubt(margin_cm, (), needs_operator)
        # The body stands, so its margin concerns only the routes that pass it.
        spot = self._reported = self._reported or HeldFloor(self._body, view.pose)
        spot.follow(view.pose, None)
        place = Strip.of(spot.level, spot.line, TRACK_M + margin_cm / 100)
        is_on_site = abs(spot.line[0]) < 1e9
        return Doubt(margin_cm if self._undo else 0, (place,) * is_on_site, needs_operator)

    def _differ(self, a: Pose2D, b: Pose2D, spare_m: float = 0.0, spare_rad: float = 0.0) -> bool:
        is_far = math.hypot(b.x - a.x, b.y - a.y) > self._jump_m + spare_m
        return is_far or abs(math.remainder(b.yaw - a.yaw, math.tau)) > JUMP_RAD + spare_rad

    def _note_jump(self, before: Pose2D, pose: Pose2D) -> None:
        trusted = before if self._undo is None else self._undo.apply(before)
        self._undo = Shift.between(pose, trusted) if self._differ(trusted, pose) else None
        degrees = abs(math.degrees(math.remainder(pose.yaw - trusted.yaw, math.tau)))
        self._jump = (
            f'its pose jumped by {math.hypot(pose.x - trusted.x, pose.y - trusted.y):.1f} m and '
            f'{degrees:.0f} degrees, to ({pose.x:.1f}, {pose.y:.1f}): say where the robot stands '
            'with `muster locate`, or accept this pose with `muster locate --confirm`'
        )


def _dispute(recorded: Strip) -> str:
    at, level = recorded.line[0], f' on {recorded.level}' if recorded.level else ''
    place = f'({at.real:.1f}, {at.imag:.1f}){level}'
    cause = f'it has restarted, and the team was last sure of it at {place}'
    if recorded.level == UNKNOWN_LEVEL:
        cause = 'the team was restored, and trusts no position'
    return (
        f'{cause}: say where the robot stands with `muster locate`, or accept its pose with '
        '`muster locate --confirm`'
    )
