# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Relates a robot's odometry and sensors to its floor frame: upright, on the floor under the body,
with x ahead.

The odometry may name any frame of the body as its child. The first of these places that frame:

1. The team file's `odometry_mount`.
2. tf to `base_footprint`, which is on the floor (REP-120).
3. tf to `base_link`, which is the body's centre.
4. The stated mount of a sensor whose frame is the child, or joined to it by tf.
5. tf to `pelvis`. Failing that, the child is the body's centre, and its x axis points ahead.

With 3 and 5, the height is that above the feet, if tf has them. Otherwise it is that above the
map's z = 0 at the first step. A `base_link` that is not clearly above that is on the floor. Any
other frame there may be a sensor whose odometry began at zero, so its readings count only once a
cloud has shown the floor.

Without feet, either height is a guess. Until a cloud or the height of a sensor confirms it, a
reading is refused if a wrong guess could make it hide an obstacle. That never holds for a scan,
whose returns all count.

A z in the map is taken for a height if it is 0.3 to 2.2 m. A cloud is then refused until it shows
the floor, and a camera without a mount is always refused. Where the frame is taken to be on the
floor, a cloud is used if its sensor is over 1 m above it. Otherwise it is refused if it has points
below the floor, or low ones within 3 m that are not under a taller thing. No sensor below the
floor is used.

Each odometry message tells how the body tilts, and readings are levelled with the tilt at their
stamps.
"""

from __future__ import annotations

import enum
import math
from bisect import bisect_left
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from operator import itemgetter

import numpy as np
from geometry_msgs.msg import Vector3
from nav_msgs.msg import Odometry

from muster.execution.senses.floor_plane import (
    NEAR_M,
    FloorFit,
    confirms_floor,
    fit_floor,
    rests_on_floor,
)
from muster.ros.base.stamps import seconds
from muster.ros.skills.body_height import AGREES_M, FOOT, SOLE_M, WalkingHeight
from muster.ros.skills.localisation import FLOOR_FRAME, Localisation, pose_from_msg
from muster.ros.skills.transform_tree import (
    LATE_S,
    Matrix,
    TransformError,
    blend,
    frame_name,
    from_angles,
    matrix_of,
)

BASE, PELVIS = 'base_link', 'pelvis'
RAISED_M = (0.3, 2.2)
"""[m] above the map's zero between which a frame is clearly in an upright body."""
WALKED_M = 1.0
"""[m] that a frame must move near that zero to be on the floor. Less may be a body that sits."""
TRUNK_M = 1.0
"""[m] by which no sensor of a humanoid is above its pelvis."""
LOOK_S = 1.0
"""[s] between two clouds of a sensor that are searched for the floor."""
UPRIGHT = math.cos(0.3)
DISCOVERY_S = 2.0
"""[s] for which the first poses wait for tf and mounts, which would make them jump."""
HISTORY_S, PAST_MESSAGES = 2.0, 1000
"""[s] for which transforms are to be kept, and how much of the odometry is."""
FROM_OPTICAL = from_angles(0.0, 0.0, 0.0, -math.pi / 2, 0.0, -math.pi / 2)
SAME = np.eye(4)
REMEDY = (
    f'publish tf from it to {FLOOR_FRAME}, or give the robot an odometry_mount in the team file'
)


class _Height(enum.Enum):
    """How well that of a sensor above the floor is known."""

    UNKNOWN = enum.auto()
    GUESSED = enum.auto()
    KNOWN = enum.auto()


@dataclass(frozen=True)
class _Anchor:
    """The frame that places the body. It is upright while the body stands."""

    kind: str
    """`FLOOR_FRAME`, `BASE`, `PELVIS`, or empty for the child of the odometry."""
    from_child: Matrix


@dataclass(frozen=True)
class _Stance:
    """The body at one message of its odometry."""

    frame: str
    """The map if tf leads there, and else that of the message."""
    pose: Matrix
    """Of the anchor, in that frame."""
    level: Matrix
    """From the anchor to the floor frame."""
    is_height_known: bool


class BodyFrame:
    """Serves one robot, on one thread. `localisation` must keep `HISTORY_S`.

    Parameters
    ----------
    time : [s] a clock that never jumps.
    on_mount : called with the odometry's child and its mount, if a file has stated that.
    """

    def __init__(
        self,
        localisation: Localisation,
        time: Callable[[], float],
        on_mount: Callable[[str, Matrix], None] = lambda child, mount: None,
    ) -> None:
        self.odometry_mount: Matrix | None = None
        """The pose of the odometry's child on the standing body, by the team file."""
        self.child, self.parent = BASE, ''
        """The frames of the odometry."""
        self.command_frame = BASE
        """The name for velocity commands, which are in the floor frame."""
        self.mounts: dict[str, Matrix | None] = {}
        """The frames of the range sensors, and their stated mounts."""
        self._localisation, self._time, self._on_mount = localisation, time, on_mount
        self._past: deque[tuple[float, Odometry]] = deque(maxlen=PAST_MESSAGES)
        self._reset()

    def _reset(self) -> None:
        self._past.clear()
        self._first_at = math.inf
        self._start: tuple[str, Matrix] = '', SAME
        """The frame that `_evidence` is about, and the child's first tilt on the body."""
        self._evidence = 0.0
        """Positive if the odometry counts from the child's first pose, and not from gravity."""
        self._is_raised: bool | None = None
        """Whether the anchor is above the floor; None until that has shown."""
        self._is_confirmed = False
        """A sensor has confirmed the height of the anchor."""
        self._kind = ''
        self._low_at: complex | None = None
        self._walking = WalkingHeight()
        self._doubts: dict[str, str] = {}
        """By a sensor's frame, how its cloud contradicts the floor, or fails to confirm it."""
        self._looked_at: dict[str, float] = {}

    def hear(self, message: Odometry) -> Odometry | None:
        """Return the odometry of the floor frame, or None while the first messages wait for tf.

        Raises
        ------
        TransformError
            if a transform that places the body has expired.
        """
        if pose_from_msg(message.pose.pose) is None:
            return message
        frames = frame_name(message.child_frame_id) or BASE, frame_name(message.header.frame_id)
        if frames != (self.child, self.parent):
            self.child, self.parent = frames
            self._reset()
        stamp_s, kind = seconds(message.header.stamp), _kind_of(self.child)
        if self._past and stamp_s <= self._past[-1][0]:
            self._past.clear()  # Its clock was set back, or it does not stamp.
        self._past.append((stamp_s, message))
        self._first_at, self.command_frame = min(self._first_at, self._time()), self.child
        is_base = kind in (BASE, FLOOR_FRAME)
        if not is_base:
            self._localisation.follow_frame(self.child)
        anchor, q = self._anchor(stamp_s), message.pose.pose.orientation
        if is_base and anchor.from_child is SAME and q.x**2 + q.y**2 < 0.5:
            return message
        is_open = not is_base and anchor.kind != FLOOR_FRAME
        if is_open and self._time() - self._first_at < DISCOVERY_S:
            return None
        stance = self._stance(message, anchor, is_new=True)
        if stance.level[2, 2] < UPRIGHT or anchor.from_child is not SAME:
            self.command_frame = FLOOR_FRAME
        result = _odometry_of(stance, stance.level @ anchor.from_child, message)
        result.child_frame_id = self.command_frame
        if self.parent in ('', stance.frame):  # What a localiser corrects is less uncertain.
            result.pose.covariance = message.pose.covariance
        return result

    @property
    def newest_s(self) -> float:
        """The stamp of the newest odometry."""
        return self._past[-1][0] if self._past else -math.inf

    def carries(self, frame: str) -> bool:
        """Whether a frame is a part of the body."""
        if not (self._past and frame):
            return False
        return frame == self.child or self._localisation.joins(frame, self.child, self.parent)

    def expect(self, frame: str, stated: Matrix | None) -> None:
        """Note a sensor, whose stated mount may place the odometry too."""
        self.mounts[frame] = stated
        self._localisation.follow_frame(frame if stated is None and frame != self.child else '')

    def place(self, frame: str, stamp_s: float) -> Matrix:
        """Like `mount_of`, for readings whose height does not matter."""
        return self._from_frame(frame_name(frame), stamp_s, None)[0]

    def mount_of(
        self,
        frame: str,
        stamp_s: float,
        stated: Matrix | None = None,
        to_child: Matrix | None = None,
    ) -> Matrix:
        """The transform from a sensor's frame to the floor frame, at the stamp of a reading.

        Parameters
        ----------
        frame : empty for the child of the odometry.
        stated : the pose of the sensor on the standing body, in place of tf.
        to_child : the transform to the odometry's child, if the caller has looked that up.

        Raises
        ------
        TransformError
            with the cause and the remedy, if it is not known.
        """
        frame = frame_name(frame)
        self.expect(frame, stated)
        mount, height = self._from_frame(frame, stamp_s, stated, to_child)
        if problem := self._doubts.get(frame):
            raise TransformError(problem)
        # A camera that is taken to be too high places people too far away.
        may_be_lower = to_child is not None and height is _Height.GUESSED and self._is_raised
        if height is _Height.UNKNOWN or may_be_lower:
            raise TransformError(self._unknown_height)
        return mount

    @property
    def _unknown_height(self) -> str:
        return (
            f"nothing says how high the odometry's frame {self.child!r} is above the floor: "
            f'{REMEDY}'
        )

    def check(self, frame: str, stamp_s: float, points: Matrix, stated: Matrix | None) -> None:
        """Take each cloud before its use. It calls `look` when that is due, or a guess matters."""
        frame, now = frame_name(frame), self._time()
        self.expect(frame, stated)
        is_due = now - self._looked_at.get(frame, -math.inf) >= LOOK_S
        if is_due or (frame not in self._doubts and self._rests_on_guess(frame, stamp_s, points)):
            self.look(frame, stamp_s, points)
            self._looked_at[frame] = now

    def _rests_on_guess(self, frame: str, stamp_s: float, points: Matrix) -> bool:
        if self._is_confirmed:
            return False
        mount, height = self._from_frame(frame, stamp_s, self.mounts[frame])
        return height is _Height.GUESSED and (
            self._is_raised or rests_on_floor(points @ mount[:3, :3].T + mount[:3, 3])
        )

    def look(self, frame: str, stamp_s: float, points: Matrix) -> FloorFit:
        """Check the floor against a cloud. Its frame must be among the `mounts`.

        Raises
        ------
        TransformError
            if the frame is not connected to the body.
        """
        frame = frame_name(frame)
        mount, _ = self._from_frame(frame, stamp_s, self.mounts[frame])
        fit = fit_floor(seen := points @ mount[:3, :3].T + mount[:3, 3])
        self._doubts.pop(frame, None)
        if fit.is_sunken:
            depth_m = -fit.other.height_m if fit.other else 0.0
            how = f'shows a floor {depth_m:.2f} m' if depth_m > 0.0 else 'has many points'
            self._doubts[frame] = (
                f"the cloud {how} below the expected floor, so the sensor or the odometry's frame "
                f"{self.child!r} is placed wrongly: correct the sensor's mount, {REMEDY}"
            )
        if self._past and self.mounts[frame] is None:
            newest_s, message = self._past[-1]
            anchor = self._anchor(newest_s)
            height_m = self._stance(message, anchor).pose[2, 3]
            if confirms_floor(seen, fit) and (self._is_raised or anchor.kind != PELVIS):
                self._is_raised, self._is_confirmed = bool(self._is_raised), True
            elif fit.other and anchor.kind == BASE and abs(fit.other.height_m - height_m) < 0.05:
                # It may be on a floor that lies above the map's zero.
                self._is_raised, self._is_confirmed = False, False
        if frame not in self._doubts and self._rests_on_guess(frame, stamp_s, points):
            self._doubts[frame] = self._unknown_height
        return fit

    def _from_frame(
        self, frame: str, stamp_s: float, stated: Matrix | None, to_child: Matrix | None = None
    ) -> tuple[Matrix, _Height]:
        if to_child is None:
            links = self._localisation
            to_child = links.around(frame, self.child, stamp_s) if stated is None else stated
        if not self._past:
            return to_child, _Height.KNOWN
        after = bisect_left(self._past, stamp_s, key=itemgetter(0))
        if after == len(self._past) or stamp_s < self._past[0][0] - LATE_S:
            after = len(self._past) - 1  # It may also have another clock, or none.
        (first_s, first), (second_s, second) = self._past[max(after - 1, 0)], self._past[after]
        stance, anchor = self._stance(second, self._anchor(second_s)), self._anchor(stamp_s)
        level = stance.level
        if first_s < stamp_s < second_s:
            before = self._stance(first, self._anchor(first_s))
            level = blend(before.level, level, (stamp_s - first_s) / (second_s - first_s))
        if stated is not None:  # Only an anchor with a name is known to stand upright.
            mount = level @ from_angles(z=-level[2, 3]) @ stated if anchor.kind else stated
            return mount, _Height.KNOWN
        mount = level @ anchor.from_child @ to_child
        if (below_m := self._feet_m(level, anchor, stamp_s)) is not None:
            if abs(below_m) > AGREES_M or not stance.is_height_known:
                mount[2, 3] += below_m
            return mount, _Height.KNOWN
        if self._is_raised is None and not anchor.kind:
            # tf puts a sensor above a frame at the map's zero, so that is meant to be the floor.
            self._is_raised = False if abs(stance.pose[2, 3]) < NEAR_M / 2 < mount[2, 3] else None
        if not (stance.is_height_known or self._is_raised is False):
            return mount, _Height.UNKNOWN
        if anchor.kind == FLOOR_FRAME or self._is_confirmed:
            return mount, _Height.KNOWN
        if self._is_raised or not self.carries(frame):
            return mount, _Height.GUESSED
        if mount[2, 3] > TRUNK_M:
            return mount, _Height.KNOWN
        return mount, _Height.UNKNOWN if mount[2, 3] < -NEAR_M / 2 else _Height.GUESSED

    def _feet_m(self, level: Matrix, anchor: _Anchor, stamp_s: float) -> float | None:
        """How far the lowest sole is below the floor by `level`; None if tf does not tell."""
        links, heights = self._localisation, []
        for frame in links.frames if anchor.kind != FLOOR_FRAME else ():
            if FOOT.search(frame) and links.joins(frame, self.child, self.parent):
                with suppress(TransformError):
                    foot = level @ anchor.from_child @ links.around(frame, self.child, stamp_s)
                    heights.append(float(foot[2, 3]))
        return SOLE_M - min(heights) if heights else None

    def _anchor(self, stamp_s: float) -> _Anchor:
        child, links, kind = self.child, self._localisation, _kind_of(self.child)
        if self.odometry_mount is not None:
            self._on_mount(child, self.odometry_mount)
            return _Anchor(FLOOR_FRAME, self.odometry_mount)
        prefixes = dict.fromkeys((child[: child.rfind('/') + 1], '', *links.prefixes))
        for one in (FLOOR_FRAME, BASE, PELVIS):
            if kind == one != PELVIS:
                return _Anchor(kind, SAME)
            for name in (prefix + one for prefix in prefixes):
                if name != child and links.joins(name, child, self.parent):
                    return _Anchor(one, links.around(child, name, stamp_s))
            if one == BASE:
                for frame in [child] if child in self.mounts else self.mounts:
                    if (mount := self.mounts[frame]) is not None and self.carries(frame):
                        stated = mount @ links.around(child, frame, stamp_s)
                        self._on_mount(child, stated)
                        return _Anchor(FLOOR_FRAME, stated)
            if one == FLOOR_FRAME and links.joins(links.stated_floor, child, self.parent):
                return _Anchor(FLOOR_FRAME, links.around(child, links.stated_floor, stamp_s))
        return _Anchor(kind, FROM_OPTICAL if 'optical' in child else SAME)

    def _stance(self, message: Odometry, anchor: _Anchor, is_new: bool = False) -> _Stance:
        frame, to_map, links = self.parent, SAME, self._localisation
        with suppress(TransformError):
            frame, to_map = links.map_frame, links.around(self.parent, links.map_frame)
        child = matrix_of(message.pose.pose.position, message.pose.pose.orientation)
        pose = to_map @ child @ np.linalg.inv(anchor.from_child)
        if anchor.kind and anchor.from_child is not SAME:
            if self._start[0] != frame + anchor.kind:
                self._start, self._evidence = (frame + anchor.kind, _tilt(anchor.from_child)), 0.0
            # FAST-LIO, for one, takes the first pose of its sensor for the origin.
            other = to_map @ self._start[1] @ child @ np.linalg.inv(anchor.from_child)
            is_sound = pose[2, 2] > UPRIGHT and (to_map @ child)[2, 3] > RAISED_M[0]
            if is_new and not is_sound and max(pose[2, 2], other[2, 2]) > UPRIGHT:
                self._evidence += other[2, 2] - pose[2, 2]
            pose = other if self._evidence > 0.0 else pose
        height_m, is_known = self._height(anchor.kind, pose)
        level = _tilt(pose)
        level[2, 3] = height_m
        return _Stance(frame, pose, level, is_known)

    def _height(self, kind: str, pose: Matrix) -> tuple[float, bool]:
        """The height of the anchor above the floor, and whether that is known."""
        at, height_m = complex(pose[0, 3], pose[1, 3]), float(pose[2, 3])
        if kind != self._kind:
            self._kind, self._is_raised, self._low_at = kind, None, None
            self._walking, self._is_confirmed = WalkingHeight(), False
        if kind == FLOOR_FRAME or self._is_raised is False:
            return 0.0, True
        if RAISED_M[0] <= height_m <= RAISED_M[1]:
            self._is_raised = True
        if self._is_raised:
            height_m = self._walking.of(at, height_m)
        if self._is_raised and -NEAR_M <= height_m <= RAISED_M[1]:
            return height_m, True
        if kind == BASE and self._is_raised is None:
            self._low_at = at if self._low_at is None else self._low_at
            if abs(at - self._low_at) > WALKED_M:
                self._is_raised = False  # From now on, a ramp or a drift in z does not lift it.
        return 0.0, kind == BASE


def _kind_of(frame: str) -> str:
    return next((one for one in (FLOOR_FRAME, BASE, PELVIS) if frame.endswith(one)), '')


def _heading(pose: Matrix) -> float:
    return math.atan2(pose[1, 0], pose[0, 0])


def _tilt(pose: Matrix) -> Matrix:
    """The roll and pitch of a pose alone."""
    tilt = from_angles(yaw=-_heading(pose)) @ pose
    tilt[:3, 3] = 0.0
    return tilt


def _odometry_of(stance: _Stance, from_child: Matrix, message: Odometry) -> Odometry:
    result, yaw = Odometry(), _heading(stance.pose)
    result.header.stamp, result.header.frame_id = message.header.stamp, stance.frame
    position, rotation = result.pose.pose.position, result.pose.pose.orientation
    position.x, position.y = map(float, stance.pose[:2, 3])
    rotation.z, rotation.w = math.sin(yaw / 2), math.cos(yaw / 2)
    twist, turn, arm = message.twist.twist, from_child[:3, :3], from_child[:3, 3]
    given = np.array([(one.x, one.y, one.z) for one in (twist.linear, twist.angular)])
    if math.isfinite(twist.linear.x + twist.linear.y + twist.angular.z):
        given[~np.isfinite(given)] = 0.0  # A planar driver need not fill the rest.
    linear, angular = given @ turn.T
    rate = float(angular[2])
    vx, vy = float(linear[0] + rate * arm[1]), float(linear[1] - rate * arm[0])
    result.twist.twist.linear, result.twist.twist.angular = Vector3(x=vx, y=vy), Vector3(z=rate)
    return result
