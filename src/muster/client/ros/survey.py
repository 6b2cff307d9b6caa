# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Collects what robots report on /diagnostics: squads, resources, health and keys."""

from __future__ import annotations

import msgspec
from diagnostic_msgs.msg import DiagnosticArray
from rclpy.node import Node

from muster.client.ros.team_link import Job, TeamLink, until
from muster.client.transport import Condition, Survey
from muster.ros.base import names, qos
from muster.ros.base.diagnostics import keys_in, resources_in, squad_view_of

PERIOD_S = 1.1
"""[s] in which every robot reports once."""
LISTEN_S = 2.5
"""[s] after which a robot that has not reported is taken to be gone."""


class SurveyListener:
    """Its `survey` is filled while the node is spun."""

    def __init__(self, node: Node) -> None:
        self.survey = Survey()
        self.has_resources = False
        topic = names.of_team(node, names.DIAGNOSTICS)
        self.subscription = node.create_subscription(
            DiagnosticArray, topic, self._hear, qos.DIAGNOSTICS
        )

    def _hear(self, message: DiagnosticArray) -> None:
        found = self.survey
        for status in message.status:
            robot, _, subject = status.name.partition(': ')
            if view := squad_view_of(status):
                found.squads[view.robot] = view
            elif keys := keys_in(status):
                found.keys.update([keys])
            elif subject == names.HEALTH:
                faults = {one.key: one.value for one in status.values}
                found.health[robot] = Condition(status.message, faults)
        if (told := resources_in(message)) is not None:
            known = {(one.kind, one.name): one for one in (*found.resources, *told[1])}
            resources = tuple(known[key] for key in sorted(known))
            self.survey, self.has_resources = (
                msgspec.structs.replace(found, resources=resources),
                True,
            )


def survey(link: TeamLink) -> Job[Survey]:
    """Listen until every robot that is alive has reported."""
    listener = SurveyListener(link.session.node)
    try:
        alive = {one.robot for one in (yield from link.found()).robots if one.is_alive}
        yield from until(lambda: False, PERIOD_S)
        yield from until(
            lambda: listener.has_resources and alive <= listener.survey.squads.keys(), LISTEN_S
        )
    finally:
        link.session.node.destroy_subscription(listener.subscription)
    return listener.survey
