# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Generated sites are sound and varied, and runs on them find and shrink what goes wrong."""

import json
import random
from dataclasses import replace

import pytest
from click.testing import CliRunner

from muster.cli.commands.simulate import simulate
from muster.core.types import Pose2D, Stop, Submit, TaskSpec, separation
from muster.execution.floor_guard import FloorGuard
from muster.selftest.shifts.cases import draw_case, run_case, shrink_case
from muster.simulation.bodies.odometry import Odometry
from muster.simulation.faults import Stall
from muster.sites.world_checks import check_world
from muster.skills.avoidance import Avoidance

FEATURES = {'crossing', 'T-junction', 'side door', 'dead end', 'bay', 'one-way loop', 'lift'}


def test_generated_sites_pass_the_checks_and_have_every_feature(breadth):
    seen, sizes = set(), set()
    for seed in range(breadth(40, soak=1000)):
        case = draw_case(seed, None, 60.0, False)
        site = case.site
        assert list(check_world(site.world)) == [], seed
        assert site.world.docks() and len(set(site.starts)) == len(case.robots)
        assert all(site.world.is_clear(at, at, 0.5) for at in site.starts), seed
        roadmap, station = site.world.roadmap(), site.world.pose_of(site.stations[0])
        assert all(roadmap.route(at, station) for at in site.starts), seed
        seen |= site.features
        sizes.add(len(case.robots))
    assert seen == FEATURES
    assert sizes <= set(range(2, 17)) and len(sizes) > 10


def test_a_reading_is_late_and_off_within_its_bounds():
    odometry, errors = Odometry(random.Random(0), 0.05, 0.3), []
    for step in range(500):
        read = odometry.read(Pose2D(0.06 * step, 0.0), step / 10)
        errors.append(separation(read, Pose2D(0.06 * max(0, step - 3), 0.0)))
    assert 0.04 < max(errors) < 0.05 + 1e-9


@pytest.mark.sweep
@pytest.mark.parametrize('seed', range(3))
def test_a_robot_alone_does_all_its_work_under_faults(seed):
    case = draw_case(seed, 1, 60.0, False)
    result = run_case(case)
    assert (result.violation, result.tasks) == ('', {'DONE': len(case.tasks)})
    assert case.faults and result.bites


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('part', range(4))
def test_teams_with_only_odometry_do_all_their_work_under_faults(breadth, sweep, part):
    """CI has time for the small teams of the first seeds."""
    cases = [draw_case(seed, None, 60.0, False) for seed in range(part, breadth(20, soak=40), 4)]
    cases = [case for case in cases if len(case.robots) <= breadth(8, soak=16)]
    assert cases
    for case in sweep(cases):
        result = run_case(case)
        assert (result.violation, result.tasks) == ('', {'DONE': len(case.tasks)}), case.seed
        assert result.bites or not case.faults


@pytest.mark.sweep('long runs')
@pytest.mark.parametrize(
    'seed',
    [
        pytest.param(478, marks=pytest.mark.slow),
        *(pytest.param(seed, marks=pytest.mark.soak) for seed in (175, 531, 950)),
    ],
)
def test_a_queue_for_a_long_dead_end_holds_up_nobody_for_long(seed):
    case = draw_case(seed, None, 60.0, False)
    result = run_case(case)
    assert (result.violation, result.tasks) == ('', {'DONE': len(case.tasks)})


def test_a_contact_is_found_and_shrunk_to_the_robots_and_the_task_that_make_it(monkeypatch):
    """The third robot, two of the tasks and the fault have no part in it."""
    monkeypatch.setattr(Avoidance, 'choose', lambda self, here, wanted, around: wanted)
    for method in ('steer', 'limit'):
        monkeypatch.setattr(FloorGuard, method, lambda self, step, *rest: step)
    case = draw_case(0, 3, 60.0, True)
    in_the_way = Pose2D(0.0, 0.0, 0.0, 'ground')
    far = max(case.site.starts, key=lambda at: separation(at, in_the_way))
    starts = (Pose2D(-2.0, 0.0, 0.0, 'ground'), in_the_way, far)
    specs = [
        TaskSpec(kind='go_to', robot=robot, stops=(Stop(pose=at),))
        for robot, at in (('robot_3', far), ('robot_1', Pose2D(2.0, 0.0)), ('robot_3', far))
    ]
    case = replace(
        case,
        site=replace(case.site, starts=starts),
        tasks=tuple((1.0, Submit(f'q{n}', spec)) for n, spec in enumerate(specs)),
        faults=(Stall(1.0, 0.3, 'robot_3'),),
    )
    result = run_case(case)
    small = shrink_case(case, result)
    assert result.violation.startswith('I9') and small.violation.startswith('I9')
    assert (result.robots, sum(result.tasks.values()), result.bites['stalls']) == (3, 3, 1)
    assert (small.robots, sum(small.tasks.values()), small.faults) == (2, 1, ())


def test_the_command_runs_floors_and_refuses_their_option_elsewhere():
    words = ['--robots', '1', '--seeds', '0', '--jobs', '1', '--neighbours', '--json']
    done = CliRunner().invoke(simulate, ['--group', 'floors', *words])
    assert json.loads(done.stdout)['tasks'] == {'DONE': 3}
    assert (done.exit_code, CliRunner().invoke(simulate, words).exit_code) == (0, 2)
