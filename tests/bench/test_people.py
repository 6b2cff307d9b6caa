# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floors, the people and the judge of `bench/people.py`."""

import importlib
from pathlib import Path

import pytest

from muster.execution.skills import SensedPeople
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.simulation.bodies.terrain import Terrain


@pytest.fixture
def bench(monkeypatch):
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / 'bench')
    return importlib.import_module


def test_each_floor_has_room_at_its_starts_and_stops(bench):
    floors = bench('floors')
    for name in floors.FLOORS:
        floor = floors.load_floor(name, 6)
        world = World.model_validate(floor['world'])
        poses = [world.pose_of(one) for one in (*floor['picks'], *floor['drops'])]
        poses += [type(poses[0])(*start) for start in floor['starts']]
        assert min(map(floor_of(world).room_at, poses)) > 0.59, name
    with pytest.raises(SystemExit, match='no starts for 99'):
        floors.load_floor('rooms', 99)


@pytest.mark.parametrize(
    ('speed', 'person', 'touches'),
    [
        (0.6, lambda s: 3.0, 1),
        (0.6, lambda s: 3.0 + 0.9j * (s < 4.5), 1),
        (0.6, lambda s: 3.0 + 0.9j, 0),
        (0.15, lambda s: -0.4, 0),
        (0.0, lambda s: 3.0 - s, 0),
    ],
)
def test_every_touch_by_a_walking_robot_is_listed_once_with_its_excuse(
    bench, speed, person, touches
):
    mover = bench('parts.people.walkers').Mover
    judge = bench('parts.people.judge').Judge(lambda robot, name: f'{robot} and {name}')
    for now in (step / 10 for step in range(50)):
        judge.look(now, [mover(speed * now + 0j, speed + 0j)], {'a': mover(person(now) + 0j, 0j)})
    assert [one['excuse'] for one in judge.touches] == ['0 and a'] * touches


def test_a_run_counts_what_the_checker_of_i22_finds(bench, tmp_path, monkeypatch):
    monkeypatch.setattr(Terrain, 'people_near', lambda *_: SensedPeople())
    floor = bench('floors').load_floor('dense', 1)
    floor['picks'] = floor['drops'] = floor['picks'][-1:]
    at = floor['world']['places'][floor['picks'][0]]
    rows = (f'{second},a,{at["x"]},{at["y"]}' for second in range(60))
    (walks := tmp_path / 'walks.csv').write_text('\n'.join(('time,id,x,y', *rows)))
    monkeypatch.setattr('gc.set_threshold', lambda *_: None)
    found = bench('people_run').play(floor, 'default', 1, 24.0, 1, str(walks))
    assert found['walked_into'] == found['field_broken'] == 1
    assert len(found['breaches_of_i22']) == 2
    assert [one['excuse'] for one in found['touches']] == ['']


def test_a_recorded_walk_is_interpolated_and_a_gap_is_an_absence(bench, tmp_path):
    file = tmp_path / 'walks.csv'
    file.write_text('time,id,x,y\n51,a,1,2\n50,a,0,0\n60,a,9,9\n')
    crowd = bench('parts.people.walkers').RecordedCrowd(file)
    seen = [list(crowd.step(()).values()) for _ in range(105)]
    assert seen[4] == seen[104] == [(0.5 + 1j, 1 + 2j)] and not seen[50]


@pytest.mark.parametrize(
    'text',
    [
        'Time, ID, X, Y\n0,7,1,2\n0.4,7,1.4,2',
        'time;id;x;y\n0;7;1;2\n;;;\n0.4;7;1.4;2',
        '0.0\t7\t1\t2\n10.0\t7\t1.4\t2\n',
        ' 0e0 7 1 0 2 1 0 0\n 6e0 7 1.4 0 2 1 0 0\n',
    ],
    ids=['csv', 'semicolons', 'frames', 'obsmat'],
)
def test_the_common_formats_give_the_same_walk(bench, tmp_path, text):
    (file := tmp_path / 'walks.txt').write_text(text)
    assert bench('parts.people.recordings').read_walks(file) == {'7': {0.0: 1 + 2j, 0.4: 1.4 + 2j}}


@pytest.mark.parametrize(
    'text',
    [
        '',
        't,id,x,y\n0,a,0,0',
        'time,id,x,y\n0,a,0,0\n1,a,nan,0',
        'time,id,x,y\n0,a,0,0\n400,a,0.4,0',
        '0 1 323 430\n10 1 334 430',
        '148 - the number of splines',
    ],
    ids=['empty', 'header', 'nan', 'milliseconds', 'pixels', 'splines'],
)
def test_a_bad_recording_is_refused(bench, tmp_path, text):
    (tmp_path / 'walks.csv').write_text(text)
    with pytest.raises(SystemExit, match='time,id,x,y'):
        bench('parts.people.walkers').RecordedCrowd(tmp_path / 'walks.csv')


@pytest.mark.soak
def test_a_robot_in_an_aisle_delays_only_a_pedestrian_who_heeds_it(bench):
    pytest.importorskip('pyrvo')
    walkers = bench('parts.people.walkers')
    world = World.model_validate(bench('floors').stubs(4)['world'])

    def walk(heeds_robots):
        one = walkers.Pedestrian(world, walkers.Ways(world), ['p2_1', 'p2_8'], heeds_robots, 0.0)
        for _ in range(250):
            one.step((), [walkers.Mover(3 + 7.8j, 0j)])
        return one.trips_s[0], one.squeezes

    assert walk(False) == (pytest.approx(8.4 / walkers.SPEED, abs=0.3), 0)
    seconds, squeezes = walk(True)
    assert seconds > 11 and squeezes == 1


@pytest.mark.soak
def test_a_robot_that_a_pedestrian_no_longer_heeds_leaves_no_trace(bench):
    pytest.importorskip('pyrvo')
    walkers = bench('parts.people.walkers')
    world = World.model_validate(bench('floors').stubs(4)['world'])
    one = walkers.Pedestrian(world, walkers.Ways(world), ['p2_1', 'p2_8'], True, 0.0)
    one.step((), [walkers.Mover(3 + y * 1j, 0j) for y in (6.6, 7.8, 9.0)])
    for _ in range(100):
        one.step((), ())
    assert one.trips_s == [pytest.approx(8.4 / walkers.SPEED, abs=0.3)]


@pytest.mark.soak
def test_a_pedestrian_who_was_pushed_against_a_wall_walks_on(bench):
    pytest.importorskip('pyrvo')
    walkers = bench('parts.people.walkers')
    world = World.model_validate(bench('floors').stubs(4)['world'])
    one = walkers.Pedestrian(world, walkers.Ways(world), ['p6_6', 'p8_6'], True, 0.0)
    one.state = walkers.Mover(8.149998664855957 + 7.79799747467041j, 0j)
    for _ in range(100):
        one.step((), ())
    assert one.trips_s and not one.squeezes


@pytest.mark.soak
@pytest.mark.parametrize(('floor', 'seed'), [('stubs', 13), ('stubs', 14), ('warehouse', 11)])
def test_pedestrians_finish_their_walks_on_a_floor_without_robots(bench, floor, seed):
    pytest.importorskip('pyrvo')
    plan = bench('floors').load_floor(floor, 4)
    world, places = World.model_validate(plan['world']), [*plan['picks'], *plan['drops']]
    crowd = bench('parts.people.walkers').OrcaCrowd(world, places, 3, seed)
    for _ in range(3000):
        crowd.step(())
    assert max(max(one.walked_s, *one.trips_s) for one in crowd.people) < 60
