# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the senses which inputs a robot's files declare, and publishes the alerts about them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from pathlib import Path

from diagnostic_msgs.msg import DiagnosticStatus
from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.core.types import ConfigurationError
from muster.execution.senses.alerts import REMEDIES as REMEDIES
from muster.execution.senses.alerts import InputAlerts
from muster.models.serving.ladder_file import LadderFile
from muster.ros.base import names, qos
from muster.ros.base.publisher_check import PublisherCheck
from muster.ros.skills.body import Body
from muster.ros.skills.range_sensors import RangeSensors
from muster.runtime.files.share import find_config
from muster.runtime.files.yaml_file import read_yaml

STATES = (names.IS_FALLEN, names.IS_HOLDING, names.IS_SITTING, names.LEVEL, names.POSE_ESTIMATE)
PROTECTIVE = (names.SCAN, names.POINTS, names.PEOPLE, names.NEIGHBOURS, names.LIMITS)
"""A robot stands while it cannot hear a publisher of one of these."""


class InputWatch:
    """Serves one robot, on its skills node's thread."""

    def __init__(
        self, node: Node, body: Body, sensors: RangeSensors, warn: Callable[[Warn], None]
    ) -> None:
        self.publishers = [PublisherCheck(node, STATES)]
        self._body, self._sensors, self._warn = body, sensors, warn
        self._alerts = InputAlerts(node.get_namespace().rpartition('/')[2], body)
        self._ladders: dict[str, dict[str, str]] = {}
        """What each ladder of the inference node has last reported."""
        self._node = node
        node.create_subscription(DiagnosticStatus, names.LADDERS, self._on_ladder, qos.SENSORS)

    def _on_ladder(self, status: DiagnosticStatus) -> None:
        self._ladders[status.name] = {one.key: one.value for one in status.values}

    def _of_ladders(self, key: str) -> list[str]:
        return [f'{name}: {told[key]}' for name, told in self._ladders.items() if key in told]

    def require(self, topics: Collection[str]) -> None:
        """Work only with current data on the topics that the team file names."""
        self._body.require(topics)
        self._sensors.require(topics)

    def expect_ladders(self, ladders: Iterable[str], folder: Path) -> None:
        """Impose the safe speed of each of these ladder files whenever its node is silent."""
        for name in ladders:
            try:
                file = read_yaml(find_config(name, 'ladders', folder), LadderFile)
            except ConfigurationError as error:
                self._body.setting_problem = (
                    f'the safe speed of a ladder is unknown; mend it and restart: {error}'
                )
                continue
            safe, camera = file.safe_speed_factor if file.limits_speed else None, file.camera
            if camera is None:
                self._body.expect_ladder(file.ladder, safe)
                continue
            finds = bool(camera.neighbours), camera.sightings
            self._body.expect_ladder(file.ladder, safe, file.max_age_s, *finds)

    def look(self, waits_unseeing: bool) -> None:
        """Raise and clear the alerts. Call it once a second.

        Parameters
        ----------
        waits_unseeing : only a remembered obstacle stops the body.
        """
        found = (
            *(('input_incompatible', x) for one in self.publishers for x in one.problems()),
            *(('camera_failed', x) for x in self._of_ladders('camera_problem')),
            *(('input_unstamped', x) for x in self._of_ladders('stamp_problem')),
        )
        self._body.unheard_input = '; '.join(
            problem for one in self.publishers for problem in one.problems_on(PROTECTIVE)
        )
        for alert in self._alerts.check(waits_unseeing, found):
            self._warn(alert)
