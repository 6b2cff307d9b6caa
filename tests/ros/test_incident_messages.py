# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An incident reaches a ROS program whole."""

import json

from muster_msgs import msg as ros
from rclpy.serialization import deserialize_message, serialize_message

from muster.client.incidents import Incident
from muster.core.remedies import Remedy
from muster.core.types import Pose2D
from muster.dashboard.server.incident_topic import incident_to_msg


def test_an_incident_keeps_its_priority_place_and_remedy():
    incident = Incident(
        id='fallen:r1',
        cause='fallen',
        subject='r1',
        subject_kind='robot',
        priority='critical',
        title='r1 has fallen',
        where=Pose2D(1, 2, 0, 'top'),
        next_step='Let it get up',
        remedies=(Remedy('Let r1 get up', 'get_up', {'robot': 'r1'}),),
        since=12.5,
    )
    heard = deserialize_message(serialize_message(incident_to_msg(incident)), ros.Incident)
    assert (heard.id, heard.priority, heard.since.sec) == ('fallen:r1', ros.Incident.CRITICAL, 12)
    assert [(at.x, at.y, at.level) for at in heard.where] == [(1.0, 2.0, 'top')]
    assert json.loads(heard.remedies[0].arguments) == {'robot': 'r1'}
