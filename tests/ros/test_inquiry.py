# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client asks robots why a task is where it is."""

import pytest
from muster_msgs.srv import ExplainTask
from wire import Wire

from muster.client.ros.inquiry import Inquiry
from muster.ros.base import names

pytestmark = pytest.mark.ros


def test_a_robot_whose_answer_is_lost_is_asked_again(wire: Wire) -> None:
    answer = ExplainTask.Response(found=True, is_leader=True, answered_by='r1')
    service = wire.node.create_service(
        ExplainTask, f'/r1/{names.EXPLAIN_TASK}', lambda request, response: answer
    )
    send, lost = service.send_response, []

    def lose_the_first(response: ExplainTask.Response, header: object) -> None:
        if lost:
            send(response, header)
        else:
            lost.append(response)

    service.send_response = lose_the_first
    inquiry = Inquiry(wire.node, 'task_0001')
    wire.until(inquiry.is_over, 'an answer')
    assert lost == [answer]
    assert inquiry.answer == answer
