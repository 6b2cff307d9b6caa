# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Knows which inputs a robot's team file declares, and raises alerts about those that fail."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from pathlib import Path

from diagnostic_msgs.msg import DiagnosticStatus
from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.core.floor.people import PeopleConfig
from muster.core.remedies import Remedy
from muster.core.types import ConfigurationError
from muster.models.serving.ladder_file import LadderFile
from muster.ros.base import names, qos
from muster.ros.base.publisher_check import PublisherCheck
from muster.ros.skills.body import Body
from muster.ros.skills.range_sensors import RangeSensors
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import read_yaml
from muster.runtime.separation import keeps_separation

PATIENCE_S, STARTS_S = 2.0, 10.0
"""[s] that a problem lasts before its alert, and that drivers and models get to start."""
STATES = (names.IS_FALLEN, names.IS_HOLDING, names.IS_SITTING, names.LEVEL, names.POSE_ESTIMATE)
REMEDIES = {
    'input_incompatible': '{}: it is not heard until that is changed',
    'sensor_ignored': 'the robot walks without this sensor: {}',
    'sensor_failed': 'the robot stands: {}',
    'model_silent': '{}, so the robot keeps to its safe speed: restart its inference node',
    'camera_failed': '{}',
    'input_unstamped': '{}, so a delay of its detections may go unnoticed: stamp each message '
    "with the time of its picture, by the robot's clock",
    'battery_unknown': 'the charge was last {}, and is unknown now: check its driver',
    'obstacle_hidden': 'at {} it waits for an obstacle that it no longer sees: take that away, '
    'and run `muster locate --confirm` with its name',
}


class InputWatch:
    """Serves one robot, on its skills node's thread."""

    def __init__(
        self, node: Node, body: Body, sensors: RangeSensors, warn: Callable[[Warn], None]
    ) -> None:
        self.flaw = ''
        """Why the robot cannot know its safe speed; empty if it can."""
        self.publishers = [PublisherCheck(node, STATES)]
        self._body, self._sensors, self._warn = body, sensors, warn
        self._started_at = math.inf
        self._since: dict[str, float] = {}
        self._told = dict.fromkeys(REMEDIES, '')
        robot = node.get_namespace().rpartition('/')[2]
        taken_away = Remedy('I have taken the obstacle away', 'confirm_pose', {'robot': robot})
        self._remedies = {'obstacle_hidden': (taken_away,)}
        self._ladders: dict[str, dict[str, str]] = {}
        """What each ladder of the inference node has last reported."""
        node.create_subscription(DiagnosticStatus, names.LADDERS, self._on_ladder, qos.SENSORS)

    def _on_ladder(self, status: DiagnosticStatus) -> None:
        self._ladders[status.name] = {one.key: one.value for one in status.values}

    def _of_ladders(self, key: str) -> list[str]:
        return [f'{name}: {told[key]}' for name, told in self._ladders.items() if key in told]

    def expect_ladders(self, ladders: Iterable[str], folder: Path) -> None:
        """Impose the safe speed of each of these ladder files whenever its node is silent."""
        guards: list[str] = []
        for name in ladders:
            try:
                file = read_yaml(find_config(name, 'ladders', folder), LadderFile)
            except ConfigurationError as error:
                self.flaw = f'the safe speed of a ladder is unknown; mend it and restart: {error}'
                continue
            if file.limits_speed:
                source = f'{names.INFERENCE_NODE}/{file.ladder}'
                self._body.handicaps.expect(source, file.safe_speed_factor)
            if camera := file.camera:
                if camera.neighbours:
                    guards.append(file.ladder)
                    self._body.wait_for(f'{names.INFERENCE_NODE}/{file.ladder}')
                detections = self._body.detections
                detections.expect_camera(file.max_age_s, bool(camera.neighbours), camera.sightings)
        if len(guards) > 1:  # Each would erase the people whom the other has seen.
            self.flaw = f'{" and ".join(guards)} both feed neighbours; let only one ladder do that'

    def expect_people(self, people: PeopleConfig | None, world: World) -> None:
        """Require a source of people while the team or an area of this site has a separation."""
        is_kept = keeps_separation(people.separation_m if people else 0.0, world)
        self._body.detections.expect_people(people is not None or is_kept, is_kept)

    def look(self, waits_unseeing: bool) -> None:
        """Raise and clear the alerts. Call it once a second.

        Parameters
        ----------
        waits_unseeing : only a remembered obstacle stops the body.
        """
        body, now = self._body, self._body.work_time()
        self._started_at = min(self._started_at, now)
        has_started, at, battery = now - self._started_at > STARTS_S, body.pose, body.battery
        has_lost_charge = battery.was_known and not battery.is_known(body.time())
        body.note('detectors', body.detections.handicap())
        found = {
            'input_incompatible': '; '.join(x for one in self.publishers for x in one.problems()),
            'sensor_ignored': self._sensors.ignored,
            'sensor_failed': (self._sensors.problem or body.detections.outage)
            if has_started
            else '',
            'model_silent': '; '.join(x.reason for x in body.handicaps.silent(now) if has_started),
            'camera_failed': '; '.join(self._of_ladders('camera_problem')) * has_started,
            'input_unstamped': '; '.join(
                (*body.detections.doubts(), *self._of_ladders('stamp_problem'))
            ),
            'battery_unknown': f'{battery.charge:.0%}' if has_lost_charge else '',
            'obstacle_hidden': f'({at.x:.0f}, {at.y:.0f})' if waits_unseeing else '',
        }
        for code, problem in found.items():
            self._since[code] = min(self._since.get(code, now), now) if problem else math.inf
            text = REMEDIES[code].format(problem) if now - self._since[code] >= PATIENCE_S else ''
            if text != self._told[code]:
                said = text or self._told[code]
                self._warn(Warn(code, bool(text), said, remedies=self._remedies.get(code, ())))
                self._told[code] = text
