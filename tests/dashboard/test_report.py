# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The page of what a team did, from a demo's records and from a recording."""

import re
from html.parser import HTMLParser

import pytest
from builtin_interfaces.msg import Time
from cli.sample_run import sample_run
from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus, KeyValue
from muster_msgs.msg import Event, RobotStatus, Task, TaskArray, TeamStatus
from rclpy.serialization import serialize_message
from std_msgs.msg import Header

from muster.core.types import TaskState
from muster.dashboard.recording.channel import Channel
from muster.dashboard.recording.history import Historian
from muster.dashboard.recording.mcap_file import Said
from muster.dashboard.report.figures import reigns, robot_figures
from muster.dashboard.report.page import page
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import read_world


class Reader(HTMLParser):
    """Rows of tables as tuples of text, and what the page would load."""

    def __init__(self, text):
        super().__init__()
        self.rows, self.loaded, self._is_in_cell = [], [], False
        self.feed(text)

    def handle_starttag(self, tag, attributes):
        self.loaded += [value for name, value in attributes if name in ('src', 'href')]
        if tag == 'tr':
            self.rows.append([])
        elif tag in ('td', 'th'):
            self.rows[-1].append('')
            self._is_in_cell = True

    def handle_endtag(self, tag):
        self._is_in_cell = self._is_in_cell and tag not in ('td', 'th')

    def handle_data(self, text):
        if self._is_in_cell:
            self.rows[-1][-1] += text


def test_a_demo_is_told_on_one_page_that_loads_nothing():
    text = page('A <sample>', sample_run().history, read_world(find_config('warehouse', 'worlds')))
    read = Reader(text)
    assert 'A &lt;sample&gt;' in text
    assert len(read.loaded) == 4, 'timeline, map, batteries, tasks per hour'
    assert all(source.startswith('data:image/png;base64,') for source in read.loaded)
    assert ['15.5 s', 'g1_4', '2', '1.50 s'] in read.rows, 'the failover, from the kill on'
    assert any(row[:3] == ['t1', 'inspect shelf_a_north', 'done'] for row in read.rows)
    assert any(row[2:] == ['task released', 't1', 'lost'] for row in read.rows)
    assert not re.search(r'<script|@import|url\(', text)


def recorded():
    """A leader is heard twice, lost, and followed by another; r2 walks and works meanwhile."""
    messages = []

    def say(at, topic, message):
        kind = type(message)
        name = f'{kind.__module__.partition(".")[0]}/msg/{kind.__name__}'
        channel = Channel(topic, name, is_reliable=True, is_latched=False)
        ns = round((1000 + at) * 1e9)
        messages.append(Said(channel, ns, ns, serialize_message(message)))

    def stamp(at):
        return Time(sec=int(at), nanosec=round(at % 1 * 1e9))

    say(0, '/team/status', TeamStatus(stamp=stamp(1), team='trio', leader='r3', term=1))
    for at in (10, 11):
        say(at, '/team/status', TeamStatus(stamp=stamp(at), team='trio', leader='r1', term=2))
    for step in range(5):
        status = RobotStatus(robot='r2', x=float(step), battery=0.9 - 0.1 * step, task_id='t1')
        status.stamp = stamp(12 + step)
        say(12 + step, '/r2/status', status)
    say(20, '/team/events', Event(stamp=stamp(20), robot='r2', kind='leader_lost', subject='r1'))
    elected = Event(stamp=stamp(20.5), robot='r2', kind='leader_elected', data='{"term": 3}')
    say(20.5, '/team/events', elected)
    done = Event(stamp=stamp(21), robot='r2', kind='task_done', task_id='t1', subject='r2')
    say(21, '/team/events', done)
    tasks = [Task(id='t1', state=TaskState.EXECUTING), Task(id='t2', robot='r1')]
    say(21, '/team/tasks', TaskArray(term=3, log_index=1, tasks=tasks))
    task = Task(id='t1', state=TaskState.DONE, robot='r2', attempt=1)
    say(22, '/team/task_changes', TaskArray(term=3, log_index=2, tasks=[task]))
    say(23, '/squads/a/tasks', TaskArray(term=9, log_index=1, tasks=[Task(id='of a squad')]))
    model = DiagnosticStatus(name='r2: walking', hardware_id='r2')
    model.values = [KeyValue(key='rung', value='small')]
    for at in (24, 25):
        array = DiagnosticArray(header=Header(stamp=stamp(at)), status=[model])
        say(at, '/diagnostics', array)
    return messages


def test_a_recording_says_who_led_walked_and_worked():
    historian = Historian()
    history = historian.read(recorded())
    assert historian.team == 'trio'
    first, second = reigns(history)
    assert (first.leader, first.at_s, first.without_s) == ('r1', 0.0, None)
    assert (second.leader, second.term) == ('r2', 3)
    assert (second.at_s, second.without_s) == pytest.approx((9.5, 0.5))
    (robot,) = robot_figures(history, ['r1', 'r2'])
    assert (robot.done, robot.walked_m, robot.busy) == pytest.approx((1, 4.0, 1.0))
    assert (robot.spent, robot.charged) == pytest.approx((0.4, 0.0), abs=1e-3)
    read = Reader(page('trio', history, None))
    changes = [row for row in read.rows if row[1:] == ['r2', 'walking', 'small']]
    assert changes == [['13.0 s', 'r2', 'walking', 'small']], 'told once'
    assert not any('of a squad' in row for row in read.rows)
    assert len(read.loaded) == 3, 'no map'


def test_tasks_that_the_ledger_has_removed_stay_in_the_report():
    channel = Channel(
        '/team/tasks', 'muster_msgs/msg/TaskArray', is_reliable=True, is_latched=True
    )
    said = recorded()
    later = TaskArray(term=3, log_index=9, tasks=[Task(id='t3', state=TaskState.FAILED)])
    said.append(Said(channel, said[-1].at_ns, said[-1].at_ns, serialize_message(later)))
    rows = Reader(page('trio', Historian().read(said), None)).rows
    assert {row[0]: row[2] for row in rows if re.fullmatch(r't\d', row[0])} == {
        't1': 'done',
        't3': 'failed',
    }
