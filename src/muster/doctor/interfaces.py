# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether ROS 2 for Python and muster's own messages can be used."""

from __future__ import annotations

import importlib

from muster.doctor.findings import Finding
from muster.doctor.mending import set_up

NAME = 'interfaces'
MODULES = {
    'rclpy': 'ROS 2 for Python',
    'muster_msgs.msg': "muster's messages",
    'muster_msgs.srv': "muster's services",
    'muster_msgs.action': "muster's actions",
    'nav_msgs.msg': 'navigation messages',
    'sensor_msgs.msg': 'sensor messages',
}


def check_interfaces() -> Finding:
    """Import everything, and load the type support of a message of ours."""
    for module, meaning in MODULES.items():
        try:
            importlib.import_module(module)
        except ImportError as error:
            return Finding(
                NAME,
                False,
                f'{module} ({meaning}) cannot be imported: {error}',
                'run `make setup` in a checkout, `muster prepare` after pip; with ROS 2, build '
                'with '
                '`cd ros2_ws && colcon build` and source its install/setup.bash',
                set_up(),
            )
    try:
        messages = importlib.import_module('muster_msgs.msg')
        type(messages.Envelope).__import_type_support__()
    except Exception as error:
        return Finding(
            NAME,
            False,
            f'the type support of muster_msgs does not load: {error}',
            'the messages were built for another Python or ROS: run `make clean setup`',
            set_up('clean'),
        )
    return Finding(NAME, True, f'{len(MODULES)} packages import, type support loads')
