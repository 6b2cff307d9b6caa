# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A skills node that is never spun: each test calls what rclpy's executor would."""

import base64
import io
from types import SimpleNamespace

import PIL.Image
import pytest
import rclpy
from geometry_msgs.msg import PoseWithCovarianceStamped
from muster_msgs.action import ExecuteTask
from muster_msgs.srv import OperateBody
from nav_msgs.msg import Odometry
from rclpy.action import ActionServer, GoalResponse
from rclpy.logging import get_logger
from rclpy.serialization import serialize_message
from rclpy.signals import SignalHandlerOptions
from rclpy.task import Future
from sensor_msgs.msg import Image
from tests.ros.test_call_mapping import load
from tests.ros.test_call_skill import BODY
from tests.ros.test_skills_node import FAULTS, WORLD

from muster.core.types import TaskSpec
from muster.execution.authority import Authority
from muster.ros.base import names
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.skills import map_client
from muster.ros.skills.calls.host import CallHost
from muster.ros.skills.skills_node import SkillsNode
from muster.runtime.access.signers import Verifier, write_signers


@pytest.fixture
def node(domain, tmp_path, request):
    is_closed = getattr(request, 'param', False)
    write_signers(tmp_path / 'operators', {})
    verifier = Verifier(tmp_path / 'operators', 'lab') if is_closed else None
    arguments = ['--ros-args', '-p', 'use_sim_time:=true'] if is_closed else None
    rclpy.init(args=arguments, signal_handler_options=SignalHandlerOptions.NO)
    fuse = Fuse(get_logger('unspun'), tmp_path / 'crash.txt')
    other = rclpy.create_node('coordinator', namespace='/r1', start_parameter_services=False)
    node = SkillsNode(
        'r1', WORLD, {}, Authority(), EventLog(other, 'r1'), fuse, FAULTS, verifier=verifier
    )
    node.trigger_configure()
    node.trigger_activate()
    yield node
    node.trigger_shutdown()
    node.destroy_node()
    other.destroy_node()
    rclpy.shutdown()
    assert fuse.cause == ''


def say(node, topic, message):
    (subscription,) = (one for one in node.subscriptions if one.topic == topic)
    subscription.callback(message)


def operate(node, **fields):
    (service,) = (one for one in node.services if one.srv_type is OperateBody)
    return service.callback(OperateBody.Request(**fields), OperateBody.Response())


def test_an_idle_node_steps_at_its_rate_and_polls_only_its_odometry(node):
    (step,) = (one for one in node.timers if one.timer_period_ns == 50_000_000)
    step.callback()
    assert [one.topic for one in node.polled] == [names.ODOMETRY]


def test_it_accepts_one_goal_at_a_time(node):
    (server,) = (one for one in node.waitables if isinstance(one, ActionServer))
    answers = [server._goal_callback(ExecuteTask.Goal(task_id=x, attempt=1)) for x in 'ab']
    assert answers == [GoalResponse.ACCEPT, GoalResponse.REJECT]


@pytest.mark.parametrize(('frame', 'x'), [('map', 0.5), ('odom', 0.0)])
def test_a_pose_from_a_viewer_locates_the_robot_only_in_the_map_frame(node, frame, x):
    pose = PoseWithCovarianceStamped()
    pose.header.frame_id, pose.pose.pose.position.x = frame, 0.5
    say(node, names.ODOMETRY, Odometry())
    say(node, names.INITIAL_POSE, pose)
    say(node, names.ODOMETRY, Odometry())
    assert node.report().pose.x == x


@pytest.mark.parametrize('node', [True], indirect=True)
def test_an_unsigned_pose_moves_no_robot_of_a_closed_team_that_follows_a_clock(node):
    pose = PoseWithCovarianceStamped()
    pose.header.frame_id, pose.pose.pose.position.x = 'map', 0.5
    say(node, names.ODOMETRY, Odometry())
    say(node, names.INITIAL_POSE, pose)
    say(node, names.ODOMETRY, Odometry())
    assert node.report().pose.x == 0.0


def test_a_raw_picture_is_shown_as_a_small_jpeg(node):
    topic = node.get_parameter('camera_topic').value
    assert 'camera_topic' in operate(node, operation='picture').message
    node.create_publisher(Image, topic, 1)
    assert operate(node, operation='picture').is_pending
    image = Image(width=1280, height=20, encoding='rgb8', step=3840, data=bytes(3840 * 20))
    say(node, topic, serialize_message(image))
    jpeg = base64.b64decode(operate(node, operation='picture').message.split()[1])
    assert PIL.Image.open(io.BytesIO(jpeg)).size == (640, 10)


@pytest.mark.parametrize('result', [0, 1])
def test_a_map_is_loaded_only_if_its_server_says_so(result):
    loaded, call = [], Future()
    call.set_result(SimpleNamespace(result=result))
    map_client._answered(lambda: loaded.append(True), call)
    assert bool(loaded) == (result == 0)


def test_a_skill_waits_for_a_service_that_nobody_offers(node, team_file):
    mapping, world = load(team_file, 'service: press, type: std_srvs/srv/Trigger')
    host = CallHost(node, node.fuse, {'own': mapping}, {'go_to': None}, Authority(), 1.0)
    assert host.skills['own'](TaskSpec(kind='own'), world).step(BODY).wait is not None
