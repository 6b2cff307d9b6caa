# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""A user's action server and service, which know nothing of muster's skills.

`ExecuteTask` serves as the type because it is the only action that every test environment has.
The goal's `task_id` says how to behave. Each event is a line of JSON in the file that is given.
"""

import json
import sys
import time
from pathlib import Path

import rclpy
from geometry_msgs.msg import Twist
from muster_msgs.action import ExecuteTask
from rclpy.action import ActionServer, CancelResponse
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.executors import MultiThreadedExecutor
from rclpy.impl.implementation_singleton import rclpy_implementation
from std_srvs.srv import SetBool

LOG = Path(sys.argv[1])


def note(*event):
    with LOG.open('a') as file:
        file.write(json.dumps(event) + '\n')


def cancel(goal):
    is_stubborn = goal.request.task_id == 'stubborn' and not LOG.with_name('obey').exists()
    note('refused' if is_stubborn else 'cancelling')
    return CancelResponse.REJECT if is_stubborn else CancelResponse.ACCEPT


def work(goal):
    order = goal.request.task_id
    note('started', order, goal.request.spec.stops[0].place, goal.request.attempt)
    while order not in ('cup', 'slippery') and not goal.is_cancel_requested:
        goal.publish_feedback(ExecuteTask.Feedback(progress=50.0, activity='closing'))
        if LOG.with_name('succeed').exists():
            goal.succeed()
            return ExecuteTask.Result()
        legs.publish(TURN)
        time.sleep(0.05)
    if goal.is_cancel_requested:
        note('cancelled')
        goal.canceled()
    elif goal.request.task_id == 'cup':
        goal.succeed()
    else:
        goal.abort()
    return ExecuteTask.Result(detail=f'about {goal.request.task_id}')


def switch(request, response):
    note('switched')
    while LOG.with_name('slow').exists():
        time.sleep(0.05)
    response.success, response.message = request.data, 'lamp'
    return response


def lose_once(method):
    """Drop one answer if a file of the method's name exists, as DDS does before discovery."""
    send = getattr(rclpy_implementation.ActionServer, method)

    def send_unless_lost(*given):
        if LOG.with_name(method).exists():
            LOG.with_name(method).unlink()
            note('lost', method)
        else:
            send(*given)

    setattr(rclpy_implementation.ActionServer, method, send_unless_lost)


lose_once('send_goal_response')
lose_once('send_result_response')
TURN = Twist()
TURN.angular.z = 0.25
rclpy.init()
node = rclpy.create_node('arm', namespace='/r1')
legs = node.create_publisher(Twist, 'arm_cmd_vel', 1)
node.create_service(SetBool, 'lamp', switch)
group = ReentrantCallbackGroup()
ActionServer(node, ExecuteTask, 'grasp', work, cancel_callback=cancel, callback_group=group)
rclpy.spin(node, MultiThreadedExecutor(4))
