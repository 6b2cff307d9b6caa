# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The transforms of each tf frame, and lookups along the tree (no ROS in here).

`tf2_ros` is not available where ROS comes from wheels. A transform's age counts from its arrival,
so for the newest transforms the localiser's clock need not agree with the robot's.

A lookup at a stamp follows tf2: it interpolates, and never extrapolates. The one exception is a
transform that keeps coming and does not change. That holds whatever clock stamps it.
"""

from __future__ import annotations

import bisect
import math
from collections.abc import Collection
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import MusterError, Pose2D

Matrix = NDArray[np.float64]
LATE_S = 1.0
"""[s] for which a lookup may wait for a transform, and the longest gap that is interpolated."""
AT_REST = 0.02
"""[m, rad] by which a transform may change, and still count as fixed."""


class TransformError(MusterError):
    """Two frames are not connected, or a transform between them has expired."""


class PendingTransformError(TransformError):
    """The stamp of a lookup is a little ahead of the newest transform."""


@dataclass(frozen=True)
class _Edge:
    parent: str
    transform: Any
    stamp: tuple[int, int]
    heard_at: float
    """inf for a static transform."""

    @property
    def stamp_s(self) -> float:
        return self.stamp[0] + 1e-9 * self.stamp[1]

    @property
    def matrix(self) -> Matrix:
        return matrix_of(self.transform.translation, self.transform.rotation)


class TransformTree:
    """Stores `geometry_msgs/TransformStamped` by child frame, with `history_s` of the past."""

    def __init__(self, history_s: float = 0.0) -> None:
        self._edges: dict[str, _Edge] = {}
        self._history_s = history_s
        self._histories: dict[str, list[_Edge]] = {}
        """In the order of their stamps."""
        self._wanted: set[str] = set()
        """Frames of past lookups. The others, such as a body's many joints, keep little."""

    def add(self, message: Any, now: float, *, is_static: bool = False) -> None:
        """Store a transform. One that is invalid, or repeats the last stamp, renews nothing."""
        child, parent = frame_name(message.child_frame_id), frame_name(message.header.frame_id)
        stamp = (message.header.stamp.sec, message.header.stamp.nanosec)
        offset, q = message.transform.translation, message.transform.rotation
        norm = math.hypot(q.x, q.y, q.z, q.w)
        if child == parent or not norm or not math.isfinite(offset.x + offset.y + offset.z + norm):
            return
        heard_at = math.inf if is_static else now
        last = self._edges.get(child)
        if last is not None and not is_static and any(stamp) and stamp == last.stamp:
            heard_at = min(last.heard_at, now)
        self._edges[child] = _Edge(parent, message.transform, stamp, heard_at)
        if self._history_s and not is_static:
            self._keep(child, self._edges[child])

    def _keep(self, child: str, edge: _Edge) -> None:
        history = self._histories.setdefault(child, [])
        if history and any(edge.stamp) and edge.stamp == history[-1].stamp:
            history.pop()
        last = history[-1] if history else edge
        if edge.parent != last.parent or edge.stamp_s < last.stamp_s - self._history_s:
            history.clear()  # The tree has changed, or its clock has been set back.
        bisect.insort(history, edge, key=lambda one: one.stamp)
        kept_s = self._history_s if child in self._wanted else 2 * LATE_S
        while history[0].heard_at < edge.heard_at - kept_s:
            del history[0]

    @property
    def frames(self) -> Collection[str]:
        """Those that have a parent."""
        return self._edges.keys()

    def express(self, pose: Any, source: str, target: str, oldest: float) -> Pose2D:
        """A finite `geometry_msgs/Pose` of frame `source`, on the floor of frame `target`.

        Raises
        ------
        TransformError
            if the frames are not connected by transforms heard since `oldest`.
        """
        return flattened(self.between(source, target, oldest), pose)

    def between(
        self, source: str, target: str, oldest: float, stamp_s: float | None = None
    ) -> Matrix:
        """The transform that takes points of one frame into another; errors as in `express`.

        It is the newest, or else that at a stamp, which needs a history.
        """
        up, down = self._path(source, target)
        inverse = np.linalg.inv(self._chain(down, oldest, stamp_s))
        return np.asarray(inverse @ self._chain(up, oldest, stamp_s))

    def change_between(self, source: str, target: str, oldest: float) -> float:
        """By how much [m, rad] that transform may have differed from the newest, in its history.

        It is infinite if there is no newest one.
        """
        try:
            self.between(source, target, oldest)
        except TransformError:
            return math.inf
        frames = (frame for half in self._path(source, target) for frame in half)
        return sum(_change(self._histories[x]) for x in frames if x in self._histories)

    def joins(self, first: str, second: str, outside: Collection[str]) -> bool:
        """Whether two frames are connected without any of the frames `outside`, or their
        ancestors."""
        if first not in self._edges and second not in self._edges:
            return False
        shared = set(self._ancestors(first)).intersection(self._ancestors(second))
        return bool(shared.difference(*map(self._ancestors, outside)))

    def _path(self, source: str, target: str) -> tuple[list[str], list[str]]:
        """The frames from each of the two up to their nearest shared ancestor, without that."""
        up, down = self._ancestors(source), self._ancestors(target)
        shared = next((frame for frame in up if frame in down), None)
        if shared is None:
            end = f' (the chain ends at {up[-1]!r})' if len(up) > 1 else ''
            raise TransformError(f'no transform leads from {source!r} to {target!r}{end}')
        return up[: up.index(shared)], down[: down.index(shared)]

    def _ancestors(self, frame: str) -> list[str]:
        frames = [frame]
        while (edge := self._edges.get(frames[-1])) and edge.parent not in frames:
            frames.append(edge.parent)
        return frames

    def _chain(self, frames: list[str], oldest: float, stamp_s: float | None) -> Matrix:
        """From the first of these frames to the parent of the last."""
        result = np.eye(4)
        for frame in frames:
            edge = self._edges[frame]
            named = f'the transform from {frame!r} to {edge.parent!r}'
            is_newest = stamp_s is None or edge.heard_at == math.inf
            history = [] if is_newest else self._histories[frame]
            self._wanted.add(frame)
            matrix = None if is_newest or not stamp_s else _interpolated(history, stamp_s)
            if matrix is None and edge.heard_at < oldest:
                raise TransformError(f'{named} has expired')
            if matrix is None and stamp_s is not None and history:
                _check_at_rest(named, history, stamp_s)
            result = (edge.matrix if matrix is None else matrix) @ result
        return result


def _interpolated(history: list[_Edge], stamp_s: float) -> Matrix | None:
    """None if the stamp is not between two transforms that are close in time."""
    place = bisect.bisect_left(history, stamp_s - 1e-6, key=lambda one: one.stamp_s)
    if place < len(history) and history[place].stamp_s <= stamp_s + 1e-6:
        return history[place].matrix
    if not 0 < place < len(history):
        return None
    before, after = history[place - 1 : place + 1]
    if after.stamp_s - before.stamp_s > LATE_S:
        return None
    share = (stamp_s - before.stamp_s) / (after.stamp_s - before.stamp_s)
    return blend(before.matrix, after.matrix, share)


def blend(first: Matrix, second: Matrix, share: float) -> Matrix:
    """The transform that lies a share of the way from one to another."""
    result, turn = first + share * (second - first), first[:3, :3].T @ second[:3, :3]
    skew = (turn - turn.T) / 2
    sine = float(np.linalg.norm(skew)) / math.sqrt(2.0)
    if sine > 1e-9:  # Rodrigues' formula. Importing SciPy would hold up a body that walks.
        angle, axis = share * math.atan2(sine, (np.trace(turn) - 1.0) / 2), skew / sine
        part = np.eye(3) + math.sin(angle) * axis + (1.0 - math.cos(angle)) * axis @ axis
        result[:3, :3] = first[:3, :3] @ part
    else:
        result[:3, :3] = (first if share < 0.5 else second)[:3, :3]
    return np.asarray(result)


def _change(history: list[_Edge]) -> float:
    newest, some = history[-1].matrix, history[:: 1 + len(history) // 50]
    return max(float(np.abs(one.matrix - newest).max()) for one in some)


def _check_at_rest(named: str, history: list[_Edge], stamp_s: float) -> None:
    """Raise TransformError unless the newest transform may stand for that at a stamp."""
    ahead_s = stamp_s - history[-1].stamp_s
    if 0.0 < ahead_s <= LATE_S:
        raise PendingTransformError(f'{named} is {ahead_s:.2g} s behind the picture')
    if _change(history) > AT_REST:
        apart = f'is {abs(ahead_s):.3g} s {"ahead of" if ahead_s > 0 else "behind"} the newest'
        raise TransformError(
            f"{named} changes, and is not known at the picture's stamp, which "
            f'{apart if stamp_s else "is zero"}'
        )


def frame_name(frame_id: str) -> str:
    """Without the leading slash that drivers ported from ROS 1 send."""
    return frame_id.removeprefix('/')


def flattened(transform: Matrix, pose: Any) -> Pose2D:
    """A finite `geometry_msgs/Pose`, on the floor of the frame that a transform leads to."""
    result = transform @ matrix_of(pose.position, pose.orientation)
    yaw = math.atan2(result[1, 0], result[0, 0])
    return Pose2D(float(result[0, 3]), float(result[1, 3]), yaw)


def from_angles(
    x: float = 0.0,
    y: float = 0.0,
    z: float = 0.0,
    roll: float = 0.0,
    pitch: float = 0.0,
    yaw: float = 0.0,
) -> Matrix:
    """A pose as in URDF: the angles are about the fixed axes x, y and z, in that order."""
    cr, cp, cy = math.cos(roll), math.cos(pitch), math.cos(yaw)
    sr, sp, sy = math.sin(roll), math.sin(pitch), math.sin(yaw)
    return np.array(
        (
            (cy * cp, cy * sp * sr - sy * cr, cy * sp * cr + sy * sr, x),
            (sy * cp, sy * sp * sr + cy * cr, sy * sp * cr - cy * sr, y),
            (-sp, cp * sr, cp * cr, z),
            (0.0, 0.0, 0.0, 1.0),
        )
    )


def matrix_of(offset: Any, q: Any) -> Matrix:
    """The transform of a message's position and quaternion."""
    norm = math.hypot(q.x, q.y, q.z, q.w) or 1.0
    x, y, z, w = q.x / norm, q.y / norm, q.z / norm, q.w / norm
    height = offset.z if math.isfinite(offset.z) else 0.0
    return np.array(
        (
            (1 - 2 * (y * y + z * z), 2 * (x * y - z * w), 2 * (x * z + y * w), offset.x),
            (2 * (x * y + z * w), 1 - 2 * (x * x + z * z), 2 * (y * z - x * w), offset.y),
            (2 * (x * z - y * w), 2 * (y * z + x * w), 1 - 2 * (x * x + y * y), height),
            (0.0, 0.0, 0.0, 1.0),
        )
    )
