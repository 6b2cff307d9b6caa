# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client fetches the picture of a robot that asks for help."""

import base64
from types import SimpleNamespace

import pytest
from muster_msgs.srv import OperateBody

from muster.client.ros import assistance
from muster.client.ros.team_link import TeamLink
from muster.ros.base import names

pytestmark = pytest.mark.ros


def test_a_picture_arrives_although_the_first_answer_is_lost(domain):
    answer = OperateBody.Response(
        success=True, message=f'0.5 {base64.b64encode(b"jpeg").decode()}'
    )
    with TeamLink({}) as link:
        service = link.session.node.create_service(
            OperateBody, f'/r1/{names.OPERATE_BODY}', lambda request, response: answer
        )
        send, lost = service.send_response, []
        service.send_response = lambda *reply: send(*reply) if lost else lost.append(reply)
        link.observer.controls = SimpleNamespace(help=[SimpleNamespace(robot='r1')])
        picture = link.finish(assistance.picture(link, 'r1'))
    assert len(lost) == 1
    assert (picture.data, picture.age_s) == (b'jpeg', 0.5)
