# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster check` states a camera's speed, and `muster doctor` verifies its places."""

import json

import pytest
import yaml
from click.testing import CliRunner
from tests.traffic.floors import hall
from tiny_detector import write_picture_ladder

from muster.cli.main import cli
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.doctor.robot_camera import judge_cameras

G1, GUIDE = {'height': 1.26, 'x': 0.05, 'pitch': 0.831}, {'height': 1.26, 'pitch': 0.262}
AHEAD, BEHIND = (0j, 4 - 2j, 4 + 2j), (0j, -4 + 2j, -4 - 2j)


def check(folder, camera, people, *options, **robot):
    camera = {'topic': 'image', 'neighbours': ['person'], **camera}
    sizes = {'preprocess': {'size': '320x240'}, 'period_s': 0.2, 'deadline_s': 0.2}
    write_picture_ladder(folder, camera=camera, **sizes)
    robots = [{'name': 'r1', 'start': [0, 0, 0], 'ladders': ['people.yaml'], **robot}]
    team = {
        'team': 't',
        'world': 'w.yaml',
        'robots': robots,
        'skills': {'go_to': {}},
    }
    (folder / 'w.yaml').write_text(yaml.safe_dump(hall(2, 2)))
    (folder / 't.yaml').write_text(yaml.safe_dump(team | {'people': {'view_deg': 60, **people}}))
    return CliRunner().invoke(cli, ['check', str(folder / 't.yaml'), *options])


@pytest.mark.parametrize(
    ('camera', 'people', 'reach_m', 'speed'),
    [
        ({'mount': GUIDE}, {'separation_m': 1.0, 'sight_m': 9}, 9.9, 0.6),
        ({'mount': GUIDE}, {'separation_m': 1.0, 'sight_m': 2}, 9.9, 0.15),
        ({'mount': G1}, {'separation_m': 1.0}, 1.6, 0.15),
        ({'mount': G1}, {}, 1.6, 0.6),
        ({'mount': G1, 'fov_deg': [90, 70]}, {}, 3.3, 0.6),
        ({'mount': G1, 'visible_m': 1.0}, {}, 0.5, 0.15),
        ({'mount': GUIDE | {'yaw': 3.14}}, {}, 0.0, 0.0),
    ],
)
def test_check_states_the_speed_and_warns_of_a_creep(tmp_path, camera, people, reach_m, speed):
    done = check(tmp_path, camera, people, '--json')
    (report,) = json.loads(done.stdout)['files']
    (view,) = report['views']
    assert (view['reach_m'], view['speed']) == pytest.approx((reach_m, speed), abs=0.051)
    assert ('view_too_short' in {x['rule'] for x in report['findings']}) == (speed <= 0.15)
    assert done.exit_code == 0


@pytest.mark.parametrize('robot', [{'sensors': ['points']}, {'lidar': True}])
@pytest.mark.parametrize(('people', 'speed'), [({}, 0.6), ({'separation_m': 1.0}, 0.15)])
def test_check_counts_a_lidar_except_for_a_separation(tmp_path, robot, people, speed):
    done = check(tmp_path, {'mount': G1, 'visible_m': 1.0}, people, '--json', **robot)
    (report,) = json.loads(done.stdout)['files']
    assert report['views'][0]['speed'] == pytest.approx(speed)


def test_check_draws_the_view_and_says_that_it_is_shorter_than_sight_m(tmp_path):
    told = check(tmp_path, {'mount': G1}, {}).output
    assert 'sight_m' in told and 'floor up to 2.5 m' in told
    assert f'|R{"#" * 13}{"." * 7}\n' in told


def readings(person, floor=AHEAD, found=5, **fields):
    return [PeopleReading('a', (person,) * (n < found), floor, **fields) for n in range(5)]


@pytest.mark.parametrize(
    ('heard', 'flaw'),
    [
        (readings(SeenPerson(2.85 + 0j)), ''),
        (readings(SeenPerson(3.5 + 0j)), 'too far'),
        (readings(SeenPerson(2.0 + 0j)), 'too near'),
        (readings(SeenPerson(2.8 + 0.7j)), 'to the left'),
        (readings(SeenPerson(1.5 + 0j, 3.2 + 0j)), 'verifies nothing'),
        (readings(SeenPerson(3 + 0j), found=2), '2 of 5'),
        (readings(SeenPerson(3 + 0j), (0j, 2 - 1j, 2 + 1j), found=0), 'view ends'),
        (readings(SeenPerson(3 + 0j), (), blindness='is black; uncover it'), 'black'),
        (readings(SeenPerson(3 + 0j), is_delay_unknown=True), 'age is unknown'),
    ],
)
def test_doctor_compares_the_place_of_a_person_with_the_measured_one(heard, flaw):
    (finding,) = judge_cameras({'front': heard, 'rear': readings(None, BEHIND, 0)}, 3.0)
    assert flaw in finding.detail and finding.is_well == (not flaw) == (not finding.remedy)


@pytest.mark.parametrize(
    'words',
    ['--person-at 2', '--robot r1 --person-at nan', '--robot r1 --person-at 2 --stop-test'],
)
def test_doctor_refuses_a_verification_that_cannot_work(words):
    done = CliRunner().invoke(cli, ['doctor', *words.split()])
    assert done.exit_code == 2 and 'person' in done.output
