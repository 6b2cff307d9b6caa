# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Loads, stations and controls as typed messages, and what a late subscriber gets."""

import math
from types import SimpleNamespace

import pytest
from builtin_interfaces.msg import Time
from muster_msgs.msg import LoadArray
from rclpy.serialization import deserialize_message, serialize_message

from muster.core.coordinator.base.views import Board, Controls
from muster.core.coordinator.status.loads import LoadEntry, LoadRecord
from muster.core.radio import MotionBound
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationCommand, StationStatus
from muster.core.types import Acknowledgement, HelpRequest, Pose2D
from muster.ros.base import names, qos
from muster.ros.base.operator_messages import controls_to_msg, loads_to_msg, stations_to_msg
from muster.ros.coordinator.typed_topics import TypedTopics

ODD = 'ü\0\ud800'
"""Users' text that CDR cannot carry as it is."""


def sent(message):
    return deserialize_message(serialize_message(message), type(message))


def test_a_load_has_its_place_and_history():
    picked = LoadEntry('picked', 5, 'task_0001', 'r1', 'dock', is_assumed=True)
    tote = LoadRecord('007', (picked,), Pose2D(1, 2, 0, 'L2'), 'robot', 'r1', ('bolt',))
    first, odd = sent(loads_to_msg([tote, LoadRecord(ODD, ())])).loads
    assert (first.name, first.location, first.holder) == ('007', 'robot', 'r1')
    assert (first.position[0].y, first.position[0].level, first.contents) == (2, 'L2', ['bolt'])
    assert [(x.event, x.at_s, x.is_assumed) for x in first.history] == [('picked', 5, True)]
    assert odd.name.startswith('ü')
    assert not odd.position


def test_a_station_has_its_values_and_its_command():
    values = {'bar': 2.5, 'open': True, 'batch': '007', 'none': None, 'huge': 10**400, ODD: [1]}
    command = StationCommand(number=3, name='cycle', task_id='task_0002', state='sent')
    press = StationStatus(name='press', state='full', count=1, values=values, command=command)
    first, rack = sent(stations_to_msg([press, StationStatus(name='rack')])).stations
    assert (first.state, first.count, rack.state, rack.count) == ('full', 1, 'unknown', -1)
    assert (first.command, first.command_state, rack.command) == ('cycle', 'sent', '')
    assert [one.text for one in first.values[:4]] == ['2.5', 'true', '007', 'null']
    assert [one.number for one in first.values if not math.isnan(one.number)] == [2.5, 1.0]


def test_controls_name_who_is_paused_waits_for_help_or_hears_no_stop():
    asked = HelpRequest(
        id='h', robot='r2', task_id='task_0003', attempt=1, number=1, cause='stuck', reason=ODD
    )
    controls = Controls(
        paused=('r1',),
        closed_lanes=(('a', 'b'),),
        help=(asked,),
        acknowledgements=(Acknowledgement('r1', 'robot_down', 'ann', 7),),
        vehicles=(VehicleView(name='v1', is_commanded=True, is_stopped=True),),
        without_radio={'r3': MotionBound(1, 1, 1, 'tunnel'), 'r4': MotionBound(1, 1, 1)},
    )
    told = sent(controls_to_msg(controls))
    assert (told.paused, told.without_radio, told.closed_lanes[0].lane_to) == (['r1'], ['r3'], 'b')
    assert (told.help[0].cause, told.acknowledgements[0].by) == ('stuck', 'ann')
    assert told.vehicles[0].is_stopped
    assert math.isnan(told.vehicles[0].battery)


@pytest.mark.ros
def test_a_late_subscriber_gets_the_present_state_and_no_older_one(wire):
    topics, view = TypedTopics(wire.node), SimpleNamespace(term=2, leader='r1')

    def show(name):
        board = Board(group='', view=view, tasks=(), log_index=9, loads=(LoadRecord(name, ()),))
        topics.show_team(board, Time())

    for name in ('first', 'second'):
        show(name)
        heard = []
        listening = wire.node.create_subscription(
            LoadArray, names.TEAM_LOAD_STATES, heard.append, qos.STATE
        )
        wire.until(lambda heard=heard, name=name: heard or show(name), 'the loads')
        assert (heard[0].loads[0].name, heard[0].term, heard[0].log_index) == (name, 2, 9)
        wire.node.destroy_subscription(listening)
