# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Blocked lanes and shut doors on ROS: whoever sees one has the team close its lane, until the way
is free again.

The simulator stands in for the perception of the robots, here as elsewhere: it makes the request
that a robot would make which recognises what is in its way.
"""

from __future__ import annotations

import math
import threading
import time
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from muster_msgs.msg import TaskRequest, TaskResponse
from rclpy.callback_groups import CallbackGroup
from rclpy.node import Node

from muster.core.site.roadmap import lane
from muster.core.types import ConfigurationError, Pose2D, RobotId, SetLane
from muster.ros.base import names, qos
from muster.ros.base.requests import request_to_msg
from muster.runtime.access.signers import UNSIGNED
from muster.runtime.faults.failures import Failure, renewed_duration
from muster_sim.requests import Obstruct
from muster_sim.ros.patience import await_effect
from muster_sim.ros.request_signer import RequestSigner
from muster_sim.scene.obstacles import OBSTACLES
from muster_sim.scene.passages import Lane, Passages
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import NotYetError, Verdict, refusal

AGAIN_S = 1.0
"""[s] between two sendings of a request that has not been answered."""


@dataclass
class _Block:
    """One lane that is blocked at present."""

    robot: RobotId
    lane: Lane
    spot: Pose2D
    ends_s: float
    witness: RobotId = ''


class PassagePort:
    """`tick` belongs to one thread, everything else may be called from any.

    Parameters
    ----------
    obstruct : has the physics put an obstacle somewhere, without waiting for it.
    """

    def __init__(
        self,
        node: Node,
        robots: tuple[RobotId, ...],
        passages: Passages,
        group: CallbackGroup,
        obstruct: Callable[[Obstruct], object],
    ) -> None:
        self._robots = robots
        self._node, self._group = node, group
        self._signer: RequestSigner | None = None
        """Made when the team turns out to require signatures."""
        self._passages = passages
        self._obstruct = obstruct
        self._requests = node.create_publisher(TaskRequest, names.TASK_REQUESTS, qos.REQUESTS)
        node.create_subscription(
            TaskResponse,
            names.TASK_RESPONSES,
            self._on_response,
            qos.REQUESTS,
            callback_group=group,
        )
        self._state: Snapshot | None = None
        self._blocks: dict[str, _Block] = {}
        self._closed: frozenset[Lane] = frozenset()
        """What the team was last asked to have closed."""
        self._kept_closed: set[Lane] = set()
        """What it has closed, by its answers."""
        self._open: dict[str, SetLane] = {}
        """Requests without an answer."""
        self._due = 0.0
        self._change = threading.Condition()

    def block(self, wanted: Failure, patience_s: float) -> Verdict:
        """Put something in the way, and wait until the team has closed the lane."""
        with self._change:
            if self._state is None:
                return refusal('the simulation has not begun')
            if wanted.failure in self._blocks:
                what = OBSTACLES[wanted.failure].what
                return refusal(NotYetError(f'{what}: in another lane already'))
            robot = self._robots.index(wanted.robot)
            try:
                ahead = self._passages.choose(robot, wanted, self._state)
                spot = self._passages.spot(wanted.failure, ahead, self._state)
            except ConfigurationError as error:
                return refusal(error)
            began_s = self._now_s()
            ends_s = math.inf if wanted.patience_s else began_s + (wanted.duration_s or math.inf)
            block = _Block(wanted.robot, ahead, spot, ends_s)
            self._blocks[wanted.failure] = block
            self._obstruct(Obstruct(wanted.failure, spot))
            wait = partial(
                self._change.wait_for, lambda: block.witness and lane(*ahead) in self._kept_closed
            )
            has_bitten = await_effect(wait, self._now_s, wanted.patience_s, patience_s)
            block.ends_s = began_s + renewed_duration(wanted, self._now_s() - began_s)
        detail = f'{OBSTACLES[wanted.failure].what} between {ahead[0]} and {ahead[1]}'
        if has_bitten:
            detail += f'; {block.witness} saw it, and the team closed the lane'
        elif block.witness:
            detail += f'; {block.witness} saw it, but nobody led to close the lane'
        else:
            detail += '; nobody has seen it yet'
        return Verdict(True, has_bitten, detail)

    def mend(self, robot: RobotId) -> list[str]:
        """Clear the ways that were blocked to a robot; returns what was in them."""
        with self._change:
            mended = [name for name, block in self._blocks.items() if block.robot == robot]
            for name in mended:
                self._clear(name)
            return mended

    def tick(self, state: Snapshot) -> None:
        """See who comes near, and what is over."""
        with self._change:
            self._state = state
            for name, block in list(self._blocks.items()):
                if state.time_s >= block.ends_s:
                    self._clear(name)
                elif not block.witness:
                    witness = self._passages.witness(block.spot, state)
                    if witness is not None:
                        block.witness = self._robots[witness]
                        self._change.notify_all()
            closed = self._known_to_be_blocked(state)
            for blocked in sorted(closed ^ self._closed):
                self._ask(blocked, blocked in closed)
            self._closed = closed
            if self._open and time.monotonic() >= self._due:
                self._due = time.monotonic() + AGAIN_S
                for request in self._open.values():
                    if self._signer is None:
                        self._requests.publish(request_to_msg(request))
                    else:
                        self._signer.publish(request)

    def _known_to_be_blocked(self, state: Snapshot) -> frozenset[Lane]:
        """Everybody knows of doors, but not of one that has just jammed."""
        seen = {lane(*block.lane) for block in self._blocks.values() if block.witness}
        unseen = {lane(*block.lane) for block in self._blocks.values()} - seen
        return frozenset(seen | (self._passages.shut(state) - (unseen - self._closed)))

    def _now_s(self) -> float:
        return self._state.time_s if self._state else 0.0

    def _clear(self, name: str) -> None:
        del self._blocks[name]
        self._obstruct(Obstruct(name, None))

    def _ask(self, blocked: Lane, is_closed: bool) -> None:
        """Have the team close or open a lane; what was asked before about it no longer counts."""
        self._open = {key: one for key, one in self._open.items() if (one.a, one.b) != blocked}
        request = SetLane(f'obstacle/{uuid.uuid4().hex}', *blocked, is_closed)
        self._open[request.request_id] = request
        self._due = 0.0

    def _on_response(self, response: TaskResponse) -> None:
        with self._change:
            request_id = (
                self._signer.own_id(response.request_id) if self._signer else response.request_id
            )
            if request_id in self._open and response.reason == UNSIGNED:
                self._signer = self._signer or RequestSigner(self._node, self._group)
                return
            request = self._open.pop(request_id, None)
            if request is None or not response.accepted:
                return
            change = self._kept_closed.add if request.is_closed else self._kept_closed.discard
            change((request.a, request.b))
            self._change.notify_all()
