# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Dead spots, gaps and slow disks take effect, and the referees catch bugs in their handling."""

import pytest
from msgspec.structs import replace
from tests.radio.sites import Site, marked

from muster.client import OutcomeUnknownError
from muster.core.coordinator.peers.suspension import Suspension
from muster.core.coordinator.radio.own_crossing import OwnCrossing
from muster.core.types import ConfigurationError
from muster.execution.execution import Execution
from muster.simulation.coverage import Mark
from muster.simulation.referees.offline_motion import Stay
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam


def site(folder, *world, **options):
    team = Site(folder, *world, **options)
    team.simulation.shared.network.out_of_reach.clear()
    return team


def offline(team):
    return set(team.simulation.shared.network.offline)


def test_a_robot_in_a_dead_spot_hears_no_stop_until_the_spot_ends(tmp_path):
    with site(tmp_path) as team:
        team.inject('dead_spot', 'r1', center='north')
        assert offline(team) == {'r2'}
        team.run(5)
        assert 'r2' not in {one.robot for one in team.client.alerts()}
        stop = team.client.estop
        with pytest.raises(OutcomeUnknownError, match='r2'):
            stop()
        assert [x.body.is_stopped for x in team.simulation.robots.values()] == [True, False, True]
        team.inject('mend', 'r1')
        stop()
        assert team.simulation.robots['r2'].body.is_stopped


def test_gaps_have_their_length_and_period(tmp_path):
    with site(tmp_path) as team:
        team.inject('roaming', 'r3', severity=1.5, period_s=3.5, duration_s=6)
        seen = []
        for _ in range(9):
            team.run(0.3)
            seen.append(len(offline(team)))
            team.run(0.7)
        assert seen == [1, 1, 0, 0, 1, 0, 0, 0, 0]
        assert team.simulation.bites['messages lost without radio']


def test_a_mark_has_no_radio(tmp_path):
    with site(tmp_path, marked()) as team:
        for x, silent in ((7.1, {'r1'}), (6.9, set())):
            team.move('r1', (x, 0))
            team.run(0.2)
            assert offline(team) == silent


def test_mistakes_are_named():
    with VirtualTeam('pair') as team:
        for failure, options, says in (
            ('dead_spot', {'center': 'moon'}, 'no place of'),
            ('dead_spot', {'center': (1e6, 0)}, 'outside the bounds'),
            ('dead_spot', {'center': (1, 'a')}, 'x and y in metres'),
            ('dead_spot', {'center': (0, 0), 'lane': ('a', 'b')}, 'leave one of them out'),
            ('roaming', {'severity': 70}, 'more than the gap of 70 s'),
            ('slow_disk', {'period_s': 5}, 'means nothing'),
        ):
            with pytest.raises(ConfigurationError, match=says):
                team.inject(failure, **options)


def cut_off_at_work(folder, kind, place, after_s, seconds, **options):
    with site(folder, **options) as team:
        team.simulation.limit_waits(True)
        team.client.submit(kind, [place], duration_s=100)
        team.run(after_s)
        assert team.simulation.robots['r1'].body.work
        team.inject('roaming', 'r1', severity=59)
        team.run(seconds)
        return team


def test_a_skill_that_is_stepped_in_a_suspension_is_caught(tmp_path, monkeypatch):
    step = Execution.step

    def also_when_suspended(self, body, *more):
        if self.is_suspended:
            self._skill.step(body)
        return step(self, body, *more)

    monkeypatch.setattr(Execution, 'step', also_when_suspended)
    with pytest.raises(InvariantViolationError, match=r'I[16] broken'):
        cut_off_at_work(tmp_path, 'go_to', 'east', 2, 12, dead_spot_m=0)


def test_only_true_work_earns_a_longer_wait(tmp_path, monkeypatch):
    assert not cut_off_at_work(tmp_path, 'hold', 'near', 12, 22).count('task_released')

    def always_ask(self, running, body):
        self.waits = {running.task_id: 60.0} if running else {}

    monkeypatch.setattr(Suspension, 'follow', always_ask)
    with pytest.raises(InvariantViolationError, match='I4 broken'):
        cut_off_at_work(tmp_path, 'hold', 'east', 2, 22)


def test_a_retreat_that_the_files_do_not_ask_for_is_caught(tmp_path, monkeypatch):
    permit = OwnCrossing.permit
    monkeypatch.setattr(
        OwnCrossing,
        'permit',
        lambda own, x, at, beat_s, _: permit(own, replace(x, may_retreat=True), at, beat_s, 4),
    )
    with pytest.raises(InvariantViolationError, match='the files allow 0 m'):
        cut_off_at_work(tmp_path, 'go_to', 'east', 5, 15, lease_s=20)


@pytest.mark.parametrize(
    ('is_marked', 'speed', 'seconds', 'says'),
    [
        (False, 0.3, range(5, 18), ''),
        (False, 0.3, range(5, 25), 'allow 4 m'),
        (False, 0.5, range(5, 7), 'allow 0.3 m/s'),
        (False, 0.3, range(28, 34), 'after the 28 s'),
        (True, 0.5, range(60), ''),
        (True, 0.7, range(9), 'allow 0.5 m/s'),
        (True, 0.5, range(70), 'after the 60 s'),
    ],
)
def test_each_bound_is_checked(is_marked, speed, seconds, says):
    stay, marks = Stay(0.0, 4.0), [Mark('store', '', None, 0.5, 60.0)] * is_marked
    found = ''.join(stay.offence(at, speed * (at in seconds), marks) for at in range(80))
    assert says in found
    assert bool(found) == bool(says)


def test_a_robot_that_cannot_be_spared_for_a_crossing_has_the_missing_member_named(tmp_path):
    with site(tmp_path, marked()) as team:
        team.switch_off('r3')
        team.run(10)
        team.client.submit('go_to', ['east'], robot='r1')

        def stuck():
            return [one for one in team.client.alerts() if one.code == 'robot_stuck']

        team.run_until(stuck, 120)
        assert [(one.subject, one.involved) for one in stuck()] == [('r1', ('r3',))]
        team.switch_on('r3')
        team.run_until(lambda: team.pose('r1').x > 13, 120)
