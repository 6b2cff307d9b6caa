# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The endurance stage of a release check notices lost tasks and processes that grow."""

import itertools
from types import SimpleNamespace

import pytest
from endurance import FOLLOWED, Sample, Team, Use, by_name, by_role, grown, undone

from muster.core.types import TaskState

HALF_HOUR = range(180)


@pytest.mark.parametrize(
    ('use', 'findings'),
    [
        (lambda n: Use(200 + 18 * n / 360, 30, 20), 1),
        (lambda n: Use(200, 30 + n // 18, 20 + n // 18), 2),
        (lambda n: Use(200 + 40 * (n % 20 == 19), 30 + n % 3, 20), 0),
    ],
    ids=['18 MB an hour', 'a socket and a thread for each fault', 'short peaks'],
)
def test_only_lasting_growth_fails(use, findings):
    assert len(list(grown({'g1_3': [use(n) for n in HALF_HOUR]}))) == findings


TERMS = (range(50, 120), range(160, 180))


@pytest.mark.parametrize(
    ('leak', 'findings'),
    [
        (lambda n: 0, 0),
        (lambda n: 18 * n / 360, 2),
        (lambda n: 3 * sum(n >= term.stop for term in TERMS), 1),
        (lambda n: sum(18 * (n - term.start) / 360 for term in TERMS if n in term), 1),
    ],
    ids=['none', '18 MB an hour', '3 MB for each term', 'only while it leads'],
)
def test_a_robot_is_compared_with_itself_in_the_same_role(leak, findings):
    def sample(n):
        leads = any(n in term for term in TERMS)
        has_plans = any(term.start <= n < term.stop + 7 for term in TERMS)
        use = Use(200 + 9 * has_plans + leak(n), 30, 20)
        return Sample('g1_3' if leads else 'g1_1', {'g1_3': use})

    assert len(list(grown(by_role([sample(n) for n in HALF_HOUR])))) == findings


@pytest.mark.parametrize(
    ('winners', 'learner', 'never_led'),
    [
        (['g1_1', 'g1_3', '', 'g1_4'], 'g1_2', []),
        (['g1_1', 'g1_3', '', 'g1_2'], 'g1_4', []),
        (['g1_1', 'g1_3'], 'g1_2', ['g1_4']),
    ],
)
def test_leaders_are_paused_until_each_followed_voter_has_led(winners, learner, never_led):
    elected, voters = itertools.cycle(winners), {'g1_1', 'g1_2', 'g1_3', 'g1_4'} - {learner}
    survey = SimpleNamespace(squads={'g1_1': SimpleNamespace(voters=voters)})
    team = SimpleNamespace(samples=[], problems=[], leader=next(elected))
    team._client = SimpleNamespace(survey=lambda: survey)

    def work(_):
        team.samples.append(Sample(team.leader, {}))
        team.leader = team.leader or next(elected)

    def pause(fault):
        assert fault.split()[0] == team.leader
        team.leader = next(elected)

    team.work, team._inject = work, pause
    Team.lead_in_turn(team, 180)
    assert [text.split()[0] for text in team.problems] == never_led
    for robot in FOLLOWED - {learner, *never_led}:
        assert sum(one.leader == robot for one in team.samples) > 12


def test_each_request_needs_one_task_that_is_done():
    ended = [(request, TaskState.DONE) for request in ('good', 'twice', 'twice')]
    asked = ['good', 'twice', 'missing', 'bad']
    problems = undone(asked, [*ended, ('bad', TaskState.FAILED)])
    assert all(name in text for name, text in zip(asked[1:], problems, strict=True))


def test_a_process_and_its_forked_child_are_both_followed():
    twins = [SimpleNamespace(pid=pid, cmdline=lambda: ['python', 'sim']) for pid in (1, 2)]
    assert list(by_name(twins).values()) == twins
