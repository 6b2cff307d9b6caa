# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The fire alarm, paused robots, alerts, listings and webhooks, with robot processes on DDS."""

import contextlib
import json

import pytest
import requests
from std_msgs.msg import Bool
from tests import forking

from muster import Client
from muster.client.ros.ros_session import RosSession
from muster.core.types import TaskState
from muster.ros.base import qos
from muster.runtime.access.webhooks import WebhooksFile

from .receiver import Receiver
from .served_team import MUSTER, PATIENCE_S, wait_for

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]


def muster(served, *arguments):
    run = forking.run(
        [*MUSTER, *arguments], env=served.environment, capture_output=True, text=True, timeout=90
    )
    assert run.returncode == 0, run.stderr
    return run.stdout


def test_a_fire_alarm_stops_work_until_an_operator_ends_the_evacuation(serve):
    served = serve(['alpha'])
    world = served.folder / 'hall.yaml'
    world.write_text(world.read_text().replace('{x: 2.0,', '{kind: evacuation, x: 2.0,'))
    with RosSession('building', {}) as building:
        replays = qos.QoSProfile(depth=10, durability=qos.STATE.durability)
        alarm = building.node.create_publisher(Bool, '/fire_alarm_trigger', replays)
        for is_on in (True, False):  # an alarm that ended before the team started
            alarm.publish(Bool(data=is_on))
        with served, Client() as team, Client(served.urls, token=served.token) as by_http:
            assert team.places() == by_http.places()
            assert {one.name: one.kind for one in team.places()}['middle'] == 'evacuation'
            assert [one.kind for one in by_http.skills()] == ['go_to', 'inspect']
            assert by_http.site_map()['bounds'] == [-1, -2, 8, 2]
            task = team.submit('inspect', ['west'], duration_s=1000)
            wait_for(lambda: team.task(task.id).state is TaskState.EXECUTING, 'its start')
            assert not team.status().is_evacuating
            wait_for(lambda: team.now() > team.task(task.id).started_at + 5.0, 'a second forecast')
            with Client() as late:
                end = wait_for(late.expected_ends, 'a forecast')[task.id]
            assert end - team.task(task.id).started_at == pytest.approx(1000, rel=0.1)
            assert wait_for(by_http.expected_ends, 'it too')[task.id] == pytest.approx(
                end, abs=100
            )

            alarm.publish(Bool(data=True))
            wait_for(lambda: team.status().robots['r1'].pose.x > 1.8, 'the marked place')
            assert by_http.status().is_evacuating
            alarm.publish(Bool(data=False))
            muster(served, 'pause', '--robot', 'r1')
            assert by_http.status().is_evacuating
            assert 'muster evacuate --end' in muster(served, 'status')
            muster(served, 'evacuate', '--end')
            wait_for(lambda: not by_http.status().is_evacuating, 'the end')
            assert by_http.status().paused == ('r1',)
            assert by_http.expected_ends() == {}
            assert team.task(task.id).state is not TaskState.EXECUTING
            muster(served, 'resume', '--robot', 'r1')
            wait_for(lambda: team.status().robots['r1'].pose.x < 0.2, 'its work')
            assert team.task(task.id).failures == 0
            assert requests.get(f'{served.urls[0]}/history', timeout=30).status_code == 200
            started = next(team.events('0', PATIENCE_S, kinds='evacuation_started'))
            assert started.data['by'] == 'fire_alarm'


@pytest.mark.sweep('real changes')
def test_webhooks_and_acknowledgements_outlast_the_robot_that_served_them(serve):
    served = serve(served=2)
    receivers = contextlib.closing(Receiver()), contextlib.closing(Receiver())
    with receivers[0] as receiver, receivers[1] as pager, served, Client() as team:
        file = WebhooksFile(served.folder / 'muster' / 'webhooks.json')
        receiver.secret = file.add('wms', receiver.url, ['task_submitted']).secret
        wait_for(team.deliveries, 'a sender')
        tasks = [team.submit('go_to', ['west'], earliest_start_in_s=3600).id]
        wait_for(lambda: receiver.taken, 'the first event')
        served.kill(dead := served.sender_of(team.deliveries()[0]))
        tasks += [team.submit('go_to', ['west'], earliest_start_in_s=3600).id for _ in range(3)]
        wait_for(lambda: len(receiver.taken) == len(tasks), 'all events')
        assert [one['task_id'] for one in receiver.taken] == tasks

        (url,) = (
            f'http://127.0.0.1:{port}' for name, port in served.ports.items() if name != dead
        )
        assert requests.get(f'{url}/api/v1/health', timeout=30).status_code == 200
        team.submit('go_to', [{'r1': 'west', 'r2': 'middle'}[dead]], robot='r3')
        alert = wait_for(team.alerts, 'an alert about the floor of the dead robot')[0]
        assert not alert.is_acknowledged
        pager.secret = file.add('pager', pager.url, ['alert_raised', 'robot_stopped']).secret
        muster(served, 'alerts', 'acknowledge', alert.robot, alert.code)
        listed = json.loads(muster(served, 'alerts', 'list', '--json'))
        assert [one['code'] for one in listed if one['is_acknowledged']] == [alert.code]
        team.estop('r3')
        wait_for(lambda: 'robot_stopped' in str(pager.taken), 'the stop')
        (paged, *_) = (one for one in pager.taken if one['data'].get('code') == alert.code)
        assert paged['robot'] == alert.robot
        served.kill('r3')
        wait_for(
            lambda: requests.get(f'{url}/api/v1/health', timeout=30).status_code == 503, '503'
        )
