# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shifts of two robots in two rooms, which are joined by one doorway."""

import msgspec
from tests.simulation.test_progress import ROOMS

from muster.core.types import Stop, TaskSpec
from muster.selftest.shifts.shift import Event, Happening, Shift


def order(at, place, robot='', kind='go_to', **more):
    spec = TaskSpec(kind=kind, stops=(Stop(place=place),), robot=robot, **more)
    return Event(at, Happening.ORDER, {'spec': msgspec.to_builtins(spec)})


def request(at, operation, **arguments):
    return Event(at, Happening.REQUEST, arguments, operation)


def fall(at, robot, when=None):
    return Event(at, Happening.FAILURE, {'robot': robot, 'failure': 'torque_loss'}, when=when)


def in_the_rooms(*events, operator_s=300.0, **more):
    """r1 starts in the west room, and r2 in the doorway."""
    robots = [
        {'name': 'r1', 'squad': 'a', 'start': [-2, -2, 0]},
        {'name': 'r2', 'squad': 'a', 'start': [4, 0, 0]},
    ]
    world = ROOMS | {'name': 'rooms'}
    world['places'] = world['places'] | {'c': {'x': 0, 'y': 3, 'kind': 'dock'}}
    team = {
        'team': 't',
        'world': 'w.yaml',
        'robots': robots,
        'skills': {'go_to': {}, 'hold': {}, 'measure': {}},
        'coordination': {'timing': 'wifi'},
    }
    usual = {'seed': 0, 'seconds': 30.0, 'world': world, 'team': team, 'events': events}
    return Shift(**usual | more, sensors={'only_odometry': True}, operator_s=(operator_s,))


def fall_in_the_door(operator_s):
    """r2 falls in the only door, r1 has a task behind it, and then one on free floor."""
    events = fall(1.0, 'r2'), order(2.0, 'east', 'r1'), order(20.0, 'west')
    return in_the_rooms(*events, operator_s=operator_s)
