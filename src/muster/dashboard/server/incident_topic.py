# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes the incidents for ROS programs. Only a client hears all that they are made of."""

from __future__ import annotations

import json

from muster_msgs import msg as ros

from muster.client.incidents import Incident
from muster.client.jobs.alerts import IncidentWatch
from muster.client.ros.team_link import TeamLink
from muster.core.catalogue.incidents import PRIORITIES
from muster.ros.base import qos
from muster.ros.base.conversions import time_to_msg
from muster.ros.base.names import TEAM_INCIDENTS, of_team
from muster.ros.base.same_names import text_to_msg

_TEXTS = ('id', 'cause', 'subject', 'subject_kind', 'title', 'detail', 'place', 'next_step')


class IncidentTopic:
    """Lives as long as its link, and is used on that link's thread."""

    def __init__(self, link: TeamLink) -> None:
        node = link.session.node
        topic = of_team(node, TEAM_INCIDENTS)
        self._publisher = node.create_publisher(ros.IncidentArray, topic, qos.STATE)
        self._link, self._watch = link, IncidentWatch()
        self._told: tuple[Incident, ...] | None = None

    def publish(self) -> None:
        """Publish the incidents if they have changed."""
        link = self._link
        if link.observer.heard and (found := self._watch.look(link)) != self._told:
            self._told = found
            stamp = time_to_msg(link.now if link.observer.team else 0.0)
            incidents = list(map(incident_to_msg, found))
            self._publisher.publish(ros.IncidentArray(stamp=stamp, incidents=incidents))


def incident_to_msg(incident: Incident) -> ros.Incident:
    remedies = [
        ros.Remedy(
            label=text_to_msg(x.label), operation=x.operation, arguments=json.dumps(x.arguments)
        )
        for x in incident.remedies
    ]
    where = [
        ros.Position(x=float(at.x), y=float(at.y), yaw=float(at.yaw), level=text_to_msg(at.level))
        for at in filter(None, [incident.where])
    ]
    return ros.Incident(
        priority=ros.Incident.CRITICAL - PRIORITIES.index(incident.priority),
        where=where,
        remedies=remedies,
        alert_ids=[text_to_msg(one.id) for one in incident.alerts],
        since=time_to_msg(incident.since),
        view_of=incident.view_of,
        returns=incident.returns,
        is_acknowledged=incident.is_acknowledged,
        **{name: text_to_msg(getattr(incident, name)) for name in _TEXTS},
    )
