# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The radios on ROS: says what they lose, and waits until robots miss it."""

from __future__ import annotations

import json
import threading
from functools import partial

import msgspec
from muster_msgs.msg import Event
from rclpy.callback_groups import CallbackGroup
from rclpy.node import Node
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy
from std_msgs.msg import String

from muster.core.types import RobotId
from muster.runtime.faults.failures import DEAD_SPOT, Failure, renewed_duration
from muster.runtime.faults.links import Links
from muster_sim.ros.patience import await_effect
from muster_sim.scene.radio import Radio
from muster_sim.snapshot import Whereabouts
from muster_sim.verdict import Verdict, refusal

LATCHED = QoSProfile(
    depth=1,
    reliability=ReliabilityPolicy.RELIABLE,
    durability=DurabilityPolicy.TRANSIENT_LOCAL,
)
EVENTS = QoSProfile(depth=1000, durability=DurabilityPolicy.TRANSIENT_LOCAL)
"""A robot may feel a failure before it has discovered that the simulator listens."""
PERIOD_S = 0.2
"""[s] of simulated time between two looks at who is where."""


class RadioPort:
    """`tick` belongs to one thread, everything else may be called from any."""

    def __init__(
        self, node: Node, names: tuple[RobotId, ...], radio: Radio, group: CallbackGroup
    ) -> None:
        self._names = names
        self._radio = radio
        self._publisher = node.create_publisher(String, 'links', LATCHED)
        self._said = Links()
        self._state: Whereabouts | None = None
        self._due_s = 0.0
        self._reports: dict[RobotId, tuple[int, set[RobotId]]] = {}
        """For each robot, the newest failure after which it missed something, and from whom."""
        self._change = threading.Condition()
        node.create_subscription(
            Event, '/team/events', self._on_event, EVENTS, callback_group=group
        )

    def tick(self, state: Whereabouts) -> None:
        """Follow the robots, and say what has changed."""
        with self._change:
            self._state = state
            if not self._due_s - PERIOD_S <= state.time_s < self._due_s:
                self._due_s = state.time_s + PERIOD_S
                self._say(self._radio.links(state))

    def impair(self, wanted: Failure, patience_s: float) -> Verdict:
        """Let a failure happen, and wait until robots have missed something by it."""
        strangers = [name for name in wanted.companions if name not in self._names]
        side = {wanted.robot, *wanted.companions}
        if strangers:
            return refusal(f'{", ".join(strangers)}: no such robot')
        if side == set(self._names):
            return refusal('nobody is left on the other side')
        with self._change:
            if self._state is None:
                return refusal('the simulation has not begun')
            began_s = self._now_s()
            self._radio.begin(wanted, began_s)
            self._say(self._radio.links(self._state))
            number = self._said.failures
            wait = partial(self._change.wait_for, lambda: self._is_felt(wanted, side, number))
            has_bitten = await_effect(wait, self._now_s, wanted.patience_s, patience_s)
            self._radio.end_at(wanted, began_s + renewed_duration(wanted, self._now_s() - began_s))
            cut = self._radio.told(wanted, self._state)
            felt = ', '.join(sorted(self._troubled(number))) if has_bitten else 'nobody'
        is_late = wanted.failure in ('message_delay', 'low_bandwidth')
        late = 'got envelopes late' if is_late else 'missed envelopes'
        detail = '; '.join(filter(None, (cut, f'{felt} {late}')))
        return Verdict(True, has_bitten, detail)

    def mend(self, robot: RobotId) -> list[str]:
        """End all that is wrong with a robot's radio; returns what was."""
        with self._change:
            mended = self._radio.mend(robot)
            if self._state is not None:
                self._say(self._radio.links(self._state))
            return mended

    def _now_s(self) -> float:
        return self._state.time_s if self._state else 0.0

    def _say(self, links: Links) -> None:
        if links != self._said:
            self._said = links
            self._publisher.publish(String(data=msgspec.json.encode(links).decode()))

    def _troubled(self, number: int) -> dict[RobotId, set[RobotId]]:
        return {name: peers for name, (newest, peers) in self._reports.items() if newest >= number}

    def _is_felt(self, wanted: Failure, side: set[RobotId], number: int) -> bool:
        """A partition must be felt on both sides; anything else, at either end of a link."""
        troubled = self._troubled(number)
        if wanted.failure == 'partition':
            return bool(troubled.keys() & side and troubled.keys() - side)
        if wanted.failure == DEAD_SPOT and self._state is not None:
            side = set(self._radio.silenced(wanted, self._state))
        return any(name in side or side & of for name, of in troubled.items())

    def _on_event(self, event: Event) -> None:
        if event.kind == 'links_cut':
            data = json.loads(event.data)
            with self._change:
                number = data.get('failures', self._said.failures)
                self._reports[event.robot] = number, {*data['missed'], *data['late']}
                self._change.notify_all()
