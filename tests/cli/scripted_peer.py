# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A ROS peer that misbehaves on request: it drops requests, is discovered late, or has a second
leader. The fixture `start` runs it.

It publishes fixed views and has no ledger. What requests do is tested on a team in virtual time.
"""

from __future__ import annotations

import argparse
import math
import time
from functools import partial

import msgspec
from diagnostic_msgs.msg import DiagnosticArray
from muster_msgs import msg as ros
from muster_msgs.srv import ExplainTask
from rclpy.node import Node
from std_msgs.msg import String

from muster.client.ros.ros_session import RosSession
from muster.core.allocation.account import Account, Offer, encode_account
from muster.core.coordinator.base.effects import Report, Warn
from muster.core.coordinator.base.views import (
    Controls,
    DiskView,
    GroupView,
    ResourceView,
    RobotSummary,
    RobotView,
    Role,
    SquadView,
    TeamView,
)
from muster.core.coordinator.peers.doorkeeper import Doorkeeper
from muster.core.coordinator.status.explanation import explain
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.trust.keyring import Keyring
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.core.types import (
    Pose2D,
    Response,
    Submit,
    TaskState,
)
from muster.ros.base import names, qos
from muster.ros.base.conversions import (
    explanation_to_msg,
    report_to_msg,
    response_to_msg,
    robot_view_to_msg,
    task_to_msg,
    team_view_to_msg,
    time_to_msg,
    warning_to_msg,
)
from muster.ros.base.diagnostics import resource_statuses, squad_status, trust_status
from muster.ros.base.operator_messages import refusal_to_msg
from muster.ros.base.requests import request_from_msg
from muster.ros.base.state_topics import ToldControls
from muster.ros.base.wait_extras import MARK

ROBOTS = ('g1_1', 'g1_2')
TERM = 3
KEEPER = Doorkeeper(Keyring(TeamKeys('warehouse', (Key(bytes(SECRET_BYTES), 0.0),))))
"""Of g1_1; the other robot has no keys."""
RESOURCES = (
    ResourceView(kind='dock', name='dock_1', user='', task_id='', waiting=()),
    ResourceView(
        kind='zone', name='aisle', user='g1_2', task_id='task_0007', waiting=('g1_1', 'g1_3')
    ),
)
ACCOUNT = Account(
    'auction',
    4,
    TERM,
    (Offer('g1_2', (500, 0, 300)), Offer('g1_1', (900, 250, 300))),
    {'g1_3': 'lacks arms'},
    ('g1_4',),
)


class ScriptedPeer:
    """Accepts every kind but `dance`, and has each task done a moment later."""

    def __init__(
        self, node: Node, deaf: int, ends_as: TaskState, explains: str, now: float
    ) -> None:
        self._node = node
        self._ahead_s = now - time.time() if now else 0.0
        self._deaf = deaf
        self._ends_as = ends_as
        self._tasks: dict[str, Task] = {}
        self._events = 0
        publish = node.create_publisher
        self._team = publish(ros.TeamStatus, names.TEAM_STATUS, qos.STATE)
        self._array = publish(ros.TaskArray, names.TEAM_TASKS, qos.STATE)
        self._controls = publish(String, names.TEAM_CONTROLS, qos.STATE)
        told = ToldControls(TERM, 9, Controls(closed_lanes=(('door', 'hall'),)))
        self._controls.publish(String(data=msgspec.json.encode(told).decode()))
        self._event = publish(ros.Event, names.TEAM_EVENTS, qos.EVENTS)
        self._refusal = publish(ros.RequestRefusal, names.TEAM_REFUSALS, qos.REQUESTS)
        self._response = publish(ros.TaskResponse, names.TASK_RESPONSES, qos.REQUESTS)
        self._diagnostics = publish(DiagnosticArray, names.DIAGNOSTICS, qos.DIAGNOSTICS)
        self._alert = publish(ros.Alert, names.TEAM_ALERTS, qos.ALERTS)
        for robot, code, is_active in (
            ('g1_2', 'storage_failed', True),
            ('g1_1', 'no_leader', True),
            ('g1_1', 'no_leader', False),
        ):
            warning = Warn(code, is_active, f'{code} of {robot}', is_critical=True)
            self._alert.publish(warning_to_msg(warning, robot, node.get_clock().now().to_msg()))
        self._robots = {
            robot: publish(ros.RobotStatus, f'/{robot}/{names.STATUS}', qos.STATE)
            for robot in ROBOTS
        }
        node.create_subscription(ros.TaskRequest, names.TASK_REQUESTS, self._hear, qos.REQUESTS)
        node.create_timer(0.1, self._tell)
        self._stopped = publish(ros.EstopResponse, names.TEAM_ESTOP_RESPONSES, qos.INBOX)
        node.create_subscription(ros.EstopRequest, names.TEAM_ESTOP, self._stop, qos.INBOX)
        for robot in explains.split():
            node.create_service(
                ExplainTask, f'/{robot}/{names.EXPLAIN_TASK}', partial(self._explain, robot)
            )

    def delay_status(self, robot: str, seconds: float) -> None:
        """Publish a robot's status only some time after it gets a subscriber."""
        publisher, due = self._robots.pop(robot), []

        def look() -> None:
            if publisher.get_subscription_count():
                due.append(time.monotonic() + seconds)
            if due and time.monotonic() > due[0]:
                self._robots[robot] = publisher

        self._node.create_timer(0.1, look)

    def _stop(self, request: ros.EstopRequest) -> None:
        for robot in {*ROBOTS} & {*(request.robots or ROBOTS)}:
            answer = {'request_id': request.request_id, 'robot': robot, 'roster': [*ROBOTS]}
            self._stopped.publish(ros.EstopResponse(**answer, success=True))

    def _explain(
        self, robot: str, request: ExplainTask.Request, response: ExplainTask.Response
    ) -> ExplainTask.Response:
        ledger = Ledger()
        for task in self._tasks.values():
            ledger.enter(task)
        found = explain(ledger, request.task_id.removeprefix(MARK), self._now())
        response.answered_by = robot
        response.is_leader = robot == 'g1_1'
        response.found = found is not None
        if found is not None:
            response.explanation = explanation_to_msg(found)
        return response

    def _hear(self, message: ros.TaskRequest) -> None:
        if self._deaf > 0:
            self._deaf -= 1
            print(f'{message.request_id} went unheard', flush=True)
            return
        request = request_from_msg(message)
        assert isinstance(request, Submit)
        if request.spec.kind == 'dance':
            answer = Response(request.request_id, False, reason="no robot has a skill 'dance'")
        else:
            known = self._tasks.get(request.request_id)
            task = known or Task(
                id=f'task_{len(self._tasks) + 1:04d}',
                request_id=request.request_id,
                spec=request.spec,
                state=TaskState.EXECUTING,
                robot='g1_2',
                crew=('g1_2',),
                attempt=1,
                award_reason='cheapest of 2',
                account=encode_account(ACCOUNT),
                awarded_at=self._now(),
                submitted_at=self._now(),
                started_at=self._now(),
            )
            self._tasks[request.request_id] = task
            answer = Response(request.request_id, True, task.id)
            self._say('task_submitted', task.id)
        if not answer.accepted:
            self._refusal.publish(refusal_to_msg(answer, 'g1_1'))
        self._response.publish(response_to_msg(answer, 'g1_1'))

    def _tell(self) -> None:
        for request, task in self._tasks.items():
            if not task.state.is_final and self._now() - task.started_at > 0.5:
                self._tasks[request] = msgspec.structs.replace(
                    task, state=self._ends_as, ended_at=self._now(), detail='so it goes'
                )
        stamp = time_to_msg(self._now())
        self._team.publish(team_view_to_msg(self._view(), stamp))
        tasks = [task_to_msg(task) for task in self._tasks.values()]
        self._array.publish(
            ros.TaskArray(stamp=stamp, leader='g1_1', term=TERM, log_index=9, tasks=tasks)
        )
        statuses = [*resource_statuses('g1_1', RESOURCES, [('door', 'hall')])]
        self._diagnostics.publish(DiagnosticArray(status=statuses))
        for robot, publisher in self._robots.items():
            publisher.publish(robot_view_to_msg(self._robot(robot)))
        squads = (
            SquadView(robot=robot, squad='alpha', leader='g1_1', voters=ROBOTS, came_from=former)
            for robot, former in zip(ROBOTS, ('', 'beta'), strict=True)
        )
        self._diagnostics.publish(DiagnosticArray(status=list(map(squad_status, squads))))
        self._diagnostics.publish(DiagnosticArray(status=[trust_status('g1_1', KEEPER, 0.0)]))

    def _say(self, kind: str, task_id: str) -> None:
        self._events += 1
        event = report_to_msg(Report(kind, task_id=task_id, detail='told by the fake'))
        event.robot, event.incarnation, event.sequence = 'g1_1', 1, self._events
        self._event.publish(event)

    def _now(self) -> float:
        return self._node.get_clock().now().nanoseconds * 1e-9 + self._ahead_s

    def _view(self) -> TeamView:
        robots = tuple(
            RobotSummary(
                robot=robot,
                squad='alpha',
                is_alive=True,
                is_fit=True,
                unfit_reason='',
                battery=0.8,
                silent_s=0.1,
                task_id='',
                queued=0,
            )
            for robot in ROBOTS
        )
        return TeamView(
            team='fake',
            leader='g1_1',
            term=TERM,
            commit_index=9,
            has_quorum=True,
            robots=robots,
            tasks_pending=0,
            tasks_awarded=0,
            tasks_executing=0,
            tasks_done=0,
            tasks_failed=0,
            tasks_cancelled=0,
        )

    def _robot(self, robot: str) -> RobotView:
        role = Role.LEADER if robot == 'g1_1' else Role.FOLLOWER
        return RobotView(
            robot=robot,
            squad='alpha',
            incarnation=1,
            is_fit=True,
            unfit_reason='',
            pose=Pose2D(1.0, 2.0, 0.0),
            battery=0.8,
            capabilities=('walk',),
            task_id='',
            attempt=0,
            activity='',
            progress=0.0,
            schedule=(),
            raft_role=role,
            term=TERM,
            leader='g1_1',
            commit_index=9,
            applied_index=9,
            lease_remaining_s=2.0,
            groups=(self._group(role),),
        )

    def _group(self, role: Role) -> GroupView:
        return GroupView(
            group='alpha',
            role=role,
            term=TERM,
            leader='g1_1',
            is_starting=False,
            is_handing_over=False,
            left_because='',
            commit_index=9,
            applied_index=9,
            last_index=9,
            durable_index=9,
            snapshot_index=0,
            log_entries=9,
            log_bytes=900,
            elections_stood=int(role is Role.LEADER),
            terms_led=int(role is Role.LEADER),
            snapshots_taken=0,
            snapshots_installed=0,
            commit_p50_s=0.001 if role is Role.LEADER else math.nan,
            commit_p99_s=0.004 if role is Role.LEADER else math.nan,
            write_p50_s=0.001,
            write_p99_s=0.003,
            write_pending_s=0.0,
            disk=DiskView(size_bytes=65536, segments=1, sync_p50_s=0.0005, sync_p99_s=0.002),
        )


class SecondTeam:
    """Two more robots of the same team, which follow a leader of their own in an older term."""

    def __init__(self, node: Node, first: ScriptedPeer) -> None:
        robots, team = ('g1_3', 'g1_4'), first._view()
        rows = tuple(msgspec.structs.replace(team.robots[0], robot=one) for one in robots)
        team = msgspec.structs.replace(team, leader='g1_3', term=TERM - 1, robots=rows)
        publisher = node.create_publisher(ros.TeamStatus, names.TEAM_STATUS, qos.STATE)
        node.create_timer(0.13, partial(publisher.publish, team_view_to_msg(team, time_to_msg(1))))
        for robot in robots:
            view = msgspec.structs.replace(first._robot(robot), leader='g1_3', groups=())
            status = node.create_publisher(ros.RobotStatus, f'/{robot}/{names.STATUS}', qos.STATE)
            node.create_timer(0.1, partial(status.publish, robot_view_to_msg(view)))


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument('--deaf', type=int, default=0, help='requests that go unheard at first')
    parser.add_argument('--ends-as', default='DONE')
    parser.add_argument('--explains', default=' '.join(ROBOTS), help='robots that do')
    parser.add_argument('--now', type=float, default=0.0, help="[s] the team's time, if its own")
    parser.add_argument('--second-team', action='store_true')
    parser.add_argument('--late', help='a robot that seems to be discovered 2.5 s after the rest')
    arguments = parser.parse_args()
    with RosSession('scripted_peer', {}) as session:
        ends_as = TaskState[arguments.ends_as]
        team = ScriptedPeer(
            session.node, arguments.deaf, ends_as, arguments.explains, arguments.now
        )
        if arguments.second_team:
            SecondTeam(session.node, team)
        if arguments.late:
            team.delay_status(arguments.late, 2.5)
        session.spin(120.0)


if __name__ == '__main__':
    main()
