# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Listings, filters, health, evacuations and paused robots, through the API and the client."""

import contextlib
from datetime import datetime, timezone

import pytest
import requests

from muster import Client
from muster.client import InvalidRequestError, RefusedError
from muster.client.models import PeriodModel, parse
from muster.client.transport import Closure
from muster.core.ledger.commands import CancelTask, FireSchedule, SetSchedule
from muster.core.ledger.history import Archive
from muster.core.ledger.ledger import Ledger
from muster.core.types import Schedule, Stop, TaskSpec
from muster.runtime.access.operators import Right
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster.runtime.storage.archive import ArchiveFile, Query
from muster.testing import VirtualTeam

from .api_server import Server

DAY = datetime(2027, 3, 1, tzinfo=timezone.utc).timestamp()


@pytest.fixture
def client(server):
    with Client(server.url, token=server.owner_token) as one:
        yield one


def test_places_skills_the_map_and_closures_are_those_of_the_team(client, call, tmp_path):
    team, world = read_team(tmp_path / 'team.yaml')
    assert {one.name: (one.x, one.kind) for one in client.places()} == {
        name: (one.x, one.kind) for name, one in world.places.items()
    }
    assert [one.kind for one in client.skills()] == list(team.skills)
    assert World.model_validate(client.site_map()).model_dump() == world.model_dump()
    client.close_lane('b', 'a')
    assert client.closures() == [Closure('a', 'b')]
    assert call('GET', '/closures').json() == {'closures': [{'a': 'a', 'b': 'b', 'until': 0}]}


def test_vehicles_are_listed_with_their_base(client, tmp_path):
    assert client.vehicles() == []
    with (
        VirtualTeam(scenario='mixed') as team,
        contextlib.closing(Server(team, tmp_path)) as server,
        Client(server.url, token=server.owner_token) as remote,
    ):
        team.run_until(lambda: any(one.base for one in team.client.vehicles()))
        assert 'agv_1' in remote.estop().done
        team.run(3.0)
        (seen,), (own,) = remote.vehicles(), team.client.vehicles()
        assert (seen.name, seen.pose, seen.base) == ('agv_1', own.pose, own.base)
        headers = {'Authorization': f'Bearer {server.owner_token}'}
        listed = requests.get(f'{server.url}/api/v1/vehicles', headers=headers, timeout=30).json()
        assert listed['vehicles'][0]['base'][0]['x'] == own.base[0].x


def test_health_needs_no_token_and_fails_without_a_leader(server):
    url = f'{server.url}/api/v1/health'
    assert requests.get(url, timeout=30).status_code == 200
    server.team.switch_off('r1')
    assert requests.get(url, timeout=30).status_code == 503


def test_only_an_operator_starts_or_ends_an_evacuation(server, call, client):
    observer, cursor = server.token('eve', Right.OBSERVER), client.cursor()
    assert call('POST', '/evacuation', token=observer).status_code == 403
    batch = {'requests': [{'type': 'set_evacuation', 'is_evacuating': True, 'request_id': 'out'}]}
    assert call('POST', '/requests', batch, token=observer).status_code == 403
    assert not client.status().is_evacuating
    assert call('POST', '/evacuation').ok
    client.evacuate()
    assert call('DELETE', '/evacuation', token=observer).status_code == 403
    with pytest.raises(RefusedError, match='evacuate --end'):
        client.resume()
    assert client.status().is_evacuating
    client.end_evacuation()
    assert not client.status().is_evacuating
    told = [(one.kind, one.data['by']) for one in client.event_page(cursor).events]
    assert told == [('evacuation_started', 'owner'), ('evacuation_ended', 'owner')]


def test_a_task_explains_that_it_waits_for_the_end_of_an_evacuation(client):
    task = client.submit('go_to', ['west'])
    client.evacuate()
    assert any('evacuation' in one for one in client.explain(task.id).waits_for)


def test_a_robot_is_paused_and_resumed(server, call, client):
    assert call('PUT', '/robots/r1/pause', {'is_paused': True}).ok
    assert client.status().paused == ('r1',)
    client.resume_robot('r1')
    assert client.status().paused == ()


@pytest.mark.parametrize(
    ('times', 'numbers'),
    [
        ({'submitted_after': DAY + 10}, [2, 3]),
        ({'submitted_before': '2027-03-01T00:00:10Z'}, [1]),
        ({'submitted_after': '2027-03-01T01:00:09+01:00', 'submitted_before': DAY + 20}, [2]),
        ({'ended_before': DAY + 86400}, [1, 2]),
        ({'ended_after': DAY + 11.5}, [2]),
    ],
)
@pytest.mark.parametrize('hall', [{'start': DAY + 1}])
def test_tasks_are_filtered_by_time_in_the_ledger_and_in_an_archive(
    server, client, call, tmp_path, times, numbers
):
    for turn in range(3):
        server.team.run(max(DAY + 10 * turn + 0.5 - server.team.now, 0))
        task = client.submit('go_to', ['west'])
        server.team.run(2.0)
        if turn < 2:
            task.cancel()
    expected = [f'task_000{number}' for number in numbers]
    assert [task.id for task in client.tasks(**times)] == expected
    listed = call('GET', '/tasks', params=times).json()['tasks']
    assert [task['id'] for task in listed[::-1]] == expected
    archive = ArchiveFile(tmp_path / 'archive.sqlite3', 1e9)
    archive.add([Archive(tuple(task for task in client.tasks() if task.state.is_final))])
    found = archive.find(Query(**parse(PeriodModel, times).periods)).tasks
    archive.close()
    assert [task.id for task in found[::-1]] == [one for one in expected if one != 'task_0003']


def test_a_time_that_could_be_misread_is_refused(client, call):
    assert call('GET', '/tasks', params={'ended_after': '2027-03-01 17:00'}).status_code == 400
    with pytest.raises(InvalidRequestError, match='ended_after'):
        client.tasks(ended_after='2h')


def test_events_are_filtered_by_kind_and_the_cursor_passes_the_others(client, call):
    cursor = client.cursor()
    client.submit('go_to', ['west']).cancel()
    client.pause()
    page = call('GET', '/events/page', params={'cursor': cursor, 'kind': 'task_cancelled'}).json()
    assert [one['kind'] for one in page['events']] == ['task_cancelled']
    assert client.event_page(page['cursor']).events == ()
    assert next(client.events(cursor, 10, kinds='team_paused')).kind == 'team_paused'
    query = {'cursor': cursor, 'kind': 'team_paused'}
    with call('GET', '/events', params=query, stream=True) as stream:
        first = next(line for line in stream.iter_lines(1) if line.startswith(b'data'))
    assert b'team_paused' in first


@pytest.mark.parametrize(('skips', 'made'), [(True, [1, 1, 2]), (False, [1, 2, 3])])
def test_a_schedule_can_skip_occurrences_while_its_last_task_is_open(skips, made, client):
    client.set_schedule(
        'round', {'kind': 'go_to', 'stops': ['a']}, every_s=10, skips_if_open=skips
    )
    schedule = client.schedules()[0].schedule
    assert schedule == Schedule(
        name='round',
        spec=TaskSpec(kind='go_to', stops=(Stop('a'),)),
        every_s=10.0,
        skips_if_open=skips,
    )
    ledger, counts = Ledger(), []
    ledger.apply(SetSchedule('set', schedule, 0.0))
    for due in (10.0, 20.0, 30.0):
        if due == 30.0:
            ledger.apply(CancelTask('end', 'task_0001', 25.0))
        ledger.apply(FireSchedule('round', due - 10.0, due, 0.0, due))
        counts.append(len(ledger.tasks))
    assert counts == made
