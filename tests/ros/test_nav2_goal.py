# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What becomes of one goal for Nav2, in virtual time. `test_nav2.py` tries real actions."""

from types import SimpleNamespace

import pytest
from action_msgs.msg import GoalStatus
from rclpy.task import Future
from tests.inputs.ros_robot import FUSE

from muster.core.types import Pose2D
from muster.execution.piloted import Getting
from muster.ros.skills import nav2_goal
from muster.ros.skills.nav2 import Nav2Journey


class Server:
    """An action client whose server accepts at once, and the handle of that goal."""

    accepted = True

    def __init__(self):
        self.now, self.cancels, self.result = 0.0, 0, Future()
        self.wheels = SimpleNamespace(are_told=False, heard_at=0.0)

    def goal(self):
        return nav2_goal.Nav2Goal('navigate', self, None, self.wheels, FUSE)

    def server_is_ready(self):
        return True

    def send_goal_async(self, request, on_feedback):
        (answer := Future()).set_result(self)
        return answer

    def get_result_async(self):
        return self.result

    def cancel_goal_async(self):
        self.cancels += 1


@pytest.fixture
def server(monkeypatch):
    server = Server()
    monkeypatch.setattr(nav2_goal, 'steady_now', lambda: server.now)
    return server


@pytest.mark.parametrize('are_told', [False, True])
def test_a_goal_waits_for_velocities_only_for_some_time(server, are_told):
    goal, server.wheels.are_told = server.goal(), are_told
    assert goal.step().getting is Getting.UNDER_WAY
    server.now = nav2_goal.PATIENCE_S + 0.1
    assert goal.step().getting is (Getting.UNDER_WAY if are_told else Getting.ADRIFT)
    assert server.cancels == (not are_told)


@pytest.mark.parametrize(
    ('status', 'fields', 'getting', 'detail'),
    [
        (GoalStatus.STATUS_SUCCEEDED, {}, Getting.THERE, ''),
        (GoalStatus.STATUS_CANCELED, {}, Getting.ADRIFT, ''),
        (GoalStatus.STATUS_ABORTED, {'error_code': 208}, Getting.NOWHERE, '208'),
        (GoalStatus.STATUS_ABORTED, {'error_msg': 'no path'}, Getting.NOWHERE, 'no path'),
    ],
)
def test_the_result_ends_the_goal(server, status, fields, getting, detail):
    goal = server.goal()
    goal.step()
    server.result.set_result(SimpleNamespace(status=status, result=SimpleNamespace(**fields)))
    assert goal.step().getting is getting and detail in goal.step().detail


def test_an_abandoned_journey_cancels_its_goal_once(server):
    pilot = SimpleNamespace(take_turn=lambda journey, action: None, plan=())
    journey = Nav2Journey(Pose2D(1.0, 0.0), pilot, lambda: (yield server.goal()))
    journey.step()
    journey.abandon()
    journey.abandon()
    assert server.cancels == 1
