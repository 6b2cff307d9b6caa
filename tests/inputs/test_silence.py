# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Neither silence, a restart nor unusable data lifts a restriction."""

import json

import pytest
from tests.inputs.lone_robot import INVALID, Reading, lone_robot

from muster.client import RefusedError
from muster.core.health.handicaps import Handicap
from muster.core.types import Pose2D
from muster.execution.senses.senses import Senses
from muster.runtime.limits_file import NAME, LimitsFile
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam


def test_a_silent_source_restricts_the_robot_until_it_lifts_that():
    with lone_robot() as robot:
        robot.say('limits', ('knee_monitor', 0.0))
        assert robot.stops(0) and 'knee_monitor' in robot.alerts['source_silent']
        robot.say('limits', ('knee_monitor', 1.0))
        assert robot.walks() and not robot.alerts['source_silent']


def test_an_operator_lifts_only_the_restrictions_of_silent_sources():
    with lone_robot() as robot:
        robot.say('limits', ('dead', 0.0, ['arms']))
        robot.drivers['limits'] = lambda: ('alive', 0.5)
        assert robot.stops(0)
        robot.body.forget()
        assert robot.stops(0)
        assert robot.body.lift_limits() == ['dead']
        assert robot.walked(4) == pytest.approx(1.0, abs=0.1)
        assert not robot.body.handicap().lost_capabilities


def test_a_restriction_outlasts_a_restart(tmp_path):
    with lone_robot() as robot:
        robot.say('limits', ('knee_monitor', 0.0, ['arms'], 'too hot'))
        LimitsFile(tmp_path).save(robot.body.stated_limits)
        robot.start()
        robot.body.restore_limits((file := LimitsFile(tmp_path)).load())
        assert robot.stops(0) and robot.flaw == 'too hot'
        robot.body.lift_limits()
        file.save(robot.body.stated_limits)
        assert robot.walks() and not LimitsFile(tmp_path).load()


@pytest.mark.parametrize('content', [b'', b'\xff', b'{"sources": 3}'])
def test_a_damaged_file_of_restrictions_makes_the_robot_stand(tmp_path, content):
    (tmp_path / NAME).write_bytes(content)
    assert [one.speed_factor for one in LimitsFile(tmp_path).load().values()] == [0.0]


def test_no_node_can_lift_what_the_fault_tree_imposes():
    with lone_robot() as robot:
        robot.body.note('health', Handicap(0.0))
        robot.drivers['limits'] = lambda: ('health', 1.0)
        assert robot.stops(0)


@pytest.mark.parametrize('topic', ['people', 'neighbours'])
def test_an_unnamed_detector_whose_message_is_unusable_stops_the_robot(topic):
    with lone_robot() as robot:
        robot.say(topic, INVALID)
        assert robot.stops() and topic in robot.alerts['sensor_failed']
        robot.say(topic, ())
        assert robot.walks()


def test_a_working_driver_does_not_hide_an_unusable_one():
    with lone_robot() as robot:
        robot.drivers['people'] = lambda: Reading((Pose2D(-9.0, 9.0),), sender='good')
        assert robot.walks()
        robot.body.detections.hear_invalid('people', (), False, 'bad')
        assert robot.stops()


def hall(folder, **more):
    places = {'west': {'x': 0, 'y': 0}, 'east': {'x': 6, 'y': 0}}
    world = {'name': 'hall', 'bounds': [-2, -2, 8, 2], 'places': places, 'lanes': [[*places]]}
    team = {
        'team': 'lab',
        'world': 'world.yaml',
        'robots': [{'name': 'r1', 'start': [0, 0, 0], 'capabilities': ['camera']}],
        'skills': {'go_to': {'requires': ['camera']}},
    }
    (folder / 'world.yaml').write_text(json.dumps(world | more))
    (folder / 'team.yaml').write_text(json.dumps(team))
    return folder / 'team.yaml'


def test_the_remedy_of_the_alert_lets_the_robot_work_again(tmp_path):
    with VirtualTeam(hall(tmp_path)) as team:
        with pytest.raises(RefusedError):
            team.client.lift_limits('r1')
        team.inject('camera_blackout', 'r1', duration_s=2)
        team.run(1)
        team.inject('input_silent', 'r1', sensor='limits')
        team.cut_power('r1')
        team.switch_on('r1')
        team.run(5)
        team.client.submit('go_to', ['east'])
        team.run(15)
        (alert,) = (one for one in team.client.alerts() if one.code == 'source_silent')
        assert team.pose('r1').x < 0.2
        team.client.apply_remedy(alert.remedies[0])
        team.run_until(lambda: team.pose('r1').x > 5.5, 40)


def test_the_referee_finds_a_restriction_that_silence_has_lifted(tmp_path, monkeypatch):
    def forgetful(senses, *arguments, **options):
        senses.lift_limits()
        return hear_odometry(senses, *arguments, **options)

    hear_odometry = Senses.hear_odometry
    monkeypatch.setattr(Senses, 'hear_odometry', forgetful)
    with (
        pytest.raises(InvariantViolationError, match='only silent'),
        VirtualTeam(hall(tmp_path)) as team,
    ):
        team.inject('camera_blackout', 'r1', duration_s=4)
        team.run(2)
        team.inject('input_silent', 'r1', sensor='limits')
        team.run(10)


@pytest.mark.parametrize('is_open', [False, True])
def test_a_robot_that_could_not_see_a_manual_door_goes_by_the_world_file(tmp_path, is_open):
    file = hall(tmp_path, doors=[{'name': 'd', 'lane': ['west', 'east'], 'is_open': is_open}])
    with VirtualTeam(file, handling={'recognises_loads': False}) as team:
        team.client.submit('go_to', ['east'])
        team.run(20)
        assert team.pose('r1').x > 5.5 if is_open else team.pose('r1').x < 2.5
