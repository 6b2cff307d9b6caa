# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Trouble stays local (I15), and nothing is stuck in silence (I16), as a client sees it."""

import json

import pytest
from tests.small_sites import tower
from tests.virtual_hall import write_hall

from muster.core.types import Outcome, TaskState
from muster.core.waits import WaitKind
from muster.execution.skills import SkillStep
from muster.testing import VirtualTeam

ROOMS = {
    'bounds': [-7, -5, 10, 5],
    'walls': [{'start': [4, -5], 'end': [4, -0.8]}, {'start': [4, 0.8], 'end': [4, 5]}],
    'places': {
        name: {'x': x, 'y': y}
        for name, (x, y) in {
            'west': (-4, 0),
            'a': (0, 0),
            'c': (0, 3),
            'door': (4, 0),
            'east': (8, 0),
            'desk': (8, 3),
        }.items()
    },
    'lanes': [['west', 'a'], ['a', 'c'], ['a', 'door'], ['door', 'east'], ['east', 'desk']],
}
"""Two rooms with one door. The robots start in the western one."""
CORRIDOR = ROOMS | {
    'walls': [
        {'start': [x, side * 0.9], 'end': end}
        for side in (-1, 1)
        for x, end in ((1, [1, side * 5]), (1, [7, side * 0.9]), (7, [7, side * 5]))
    ]
}
"""The same with a corridor between the rooms."""
PROGRESS_ALERTS = {'floor_blocked', 'robot_down', 'robot_stuck', 'tasks_blocked'}


def rooms(folder, squads='aaa', senses=True, skills=None, world=ROOMS):
    write_hall(folder, squads, world)
    scenario = {
        'title': 'rooms',
        'team': 'team.yaml',
        'time_limit_s': 1e6,
        'sensors': {'only_odometry': not senses},
        'requests': [{'at': 0, 'operation': 'resume'}],
    }
    (folder / 'scenario.yaml').write_text(json.dumps(scenario))
    return VirtualTeam(scenario=folder / 'scenario.yaml', skills=skills)


def alerts(team):
    return {one.code: one for one in team.client.alerts() if one.code in PROGRESS_ALERTS}


def until_alert(team, code, seconds):
    for _ in range(seconds // 2):
        if code in (found := alerts(team)):
            assert found.keys() == {code}
            return found[code]
        team.run(2)
    pytest.fail(f'no {code} within {seconds} s, but {alerts(team)}')


def waits(team, task):
    return [(one.kind, one.blocked_by) for one in team.client.explain(task.id).waits]


def send(team, robot, place):
    assert team.client.submit('go_to', [place], robot=robot).wait(60).state is TaskState.DONE


def fall(team):
    team.inject('torque_loss', 'r3')
    return lambda: team.inject('mend', 'r3')


def die(team):
    team.switch_off('r3')
    return lambda: team.switch_on('r3')


def lose_sensor(team):
    team.inject('sensor_dropout', 'r3')
    team.run_until(lambda: team.client.status().robots['r3'].unfit_reason)
    return lambda: team.inject('mend', 'r3')


def pause(team):
    team.client.pause_robot('r3')


def stop(team):
    team.client.estop('r3')


@pytest.mark.parametrize(
    ('trouble', 'squads', 'senses', 'place'),
    [
        (fall, 'aaa', True, 'east'),
        (die, 'aaa', True, 'door'),
        (die, 'aaa', False, 'door'),
        (lose_sensor, 'aaa', False, 'east'),
        (pause, 'aab', False, 'door'),
        (stop, 'abb', True, 'door'),
    ],
)
def test_blocked_work_goes_back_and_resumes_while_other_work_is_done(
    tmp_path, trouble, squads, senses, place
):
    with rooms(tmp_path, squads, senses) as team:
        client = team.client
        send(team, 'r3', place)
        mend = trouble(team)
        blocked = [client.submit('go_to', ['east'], retries=0) for _ in range(2)]
        alert = until_alert(team, 'floor_blocked', 44)
        assert 'r3' in alert.text
        assert place in alert.text
        assert client.submit('go_to', ['west']).wait(40).state is TaskState.DONE
        for task in blocked:
            assert client.task(task.id).state is TaskState.PENDING
            assert (WaitKind.FLOOR, 'r3') in waits(team, task)
        if mend is None:
            client.apply_remedy(*alert.remedies)
        else:
            mend()
        for task in blocked:
            done = task.wait(90)
            assert (done.state, done.failures) == (TaskState.DONE, 0)
        assert not alerts(team)


@pytest.mark.parametrize(
    ('squads', 'senses', 'lane'),
    [('aa', True, 'door east'), ('ab', False, 'a door')],
)
def test_work_behind_an_obstacle_waits_without_a_retry_under_one_alert(
    tmp_path, squads, senses, lane
):
    with rooms(tmp_path, squads, senses, world=CORRIDOR) as team:
        client = team.client
        team.inject('blocked_aisle', 'r2', lane=tuple(lane.split()))
        blocked = [client.submit('go_to', [x], retries=0) for x in ('east', 'desk', 'east')]
        team.run(80)
        alert = alerts(team)['floor_blocked']
        assert any(place in alert.text for place in lane.split())
        assert (WaitKind.ROUTE, '') in waits(team, blocked[0])
        for place in ('west', 'c', 'west'):
            assert client.submit('go_to', [place]).wait(60).state is TaskState.DONE
        for _ in range(30):
            team.run(8)
            assert alerts(team) == {'floor_blocked': alert}
        team.inject('mend', 'r2')
        for task in blocked:
            done = task.wait(200)
            assert (done.state, done.failures) == (TaskState.DONE, 0)
        assert not alerts(team)


def test_the_alert_about_a_fallen_robot_stays_while_it_is_switched_off_and_on(tmp_path):
    with rooms(tmp_path) as team:
        fall(team)
        until_alert(team, 'robot_down', 40)
        for switch, remedy in ((team.switch_off, 'clear_floor'), (team.switch_on, 'get_up')):
            switch('r3')
            team.run(15)
            assert [x.operation for x in alerts(team)['robot_down'].remedies] == [remedy]


def with_lift():
    top = {'cabin_top': (4, 0), 'landing': (0, 0), 'east': (-4, 0)}
    places = {name: ROOMS['places'][name] for name in ('west', 'a', 'c', 'door')}
    return {
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': places | {k: {'x': x, 'y': y, 'level': 'top'} for k, (x, y) in top.items()},
        'lanes': [*ROOMS['lanes'][:3], ['cabin_top', 'landing'], ['landing', 'east']],
        'lifts': {'way_east': {'places': ['door', 'cabin_top']}},
    }


def recall_lift(building):
    building.recall('way_east', 'ground')
    return building.recalled.clear


def with_door():
    door = {
        'name': 'way_east',
        'lane': ['door', 'east'],
        'automatic': True,
        'has_controller': True,
    }
    return CORRIDOR | {'doors': [door]}


def silence_door(building):
    building.is_silent = True
    return lambda: setattr(building, 'is_silent', False)


@pytest.mark.parametrize(
    ('world', 'trouble'), [(with_lift, recall_lift), (with_door, silence_door)]
)
def test_work_behind_a_dead_lift_or_door_waits_without_a_retry(tmp_path, world, trouble):
    with rooms(tmp_path, 'aa', False, world=world()) as team:
        mend = trouble(team.simulation.terrain.building)
        blocked = [team.client.submit('go_to', ['east'], retries=0) for _ in range(2)]
        team.run(60)
        assert 'way_east' in alerts(team)['floor_blocked'].text
        assert team.client.submit('go_to', ['west']).wait(60).state is TaskState.DONE
        for _ in range(20):
            team.run(12)
            assert 'way_east' in alerts(team)['floor_blocked'].text
        mend()
        for task in blocked:
            done = task.wait(240)
            assert (done.state, done.failures) == (TaskState.DONE, 0)
        assert not alerts(team)


def test_a_robot_on_the_far_side_does_the_task_that_the_others_cannot_reach(tmp_path):
    with rooms(tmp_path, senses=False) as team:
        send(team, 'r2', 'desk')
        send(team, 'r3', 'door')
        fall(team)
        team.client.submit('go_to', ['east'], robot='r1')
        until_alert(team, 'floor_blocked', 40)
        assert team.client.submit('go_to', ['east']).wait(30).robot == 'r2'


def test_a_new_leader_knows_the_obstruction_and_sends_nobody_there_again(tmp_path):
    with rooms(tmp_path, 'aaa', senses=False) as team:
        leader = team.leader
        fallen, walker = sorted({'r1', 'r2', 'r3'} - {leader})
        send(team, fallen, 'door')
        team.inject('torque_loss', fallen)
        task = team.client.submit('go_to', ['east'], robot=walker)
        until_alert(team, 'floor_blocked', 40)
        team.run(5)
        attempt = team.client.task(task.id).attempt
        team.inject('process_pause', leader, duration_s=4)
        team.run(20)
        assert team.leader != leader
        assert fallen in until_alert(team, 'floor_blocked', 2).text
        assert team.client.task(task.id).attempt == attempt


def test_an_idle_robot_of_a_paused_team_does_not_hold_a_running_task_in_silence(tmp_path):
    with rooms(tmp_path, senses=False) as team:
        send(team, 'r3', 'door')
        task = team.client.submit('go_to', ['west', 'east'], robot='r2')
        team.run(2)
        team.client.pause()
        team.client.apply_remedy(*until_alert(team, 'floor_blocked', 40).remedies)
        assert task.wait(90).state is TaskState.DONE


@pytest.mark.parametrize('halt', ['pause', 'evacuate'])
def test_a_task_that_went_back_inside_its_squad_does_not_wait_in_silence(tmp_path, halt):
    with rooms(tmp_path, 'aab') as team:
        task = team.client.submit('go_to', ['desk'], robot='r1')
        team.run(5)
        getattr(team.client, halt)()
        team.inject('sensor_dropout', 'r1', duration_s=3)
        team.run(50)
        team.client.apply_remedy(*alerts(team)['tasks_blocked'].remedies)
        assert task.wait(60).state is TaskState.DONE


def test_a_robot_that_is_down_and_blocks_nobody_is_reported_once_it_stays_down(tmp_path):
    with rooms(tmp_path) as team:
        team.inject('torque_loss', 'r1', duration_s=15)
        team.run(14)
        assert not alerts(team)
        team.run(5)
        team.inject('torque_loss', 'r1')
        alert = until_alert(team, 'robot_down', 36)
        assert [(one.operation, one.arguments) for one in alert.remedies] == [
            ('get_up', {'robot': 'r1'})
        ]
        assert 'west' in alert.text


@pytest.mark.parametrize('squads', ['aa', 'ab'])
@pytest.mark.parametrize(
    ('operation', 'arguments', 'remedy'),
    [
        ('close_lane', {'a': 'a', 'b': 'c'}, 'open_lane'),
        ('pause', {}, 'resume'),
        ('pause_robot', {'robot': 'r2'}, 'resume_robot'),
        ('send_home', {'robot': 'r2'}, 'call_back'),
    ],
)
def test_a_task_that_waits_for_an_operator_raises_an_alert_whose_remedy_frees_it(
    tmp_path, squads, operation, arguments, remedy
):
    with rooms(tmp_path, squads) as team:
        team.client.close_lane('east', 'desk')  # it is in nobody's way
        team.client.perform(operation, **arguments)
        task = team.client.submit('go_to', ['c'], robot='r2')
        (button,) = until_alert(team, 'tasks_blocked', 40).remedies
        assert button.operation == remedy
        assert not team.client.explain(task.id).state.is_final
        team.client.apply_remedy(button)
        assert task.wait(40).state is TaskState.DONE
        assert not alerts(team)


def test_a_task_behind_the_charge_of_a_paused_robot_raises_an_alert(tmp_path):
    places = ROOMS['places'] | {'west': {'x': -4, 'y': 0, 'kind': 'dock'}}
    motion = {'battery_j': 1e6, 'charge_w': 1000.0}
    skills = {'go_to': {}, 'charge': {}}
    file = write_hall(tmp_path, 'a', ROOMS | {'places': places}, motion=motion, skills=skills)
    with VirtualTeam(file) as team:
        team.swap_battery('r1', 0.2)
        team.run_until(lambda: team.battery('r1') > 0.201)
        task = team.client.submit('go_to', ['a'])
        team.run_until(lambda: team.simulation.ledger.tasks[task.id].is_held)
        team.client.pause_robot('r1')
        (button,) = until_alert(team, 'robot_stuck', 40).remedies
        assert button.operation == 'resume_robot'


def test_a_squad_without_a_majority_does_not_explain_a_task_that_it_has_lost(tmp_path):
    with rooms(tmp_path, 'aabbb') as team:
        team.run_until(lambda: team.leader)
        team.client.pause()
        task = team.client.submit('go_to', ['c'], robot='r1')
        team.run(2)
        team.cut_power('r2')
        team.run_until(lambda: not team.simulation.ledger.tasks[task.id].is_held)
        team.client.resume()
        team.run(1)
        found = team.simulation.robots['r1'].host.explain(task.id)
        assert [one.kind for one in found.waits] == [WaitKind.ROBOT]


class SeesNothing:
    def __init__(self, spec, world):
        pass

    def step(self, body):
        return SkillStep(outcome=Outcome.ROBOT_FAILED, detail='no picture')


@pytest.mark.parametrize('squads', ['aaa', 'aab'])
def test_a_task_on_which_every_robot_fails_raises_one_alert_until_it_ends(tmp_path, squads):
    with rooms(tmp_path, squads, skills={'ask': SeesNothing}) as team:
        task = team.client.submit('ask', ['west'])
        team.run(30)
        (alert,) = team.client.alerts()
        assert alert.code == 'task_keeps_failing' and 'no picture' in alert.text
        (remedy,) = alert.remedies
        assert (remedy.operation, remedy.arguments) == ('cancel', {'task_id': task.id})
        task.cancel()
        team.run(5)
        assert not team.client.alerts()


class Hangs:
    def __init__(self, spec, world):
        pass

    def step(self, body):
        return SkillStep()


def test_a_skill_that_hangs_is_named_but_long_work_and_its_queue_are_no_trouble(tmp_path):
    with rooms(tmp_path, skills={'ask': Hangs}) as team:
        client = team.client
        client.submit('hold', ['c'], robot='r2', duration_s=150)
        team.run(10)
        client.submit('go_to', ['c'], robot='r3')
        hung = client.submit('ask', ['west'], robot='r1')
        assert until_alert(team, 'robot_stuck', 60).remedies[0].arguments == {'task_id': hung.id}
        robots = client.status().robots
        assert (robots['r1'].wait.kind, robots['r1'].wait.blocked_by) == (WaitKind.SKILL, 'ask')
        assert (robots['r3'].wait.kind, robots['r3'].wait.blocked_by) == (WaitKind.FLOOR, 'r2')
        hung.cancel()
        team.run(80)
        assert not alerts(team)


def test_a_skill_that_hangs_is_still_named_in_the_next_attempt(tmp_path):
    with rooms(tmp_path, skills={'ask': Hangs}) as team:
        hung = team.client.submit('ask', ['west'], robot='r1')
        until_alert(team, 'robot_stuck', 60)
        team.client.take_back(hung.id)
        team.run(3)
        assert team.client.task(hung.id).attempt == 2
        assert team.client.status().robots['r1'].wait.kind is WaitKind.SKILL
        hung.cancel()


def test_robots_queue_for_a_slow_lift_without_an_alert_or_a_second_attempt(tmp_path):
    lifts = {'lift': {'places': ('cabin_low', 'cabin_high'), 'wait_s': 200}}
    world = tower(lifts=lifts).model_dump(mode='json', exclude_defaults=True)
    robots = [{'name': f'r{x}', 'squad': 'a', 'start': [x, 3, 0]} for x in (0, 4)]
    with VirtualTeam(write_hall(tmp_path, world=world, robots=robots)) as team:
        ids = [team.client.submit('go_to', ['far_high'], robot=x['name']).id for x in robots]
        began = team.now
        while not all(team.client.task(one).state is TaskState.DONE for one in ids):
            team.run(4)
            assert not alerts(team) and team.now - began < 700
        assert [team.client.task(one).attempt for one in ids] == [1, 1]
        assert team.now - began > 300


def test_work_behind_an_area_is_reported_although_leaders_keep_changing(tmp_path):
    with VirtualTeam(write_hall(tmp_path, 'aaa')) as team:
        team.client.pause()
        team.client.submit('go_to', ['c'])
        spill = {'kind': 'keep_out', 'polygon': [[-1, 2], [1, 2], [1, 4], [-1, 4]]}
        world = json.loads(team.client.site().text) | {'areas': {'spill': spill}}
        assert team.client.apply_site(json.dumps(world)).is_applied
        team.client.resume()
        for _ in range(3):
            team.switch_off(old := team.leader)
            team.run(3)
            team.switch_on(old)
            team.run(14)
        assert 'tasks_blocked:spill' in [one.id for one in team.client.alerts()]
