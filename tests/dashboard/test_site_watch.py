# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page shows the doors and lifts that Open-RMF reports. Its message types are stand-ins."""

import sys
from types import SimpleNamespace
from unittest.mock import Mock

from builtin_interfaces.msg import Time

from muster.dashboard.server import site_watch


class DoorMode(SimpleNamespace):
    MODE_CLOSED, MODE_MOVING, MODE_OPEN, MODE_OFFLINE = range(4)


class LiftState(SimpleNamespace):
    DOOR_CLOSED, DOOR_MOVING, DOOR_OPEN = range(3)
    MODE_UNKNOWN, MODE_HUMAN, MODE_AGV, MODE_FIRE, MODE_OFFLINE, MODE_EMERGENCY = range(6)


DOORS = {'open': DoorMode.MODE_OPEN, 'moving': DoorMode.MODE_MOVING, 'off': DoorMode.MODE_OFFLINE}
LIFTS = {
    'waiting': (LiftState.DOOR_OPEN, LiftState.MODE_AGV),
    'burning': (LiftState.DOOR_OPEN, LiftState.MODE_FIRE),
    'riding': (LiftState.DOOR_CLOSED, LiftState.MODE_HUMAN),
}


def test_open_rmf_states_are_shown_until_their_controllers_fall_silent(monkeypatch):
    monkeypatch.setitem(sys.modules, 'rmf_door_msgs.msg', SimpleNamespace(DoorState=object))
    monkeypatch.setitem(sys.modules, 'rmf_lift_msgs.msg', SimpleNamespace(LiftState=LiftState))
    monkeypatch.setattr(site_watch, 'time', clock := Mock(monotonic=lambda: 100.0))
    watch = site_watch.SiteWatch(node := Mock(get_namespace=lambda: '/'))
    watch.listen(True)
    hear = {one.args[1]: one.args[2] for one in node.create_subscription.call_args_list}
    floor = {'doors': [{'name': x} for x in DOORS], 'lifts': [{'name': x} for x in LIFTS]}

    def states(kind):
        rows = watch.add_to({'floor': floor, 'robots': {}, 'vehicles': {}, 'tasks': {}}, ())[kind]
        return [one['state'] for one in rows.values()]

    assert states('doors') == states('lifts') == ['unknown'] * 3
    for name, mode in DOORS.items():
        state = SimpleNamespace(
            door_name=name, door_time=Time(), current_mode=DoorMode(value=mode)
        )
        hear['/door_states'](state)
    for name, (door, mode) in LIFTS.items():
        fields = {'current_floor': 'top', 'door_state': door, 'current_mode': mode}
        hear['/lift_states'](LiftState(lift_name=name, lift_time=Time(), **fields))
    assert states('doors') == ['open', 'shut', 'unknown']
    assert states('lifts') == ['open', 'out_of_service', 'shut']
    clock.monotonic = lambda: 110.0
    assert states('doors') == ['unknown'] * 3
    assert states('lifts') == ['unknown', 'out_of_service', 'unknown']
