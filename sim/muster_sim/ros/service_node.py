# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulator's services: they wait for what they caused to show, so they have a node and
threads of their own."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import wait
from functools import partial

from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.node import Node
from std_msgs.msg import String
from std_srvs.srv import SetBool, Trigger

from muster.ros.base import names, qos
from muster.runtime.faults.failures import MEND, Failure
from muster_sim.failures.injury import WATCH_S
from muster_sim.process.physics_link import PhysicsEndedError, PhysicsLink
from muster_sim.process.physics_messages import Pause, Step
from muster_sim.requests import GetUp, Grip, Moment, Request, Sit
from muster_sim.ros.failure_port import MISSED_S, FailurePort, with_mended
from muster_sim.ros.load_port import LoadPort
from muster_sim.ros.passage_port import PassagePort
from muster_sim.ros.patience import await_effect
from muster_sim.scene.obstacles import OBSTACLES
from muster_sim.scene.passages import Passages
from muster_sim.simulation_setup import FLEET, Setup
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import Verdict

VERDICT_S = 20.0
"""[s] of wall time to wait for a verdict that is overdue, or from a paused simulation."""

MOMENTS = {'save': Moment.SAVE, 'restore': Moment.SAVED, 'reset': Moment.START}
"""By the service that asks for it."""


class ServiceNode(Node):
    """`/<robot>/grip`, `sit`, `get_up`; `/sim`: `inject_failure`, `pause`, `step`, `MOMENTS`."""

    def __init__(self, link: PhysicsLink, setup: Setup) -> None:
        super().__init__('services', namespace='sim')
        robots = tuple(robot.name for robot in setup.robots)
        self._link = link
        self._now_s = 0.0
        self._targets = [''] * len(robots)
        at_once = ReentrantCallbackGroup()
        self.create_service(SetBool, 'pause', self._on_pause, callback_group=at_once)
        for name, moment in MOMENTS.items():
            self.create_service(
                Trigger, name, partial(self._on_trigger, moment), callback_group=at_once
            )
        self.create_service(Trigger, 'step', self._on_step, callback_group=at_once)
        for index, name in enumerate(robots if len(robots) <= FLEET else ()):
            get_up = partial(self._on_trigger, GetUp(index))
            self.create_service(Trigger, f'/{name}/get_up', get_up, callback_group=at_once)
            topic, aim = f'/{name}/{names.GRIP_TARGET}', partial(self._on_target, index)
            self.create_subscription(String, topic, aim, qos.STATE)
            for service, request in (('grip', self._grip), ('sit', Sit)):
                self.create_service(
                    SetBool,
                    f'/{name}/{service}',
                    partial(self._on_switch, partial(request, index)),
                    callback_group=at_once,
                )
        self._loads = LoadPort(self, setup, at_once, self._ask)
        self._passages = PassagePort(self, robots, Passages(setup.world), at_once, link.ask)
        throttled = {
            one.name: bool(one.policy_address)
            for one in setup.robots
            if one.camera_topics or (one.has_ladders and not one.policy_address)
        }
        self._failures = FailurePort(
            self, robots, setup.world, at_once, self._break, setup.site, throttled
        )

    def tick(self, state: Snapshot) -> None:
        """Let time pass for what is wrong outside the bodies."""
        self._now_s = state.time_s
        self._loads.tick(state)
        self._passages.tick(state)
        self._failures.tick(state)

    def destroy_node(self) -> None:
        self._failures.close()
        super().destroy_node()

    def _on_target(self, robot: int, message: String) -> None:
        self._targets[robot] = message.data

    def _grip(self, robot: int, closes: bool) -> Grip:
        return Grip(robot, closes, self._targets[robot])

    def _on_switch(
        self,
        wanted: Callable[[bool], Request],
        request: SetBool.Request,
        response: SetBool.Response,
    ) -> SetBool.Response:
        verdict = self._ask(wanted(request.data))
        response.success, response.message = verdict.accepted, verdict.detail
        return response

    def _on_pause(self, request: SetBool.Request, response: SetBool.Response) -> SetBool.Response:
        self._link.send(Pause(request.data))
        response.success = True
        return response

    def _on_step(self, request: Trigger.Request, response: Trigger.Response) -> Trigger.Response:
        self._link.send(Step())
        response.success = True
        return response

    def _on_trigger(
        self, wanted: Moment | GetUp, request: Trigger.Request, response: Trigger.Response
    ) -> Trigger.Response:
        verdict = self._ask(wanted)
        response.success, response.message = verdict.accepted, verdict.detail
        return response

    def _break(self, wanted: Failure) -> Verdict:
        """Bodies, and the ways before them."""
        if wanted.failure in OBSTACLES:
            return self._passages.block(wanted, MISSED_S)
        verdict = self._ask(wanted, max(wanted.patience_s, *WATCH_S))
        cleared = self._passages.mend(wanted.robot) if wanted.failure == MEND else []
        return with_mended(verdict, 'in its way', cleared)

    def _ask(self, request: Request | Moment, simulated_s: float = 0.0) -> Verdict:
        try:
            verdict = self._link.ask(request)
            if await_effect(
                lambda s: wait([verdict], s).done, lambda: self._now_s, simulated_s, VERDICT_S
            ):
                return verdict.result()
        except PhysicsEndedError as error:
            return Verdict(False, False, str(error))
        return Verdict(True, False, f'the simulation gave no verdict within {VERDICT_S:.0f} s')
