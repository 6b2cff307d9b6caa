# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots are switched off one by one, and some of them are switched on again."""

import json

import pytest
from tests.radio.sites import HALL, SKILLS, STARTS

from muster.api.notices import Conditions, Listener
from muster.client import NoTeamError, OutcomeUnknownError
from muster.core.coordinator.leader import leader_term
from muster.core.coordinator.peers import leader_alert
from muster.core.coordinator.peers.seats import plan_fixed_seats
from muster.core.raft.membership import Membership
from muster.core.types import ConfigurationError, Pause, TaskState
from muster.testing import VirtualTeam


class Night(VirtualTeam):
    """Votes move after 3 s. `pages` has the codes that an API server would post."""

    def __init__(self, folder, squads='aaa', witnesses=0, **times):
        self.names = [f'r{n + 1}' for n in range(len(squads))]
        team = {
            'team': 'site',
            'world': 'world.yaml',
            'coordination': {'timing': 'wifi', 'seat_patience_s': 3, **times},
            'between_squads': {'dissolve_after_s': 5},
            'skills': SKILLS,
            'robots': [
                {'name': name, 'squad': squad, 'start': [*at, 0]}
                for name, squad, at in zip(self.names, squads, STARTS, strict=False)
            ],
            'witnesses': [{'name': f'w{n + 1}', 'squad': 'ab'[n]} for n in range(witnesses)],
        }
        for name, content in ('world', HALL), ('team', team):
            (folder / f'{name}.yaml').write_text(json.dumps(content))
        super().__init__(folder / 'team.yaml', seed=1, start=1.8e9)
        self.pages, self._listener, self._conditions = set(), Listener(), Conditions()

    def watch(self, seconds):
        for _ in range(seconds):
            look = self._link.start(self._listener.look(self._link))
            self.run(1)
            self.pages |= {one.key[1] for one in self._conditions.take(look.result())}

    def off(self, *names, apart_s=6):
        for name in names:
            self.switch_off(name)
            self.watch(apart_s)

    def on(self, *names, apart_s=0):
        for name in names:
            self.switch_on(name)
            self.watch(apart_s)

    def works(self):
        order = self.client.submit('go_to', ['near'], robot='r1')
        return order.wait(timeout=40).state is TaskState.DONE

    def count(self, event):
        return sum(f' {event} ' in line for line in self.trace)

    def voters(self):
        return sorted(self.client.survey().squads['r1'].voters)


@pytest.mark.parametrize('squads', ['aaaaaa', 'ababab'])
def test_after_a_shutdown_a_majority_works_and_nobody_is_paged(tmp_path, squads):
    with Night(tmp_path, squads) as team:
        team.watch(3)
        team.client.shutdown()
        team.watch(2)
        team.off(*team.names)
        team.on('r1', apart_s=20)
        (alert,) = team.client.alerts()
        assert (alert.code, alert.level) == ('shut_down', 0)
        assert 'r3' in alert.text
        team.on('r2', 'r3', 'r4', apart_s=3)
        assert team.works()
        team.watch(35)
        assert (team.pages, team.client.alerts()) == (set(), [])
        assert team.count('robot_switched_off') >= 2
        assert team.count('robot_lost') == team.count('squad_lost') == 0
        team.off('r3', 'r4')
        team.watch(6)
        assert 'no_leader' in team.pages


def remedies(team):
    return {x.operation for one in team.client.alerts() for x in one.remedies}


def test_a_shutdown_hides_no_alert_that_tasks_wait_for_an_evacuation(tmp_path):
    with Night(tmp_path) as team:
        team.client.shutdown()
        team.client.submit('go_to', ['near'])
        team.client.evacuate()
        team.run_until(lambda: 'end_evacuation' in remedies(team), 45)


def test_a_robot_that_is_still_off_hides_no_alert_about_the_work_of_the_morning(tmp_path):
    with Night(tmp_path) as team:
        team.client.shutdown()
        team.watch(2)
        team.off(*team.names, apart_s=2)
        team.on('r1', 'r2', apart_s=3)
        assert team.works()
        team.client.pause()
        team.client.submit('go_to', ['near'])
        team.run_until(lambda: remedies(team) == {'resume'}, 45)


def test_no_squad_is_dissolved_during_a_shutdown(tmp_path):
    with Night(tmp_path, 'aaabb') as team:
        team.watch(3)
        team.client.shutdown()
        team.watch(2)
        team.off('r5', apart_s=30)
        assert [(one.robot, one.code) for one in team.client.alerts()] == [('r4', 'shut_down')]
        assert not team.count('squad_dissolved')


def test_without_a_shutdown_the_client_names_the_robots_to_switch_on(tmp_path):
    with Night(tmp_path, 'aaaaaa') as team:
        team.off(*team.names)
        team.on(*team.names[:4])
        team.watch(20)
        assert not team.leader
        assert {'no_leader', 'team_silent'} <= team.pages
        texts = [one.text for one in team.client.alerts() if one.code == 'no_leader']
        assert [text.endswith('nothing is heard of r5, r6') for text in texts] == [True] * 4
        with pytest.raises(NoTeamError, match=r'switch on or reconnect r5, r6$'):
            team.client.status()
        with pytest.raises(OutcomeUnknownError, match=r'switch on or reconnect r5, r6$'):
            team.client.resume()
        team.on('r5')
        assert team.works()


def test_a_squad_with_a_leader_names_the_voters_that_the_team_lacks(tmp_path):
    with Night(tmp_path, 'aabbb') as team:
        team.off('r3', 'r4', 'r5', apart_s=0)
        team.run(22)
        with pytest.raises(NoTeamError, match=r'switch on or reconnect r3, r4, r5$'):
            team.client.status()


def test_a_restart_of_the_leader_ends_no_shutdown_but_resume_does(tmp_path):
    with Night(tmp_path) as team:
        team.client.shutdown()
        order, leader = team.client.submit('go_to', ['near']), team.leader
        team.off(leader)
        team.on(leader, apart_s=70)
        assert team.client.status().is_shut_down
        assert (team.count('task_started'), team.pages) == (0, set())
        team.client.resume()
        assert order.wait(timeout=30).state is TaskState.DONE
        team.off('r3')
        assert team.count('robot_lost') == 1


def test_a_robot_that_restarted_in_the_evening_does_not_begin_the_morning(tmp_path):
    with Night(tmp_path, 'aa', witnesses=1) as team:
        team.client.shutdown()
        team.off('r1')
        team.on('r1', apart_s=32)
        team.off('r2', apart_s=8)
        assert team.client.status().is_shut_down
        team.off('r1')
        team.on('r1')
        assert team.works()


def test_a_crash_of_the_one_robot_left_on_does_not_begin_the_morning(tmp_path):
    with Night(tmp_path, 'aa', witnesses=1) as team:
        team.client.shutdown()
        team.off('r2')
        joins = team.count('robot_joined')
        team.inject('process_kill', 'r1')
        team.on('r1', apart_s=8)
        assert team.count('robot_joined') > joins and team.client.status().is_shut_down
        team.off('r1')
        team.on('r1')
        assert team.works()


@pytest.mark.parametrize(('squads', 'night_s'), [('aaa', 2), ('a', 70)])
def test_work_resumes_after_every_process_was_killed_and_started_again(tmp_path, squads, night_s):
    with Night(tmp_path, squads) as team:
        team.client.shutdown()
        team.run(2)
        for name in team.names:
            team.inject('process_kill', name)
        team.run(night_s)
        team.on(*team.names)
        assert team.works()


@pytest.mark.parametrize('orders', [('hold', 'shutdown'), ('shutdown', 'hold')])
def test_an_operators_pause_outlasts_the_night(tmp_path, orders):
    with Night(tmp_path) as team:
        for order in orders:
            team.client.perform(order)
        team.off(*team.names, apart_s=1)
        team.on(*team.names, apart_s=3)
        status = team.client.status()
        assert (status.is_shut_down, status.team.pause) == (False, Pause.HOLDING)


def test_robots_that_do_not_come_back_page_in_the_end(tmp_path, monkeypatch):
    for module in (leader_alert, leader_term):
        monkeypatch.setattr(module, 'START_UP_S', 15.0)
    with Night(tmp_path) as team:
        team.watch(3)
        team.client.shutdown()
        team.off('r3', 'r2', 'r1', apart_s=20)
        assert not team.pages
        team.on('r1', apart_s=20)
        assert team.pages == {'no_leader'}
        team.on('r2', apart_s=45)
        assert [one.subject for one in team.client.alerts()] == ['r3']
        assert team.pages == {'no_leader', 'robot_down'}


@pytest.mark.parametrize(('squads', 'voters'), [('aaaaaa', 6), ('ababab', 3)])
def test_with_all_as_voters_a_majority_of_the_members_starts(tmp_path, squads, voters):
    with Night(tmp_path, squads, voters='all') as team:
        team.run(3)
        team.off(*team.names, apart_s=5)
        team.on(*team.names[:4])
        assert team.works()
        assert len(team.voters()) == voters


@pytest.mark.parametrize(('squads', 'witnesses'), [('aaa', 1), ('ababab', 2)])
def test_with_witnesses_as_voters_one_robot_works_alone(tmp_path, squads, witnesses):
    with Night(tmp_path, squads, witnesses, voters='witnesses') as team:
        team.run(8)
        team.off(*team.names, 'w1', apart_s=0)
        team.on('w1', 'r1')
        assert team.works()
        assert team.voters() == ['w1']


def test_robots_keep_their_votes_until_the_witness_has_the_log():
    present, members = Membership(('a', 'b', 'c'), ('v', 'w')), 'abcvw'
    assert {*plan_fixed_seats(present, 'vw', members, 'abcv').voters} == {*'abcv'}
    assert {*plan_fixed_seats(present, 'vw', members, members).voters} == {*'vw'}


@pytest.mark.parametrize(
    ('witnesses', 'voters', 'said'),
    [
        (0, 'witnesses', 'the team has no witness; add one'),
        (1, 'witnesses', 'squad b has no witness; add one'),
        (0, 'robots', 'coordination.voters.*auto.*all.*witnesses'),
    ],
)
def test_voters_that_a_team_cannot_have_are_refused(tmp_path, witnesses, voters, said):
    with pytest.raises(ConfigurationError, match=said):
        Night(tmp_path, 'aabb', witnesses, voters=voters)
