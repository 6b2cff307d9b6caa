# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A radio that loses and delays messages on purpose, in simulation.

Everything that robots say to each other goes through it, envelopes as well as questions to each
other's models, so for their processes this is a real network that is split, lossy or slow. A
robot without any radio is also cut off from clients (`muster.ros.uplink`). A robot listens to
the simulator's word (`muster.runtime.faults.links`) only while it follows simulated time: a real
one cannot be cut off so.
"""

from __future__ import annotations

import heapq
import itertools
import math
import random
from collections import Counter
from collections.abc import Callable

import msgspec
from rclpy.node import Node
from rclpy.timer import Timer
from std_msgs.msg import String

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId, Severity
from muster.ros import uplink
from muster.ros.base import names, qos
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.runtime.faults.links import Links

PERIOD_S = 0.005
"""[s] between looks at what is due, while anything is delayed."""
QUEUE_S = 2.0
"""[s] that a message waits for a radio which carries little, before it is lost."""


class SimulatedRadio:
    """Between one robot and its peers.

    Parameters
    ----------
    tell : takes the events that it begins to miss something, and that this is over.
    guard : wraps its callbacks.
    is_simulated : also for a node that does not follow simulated time.
    """

    def __init__(
        self,
        node: Node,
        me: RobotId,
        tell: Callable[[Report], None] = lambda report: None,
        guard: Callable[[Callable[..., None]], Callable[..., None]] = lambda callback: callback,
        *,
        is_simulated: bool = False,
    ) -> None:
        self._node = node
        self._me = me
        self._report = tell
        self._guard = guard
        self._links = Links()
        self._random = random.Random()
        self._missed: Counter[RobotId] = Counter()
        self._late: Counter[RobotId] = Counter()
        self._told: Counter[RobotId] = Counter()
        """How many failures there had been when it last reported trouble with each peer."""
        self._held: list[tuple[float, int, Callable[[], None]]] = []
        self._tickets = itertools.count()
        self._busy_until_s: dict[RobotId, float] = {}
        """Radios that carry little, with what they bring here."""
        self._timer: Timer | None = None
        self._subscription = None
        if is_simulated or node.get_parameter('use_sim_time').value:
            self._subscription = node.create_subscription(
                String, names.of_team(node, names.LINKS), guard(self._hear), qos.STATE
            )

    def destroy(self) -> None:
        if self._subscription is not None:
            self._node.destroy_subscription(self._subscription)
        if self._timer is not None:
            self._node.destroy_timer(self._timer)

    def reaches(self, peer: RobotId) -> bool:
        """Whether a message that is repeated until it arrives would get through now."""
        return self._links.lost_share(self._me, peer) < 1.0

    def carry(self, peer: RobotId, size_bytes: int, deliver: Callable[[], None]) -> None:
        """A message is on its way from a robot, or to it: deliver it now, later or never."""
        links = self._links
        if peer == self._me or (links.are_whole and not self._held):
            deliver()
            return
        if self._random.random() < links.lost_share(self._me, peer):
            self._miss(self._missed, peer)
            return
        now_s = steady_now()
        due_s = self._carried_s(peer, size_bytes, now_s) + links.delay_of(self._me, peer)
        if math.isinf(due_s):
            self._miss(self._missed, peer)
        elif due_s <= now_s:
            deliver()
        else:
            self._miss(self._late, peer)
            heapq.heappush(self._held, (due_s, next(self._tickets), deliver))

    def _carried_s(self, peer: RobotId, size_bytes: int, now_s: float) -> float:
        """[s] when the radios at both ends are through with a message; infinite if it would wait
        too long for one of them."""
        carried_s = now_s
        for robot in (peer, self._me):
            if robot in self._links.bytes_per_s:
                begins_s = max(carried_s, self._busy_until_s.get(robot, 0.0))
                if begins_s > now_s + QUEUE_S:
                    return math.inf
                carried_s = begins_s + self._links.airtime_s(robot, size_bytes)
                self._busy_until_s[robot] = carried_s
        return carried_s

    def _release(self) -> None:
        """Deliver what is due."""
        while self._held and self._held[0][0] <= steady_now():
            heapq.heappop(self._held)[2]()
        if not self._held and not self._links.are_slow and self._timer is not None:
            self._node.destroy_timer(self._timer)
            self._timer = None

    def _hear(self, message: String) -> None:
        self._links = msgspec.json.decode(message.data, type=Links)
        uplink.set_cut(self._node, self._me in self._links.offline)
        if self._links.are_slow and self._timer is None:
            self._timer = steady_timer(self._node, PERIOD_S, self._guard(self._release))
        if self._links.are_whole and (self._missed or self._late):
            self._tell(Report('links_mended'))
            self._missed.clear()
            self._late.clear()
            self._told.clear()

    def _miss(self, count: Counter[RobotId], sender: RobotId) -> None:
        count[sender] += 1
        if self._told[sender] < self._links.failures:
            self._told[sender] = self._links.failures
            self._tell(Report('links_cut', Severity.WARNING))

    def _tell(self, report: Report) -> None:
        detail = '; '.join(
            f'envelopes that {what}: {sum(count.values())}, of {", ".join(sorted(count))}'
            for what, count in (('did not get in', self._missed), ('were late', self._late))
            if count
        )
        data = {
            'missed': dict(self._missed),
            'late': dict(self._late),
            'failures': self._links.failures,
        }
        self._report(msgspec.structs.replace(report, subject=self._me, detail=detail, data=data))
