# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rows of `breadth.py` for imports, and for the first commands of a new project."""

from __future__ import annotations

from parts.breadth.meter import Meter

BARE_PUBLISHER = """
import rclpy
from std_msgs.msg import Bool
rclpy.init()
node = rclpy.create_node('bare', enable_rosout=False, start_parameter_services=False)
node.create_publisher(Bool, 'bare', 1).publish(Bool())
"""
PROGRAMS = {
    'python, empty (peer)': 'pass',
    'python, one message by rclpy (peer)': BARE_PUBLISHER,
    'python, from muster import Client': 'from muster import Client',
}


def measure_start(meter: Meter, size: int) -> None:
    shop = meter.folder / 'shop'
    meter.command('muster init', size, 'muster', 'init', shop, '--job', 'totes')
    for _ in range(meter.repeats):
        for row, program in PROGRAMS.items():
            meter.command(row, size, 'python', '-c', program, OPENBLAS_NUM_THREADS='1')
        meter.command('muster --help', size, 'muster', '--help')
        stop = 'muster', 'estop', 'nobody', '--timeout', 0.1
        meter.command('muster estop, no team', size, *stop, status=(3, 4))
    meter.command('muster tasks, no team', size, 'muster', 'tasks', status=(3,))
    rehearsal = 'muster', 'rehearse', shop / 'scenario.yaml', '--seeds', 0
    meter.command('muster rehearse, new project', size, *rehearsal)
