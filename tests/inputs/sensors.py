# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Range sensors that fail."""

import math

import numpy as np
from tests.inputs.lone_robot import lone_robot

from muster.execution.senses.scans import Scan

WALL = [(5.0, y / 10, z / 2) for y in range(-50, 51) for z in range(3)]


def scan(front=5.0, rest=5.0, degrees=90):
    ranges = [front if abs(angle) <= degrees else rest for angle in range(-180, 180, 5)]
    return Scan(ranges, -math.pi, math.radians(5), 0.15, 12.0)


def cloud(points=WALL):
    return np.array(points, float)


def never_heard(tmp_path):
    with lone_robot(required=['scan']) as robot:
        assert robot.stops(0) and robot.alerts['sensor_failed']
    with lone_robot() as robot:
        robot.drivers['scan'] = lambda: Scan()
        assert robot.stops(0) and '/r1/scan' in robot.alerts['sensor_ignored']
        robot.drivers['scan'] = scan
        assert robot.walks()


def silent(tmp_path):
    with lone_robot() as robot:
        robot.drivers['points'] = cloud
        assert robot.walks()
        del robot.drivers['points']
        assert robot.stops() and '/r1/points' in robot.alerts['sensor_failed']


def stale(tmp_path):
    with lone_robot() as robot:
        robot.drivers['scan'] = lambda: robot.stamped(scan())
        assert robot.walks()
        last = robot.stamped(scan())
        robot.drivers['scan'] = lambda: last
        assert robot.stops()


def invalid(tmp_path):
    scans = [Scan(), *(scan(one, one) for one in (math.nan, 0.0, -1.0, 0.1))]
    with lone_robot() as robot:
        for bad in (*scans, *map(scan, (math.nan, 0.0, 0.1))):
            robot.drivers['scan'] = scan
            assert robot.walks()
            robot.drivers['scan'] = lambda bad=bad: bad
            assert robot.stops() and robot.alerts['sensor_failed']


def restarted(tmp_path):
    with lone_robot() as robot:
        robot.drivers['scan'] = scan
        assert robot.walks()
        robot.drivers['scan'] = lambda: scan(-math.inf)
        assert robot.stops(0)
        robot.start()
        robot.body.ranges.expect_again('scan', f'delete {tmp_path}')
        assert robot.stops(0)
        del robot.drivers['scan']
        robot.start()
        robot.body.ranges.expect_again('scan', f'delete {tmp_path}')
        assert robot.stops(0) and str(tmp_path) in robot.alerts['sensor_failed']
        robot.drivers['scan'] = lambda: scan(math.inf, degrees=15)
        assert robot.walks()


def contradictory(tmp_path):
    with lone_robot() as robot:
        robot.drivers |= {'scan': scan, 'points': lambda: cloud([(2 - robot.at.real, 0, 1)])}
        assert 1.5 < robot.walked(8) < 1.61
