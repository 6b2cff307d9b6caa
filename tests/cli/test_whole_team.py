# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The real thing, end to end: simulator, robots, recorder, report. Minutes, not seconds."""

import json
import math
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
import yaml
from docs.pages import DOCS, blocks, conversation
from tests import forking
from tests.forking import MUSTER
from tests.waiting import wait_until

from muster.runtime.processes.gazebo import ADVICE, find_python

pytestmark = [
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.physics,
    pytest.mark.slow,
    pytest.mark.timeout(400),
]

GLIDING_IN_GAZEBO = (
    *('blackout', 'crossing', 'detour', 'doors', 'low_battery', 'search', 'steps', 'wifi'),
    'shop/scenario.yaml',
)
SHORT = """
title: two looks and the death of the leader
team: warehouse
time_limit_s: 120
tasks:
  - {name: near, at: 1, kind: inspect, stops: [shelf_a_north], again_after_s: [6]}
  - {name: far, at: 1, kind: inspect, stops: [shelf_d_south]}
faults:
  - {at: 4, target: leader, failure: process_kill, restart_after_s: 7}
"""


HALLS = """
name: two_halls
bounds: [-9.0, -4.0, 9.0, 4.0]
boxes:
  - {name: north, center: [0.0, 2.4], size: [6.0, 3.2, 1.6]}
  - {name: south, center: [0.0, -2.4], size: [6.0, 3.2, 1.6]}
places:
  west: {x: -7.0, y: 0.0}
  west_door: {x: -4.2, y: 0.0}
  middle: {x: 0.0, y: 0.0}
  east_door: {x: 4.2, y: 0.0}
  east: {x: 7.0, y: 0.0}
lanes: [[west, west_door], [west_door, middle], [middle, east_door], [east_door, east]]
zones:
  aisle: {lanes: [[west_door, middle], [middle, east_door]]}
"""
TWO_SIDES = """
team: sides
world: halls.yaml
robots:
  - {name: a, start: [-7.0, 2.5, 0.0], capabilities: [camera], tier: kinematic}
  - {name: b, start: [7.0, 2.5, 3.14], capabilities: [arms], tier: kinematic}
  - {name: c, start: [-7.0, -2.5, 0.0], tier: kinematic}
skills:
  go_to: {stops: [1, 8]}
  inspect: {duration_s: 3.0, tools: [lamp]}
tools: [lamp]
coordination: {timing: wifi}
"""
CROSSING = """
title: robots that want through one aisle from both sides
team: sides.yaml
time_limit_s: 200
tasks:
  - {name: east, at: 1, kind: go_to, stops: [[7.0, 1.5]], capabilities: [camera]}
  - {name: west, at: 1, kind: go_to, stops: [[-7.0, 1.5]], capabilities: [arms]}
  - {name: look, at: 1, kind: inspect, stops: [middle]}
"""
FIRST_ORDER = """
title: the first order of a G1
team: ./team.yaml
time_limit_s: 120
requests:
  - {at: 1, operation: locate, arguments: {robot: g1_1, where: mark_1}}
  - {at: 1, operation: locate, arguments: {robot: g1_2, where: mark_2}}
tasks:
  - {name: errand, at: 4, kind: go_to, stops: [[-3.5, -1.0]], robot: g1_1}
"""


@pytest.fixture
def muster(tmp_path):
    """Runs `muster` in a folder of its own, as a user who runs nothing else."""
    environment = {**os.environ, 'XDG_RUNTIME_DIR': str(tmp_path)}
    environment.pop('ROS_DOMAIN_ID', None)

    def run(*arguments: str, timeout: float = 300) -> subprocess.CompletedProcess[str]:
        return forking.run(
            [*MUSTER, *arguments],
            env=environment,
            cwd=tmp_path,
            capture_output=True,
            text=True,
            timeout=timeout,
        )

    run.environment = environment
    return run


@pytest.mark.soak
def test_a_robot_walks_by_its_own_process_through_real_faults(muster):
    result = muster('demo', 'starved', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    bitten = [fault['failure'] for fault in summary['faults'] if fault['has_bitten']]
    assert sorted(bitten) == ['cpu_starvation', 'model_kill', 'model_kill']
    assert [task['state'] for task in summary['tasks']] == ['DONE', 'DONE']


def test_a_g1_is_located_and_walks_by_the_topics_of_its_stock_drivers(muster, tmp_path):
    assert muster('init', 'lab', '--robot', 'unitree_g1').returncode == 0
    (tmp_path / 'lab/short.yaml').write_text(FIRST_ORDER)
    result = muster('demo', 'lab/short.yaml', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    assert [task['state'] for task in json.loads(result.stdout)['tasks']] == ['DONE']


@pytest.mark.soak
def test_a_g1_does_a_round_among_people_through_the_topics_of_its_stock_drivers(muster):
    assert muster('init', 'lab', '--robot', 'unitree_g1').returncode == 0
    result = muster('demo', 'lab/scenario.yaml', '--json', timeout=380)
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    assert [task['state'] for task in summary['tasks']] == ['DONE']
    assert 0.5 < min(walk['nearest_person_m'] for walk in summary['cameras']) < 2.0


@pytest.mark.soak
def test_a_throttled_robot_borrows_slows_stands_and_recovers(muster, tmp_path):
    result = muster('demo', 'throttled', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    assert [(task['state'], task['attempts']) for task in summary['tasks']] == [('DONE', 1)]
    walk = summary['cameras'][0]
    assert (walk['blind_m'], walk['falls'], walk['elections']) == (0, 0, 0)
    assert 0.5 < walk['nearest_person_m'] < 2.0
    story = [('full', ''), ('full', 'g1_2'), ('tiny', ''), ('blind', ''), ('full', '')]
    sources = ((one['rung'], one['lender']) for one in walk['stretches'])
    assert all(step in sources for step in story), walk['stretches']

    def speed(*source):
        own = [one for one in walk['stretches'] if (one['rung'], one['lender']) == source]
        return sum(x['metres'] for x in own) / sum(x['until_s'] - x['from_s'] for x in own)

    assert speed('blind', '') < 0.1 < speed('tiny', '') < 0.38 < speed('full', 'g1_2')
    assert (tmp_path / summary['folder'] / 'g1_1_head_people.png').is_file()


@pytest.mark.soak
@pytest.mark.skipif(not shutil.which('mosquitto'), reason='Mosquitto is not installed')
def test_humanoids_load_and_unload_a_vehicle_that_is_driven_over_mqtt(muster, tmp_path):
    from muster_sim.film.reel import read_reel

    result = muster('demo', 'mixed', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    loader, carrier, unloader = (task['robot'] for task in summary['tasks'])
    assert carrier == 'agv_1'
    assert len({loader, carrier, unloader}) == 3
    _, frames = read_reel(tmp_path / summary['folder'] / 'film.bin')
    parcel, vehicle = frames['parcel_position'][:, 0, :2], frames['vehicles'][:, 0, :2]
    riding = parcel[abs(parcel - vehicle).max(axis=1) < 0.05]
    assert riding[-1, 0] - riding[0, 0] > 5.5
    assert abs(parcel[-1] - (5.0, 1.0)).max() < 1.0


def test_a_demo_answers_the_confirmation_of_a_mission(muster, tmp_path):
    steps = [{'kind': 'confirm', 'answer_after_s': 3}, {'kind': 'go_to', 'stops': ['west']}]
    job = {'name': 'job', 'at': 0, 'kind': 'mission', 'steps': steps}
    robot = {'name': 'a', 'start': [-6.0, 0.0, 3.14], 'tier': 'kinematic'}
    team = {'team': 'one', 'world': 'halls.yaml', 'robots': [robot], 'skills': {'go_to': {}}}
    scenario = {'title': 'wait', 'team': 'one.yaml', 'time_limit_s': 60, 'tasks': [job]}
    scenario['requests'] = [
        {'at': 0, 'operation': 'apply_site', 'arguments': {'world': 'copy.yaml'}},
        {'at': 0, 'operation': 'confirm_pose', 'arguments': {'robot': 'a'}},
        {'at': 0, 'operation': 'close_lane', 'arguments': {'a': 'east', 'b': 'east_door'}},
    ]
    (tmp_path / 'copy.yaml').write_text(HALLS + '# a copy')
    (tmp_path / 'halls.yaml').write_text(HALLS)
    (tmp_path / 'one.yaml').write_text(json.dumps(team))
    (tmp_path / 'wait.yaml').write_text(json.dumps(scenario))
    result = muster('demo', 'wait.yaml', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    events = (tmp_path / json.loads(result.stdout)['folder'] / 'events.jsonl').read_text()
    at = {one['kind']: one['at'] for one in map(json.loads, events.splitlines())}
    assert at['confirmation_needed'] + 2.5 < at['task_confirmed'] < at['task_done']
    assert at.keys() >= {'site_changed', 'robot_located', 'lane_closed'}
    assert [one['problem'] for one in json.loads(result.stdout)['requests']] == [''] * 3
    folder = tmp_path / json.loads(result.stdout)['folder']
    assert all((folder / name).exists() for name in ('summary.json', 'timeline.png', 'paths.png'))
    again = json.loads(muster('report', '--json', str(folder)).stdout)
    assert again['passed'] is True
    assert again['verdicts'][0]['evidence'].endswith('by the commands that reached the bodies')


@pytest.mark.soak
def test_clumsy_hands_bring_a_kit_of_loads_that_the_scenario_has_added(muster, tmp_path):
    from tests.loads.plant import step, write_team

    steps = [step('pick', 'conveyor', parcel=name) for name in 'cb']
    steps += [step('drop', 's0', parcel='c'), step('drop', 'press')]
    scenario = {
        'title': 'kit',
        'team': str(write_team(tmp_path, starts=['s1'], holds=[2])),
        'time_limit_s': 200,
        'handling': {'sight_m': 3, 'grasp_s': 1, 'failed_grasps': 0.3, 'wrong_grasps': 0.3},
        'loads': [{'name': name, 'to': 'conveyor'} for name in 'abc'],
        'tasks': [{'name': 'kit', 'at': 1, 'kind': 'mission', 'steps': steps}],
    }
    (tmp_path / 'kit.yaml').write_text(json.dumps(scenario))
    result = muster('demo', 'kit.yaml', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    verdicts = {one['invariant']: one for one in json.loads(result.stdout)['verdicts']}
    assert (verdicts['I17']['checked'], verdicts['I17']['offences']) == (2, [])


@pytest.mark.soak  # CI runs `make demo` itself
def test_a_demo_passes_and_leaves_its_record(muster, tmp_path):
    (tmp_path / 'short.yaml').write_text(SHORT)
    result = muster('demo', 'short.yaml', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    assert summary['passed'] is True
    assert [task['state'] for task in summary['tasks']] == ['DONE', 'DONE']
    (failover,) = summary['failovers']
    (back,) = summary['returns']
    assert failover['died'] == back['robot']
    assert 0 < failover['took_s'] < 10
    assert all(not verdict['offences'] for verdict in summary['verdicts'])
    assert all(verdict['checked'] for verdict in summary['verdicts'])
    assert 'I9' in [verdict['invariant'] for verdict in summary['verdicts']]
    folder = tmp_path / summary['folder']
    for name in (
        'events.jsonl',
        'film.bin',
        'summary.json',
        'timeline.png',
        'paths.png',
        'logs',
        'data',
    ):
        assert (folder / name).exists(), name
    # While it ran, it was told line by line, as nobody sat at a terminal.
    assert 'task awarded' in result.stderr
    # What was said of it can be said again.
    assert json.loads(muster('report', '--json', str(folder)).stdout)['passed'] is True


@pytest.mark.soak
def test_robots_pass_an_aisle_with_room_for_one_one_after_the_other(muster, tmp_path):
    for name, text in (('halls', HALLS), ('sides', TWO_SIDES), ('crossing', CROSSING)):
        (tmp_path / f'{name}.yaml').write_text(text)
    result = muster('demo', 'crossing.yaml', '--json')
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    assert [task['state'] for task in summary['tasks']] == ['DONE'] * 3
    events = (tmp_path / summary['folder'] / 'events.jsonl').read_text().splitlines()
    where, passed, is_ready = {}, set(), False
    for event in map(json.loads, events):
        is_ready |= event['kind'] == 'run_ready'
        if is_ready and event['kind'] == 'robot_pose':
            where[event['subject']] = (event['data']['x'], event['data']['y'])
            inside = {name for name, (x, y) in where.items() if abs(x) < 3.0 and abs(y) < 0.8}
            assert len(inside) <= 1, where
            passed |= inside
    assert {'a', 'b'} <= passed


@pytest.fixture
def standing(muster, tmp_path):
    """A team that `muster up` keeps running."""
    process = forking.Popen(
        [*MUSTER, 'up', '--quiet'],
        env=muster.environment,
        cwd=tmp_path,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
    )
    deadline = time.monotonic() + 90
    for line in process.stderr:
        if line.endswith('ready\n'):
            break
        assert time.monotonic() < deadline, line
    yield process
    process.send_signal(signal.SIGINT)
    process.communicate(timeout=90)
    assert process.returncode == 0


@pytest.mark.soak
def test_a_running_team_is_found_and_takes_work(muster, standing, tmp_path):
    assert standing.poll() is None
    team = json.loads(muster('status', '--json').stdout)
    assert len(team['robots']) == 4
    assert team['leader']

    done = muster('submit', 'inspect', 'shelf_a_north', '--wait', '--json')
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout)['state'] == 'DONE'

    refused = muster('submit', 'go_to', 'the_moon')
    assert refused.returncode == 1
    assert 'the_moon' in refused.stderr

    far = json.loads(muster('submit', 'go_to', 'station_1', 'pick_south', '--json').stdout)
    cancelled = muster('cancel', far['task_id'])
    assert cancelled.returncode == 0, cancelled.stderr
    assert muster('cancel', far['task_id']).returncode == 1

    push = muster('inject', 'g1_2', 'push', '--severity', '15', '--json')
    assert push.returncode == 0, push.stderr
    assert json.loads(push.stdout)['has_bitten'] is True
    assert muster('inject', 'nobody', 'push').returncode == 1

    states = [task['state'] for task in json.loads(muster('tasks', '--json').stdout)]
    assert states == ['DONE', 'CANCELLED']
    assert Path(tmp_path, 'runs').is_dir()


def test_a_robot_that_dies_under_up_is_started_again(muster, standing):
    kill = muster('inject', 'g1_3', 'process_kill', '--json')
    assert kill.returncode == 0, kill.stderr
    assert json.loads(kill.stdout)['has_bitten'] is True

    def is_back():
        team = json.loads(muster('status', '--json').stdout)
        (robot,) = (one for one in team['robots'] if one['robot'] == 'g1_3')
        return robot['is_alive'] and (robot['own'] or {}).get('incarnation', 0) > 1

    wait_until(is_back, 'the return of g1_3')


def test_the_tutorial_goes_as_it_says(muster, standing):
    """Its part with a team, word for word: `...` stands for what differs from run to run."""
    page = (DOCS / 'start/tutorial.md').read_text(encoding='utf-8')
    ends_at = page[: page.index('## 6. A skill of your own')].count('\n')
    asked = []
    for block in blocks(DOCS / 'start/tutorial.md'):
        if block.language != 'console' or block.line > ends_at:
            continue
        for line, shown in conversation(block):
            program, *arguments = shlex.split(line)
            if program != 'muster' or arguments == ['up']:
                continue
            done = muster(*arguments)
            said = (done.stdout + done.stderr).strip()
            pattern = '.*'.join(map(re.escape, shown.split('...')))
            assert re.fullmatch(pattern, said) or not shown, f'{line}: {said}'
            assert done.returncode == int(shown.startswith('muster: refused')), f'{line}: {said}'
            asked.append(arguments[0])
    assert {'submit', 'tasks', 'status', 'cancel', 'inject'} <= set(asked)


def test_a_team_made_for_a_site_rides_its_lift_and_takes_over_a_task(muster, tmp_path):
    site = Path(__file__).with_name('two_floors.yaml')
    options = '--robots', '3', '--tasks', '3', '--rate', '3', '--json'
    result = muster('demo', '--site', str(site), *options)
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    assert [task['state'] for task in summary['tasks']] == ['DONE'] * 3
    lines = (tmp_path / summary['folder'] / 'events.jsonl').read_text().splitlines()
    events = [json.loads(line) for line in lines]
    (killed,) = (one['subject'] for one in events if one['kind'] == 'fault_injected')
    began = [one for one in events if one['kind'] == 'execution_started']
    lost = next(one['task_id'] for one in events if one['kind'] == 'task_released')
    workers = [one['robot'] for one in began if one['task_id'] == lost]
    assert workers[0] == killed != workers[-1]
    levels = {}
    for one in events:
        if one['kind'] == 'robot_pose':
            levels.setdefault(one['subject'], set()).add(one['data'].get('level'))
    assert any({'ground', 'top'} <= seen for seen in levels.values())


@pytest.fixture
def gazebo():
    if find_python(os.environ) is None:
        pytest.skip(f'Gazebo is not installed; {ADVICE}')
    return '--simulator', 'gazebo'


@pytest.mark.soak
@pytest.mark.timeout(1000)
@pytest.mark.parametrize(
    'arguments',
    [
        *('carry_together', 'crowd', 'fallen'),
        *(f'{name} --glide' for name in GLIDING_IN_GAZEBO),
    ],
)
def test_a_scenario_passes_in_gazebo(muster, gazebo, arguments, tmp_path):
    assert muster('init', 'shop', '--job', 'totes').returncode == 0
    result = muster('demo', *arguments.split(), *gazebo, '--json', timeout=900)
    assert result.returncode == 0, result.stdout + result.stderr
    summary = json.loads(result.stdout)
    assert summary['faults'] and all(fault['has_bitten'] for fault in summary['faults'])
    assert 'GZ_PARTITION=' in (tmp_path / summary['folder'] / 'logs/simulator.log').read_text()


@pytest.mark.soak
@pytest.mark.parametrize('simulator', ['pybullet', 'gazebo'])
def test_up_plays_the_requests_of_a_scenario_and_keeps_running(
    muster, simulator, request, tmp_path
):
    options = request.getfixturevalue('gazebo') if simulator == 'gazebo' else ()
    assert muster('init', 'shop', '--job', 'totes').returncode == 0
    command = [*MUSTER, 'up', 'shop/scenario.yaml', '--glide', '--quiet', *options]
    process = forking.Popen(command, env=muster.environment, cwd=tmp_path)

    def has_delivered():
        assert process.poll() is None
        return any('"task_done"' in one.read_text() for one in tmp_path.glob('runs/*/*.jsonl'))

    try:
        wait_until(has_delivered, 'the first tote in the rack', 300)
        assert json.loads(muster('tasks', '--json').stdout)[0]['state'] == 'DONE'
    finally:
        process.send_signal(signal.SIGINT)
        process.wait(90)
    assert process.returncode == 0


class Shop:
    """A project that `muster init` has made, and its team in PyBullet."""

    def __init__(self, muster, folder):
        self._muster, self._folder, self.process = muster, folder, None

    def order(self, *words):
        result = self._muster(*words)
        assert result.returncode == 0, result.stderr

    def up(self):
        command = [*MUSTER, 'up', 'shop/team.yaml', '--quiet']
        self.process = forking.Popen(command, env=self._muster.environment, cwd=self._folder)
        wait_until(lambda: len(self.events('robot_fit')) >= 3, 'the team', 90)

    def events(self, kind):
        assert self.process.poll() is None
        files = self._folder.glob('runs/*/events.jsonl')
        # The last line may be unfinished.
        lines = (line for one in files for line in one.read_text().split('\n')[:-1])
        return [one for one in map(json.loads, lines) if one['kind'] == kind]

    def poses(self):
        return {x['subject']: (x['data']['x'], x['data']['y']) for x in self.events('robot_pose')}


@pytest.fixture
def shop(muster, tmp_path):
    yield (made := Shop(muster, tmp_path))
    if made.process is not None:
        made.process.send_signal(signal.SIGINT)
        made.process.wait(90)


def test_a_robot_awaits_its_tote_and_turns_to_a_slot_that_becomes_free(muster, shop, tmp_path):
    order, events, poses = shop.order, shop.events, shop.poses
    order('init', 'shop', '--job', 'totes')
    world = yaml.safe_load((tmp_path / 'shop/world.yaml').read_text())
    world['bounds'][2] = 13
    for name, x in {'east': 7, 'slot_2': 7, 'slot_3': 11}.items():
        world['places'][name]['x'] = x
    (tmp_path / 'shop/world.yaml').write_text(json.dumps(world))
    pick, drop = yaml.safe_load((tmp_path / 'shop/mission.yaml').read_text())['steps']
    steps = [pick, {'kind': 'confirm'}, drop]
    (tmp_path / 'shop/mission.yaml').write_text(json.dumps({'steps': steps}))
    shop.up()
    for slot in ('slot_1', 'slot_2'):
        order('station', 'set', slot, 'full')
    order('schedule', 'add', 'totes', '--mission', 'shop/mission.yaml', '--whenever', 'conveyor')
    wait_until(
        lambda: any(math.dist(at, (-4, 0)) < 2.2 for at in poses().values()),
        'a robot at the empty conveyor',
        60,
    )
    order('station', 'set', 'conveyor', 'ready', '--loads', '["tote_1"]')
    wait_until(lambda: events('confirmation_needed'), 'the tote in its hands', 90)
    robot = events('confirmation_needed')[0]['subject']
    order('station', 'set', 'slot_2', 'empty')
    order('confirm', 'task_0001')
    wait_until(lambda: poses()[robot][0] > -3.5, 'the walk to the rack', 60)
    order('station', 'set', 'slot_1', 'empty')
    wait_until(lambda: events('task_done'), 'the delivery', 90)
    chosen = [one['data']['station'] for one in events('station_chosen')]
    assert chosen == ['slot_2', 'slot_1']
    assert len(events('task_awarded')) == 1
    assert math.dist(poses()[robot], (0, 2)) < 1.0
    stations = json.loads(muster('station', 'list', '--json').stdout)
    assert {one['name']: one['count'] for one in stations if one['count']} == {'slot_1': 1}


@pytest.mark.soak
def test_the_next_part_waits_outside_the_reach_while_the_press_runs(muster, shop, tmp_path):
    def start_cycle(count):
        wait_until(lambda: len(shop.events('command_issued')) == count, 'a command', 120)
        number = str(shop.events('command_issued')[-1]['data']['number'])
        shop.order('station', 'command', 'press', number, 'sent')
        return number

    def fetcher():
        loads = json.loads(muster('loads', '--json').stdout)
        return next((one['holder'] for one in loads if one['location'] == 'robot'), None)

    shop.order('init', 'shop', '--job', 'machine')
    file = tmp_path / 'shop/mission.yaml'
    steps = yaml.safe_load(file.read_text())['steps']
    steps[3]['duration_s'] = 15
    file.write_text(json.dumps({'steps': [x for x in steps if x['kind'] != 'go_to']}))
    shop.up()
    shop.order('station', 'set', 'press', 'empty')
    shop.order('schedule', 'add', 'parts', '--mission', str(file), '--whenever', 'blanks')
    number = start_cycle(1)
    wait_until(fetcher, 'the next part in hands', 60)
    robot = fetcher()
    wait_until(lambda: math.dist(shop.poses()[robot], (2, 2)) < 3.5, 'its robot nearby', 60)
    assert all(math.dist(at, (2, 2)) > 1 for at in shop.poses().values())
    shop.order('station', 'command', 'press', number, 'done')
    shop.order('station', 'command', 'press', start_cycle(2), 'done')
    wait_until(lambda: len(shop.events('task_done')) == 2, 'both parts', 120)
