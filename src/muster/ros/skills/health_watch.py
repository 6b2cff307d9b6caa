# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Watches over one robot: gathers facts once a second, judges them, and lets the body know.

Facts come from the computer, from the body's own messages and, where the robot's fault tree
asks for more, from what its drivers say on /diagnostics: the value `temperature` in the status
`left knee` is the fact `left knee/temperature`.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterator

from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus, KeyValue
from rclpy.node import Node

from muster.core.coordinator.base.effects import Report
from muster.core.health.fault_tree import FaultTree, Mode
from muster.core.health.faults import Combination
from muster.core.health.monitor import Condition, Health
from muster.core.types import RobotId, Severity
from muster.execution.senses import senses
from muster.ros.base import names, qos
from muster.ros.base.diagnostics import Level
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.skills.body import Body
from muster.ros.skills.driver_diagnostics import DriverDiagnostics
from muster.runtime import computer

PERIOD_S = 1.0
CHARGE, TEMPERATURE = 'battery/charge', 'battery/temperature'
OWN_FACTS = ('computer/', 'battery/')
"""How facts begin that need no driver."""
LEVELS = {Mode.NOMINAL: Level.OK, Mode.SAFE_HOLD: Level.ERROR}


class HealthWatch:
    """For one robot, on the thread that spins the node."""

    def __init__(
        self,
        node: Node,
        robot: RobotId,
        tree: FaultTree,
        body: Body,
        event_log: EventLog,
        fuse: Fuse,
        hardware_ids: Collection[str] = (),
        roster: Callable[[], Collection[RobotId]] = tuple,
    ) -> None:
        self._robot = robot
        self._tree = tree
        self._body = body
        self._event_log = event_log
        self._node = node
        self._health = Health(tree)
        self._mode = Mode.NOMINAL
        self._publisher = node.create_publisher(
            DiagnosticArray, names.of_team(node, names.DIAGNOSTICS), qos.DIAGNOSTICS
        )
        if not all(fact.startswith(OWN_FACTS) for fact in self._health.facts):
            DriverDiagnostics(
                node, fuse, event_log, robot, self._health.facts, self._note, hardware_ids, roster
            )

    def look(self, unfit_reason: Callable[[], str] = str) -> None:
        """Judge the robot anew. To be called every `PERIOD_S`.

        Parameters
        ----------
        unfit_reason : tells why the robot cannot work, such as an emergency stop.
        """
        now = self._body.time()
        for fact, value in {**dict(computer.computer_facts()), **dict(self._body_facts())}.items():
            self._health.note(fact, value, now)
        condition = self._health.judge(now)
        self._body.note(senses.HEALTH, condition.handicap)
        if condition.mode is not self._mode:
            self._tell_change(condition)
        self._publish(condition, unfit_reason())

    def _body_facts(self) -> Iterator[tuple[str, float]]:
        """What the body tells of its computer counts more than what this process can measure."""
        if self._body.battery.is_known(self._body.time()):
            yield CHARGE, self._body.battery.charge
        yield TEMPERATURE, self._body.battery_temperature
        if math.isfinite(self._body.computer_temperature):
            yield computer.TEMPERATURE, self._body.computer_temperature

    def _note(self, fact: str, value: float) -> None:
        self._health.note(fact, value, self._body.time())

    def _tell_change(self, condition: Condition) -> None:
        is_worse = condition.mode > self._mode
        self._mode = condition.mode
        report = Report(
            'mode_changed',
            severity=Severity.WARNING if is_worse else Severity.INFO,
            subject=self._robot,
            detail=condition.handicap.reason or 'nothing is wrong',
            data={'mode': condition.mode.name},
        )
        self._event_log.tell(report)

    def _publish(self, condition: Condition, unfit_reason: str) -> None:
        message = DiagnosticArray()
        message.header.stamp = self._node.get_clock().now().to_msg()
        message.status.append(health_status(self._robot, self._tree, condition, unfit_reason))
        qos.try_publish(self._publisher, message)


def health_status(
    robot: RobotId, tree: FaultTree, condition: Condition, unfit_reason: str = ''
) -> DiagnosticStatus:
    """A robot's condition for /diagnostics. A robot that is stopped or unfit is never OK.

    The keys of its values are ways through the fault tree, from a mode down to what was measured:
    `limp/about_to_fail/computer_heating_up`.
    """

    def branch(name: str, above: str) -> Iterator[KeyValue]:
        finding, path = condition.findings[name], f'{above}/{name}'
        yield KeyValue(key=path, value=f'{"FAULT" if finding.is_there else "ok"}: {finding.words}')
        fault = tree.faults[name]
        for part in fault.of if isinstance(fault, Combination) else ():
            yield from branch(part, path)

    mode = condition.mode.name
    level = LEVELS.get(condition.mode, Level.WARN)
    message = f'{mode}: {condition.handicap.reason}' if condition.mode else mode
    if unfit_reason and unfit_reason not in message:
        level, message = max(level, Level.WARN), f'{message}; unfit: {unfit_reason}'
    return DiagnosticStatus(
        level=bytes([level]),
        name=f'{robot}: {names.HEALTH}',
        message=message,
        hardware_id=robot,
        values=[
            value
            for provision in tree.provisions
            for name in provision.when
            for value in branch(name, provision.mode.name.lower())
        ],
    )
