# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Refuses to start a robot or a simulation where one of the same name already runs.

The check comes before any process is started: even an idle robot publishes velocities.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from muster.client.ros.live_runs import domains_in_use, given_domain
from muster.client.ros.ros_session import RosSession
from muster.core.types import ConfigurationError, RobotId
from muster.ros.base import names
from muster.runtime.processes.isolation import RANGE

LISTEN_S = 3.5
"""[s] DDS participants announce themselves every three seconds."""
ANSWER_S = 2.0
"""[s] within which running participants answer a new one, unless packets are lost."""


def require_unused_names(robots: Collection[RobotId], environment: Mapping[str, str]) -> None:
    """Listen in the simulation's domain, unless it is local and no process is in it.

    Parameters
    ----------
    environment : of the simulation's processes.

    Raises
    ------
    ConfigurationError
        if one of the names is in use.
    """
    domain = given_domain(environment) or 0
    if _is_empty(environment):
        return
    variables = {**environment, 'MUSTER_NAMESPACE': ''}
    with RosSession('muster_name_check', variables, arguments=[]) as session:
        node = session.node

        def in_use() -> list[RobotId]:
            return [
                robot
                for robot in robots
                if node.count_publishers(f'/{robot}/{names.ODOMETRY}')
                or node.count_subscribers(f'/{robot}/{names.COMMAND}')
                or node.count_publishers(f'/{robot}/{names.STATUS}')
            ]

        if session.spin_until(lambda: bool(in_use()), LISTEN_S):
            raise ConfigurationError(
                f'ROS domain {domain} already has a body or robot named '
                f'{", ".join(in_use()) or "like one of this team"}, which the simulation would '
                'command: set ROS_DOMAIN_ID to a free domain'
            )


def require_not_running(members: Collection[RobotId], environment: Mapping[str, str]) -> None:
    """Refuse to start real members a second time: both processes of one name would stop.

    Parameters
    ----------
    environment : of the members' processes, with the team's MUSTER_NAMESPACE.
    """
    if _is_empty(environment):
        return
    domain = {'ROS_DOMAIN_ID': str(given_domain(environment) or 0)}
    variables = {**environment, **domain}
    with RosSession('muster_name_check', variables, is_urgent=True, arguments=[]) as session:
        topics = {one: names.of_team(session.node, f'/{one}/{names.STATUS}') for one in members}

        def running() -> list[RobotId]:
            return [one for one in members if session.node.count_publishers(topics[one])]

        if session.spin_until(lambda: bool(running()), ANSWER_S):
            raise ConfigurationError(
                f'{", ".join(running()) or "a member"} is running already, and a second one would '
                "take it out of the team: name this computer's robot with robot:=NAME"
            )


def _is_empty(environment: Mapping[str, str]) -> bool:
    """The domain is local, and no process is in it."""
    domain = given_domain(environment) or 0
    return environment[RANGE] == 'LOCALHOST' and domain not in domains_in_use(discovery_only=True)
