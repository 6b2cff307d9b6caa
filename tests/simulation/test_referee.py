# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The referee has teeth: coordinators that are wrong in one way each are found, and found quickly.

Breaks that only show up in rare schedules are held against the core's own tests instead, and
breaks of Raft also against the simulation of groups, which is harder on it.
"""

from __future__ import annotations

import math

import pytest

from muster.core.coordinator.execution.performer import Performer
from muster.selftest.teams.campaign import run_of, shrink_failure
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import BadWeather, Crash, DiskFailure, Partition

from . import broken_coordinators as broken

ROBOTS = 5
FEW, MANY = 60, 400
"""Runs in which a break must show. Which of them it is changes with everything that robots say, so
these are several times what is usual."""


@pytest.fixture
def assert_is_caught(expose):
    def check(promises, seeds, faults=None, has_zones=None):
        def make_run(seed, stored):
            return TeamRun(seed, ROBOTS, faults=faults or stored, has_zones=has_zones)

        result = expose(make_run, seeds)
        assert result.violation.startswith(promises), result.violation
        assert result.trace[-1].endswith(result.violation)

    return check


EXCLUSION = ('I1', 'I6', 'zones', 'energy')
"""Docks have room for one robot, too: two at one break `energy`."""
PROGRESS = ('I4', 'I2')
AGREEMENT = ('I5',)
ENERGY = ('energy',)


@pytest.mark.slow
@pytest.mark.parametrize(
    ('how', 'promises'),
    [
        (broken.releases_too_early, EXCLUSION),
        (broken.never_releases, PROGRESS),
        (broken.makes_claims_once, PROGRESS),
        (broken.goes_by_its_own_clock, PROGRESS),
        (broken.floods_the_network, ('I8',)),
        (broken.charges_out_of_turn, ENERGY),
        (broken.leaves_a_dock_too_early, ENERGY),
        (broken.trusts_its_battery, (*ENERGY, *PROGRESS)),
        (broken.makes_two_tasks_of_a_request, ('I3',)),
        (broken.forgets_its_vote, AGREEMENT),
        (broken.elects_anybody, AGREEMENT),
        (broken.needs_only_half, AGREEMENT),
    ],
    ids=lambda one: getattr(one, '__name__', None),
)
def test_a_broken_coordinator_is_caught(
    how: broken.Break, promises: tuple[str, ...], monkeypatch: pytest.MonkeyPatch, assert_is_caught
) -> None:
    how(monkeypatch)
    assert_is_caught(promises, FEW)


@pytest.mark.slow
def test_a_robot_that_works_without_authority_is_caught(
    monkeypatch: pytest.MonkeyPatch, assert_is_caught
) -> None:
    """Where bodies wait for each other, work lasts long enough to be given to others while its
    robot is cut off. The executor checks the lease too, so both checks must be broken."""
    broken.works_without_authority(monkeypatch)
    cuts = [Partition(5.0 + 14.0 * n, 12.0, (f'robot_{n + 1}',)) for n in range(4)]
    for seed in range(2):
        assert not TeamRun(seed, ROBOTS, faults=cuts, has_zones=True).run().violation
    monkeypatch.setattr(Performer, 'body_lease_s', lambda self, now: math.inf)
    assert_is_caught((*EXCLUSION, *ENERGY), FEW, tuple(cuts), has_zones=True)


@pytest.mark.parametrize(
    'how',
    [broken.forgets_former_leaders, broken.grants_without_a_quorum],
    ids=lambda one: getattr(one, '__name__', None),
)
def test_who_errs_about_a_former_leader_is_caught(
    how: broken.Break, monkeypatch: pytest.MonkeyPatch, assert_is_caught
) -> None:
    """A leader is cut off along with a robot at work, and lets it go on."""
    how(monkeypatch)
    pairs = ((1, 2), (3, 4), (5, 1), (2, 3))
    cuts = [
        Partition(5.0 + 14.0 * number, 12.0, tuple(f'robot_{one}' for one in pair))
        for number, pair in enumerate(pairs)
    ]
    assert_is_caught(EXCLUSION, FEW, tuple(cuts), has_zones=True)


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_robot_that_speaks_at_once_after_a_restart_is_caught(
    monkeypatch: pytest.MonkeyPatch,
    assert_is_caught,
) -> None:
    broken.speaks_at_once_after_a_restart(monkeypatch)
    assert_is_caught(EXCLUSION, MANY)


def test_a_robot_that_votes_twice_is_caught(
    monkeypatch: pytest.MonkeyPatch, assert_is_caught
) -> None:
    """It takes two candidates at a time: all have lost their leader, and hear each other late."""
    broken.votes_twice(monkeypatch)
    team = tuple(f'robot_{number + 1}' for number in range(ROBOTS))
    power_cuts = [Crash(4.0 + 6.0 * number, 0.3, team) for number in range(9)]
    slow_network = BadWeather(3.0, 60.0, loss=0.0, duplication=0.0, delay_s=0.25)
    assert_is_caught(AGREEMENT, FEW, (slow_network, *power_cuts))


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_robot_that_stays_when_its_disk_fails_is_caught(
    monkeypatch: pytest.MonkeyPatch, assert_is_caught
) -> None:
    broken.stays_when_its_disk_fails(monkeypatch)
    faults = tuple(
        DiskFailure(8.0 + 3.0 * number, 52.0 - 3.0 * number, f'robot_{number + 1}')
        for number in range(2)
    )
    assert_is_caught(PROGRESS, MANY, faults)


@pytest.mark.slow
def test_a_failure_is_shrunk_to_the_faults_that_matter(
    monkeypatch: pytest.MonkeyPatch, expose
) -> None:
    broken.releases_too_early(monkeypatch)
    result = expose(lambda seed, faults: run_of(seed, ROBOTS, 60.0, faults), FEW)
    smallest = shrink_failure(result)
    assert smallest.violation.split(' at ')[0] == result.violation.split(' at ')[0]
    assert 0 < len(smallest.faults) < len(result.faults)
    again = run_of(result.seed, ROBOTS, 60.0, smallest.faults).run()
    assert again.violation == smallest.violation
