# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Raises and clears the alerts about a robot's inputs."""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.core.types import RobotId
from muster.execution.senses.senses import DETECTORS, Senses

PATIENCE_S, STARTS_S = 2.0, 10.0
"""[s] that a problem lasts before its alert, and that drivers and models get to start."""
REMEDIES = {
    'input_incompatible': '{}: it is not heard until that is changed',
    'sensor_failed': 'the robot stands: {}',
    'sensor_ignored': 'the robot stands: {}. If the topic serves another purpose, remap it',
    'model_silent': '{}, so the robot keeps to its safe speed: restart its inference node',
    'source_silent': '{}: restart it, or make sure that the cause is gone and run '
    '`muster robot lift-limits` with the name of the robot',
    'camera_failed': '{}',
    'input_unstamped': '{}, so a delay of its detections may go unnoticed: stamp each message '
    "with the time of its picture, by the robot's clock",
    'battery_unknown': 'the charge was last {}, and is unknown now: check its driver',
    'obstacle_hidden': 'at {} it waits for an obstacle that it no longer sees: take that away, '
    'and run `muster locate --confirm` with its name',
    'person_unseen': 'it waits for somebody at {}, and cannot see that place: make sure that '
    'nobody is there, and run `muster locate --confirm` with its name',
}
NEED_TIME_TO_START = ('sensor_failed', 'model_silent', 'source_silent', 'camera_failed')


class InputAlerts:
    """Serves one robot."""

    def __init__(self, robot: RobotId, senses: Senses) -> None:
        self._senses = senses
        self._started_at = math.inf
        self._since: dict[str, float] = {}
        self._told: dict[str, str] = {}
        taken_away = Remedy('I have taken the obstacle away', 'confirm_pose', {'robot': robot})
        nobody = Remedy('Nobody is there', 'confirm_pose', {'robot': robot})
        lift = Remedy('The cause is gone: lift the restriction', 'lift_limits', {'robot': robot})
        self._remedies = {
            'obstacle_hidden': (taken_away,),
            'person_unseen': (nobody,),
            'source_silent': (lift,),
        }

    def check(self, waits_unseeing: bool, of_driver: Iterable[tuple[str, str]] = ()) -> list[Warn]:
        """Return the alerts that begin, change or end, and renew the speed limit for old
        detections. Call it once a second.

        Parameters
        ----------
        waits_unseeing : only a remembered obstacle stops the body.
        of_driver : the codes and texts of problems that only the driver can know.
        """
        senses, now = self._senses, self._senses.setup.work_time()
        self._started_at = min(self._started_at, now)
        senses.note(DETECTORS, senses.detections.handicap())
        found: dict[str, list[str]] = {}
        is_starting = now - self._started_at <= STARTS_S
        for code, problem in (*self._problems(waits_unseeing, now), *of_driver):
            if problem and not (is_starting and code in NEED_TIME_TO_START):
                found.setdefault(code, []).append(problem)
        self._since = {code: self._since.get(code, now) for code in found}
        texts = {
            code: REMEDIES[code].format('; '.join(problems))
            for code, problems in found.items()
            if now - self._since[code] >= PATIENCE_S
        }
        told, self._told = self._told, texts
        return [
            Warn(code, code in texts, text, remedies=self._remedies.get(code, ()))
            for code, text in (told | texts).items()
            if texts.get(code) != told.get(code)
        ]

    def _problems(self, waits_unseeing: bool, now: float) -> Iterable[tuple[str, str]]:
        senses = self._senses
        ranges, battery, at = senses.ranges, senses.battery, senses.odometry.pose
        problem, ignored = (ranges.problem, ranges.ignored) if ranges else ('', '')
        problem = problem or (ranges.outage if ranges else '')
        yield 'sensor_ignored', ignored
        yield 'sensor_failed', ('' if ignored else problem) or senses.detections.outage
        for one in senses.handicaps.silent(now):
            yield 'model_silent', one.reason
        for source, one in senses.handicaps.unrepeated(now).items():
            name, why = source or 'a node without a name', one.reason and f' ({one.reason})'
            if source in senses.stated_limits:
                yield 'source_silent', f'{name} is silent, and its restriction stays{why}'
        for doubt in senses.detections.doubts():
            yield 'input_unstamped', doubt
        if battery.was_known and not battery.is_known(senses.setup.time()):
            yield 'battery_unknown', f'{battery.charge:.0%}'
        if (person := senses.waits_for_person) is not None:
            yield 'person_unseen', f'({person.real:.1f}, {person.imag:.1f})'
        if waits_unseeing:
            yield 'obstacle_hidden', f'({at.x:.0f}, {at.y:.0f})'
