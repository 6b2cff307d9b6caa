# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves what operators ask of one robot's body: to be located, to get up, to be driven, and to
show its camera picture.

A request needs no leader, and is carried out once however often it is repeated. In a team with
`operators` it must be signed together with a challenge that is used only once. For driving, that
challenge is the ticket of the dead-man control.
"""

from __future__ import annotations

import base64
import math
import secrets
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from geometry_msgs.msg import PoseWithCovarianceStamped
from muster_msgs.srv import OperateBody
from rclpy.node import Node
from std_srvs.srv import Trigger

from muster.core.stops.requests import for_team
from muster.core.types import ConfigurationError, Pose2D, RobotId, asked_by, person_of
from muster.execution import locating
from muster.execution.executor import SkillExecutor
from muster.execution.safeguards import operator_commands as rules
from muster.execution.safeguards.operator_commands import CommandRefusedError
from muster.execution.values import Twist2D
from muster.ros.base import names, qos
from muster.ros.base.event_log import EventLog
from muster.ros.base.steady import steady_now
from muster.ros.skills.body import Body
from muster.ros.skills.camera import TOPIC, Camera
from muster.ros.skills.localisation import pose_from_msg
from muster.ros.skills.transform_tree import frame_name
from muster.runtime.access.signers import UNSIGNED, Role, Verifier
from muster.runtime.access.signing_key import operation_content
from muster.runtime.brake import Brake
from muster.runtime.files.world_file import World

ANSWER_S = 5.0
"""[s] in which a localiser must take a pose, or a driver answer."""
REMEMBERED, ID_LENGTH = 64, 256


@dataclass
class _Operation:
    look: Callable[[], str]
    """Returns what was done, or nothing while that is open. May raise `CommandRefusedError`."""
    late: str = ''
    """What to say if it stays open."""
    until: float = math.inf
    outcome: tuple[bool, str] | None = None


class OperationServer:
    """Serves one robot on its skills node's thread. Call `step` regularly.

    Parameters
    ----------
    executor : gives the robot's executor, or None while the node is not configured.
    verifier : None where requests need no signature.
    camera_topic : of an Image or a CompressedImage.
    """

    def __init__(
        self,
        node: Node,
        robot: RobotId,
        body: Body,
        world: World,
        brake: Brake,
        event_log: EventLog,
        executor: Callable[[], SkillExecutor | None],
        verifier: Verifier | None,
        guard: Callable[[Any], Any],
        camera_topic: str = TOPIC,
    ) -> None:
        self._node = node
        self._robot = robot
        self._body = body
        self.world = world
        self._brake = brake
        self._event_log = event_log
        self._executor = executor
        self._verifier = verifier
        self.camera = Camera(node, camera_topic, guard)
        self._challenge = self._new_challenge()
        self._operations: dict[str, _Operation] = {}
        self._driver: Any = node.create_client(Trigger, names.GET_UP)
        node.create_service(OperateBody, names.OPERATE_BODY, self._on_request)
        node.create_subscription(
            PoseWithCovarianceStamped, names.INITIAL_POSE, guard(self._on_pose), qos.SENSORS
        )

    def step(self) -> None:
        """Settle the operations that are open."""
        self.camera.step()
        for one in self._operations.values():
            if one.outcome is not None:
                continue
            try:
                if done := one.look():
                    one.outcome = (True, done)
                elif steady_now() > one.until:
                    one.outcome = (False, one.late)
            except CommandRefusedError as error:
                one.outcome = (False, str(error))

    def _on_request(
        self, request: OperateBody.Request, response: OperateBody.Response
    ) -> OperateBody.Response:
        if request.operation in ('drive', 'picture'):
            serve = self._drive if request.operation == 'drive' else self._show
            try:
                serve(request, response)
                response.success = True
            except (CommandRefusedError, ConfigurationError) as error:
                response.message = str(error)
            return response
        key = request.request_id[:ID_LENGTH] or secrets.token_hex(8)
        if key not in self._operations:
            if self._verifier is not None and not request.signature:
                response.message, response.challenge = UNSIGNED, self._challenge
                return response
            try:
                self._verify(request)
                self._remember(key, self._begin(request, asked_by(key)))
            except CommandRefusedError as error:
                response.message = str(error)
                return response
        self.step()
        outcome = self._operations[key].outcome
        response.is_pending = outcome is None
        response.success, response.message = outcome or (False, '')
        return response

    def _drive(self, request: OperateBody.Request, response: OperateBody.Response) -> None:
        """`x`, `y` and `yaw` are velocities. A command that does not count is `is_pending`."""
        if self._verifier is not None:
            if not request.signature:
                raise CommandRefusedError(UNSIGNED)
            self._check_signature(self._verifier, request)
        executor, person = self._executor(), person_of(request.request_id[:ID_LENGTH])
        control = rules.allow_driving(executor.controls if executor else None, person)
        work = executor.execution if executor else None
        wish, response.challenge = (
            Twist2D(request.x, request.y, request.yaw),
            secrets.token_hex(16),
        )
        counts = control.command(wish, request.challenge, response.challenge, steady_now())
        response.is_pending, response.message = not counts, work.last.activity if work else ''

    def _show(self, request: OperateBody.Request, response: OperateBody.Response) -> None:
        """The message is the picture's age [s], a space, and the JPEG in base64. It needs no
        signature, since whoever can call this can also subscribe to the camera."""
        found = self.camera.picture()
        response.is_pending = found is None
        if found is not None:
            response.message = f'{found[1]:.2f} {base64.b64encode(found[0]).decode()}'

    def _on_pose(self, message: PoseWithCovarianceStamped) -> None:
        pose, locator = pose_from_msg(message.pose.pose), self._body.locator
        map_frame = self._body.localisation.map_frame
        if locator.is_own(message):
            return
        try:
            # A simulator announces in this way where it has put the body.
            if self._verifier is not None and not self._node.get_parameter('use_sim_time').value:
                raise CommandRefusedError('this team requires a signature: use `muster locate`')
            if pose is None or frame_name(message.header.frame_id) not in ('', map_frame):
                raise CommandRefusedError(
                    f'the pose must be finite, and in the frame {map_frame!r}'
                )
            pose = Pose2D(pose.x, pose.y, pose.yaw, self._body.pose.level)
            if self._verifier is None:
                operation = self._locate(pose, '', locator.has_localiser)
            else:  # It is unsigned, so it must not change the pose.
                operation = self._await_pose(pose, '')
            self._remember(secrets.token_hex(8), operation)
        except CommandRefusedError as error:
            self._node.get_logger().warning(f'{names.INITIAL_POSE} is ignored: {error}')

    def _remember(self, key: str, operation: _Operation) -> None:
        operation.until = steady_now() + ANSWER_S
        self._operations[key] = operation
        if len(self._operations) > REMEMBERED:
            del self._operations[next(iter(self._operations))]

    def _verify(self, request: OperateBody.Request) -> None:
        if self._verifier is None:
            return
        if request.challenge != self._challenge:
            raise CommandRefusedError('the signature is out of date: ask again')
        self._check_signature(self._verifier, request)
        self._challenge = self._new_challenge()

    def _new_challenge(self) -> str:
        """It names the team, so that an operator of several signs only for the one meant."""
        return for_team(secrets.token_hex(16), self._verifier.team if self._verifier else '')

    def _check_signature(self, verifier: Verifier, request: OperateBody.Request) -> None:
        content, signature = operation_content(self._robot, request), bytes(request.signature)
        if why := verifier.refusal(request.request_id, Role.OPERATOR, content, signature):
            raise CommandRefusedError(why)

    def _begin(self, request: OperateBody.Request, by: str) -> _Operation:
        if request.operation == 'locate':
            given = Pose2D(request.x, request.y, request.yaw, request.level)
            pose = rules.stated_pose(self.world, request.place, given, self._body.pose.level)
            return self._locate(pose, by)
        if request.operation == 'get_up':
            return self._get_up(by)
        if request.operation == 'lift_limits':
            report, answer = rules.lifted(self._robot, self._body.lift_limits(), by)
            self._event_log.tell(report)
            return _Operation(lambda: answer)
        if request.operation != 'confirm':
            raise CommandRefusedError(f'it knows no operation {request.operation[:32]!r}')
        locating.allow_confirming(self._body)
        done = self._trust(by)
        return _Operation(lambda: done)

    def _locate(self, pose: Pose2D, by: str, localiser_knows: bool = False) -> _Operation:
        body, executor = self._body, self._executor()
        if localiser_knows:
            body.locator.use_localiser()
        else:
            locating.allow_locating(body, executor)
            if problem := body.locator.locate(pose):
                raise CommandRefusedError(problem)
        body.change_level(pose.level)
        return self._await_pose(pose, by)

    def _await_pose(self, pose: Pose2D, by: str) -> _Operation:
        """Trust the robot's pose once its own odometry reports this one."""
        body = self._body
        asked_at = body.time()

        def look() -> str:
            is_fresh = body.time() - body.odometry.age_s() > asked_at
            return self._trust(by) if is_fresh and body.is_at(pose) else ''

        return _Operation(look, f'its localiser has not taken the pose within {ANSWER_S:g} s')

    def _trust(self, by: str) -> str:
        locating.trust_pose(self._body, self._executor())
        report, answer = rules.located(self._robot, self._body.pose, by)
        self._event_log.tell(report)
        return answer

    def _get_up(self, by: str) -> _Operation:
        is_down = not self._body.is_upright
        report = rules.allow_get_up(self._robot, self._brake.is_pulled, is_down, by)
        if not self._driver.service_is_ready():
            raise CommandRefusedError(
                f'its driver has no service {names.GET_UP}: stand it up by hand'
            )
        call = self._driver.call_async(Trigger.Request())
        self._event_log.tell(report)

        def look() -> str:
            if call.done() and not call.result().success:
                raise CommandRefusedError(f'its driver refuses: {call.result().message}')
            return rules.GETTING_UP if call.done() else ''

        return _Operation(look, 'its driver has not answered: it may get up, so keep clear')
