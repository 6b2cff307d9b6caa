# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A topic as recordings name it: its type, and the quality of service that it was offered with.

The quality is written as rosbag2 writes it, so that `ros2 bag play` offers the same.
"""

from __future__ import annotations

import importlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import yaml
from rclpy.qos import (
    DurabilityPolicy,
    HistoryPolicy,
    LivelinessPolicy,
    QoSProfile,
    ReliabilityPolicy,
)

from muster.core.types import ConfigurationError
from muster.ros.base import names, qos

VOLATILE_DEPTH = 1000
LATCHED_DEPTHS = {names.TEAM_ALERTS: qos.ALERTS.depth}
"""Of latched topics that keep more than the newest message. DDS does not tell depths."""

UNLIMITED = {'sec': 0, 'nsec': 0}


@dataclass(frozen=True)
class Channel:
    """One topic."""

    topic: str
    kind: str
    """Of its messages, e.g. muster_msgs/msg/TeamStatus."""
    is_reliable: bool
    is_latched: bool
    """Whoever comes late hears the last word too (transient local)."""

    @property
    def depth(self) -> int:
        return LATCHED_DEPTHS.get(self.topic, 1) if self.is_latched else VOLATILE_DEPTH

    @property
    def quality(self) -> QoSProfile:
        """For publishing it as it was published."""
        return QoSProfile(
            history=HistoryPolicy.KEEP_LAST,
            depth=self.depth,
            reliability=_reliability(self.is_reliable),
            durability=_durability(self.is_latched),
        )

    @property
    def metadata(self) -> dict[str, str]:
        """Of its MCAP channel."""
        profile = {
            'history': HistoryPolicy.KEEP_LAST.value,
            'depth': self.depth,
            'reliability': _reliability(self.is_reliable).value,
            'durability': _durability(self.is_latched).value,
            'deadline': UNLIMITED,
            'lifespan': UNLIMITED,
            'liveliness': LivelinessPolicy.AUTOMATIC.value,
            'liveliness_lease_duration': UNLIMITED,
            'avoid_ros_namespace_conventions': False,
        }
        return {'offered_qos_profiles': json.dumps([profile])}


def offered(topic: str, kind: str, metadata: Mapping[str, str]) -> Channel:
    """A channel from the metadata that muster or rosbag2 wrote; reliable if it does not say."""
    profiles = yaml.safe_load(metadata.get('offered_qos_profiles', '')) or [{}]
    reliability, durability = profiles[0].get('reliability'), profiles[0].get('durability')
    return Channel(
        topic,
        kind,
        is_reliable=reliability not in (ReliabilityPolicy.BEST_EFFORT.value, 'best_effort'),
        is_latched=durability in (DurabilityPolicy.TRANSIENT_LOCAL.value, 'transient_local'),
    )


def message_class(kind: str) -> Any:
    """The Python class of a message type.

    Raises
    ------
    ConfigurationError
        if its package is not installed here.
    """
    package, _, name = kind.split('/')
    try:
        return getattr(importlib.import_module(f'{package}.msg'), name)
    except (ImportError, AttributeError) as error:
        raise ConfigurationError(
            f'{kind} is not known here: install {package}, or source the workspace that has it'
        ) from error


def _reliability(is_reliable: bool) -> ReliabilityPolicy:
    return ReliabilityPolicy.RELIABLE if is_reliable else ReliabilityPolicy.BEST_EFFORT


def _durability(is_latched: bool) -> DurabilityPolicy:
    return DurabilityPolicy.TRANSIENT_LOCAL if is_latched else DurabilityPolicy.VOLATILE
