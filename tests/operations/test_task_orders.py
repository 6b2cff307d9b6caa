# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot does its waiting tasks in the order that an operator has given them."""

import json

import pytest
from click.testing import CliRunner
from tests.jobs.test_stations import next_command
from tests.virtual_plant import Plant, step, work, write_plant

from muster.cli.main import cli
from muster.client import RefusedError
from muster.core.types import TaskState

teams = pytest.mark.parametrize('squads', ['aaa', 'aab'])


def submit(plant, tag, s=1, **fields):
    parameters = work(tag, s=s)['parameters']
    return plant.client.submit('work', parameters=parameters, duration_s=s, **fields).id


def order(plant, *tasks, robot='r1'):
    plant.client.perform('order_tasks', robot=robot, tasks=tasks)


def occupy(plant, *robots, s=15):
    """Keep robots busy, so that further tasks wait."""
    for robot in robots:
        submit(plant, '', s, robot=robot)
    plant.run_until(lambda: len(plant.log) == len(robots))


def finish(plant, *tasks):
    """Return the robots that have done the tasks, and the tags in the order of their starts."""
    ended = [plant.client.wait(one, 200) for one in tasks]
    assert {one.state for one in ended} == {TaskState.DONE}
    plant.run_until(lambda: not plant.client.status().task_orders, 5)
    return {one.robot for one in ended}, ''.join(plant.worked)


def give_to_r1(plant, tags):
    """Have tasks that any robot may do wait for r1, in the reverse order."""
    for robot in 'r2', 'r3':
        plant.client.perform('pause_robot', robot=robot)
    occupy(plant, 'r1', s=25)
    tasks = [submit(plant, tag, stops=['s1']) for tag in tags]
    plant.run_until(lambda: len(plant.client.status().robots['r1'].schedule) == len(tags))
    order(plant, *reversed(tasks))
    for robot in 'r2', 'r3':
        plant.client.perform('resume_robot', robot=robot)
    return tasks


@teams
def test_the_order_beats_priorities_and_is_shown(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        occupy(plant, 'r1')
        a, b, c = (submit(plant, x, 6, robot='r1', priority=200 - ord(x)) for x in 'abc')
        order(plant, c, b)
        d = submit(plant, 'd', robot='r1', priority=250)
        plant.run(4)
        assert plant.client.status().robots['r1'].schedule[:2] == (c, b)
        assert c in [one.blocked_by for one in plant.client.explain(b).waits]
        assert finish(plant, a, b, c, d)[1] == 'cbda'


@teams
def test_no_idle_robot_gets_ordered_tasks_after_a_change_of_leader(tmp_path, squads):
    with Plant(tmp_path, squads + 'a') as plant:
        plant.client.perform('pause_robot', robot='r4')
        tasks = give_to_r1(plant, 'abc')
        old = plant.inject('partition', duration_s=4)
        plant.run_until(lambda: plant.leader not in ('', old), 10)
        assert finish(plant, *tasks) == ({'r1'}, 'cba')


@teams
def test_the_order_survives_a_restart_of_the_team(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        tasks = give_to_r1(plant, 'abc')
        plant.run(2)
        for switch in plant.switch_off, plant.switch_on:
            for robot in 'r3', 'r2', 'r1':
                switch(robot)
            plant.run(2)
        assert finish(plant, *tasks) == ({'r1'}, 'cba')


@teams
def test_others_do_the_tasks_of_a_lost_robot(tmp_path, squads):
    with Plant(tmp_path, squads + 'a') as plant:
        plant.client.perform('pause_robot', robot='r4')
        tasks = give_to_r1(plant, 'abc')
        plant.switch_off('r1')
        assert 'r1' not in finish(plant, *tasks)[0]


@teams
def test_an_amended_task_keeps_its_place_and_others_leave(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        a, b, c, d, e = give_to_r1(plant, 'abcde')
        plant.client.amend(d, priority=1)
        plant.client.cancel(e)
        plant.client.perform('take_back', task_id=b)
        plant.run(3)
        assert plant.client.status().task_orders == {'r1': (d, c, a)}
        assert finish(plant, a, c, d) == ({'r1'}, 'bdca')


def test_without_the_order_idle_robots_take_the_tasks(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:
        tasks = give_to_r1(plant, 'ab')
        cli.main(['robot', 'order', 'r1'], obj=plant.transport(), standalone_mode=False)
        assert 'r1' not in finish(plant, *tasks)[0]


@pytest.mark.parametrize('squads', ['a', 'ab'])
def test_an_order_may_be_longer_than_a_schedule(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        occupy(plant, 'r1')
        tasks = [submit(plant, tag, robot='r1') for tag in 'abcdefghijkl']
        plant.run(3)
        assert plant.client.tasks(states=['pending'])
        words = ['robot', 'order', 'r1', *reversed(tasks)]
        cli.main(words, obj=plant.transport(), standalone_mode=False)
        assert finish(plant, *tasks)[1] == 'lkjihgfedcba'


@pytest.mark.parametrize('squads', ['a', 'ab'])
def test_while_the_first_cannot_begin_only_other_tasks_do(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        occupy(plant, 'r1', s=5)
        a = submit(plant, 'a', robot='r1', earliest_start_in_s=20)
        b = submit(plant, 'b', robot='r1', predecessors=[a])
        c, d = (submit(plant, tag, robot='r1') for tag in 'cd')
        order(plant, a, b, c)
        assert finish(plant, a, b, c, d)[1] == 'dabc'


def test_expected_ends_follow_the_order(tmp_path):
    with Plant(tmp_path) as plant:
        occupy(plant, 'r1')
        a, b = (submit(plant, x, 20, priority=200 - ord(x)) for x in 'ab')
        order(plant, b, a)
        plant.run(4)
        ends = plant.client.expected_ends()
        assert ends[a] - ends[b] == pytest.approx(20, abs=1)


def test_an_order_that_cannot_be_kept_is_refused(tmp_path):
    with Plant(tmp_path, 'aa') as plant:
        occupy(plant, 'r1', 'r2', s=60)
        a, b, x, y = (submit(plant, '', robot=robot) for robot in ('r1', 'r1', 'r2', 'r2'))
        late = submit(plant, '', robot='r1', predecessors=[a])
        pair = submit(plant, '', robots_needed=2)
        plant.client.amend(x, predecessors=[b])
        plant.client.amend(a, predecessors=[y])
        plant.run(2)
        order(plant, x, y, robot='r2')
        for tasks in (late, a), (a, b), (b, pair), (b, x), (b, b), (b, 'task_9'):
            with pytest.raises(RefusedError, match=tasks[1]):
                order(plant, *tasks)
        order(plant, b, a)
        plant.client.amend(y, predecessors=[])
        assert plant.client.status().task_orders == {'r1': (b, a), 'r2': (x, y)}


@teams
def test_a_task_of_another_robot_is_refused(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        tasks = give_to_r1(plant, 'a')
        plant.run(2)
        for robot in 'r2', 'r3':
            with pytest.raises(RefusedError, match='r1'):
                order(plant, *tasks, robot=robot)


def test_an_amendment_that_would_deadlock_takes_its_task_out(tmp_path):
    with Plant(tmp_path) as plant:
        occupy(plant, 'r1', s=5)
        a, b, c = (submit(plant, tag) for tag in 'abc')
        order(plant, c, b, a)
        plant.client.amend(c, predecessors=[a])
        assert finish(plant, a, b, c)[1] == 'bac'


@pytest.mark.parametrize('squads', ['a', 'ab'])
def test_tasks_claim_a_machine_in_their_order(tmp_path, squads):
    def tend(tag):
        steps = [work(tag), step('command', station='press', command='cycle')]
        return plant.client.submit_mission(steps, robot='r1').id

    with Plant(tmp_path, squads, stations={'press': {}}) as plant:
        occupy(plant, 'r1', s=8)
        a, b, c = map(tend, 'abc')
        plant.run(2)
        with pytest.raises(RefusedError, match=a):  # It has the press already.
            order(plant, c, a)
        order(plant, a, c, b)
        for _ in range(3):
            command = next_command(plant)
            for state in 'sent', 'done':
                plant.client.report_command('press', command.number, state)
        assert finish(plant, a, b, c)[1] == 'acb'


def test_a_scenario_orders_its_tasks_by_name(tmp_path):
    write_plant(tmp_path, skills={'go_to': {}})
    places = {'first': 's1', 'near': 's2', 'far': 'n0'}
    scenario = {
        'title': 'Ordered',
        'team': 'team.yaml',
        'time_limit_s': 200,
        'tasks': [{'at': 0, 'name': k, 'kind': 'go_to', 'stops': [x]} for k, x in places.items()],
        'requests': [{'at': 2, 'operation': 'order_tasks'}],
    }
    for tasks, code in (['far', 'near'], 0), (['far', 'nothing'], 2):
        scenario['requests'][0]['arguments'] = {'robot': 'r1', 'tasks': tasks}
        (tmp_path / 'day.yaml').write_text(json.dumps(scenario))
        result = CliRunner().invoke(cli, ['rehearse', str(tmp_path / 'day.yaml')])
        assert result.exit_code == code, result.output
