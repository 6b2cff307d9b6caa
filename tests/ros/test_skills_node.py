# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The skill server and its client over real DDS, in one process."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest
import rclpy
from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus, KeyValue
from geometry_msgs.msg import Twist
from muster_msgs.action import ExecuteTask
from muster_msgs.msg import BodyLimits, Event, SensedObject, SensedObjects
from muster_msgs.msg import TaskSpec as TaskSpecMsg
from nav_msgs.msg import Odometry
from rclpy.action import ActionClient
from rclpy.experimental import EventsExecutor
from rclpy.lifecycle import LifecycleNode
from rclpy.logging import get_logger
from rclpy.parameter import Parameter
from rclpy.signals import SignalHandlerOptions
from std_msgs.msg import Bool
from std_srvs.srv import SetBool
from tests.waiting import wait_until

from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.coordinator.base.events import SkillEnded, SkillProgressed
from muster.core.health.fault_tree import FaultTree, Mode, Provision
from muster.core.health.faults import Limit
from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskSpec
from muster.execution.authority import Authority
from muster.execution.skills import BodyView, Sight, SkillStep, Trouble, Twist2D
from muster.ros.base import names, qos
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.coordinator.skill_client import SkillClient
from muster.ros.skills.skill_host import SkillHost
from muster.ros.skills.skills_node import SkillsNode
from muster.runtime.brake import STOPPED, Brake
from muster.runtime.files.world_file import Place, World

pytestmark = [pytest.mark.ros]

PATIENCE_S = 90.0
HOT_KNEE = Limit('left knee/temperature', 80.0, is_above=True, clears_at=70.0)
FAULTS = FaultTree(
    {'hot_knee': HOT_KNEE}, (Provision(Mode.LIMP, ('hot_knee',), 0.5, frozenset({'arms'})),)
)
WORLD = World(name='spot', bounds=(-1, -1, 1, 1), places={'here': Place(x=0, y=0)})


class Walk:
    """Walks until it is told to have arrived."""

    arrived = False
    seen: BodyView | None = None
    stall: Callable[[], object] | None = None
    """If set, the next step calls it, and then asks for a speed of its own."""

    def __init__(self, spec: TaskSpec, world: World) -> None:
        if spec.parameters == 'impossible':
            raise ConfigurationError('parameters: this cannot be performed')
        if spec.parameters == 'unforeseen':
            raise KeyError('parcel')
        self._looks = spec.parameters == 'look'

    def step(self, body: BodyView) -> SkillStep:
        Walk.seen = body
        if (stall := Walk.stall) is not None:
            Walk.stall = None
            stall()
            return SkillStep(Twist2D(0.4))
        if Walk.arrived:
            return SkillStep(Twist2D(9.0), outcome=Outcome.SUCCEEDED, detail='there', progress=1.0)
        return SkillStep(Twist2D(0.5), activity='walking', progress=0.5, looks=self._looks)


@dataclass
class Stage:
    """A skill server, a coordinator's client of it, and what both say."""

    skills: SkillsNode
    client: SkillClient
    peer: ActionClient
    authority: Authority
    fuse: Fuse
    spin: Callable[[], None]
    outcomes: list[SkillProgressed | SkillEnded] = field(default_factory=list)
    told: list[Event] = field(default_factory=list)
    commands: list[Twist] = field(default_factory=list)
    is_fallen: bool = False
    coordinator_lives: bool = True

    def until(self, condition: Callable[[], object]) -> None:
        wait_until(condition, within_s=PATIENCE_S, step=self.spin)

    @property
    def ends(self) -> list[SkillEnded]:
        return [one for one in self.outcomes if isinstance(one, SkillEnded)]

    def start(self, attempt: int = 1, parameters: str = '', kind: str = 'go_to') -> None:
        self.client.start(StartTask('t', attempt, TaskSpec(kind=kind, parameters=parameters)))

    def walk(self) -> None:
        """Start an attempt, and wait until the body moves."""
        self.start()
        self.until(lambda: self.commands and self.commands[-1].linear.x == 0.5)

    def kinds(self) -> list[str]:
        return [event.kind for event in self.told]


@pytest.fixture
def stage(domain: None, tmp_path: Path) -> Iterator[Stage]:
    Walk.arrived = False
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    fuse = Fuse(get_logger('stage'), tmp_path / 'crash.txt')
    authority = Authority()
    node = LifecycleNode('coordinator', namespace='/r1')
    told_by = EventLog(node, 'r1')
    skills = SkillsNode('r1', WORLD, {'go_to': Walk}, authority, told_by, fuse, FAULTS)
    executor = EventsExecutor()
    executor.add_node(node)
    executor.add_node(skills)
    one: Stage
    client = SkillClient(node, fuse, lambda event: one.outcomes.append(event))
    peer = ActionClient(node, ExecuteTask, names.EXECUTE_TASK)
    odometry = node.create_publisher(Odometry, names.ODOMETRY, qos.SENSORS)
    fallen = node.create_publisher(Bool, names.IS_FALLEN, qos.SENSORS)

    def live() -> None:
        odometry.publish(Odometry())
        fallen.publish(Bool(data=one.is_fallen))
        if one.coordinator_lives:
            authority.renew(steady_now(), 1.0)
        client.tick()

    def spin() -> None:
        executor.spin_once(timeout_sec=0.05)

    one = Stage(skills, client, peer, authority, fuse, spin)
    node.create_subscription(Event, names.TEAM_EVENTS, one.told.append, qos.EVENTS)
    node.create_subscription(Twist, names.COMMAND, one.commands.append, qos.COMMANDS)
    node.create_timer(0.05, live)
    skills.set_parameters([Parameter('motion_timeout_s', value=3600.0)])  # it stays in place
    skills.trigger_configure()
    skills.trigger_activate()
    one.until(lambda: one.commands and skills.report().is_fit and peer.server_is_ready())
    yield one
    assert fuse.cause == ''
    skills.trigger_shutdown()
    client.destroy()
    peer.destroy()
    executor.shutdown()
    skills.destroy_node()
    node.destroy_node()
    rclpy.shutdown()


def test_an_attempt_is_started_told_and_ended_with_the_body_at_rest(stage: Stage) -> None:
    assert stage.commands[-1] == Twist(), 'a body without work is held still'
    stage.walk()
    stage.until(lambda: SkillProgressed('t', 1, 0.5, 'walking') in stage.outcomes)
    Walk.arrived = True
    stage.until(lambda: stage.ends)
    assert stage.ends == [SkillEnded('t', 1, Outcome.SUCCEEDED, 'there')]
    stage.until(lambda: len(stage.told) == 2)
    assert stage.kinds() == ['execution_started', 'execution_ended']
    assert [event.sequence for event in stage.told] == [1, 2]
    ended = json.loads(stage.told[1].data)
    assert ended['outcome'] == 'SUCCEEDED'
    last_command_s, told_s = ended['last_command_s'], stage.told[1].stamp
    assert 0.0 <= told_s.sec + told_s.nanosec * 1e-9 - last_command_s < PATIENCE_S
    stage.until(lambda: stage.commands[-1] == Twist())
    assert not any(command.linear.x == 9.0 for command in stage.commands)


def test_ended_attempts_leave_no_futures_behind(stage: Stage) -> None:
    Walk.arrived = True
    for attempt in 1, 2, 3:
        stage.start(attempt)
        stage.until(lambda: len(stage.ends) == attempt)  # noqa: B023
    stage.until(lambda: not stage.client._client._futures)


def test_an_idle_body_is_commanded_more_often_than_it_is_stepped(stage, monkeypatch):
    steps, step, before = [], SkillHost.step, len(stage.commands)
    monkeypatch.setattr(SkillHost, 'step', lambda self: steps.append(step(self)))
    stage.until(lambda: len(steps) > 3 and len(stage.commands) - before > len(steps) + 5)
    assert all(one == Twist() for one in stage.commands)
    stage.walk()


def test_a_stopped_attempt_ends_once_and_as_stopped(stage: Stage) -> None:
    stage.walk()
    stage.client.stop(StopTask('t', 1, 'cancelled by ann'))
    stage.until(lambda: stage.ends)
    assert stage.ends == [SkillEnded('t', 1, Outcome.STOPPED, 'stopped by the coordinator')]
    stage.until(lambda: stage.commands[-1] == Twist())


def test_an_attempt_that_was_not_sent_yet_is_stopped_too(stage: Stage) -> None:
    stage.start()
    stage.client.stop(StopTask('t', 1, 'too late'))
    stage.until(lambda: stage.ends)
    assert stage.ends == [SkillEnded('t', 1, Outcome.STOPPED, 'too late')]
    assert stage.kinds() == []


def test_an_older_attempt_is_fenced_off(stage: Stage) -> None:
    stage.start(attempt=3)
    Walk.arrived = True
    stage.until(lambda: len(stage.ends) == 1)
    for attempt in (2, 3):
        stage.start(attempt)
        stage.until(lambda count=len(stage.ends): len(stage.ends) > count)
        assert stage.ends[-1].outcome is Outcome.ROBOT_FAILED
        assert stage.ends[-1].detail == 'the skill server refused the attempt'
    stage.start(attempt=4)
    stage.until(lambda: stage.ends[-1].attempt == 4)
    assert stage.ends[-1].outcome is Outcome.SUCCEEDED
    assert [event.attempt for event in stage.told] == [3, 3, 4, 4]


def test_a_second_goal_is_refused_while_the_body_is_at_work(stage: Stage) -> None:
    stage.walk()
    answer = stage.peer.send_goal_async(ExecuteTask.Goal(task_id='u', attempt=1))
    stage.until(answer.done)
    assert not answer.result().accepted
    assert stage.ends == []


@pytest.mark.parametrize(
    ('kind', 'parameters', 'detail'),
    [
        ('fly', '', "no skill 'fly' is installed here; there is: go_to"),
        ('go_to', 'impossible', 'parameters: this cannot be performed'),
        ('go_to', 'unforeseen', "skill go_to broke: KeyError: 'parcel'"),
    ],
)
def test_what_cannot_be_performed_is_never_begun(
    stage: Stage, kind: str, parameters: str, detail: str
) -> None:
    stage.start(kind=kind, parameters=parameters)
    stage.until(lambda: stage.ends)
    is_impossible = parameters == 'impossible'
    failure = {'': '', 'impossible': 'not_possible', 'unforeseen': 'skill_broke'}[parameters]
    end = SkillEnded('t', 1, Outcome.TASK_FAILED, detail, is_impossible, failure=failure)
    assert stage.ends == [end]
    assert stage.kinds() == []


def test_detectors_work_only_while_a_skill_looks(stage: Stage) -> None:
    node = stage.skills
    detector = node.create_publisher(SensedObjects, names.SIGHTINGS, qos.SENSORS)
    stage.walk()
    assert not detector.get_subscription_count()
    Walk.arrived = True
    stage.until(lambda: stage.ends)
    Walk.arrived = False
    stage.start(attempt=2, parameters='look')
    stage.until(detector.get_subscription_count)
    picture = SensedObjects(objects=[SensedObject(name='person', x=2.0, y=1.0)])
    picture.stamp.sec = 7

    def is_seen() -> bool:
        detector.publish(picture)
        return Walk.seen is not None and Walk.seen.sight is not None

    stage.until(is_seen)
    assert Walk.seen is not None
    assert Walk.seen.sight == Sight(7.0, (('person', Pose2D(2.0, 1.0)),))
    Walk.arrived = True
    stage.until(lambda: not detector.get_subscription_count())
    node.destroy_publisher(detector)


def test_a_robot_that_falls_is_unfit_and_leaves_its_task(stage: Stage) -> None:
    stage.walk()
    stage.is_fallen = True
    stage.until(lambda: stage.ends)
    assert stage.ends == [
        SkillEnded(
            't', 1, Outcome.ROBOT_FAILED, 'fell while walking', help_cause='fallen', failure='fell'
        )
    ]
    assert stage.skills.report().unfit_reason == 'fallen'
    assert stage.skills.report().pose == Pose2D(0.0, 0.0, 0.0)


def test_who_sent_a_goal_learns_by_number_why_it_failed(stage: Stage) -> None:
    troubles = []
    asked = (('fly', ''), ('go_to', 'impossible'), ('go_to', 'unforeseen'), ('go_to', ''))
    for attempt, (kind, parameters) in enumerate(asked, start=1):
        spec = TaskSpecMsg(kind=kind, parameters=parameters)
        goal = ExecuteTask.Goal(task_id='t', attempt=attempt, spec=spec)
        taken = stage.peer.send_goal_async(goal)
        stage.until(taken.done)
        stage.is_fallen = attempt == len(asked)
        ended = taken.result().get_result_async()
        stage.until(ended.done)
        troubles.append(ended.result().result.trouble)
    broke = Trouble.SKILL_BROKE
    assert troubles == [Trouble.OTHER, Trouble.NOT_POSSIBLE, broke, Trouble.FELL]


def test_the_body_is_held_when_the_coordinator_goes_silent(stage: Stage) -> None:
    stage.walk()
    stage.coordinator_lives = False
    stage.until(lambda: stage.commands[-1] == Twist())
    stage.until(lambda: stage.ends)
    assert stage.ends[0].outcome is Outcome.STOPPED


@pytest.mark.parametrize('lease_left_s', [0.0, 60.0])
def test_a_command_is_sent_only_if_the_lease_outlasts_its_step(
    stage: Stage, lease_left_s: float
) -> None:
    stage.walk()
    Walk.stall = lambda: stage.authority.renew(steady_now(), lease_left_s)
    stage.until(lambda: Walk.stall is None)
    sent = len(stage.commands)
    stage.until(lambda: len(stage.commands) > sent + 5)
    assert any(one.linear.x == 0.4 for one in stage.commands) == bool(lease_left_s)


def test_an_operator_stops_the_body_until_he_lets_it_go_on(stage: Stage) -> None:
    brake = stage.skills.create_client(SetBool, names.ESTOP)
    stage.until(brake.service_is_ready)
    stage.walk()

    def pull(is_pulled: bool) -> None:
        answer = brake.call_async(SetBool.Request(data=is_pulled))
        stage.until(answer.done)
        assert answer.result().success, answer.result().message

    levels = {}
    stage.skills.create_subscription(
        DiagnosticArray,
        names.DIAGNOSTICS,
        lambda told: levels.update({one.name: one.level for one in told.status}),
        qos.DIAGNOSTICS,
    )
    pull(True)
    stage.until(lambda: levels.get('r1: health') == DiagnosticStatus.WARN)
    stage.until(lambda: stage.ends)
    assert stage.ends == [SkillEnded('t', 1, Outcome.STOPPED, STOPPED)]
    stage.until(lambda: stage.commands[-1] == Twist())
    assert stage.skills.report().unfit_reason == STOPPED
    stage.start(attempt=2)
    stage.until(lambda: len(stage.ends) == 2)
    assert stage.ends[-1].detail == 'the skill server refused the attempt'
    stage.skills.trigger_deactivate()
    stage.skills.trigger_activate()
    assert stage.skills.report().unfit_reason == STOPPED
    pull(False)
    stage.until(lambda: stage.skills.report().is_fit)
    stage.until(lambda: levels['r1: health'] == DiagnosticStatus.OK)
    stage.start(attempt=3)
    stage.until(lambda: stage.commands[-1].linear.x == 0.5)


def test_a_stopped_robot_keeps_its_load_until_it_is_released(stage: Stage) -> None:
    grips = []

    def grip(request, response):
        grips.append(request.data)
        response.success = True
        return response

    stage.skills.create_service(SetBool, names.GRIP, grip)
    holding = stage.skills.create_publisher(Bool, names.IS_HOLDING, qos.SENSORS)
    stage.skills.create_timer(0.05, lambda: holding.publish(Bool(data=False not in grips)))
    brake = stage.skills.create_client(SetBool, names.ESTOP)
    stage.until(brake.service_is_ready)
    stage.walk()
    stage.until(lambda: Walk.seen.is_holding)
    brake.call_async(SetBool.Request(data=True))
    stage.until(lambda: stage.ends)
    sent = len(stage.commands)
    stage.until(lambda: len(stage.commands) > sent + 10)
    assert stage.ends[0].outcome is Outcome.STOPPED and not grips
    brake.call_async(SetBool.Request(data=False))
    stage.until(lambda: grips)
    assert grips == [False]


def test_a_deactivated_server_lets_go_of_the_body(stage: Stage) -> None:
    stage.walk()
    stage.skills.trigger_deactivate()
    stage.until(lambda: stage.ends)
    assert stage.ends[0].detail == 'the skill server was deactivated'
    stage.until(lambda: stage.commands[-1] == Twist())
    stage.until(lambda: not stage.skills.report().is_fit)
    stage.skills.trigger_activate()
    stage.until(lambda: stage.skills.report().is_fit)


def test_a_body_below_its_best_walks_more_slowly_and_its_coordinator_knows(stage: Stage) -> None:
    publisher = stage.skills.create_publisher(BodyLimits, names.LIMITS, qos.COMMANDS)
    stage.walk()

    def says(speed_factor: float) -> Callable[[], object]:
        def takes_effect() -> bool:
            publisher.publish(
                BodyLimits(source='heat', speed_factor=speed_factor, reason='the legs are hot')
            )
            return stage.commands[-1].linear.x == 0.5 * speed_factor

        return takes_effect

    stage.until(says(0.5))
    assert stage.skills.report().speed_factor == 0.5
    assert stage.skills.report().is_fit
    stage.until(says(0.0))
    assert stage.skills.report().unfit_reason == 'the legs are hot'
    stage.until(says(1.0))
    assert stage.skills.report().is_fit


def test_what_a_driver_measures_may_put_the_robot_into_another_mode(stage: Stage) -> None:
    knee = DiagnosticStatus(name='r1: left knee', hardware_id='r1')
    others = DiagnosticStatus(name='r2: left knee', hardware_id='r2')
    others.values = [KeyValue(key='temperature', value='99')]
    told: list[DiagnosticStatus] = []

    def note(message: DiagnosticArray) -> None:
        told.extend(one for one in message.status if one.name == 'r1: health')

    stage.skills.create_subscription(DiagnosticArray, names.DIAGNOSTICS, note, qos.DIAGNOSTICS)
    driver = stage.skills.create_publisher(DiagnosticArray, names.DIAGNOSTICS, qos.DIAGNOSTICS)

    def heat(degrees: str) -> None:
        knee.values = [KeyValue(key='temperature', value=degrees)]
        driver.publish(DiagnosticArray(status=[knee, others]))

    def hot_until(is_so: Callable[[], object], degrees: str) -> None:
        timer = stage.skills.create_timer(0.2, lambda: heat(degrees))
        stage.until(is_so)
        stage.skills.destroy_timer(timer)

    stage.until(lambda: told)
    assert told[-1].message == 'NOMINAL'
    stage.walk()
    hot_until(lambda: stage.skills.report().speed_factor == 0.5, '85')
    assert stage.skills.report().lost_capabilities == ('arms',)
    assert stage.skills.report().is_limping
    stage.until(lambda: told[-1].message == 'LIMP: left knee/temperature is 85, above 80')
    assert [one.key for one in told[-1].values] == ['limp/hot_knee']
    assert Walk.seen is not None
    assert not Walk.seen.lost_capabilities, 'it ends what it is at'
    stage.until(lambda: 'mode_changed' in stage.kinds())
    hot_until(lambda: stage.skills.report().speed_factor == 1.0, '60')


def test_a_robot_is_stopped_before_its_disk_knows(
    stage: Stage, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A disk may take seconds."""
    stage.walk()
    steps: list[str] = []
    freeze = SkillHost.freeze

    def frozen(workplace: SkillHost, reason: str) -> None:
        steps.append('stops')
        freeze(workplace, reason)

    def write_down(brake: Brake) -> str:
        steps.append('writes')
        return ''

    monkeypatch.setattr(SkillHost, 'freeze', frozen)
    monkeypatch.setattr(Brake, 'write_down', write_down)
    brake = stage.skills.create_client(SetBool, names.ESTOP)
    stage.until(brake.service_is_ready)
    stage.until(brake.call_async(SetBool.Request(data=True)).done)
    assert steps == ['stops', 'writes']
    stage.until(lambda: stage.commands[-1].linear.x == 0.0)
