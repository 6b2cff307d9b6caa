# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The newest transform of each tf frame, and lookups along the tree (no ROS in here).

`tf2_ros` is not available where ROS comes from wheels, and muster needs no history. A transform's
age counts from its arrival, so the localiser's clock need not agree with the robot's.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import MusterError, Pose2D

Matrix = NDArray[np.float64]


class TransformError(MusterError):
    """Two frames are not connected, or a transform between them has expired."""


@dataclass(frozen=True)
class _Edge:
    parent: str
    transform: Any
    stamp: tuple[int, int]
    heard_at: float
    """inf for a static transform."""


class TransformTree:
    """Stores `geometry_msgs/TransformStamped` by child frame."""

    def __init__(self) -> None:
        self._edges: dict[str, _Edge] = {}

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

    def express(self, pose: Any, source: str, target: str, oldest: float) -> Pose2D:
        """A finite `geometry_msgs/Pose` of frame `source`, on the floor of frame `target`.

        Raises
        ------
        TransformError
            if the frames are not connected by transforms heard since `oldest`.
        """
        result = self.between(source, target, oldest) @ _matrix(pose.position, pose.orientation)
        yaw = math.atan2(result[1, 0], result[0, 0])
        return Pose2D(float(result[0, 3]), float(result[1, 3]), yaw)

    def between(self, source: str, target: str, oldest: float) -> Matrix:
        """The transform that takes points of one frame into another; errors as in `express`."""
        up, down = self._ancestors(source), self._ancestors(target)
        shared = next((frame for frame in up if frame in down), None)
        if shared is None:
            end = f' (the chain ends at {up[-1]!r})' if len(up) > 1 else ''
            raise TransformError(f'no transform leads from {source!r} to {target!r}{end}')
        inverse = np.linalg.inv(self._chain(down[: down.index(shared)], oldest))
        return np.asarray(inverse @ self._chain(up[: up.index(shared)], oldest))

    def _ancestors(self, frame: str) -> list[str]:
        frames = [frame]
        while (edge := self._edges.get(frames[-1])) and edge.parent not in frames:
            frames.append(edge.parent)
        return frames

    def _chain(self, frames: list[str], oldest: float) -> Matrix:
        """From the first of these frames to the parent of the last."""
        result = np.eye(4)
        for frame in frames:
            edge = self._edges[frame]
            if edge.heard_at < oldest:
                raise TransformError(
                    f'the transform from {frame!r} to {edge.parent!r} has expired'
                )
            result = _matrix(edge.transform.translation, edge.transform.rotation) @ result
        return result


def frame_name(frame_id: str) -> str:
    """Without the leading slash that drivers ported from ROS 1 send."""
    return frame_id.removeprefix('/')


def _matrix(offset: Any, q: Any) -> Matrix:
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
