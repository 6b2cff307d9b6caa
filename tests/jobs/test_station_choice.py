# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which station of a group a load goes to, judged by where it truly ends up."""

import pytest
from tests.virtual_plant import ROTATES, Plant, step

from muster.core.types import separation

# From the conveyor, `bin` is 8 m by the lanes, `gauge` 12 m, `slot_1` 12 m and `slot_2` 16 m.
RACK = {name: {'group': 'rack'} for name in ('slot_2', 'slot_1', 'gauge', 'bin')}
MOVE = [step('pick', 'conveyor'), step('drop', 'rack')]
teams = pytest.mark.parametrize('squads', ['a', pytest.param('ab', marks=ROTATES)])


@teams
@pytest.mark.parametrize('is_mission', [True, False])
def test_a_load_goes_to_the_nearest_station_whatever_their_order(tmp_path, squads, is_mission):
    with Plant(tmp_path, squads, {'tote': 'conveyor'}, stations=RACK) as plant:
        client = plant.client
        plant.run(3)  # Until the squads have agreed on their features.
        if is_mission:
            plant.finish(client.submit_mission(MOVE))
        else:
            plant.finish(client.submit('carry_parcel', ['conveyor', 'rack']))
        assert plant.place_of('tote') == 'bin'


def test_the_route_counts_and_not_the_straight_line(tmp_path):
    with Plant(tmp_path, 'a', {'tote': 'conveyor'}, stations=RACK) as plant:
        for lane in (('s0', 'n0'), ('s1', 'n1')):
            plant.client.close_lane(*lane)
        plant.finish(plant.client.submit_mission(MOVE))
        assert plant.place_of('tote') == 'slot_1'


def test_the_walk_to_the_next_stop_counts(tmp_path):
    rack = {name: {'group': 'rack'} for name in ('bin', 'slot_1')}
    with Plant(tmp_path, 'a', {'tote': 'conveyor'}, stations=rack) as plant:
        plant.finish(plant.client.submit_mission([*MOVE, step('go_to', 's2')]))
        assert plant.place_of('tote') == 'slot_1'


def test_a_robot_takes_the_nearest_load_of_a_group(tmp_path):
    sources = {name: {'group': 'sources', 'count': 1} for name in ('slot_2', 'conveyor')}
    with Plant(tmp_path, 'a', {'far': 'slot_2', 'near': 'conveyor'}, stations=sources) as plant:
        plant.finish(plant.client.submit_mission([step('pick', 'sources'), step('drop', 'bin')]))
        assert (plant.place_of('near'), plant.place_of('far')) == ('bin', 'slot_2')


def test_a_standing_order_fetches_the_far_load_although_the_near_source_never_runs_dry(tmp_path):
    stations = {'slot_2': {'count': 1}, 'conveyor': {'count': 9, 'capacity': 9}}
    stations = {name: one | {'group': 'sources'} for name, one in stations.items()}
    loads = {'far': 'slot_2'} | dict.fromkeys('abcdefghi', 'conveyor')
    with Plant(tmp_path, 'a', loads, stations=stations) as plant:
        steps = [step('pick', 'sources'), step('drop', 'bin')]
        plant.client.set_schedule('totes', {'steps': steps}, whenever='sources')
        plant.run_until(lambda: plant.locate_load('far').carrier, 120)


@teams
def test_a_mission_that_needs_its_station_later_lends_the_near_one(tmp_path, squads):
    rack = {name: {'group': 'rack'} for name in ('slot_2', 'bin')}
    with Plant(tmp_path, squads, {'tote': 'conveyor', 'late': 'n0'}, stations=rack) as plant:
        plant.run(3)
        steps = [step('confirm'), step('pick', 'n0'), step('drop', 'rack')]
        late = plant.client.submit_mission(steps, priority=1, robot='r2' if squads != 'a' else '')
        plant.run(1)
        assert plant.station('bin').claims == (late.id,)
        if squads == 'a':  # The only robot must be free for the other task.
            plant.client.interrupt(late.id)
            plant.run(1)
        plant.finish(plant.client.submit_mission(MOVE))
        assert plant.place_of('tote') == 'bin'


@teams
@pytest.mark.parametrize(('freed_at_x', 'goal'), [(1.0, 'press'), (8.5, 'slot_1')])
def test_a_robot_turns_to_a_nearer_station_unless_it_is_nearly_there(
    tmp_path, squads, freed_at_x, goal
):
    rack = {'slot_1': {'group': 'rack'}, 'press': {'group': 'rack', 'count': 1}}
    with Plant(tmp_path, squads, {'tote': 'conveyor'}, stations=rack) as plant:
        order = plant.client.submit_mission(MOVE, robot='r1')
        plant.run_until(lambda: plant.pose('r1').x > freed_at_x)
        attempt = plant.client.task(order.id).attempt
        plant.client.report_station('press', 'empty')
        plant.run_until(lambda: not plant.locate_load('tote').carrier)
        assert plant.place_of('tote') == goal, 'the load was set down on the way'
        assert plant.finish(order).attempt == attempt
        counts = {name: plant.station(name).count for name in rack}
        assert counts == {name: int(name == goal) for name in rack}


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize('after_s', [0.0, 0.03, 0.1])
def test_a_change_of_leader_while_a_robot_turns_loses_no_load(tmp_path, after_s):
    rack = {'slot_1': {'group': 'rack'}, 'press': {'group': 'rack', 'count': 1}}
    with Plant(tmp_path, 'aaa', {'tote': 'conveyor'}, stations=rack) as plant:
        plant.run_until(lambda: plant.leader)
        leader = plant.leader
        robot = 'r2' if leader == 'r1' else 'r1'
        order = plant.client.submit_mission(MOVE, robot=robot)
        plant.run_until(lambda: plant.locate_load('tote').carrier and plant.pose(robot).x > 0)
        plant.client.report_station('press', 'empty')
        plant.run(after_s)
        plant.inject('process_kill', leader)
        plant.run(3)
        plant.switch_on(leader)
        plant.finish(order)
        counts = {name: plant.station(name).count for name in rack}
        assert counts == {name: int(name == plant.place_of('tote')) for name in rack}
        assert sum(counts.values()) == 1


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
@pytest.mark.parametrize('after_s', [0.0, 0.1])
@pytest.mark.parametrize('stays_down', [False, True])
def test_a_robot_that_falls_silent_as_it_turns_leaves_true_counts(
    tmp_path, squads, after_s, stays_down
):
    rack = {'slot_1': {'group': 'rack'}, 'press': {'group': 'rack', 'count': 1}}
    with Plant(tmp_path, squads, {'tote': 'conveyor'}, stations=rack) as plant:
        order = plant.client.submit_mission(MOVE)
        plant.run_until(lambda: plant.locate_load('tote').carrier)
        robot = plant.locate_load('tote').carrier
        plant.run_until(lambda: plant.pose(robot).x > 0)
        plant.client.report_station('press', 'empty')
        plant.run(after_s)
        if stays_down:  # A person carries it off, since its floor covers the load.
            plant.switch_off(robot)
            plant.run(10)
            plant.move(robot, (12, 8))
            plant.client.clear_floor(robot)
        else:
            plant.inject('roaming', robot, severity=5, duration_s=5)
        plant.finish(order)
        counts = {name: plant.station(name).count for name in rack}
        assert counts == {name: int(name == plant.place_of('tote')) for name in rack}
        assert sum(counts.values()) == 1


@teams
def test_a_robot_waits_at_the_source_of_a_standing_order_before_its_first_load(tmp_path, squads):
    fields = {
        'stations': {'slot_2': {'reported': True}},
        'coordination': {'timing': 'wifi', 'idle': 'forecast'},
    }
    with Plant(tmp_path, squads, **fields) as plant:
        steps = [step('pick', 'slot_2'), step('drop', 'bin')]
        plant.client.set_schedule('totes', {'steps': steps}, whenever='slot_2')
        plant.run(45)
        source = plant.simulation.robots['r1'].config.roadmap.places['slot_2']
        robots = [plant.pose(f'r{n + 1}') for n in range(len(squads))]
        nearest = min(robots, key=lambda at: separation(at, source))
        assert 1.0 < separation(nearest, source) < 2.5
        assert nearest.x < source.x + 0.7, 'it stands behind the station'
