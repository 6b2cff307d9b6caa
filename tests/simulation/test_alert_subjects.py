# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An alert is about one subject, and a pager rings once for it, whoever leads."""

import pytest
from tests.virtual_plant import Plant, step, work

from muster.api.notices import Conditions, Listener
from muster.core.alerts import MOST_SUBJECTS, Cause, Subject, alert_id, renewed
from muster.core.coordinator.base.effects import Warn
from muster.core.types import TaskState
from muster.core.waits import WaitKind

from .test_progress import rooms


class Pages:
    """What a server would post while a team runs."""

    def __init__(self, team):
        self._team, self._listener, self._conditions = team, Listener(), Conditions()
        self._events = []

    def run(self, seconds):
        link = self._team.transport()._link
        for _ in range(seconds):
            self._team.run(1)
            link.observer.look()
            with pytest.raises(StopIteration) as look:
                next(self._listener.look(link))
            self._events += (one.event for one in self._conditions.take(look.value.value))

    def of(self, alert):
        events = [one for one in self._events if one.data.get('id') == alert.id]
        assert {one.robot for one in events} == {alert.robot}
        return [one.kind.removeprefix('alert_') for one in events]


def down(team):
    return {one.subject: one for one in team.client.alerts() if one.code == 'robot_down'}


@pytest.mark.parametrize(
    ('squads', 'loss'), [('aaa', 'death'), ('aaa', 'partition'), ('aaabbb', 'death')]
)
def test_two_fallen_robots_are_two_alerts_that_outlast_the_leader(tmp_path, squads, loss):
    with rooms(tmp_path, squads, senses=False) as team:
        pages, leader = Pages(team), team.leader
        stays, recovers, *_ = sorted({'r1', 'r2', 'r3'} - {leader})
        for name in (stays, recovers):
            team.inject('torque_loss', name)
        pages.run(40)
        team.client.acknowledge(leader, down(team)[stays].id)
        before = down(team)
        assert {k: x.is_acknowledged for k, x in before.items()} == {stays: True, recovers: False}
        assert [one.arguments for one in before[stays].remedies] == [{'robot': stays}]
        team.switch_off(leader) if loss == 'death' else team.inject(loss, leader, duration_s=25)
        team.inject('mend', recovers)
        pages.run(35)
        assert team.leader != leader
        assert down(team)[stays] == before[stays]
        assert pages.of(before[recovers]) == ['raised', 'cleared']
        team.inject('mend', stays)
        pages.run(15)
        assert pages.of(before[stays]) == ['raised', 'cleared']


def test_an_alert_stays_while_the_new_leader_counts_anew(tmp_path):
    with rooms(tmp_path, 'aaaaa', senses=False) as team:
        pages, leader = Pages(team), team.leader
        team.switch_off(min({'r1', 'r2'} - {leader}))
        team.client.pause()
        team.client.submit('go_to', ['east'])
        pages.run(42)
        before = team.client.alerts()
        assert {one.code for one in before} == {'robot_down', 'tasks_blocked'}
        team.inject('process_pause', leader, duration_s=4)
        pages.run(50)
        assert team.leader != leader
        assert team.client.alerts() == before
        assert [pages.of(one) for one in before] == [['raised']] * 2


@pytest.mark.parametrize(
    ('hold', 'release'), [('estop', 'release_estop'), ('pause_robot', 'resume_robot')]
)
def test_a_new_leader_ends_an_alert_that_its_robot_contradicts(tmp_path, hold, release):
    with rooms(tmp_path, 'aaaaa', senses=False) as team:
        client, leader = team.client, team.leader
        freed, kept = sorted({'r1', 'r2', 'r3'} - {leader})[:2]
        for name in (freed, kept):
            getattr(client, hold)(name)
            client.submit('go_to', ['east'], robot=name)

        def blamed():
            return {one.subject for one in client.alerts() if one.code == 'tasks_blocked'}

        team.run_until(lambda: blamed() == {freed, kept})
        team.inject('process_pause', leader, duration_s=4)
        team.run_until(lambda: team.leader not in ('', None, leader))
        getattr(client, release)(freed)
        team.run(6)
        assert blamed() == {kept}


def test_the_alert_about_a_task_ends_with_that_task(tmp_path):
    with rooms(tmp_path) as team:
        task = team.client.submit('go_to', ['east'])
        team.client.interrupt(task.id)
        team.run_until(lambda: [one.subject for one in team.client.alerts()] == [task.id])
        task.cancel()
        team.run(2)
        assert not team.client.alerts()


def test_a_flood_is_limited_and_displaces_no_open_alert():
    causes = [Cause(Subject('task', f't{n}'), 'it waits') for n in range(100)]
    before = Warn.about('tasks_blocked', causes[-1:]).alerts('r1', 1.0)
    after = renewed(before, Warn.about('tasks_blocked', causes).alerts('r1', 2.0))
    assert len(after) == MOST_SUBJECTS + 1 and before[0] in after


def test_odd_names_get_distinct_plain_ids():
    ids = {alert_id('floor_blocked', name) for name in ('a b', 'a/b', 'a_b', 'ü' * 300)}
    assert len(ids) == 4 and all(x.isascii() and len(x) < 255 and '/' not in x for x in ids)


def test_a_robot_asks_for_no_confirmation_that_the_ledger_could_not_take(tmp_path):
    with Plant(tmp_path, 'aa') as plant:

        def wait():
            host = plant.simulation.robots['r1']
            return host.host.robot_view(host.now()).wait

        order = plant.client.submit_mission([work('a', s=3), step('confirm')], robot='r1')
        plant.run_until(lambda: plant.worked)
        plant.run(2)
        plant.cut_power('r2')
        plant.run(10)
        assert wait().kind is WaitKind.LEADER
        plant.switch_on('r2')
        plant.run_until(lambda: wait() and wait().kind is WaitKind.CONFIRMATION, 20)
        plant.client.confirm(order.id)
        assert order.wait(10).state is TaskState.DONE
