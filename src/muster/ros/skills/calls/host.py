# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Runs a robot's action and service skills on its skills node.

Besides connecting attempts to servers, it keeps the watchdog informed, cancels goals that no
attempt owns (those of a killed process, or accepted too late), and makes the robot unfit while a
server works on something that it should have stopped.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from muster_msgs.msg import BodyLimits
from rclpy.node import Node

from muster.core.types import ConfigurationError
from muster.execution.authority import Authority
from muster.execution.skills import SkillFactory, Twist2D
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.ros.skills.calls import watchdog
from muster.ros.skills.calls.goals import ROBOT_BYTES, GoalWatch, new_process_prefix
from muster.ros.skills.calls.mapping import CallMapping
from muster.ros.skills.calls.messages import MappingError
from muster.ros.skills.calls.servers import ActionServerLink, Call, ServiceLink
from muster.ros.skills.calls.skill import Binding, CallSkill
from muster.ros.skills.calls.velocity import VelocityInput
from muster.runtime.files.team_file import Team
from muster.runtime.files.yaml_file import file_error
from muster.runtime.processes.companion import Companion, machine_time
from muster.skills.handling.own_hands import with_load_checks

PERIOD_S = 0.05
RESTART_S = 2.0
"""[s] between starts of the watchdog."""
SOURCE = 'ros_skills'
LIMITS_S = 1.0
"""[s] between repetitions that nothing is wrong. Only those end a restriction."""


def call_mappings(
    team_file: Path, team: Team, robot: str, capabilities: Collection[str]
) -> dict[str, CallMapping]:
    """The mappings of the kinds that a robot is capable of; it needs the types of no others.

    Raises
    ------
    ConfigurationError
        with the first mistake of each kind.
    """
    mappings, mistakes = {}, []
    for kind, skill in team.skills.items():
        if skill.ros is not None and set(skill.requires) <= set(capabilities):
            try:
                mappings[kind] = CallMapping(kind, skill.ros, robot)
            except MappingError as error:
                mistakes.append(str(error))
    if mistakes:
        raise file_error(team_file, mistakes)
    return mappings


class CallHost:
    """Everything happens on the executor of `node`.

    Parameters
    ----------
    installed : the robot's other skills. Its `go_to` walks to the stops.
    grace_s : time that a server has to end a cancelled goal.
    """

    def __init__(
        self,
        node: Node,
        fuse: Fuse,
        mappings: Mapping[str, CallMapping],
        installed: Mapping[str, SkillFactory],
        authority: Authority,
        grace_s: float,
    ) -> None:
        self._node, self._fuse = node, fuse
        self._authority = authority
        self._grace_s = grace_s
        self._prefix = new_process_prefix(node.get_namespace())
        self._watches: dict[str, GoalWatch] = {}
        self._inputs: dict[str, VelocityInput] = {}
        self._call: Call | None = None
        self._is_exclusive = False
        self._reason, self._limits_due = '', 0.0
        self._limits = node.create_publisher(BodyLimits, names.LIMITS, qos.SENSORS)
        if 'go_to' not in installed:
            raise ConfigurationError('the skill go_to is not installed; reinstall muster')
        self.skills: dict[str, SkillFactory] = {
            kind: partial(CallSkill, self._bind(mapping, installed['go_to']))
            for kind, mapping in mappings.items()
        }
        is_managed = any(one.entry.manages_loads for one in mappings.values())
        # A user's server need not move a simulator's hands, so their senses prove nothing.
        if is_managed or not node.get_parameter('use_sim_time').value:
            self.skills |= with_load_checks(self.skills, is_managed)
        self._watchdog = self._start_watchdog() if self._watches else None
        steady_timer(node, PERIOD_S, fuse.guard(self._tick))

    def _bind(self, mapping: CallMapping, go_to: SkillFactory) -> Binding:
        node, entry = self._node, mapping.entry
        link: ActionServerLink | ServiceLink
        if entry.action:
            name = node.resolve_topic_name(entry.action)
            if name not in self._watches:
                self._watches[name] = GoalWatch(node, name, self._prefix[:ROBOT_BYTES])
            watch = self._watches[name]
            link = ActionServerLink(node, self._fuse, name, mapping, watch, self._prefix)
        else:
            link = ServiceLink(node, self._fuse, node.resolve_service_name(entry.service), mapping)
        if entry.cmd_vel and entry.cmd_vel not in self._inputs:
            self._inputs[entry.cmd_vel] = VelocityInput(node, entry.cmd_vel)
        velocity = self._inputs[entry.cmd_vel].newest if entry.cmd_vel else Twist2D
        ready, call = partial(self._why_not_ready, link), partial(self._send, link)
        return Binding(mapping, go_to, ready, call, velocity)

    def _start_watchdog(self) -> Companion:
        self._guarded: set[str] = set()
        self._started_at = steady_now()
        settings = {
            'namespace': self._node.get_namespace(),
            'prefix': self._prefix.hex(),
            'actions': list(self._watches),
        }
        return Companion(watchdog.__name__, settings)

    def _why_not_ready(self, link: ActionServerLink | ServiceLink) -> str:
        if not link.is_ready():
            return (
                f'no server offers {link.name} as {link.mapping.entry.type}; start it, or correct '
                'the name or type in the team file'
            )
        if isinstance(link, ActionServerLink) and link.name not in self._guarded:
            return f'the action watchdog does not reach {link.name}; see the log of the robot'
        return self._reason

    def _send(self, link: ActionServerLink | ServiceLink, goal: Any, is_exclusive: bool) -> Call:
        self._is_exclusive = is_exclusive
        self._feed_watchdog()
        self._call = link.call(goal)
        return self._call

    def _tick(self) -> None:
        if self._call is not None:
            self._call.tick()
        for one in self._inputs.values():
            one.connect()
        self._feed_watchdog()
        reason = self._cancel_leftovers() or self._overdue()
        if reason or self._reason or steady_now() >= self._limits_due:
            self._limits_due = steady_now() + LIMITS_S
            limits = BodyLimits(source=SOURCE, speed_factor=float(not reason), reason=reason)
            qos.try_publish(self._limits, limits)
        if reason and reason != self._reason:
            self._node.get_logger().error(reason)
        self._reason = reason

    def _feed_watchdog(self) -> None:
        if self._watchdog is None:
            return
        self._guarded.update(self._watchdog.receive())
        if self._watchdog.is_closed:
            self._guarded.clear()
            if steady_now() - self._started_at < RESTART_S:
                return
            self._node.get_logger().warning('the action watchdog has ended; starting it again')
            self._watchdog.end(0.0)
            self._watchdog = self._start_watchdog()
        patience_s = float(self._node.get_parameter('coordinator_timeout_s').value)
        now = machine_time()  # read first: a pause before the next line only shortens the time
        deadline = self._authority.deadline(self._is_exclusive, patience_s)
        self._watchdog.send(now + deadline - steady_now())
        if self._call is not None:
            self._call.allow_until(deadline)

    def _cancel_leftovers(self) -> str:
        owned = {self._call.goal_id} if self._call and self._call.is_running else set()
        reason = ''
        for name, watch in self._watches.items():
            for goal_id in watch.active - owned:
                watch.cancel(goal_id)
                reason = f'{name} still runs an earlier goal; stop or restart its server'
        return reason

    def _overdue(self) -> str:
        call = self._call
        if call is None or not call.is_running or steady_now() - call.cancelled_at < self._grace_s:
            return ''
        return (
            f'{call.name} has not stopped within {self._grace_s:g} s of being cancelled; '
            'stop or restart its server'
        )
