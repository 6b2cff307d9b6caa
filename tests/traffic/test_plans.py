# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans that reach beyond one squad, and beyond what the schedules hold."""

import pytest

from muster.core import kernel
from muster.core.allocation.account import decode_account
from muster.core.hierarchy.child.squad import Squad
from muster.core.hierarchy.parent.team_plan import TeamPlan
from muster.core.types import Stop, Submit, TaskSpec, TaskState

from .floors import Site, hall


@pytest.mark.slow
def test_a_squad_that_becomes_free_takes_over_work_that_another_has_not_begun(tmp_path):
    starts = [(x, y) for y in (-1.2, 1, 3.2) for x in (0, 22)]
    site = Site(tmp_path, hall(12, 2), starts, squads=2)
    eastern = {name: site.run.robots[name].body for name in ('r1', 'r3', 'r5')}
    for body in eastern.values():
        body.defects.append('it is being serviced')
    site.run.agenda.run(site.run.agenda.now + 2)
    for number in range(9):
        site.submit(f'p{7 + number // 2}_{number % 2}')
    site.until(lambda: len(site.run.ledger.held_by('s0')) == 9, 10)
    site.until(lambda: site.ended(TaskState.EXECUTING) >= 2, 10)
    begun = [one.id for one in site.run.ledger.tasks.values() if one.state is TaskState.EXECUTING]
    for body in eastern.values():
        body.defects.clear()
    site.until(lambda: len(site.run.ledger.held_by('s1')) >= 4, 10)
    assert all(site.run.ledger.holds('s0', one, 1) for one in begun)
    site.until_all_done(90)
    assert site.run.referee.executions == 9


@pytest.mark.slow
def test_the_plan_of_a_backlog_awards_pending_tasks_and_keeps_schedules_short(tmp_path):
    pytest.importorskip('numba')
    with kernel.running(compiled=True):
        site = Site(tmp_path, hall(6, 4), [(1, 1), (3, 1)], coordination={'schedule_capacity': 2})
        for place in site.rng.sample(sorted(site.world.places), 16):
            site.submit(place)
        planned = set()

        def is_done():
            ledger = site.run.ledger
            for robot in site.run.robots:
                assert sum(not one.trouble for one in ledger.held_by(robot)) <= 3
                accounts = ((one, decode_account(one.account)) for one in ledger.held_by(robot))
                planned.update(
                    x.id for x, told in accounts if told.how == 'trade' and x.attempt == 1
                )
            return site.ended() == 16

        site.until(is_done, 200)
    assert planned
    assert site.run.referee.executions == 16


def test_a_squad_names_the_price_that_its_cheapest_robot_would_bid(tmp_path, monkeypatch):
    prices, compared = Squad.prices, []

    def checked(squad, lots, now):
        with monkeypatch.context() as patch:
            patch.setattr(Squad, '_foreseen', lambda *_: [])
            one_by_one = prices(squad, lots, now)
        compared.append((prices(squad, lots, now), one_by_one))
        return one_by_one

    monkeypatch.setattr(Squad, 'prices', checked)
    site = Site(tmp_path, hall(6, 4), [(2 * x, y) for x in range(3) for y in (0, 6)], squads=2)
    for _ in range(14):
        site.submit(f'p{site.rng.randrange(6)}_{site.rng.randrange(4)}', 'p5_3')
        site.run.agenda.run(site.run.agenda.now + 0.5)
    assert len(compared) >= 20
    for together, one_by_one in compared:
        assert together == pytest.approx(one_by_one, abs=0.02)


def test_the_first_task_of_a_batch_waits_for_those_that_are_not_committed_yet(tmp_path):
    site = Site(tmp_path, hall(6, 4), [(2 * x, y) for x in range(3) for y in (0, 6)], squads=2)
    run, spec = site.run, TaskSpec(kind='go_to', stops=(Stop(place='p5_3'),))
    for number in range(20):
        run.robots[run.leader].request(Submit(f'q{number}', spec))
    run.agenda.run(run.agenda.now + 0.25)
    assert site.ended(TaskState.PENDING) == 20
    site.until(lambda: site.ended(TaskState.PENDING) == 0, 5)


def test_the_plan_across_squads_measures_a_large_site_in_slices(tmp_path, monkeypatch):
    monkeypatch.setattr('muster.core.site.roadmap.SLICE_PLACES', 4 * 64)
    holds_up, searches, planned = TeamPlan.holds_up, [], set()

    def counted(plan, now):
        before, is_held = plan.team.roadmap.rows_computed, holds_up(plan, now)
        searches.append(plan.team.roadmap.rows_computed - before)
        planned.update(plan.squads(now))
        return is_held

    monkeypatch.setattr(TeamPlan, 'holds_up', counted)
    with kernel.running(compiled=True):
        site = Site(tmp_path, hall(8, 8), [(2 * x, y) for x in range(3) for y in (0, 6)], squads=2)
        places = iter(site.world.places)
        for number in range(20):
            spec = TaskSpec(
                kind='go_to', stops=(Stop(place=next(places)), Stop(place=next(places)))
            )
            site.run.robots[site.run.leader].request(Submit(f'q{number}', spec))
        site.until(lambda: len(planned) == 20 and site.ended(TaskState.PENDING) == 0, 5)
    assert max(searches) <= 5 < 15 < sum(searches)
