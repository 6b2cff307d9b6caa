# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The client and the API against robot processes on DDS."""

import asyncio
import itertools
import json
import subprocess
import sys
from pathlib import Path

import pytest
import requests

from muster import AsyncClient, Client
from muster.client import NoTeamError, NotFoundError, OutcomeUnknownError, RefusedError
from muster.client.wire import record_of_task
from muster.core.types import Pause, Stop, Submit, TaskSpec, TaskState

from .served_team import StreamReader, wait_for

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
FORGETFUL = (
    'from muster.core.coordinator.leader import oblivion as o; '
    'o.KEPT, o.AGE_S, o.WORTH, o.LOOK_S = 1, 0.0, 1, 0.2'
)
WITHOUT_ROS = """
import sys
for name in ('rclpy', 'muster_msgs', 'rcl_interfaces', 'std_msgs', 'muster.ros'):
    sys.modules[name] = None
from muster import Client
with Client(sys.argv[1], token=sys.argv[2]) as team:
    print(team.submit('go_to', ['0.1,0'], deadline_in_s=600).wait(timeout=60).state.name)
    print(team.status().team.team, next(team.events('0')).id != '')
"""
WEST = (Stop(place='west'),)
LATER = {'earliest_start_in_s': 3600}


def test_an_operator_does_the_same_over_ros_and_over_http(serve):
    with (
        serve(['alpha'], prelude=FORGETFUL) as served,
        Client() as by_ros,
        Client(served.urls, token=served.token) as by_http,
    ):
        events = by_http.events(timeout=60)
        for name, team in (('ros', by_ros), ('http', by_http)):
            operate(team, name)
        assert [*map(record_of_task, by_ros.tasks())] == [*map(record_of_task, by_http.tasks())]
        streamed = list(itertools.takewhile(lambda one: one.kind != 'team_resumed', events))
        assert [one.labels for one in streamed if one.kind == 'task_done'] == [{'via': 'ros'}] * 2

        wait_for(lambda: by_ros.tasks(archived=False)[0].id != 'task_0001', 'it leaves the ledger')
        for team in (by_ros, by_http):
            found = team.tasks('done', {'via': 'ros'}, robot='r1', kind='go_to')
            assert [task.id for task in found] == ['task_0001']
            assert team.task('task_0001') == found[0]
            assert not team.tasks(labels={'via': 'post'})
        assert pages(served, limit=4) == [['6', '5', '4', '3'], ['2', '1']]

        async def meanwhile():
            async with AsyncClient(served.urls[0], token=served.token) as team:
                same = (team.submit('go_to', ['west'], request_id='same') for _ in range(3))
                return {task.id for task in await asyncio.gather(*same)}

        assert asyncio.run(meanwhile()) == {'task_0007'}
        program = [sys.executable, '-c', WITHOUT_ROS, served.urls[0], served.token]
        run = subprocess.run(program, capture_output=True, text=True, timeout=90)
        assert (run.stdout.split(), run.stderr) == (['DONE', 'served', 'True'], '')

        check_against_the_document(served)
        manual = (Path(__file__).parents[2] / 'docs/reference/api.md').read_text()
        sample = manual.split('```python')[1].partition('```')[0]
        run = subprocess.run([sys.executable, '-c', sample], capture_output=True, text=True)
        assert (run.stdout, run.stderr) == ('DONE\n', '')


def operate(team, name):
    labels = {'via': name}
    task = team.submit('go_to', ['west'], labels=labels, request_id=f'{name}-1', robot='r1')
    assert task.wait(timeout=60).state is TaskState.DONE
    assert (
        team.submit('go_to', ['west'], labels=labels, request_id=f'{name}-1', robot='r1') == task
    )
    assert team.explain(task.id).state is TaskState.DONE
    with pytest.raises(RefusedError, match='already used'):
        team.submit('go_to', ['east'], request_id=f'{name}-1')
    with pytest.raises(RefusedError, match='dance'):
        team.submit('dance', ['east'])
    for wrong in ({'priority': 300}, {'labels': {'order': 4711}}):
        with pytest.raises(RefusedError):
            team.request(Submit(f'{name}-2', TaskSpec(kind='go_to', stops=WEST, **wrong)))
    with pytest.raises(NotFoundError):
        team.task('task_9999')

    steps = [{'kind': 'go_to', 'stops': ['west']}, {'kind': 'confirm'}]
    mission = team.submit_mission(steps, labels=labels)
    wait_for(lambda: (at := team.task(mission.id).progress) and at.step == 1, 'the second step')
    running = team.task(mission.id)
    team.amend(mission.id, priority=200, if_match=running.revision)
    mission.confirm()
    assert mission.wait(timeout=60).state is TaskState.DONE
    assert team.task(mission.id).attempt == running.attempt

    late = team.submit('go_to', [{'x': 4, 'y': 0}], parameters={'speed': 0.5}, **LATER)
    team.amend(late.id, priority=7)
    team.interrupt(late.id)
    changed = team.task(late.id)
    assert (changed.spec.priority, changed.is_interrupted) == (7, True)
    assert json.loads(changed.spec.parameters) == {'speed': 0.5}
    team.resume_task(late.id)
    with pytest.raises(TimeoutError):
        late.wait(timeout=0.1)
    late.cancel()
    assert late.wait(timeout=60).state is TaskState.CANCELLED

    team.set_schedule(
        'round', {'kind': 'go_to', 'stops': ['east'], 'deadline_in_s': 90}, every_s=999
    )
    assert [one.schedule.spec.deadline_s for one in team.schedules()] == [90]
    team.remove_schedule('round')
    assert team.schedules() == []
    team.pause(hold=True)
    assert team.status().team.pause is Pause.HOLDING
    team.resume()
    assert team.estop().done == team.release_estop('r1').done == ('r1',)
    assert 'pause' in {one.operation for one in team.actions()}


def pages(served, limit):
    found, cursor = [], '0'
    while cursor:
        page = requests.get(
            f'{served.urls[0]}/api/v1/tasks',
            params={'limit': limit, 'cursor': cursor},
            headers={'Authorization': f'Bearer {served.token}'},
            timeout=30,
        ).json()
        found.append([task['id'][-1] for task in page['tasks']])
        cursor = page['next_cursor']
    return found


def check_against_the_document(served):
    """What a real team says fits the schema too; `test_server` has the generated inputs."""
    import schemathesis

    schema = schemathesis.openapi.from_url(f'{served.urls[0]}/api/v1/openapi.json')
    lists = ('/team', '/tasks', '/actions', '/account', '/events/page')
    for path in (*lists, '/tasks/{task_id}/explanation'):
        response = requests.get(
            f'{served.urls[0]}/api/v1{path.format(task_id="task_0002")}',
            params={'cursor': '0'} if 'events' in path else {},
            headers={'Authorization': f'Bearer {served.token}'},
            timeout=30,
        )
        assert response.status_code == 200
        schema[path]['GET'].validate_response(response)


@pytest.mark.parametrize(
    'squads', [['alpha'] * 3, pytest.param(['alpha', 'beta', 'gamma'], marks=pytest.mark.soak)]
)
def test_requests_and_events_survive_the_loss_of_the_leader_with_its_server(serve, squads):
    count = 300
    spec = TaskSpec(kind='go_to', stops=(Stop(place='far'),), earliest_start_s=1e11)
    with serve(squads) as served:
        leader = served.leader()
        served.ports = {leader: served.ports[leader], **served.ports}
        urls = [f'http://127.0.0.1:{port}' for port in served.ports.values()]
        with Client(urls, token=served.token, timeout=60) as team, Client() as by_ros:
            start = team.cursor()
            reader = StreamReader(served, start)
            wait_for(lambda: reader.robot == leader, "a stream from the leader's server")
            answered = itertools.count(1)

            def kill_once(response):
                if next(answered) == count // 3:
                    served.kill(leader)

            orders = [Submit(f'order-{number}', spec) for number in range(count)]
            answers = team.request_all(orders, kill_once)
            last = team.submit('go_to', ['far'], **LATER).id

            assert served.leader() != leader
            assert {task.id for task in team.tasks()} == {last, *(one.task_id for one in answers)}
            assert len(team.tasks()) == count + 1
            assert team.request_all(orders) == answers
            wait_for(
                lambda: any(one['task_id'] == last for one in reader.events), 'the last event'
            )
            reader.stop()
            assert reader.statuses.count(200) >= 2
            ids = [event['id'] for event in reader.events]
            assert ids == [one.id for one in itertools.islice(by_ros.events(start), len(ids))]
            submitted = [
                one['task_id'] for one in reader.events if one['kind'] == 'task_submitted'
            ]
            assert submitted == [task.id for task in by_ros.tasks()]

            served.kill(served.leader())
            for client in (by_ros, team):
                with pytest.raises(OutcomeUnknownError) as unknown:
                    client.request(Submit('without-majority', spec), timeout=0.5)
                assert unknown.value.request_id == 'without-majority'


def test_without_a_team_nothing_is_sent(monkeypatch, tmp_path: Path):
    monkeypatch.delenv('ROS_DOMAIN_ID', raising=False)
    monkeypatch.setenv('XDG_RUNTIME_DIR', str(tmp_path))
    with pytest.raises(NoTeamError, match='muster up'), Client():
        pass
