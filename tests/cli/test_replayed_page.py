# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A recording on the dashboard, as `muster replay --dashboard` puts it there."""

import asyncio
import re
import subprocess
from dataclasses import dataclass

import pytest
from builtin_interfaces.msg import Time
from muster_msgs.msg import Event, RobotStatus, RobotSummary, Task, TaskArray, TeamStatus
from rclpy.serialization import serialize_message

from muster.dashboard.recording.channel import Channel
from muster.dashboard.recording.floor_plan import keep_plan
from muster.dashboard.recording.folder import Limits, Recording
from muster.runtime.files.share import find_config

aiohttp = pytest.importorskip('aiohttp')
pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]

TERM = 3
SECONDS = 6


@dataclass(frozen=True)
class Seen:
    """On the page."""

    states: list[str]
    """Of one task."""
    way: list[float]
    """[m] of the robot along the hall."""
    events: list[str]
    tasks: set[str]
    has_map: bool


@pytest.fixture
def recording(tmp_path):
    """A robot walks a metre each second, and has done its task after three; others wait."""
    second = 1000
    folder = tmp_path / 'recording'
    with Recording(folder, Limits(), lambda: second * 10**9) as written:

        def say(topic, message, *, is_latched=True):
            kind = f'muster_msgs/msg/{type(message).__name__}'
            written.add(Channel(topic, kind, True, is_latched), serialize_message(message))

        for step in range(SECONDS):
            stamp = Time(sec=second)
            robots = [RobotSummary(robot='g1_1', squad='alpha', is_alive=True, is_fit=True)]
            team = TeamStatus(stamp=stamp, team='warehouse', leader='g1_1', term=TERM)
            team.robots = robots
            say('/team/status', team)
            say('/g1_1/status', RobotStatus(stamp=stamp, robot='g1_1', x=float(step), battery=0.8))
            if step == 0:
                tasks = [Task(id=f'task_{number}', state=Task.PENDING) for number in range(40)]
                say('/team/tasks', TaskArray(term=TERM, log_index=1, tasks=tasks))
            if step in (1, 3):
                state = Task.EXECUTING if step == 1 else Task.DONE
                changed = [Task(id='task_7', state=state, robot='g1_1', attempt=1)]
                say('/team/task_changes', TaskArray(term=TERM, log_index=1 + step, tasks=changed))
            if step == 3:
                done = Event(stamp=stamp, robot='g1_1', sequence=1, kind='task_done')
                done.task_id = 'task_7'
                say('/team/events', done, is_latched=False)
            second += 1
    keep_plan(find_config('warehouse', 'teams'), folder)
    return folder


def test_the_page_shows_a_recorded_team_at_work(elsewhere, recording):
    with elsewhere.begin(
        'replay', str(recording), '--dashboard', stderr=subprocess.PIPE
    ) as player:
        address = re.search(r'http://\S+/', player.stderr.readline())[0]
        try:
            seen = asyncio.run(watched(address))
        finally:
            player.terminate()
        assert player.wait(90) == 0
    assert seen.states == ['PENDING', 'EXECUTING', 'DONE']
    assert seen.way == sorted(seen.way)
    assert len(seen.tasks) == 40
    assert seen.events == ['task_done']
    assert seen.has_map


async def watched(address):
    """What somebody has seen who looked at the page to the end of the recording."""
    states, way, events, tasks = [], [], [], set()
    whole = {}
    async with aiohttp.ClientSession() as session, session.ws_connect(f'{address}live') as live:
        await live.receive_json(timeout=90)
        while SECONDS - 1 not in way:
            message = await live.receive_json(timeout=90)
            news = message.get('whole') or message.get('patch', {})
            whole |= news
            tasks |= news.get('tasks', {}).keys()
            task = news.get('tasks', {}).get('task_7', {})
            states += [task['state']] if 'state' in task else []
            robot = news.get('robots', {}).get('g1_1', {})
            way += [robot['x']] if 'x' in robot else []
            events += [event['kind'] for event in news.get('events', {}).values() if event]
    return Seen(states, way, events, tasks, has_map=bool(whole.get('floor')))
