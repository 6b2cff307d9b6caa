# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots and vehicles on generated sites, and vehicles in rehearsals."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import replace

import pytest
from click.testing import CliRunner

from muster.cli.commands.simulate import simulate
from muster.core.types import Stop, Submit, TaskSpec, separation
from muster.extensions.vehicles.simulation import faults
from muster.selftest.shifts.cases import draw_mixed_case, draw_plain_case, run_case, shrink_case
from muster.sites.world_checks import check_world

from .yard import Yard

EFFECTS = {
    faults.BrokerOutage(4.0, 3.0): 'connections lost with the broker',
    faults.BrokerCut(3.0, 3.0, ('robot_1',)): 'broker messages held up by a cut',
    faults.BrokerCut(4.0, 10.0, ('cart',)): 'last wills',
    faults.BrokerWeather(2.0, 10.0, 0.5): 'broker messages lost',
    faults.BrokerWeather(2.0, 10.0, 0.0, 0.5): 'broker messages delayed',
    faults.VehicleHalt(4.0, 3.0, 'cart'): 'pauses of vehicles',
    faults.VehicleHalt(4.0, 3.0, 'cart', is_emergency=True): 'emergency stops of vehicles',
    **{
        faults.VehicleTrouble(4.0, 3.0, 'cart', kind): f'vehicle troubles: {kind}'
        for kind in faults.TROUBLES
    },
}


def test_generated_sites_have_room_for_their_vehicles_and_every_kind_of_fault(breadth):
    sizes, kinds = set(), set()
    for seed in range(breadth(15, soak=500)):
        case = draw_mixed_case(seed, None, 120.0)
        world = case.site.world
        assert list(check_world(world)) == [], seed
        homes = [world.pose_of(f'{name}_home') for name in case.vehicles]
        assert all(separation(a, b) > 1.5 for a in homes for b in case.site.starts), seed
        sizes.add((len(case.robots), len(case.vehicles)))
        kinds.update(map(type, case.faults))
    assert {robots for robots, _ in sizes} <= {2, 3, 4, 5, 6}
    assert {vehicles for _, vehicles in sizes} == {1, 2, 3}
    assert kinds > set(map(type, EFFECTS))


@pytest.mark.parametrize('fault', EFFECTS, ids=EFFECTS.values())
def test_each_fault_takes_effect_and_delays_a_vehicle(fault):
    def ends_at(*schedule) -> tuple[float, Counter[str]]:
        yard = Yard(faults=schedule, robots=1)
        yard.submit(2.0, 'job', 'go_to', 'ne', robot='cart')
        yard.is_over = lambda: any(one.state.is_final for one in yard.ledger.tasks.values())
        assert yard.run().violation == ''
        assert yard.ledger.tasks['task_0001'].state.name == 'DONE'
        return yard.agenda.now, yard.bites

    seconds, bites = ends_at(fault)
    assert bites[EFFECTS[fault]]
    if isinstance(fault, faults.VehicleHalt | faults.VehicleTrouble):
        assert seconds >= ends_at()[0] + 2.0


def test_a_watched_vehicle_is_driven_by_another_fleet_control():
    yard = Yard({'tug': {'home': 'nw', 'control': 'watch'}}, robots=1, seconds=70.0)
    yard.submit(2.0, 'walk', 'go_to', 'se')
    assert yard.run().violation == ''
    assert yard.bites['trips of watched vehicles'] and yard.vehicles['tug'].battery < 1.0
    assert yard.task('walk').state.name == 'DONE'


def test_a_vehicle_charges_on_request_on_a_site_with_docks_for_robots():
    case = draw_mixed_case(0, 1, 120.0)
    charge = Submit(
        'charge', TaskSpec(kind='charge', stops=(Stop(place='cart_1_home'),), robot='cart_1')
    )
    result = run_case(replace(case, tasks=((2.0, charge),), faults=()))
    assert (result.violation, result.tasks) == ('', {'DONE': 1})
    assert result.bites['actions of vehicles: startCharging']


def test_a_task_that_is_refused_is_a_failure_which_is_shrunk(monkeypatch):
    monkeypatch.setattr('muster.selftest.shifts.shift_file.DRAIN_S', 8.0)
    lost = Submit('lost', TaskSpec(kind='go_to', stops=(Stop(place='nowhere'),)))
    schedule = (faults.BrokerOutage(2.0, 1.0),)
    case = replace(draw_mixed_case(0, 1, 120.0), tasks=((2.0, lost),), faults=schedule)
    shrunk = shrink_case(case, run_case(case))
    assert shrunk.violation.startswith('not accepted') and shrunk.faults == ()


@pytest.mark.sweep('generated sites')
@pytest.mark.slow
def test_robots_and_vehicles_do_their_work_under_faults(breadth):
    """CI has time for the first seeds, with the smallest team."""
    arguments = f'--group vehicles --robots 2 --seeds 0:{breadth(2, soak=12)} --jobs 1 --json'
    result = CliRunner().invoke(simulate, arguments.split())
    summary = json.loads(result.stdout)
    assert (result.exit_code, summary['failure']) == (0, None)
    for effect in ('crashes', 'connections lost with the broker', 'actions of vehicles: pick'):
        assert summary['bites'][effect]


@pytest.mark.slow
def test_a_vehicle_does_not_make_room_for_one_robot_where_another_stands():
    assert run_case(draw_plain_case(48, None, 120.0)).violation == ''


@pytest.mark.slow
def test_a_vehicle_stays_aside_until_the_robot_on_its_goal_has_come_out():
    """Two more robots wait for that goal, beside the vehicle's way."""
    assert run_case(draw_plain_case(22, None, 120.0)).violation == ''
