# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nav2's goals and velocities, and who has the last word on the body.

The action is stood in for, with the fields of the real one: Nav2 is seldom installed. Velocities
and the robot's own skill server are real.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest
import rclpy
from action_msgs.msg import GoalStatus, GoalStatusArray
from geometry_msgs.msg import PoseStamped, Twist, TwistStamped
from muster_msgs.action import ExecuteTask
from muster_msgs.msg import Alert
from nav_msgs.msg import Odometry
from rclpy.action import ActionServer
from rclpy.experimental import EventsExecutor
from rclpy.lifecycle import LifecycleNode
from rclpy.logging import get_logger
from rclpy.parameter import Parameter
from rclpy.signals import SignalHandlerOptions
from rclpy.task import Future
from std_msgs.msg import Bool
from std_srvs.srv import Trigger
from tests.waiting import wait_until

from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.coordinator.base.events import SkillEnded, SkillProgressed
from muster.core.health.fault_tree import FaultTree
from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec
from muster.execution.authority import Authority
from muster.execution.skills import installed_skills
from muster.ros.base import names, qos
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.coordinator.skill_client import SkillClient
from muster.ros.skills import nav2_goal
from muster.ros.skills.calls.host import CallHost
from muster.ros.skills.calls.mapping import CallMapping
from muster.ros.skills.nav2 import Nav2Interfaces, nav2_interfaces
from muster.ros.skills.skills_node import SkillsNode
from muster.runtime.files.call_entry import CallEntry
from muster.runtime.files.world_file import Place, World

PATIENCE_S = 90.0
WORLD = World(
    name='hall',
    bounds=(-9, -9, 9, 9),
    places={'a': Place(x=3, y=0, yaw=2.0), 'dock': Place(x=1, y=0, kind='dock')},
    lanes=(('a', 'dock'),),
)
GOAL = TaskSpec(kind='go_to', stops=(Stop(pose=Pose2D(3.0, 1.0, 1.0)),))


@dataclass
class Goal:
    pose: PoseStamped = field(default_factory=PoseStamped)
    behavior_tree: str = ''


@dataclass
class GoalHandle:
    """One goal, as its client and its server see it."""

    goal: Goal
    accepted: bool
    result: Future[Any] = field(default_factory=Future)
    is_cancelled: bool = False

    def get_result_async(self) -> Future[Any]:
        return self.result

    def cancel_goal_async(self) -> None:
        self.is_cancelled = True

    def end(self, status: int, error_msg: str = '', error_code: int = 0) -> None:
        result = SimpleNamespace(error_code=error_code, error_msg=error_msg)
        self.result.set_result(SimpleNamespace(status=status, result=result))


class Navigator:
    """Stands in for the client of Nav2's action, and for Nav2."""

    def __init__(self) -> None:
        self.is_there = True
        self.accepts = True
        self.goals: list[GoalHandle] = []

    def server_is_ready(self) -> bool:
        return self.is_there

    def send_goal_async(self, goal: Goal, feedback_callback: object) -> Future[GoalHandle]:
        self.goals.append(GoalHandle(goal, self.accepts))
        answer: Future[GoalHandle] = Future()
        answer.set_result(self.goals[-1])
        return answer


@dataclass
class Stage:
    """A robot with Nav2, and a coordinator's client of its skill server."""

    navigator: Navigator
    client: SkillClient
    node: LifecycleNode
    spin: Callable[[], None]
    lease_s: float = 1.0
    drive: Any = None
    """Publishes Nav2's velocities."""
    outcomes: list[SkillProgressed | SkillEnded] = field(default_factory=list)
    commands: list[Twist] = field(default_factory=list)

    def until(self, condition: Callable[[], object]) -> None:
        wait_until(condition, within_s=PATIENCE_S, step=self.spin)

    def start(self, attempt: int = 1, spec: TaskSpec = GOAL) -> None:
        self.client.start(StartTask('t', attempt, spec))

    def end(self, attempt: int = 1) -> SkillEnded:
        """What becomes of an attempt."""

        def ends() -> list[SkillEnded]:
            ended = (one for one in self.outcomes if isinstance(one, SkillEnded))
            return [one for one in ended if one.attempt == attempt]

        count = len(ends())
        self.until(lambda: len(ends()) > count)
        return ends()[-1]

    @property
    def speed(self) -> float:
        return float(self.commands[-1].linear.x)


@pytest.fixture
def stage(domain: None, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Stage]:
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    fuse = Fuse(get_logger('stage'), tmp_path / 'crash.txt')
    authority, navigator = Authority(), Navigator()
    authority.suspends = True
    node = LifecycleNode('coordinator', namespace='/r1')
    log, faults = EventLog(node, 'r1'), FaultTree({}, ())
    skills = SkillsNode('r1', WORLD, installed_skills(), authority, log, fuse, faults)
    docks = SimpleNamespace(Goal=SimpleNamespace)
    skills.use_nav2(Nav2Interfaces(SimpleNamespace(Goal=Goal), docks, docks), lambda *_: navigator)
    if given := getattr(request, 'param', None):
        kind, entry, is_simulated = given
        mappings = {kind: CallMapping(kind, entry, 'r1')}
        setting = Parameter('use_sim_time', value=is_simulated)
        with mock.patch.object(skills, 'get_parameter', return_value=setting):  # No /clock runs.
            host = CallHost(skills, fuse, mappings, skills.skills, authority, 0.6)
        skills.teach(host.skills)
        if entry.action:  # The watchdog would otherwise end only with this process.
            request.addfinalizer(lambda: host._watchdog.end(0))
    executor = EventsExecutor()
    executor.add_node(node)
    executor.add_node(skills)
    one: Stage
    client = SkillClient(node, fuse, lambda event: one.outcomes.append(event))
    odometry = node.create_publisher(Odometry, names.ODOMETRY, qos.SENSORS)

    def live() -> None:
        odometry.publish(Odometry())
        authority.renew(steady_now(), one.lease_s)
        client.tick()
        if one.drive is not None:
            one.drive()

    one = Stage(navigator, client, node, lambda: executor.spin_once(timeout_sec=0.05))
    node.create_subscription(Twist, names.COMMAND, one.commands.append, qos.COMMANDS)
    node.create_timer(0.05, live)
    skills.set_parameters([Parameter('motion_timeout_s', value=3600.0)])  # it stays in place
    skills.trigger_configure()
    skills.trigger_activate()
    one.until(lambda: one.commands and skills.report().is_fit)
    yield one
    assert fuse.cause == ''
    skills.trigger_shutdown()
    client.destroy()
    executor.shutdown()
    skills.destroy_node()
    node.destroy_node()
    rclpy.shutdown()


def drive(stage: Stage, is_stamped: bool = True) -> None:
    """Nav2 wants 0.4 m/s from now on, whatever it is told."""
    kind = TwistStamped if is_stamped else Twist
    publisher = stage.node.create_publisher(kind, names.NAV2_COMMAND, 1)
    message = kind()
    (message.twist if is_stamped else message).linear.x = 0.4
    stage.drive = lambda: publisher.publish(message)


@pytest.mark.ros
@pytest.mark.parametrize('is_stamped', [True, False])
def test_nav2_gets_the_goal_and_moves_the_body_through_muster(
    stage: Stage, is_stamped: bool
) -> None:
    drive(stage, is_stamped)
    stage.start()
    stage.until(lambda: stage.speed == 0.4)
    (handle,) = stage.navigator.goals
    assert handle.goal.pose.header.frame_id == 'map'
    assert (handle.goal.pose.pose.position.x, handle.goal.pose.pose.position.y) == (3.0, 1.0)
    handle.end(GoalStatus.STATUS_SUCCEEDED)
    assert stage.end() == SkillEnded('t', 1, Outcome.SUCCEEDED, 'reached (3.0, 1.0)')
    stage.until(lambda: stage.speed == 0.0)


@pytest.mark.ros
@pytest.mark.parametrize(
    'stage',
    [('call', CallEntry(service='lamp', type='std_srvs/Trigger', cmd_vel='arm'), False)],
    indirect=True,
)
def test_a_server_is_called_after_nav2s_walk_and_cannot_bypass_its_monitor(stage: Stage) -> None:
    calls = []

    def serve(request: Trigger.Request, _: object) -> Trigger.Response:
        calls.append(request)
        return Trigger.Response(success=True, message='lit')

    stage.node.create_service(Trigger, 'lamp', serve)
    stage.node.create_subscription(Twist, names.NAV2_INPUT, lambda _: None, qos.SENSORS)
    arm, turn = stage.node.create_publisher(Twist, 'arm', 1), Twist()
    turn.angular.z = 0.25
    stage.node.create_timer(0.05, lambda: arm.publish(turn))
    drive(stage)
    stage.start(spec=TaskSpec(kind='call', stops=GOAL.stops))
    stage.until(lambda: sum(one.linear.x == 0.4 for one in stage.commands) > 10)
    assert not calls
    stage.navigator.goals[0].end(GoalStatus.STATUS_SUCCEEDED)
    assert stage.end() == SkillEnded('t', 1, Outcome.SUCCEEDED, 'lit')
    stage.until(lambda: stage.speed == 0.0)
    assert len(calls) == 1
    assert not any(one.angular.z for one in stage.commands)


PICK = CallEntry(action='arm/pick', type='muster_msgs/action/ExecuteTask')


@pytest.mark.ros
@pytest.mark.parametrize(
    ('stage', 'catches', 'outcome'),
    [
        (('pick', PICK, False), True, Outcome.SUCCEEDED),
        (('pick', PICK, False), False, Outcome.TASK_FAILED),
        (('pick', PICK, True), False, Outcome.SUCCEEDED),
    ],
    indirect=['stage'],
)
def test_empty_hands_refute_a_pick_action_except_in_a_simulator(stage, catches, outcome):
    holds, sensor = Bool(), stage.node.create_publisher(Bool, names.IS_HOLDING, qos.SENSORS)

    def pick(goal):
        holds.data = catches
        goal.succeed()
        return ExecuteTask.Result()

    server = ActionServer(stage.node, ExecuteTask, PICK.action, pick)
    stage.node.create_timer(0.05, lambda: sensor.publish(holds))
    stage.start(spec=TaskSpec(kind='pick', stops=GOAL.stops))
    stage.until(lambda: stage.navigator.goals)
    stage.navigator.goals[0].end(GoalStatus.STATUS_SUCCEEDED)
    assert stage.end().outcome is outcome
    server.destroy()


@pytest.mark.ros
def test_a_stopped_attempt_moves_the_body_no_more_though_nav2_goes_on(stage: Stage) -> None:
    drive(stage)
    stage.start(attempt=2)
    stage.until(lambda: stage.speed == 0.4)
    stage.client.stop(StopTask('t', 2, 'cancelled'))
    assert stage.end(2).outcome is Outcome.STOPPED
    stage.until(lambda: stage.speed == 0.0)
    count = len(stage.commands)
    stage.until(lambda: stage.navigator.goals[0].is_cancelled)
    stage.until(lambda: len(stage.commands) > count + 5)
    assert not any(one.linear.x for one in stage.commands[count:])
    stage.start(attempt=2)
    assert stage.end(2).outcome is Outcome.ROBOT_FAILED
    assert len(stage.navigator.goals) == 1, 'what is stale never reaches Nav2'
    stage.start(attempt=3)
    stage.until(lambda: stage.speed == 0.4)
    stage.navigator.goals[0].end(GoalStatus.STATUS_CANCELED)
    count = len(stage.commands)
    stage.until(lambda: len(stage.commands) > count + 5)
    assert stage.speed == 0.4, 'the end of an old goal ends no new attempt'


@pytest.mark.ros
def test_what_keeps_nav2_from_driving_is_told(
    stage: Stage, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(nav2_goal, 'PATIENCE_S', 0.3)

    def fails(attempt: int, says: str) -> None:
        stage.start(attempt)
        end = stage.end(attempt)
        assert end.outcome is Outcome.ROBOT_FAILED
        assert says in end.detail

    stage.navigator.is_there = False
    fails(1, 'does not answer on navigate_to_pose')
    stage.navigator.is_there = True
    fails(2, 'nobody sends velocities to nav2_cmd_vel')
    assert stage.navigator.goals[-1].is_cancelled
    stage.navigator.accepts = False
    fails(3, 'is it active, and localised?')
    stage.navigator.accepts = True
    drive(stage)
    stage.start(4)
    stage.until(lambda: stage.speed == 0.4)
    stage.navigator.goals[-1].end(GoalStatus.STATUS_ABORTED, 'no path to the goal')
    why = '(3.0, 1.0): Nav2 gave up: no path to the goal'
    end = SkillEnded('t', 4, Outcome.TASK_FAILED, why, help_cause='stuck', failure='no_way')
    assert stage.end(4) == end


def at(kind: str, place: str) -> TaskSpec:
    return TaskSpec(kind=kind, stops=(Stop(place=place),))


@pytest.mark.ros
def test_a_result_of_humble_has_no_error_fields(stage: Stage) -> None:
    drive(stage)
    stage.start()
    stage.until(lambda: stage.speed == 0.4)
    aborted = SimpleNamespace(
        status=GoalStatus.STATUS_ABORTED, result=SimpleNamespace(result=None)
    )
    stage.navigator.goals[0].result.set_result(aborted)
    end = stage.end()
    assert end.outcome is Outcome.TASK_FAILED
    assert 'Nav2 gave up' in end.detail


@pytest.mark.ros
def test_other_skills_walk_by_nav2_and_turn_through_its_collision_monitor(stage: Stage) -> None:
    asked: list[TwistStamped] = []
    stage.node.create_subscription(TwistStamped, names.NAV2_INPUT, asked.append, 1)
    stage.until(lambda: stage.node.count_publishers('/r1/cmd_vel_nav'))
    stage.navigator.accepts = False
    stage.start(1, at('inspect', 'a'))
    assert stage.end(1).outcome is Outcome.ROBOT_FAILED
    stage.navigator.accepts = True
    drive(stage)
    stage.start(2, at('inspect', 'a'))
    stage.until(lambda: stage.speed == 0.4)
    assert stage.navigator.goals[-1].goal.pose.pose.position.x == 3.0
    stage.navigator.goals[-1].end(GoalStatus.STATUS_SUCCEEDED)
    stage.until(lambda: asked and asked[-1].twist.angular.z > 0.0)
    count = len(stage.commands)
    stage.until(lambda: len(stage.commands) > count + 3)
    assert not any(one.angular.z for one in stage.commands[count:]), 'Nav2 let no turn through'


@pytest.mark.ros
@pytest.mark.parametrize('spec', [GOAL, at('charge', 'dock')], ids=['walk', 'dock'])
def test_a_suspension_cancels_the_goal_and_sends_it_again(stage: Stage, spec: TaskSpec) -> None:
    goals = stage.navigator.goals
    drive(stage)
    stage.start(spec=spec)
    stage.until(lambda: stage.speed == 0.4)
    stage.lease_s = 0.0
    stage.until(lambda: goals[0].is_cancelled and stage.speed == 0.0)
    goals[0].end(GoalStatus.STATUS_CANCELED)
    stage.lease_s = 1.0
    stage.until(lambda: stage.speed == 0.4)
    assert [one.goal for one in goals] == [goals[0].goal] * 2
    assert not any(isinstance(one, SkillEnded) for one in stage.outcomes)


@pytest.mark.ros
def test_docking_passes_the_gate_and_the_next_walk_undocks(stage: Stage) -> None:
    goals: Any = stage.navigator.goals
    drive(stage)
    stage.start(1, at('charge', 'dock'))
    stage.until(lambda: stage.speed == 0.4)
    assert goals[0].goal.dock_id == 'dock'
    stage.client.stop(StopTask('t', 1, 'cancelled'))
    stage.until(lambda: goals[0].is_cancelled and stage.speed == 0.0)
    stage.start(2, at('charge', 'dock'))
    stage.until(lambda: len(goals) == 2)
    goals[1].end(GoalStatus.STATUS_ABORTED, error_code=901)
    stage.until(lambda: len(goals) == 3)
    assert goals[2].goal.dock_pose.pose.position.x == 1.0
    for count in (4, 5):
        goals[-1].end(GoalStatus.STATUS_SUCCEEDED)
        stage.until(lambda count=count: len(goals) == count)
    assert goals[3].goal == SimpleNamespace(), 'undock'
    assert goals[4].goal.pose.pose.position.x == 3.0
    goals[4].end(GoalStatus.STATUS_SUCCEEDED)
    assert stage.end(2).outcome is Outcome.SUCCEEDED


@pytest.mark.ros
def test_a_docking_server_that_is_wired_to_the_motors_gets_no_goal(stage: Stage) -> None:
    stage.node.create_publisher(GoalStatusArray, f'{names.DOCK_ROBOT}/_action/status', 1)
    stage.node.create_publisher(Twist, names.COMMAND, 1)
    alerts: list[Alert] = []
    stage.node.create_subscription(Alert, names.TEAM_ALERTS, alerts.append, qos.ALERTS)
    stage.start(1, at('charge', 'dock'))
    stage.until(lambda: stage.navigator.goals and any(one.is_active for one in alerts))
    assert isinstance(stage.navigator.goals[0].goal, Goal)
    assert next(one for one in alerts if one.is_active).code == 'docking_ungated'


def test_without_nav2_a_robot_says_where_to_get_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, 'nav2_msgs', None)
    with pytest.raises(ConfigurationError, match='apt install'):
        nav2_interfaces()
