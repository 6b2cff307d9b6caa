# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An attempt with an action: what it tells the server, what it reports, and what it repeats."""

from types import SimpleNamespace

import pytest
from tests.ros.test_call_mapping import ACTION, load

from muster.core.types import Outcome, Pose2D, Stop, TaskSpec
from muster.execution.authority import Authority
from muster.execution.execution import Execution, Limits
from muster.execution.skills import BodyView, SkillStep, Trouble, Twist2D
from muster.ros.base.conversions import spec_from_msg, spec_to_msg
from muster.ros.skills.calls.servers import Call, End
from muster.ros.skills.calls.skill import Binding, CallSkill

BODY = BodyView(0.0, Pose2D(0.0, 0.0), Twist2D(), 1.0, False)


@pytest.mark.parametrize('once', [False, True])
def test_an_interrupted_goal_is_sent_again_unless_it_is_marked_once(team_file, once):
    mapping, world = load(team_file, ACTION + ', goal: {task_id: $task, attempt: $step}')
    goals, calls = [], []

    def send(goal, _):
        goals.append((goal.task_id, goal.attempt))
        calls.append(Call('press', mapping, SimpleNamespace(now=float)))
        return calls[-1]

    spec = spec_from_msg(spec_to_msg(TaskSpec(kind='own', first_step=1, once=once)))
    skill = CallSkill(Binding(mapping, None, str, send, Twist2D), spec, world)
    authority = Authority()
    authority.renew(0.0, 9.0)
    attempt = Execution('task_0007', 1, spec, skill, authority, Limits(9.0, 9.0))
    attempt.step(BODY, 0.0)
    calls[0].must_repeat = True
    step = attempt.step(BODY, 0.1)
    if once:
        assert (goals, step.outcome) == ([('task_0007', 2)], Outcome.TASK_FAILED)
        return
    calls[1].answer, calls[1].end = mapping.type.Result(trouble=4711), End(Outcome.SUCCEEDED, '')
    assert attempt.step(BODY, 0.2).outcome is Outcome.SUCCEEDED
    assert goals == [('task_0007', 2)] * 2
    assert authority.results.take('task_0007', 1).values['trouble'] == 4711


@pytest.mark.parametrize('is_timeout', [False, True])
def test_a_once_goal_has_failed_only_if_its_server_says_so(team_file, is_timeout):
    mapping, world = load(team_file, ACTION)
    call = Call('press', mapping, SimpleNamespace(now=float))
    binding = Binding(mapping, None, str, lambda *_: call, Twist2D)
    skill = CallSkill(binding, TaskSpec(kind='own', once=True), world)
    skill.step(BODY)
    call.end = End(Outcome.TASK_FAILED, '', is_timeout)
    assert (skill.step(BODY).trouble is Trouble.CUT_SHORT) == is_timeout


def test_the_walk_to_a_stop_is_half_of_its_progress(team_file):
    mapping, world = load(team_file, ACTION)
    walk = SimpleNamespace(step=lambda body: SkillStep(progress=0.4))
    binding = Binding(mapping, lambda *_: walk, str, None, Twist2D)
    skill = CallSkill(binding, TaskSpec(kind='own', stops=(Stop('east'),)), world)
    assert skill.step(BODY).progress == pytest.approx(0.2)


@pytest.mark.parametrize(('told', 'share'), [(-1.0, 0.0), (0.25, 0.25), (2.0, 1.0)])
def test_the_progress_in_feedback_is_kept_within_its_range(team_file, told, share):
    mapping, _ = load(team_file, ACTION + ', progress: progress')
    assert mapping.progress(mapping.type.Feedback(progress=told)) == share
