# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A mission, a schedule and an order list, from the command line to a real robot."""

import csv
import io
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import pytest
from muster_msgs.msg import Task, WaitArray
from std_msgs.msg import String
from tests import forking

from muster import Client
from muster.client import RefusedError
from muster.ros.base import names, qos
from muster.ros.base.state_topics import TOPICS

pytestmark = [pytest.mark.ros, pytest.mark.slow]
MISSION = """
steps:
  - {kind: go_to, stops: [west]}
  - {kind: confirm, timeout_s: 5m}
  - {kind: go_to, stops: [{x: 0.5, y: 0}], restart_from: 3}
labels: {order: 007}
is_interruptible: yes
"""
ORDERS = 'Monday\nID;Kind;Place;After;label.note\n1;GO_TO;West;;=1+1\n2;go_to;west;1;\n'


@pytest.fixture
def muster(robots, wire, bodies, tmp_path):
    def run(*arguments, status=0):
        command = [str(Path(sys.executable).with_name('muster')), *arguments]
        options = {'capture_output': True, 'text': True, 'timeout': 55, 'cwd': tmp_path}
        with ThreadPoolExecutor(1) as pool:
            running = pool.submit(partial(forking.run, command, **options))
            wire.until(running.done, f'the end of muster {arguments[0]}')
        result = running.result()
        assert bool(result.returncode) == bool(status), result.stderr
        return result.stderr if status else result.stdout

    robots.only('r1')
    robots.start('r1')
    wire.until(lambda: wire.team is not None and wire.team.robots[0].is_fit, 'a fit robot')
    return run


def test_jobs_from_the_command_line(muster, wire, tmp_path):
    def told(kind):
        return [event.task_id for event in wire.events if event.kind == kind]

    typed, waits = {}, []
    kinds = {name: one.kind for name, one in TOPICS.items() if one.kind is not String}
    for topic, kind in kinds.items():
        wire.node.create_subscription(kind, topic, partial(typed.__setitem__, topic), qos.STATE)
    for topic, quality in (('/r1/wait', qos.STATE), (names.TEAM_WAITS, qos.DIAGNOSTICS)):
        wire.node.create_subscription(WaitArray, topic, waits.append, quality)
    (tmp_path / 'mission.yaml').write_text(MISSION)
    muster('mission', 'mission.yaml', '--robot', 'r1')
    wire.until(lambda: told('confirmation_needed'), 'the wait for a confirmation')
    wire.until(lambda: any(x.task_id == 'task_0001' for y in waits for x in y.waits), 'its wait')
    muster('confirm', 'task_0001')
    wire.until(
        lambda: wire.tasks and wire.tasks.tasks[0].state == Task.DONE, 'the end of the mission'
    )
    wire.until(lambda: told('task_done'), 'its events')
    assert told('execution_started').count('task_0001') == 2

    (tmp_path / 'orders.csv').write_text(ORDERS + '3;go_to;moon;;\n')
    assert 'line 5' in muster('submit-all', 'orders.csv', status=1)
    assert told('task_submitted') == ['task_0001']
    (tmp_path / 'orders.csv').write_text(ORDERS)
    first, again = (json.loads(muster('submit-all', 'orders.csv', '--json')) for _ in range(2))
    assert [row['task_id'] for row in first] == ['task_0002', 'task_0003']
    assert again == [row | {'was_known': True} for row in first]
    wire.until(lambda: len(wire.tasks.tasks) >= 3, 'the orders in the list')
    assert list(wire.tasks.tasks[2].spec.predecessors) == ['task_0002']

    muster('schedule', 'add', 'often', 'go_to', 'west', '--every', '1s')
    wire.until(lambda: 'task_0004' in told('task_submitted'), 'an occurrence')
    (listed,) = json.loads(muster('schedule', 'list', '--json'))
    assert listed['schedule']['name'] == 'often'
    rows = list(csv.DictReader(io.StringIO(muster('tasks', '--csv'))))
    assert (rows[0]['label.order'], rows[1]['label.note']) == ('007', "'=1+1")
    assert rows[3]['label.schedule'] == 'often'
    wire.until(lambda: typed.keys() == kinds.keys(), 'the typed topics')
    wire.until(lambda: typed[names.TEAM_SCHEDULE_STATES].schedules, 'the typed schedule')
    (often,) = typed[names.TEAM_SCHEDULE_STATES].schedules
    assert (often.name, often.every_s, often.spec.stops[0].place) == ('often', 1.0, 'west')
    assert {one.leader for one in typed.values()} == {'r1'}
    with Client() as client, pytest.raises(RefusedError) as refused:
        client.cancel('task_0001')
    assert refused.value.code == 'conflict'
