# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An alert carries its remedies to every client, and any of them can carry one out."""

import pytest
from click.testing import CliRunner
from tests.virtual_hall import write_hall

from muster import Client
from muster.cli.main import cli
from muster.client.active_alerts import ActiveAlerts
from muster.core.alerts import Cause, Subject
from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.core.remedy_lists import AlertRemedies, RemedyList
from muster.invariants.record import ALERT_RAISED, Record
from muster.runtime.access.operators import Right
from muster.runtime.brake import STOPPED
from muster.testing import VirtualTeam

RESUME = Remedy('Let r1 go on', 'resume_robot', {'robot': 'r1'})
RELEASE = Remedy('Release r1', 'release_estop', {'robot': 'r1'})


def raise_alert(team, *remedies):
    team.simulation.shared.on_published('r1', Warn('held', True, 'it stands', remedies=remedies))


def test_a_remedy_is_posted_back_as_it_was_read(server, call):
    client = server.team.client
    client.pause_robot('r1')
    client.estop('r1')
    raise_alert(server.team, RESUME, RELEASE)
    (alert,) = call('GET', '/alerts').json()['alerts']
    resume, release = alert['remedies']
    observer = server.token('eve', Right.OBSERVER)
    assert call('POST', '/remedies', resume, token=observer).status_code == 403
    for _ in range(2):
        assert call('POST', '/remedies', resume, headers={'Idempotency-Key': 'a'}).ok
    assert call('POST', '/remedies', resume).status_code == 409
    assert client.status().robots['r1'].unfit_reason == STOPPED
    assert call('POST', '/remedies', release).ok
    server.team.run(1.0)
    status = client.status()
    assert not status.paused
    assert status.robots['r1'].unfit_reason != STOPPED


@pytest.mark.parametrize(
    'body',
    [
        {'operation': 'dance'},
        {'operation': 'resume_robot', 'arguments': {'name': 'r1'}},
        {'operation': 'release_estop', 'arguments': {'robot': ''}},
        {'operation': 'locate', 'arguments': {'robot': 'r1'}},
    ],
)
def test_a_wrong_remedy_is_malformed(call, body):
    assert call('POST', '/remedies', body).status_code == 400


def test_the_command_lists_remedies_and_needs_a_number_among_several(server):
    def run(*words):
        environment = {'MUSTER_TOKEN': server.owner_token}
        return CliRunner().invoke(cli, ['alerts', *words, '--url', server.url], env=environment)

    server.team.client.pause_robot('r1')
    raise_alert(server.team, RELEASE, RESUME)
    assert 'Let r1 go on: muster alerts remedy r1 held 2' in run('list').stdout
    assert [run('remedy', 'r1', 'held', *x).exit_code for x in ([], ['3'], ['2'])] == [2, 2, 0]
    with Client(server.url, token=server.owner_token) as remote:
        assert remote.alerts()[0].remedies == (RELEASE, RESUME)
        assert not remote.status().paused


def test_alerts_of_one_code_are_acknowledged_apart(server, call):
    def seen():
        alerts = call('GET', '/alerts').json()['alerts']
        return {one['subject'] for one in alerts if one['is_acknowledged']}

    def acknowledge(name):
        words = ['alerts', 'acknowledge', name, 'held', '--url', server.url]
        return CliRunner().invoke(cli, words, env={'MUSTER_TOKEN': server.owner_token}).exit_code

    causes = (Cause(Subject('door', name), 'it is shut') for name in ('a b', 'c', 'd'))
    server.team.simulation.shared.on_published('r1', Warn.about('held', causes))
    assert (acknowledge('a b'), seen()) == (0, {'a b'})
    call('POST', '/robots/r1/alerts/held:c/acknowledge')
    assert seen() == {'a b', 'c'}
    assert (acknowledge('r1'), seen()) == (0, {'a b', 'c', 'd'})


def test_a_robot_that_is_off_the_roadmap_is_located_by_its_remedy(tmp_path):
    world = {'bounds': [-7, -30, 7, 6], 'access_m': 3.0}
    with VirtualTeam(write_hall(tmp_path, 'a', world)) as team:
        team.client.locate('r1', '0,-25')
        team.run_until(team.client.alerts, 20.0)
        (alert,) = team.client.alerts()
        assert alert.code == 'off_roadmap'
        team.client.apply_remedy(alert.remedies[0], where='-4,-2')
        team.run_until(lambda: not team.client.alerts(), 20.0)


def test_remedies_belong_only_to_the_alert_with_their_stamp():
    alerts = ActiveAlerts(lambda record: None, lambda robot: True)

    def hear(at):
        data = {'code': 'held', 'level': 1}
        alerts.hear(Record(at=at, steady=at, kind=ALERT_RAISED, robot='r1', data=data))

    alerts.hear_remedies(RemedyList('r1', {'held': AlertRemedies(1.0, (RESUME,))}))
    hear(1.0)
    assert alerts.remedies('r1', 'held') == (RESUME,)
    hear(2.0)
    assert alerts.remedies('r1', 'held') == ()
    alerts.hear_remedies(RemedyList('r1', {'held': AlertRemedies(2.0, (RELEASE,))}))
    assert alerts.remedies('r1', 'held') == (RELEASE,)
