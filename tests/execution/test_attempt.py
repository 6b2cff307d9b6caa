# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What ends an attempt, and what it then reports."""

import math
from types import SimpleNamespace

import pytest
from tests.plane import pose

from muster.core.coordinator.base.config import DRIVE
from muster.core.coordinator.base.events import SkillEnded
from muster.core.types import Cargo, Outcome, Stop
from muster.core.waits import Wait, WaitKind
from muster.execution.authority import Authority
from muster.execution.policy_link import JointCommand
from muster.execution.results import Result, ResultBox, result_flaw
from muster.execution.skills import SkillStep, Trouble, Twist2D, ask_for_help

from .body import STANDS, attempt, view, walk

FAILS = SkillStep(outcome=Outcome.TASK_FAILED)
ARMED = view(policies={'arm': SimpleNamespace(entry=SimpleNamespace(joints='ab'))})


@pytest.mark.parametrize(
    ('body', 'problem', 'trouble'),
    [
        (view(is_fallen=True), '', Trouble.FELL),
        (view(sensed_age_s=1.01), '', Trouble.NO_ODOMETRY),
        (view(), 'jumped', Trouble.NOT_LOCALISED),
        (view(fault='blind'), '', Trouble.SENSOR_FAILED),
    ],
)
def test_an_unfit_body_stands_and_fails_with_the_progress_so_far(body, problem, trouble):
    execution = attempt(walk(5, progress=0.4))
    assert execution.step(view(sensed_age_s=1.0), 0.0) == walk(5, progress=0.4)
    step = execution.step(body, 0.0, problem)
    assert (step.command, step.outcome, step.trouble, step.progress) == (
        STANDS,
        Outcome.ROBOT_FAILED,
        trouble,
        0.4,
    )


@pytest.mark.parametrize(('exclusive', 'deadline'), [(True, 1.0), (False, 2.0)])
def test_an_attempt_stops_at_its_deadline(exclusive, deadline):
    execution = attempt(walk(5), exclusive=exclusive)
    assert execution.deadline == deadline
    assert execution.step(view(), deadline - 0.01) == walk(5)
    step = execution.step(view(), deadline + 0.01)
    assert (step.command, step.outcome) == (STANDS, Outcome.STOPPED)


def test_a_body_that_is_localising_stands_and_keeps_its_attempt():
    step = attempt(walk(5)).step(view(is_localising=True), 0.0, 'jumped')
    assert (step.command, step.outcome, step.wait.kind) == (STANDS, None, WaitKind.INPUT)


@pytest.mark.parametrize(
    'wish',
    [
        None,
        *(SkillStep(Twist2D(**{axis: math.nan})) for axis in ('vx', 'vy', 'wz')),
        SkillStep(None),
        SkillStep(progress=math.inf),
        SkillStep(obstacle=pose(math.inf)),
        SkillStep(obstacle=(1, 2)),
        SkillStep(carries=1),
        SkillStep(outcome='done'),
        *(SkillStep(trouble=x) for x in (-1, 2**16, 1.5)),
        SkillStep(activity=1),
        SkillStep(detail=1),
        SkillStep(wait=Wait('door')),
        *(SkillStep(wake_s=x) for x in (-0.1, math.inf)),
        SkillStep(outcome=Outcome.SUCCEEDED, result={}),
        SkillStep(joints=JointCommand('leg', (0.0, 0.0))),
        *(SkillStep(joints=JointCommand('arm', x)) for x in ((0.0,), (0.0, math.nan))),
    ],
)
def test_a_malformed_step_commands_nothing_and_fails_the_task(wish):
    step = attempt(wish).step(ARMED, 0.0)
    assert (step.command, step.joints) == (STANDS, None)
    assert (step.outcome, step.trouble) == (Outcome.TASK_FAILED, Trouble.SKILL_BROKE)


def test_a_sound_step_passes_unchanged():
    joints, wait = JointCommand('arm', (0.1, 0.2)), Wait(WaitKind.DOOR)
    wish = walk(1, joints=joints, wait=wait, wake_s=0.0, obstacle=pose(1), trouble=2**16 - 1)
    assert attempt(wish).step(ARMED, 0.0) == wish
    assert attempt(FAILS).step(ARMED, 0.0).trouble is Trouble.OTHER


@pytest.mark.parametrize(
    ('wish', 'spec', 'has_rules', 'is_fallen', 'grip'),
    [
        (FAILS, {'first_step': 1}, False, False, False),
        (FAILS, {'first_step': 1}, True, False, None),
        (FAILS, {'first_step': 1}, True, True, False),
        (FAILS, {}, True, False, False),
        (FAILS, {'kind': DRIVE}, False, False, None),
        (ask_for_help('stuck'), {'first_step': 1}, False, False, None),
        (SkillStep(outcome=Outcome.STOPPED), {'first_step': 1}, True, False, False),
        (SkillStep(outcome=Outcome.SUCCEEDED), {}, False, False, None),
    ],
)
def test_an_early_end_opens_the_hands_unless_help_may_come(wish, spec, has_rules, is_fallen, grip):
    authority = Authority()
    if has_rules:
        authority.asks_for_help = True
    body = view(is_holding=True, is_fallen=is_fallen)
    assert attempt(wish, authority=authority, **spec).step(body, 0.0).grip is grip


def test_cargo_remembers_its_source_through_a_rename():
    execution = attempt(SkillStep(carries='box'), stops=(Stop('a'), Stop('b')), first_step=2)
    execution.step(view(), 0.0)
    execution.rename_places({'a': 'new'})
    assert execution.cargo == Cargo('box', '', 3, Stop('new'), step=2)
    assert execution.spec.stops == (Stop('new'), Stop('b'))


def test_a_result_is_handed_over_once_and_only_with_an_outcome():
    authority, result = Authority(), Result({'n': 1})
    attempt(SkillStep(result=result), authority=authority).step(view(), 0.0)
    assert authority.results.take('task', 3) is None
    attempt(SkillStep(outcome=Outcome.SUCCEEDED, result=result), authority=authority).step(
        view(), 0.0
    )
    assert authority.results.take('task', 2) is None
    assert authority.results.take('task', 3).values == {'n': 1}
    assert authority.results.take('task', 3) is None


@pytest.mark.parametrize(
    ('make', 'most'),
    [
        (lambda n: Result({'a': 'ä' + 'x' * n}), 2048 - len('{"a": "ä"}'.encode())),
        (lambda n: Result({'a': n}), 2**63 - 1),
        (lambda n: Result({'a': -n}), 2**63),
        (lambda n: Result(files={'x' * n: b'1'}), 64),
        (lambda n: Result(files={str(x): b'1' for x in range(n)}), 8),
        (lambda n: Result(files={'a': bytes(n - 1), 'b': b'1'}), 16_000_000),
    ],
)
def test_the_limits_of_a_result(make, most):
    assert not result_flaw(make(most))
    assert result_flaw(make(most + 1))


@pytest.mark.parametrize(
    'result',
    [
        Result({1: 2}),
        Result({'a': math.nan}),
        *(Result(files=x) for x in ({'../a': b'1'}, {'a': b''}, {'a': 'text'})),
    ],
)
def test_a_result_that_cannot_be_stored_has_a_flaw(result):
    assert result_flaw(result)


@pytest.mark.parametrize(
    ('failure', 'outcome', 'files'),
    [('', Outcome.SUCCEEDED, 1), ('full', Outcome.TASK_FAILED, 0), (None, Outcome.TASK_FAILED, 0)],
)
def test_a_task_succeeds_only_once_its_files_are_durable(failure, outcome, files):
    box, end = ResultBox(), SkillEnded('task', 1, Outcome.SUCCEEDED, '')
    box.put('task', 1, Result({'n': 1}, {'a': b'1'}))
    assert box.settle(end, may_wait=True) is None
    box.files.pop().failure = failure
    settled = box.settle(end, may_wait=failure is not None)
    assert (settled.outcome, len(settled.result.files), settled.result.values) == (
        outcome,
        files,
        {'n': 1},
    )
    assert box.settle(end, may_wait=True) == end
