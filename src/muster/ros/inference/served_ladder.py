# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One ladder of an active inference node: what it has delivered, and the speed limit from that."""

from __future__ import annotations

import os
import socket
from collections.abc import Callable

from diagnostic_msgs.msg import DiagnosticStatus, KeyValue
from muster_msgs.msg import BodyLimits
from muster_msgs.srv import InferTensors
from rclpy.node import Node
from rclpy.publisher import Publisher

from muster.core.types import RobotId
from muster.models.selection.delivery import Delivered, Limit, RequestDelivery
from muster.models.selection.governor import SAFE, Change
from muster.ros.base import names, qos
from muster.ros.base.diagnostics import Level
from muster.ros.base.steady import steady_now
from muster.ros.inference.camera_feed import CameraFeed
from muster.ros.inference.model_desk import ModelDesk
from muster.ros.inference.model_exchange import ModelExchange


class ServedLadder:
    """For the thread that spins the node.

    Parameters
    ----------
    exchange : with the robots that may answer in its place.
    limits, statuses : the publishers of `limits` and `ladders`.
    on_change : told when the camera's results begin to come from another robot.
    """

    def __init__(
        self,
        node: Node,
        robot: RobotId,
        desk: ModelDesk,
        exchange: ModelExchange | None,
        limits: Publisher[BodyLimits],
        statuses: Publisher[DiagnosticStatus],
        on_change: Callable[[Change], None],
    ) -> None:
        self.desk, self.exchange = desk, exchange
        self._robot, self._on_change = robot, on_change
        self._limits, self._statuses = limits, statuses
        file = desk.respondent.file
        self._requests = RequestDelivery(file.safe_speed_factor, file.stands_in_s)
        self._told: Limit | None = None
        self._logger, self._warned = node.get_logger(), set[str]()
        self._last: Delivered | None = None
        self.feed = CameraFeed(node, desk, exchange, self._on_picture) if file.camera else None

    def close(self) -> None:
        if self.feed is not None:
            self.feed.close()

    def note(self, robot: RobotId, response: InferTensors.Response, asked_at: float) -> None:
        """Take note of what one of the robot's own programs was given, and by whom."""
        file, now, delivered = self.desk.respondent.file, steady_now(), None
        if not file.limits_speed or self.feed is not None:
            return
        if response.outputs:
            own = (file.speed_factor_of(x) for x in file.rungs if x.name == response.rung)
            response.speed_factor = factor = min(response.speed_factor, *own, 1.0)
            lender = '' if robot == self._robot else robot
            delivered = Delivered(response.rung, lender, round(factor, 6), now)
        self._requests.note(delivered, asked_at, now)
        if self._told is None or self._limit().speed_factor != self._told.speed_factor:
            self.report()

    def note_rung(self, robot: RobotId, rung: str, number: int | None) -> None:
        """A robot serves by a rung, which has this number in its own ladder if that is known.

        Teammates may have other models under a ladder's name. A camera takes only rungs that it
        knows, because it must know their speed factors.
        """
        is_known = any(one.name == rung for one in self.desk.respondent.file.rungs)
        rank = self.desk.rank_of(rung) if is_known or self.feed or rung == SAFE else number
        if self.exchange is not None and rank is not None:
            self.exchange.note_rung(robot, rank)

    def report(self) -> DiagnosticStatus:
        """Publish the limit and the state, and return the latter."""
        respondent, feed = self.desk.respondent, self.feed
        name, limit = respondent.file.ladder, self._limit()
        self._told = limit
        if respondent.file.limits_speed:
            source = f'{names.INFERENCE_NODE}/{name}'
            limits = BodyLimits(source=source, speed_factor=float(limit.speed_factor))
            limits.reason = f'{name} {limit.reason}' if limit.speed_factor < 1.0 else ''
            qos.try_publish(self._limits, limits)
        values = {'rung': respondent.governor.name, 'rung_number': str(self.desk.rank)}
        if respondent.file.limits_speed:
            values['speed_factor'] = f'{limit.speed_factor:.3g}'
        if last := feed.last if feed else self._requests.last:
            values |= {'delivered': last.rung, 'delivered_by': last.robot or self._robot}
        if feed is not None:
            values['age_s'] = f'{feed.time() - feed.last.taken_at:.3f}' if feed.last else ''
            values |= {'camera_problem': feed.problem, 'stamp_problem': feed.stamp_problem}
            values['camera_warning'] = feed.warning
            if feed.warning and feed.warning not in self._warned:
                self._warned.add(feed.warning)
                self._logger.warning(f'{name}: {feed.warning}')
        values |= {'host': socket.gethostname(), 'process_id': str(os.getpid())}
        status = DiagnosticStatus(name=name, hardware_id=self._robot)
        is_blind = feed is not None and respondent.file.limits_speed and not limit.speed_factor
        level = Level.WARN if is_blind else Level.OK
        status.level = bytes([Level.ERROR if values.get('camera_problem') else level])
        status.message = values.get('camera_problem') or f'{name} {limit.reason}'
        status.values = [KeyValue(key=key, value=value) for key, value in values.items() if value]
        qos.try_publish(self._statuses, status)
        return status

    def _limit(self) -> Limit:
        if self.feed is not None:
            return self.feed.limit()
        respondent = self.desk.respondent
        standby = Limit(respondent.speed_factor, f'is answered by: {respondent.governor.name}')
        return self._requests.limit(steady_now(), standby)

    def _on_picture(self) -> None:
        before, last = self._last, self.feed.last if self.feed else None
        self._last = last
        if before is not None and last is not None and before.robot != last.robot:
            why = 'a teammate has a better rung' if last.robot else 'the robot serves itself again'
            is_worse = self.desk.rank_of(last.rung) > self.desk.rank_of(before.rung)
            self._on_change(Change(before.source, last.source, why, is_worse))
        self.report()
