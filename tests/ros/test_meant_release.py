# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two teams share a namespace and an operator: a stop reaches both, and a release only one."""

from collections import defaultdict
from types import SimpleNamespace

import pytest
from muster_msgs.msg import EstopRequest
from rclpy.serialization import serialize_message

from muster.client.ros import brakes
from muster.core.stops.keeper import StopKeeper
from muster.ros.base.estop_topic import EstopTopic
from muster.runtime.access.signers import Role, Signer, Verifier, write_signers
from muster.runtime.access.signing_key import KEY_VARIABLE, create_key


class Namespace:
    """Stands in for the nodes of a client and of robots, and delivers each message at once."""

    def __init__(self, operators):
        self.operators, self.listeners, self.sent = operators, defaultdict(list), []

    def get_namespace(self):
        return '/'

    def create_subscription(self, kind, topic, callback, qos, raw=False):
        self.listeners[kind].append(lambda one: callback(serialize_message(one) if raw else one))

    def create_publisher(self, kind, topic, qos):
        return SimpleNamespace(publish=self.publish)

    def publish(self, message):
        self.sent.append(message)
        for listener in self.listeners[type(message)]:
            listener(message)

    def stopped_robot(self, team, is_closed):
        keeper = StopKeeper('r1', ['r1'], team, team=team)
        verifier = Verifier(self.operators, team) if is_closed else None
        EstopTopic(self, keeper, lambda: ['r1'], verifier, lambda request, response: response)
        self.publish(EstopRequest(request_id=f'stop {team}', challenge='team=other'))
        assert keeper.is_stopped
        return keeper

    def release(self, meant=''):
        link = brakes.Brakes(self, {'MUSTER_TEAM': meant})
        pull = brakes.Pull(link, is_pulled=False, by='alice', is_for_all=True)
        pull.age = SimpleNamespace(text=lambda now: 'age_ms=0')
        for _ in range(4):
            pull.ask(['r1'])
        return pull


@pytest.fixture
def namespace(tmp_path, monkeypatch):
    monkeypatch.setattr(brakes, 'REPEAT_S', 0.0)
    monkeypatch.setenv(KEY_VARIABLE, str(tmp_path / 'key'))
    signer = Signer(Role.OPERATOR, create_key(tmp_path / 'key', 'alice').public_key)
    write_signers(tmp_path / 'operators', {'alice': signer})
    return Namespace(tmp_path / 'operators')


@pytest.mark.parametrize('closed', [(True, True), (True, False), (False, False)])
def test_no_release_is_made_while_two_teams_hear_it(namespace, closed):
    robots = [*map(namespace.stopped_robot, ('trio', 'lab'), closed)]
    assert 'lab and trio' in namespace.release().refused['r1']
    assert all(one.is_stopped for one in robots)


@pytest.mark.parametrize('is_closed', [True, False])
@pytest.mark.parametrize(('meant', 'team'), [('', 'lab'), ('trio', 'trio'), ('trio', 'lab')])
def test_a_release_frees_only_the_team_that_is_named(namespace, is_closed, meant, team):
    robot, is_meant = namespace.stopped_robot(team, is_closed), meant in ('', team)
    assert bool(namespace.release(meant).done) == is_meant
    assert robot.is_stopped != is_meant


@pytest.mark.parametrize('closed', [(True, True), (True, False), (False, False)])
def test_no_copy_of_a_release_acts_on_a_team_that_hears_it_late(namespace, closed):
    namespace.stopped_robot('trio', closed[0])
    assert namespace.release().done
    copies = [one for one in namespace.sent if isinstance(one, EstopRequest) and one.release]
    other = namespace.stopped_robot('lab', closed[1])
    for one in copies:
        namespace.publish(one)
    assert other.is_stopped
