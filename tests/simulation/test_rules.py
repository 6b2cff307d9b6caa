# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Areas and restrictions hold for people who drive, for missions, and on generated sites."""

from dataclasses import replace

import pytest

from muster.core.types import AnswerHelp, Pose2D, Step, Stop, Submit, TaskSpec, TaskState
from muster.execution.skills import Twist2D
from muster.runtime.files.world_file import World
from muster.selftest.shifts.cases import draw_case, run_case

from . import test_evacuation, test_help

SPILL = {'kind': 'keep_out', 'polygon': [[29, -1], [31, -1], [31, 1], [29, 1]]}
FROM_20_TO_60_S = {'cron': '17 0 * * *', 'duration_s': 40}


def in_the_hall_of_help(**rules):
    return World.model_validate(test_evacuation.hall().model_dump() | rules)


@pytest.mark.parametrize(
    ('rules', 'limit_y'),
    [
        (
            {'areas': {'tape': SPILL | {'polygon': [[-3, -1], [9, -1], [9, -1.1], [-3, -1.1]]}}},
            -0.8,
        ),
        ({'restrictions': {'aisle': {'lanes': [['p0', 'p5']], 'requires': ['key']}}}, 2.0),
    ],
)
def test_nobody_can_drive_a_robot_onto_forbidden_floor(monkeypatch, rules, limit_y):
    monkeypatch.setitem(test_help.STARTS, 'r1', Pose2D(2.0, 3.0))
    shift = test_help.driven(world=in_the_hall_of_help(**rules))
    shift.drive('r1', Twist2D(0.0, -0.4), 30.0)
    assert limit_y < shift.pose('r1').y < limit_y + 0.5
    stood = shift.pose('r1')
    shift.drive('r1', Twist2D(0.0, 0.4), 3.0)
    assert shift.pose('r1').y > stood.y + 0.3
    assert shift.ask(AnswerHelp('server_9/ann/key', 'r1', 'retry')).accepted


def test_a_robot_sets_its_parcel_down_when_an_area_ends_its_task():
    parcels = [{'name': 'box', 'place': 'p5'}]
    world = in_the_hall_of_help(parcels=parcels, areas={'spill': SPILL | FROM_20_TO_60_S})
    shift = test_help.shift(test_help.Script(), world=world)
    steps = (
        Step(kind='pick', stops=(Stop(place='p5'),)),
        Step(kind='go_to', stops=(Stop(place='p30'),)),
        Step(kind='drop'),
    )
    assert shift.ask(Submit('job', TaskSpec(kind='mission', steps=steps))).accepted
    held = lambda: [x for x in shift.run.robots if shift.run.terrain.parcels.held_by(x)]  # noqa: E731
    shift.until(held, 13.0)
    shift.wait(40.0 - shift.run.agenda.now)
    assert (shift.task.state, held()) == (TaskState.PENDING, [])
    shift.until(lambda: shift.task.state is TaskState.DONE, 140.0)


def test_rules_leave_what_a_seed_draws_as_it_is():
    for seed in range(3):
        plain, ruled = (draw_case(seed, None, 60.0, False, one) for one in (False, True))
        assert ruled.site.world.areas
        world = ruled.site.world.model_copy(update={'areas': {}, 'restrictions': {}})
        assert replace(ruled, site=replace(ruled.site, world=world), has_rules=False) == plain


@pytest.mark.slow
def test_teams_obey_generated_rules_and_do_all_their_work_under_faults(breadth):
    for seed in range(breadth(1, soak=20)):
        case = draw_case(seed, breadth(3, soak=5), 120.0, seed % 4 == 3, has_rules=True)
        result = run_case(case)
        assert (result.violation, result.tasks) == ('', {'DONE': len(case.tasks)}), seed
        assert result.bites
