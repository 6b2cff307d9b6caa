# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Planning takes virtual time, so that a team notices a slow leader."""

import pytest

from muster.core import kernel
from muster.core.coordinator.base.events import KernelsLoading
from muster.core.coordinator.base.outbox import Outbox

from .floors import Site, two_rooms
from .test_crowd import crowded


@pytest.mark.parametrize(('slowness', 'is_deposed'), [(2.0, False), (400.0, True)])
def test_a_leader_is_deposed_only_if_its_computer_is_far_too_slow(tmp_path, slowness, is_deposed):
    site = crowded(tmp_path, 0, 5, 1, 10)
    run, leader = site.run, site.run.leader
    run.robots[leader].slowness = slowness
    leaders = set()

    def is_half_done():
        leaders.add(run.leader)
        return site.ended() >= 5

    site.until(is_half_done, 150)
    assert (leaders != {leader}) == is_deposed
    assert bool(run.shared.bites['long steps of planning']) == is_deposed


@pytest.mark.parametrize(('squads', 'loading_s'), [(1, 4.0), (2, 4.0), (1, 130.0)])
def test_robots_wait_for_a_leader_that_loads_its_kernels(tmp_path, monkeypatch, squads, loading_s):
    alerts = []
    monkeypatch.setattr(Outbox, 'warn', lambda self, alert: alerts.append(alert))
    site = Site(tmp_path, two_rooms(), [(1, 3), (7, 3), (1, 5)], squads=squads)
    run, leader = site.run, site.run.leader
    robot = run.robots[leader]
    with monkeypatch.context() as loading:
        robot.host.step(KernelsLoading(True), robot.now())
        loading.setattr(kernel, 'runs_compiled', lambda: False)
        site.submit('east', robot='r0')
        site.submit('west', robot='r1')
        run.agenda.run(run.agenda.now + loading_s)
    robot.host.step(KernelsLoading(False), robot.now())
    assert not run.shared.bites['long steps of planning']
    assert (run.leader, site.ended()) == (leader, 0)

    site.until_all_done(60)
    assert not any(task.failures for task in run.ledger.tasks.values())
    told = [('planner_not_ready', True), ('planner_not_ready', False)]
    assert [(one.code, one.is_active) for one in alerts] == (told if loading_s > 10 else [])
