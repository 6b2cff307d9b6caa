# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The policies of one robot, on its skills node."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from muster_msgs.srv import InferTensors
from rclpy.node import Node

from muster.core.types import ConfigurationError
from muster.execution.policy_link import JointCommand, PolicyLink, Range
from muster.execution.skills import SkillFactory
from muster.ros.base import names, qos
from muster.ros.policy.joint_output import JointOutput, trajectory_messages
from muster.ros.policy.link import RosPolicyLink
from muster.ros.policy.sensors import PolicySensors
from muster.runtime.files.team_file import SkillEntry, Team
from muster.runtime.files.yaml_file import file_error
from muster.skills.policy.skill import PolicySkill


def policy_skills(
    team_file: Path, team: Team, capabilities: Collection[str]
) -> dict[str, SkillEntry]:
    """The skills with a policy that a robot is capable of. Raises ConfigurationError if it lacks
    the message type of one."""
    skills = {
        kind: skill
        for kind, skill in team.skills.items()
        if skill.policy is not None and set(skill.requires) <= set(capabilities)
    }
    for kind, skill in skills.items():
        if skill.policy is not None and skill.policy.message == 'JointTrajectory':
            try:
                trajectory_messages()
            except ConfigurationError as error:
                raise file_error(team_file, [f'skills.{kind}.policy.message: {error}']) from error
    return skills


class PolicyHost:
    """Everything happens on the executor of `node`.

    Parameters
    ----------
    bounds : of the actions, by task kind.
    installed : the robot's other skills. Its `go_to` walks to the stop.
    clock : [s] that passes as fast as the site's time.
    """

    def __init__(
        self,
        node: Node,
        skills: Mapping[str, SkillEntry],
        bounds: Mapping[str, Range],
        installed: Mapping[str, SkillFactory],
        clock: Callable[[], float],
    ) -> None:
        if 'go_to' not in installed:
            raise ConfigurationError('the skill go_to is not installed; reinstall muster')
        entries = {kind: one.policy for kind, one in skills.items() if one.policy is not None}
        client: Any = node.create_client(
            InferTensors, names.INFER_TENSORS, qos_profile=qos.REQUESTS
        )
        self._outputs = {kind: JointOutput(node, entry) for kind, entry in entries.items()}
        self._links = {
            kind: RosPolicyLink(
                entry,
                bounds[kind],
                client,
                PolicySensors(node, entry, clock),
                self._outputs[kind].why_unheard,
            )
            for kind, entry in entries.items()
        }
        self.links: Mapping[str, PolicyLink] = self._links
        self.skills: dict[str, SkillFactory] = {
            kind: partial(PolicySkill, skill, installed['go_to']) for kind, skill in skills.items()
        }

    def send(self, command: JointCommand) -> None:
        """Publish a step that the executor has allowed."""
        self._outputs[command.policy].send(command.positions)

    def release(self) -> None:
        """The attempt has ended."""
        for link in self._links.values():
            link.release()
