# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team with slow disks keeps one leader, works on, and names the disks."""

import pytest
from tests.radio.sites import Site


def slow_down(team, robots, ms, **more):
    for name in robots:
        team.inject('slow_disk', name, severity=ms, **more)


@pytest.mark.parametrize('squads', ['aaa', 'aabb'])
def test_equally_slow_disks_keep_their_leader_and_are_named(tmp_path, squads):
    with Site(tmp_path, squads=squads) as team:
        robots, elections = sorted(team.simulation.robots), team.count('leader_elected')
        slow_down(team, robots, 1200)
        walks = {'r1': 'middle', 'r3': 'west'}
        team.finish(*(team.client.submit('go_to', [to], robot=x) for x, to in walks.items()))
        assert (team.count('leader_elected'), team.count('lease_lapsed')) == (elections, 0)
        alerts = sorted((one.subject, one.code) for one in team.client.alerts())
        assert alerts == [(name, 'slow_disk') for name in robots]
        team.inject('mend', 'r1')
        team.run(3)
        team.client.pause()
        team.run(32)
        assert sorted(one.subject for one in team.client.alerts()) == robots[1:]


@pytest.mark.parametrize('timing', ['lan', 'wifi'])
@pytest.mark.parametrize(('squads', 'fast'), [('aaa', 0), ('aaa', 1), ('aaaaa', 2)])
def test_slow_disks_replace_a_lost_leader(tmp_path, timing, squads, fast):
    with Site(tmp_path, squads=squads, timing=timing) as team:
        others = sorted(team.simulation.robots.keys() - {team.leader})
        slow_down(team, others[fast:], 1500)
        elections, began = team.count('leader_elected'), team.now
        team.switch_off(team.leader)
        team.run_until(lambda: team.leader, 12)
        assert team.now - began > 1.5
        team.client.pause()
        team.run(10)
        elected = [x.split()[1] for x in team.trace if ' leader_elected ' in x][elections:]
        goes_to_faster = elected[0] in others[fast:] and team.leader in others[:fast]
        assert elected[goes_to_faster:] == [team.leader]


def test_disks_that_stall_in_turn_cause_one_hand_over(tmp_path):
    with Site(tmp_path) as team:
        leaders = [team.leader]
        for _ in range(3):
            slow_down(team, [team.leader], 2000, duration_s=1)
            team.client.pause()
            team.run(5)
            leaders.append(team.leader)
        assert leaders[0] != leaders[1] == leaders[2] == leaders[3]
