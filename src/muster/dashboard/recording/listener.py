# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listens to topics by their names, whatever their types, as they turn up."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import partial

from rclpy.node import Node
from rclpy.qos import (
    DurabilityPolicy,
    HistoryPolicy,
    QoSProfile,
    ReliabilityPolicy,
)
from rclpy.topic_endpoint_info import TopicEndpointInfo

from muster.core.types import ConfigurationError
from muster.dashboard.recording.channel import VOLATILE_DEPTH, Channel, message_class
from muster.dashboard.recording.definitions import definition
from muster.ros.base.names import TEAM_EVENTS, in_team, of_team

TOLD = (
    r'/team/(status|tasks|task_changes|events|alerts|task_requests|task_responses)',
    r'/team/(signed_requests|remedies|refusals|loads|controls|schedules|markers|waits)',
    r'/team/(load_states|station_states|control_state|schedule_states)',
    r'/squads/[^/]+/(status|tasks|task_changes)',
    r'/[^/]+/(status|current_level|wait|robot_description)',
    r'/(diagnostics|tf|tf_static)',
)
"""Patterns for whole names of topics: what a team tells, and what the shipped layouts draw."""


class Listener:
    """Hands on every message of the topics that are wanted, as bytes.

    Parameters
    ----------
    patterns : regular expressions for whole names of topics, without the team's namespace: they
        are recorded so, and any tool finds them.
    """

    def __init__(
        self, node: Node, patterns: tuple[str, ...], hear: Callable[[Channel, bytes], None]
    ) -> None:
        self.topics: dict[str, Channel] = {}
        self.troubles: dict[str, str] = {}
        """Topics that are wanted and cannot be listened to, and why."""
        self._node = node
        self._wanted = re.compile('|'.join(f'(?:{pattern})' for pattern in patterns))
        self._hear = hear

    def look(self) -> None:
        """Listen to topics that have turned up. Call it about once a second."""
        for name, kinds in self._node.get_topic_names_and_types():
            topic = in_team(self._node, name)
            is_known = topic in self.topics or topic in self.troubles
            if is_known or not self._wanted.fullmatch(topic):
                continue
            publishers = self._node.get_publishers_info_by_topic(name)
            if publishers:
                self._listen(topic, kinds[0], publishers)

    def _listen(self, topic: str, kind: str, publishers: list[TopicEndpointInfo]) -> None:
        """Ask for what all publishers offer: asking for more would silence some. But not for past
        events, which a recording would show as if they happened now."""
        channel = Channel(
            topic,
            kind,
            is_reliable=all(
                one.qos_profile.reliability is ReliabilityPolicy.RELIABLE for one in publishers
            ),
            is_latched=topic != TEAM_EVENTS
            and all(
                one.qos_profile.durability is DurabilityPolicy.TRANSIENT_LOCAL
                for one in publishers
            ),
        )
        try:
            message = message_class(kind)
            definition(kind)
        except ConfigurationError as error:
            self.troubles[topic] = str(error)
            return
        self.topics[topic] = channel
        self._node.create_subscription(
            message,
            of_team(self._node, topic),
            partial(self._hear, channel),
            QoSProfile(
                history=HistoryPolicy.KEEP_LAST,
                depth=VOLATILE_DEPTH,
                reliability=channel.quality.reliability,
                durability=channel.quality.durability,
            ),
            raw=True,
        )
