# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Up to release 0.4.0, a driver could publish what it detects only on change, or rarely."""

import pytest
from tests.inputs.detectors import DRIVERS, EMPTY, people
from tests.inputs.lone_robot import lone_robot


@pytest.mark.parametrize('is_named', [False, True])
@pytest.mark.parametrize('topic', DRIVERS)
def test_a_driver_may_pause_unless_the_team_file_names_it(topic, is_named):
    with lone_robot() as robot:
        robot.body.require([topic] * is_named)
        for pause_s in (0.1, 0.1, 1, 1, 1, 4):
            robot.say(topic, DRIVERS[topic]())
            robot.walked(pause_s)
        assert robot.walks() != is_named


def test_a_person_who_has_stopped_moving_needs_no_more_messages():
    with lone_robot() as robot:
        robot.drivers['neighbours'] = lambda: people(-robot.now)
        robot.walked(4)
        del robot.drivers['neighbours']
        assert robot.walked(6) > 2.9 and robot.body.view(robot.now).neighbours


@pytest.mark.parametrize('says_gone', [False, True])
@pytest.mark.parametrize('topic', ['neighbours', 'objects'])
def test_a_driver_may_publish_only_while_it_sees_something(topic, says_gone):
    with lone_robot() as robot:
        robot.drivers[topic] = DRIVERS[topic]
        robot.walked(4)
        del robot.drivers[topic]
        if says_gone:
            robot.say(topic, EMPTY[topic]())
        assert robot.walked(6) > 2.9
