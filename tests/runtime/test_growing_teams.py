# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""More robots make no team weaker, and more orders meet a clear limit."""

import json

import pytest

from muster.core.types import Stop, Submit, TaskSpec
from muster.runtime.configure import upper_groups
from muster.runtime.files.team_file import read_team
from muster.sites.checking import check_file
from muster.testing import VirtualTeam

NEW = {'keep_partners': True, 'least_voters': 7}


def write_team(folder, count, **fields):
    """Only the robots at both ends of a row have arms."""
    robots = [
        {'name': f'r{n}', 'start': [2 * n, 0, 0], 'capabilities': ['arms'] * (n in (0, count - 1))}
        for n in range(count)
    ]
    places = {'a': {'x': 0, 'y': 2}, 'b': {'x': 2 * count, 'y': 2}}
    world = {'name': 'w', 'bounds': [-3, -3, 2 * count + 3, 5], 'places': places}
    team = {'team': 't', 'world': './world.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    (folder / 'world.yaml').write_text(json.dumps(world | {'lanes': [['a', 'b']]}))
    (folder / 'team.yaml').write_text(json.dumps(team | fields))
    return folder / 'team.yaml'


@pytest.mark.parametrize(('count', 'squads'), [(8, 1), (15, 2), (60, 8)])
def test_a_new_team_keeps_its_only_pair_together(tmp_path, count, squads):
    robots = read_team(write_team(tmp_path, count, between_squads=NEW))[0].robots
    assert (robots[0].squad, len({one.squad for one in robots})) == (robots[-1].squad, squads)


def test_a_team_with_five_voters_and_split_partners_is_warned(tmp_path):
    file = write_team(tmp_path, 8, between_squads={'least_voters': 5})
    (group,) = upper_groups(read_team(file)[0])
    assert group.units['squad_1'] == ('r0', 'r1', 'r2', 'r3')
    assert (group.seats, group.wanted_seats) == (('r0', 'r4', 'r1', 'r5', 'r2'), 5)
    report = check_file(file)
    pair, voters = (one.message for one in report.findings if one.rule == 'weak_squads')
    assert 'squads pin r7 --to squad_1' in pair and 'least_voters' in voters
    assert '1 of its 3' in report.survives[-2] and '2 of its 5' in report.survives[-1]
    report = check_file(write_team(tmp_path, 8, between_squads=NEW))
    assert 'weak_squads' not in {one.rule for one in report.findings}
    assert '3 of its 7' in report.survives[-1]


def test_a_parent_grows_to_seven_voters_and_then_survives_three_losses(tmp_path):
    def has_seven():
        top = team.leader and team.simulation.robots[team.leader].host.top_replica()
        return top and len(top.raft.membership.voters) == 7 and not top.raft.is_changing

    file = write_team(tmp_path, 8, between_squads={'least_voters': 7})
    (group,) = upper_groups(read_team(file)[0])
    assert len(group.seats) == 5
    with VirtualTeam(file) as team:
        team.run_until(has_seven, 20)
        for robot in ('r0', 'r1', 'r2'):
            team.cut_power(robot)
        assert team.client.close_lane('a', 'b').accepted


def test_a_burst_stops_at_the_limit_of_open_tasks(tmp_path):
    with VirtualTeam(write_team(tmp_path, 3, retention={'most_open_tasks': 3})) as team:
        spec = TaskSpec(kind='go_to', stops=(Stop('b'),))
        answers = team.client.request_all([Submit(str(n), spec) for n in range(6)])
        assert ['most_open_tasks' in x.reason for x in answers if not x.accepted] == [True] * 3
        team.client.cancel('task_0001')
        assert team.client.submit('go_to', ['b']).id == 'task_0004'
