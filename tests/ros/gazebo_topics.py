# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gazebo's side of a bridge to ROS 2, run by the Python for which Gazebo's packages are installed.

Takes links as `muster_sim.gazebo.bridge` writes them, as JSON, and then talks in lines of JSON:
what Gazebo publishes goes to standard output, what it shall hear comes from standard input.
"""

from __future__ import annotations

import importlib
import json
import re
import sys
from functools import partial
from threading import Lock
from typing import Any

from google.protobuf.json_format import MessageToDict, ParseDict
from gz.transport14 import AdvertiseMessageOptions, Node


def message_type(name: str) -> Any:
    """Of `gz.msgs.Twist`, for one."""
    kind = name.rpartition('.')[2]
    snake = re.sub('(?<=.)([A-Z])', r'_\1', kind).lower()
    module = importlib.import_module(f'gz.msgs11.{snake}_pb2')
    return getattr(module, kind)


def main() -> None:
    node, lock, publishers, newest = Node(), Lock(), {}, {}

    def tell(topic: str, message: Any) -> None:
        if topic == '/clock' and message.sim.nsec % 20_000_000 >= 4_000_000:
            return  # Python could not pass on every physics step.
        if topic.endswith('/joints'):
            newest[topic] = message
            return
        if joints := newest.get(of_joints := topic.replace('/odom', '/gazebo/joints')):
            say(of_joints, [(x.name, x.axis1.position, x.axis1.velocity) for x in joints.joint])
        say(topic, MessageToDict(message, preserving_proto_field_name=True))

    def say(topic: str, content: Any) -> None:
        with lock:
            print(json.dumps({'topic': topic, 'message': content}), flush=True)

    for link in json.loads(sys.argv[1]):
        topic, kind = link['gz_topic_name'], message_type(link['gz_type_name'])
        if link['direction'] == 'GZ_TO_ROS':
            node.subscribe(kind, topic, partial(tell, link['ros_topic_name']))
        else:
            publisher = node.advertise(topic, kind, AdvertiseMessageOptions())
            publishers[link['ros_topic_name']] = publisher, kind
    for line in sys.stdin:
        said = json.loads(line)
        publisher, kind = publishers[said['topic']]
        publisher.publish(ParseDict(said['message'], kind()))


if __name__ == '__main__':
    main()
