# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks per hour, waiting by cause and the heat map, in the live document and in reports."""

import math
import pickle
import time
from types import SimpleNamespace

import msgspec
import pytest
from builtin_interfaces.msg import Time
from diagnostic_msgs.msg import DiagnosticArray
from msgspec.structs import replace
from muster_msgs.msg import RobotStatus
from rclpy.serialization import serialize_message

from muster.core.coordinator.base.views import ResourceView
from muster.core.types import Pose2D
from muster.core.waits import Wait, WaitKind
from muster.dashboard.recorder import ROBOT_POSE, battery_of, pose_data
from muster.dashboard.recording.channel import Channel
from muster.dashboard.recording.history import Historian
from muster.dashboard.recording.mcap_file import Said
from muster.dashboard.report.page import page
from muster.dashboard.report.traffic import traffic_of
from muster.dashboard.server.traffic_file import TrafficFile
from muster.dashboard.traffic.meter import TrafficMeter
from muster.dashboard.traffic.old_activities import with_wait
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.invariants.record import LedgerTask, Record
from muster.ros.base.diagnostics import resource_statuses
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World

from .invented_team import InventedTeam
from .test_report import Reader

TEAM, _ = read_team(find_config('warehouse', 'teams'))
ZONE = '<b>$hall_$'
SITE = World(
    name='site',
    bounds=(0, 0, 12, 8),
    levels={'ground': {'elevation': 0}, 'top': {'elevation': 4}},
    places={
        'a': {'x': 1, 'y': 1, 'kind': 'station'},
        'b': {'x': 1, 'y': 5},
        'c': {'x': 5, 'y': 5},
        'cabin': {'x': 10, 'y': 1},
        'cabin_top': {'x': 10, 'y': 1, 'level': 'top'},
        'ward': {'x': 1, 'y': 1, 'level': 'top', 'kind': 'station'},
    },
    lanes=[('a', 'b'), ('b', 'c'), ('c', 'cabin'), ('cabin_top', 'ward')],
    zones={ZONE: {'lanes': [('a', 'b')]}},
    doors=[{'name': 'gate', 'lane': ('b', 'c'), 'automatic': True}],
    lifts={'east': {'places': ('cabin', 'cabin_top')}},
)
TASKS = {
    name: LedgerTask(request_id=name, state='AWARDED', **fields)
    for name, fields in {
        'solo': {},
        'pair': {'robots_needed': 2},
        'linked': {'starts_with': ('solo',)},
        'early': {'robots_needed': 2, 'earliest_start_s': 1e6},
        'second': {'robots_needed': 2, 'predecessors': ('solo',)},
    }.items()
}


def status(**fields):
    return {'x': 2.2, 'y': 3.2, 'yaw': 0.0, 'task_id': 't', 'activity': 'walking to a'} | fields


def measured(statuses):
    """A recording has these of one robot, a second apart."""
    meter = TrafficMeter(SITE, TASKS.get, is_rolling=False)
    for second, one in enumerate(statuses):
        meter.add_status('r', with_wait(one), second, second)
    return meter.summary()


def seconds_of(causes):
    return {one.cause: one.seconds for one in causes}


IDLE = {'task_id': '', 'activity': ''}


@pytest.mark.parametrize(
    ('fields', 'cause'),
    [
        ({'wait': {'kind': 'floor', 'blocked_by': 'gate'}}, 'blocked'),
        ({'wait': {'kind': 'door', 'blocked_by': 'gate'}}, 'door'),
        ({'wait': {'kind': 'zone', 'blocked_by': f'{ZONE}+east'}}, 'lift'),
        ({'wait': {'kind': 'of_a_later_release'}}, 'other'),
        ({'wait': ['damaged']}, 'other'),
        ({'wait': {'kind': 'pause'}}, None),
        # Releases up to 0.3.0 recorded no `wait`.
        ({'activity': 'waiting for an aisle'}, 'aisle'),
        ({'activity': f'waiting for {ZONE}'}, 'zone'),
        ({'activity': 'waiting on the way to a'}, 'zone'),
        ({'queued_for': {'zone': ZONE}}, 'zone'),
        ({'activity': 'waiting for gate'}, 'door'),
        ({'activity': 'waiting for east'}, 'lift'),
        ({'activity': f'waiting for {ZONE}+east'}, 'lift'),
        ({'queued_for': {'zone': 'east'}}, 'lift'),
        (IDLE | {'queued_for': {'dock': 'north'}}, 'dock'),
        (IDLE | {'queued_for': {'tool': 'trolley'}}, 'tool'),
        (IDLE | {'activity': 'waiting for its turn at end'}, 'aisle'),
        (IDLE | {'next_task': 'pair'}, 'partners'),
        (IDLE | {'next_task': 'linked'}, 'partners'),
        ({'activity': 'waiting for a mate at beam'}, 'partners'),
        ({}, 'blocked'),
        ({'activity': 'bringing box to a'}, 'blocked'),
        ({'activity': 'waiting for odometry'}, 'other'),
        ({'activity': 'looking at a'}, None),
        ({'activity': 'looking at a', 'queued_for': {'tool': 'trolley'}}, None),
        ({'activity': 'riding east to top'}, None),
        ({'is_fit': False}, None),
        ({'x': math.nan}, None),
        ({'x': None}, None),
        (IDLE, None),
        (IDLE | {'next_task': 'solo'}, None),
        (IDLE | {'next_task': 'early'}, None),
        (IDLE | {'next_task': 'second'}, None),
    ],
)
def test_ten_seconds_of_standing_have_one_cause(fields, cause):
    traffic = measured([status(**fields)] * 11)
    assert seconds_of(traffic.causes) == ({cause: 10} if cause else {})
    assert traffic.levels[0].cells == (((4, 6, 10),) if cause else ())
    assert traffic.waited_share == (1 if cause else 0)


@pytest.mark.parametrize('words', ['fetching coffee', 'waiting for the kettle'])
def test_the_words_of_a_live_skill_are_no_wait(words):
    meter = TrafficMeter(SITE, TASKS.get, is_rolling=True)
    for second in range(11):
        meter.add_status('r', status(activity=words), second, second)
    assert not meter.summary().causes


def test_walking_turning_and_short_stops_are_not_waiting_but_swaying_is():
    assert not measured(status(x=0.15 * i) for i in range(20)).causes
    assert not measured(status(yaw=0.4 * i) for i in range(20)).causes
    assert not measured(status(x=i // 3) for i in range(20)).causes
    swaying = (status(x=0.05 * (-1) ** i, yaw=3.1 * (-1) ** i) for i in range(21))
    assert seconds_of(measured(swaying).causes) == {'blocked': 20}


def test_each_second_of_a_standstill_counts_once_for_its_own_cause():
    traffic = measured([status(activity='waiting for gate')] * 3 + [status()] * 8)
    assert seconds_of(traffic.causes) == {'door': 2, 'blocked': 8}
    traffic = measured([status(queued_for={'zone': ZONE})] * 3 + [status()])
    assert seconds_of(traffic.causes) == {'zone': 2, 'blocked': 1}


def test_silence_and_clock_jumps_add_no_time_and_a_task_counts_once():
    meter = TrafficMeter(SITE, TASKS.get, is_rolling=False)
    for at, steady in ((500, 0), (560, 60), (0, 71), (1.7e9, 82)):
        for second in range(11):
            meter.add_status('r', status(wait={'kind': 'floor'}), at + second, steady + second)
        meter.add_done('t', 'r')
    traffic = meter.summary()
    assert (traffic.span_s, traffic.waited_s, traffic.tasks_per_hour) == (40, 40, 90)


@pytest.mark.parametrize(('is_rolling', 'hours'), [(True, 1), (False, 16)])
def test_memory_stops_growing(is_rolling, hours, monkeypatch):
    monkeypatch.setattr('muster.dashboard.traffic.meter.RECENT_TASKS', 10)
    monkeypatch.setattr('muster.dashboard.traffic.meter.MAX_CELLS', 4)
    monkeypatch.setattr('muster.dashboard.traffic.meter.MAX_NAMES', 4)
    meter = TrafficMeter(None, TASKS.get, is_rolling=is_rolling)
    sizes = {}
    for step in range(16 * 360 + 1):
        meter.add_status(
            'r', with_wait(status(x=step, activity=f'waiting for {step}')), 10 * step, step
        )
        if step:
            meter.add_done(f't{step}', 'r')
        if step in (4 * 360, 16 * 360):
            sizes[step // 360] = len(pickle.dumps(meter))
    traffic = meter.summary()
    assert sizes[16] < 1.2 * sizes[4]
    assert traffic.span_s == traffic.waited_s == hours * 3600
    assert sum(seconds for _, _, seconds in traffic.levels[0].cells) == traffic.waited_s
    assert {traffic.tasks_per_hour, *(rate for _, rate in traffic.trend)} == {360}


@pytest.mark.slow
@pytest.mark.background
def test_the_page_and_the_report_agree_on_every_level():
    team = InventedTeam(SITE, robots=2, open_tasks=0)
    document = TeamDocument(lambda name: Floor(TEAM, SITE))
    history = []
    for second in range(21):
        team.change('g1_1', pose=Pose2D(1, 6, 0), wait=Wait(WaitKind.OTHER, ZONE))
        team.change('g1_2', pose=Pose2D(9, 1, 0, 'top'), wait=Wait(WaitKind.LIFT, 'east'))
        if second == 5:
            team.say('task_done', task_id='t', subject='g1_2')
            history.append(team.records.pop())
            document.hear(history[-1])
        live = document.write(team)['traffic']
        times = {'at': team.now, 'steady': team.now}
        for name, view in team.robots.items():
            history.append(Record(kind=ROBOT_POSE, subject=name, data=pose_data(view), **times))
        team.step(1.0)
    traffic = traffic_of(history, SITE)
    assert live == msgspec.json.decode(msgspec.json.encode(traffic))
    assert [(on.level, on.tasks_per_hour, on.cells) for on in traffic.levels] == [
        ('ground', 0, ((2, 12, 20),)),
        ('top', 180, ((18, 2, 20),)),
    ]
    read = Reader(page('site', history, SITE))
    assert [ZONE, 'zone', '20.0 s', '50.0%'] in read.rows
    assert ['top', 'lift', '20.0 s', '100.0%'] in read.rows
    assert len(read.loaded) == 5, 'with tasks per hour and the heat map'


def test_a_recording_without_a_map_tells_who_queued_for_a_tool():
    said = []

    def say(second, topic, kind, message):
        channel = Channel(topic, kind, is_reliable=True, is_latched=False)
        said.append(Said(channel, second * 10**9, second * 10**9, serialize_message(message)))

    for second in range(20):
        one = RobotStatus(stamp=Time(sec=second), robot='r2', is_fit=True)
        say(second, '/r2/status', 'muster_msgs/msg/RobotStatus', one)
        waiting = ('r2',) if second < 8 else ()
        tool = ResourceView(kind='tool', name='trolley', user='r1', task_id='t', waiting=waiting)
        array = DiagnosticArray(status=list(resource_statuses('r1', [tool], ())))
        say(second, '/diagnostics', 'diagnostic_msgs/msg/DiagnosticArray', array)
    read = Reader(page('trio', Historian().read(said), None))
    assert ['trolley', 'tool', '8.0 s', '100.0%'] in read.rows


def test_a_pose_record_has_a_numeric_battery_also_when_it_is_unknown():
    view = SimpleNamespace(
        wait=None,
        pose=Pose2D(0, 0),
        battery=math.nan,
        task_id='',
        is_fit=True,
        activity='',
        schedule=(),
    )
    assert pose_data(view)['battery'] == 1.0
    assert math.isnan(battery_of(pose_data(view)))
    view.battery = 0.25
    assert battery_of(pose_data(view)) == 0.25


@pytest.mark.parametrize(
    ('gap_s', 'is_same_team', 'is_kept'),
    [(60, True, True), (3700, True, False), (60, False, False)],
)
def test_the_last_hour_outlasts_the_server(tmp_path, monkeypatch, gap_s, is_same_team, is_kept):
    team, document = InventedTeam(SITE, robots=3), TeamDocument(lambda name: Floor(TEAM, SITE))
    file = TrafficFile(tmp_path, '0')
    for _ in range(90):
        team.step(1.0)
        while team.records:
            document.hear(team.records.popleft())
        document.write(team)
        file.follow(team, document.meter)
    file.follow(team, document.meter, is_last=True)
    before, later = document.meter.summary(), time.time() + gap_s
    monkeypatch.setattr(time, 'time', lambda: later)
    team.team = replace(team.team, commit_index=95 if is_same_team else 3)
    document = TeamDocument(lambda name: Floor(TEAM, SITE))
    document.write(team)
    TrafficFile(tmp_path, '0').follow(team, document.meter)
    assert before.done and (document.meter.summary() == before) == is_kept
    assert is_kept or not document.meter.summary().done
