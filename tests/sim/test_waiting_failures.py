# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A failure with patience waits until it can take effect, and says so if it never does."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import MagicMock

import numpy as np
import pytest
from muster_msgs.msg import Event, RobotStatus
from muster_msgs.srv import InjectFailure

from muster.runtime.faults.failures import MEND, NEED_WALKING, Failure
from muster_sim.failures.registry import INJURIES
from muster_sim.ros.failure_port import FailurePort
from muster_sim.ros.patience import await_effect
from muster_sim.snapshot import Whereabouts
from muster_sim.verdict import NotYetError, Verdict, refusal

from .stage import open_floor
from .test_failures import _walk, _wanted, _world

pytestmark = [pytest.mark.physics, pytest.mark.real_time]


def test_every_failure_of_a_body_takes_effect_although_the_robot_stands_at_first() -> None:
    names = [name for name in INJURIES if name != 'camera_blackout']  # nothing is in sight
    world = _world(len(names))
    _walk(world, 0.0, 2.0)
    for robot, name in enumerate(names):
        world.submit(robot, _wanted(robot, name, patience_s=60.0))
    verdicts = _walk(world, 0.0, 3.5)
    waiting = {name for robot, name in enumerate(names) if robot not in verdicts}
    assert {'torque_loss'} <= waiting <= NEED_WALKING
    verdicts |= _walk(world, 0.5, 5.0)
    assert [names[robot] for robot, one in sorted(verdicts.items()) if one.has_bitten] == names
    assert (world.failures.injuries.torque_scale == 1.0).all()


def test_a_failure_stops_waiting_when_it_is_mended_or_out_of_patience() -> None:
    world = _world(2)
    _walk(world, 0.0, 2.0)
    for robot, patience_s in enumerate((4.0, 60.0)):
        world.submit(robot, _wanted(robot, 'torque_loss', patience_s=patience_s))
    assert not _walk(world, 0.0, 3.5)
    world.submit(2, Failure('r1', MEND))
    verdicts = _walk(world, 0.0, 1.5)
    assert [verdicts[robot].has_bitten for robot in range(2)] == [False, False]
    assert (world.failures.injuries.torque_scale == 1.0).all()


def test_a_fallen_robot_can_be_pushed_later() -> None:
    world = _world(1)
    world.submit(0, Failure('r0', 'push', 300.0))
    _walk(world, 0.0, 2.0)
    world.submit(1, Failure('r0', 'push'))
    assert dict(world.verdicts())[1].is_temporary


@pytest.mark.parametrize(('rate', 'wall_s'), [(1.0, 40.0), (0.1, 310.0), (0.0, 10.0)])
def test_patience_is_simulated_time_unless_that_stands_still(rate: float, wall_s: float) -> None:
    waits: list[float] = []
    assert not await_effect(
        waits.append, lambda: rate * sum(waits), 30.0, 10.0, lambda: sum(waits)
    )
    assert sum(waits) == pytest.approx(wall_s, abs=0.3)


class Service:
    """`inject_failure` for the robots a and b, without ROS."""

    def __init__(self, physics: Callable[[Failure], Verdict] = MagicMock()) -> None:
        self._node = MagicMock()
        self.has_published = threading.Event()
        self.publish = self._node.create_publisher().publish
        self.publish.side_effect = lambda _: self.has_published.set()
        self._port = FailurePort(self._node, ('a', 'b'), open_floor(20.0), MagicMock(), physics)
        self.hear(RobotStatus())
        self.tick(0.0)

    def hear(self, message: object) -> None:
        for call in self._node.create_subscription.call_args_list:
            if isinstance(message, call.args[0]):
                call.args[2](message)

    def tick(self, now_s: float) -> None:
        self._port.tick(Whereabouts(now_s, np.zeros((2, 3))))

    def inject(self, failure: str, **terms: object) -> InjectFailure.Response:
        terms.setdefault('parameters', '{"patience_s": 60}')
        request = InjectFailure.Request(robot='a', failure=failure, **terms)
        return self._node.create_service.call_args.args[2](request, InjectFailure.Response())


def test_a_failure_is_put_off_only_while_its_refusal_is_temporary() -> None:
    later, done = refusal(NotYetError('it lies')), Verdict(True, True, '')
    assert Service(MagicMock(side_effect=[later, later, done])).inject('push').has_bitten
    assert not Service(MagicMock(side_effect=[refusal('never'), done])).inject('push').accepted
    assert not Service(MagicMock(side_effect=[later, done])).inject('push', parameters='').accepted


@pytest.mark.parametrize(
    ('failure', 'event'), [('message_loss', 'links_cut'), ('slow_disk', 'disk_slow')]
)
def test_a_failure_of_a_radio_or_disk_is_renewed_until_felt(failure: str, event: str) -> None:
    service = Service()
    with ThreadPoolExecutor(1) as other:
        answer = other.submit(service.inject, failure, duration_s=5.0)
        assert service.has_published.wait(30.0)
        service.tick(32.0)
        service.hear(Event(robot='a', kind=event, data=json.dumps({'missed': ['b'], 'late': []})))
        assert answer.result().has_bitten
    service.tick(34.0)
    assert service.publish.call_count == 1
    service.tick(35.0)
    assert service.publish.call_count == 2


@pytest.mark.parametrize('value', ['-1', 'NaN', '1e9', '"soon"', '[1]', 'true', 'null'])
def test_a_wrong_patience_is_refused(value: str) -> None:
    answer = Service().inject('push', parameters=f'{{"patience_s": {value}}}')
    assert not answer.accepted
    assert 'patience_s' in answer.detail
