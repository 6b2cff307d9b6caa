# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the page learns of held floor, routes, waits and the past, from a team in virtual time."""

import asyncio

import pytest
from msgspec.structs import replace
from tests.dashboard.known_team import known
from tests.virtual_hall import WORLD, Ask, write_hall

from muster.core.coordinator.base.views import ResourceView
from muster.core.coordinator.status import outlook
from muster.core.coordinator.status.outlook import Outlook, TaskWaits
from muster.core.floor.geometry import to_line
from muster.core.ledger.task import Task
from muster.core.types import TaskSpec, TaskState
from muster.dashboard.building import building_rows
from muster.dashboard.outlook import FRESH_S, Outlooks
from muster.dashboard.report.figures import robot_figures
from muster.dashboard.server import past_events
from muster.dashboard.web.event_list import EventList
from muster.dashboard.web.rows import robot_row, task_row
from muster.execution.building_status import BuildingStatus
from muster.invariants.record import Record
from muster.testing import VirtualTeam


def shown(team, age_s=0.0):
    """The page's document, from what each leader would publish now."""
    heard, views = Outlooks(), team.client.status().robots
    for robot in (one for one in team.simulation.robots.values() if one.host is not None):
        for board in robot.host.boards(robot.now()):
            waits = TaskWaits().refresh(board.tasks, robot.host.explain)
            floor = None if board.group else robot.host.floor_use()
            heard.hear(Outlook(board.group, board.view.term, waits, floor), 0.0)
    robots = {name: robot_row(known(robots=views), name, None) for name in views}
    return heard.add_to({'robots': robots, 'vehicles': {}}, (), age_s)


def holds(row, pose):
    lines = [([complex(*at[:2]) for at in one['line']], one['radius']) for one in row['held']]
    return any(to_line(complex(pose.x, pose.y), line) <= radius - 0.25 for line, radius in lines)


@pytest.mark.parametrize('squads', ['aaa', 'aaabbb'])
def test_bodies_stay_on_the_floor_that_is_shown_and_routes_end_at_their_goals(tmp_path, squads):
    with VirtualTeam(write_hall(tmp_path, squads)) as team:
        team.client.submit('go_to', ['b'], robot='r1')
        team.client.submit('go_to', ['west'], robot='r3')
        ends = set()
        for _ in range(8):
            team.run(1.0)
            robots = shown(team)['robots']
            assert all(holds(row, team.pose(name)) for name, row in robots.items())
            ends |= {(name, *x['route'][-1]) for name, x in robots.items() if x['route']}
        assert {('r1', 4.0, 0.0), ('r3', -4.0, 0.0)} <= ends
        assert 'held' not in shown(team, FRESH_S + 1.0)['robots']['r1']


def test_a_robot_is_shown_to_wait_for_the_one_in_its_way(tmp_path):
    with VirtualTeam(write_hall(tmp_path)) as team:
        team.client.submit('go_to', ['a'], robot='r2').wait(60)
        team.client.pause_robot('r2')
        team.client.submit('go_to', ['a'], robot='r1')
        team.run_until(lambda: shown(team)['robots']['r1'].get('waits_for') == 'r2', 25.0)


def test_whoever_queues_for_a_lift_waits_for_its_user():
    lift = ResourceView(kind='zone', name='lift', user='r1', task_id='', waiting=('r2', 'r3'))
    robots = {'r1': {'wait': {'by': 'lift'}}, 'r2': {'wait': {'kind': 'floor'}}, 'r3': {}}
    rows = Outlooks().add_to({'robots': robots, 'vehicles': {}}, [lift], 0.0)['robots']
    assert [row.get('waits_for') for row in rows.values()] == [None, 'r1', None]


def test_floor_is_shown_on_its_own_level(tmp_path):
    places = {name: at | {'level': 'ground'} for name, at in WORLD['places'].items()}
    places |= {'up': {'x': 4, 'y': 0, 'level': 'top'}, 'ward': {'x': 0, 'y': 3, 'level': 'top'}}
    world = {
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': places,
        'lanes': [*WORLD['lanes'], ['up', 'ward']],
        'lifts': {'lift': {'places': ['b', 'up'], 'wait_s': 1, 'travel_s': 3}},
    }
    with VirtualTeam(write_hall(tmp_path, 'a', world)) as team:
        task, levels = team.client.submit('go_to', ['ward']), []
        while not team.client.task(task.id).state.is_final:
            team.run(1.0)
            points = [at for one in shown(team)['robots']['r1']['held'] for at in one['line']]
            assert all(abs(x) < 7 and abs(y) < 6 for x, y, _ in points)
            levels.append({level for _, _, level in points})
        assert (levels[0], levels[-1]) == ({'ground'}, {'top'})
        assert {'ground', 'top'} in levels


@pytest.mark.parametrize('squads', ['aaa', 'aaabbb'])
def test_waiting_tasks_have_their_typed_causes(tmp_path, squads):
    spill = {'kind': 'keep_out', 'polygon': [[-1, 2], [1, 2], [1, 4], [-1, 4]]}
    spill['until'] = '2190-01-01T00:00Z'
    with VirtualTeam(write_hall(tmp_path, squads, {'areas': {'spill': spill}})) as team:
        team.client.pause_robot('r2')
        barred, named = (
            team.client.submit('go_to', ['c']),
            team.client.submit('go_to', ['a'], robot='r2'),
        )
        team.run(5.0)
        waits = shown(team)['waits']
        assert any(one['kind'] == 'area' and 'spill' in one['by'] for one in waits[barred.id])
        assert ('pause', 'r2') in [(one['kind'], one.get('by')) for one in waits[named.id]]


def test_a_long_backlog_is_explained_a_part_at_a_time_and_changes_first():
    spec, asked, waits = TaskSpec(kind='go_to'), [], TaskWaits()
    tasks = [Task(id=f'task_{n}', request_id='', spec=spec) for n in range(30)]
    waits.refresh(tasks, asked.append)
    assert len(asked) == outlook.EXPLAINED_AT_ONCE
    tasks[0], tasks[19] = replace(tasks[0], state=TaskState.DONE), replace(tasks[19], attempt=1)
    asked.clear()
    assert waits.refresh(tasks, asked.append).keys() == {one.id for one in tasks[1:]}
    assert (len(asked), asked[0]) == (outlook.EXPLAINED_AT_ONCE, 'task_19')


def test_doors_and_lifts_are_unknown_once_their_controller_is_silent():
    floor = {'doors': [{'name': name} for name in 'abc'], 'lifts': [{'name': 'lift'}]}
    status = BuildingStatus()

    def states():
        rows = building_rows(status, floor, ())
        return [one['state'] for part in rows.values() for one in part.values()]

    status.expire(0.0)
    status.hear_lists(['a'], ['b'], ['lift'], ['top'])
    assert states() == ['open', 'shut', 'unknown', 'open']
    status.expire(60.0)
    assert states() == ['unknown'] * 4


@pytest.mark.parametrize('squads', ['aaa', 'aaabbb'])
def test_events_are_recalled_from_the_archives_once_each(tmp_path, monkeypatch, squads):
    monkeypatch.setattr(past_events, 'FIRST_SPAN', 4)
    with VirtualTeam(write_hall(tmp_path, squads)) as team:
        transport, heard = team.transport(), []
        transport._link.observer.hear_records(heard.append)
        team.client.submit('go_to', ['a']).wait(60)
        team.client.estop('r3')
        team.run(1.0)
        team.client.close_lane('b', 'c')
        team.run(1.0)
        for told in ([], heard):
            events = EventList()
            for record in told:
                events.add(record)
            job = transport.run(lambda link, told=told: past_events.archived_records(link, told))
            events.recall(asyncio.run(job))
            wanted = ['task_submitted', 'task_done', 'stopped', 'robot_stopped', 'lane_closed']
            assert [x['kind'] for x in events.shown().values() if x['kind'] in wanted] == wanted


def test_waiting_for_help_is_no_use_of_a_robot(tmp_path):
    with VirtualTeam(write_hall(tmp_path, 'a'), skills={'ask': Ask}) as team:
        begin = team.now
        handle = team.client.submit_mission(
            [{'kind': 'go_to', 'stops': ['a']}, {'kind': 'ask', 'stops': ['a']}]
        )
        team.run_until(team.client.help_requests)
        walked_s = team.now - begin
        team.run(100.0)
        team.client.answer_help('r1', 'done')
        handle.wait(10)
        team.run(4.0)
        found = team.client.account()
        seconds = {one.label: one.seconds for one in (*found.time, *found.waits)}
        assert seconds['walking empty'] + seconds['handling'] == pytest.approx(walked_s, abs=2.5)
        assert seconds['waiting for help'] == pytest.approx(100.0, abs=1.5)
        assert (found.help.causes, found.help.outcomes) == ({'asked': 1}, {'done': 1})


def test_nor_does_a_report_count_it_as_work():
    pose = {'x': 0.0, 'y': 0.0, 'battery': 1.0, 'task_id': 'task_0001'}
    history = [
        Record(at=at, steady=at, kind='robot_pose', subject='r1', data=pose | more)
        for at, more in ((0.0, {}), (10.0, {'wait': {'kind': 'help'}}), (40.0, {}))
    ]
    assert robot_figures(history, ['r1'])[0].busy == 0.25


@pytest.mark.parametrize(
    ('request_id', 'requester', 'giver'),
    [
        ('anna/1', 'muster submit', 'anna'),
        ('server/anna/1', '', 'anna'),
        ('wms/1', 'Nurse Kim', 'Nurse Kim'),
        ('schedule:round:5.000', 'ben', 'ben'),
    ],
)
def test_a_task_names_the_person_who_gave_it(request_id, requester, giver):
    spec = TaskSpec(kind='go_to', requester=requester)
    assert task_row(Task(id='task_0001', request_id=request_id, spec=spec))['requester'] == giver
