# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A policy's chunks go through the real executor, in virtual time."""

import json
import math
import random
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np
import pytest
from pydantic import ValidationError

from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec
from muster.execution.authority import Authority
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.policy_link import JointCommand, Readings, Reply
from muster.execution.skill_parameters import declared_parameters
from muster.execution.skills import BodyView, SkillStep, Trouble, Twist2D
from muster.runtime.files.team_file import SkillEntry
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo
from muster.skills.policy.player import PolicyPlayer
from muster.skills.policy.skill import PolicySkill

HALL = World(
    name='hall',
    bounds=(-1, -2, 6, 2),
    places={'west': {'x': 0, 'y': 0}, 'table': {'x': 2, 'y': 0}},
    lanes=[('west', 'table')],
)
POLICY = {'ladder': 'act', 'joints': ['elbow', 'wrist'], 'rate_hz': 50, 'topic': 'arm/commands'}
PERIOD_S = 0.05
TIMEOUT_S = 0.2
LENGTH = 20


def chunk_of(number):
    """Each step holds the number of its request and its own index."""
    return {'actions': np.array([[[number, index] for index in range(LENGTH)]], np.float32)}


@dataclass
class Asked:
    robot: 'Robot'
    at: float
    inputs: dict
    is_first: bool
    answer: Reply
    latency_s: float

    def reply(self):
        return self.answer if self.robot.now >= self.at + self.latency_s else None


class Robot:
    """A driver of the executor, and the link of its policy."""

    def __init__(self, duration_s=1.0, skill=None, **policy):
        declared = SkillEntry(stops=(0, 1), duration_s=duration_s, policy=POLICY | policy)
        self.entry, self.bounds = declared.policy, (-1e4, 1e4)
        self.now, self.latency_s, self.problem = 100.0, 0.03, ''
        self.answer = lambda number: Reply(chunk_of(number))
        self.positions = {'knee': 3.0, 'wrist': 2.0, 'elbow': 1.0}
        self.sensed_until, self.done_at = math.inf, -math.inf
        self.pixels = np.full((2, 4, 3), (255, 0, 51), np.uint8)
        self.body = BodyView(0.0, Pose2D(0, 0), Twist2D(), 1.0, False, policies={'fold': self})
        self.asked, self.sent, self.attempt = [], [], 0
        self.authority = Authority()
        skills = {'fold': skill or (lambda *given: PolicySkill(declared, GoTo, *given))}
        self.executor = SkillExecutor(HALL, skills, self.authority, HALL.one_at_a_time())

    def why_not_ready(self):
        return self.problem

    def read(self):
        at = min(self.now, self.sensed_until)
        joints = {name: (position, at) for name, position in self.positions.items()}
        return Readings(self.now, joints, {'image': at}, self.done_at)

    def image(self, name):
        return self.pixels

    def ask(self, inputs, is_first):
        answer = self.answer(len(self.asked))
        self.asked.append(Asked(self, self.now, inputs, is_first, answer, self.latency_s))
        return self.asked[-1]

    def begin(self, **spec):
        self.attempt += 1
        assert self.executor.admit('task', self.attempt)
        task = TaskSpec(kind='fold', **spec)
        self.executor.begin('task', self.attempt, task, Limits(1.0, TIMEOUT_S))
        return self

    def step(self):
        step = self.executor.step(replace(self.body, now_s=self.now), self.now).step
        if step.joints is not None:
            self.sent.append((self.now, *step.joints.positions))
        delay_s = min(PERIOD_S, step.wake_s or PERIOD_S) + 1e-6
        at, command = self.body.pose, step.command
        moved = complex(command.vx, command.vy) * delay_s * np.exp(1j * at.yaw)
        pose = Pose2D(at.x + moved.real, at.y + moved.imag, at.yaw + command.wz * delay_s)
        self.body, self.now = replace(self.body, pose=pose), self.now + delay_s
        return step

    def run(self, until=lambda: False):
        """The last step."""
        for _ in range(10_000):
            self.authority.renew(self.now, 3.0)
            step = self.step()
            if step.outcome is not None or until():
                return step
        raise AssertionError('the attempt does not end')

    @property
    def steps(self):
        return [one[1:] for one in self.sent]


@pytest.mark.parametrize('rate_hz', [2, 30, 100])
def test_without_overlap_steps_are_played_at_their_rate_before_the_next_request(rate_hz):
    robot = Robot(12 / rate_hz, rate_hz=rate_hz, steps=5, overlap=False).begin()
    end = robot.run()
    assert (end.outcome, end.progress) == (Outcome.SUCCEEDED, 1.0)
    assert robot.steps == [divmod(index, 5) for index in range(12)]
    times = [one[0] for one in robot.sent]
    assert np.diff(times[:5]) == pytest.approx([1 / rate_hz] * 4, abs=1e-4)
    assert robot.asked[1].at == pytest.approx(times[4] + 1 / rate_hz, abs=1e-4)
    assert [one.is_first for one in robot.asked] == [True, False, False]


@pytest.mark.parametrize(('periods', 'moved_m'), [(1, 0.0), (400, 0.0), (400, 1.5)])
def test_a_suspended_policy_goes_on_at_its_stop_from_a_new_observation(periods, moved_m):
    robot = Robot().begin(stops=(Stop(place='table'),))
    robot.authority.suspends = True
    robot.run(until=lambda: len(robot.sent) == 3)
    asked = len(robot.asked)
    for _ in range(periods):
        robot.authority.renew(robot.now, 0.0)
        assert robot.step().joints is None
    robot.body = replace(robot.body, pose=Pose2D(robot.body.pose.x - moved_m, 0))
    robot.run(until=lambda: len(robot.sent) == 4)
    assert robot.steps[3] == (asked, 0)
    assert robot.body.pose.x == pytest.approx(2, abs=0.3)
    assert robot.run().outcome is Outcome.SUCCEEDED


def waving(robot, error, length=LENGTH):
    """Chunks go on with one wave from the steps played so far, each with an offset of its own."""

    def answer(number):
        wave = np.sin(0.05 * (len(robot.sent) + np.arange(length))) + error * (-1) ** number
        return Reply({'actions': np.column_stack([wave, wave])})

    return answer


@pytest.mark.parametrize('steps', [None, 4, 10])
@pytest.mark.parametrize(('rate_hz', 'latency_s'), [(50, 0.0), (50, 0.15), (30, 0.25), (2, 0.9)])
def test_chunks_follow_each_other_without_a_pause_or_a_repeated_step(rate_hz, latency_s, steps):
    robot = Robot(120 / rate_hz, rate_hz=rate_hz, steps=steps).begin()
    robot.answer, robot.latency_s = waving(robot, 0.0), latency_s
    assert robot.run().outcome is Outcome.SUCCEEDED
    times, positions, _ = np.transpose(robot.sent)
    assert np.diff(times) == pytest.approx(1 / rate_hz, abs=1e-3)
    assert positions == pytest.approx(np.sin(0.05 * np.arange(120)), abs=1e-6)
    assert [one.is_first for one in robot.asked].count(True) == 1


@pytest.mark.parametrize('latency_s', [0.03, 0.15, 0.6])
def test_chunks_that_disagree_are_joined_without_a_jump_and_stay_in_their_bounds(latency_s):
    largest = {}
    for blend_s in (0.0, 0.2):
        robot = Robot(3.0, blend_s=blend_s).begin()
        robot.answer, robot.latency_s = waving(robot, 0.3), latency_s
        assert robot.run().outcome is Outcome.SUCCEEDED
        positions = np.transpose(robot.sent)[1]
        largest[blend_s] = np.abs(np.diff(positions)).max()
        assert np.abs(positions).max() <= 1.3
    assert largest[0.2] < 0.16 < 0.55 < largest[0.0]


def test_a_policy_that_gives_one_step_at_a_time_has_each_played():
    robot = Robot(0.4).begin()
    robot.answer = waving(robot, 0.0, length=1)
    assert robot.run().outcome is Outcome.SUCCEEDED
    assert np.transpose(robot.sent)[1] == pytest.approx(np.sin(0.05 * np.arange(20)))


def test_the_last_step_of_a_blended_last_chunk_is_played_as_it_is():
    robot = Robot(done_output='done').begin()
    robot.answer = lambda number: Reply(
        chunk_of(number) | {'done': (np.arange(LENGTH) >= 7) & (number > 0)}
    )
    assert (robot.run().outcome, robot.steps[-1]) == (Outcome.SUCCEEDED, (1, 7))
    assert len(robot.asked) == 2


def test_the_robot_walks_to_the_stop_first_and_plays_for_the_duration_of_the_task():
    robot = Robot().begin(stops=(Stop('table'),), duration_s=0.1)
    robot.run(lambda: robot.asked)
    assert robot.body.pose.x == pytest.approx(2.0, abs=0.2)
    assert robot.run().outcome is Outcome.SUCCEEDED
    assert len(robot.sent) == 5


def test_the_observation_has_the_state_the_image_and_the_prompt_of_the_task():
    camera = {'topic': 'camera', 'size': (4, 4)}
    robot = Robot(cameras={'image': camera}, prompt_input='text', prompt='fold')
    robot.begin(parameters=json.dumps({'prompt': 'plie ça'})).run()
    inputs = robot.asked[0].inputs
    assert inputs['state'].tolist() == [[1.0, 2.0]]
    assert inputs['text'].tobytes().decode() == 'plie ça'
    assert inputs['image'][0, :, 0, 0].tolist() == [0, 255, 255, 0]

    camera |= {'pad': False, 'format': 'float32_chw', 'size': (3, 5)}
    robot = Robot(cameras={'image': camera}, state_joints=['knee'])
    robot.begin().run()
    inputs = robot.asked[0].inputs
    assert (inputs['state'].tolist(), inputs['image'].shape) == ([[3.0]], (1, 3, 3, 5))
    assert inputs['image'][0, :, 0, 0] == pytest.approx([1.0, 0.0, 0.2])


@pytest.mark.parametrize(
    ('done', 'outcome', 'played'),
    [
        ([1.0], Outcome.SUCCEEDED, 10),
        (np.arange(LENGTH) >= 2, Outcome.SUCCEEDED, 3),
        (np.arange(LENGTH) >= 10, Outcome.TASK_FAILED, 50),
    ],
)
def test_a_done_output_ends_the_task_and_the_duration_is_its_limit(done, outcome, played):
    robot = Robot(done_output='done', steps=10)
    robot.answer = lambda number: Reply(chunk_of(number) | {'done': np.array([done])})
    assert (robot.begin().run().outcome, len(robot.sent)) == (outcome, played)


def test_a_done_topic_ends_the_task_at_once_unless_it_spoke_before():
    robot = Robot(done_topic='done').begin()
    robot.done_at = robot.now - 1.0
    robot.run(lambda: len(robot.sent) == 3)
    robot.done_at = robot.now
    assert (robot.run().outcome, len(robot.sent)) == (Outcome.SUCCEEDED, 3)


@pytest.mark.parametrize(
    ('reply', 'words'),
    [
        (Reply({'actions': np.array([[0, 0], [0, math.nan]])}), 'NaN or infinite'),
        (Reply({'actions': np.array([[0, 0], [0, 2e4]])}), 'from 0 to 20000'),
        (Reply({'actions': np.array([[-2e4, 0], [0, 0]])}), 'from -20000 to 0'),
        (Reply({'actions': np.zeros((1, 8, 3))}), '(1, 8, 3), but must have (steps, 2)'),
        (Reply({'actions': np.zeros((0, 2))}), '(0, 2)'),
        (Reply({'actions': np.zeros(2)}), '(2,)'),
        (Reply({'action': np.zeros((8, 2))}), 'set actions_output to one of action'),
        (Reply(reason='inputs: image is missing', is_input_refused=True), 'image is missing'),
    ],
)
def test_no_step_of_an_unusable_reply_is_played(reply, words):
    robot = Robot().begin()
    robot.answer = lambda number: reply
    end = robot.run()
    assert (end.outcome, end.trouble) == (Outcome.TASK_FAILED, Trouble.POLICY_MISMATCH)
    assert words in end.detail
    assert not robot.sent


@pytest.mark.parametrize(
    ('fault', 'words'),
    [
        ({'answer': lambda number: Reply(reason='all are late')}, 'no actions: all are late'),
        ({'latency_s': 1.1}, 'does not answer within 1 s'),
        ({'sensed_until': 0.0}, 'elbow on joint_states is 106.0 s old'),
        ({'positions': {}}, 'no joint positions arrive on joint_states'),
        ({'positions': {'elbow': 0.0}}, 'has no joint wrist'),
        ({'positions': {'elbow': math.nan}}, 'elbow on joint_states is nan'),
        ({'problem': 'no controller'}, 'no controller'),
    ],
)
def test_a_robot_that_cannot_play_gives_the_task_back_and_says_why(fault, words):
    robot = Robot().begin()
    vars(robot).update(fault)
    end = robot.run()
    assert (end.outcome, end.trouble) == (Outcome.ROBOT_FAILED, Trouble.NO_POLICY)
    assert words in end.detail
    assert not robot.sent


def test_one_safe_output_only_delays_the_task():
    robot = Robot(0.1).begin()
    robot.answer = lambda number: Reply(chunk_of(number)) if number else Reply(reason='late')
    assert robot.run().outcome is Outcome.SUCCEEDED
    assert robot.steps == [(1, index) for index in range(5)]


def test_stale_joint_states_drop_the_chunk():
    robot = Robot(max_age_s=0.1).begin()
    robot.run(lambda: robot.sent)
    robot.sensed_until = silent_at = robot.now
    assert 'old' in robot.run(lambda: robot.now > silent_at + 1.0).activity
    assert robot.sent[-1][0] <= silent_at + 0.1
    robot.sensed_until, before = math.inf, len(robot.sent)
    robot.run()
    assert robot.steps[before] == (1, 0)


def test_a_python_skill_may_pause_its_player_and_then_gets_a_new_chunk():
    class Fold:
        def __init__(self, spec, world):
            self._player = PolicyPlayer('fold', 0.2)

        def step(self, body):
            return SkillStep() if 100.1 < body.now_s < 120.0 else self._player.step(body)

    robot = Robot(skill=Fold, rate_hz=10).begin()
    assert robot.run().outcome is Outcome.SUCCEEDED
    assert robot.steps == [(0, 0), (1, 0)]
    assert robot.asked[1].at >= 120.1


@pytest.mark.parametrize(
    'step',
    [
        SkillStep(joints=JointCommand('fold', (0.0, math.inf))),
        SkillStep(joints=JointCommand('fold', (0.0,))),
        SkillStep(joints=JointCommand('wave', (0.0, 0.0))),
        SkillStep(joints=(0.0, 0.0)),
        SkillStep(joints=JointCommand('fold', (0.0, 0.0)), wake_s=math.nan),
        SkillStep(joints=JointCommand('fold', (0.0, 0.0)), outcome=Outcome.TASK_FAILED),
    ],
)
def test_the_executor_passes_no_bad_or_final_joint_command_of_a_python_skill(step):
    class Fold:
        def step(self, body):
            return step

    robot = Robot(skill=lambda *_: Fold()).begin()
    assert (robot.run().outcome, robot.sent) == (Outcome.TASK_FAILED, [])


@pytest.mark.parametrize('overlap', [False, True])
@pytest.mark.parametrize(
    'seed', [*range(10), *(pytest.param(n, marks=pytest.mark.sweep) for n in range(10, 60))]
)
def test_no_step_is_played_without_authority_or_from_before_its_loss(seed, overlap):
    dice = random.Random(seed)
    policy = {'rate_hz': dice.choice([10, 30, 100]), 'steps': dice.randint(2, LENGTH)}
    robot = Robot(600.0, overlap=overlap, **policy)
    fault, fault_until, lost_at, losses = '', 0.0, -math.inf, 0
    heard_at = robot.now
    while losses < 25:
        robot.latency_s = dice.choice([0.0, 0.02, 0.3, 1.5])
        if robot.now > fault_until:
            is_calm = bool(fault) or not robot.sent
            fault = '' if is_calm else dice.choice(['stop', 'lease', 'silence', 'fall', 'freeze'])
            fault_until = robot.now + dice.uniform(0.01, 1.5 if is_calm else 0.6)
            if fault == 'freeze':  # The coordinator wakes first, so the executor sees no lapse.
                robot.now += TIMEOUT_S + dice.uniform(0.001, 2.0)
                lost_at, losses = robot.now - 1e-9, losses + 1
        if robot.executor.execution is None:
            robot.begin()
        if fault == 'stop':
            robot.executor.stop('estop, cancellation, pause or preemption')
        if fault != 'silence':
            heard_at = robot.now
            robot.authority.renew(robot.now, 0.0 if fault == 'lease' else 3.0)
        robot.body = replace(robot.body, is_fallen=fault == 'fall')
        is_lost = fault in ('stop', 'lease', 'fall') or robot.now - heard_at > TIMEOUT_S
        if is_lost:
            lost_at, losses = robot.now, losses + (robot.executor.execution.last.progress > 0)
        now, step = robot.now, robot.step()
        if step.joints is not None:
            asked = robot.asked[int(step.joints.positions[0])]
            assert not is_lost
            assert asked.at > lost_at  # of a blended step, the older chunk
            if overlap:
                continue
            assert asked.latency_s <= robot.entry.timeout_s
            assert now >= asked.at + asked.latency_s
    assert robot.sent
    for (number, index), after in () if overlap else pairwise(robot.steps):
        assert after == (number, index + 1) or (after[0] > number and after[1] == 0)


@pytest.mark.parametrize(
    ('skill', 'policy', 'words'),
    [
        ({'duration_s': 0}, {}, 'a policy needs duration_s'),
        ({'stops': (1, 2)}, {}, 'one stop at most'),
        ({'ros': {'service': 'a', 'type': 'b/C'}}, {}, 'either ros or policy'),
        ({}, {'joints': ['a', 'a']}, 'the joint a is named 2 times'),
        ({}, {'cameras': {'state': {'topic': 'a'}}}, 'the input state is named 2 times'),
        ({}, {'topic': 'cmd_vel'}, 'command topic'),
        ({}, {'done_topic': 'a b'}, 'must be a ROS name'),
        ({}, {'prompt': 'fold'}, 'prompt_input'),
    ],
)
def test_mistakes_in_the_team_file_are_named(skill, policy, words):
    with pytest.raises(ValidationError, match=words):
        SkillEntry(**{'duration_s': 1, 'policy': POLICY | policy} | skill)


def test_a_prompt_without_a_default_is_a_required_parameter():
    skill = SkillEntry(duration_s=1, policy=POLICY | {'prompt_input': 'text'})
    prompt = declared_parameters({'fold': skill})['fold'][0]
    assert (prompt.name, prompt.is_required) == ('prompt', True)
    with pytest.raises(ConfigurationError, match='needs a text as prompt'):
        Robot(prompt_input='text').begin()
    with pytest.raises(ConfigurationError, match='has no prompt'):
        Robot().begin(parameters='{"prompt": "fold"}')
