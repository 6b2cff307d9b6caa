# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a team to RMF's tools, for as long as anybody wants it."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping

from rclpy.executors import Executor

from muster.cli.fleet.adapter import Audience, FleetAdapter, Terms
from muster.cli.fleet.interfaces import TaskMessages
from muster.cli.fleet.server_link import ServerLink
from muster.cli.fleet.topics import RmfTopics, open_node
from muster.client.ros.team_link import TeamLink
from muster.open_rmf.desk import ApiDesk
from muster.runtime.processes.stop_signals import StopSignals

TURN_S = 0.05
"""[s] within which news is passed on."""
LOST_S = 10.0
"""[s] of silence after which a team may have ended, and another one begun in its place."""


class _Nobody:
    """Stands where no api-server is to be told."""

    def tell(self, key: str, text: str, *, is_last: bool) -> None:
        pass


def serve(
    environment: Mapping[str, str],
    messages: TaskMessages,
    terms: Terms,
    server: str,
    report: Callable[[str], None],
) -> None:
    """Until a signal comes. The team may begin later, end, and begin anew meanwhile.

    Parameters
    ----------
    environment : ROS variables that lead to the team.
    server : URI of RMF's api-server; empty: nobody is told but those on the topics.
    """
    desk = ApiDesk()
    with StopSignals() as stop, contextlib.ExitStack() as stack:
        audience: Audience = _Nobody()
        if server:
            audience = stack.enter_context(ServerLink(server, report))
        while not stop.is_set:
            with (
                TeamLink(environment) as link,
                open_node(link.session.node.context) as (node, ear),
            ):
                topics = RmfTopics(node, messages)
                adapter = FleetAdapter(link, topics, desk, terms, audience)
                while not stop.is_set and not _is_lost(link):
                    link.session.spin(TURN_S)
                    _listen(topics, ear)
                    adapter.work()


def _listen(topics: RmfTopics, ear: Executor) -> None:
    """Take in all that has come; the executor hands over one request at a time."""
    count = -1
    while len(topics.heard) != count:
        count = len(topics.heard)
        ear.spin_once(timeout_sec=0.0)


def _is_lost(link: TeamLink) -> bool:
    return link.observer.team is not None and link.silence > LOST_S
