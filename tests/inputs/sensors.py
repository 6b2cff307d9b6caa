# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Range sensors that fail."""

import math

import numpy as np
from sensor_msgs.msg import LaserScan, PointCloud2, PointField
from tests.inputs.lone_robot import lone_robot

WALL = [(5.0, y / 2, 1.0) for y in range(-4, 5)]


def scan(front=5.0, rest=5.0, degrees=90, frame=''):
    ranges = [front if abs(angle) <= degrees else rest for angle in range(-180, 180, 5)]
    angles = {'angle_min': -math.pi, 'angle_increment': math.radians(5)}
    message = LaserScan(range_min=0.15, range_max=12.0, ranges=ranges, **angles)
    message.header.frame_id = frame
    return message


def cloud(points=WALL):
    fields = [PointField(name=x, offset=4 * n, datatype=7, count=1) for n, x in enumerate('xyz')]
    shape = {'height': 1, 'width': len(points), 'point_step': 12, 'row_step': 12 * len(points)}
    return PointCloud2(fields=fields, data=np.array(points, '<f4').tobytes(), **shape)


def never_heard(tmp_path):
    with lone_robot(required=['scan']) as robot:
        assert robot.stops(0) and robot.alerts['sensor_failed']
    with lone_robot() as robot:
        robot.drivers['scan'] = lambda: scan(frame='laser')
        assert robot.walked(3) > 1.4 and '/r1/scan' in robot.alerts['sensor_ignored']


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
    scans = [LaserScan(), *(scan(one, one) for one in (math.nan, 0.0, -1.0, 0.1))]
    scans += map(scan, (math.nan, 0.0, 0.1))
    clouds = [cloud([]), *(cloud([(one,) * 3] * 9) for one in (math.nan, 0.0, -math.inf))]
    for topic, good, bad in (('scan', scan, scans), ('points', cloud, clouds)):
        with lone_robot() as robot:
            for message in bad:
                robot.drivers[topic] = good
                assert robot.walks()
                robot.drivers[topic] = lambda message=message: message
                assert robot.stops() and robot.alerts['sensor_failed']


def restarted(tmp_path):
    with lone_robot(folder=tmp_path) as robot:
        robot.drivers['scan'] = scan
        assert robot.walks()
        robot.drivers['scan'] = lambda: scan(-math.inf)
        assert robot.stops(0)
        robot.start(folder=tmp_path)
        assert robot.stops(0)
        del robot.drivers['scan']
        robot.start(folder=tmp_path)
        assert robot.stops(0) and str(tmp_path) in robot.alerts['sensor_failed']
        robot.drivers['scan'] = lambda: scan(math.inf, math.inf)
        assert robot.walks()


def contradictory(tmp_path):
    with lone_robot() as robot:
        robot.drivers |= {'scan': scan, 'points': lambda: cloud([(2 - robot.at.real, 0, 1)])}
        assert 1.5 < robot.walked(8) < 1.61
