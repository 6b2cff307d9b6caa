# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Refuses to start a simulation where a body or robot of the same name already runs.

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
    if environment[RANGE] == 'LOCALHOST' and domain not in domains_in_use(discovery_only=True):
        return
    with RosSession('muster_name_check', {**environment, 'MUSTER_NAMESPACE': ''}) as session:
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
