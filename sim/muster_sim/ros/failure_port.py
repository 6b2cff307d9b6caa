# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`/sim/inject_failure`, for any simulator.

Radios, disks, clocks and processes of robots are broken here: that takes no physics, only to know
where everybody is. All other failures are passed on to whoever has the bodies.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from diagnostic_msgs.msg import DiagnosticStatus
from muster_msgs.msg import RobotStatus
from muster_msgs.srv import InjectFailure
from rclpy.callback_groups import CallbackGroup
from rclpy.node import Node

from muster.core.types import RobotId
from muster.ros.base import names, qos
from muster.runtime.faults.failures import DEAD_SPOT, MEND, Failure, offences, read_parameters
from muster.runtime.files.scenario_file import site_offences
from muster.runtime.files.world_file import World
from muster_sim.ros.computer_port import OF_COMPUTERS, ComputerPort
from muster_sim.ros.inference_throttles import STARVATION, InferenceThrottle
from muster_sim.ros.patience import await_effect
from muster_sim.ros.process_kill import kill_process
from muster_sim.ros.process_pause import Pauses
from muster_sim.ros.radio_port import LATCHED, RadioPort
from muster_sim.scene.radio import OF_RADIO, Radio
from muster_sim.simulation_setup import FLEET
from muster_sim.snapshot import Whereabouts
from muster_sim.verdict import NotYetError, Verdict, refusal

MISSED_S = 10.0
"""[s] of wall time to wait for robots to notice what is wrong around them."""
WITHOUT_PHYSICS = frozenset({*OF_RADIO, *OF_COMPUTERS, 'process_kill', 'process_pause'})
"""Names in `muster.runtime.faults.failures` of what is broken here."""


class FailurePort:
    """`tick` belongs to one thread. Requests wait until they have bitten, so the node needs
    several others (`muster_sim.ros.waiters`).

    Parameters
    ----------
    group : reentrant.
    physics : does, or refuses, all that is not in `WITHOUT_PHYSICS`, and its share of `MEND`.
    site : see `Radio`.
    throttled : the robots whose inference node `cpu_starvation` hits, each with whether it has a
        policy process too, which `physics` then starves.
    """

    def __init__(
        self,
        node: Node,
        robots: tuple[RobotId, ...],
        world: World,
        group: CallbackGroup,
        physics: Callable[[Failure], Verdict],
        site: World | None = None,
        throttled: Mapping[RobotId, bool] | None = None,
    ) -> None:
        self._site = site or world
        self._log = node.get_logger()
        self._robots = robots
        self._physics = physics
        self._statuses: dict[RobotId, RobotStatus] = {}
        for name in robots if len(robots) <= FLEET else ():
            keep = partial(self._statuses.__setitem__, name)
            node.create_subscription(
                RobotStatus, f'/{name}/status', keep, LATCHED, callback_group=group
            )
        self._radio = RadioPort(node, robots, Radio(robots, world, site), group)
        self._computers = ComputerPort(node, group)
        self._pauses = Pauses()
        self._has_policy = throttled or {}
        self._throttles = {name: InferenceThrottle(name) for name in self._has_policy}
        for name, throttle in self._throttles.items():
            topic = f'/{name}/{names.LADDERS}'
            node.create_subscription(DiagnosticStatus, topic, throttle.hear, qos.SENSORS)
        self._now_s = 0.0
        self._mended = {name: threading.Event() for name in robots}
        """Set by a robot's next `mend`, which also cancels the failures that are put off."""
        node.create_service(InjectFailure, 'inject_failure', self._on_inject, callback_group=group)

    def tick(self, state: Whereabouts) -> None:
        """Let time pass."""
        self._now_s = state.time_s
        self._radio.tick(state)
        self._computers.tick(state.time_s)
        self._pauses.tick(state.time_s)
        for throttle in self._throttles.values():
            throttle.tick(state.time_s)

    def close(self) -> None:
        """Let all processes that were paused or throttled go on."""
        self._pauses.close()
        for throttle in self._throttles.values():
            throttle.mend()

    def _on_inject(
        self, request: InjectFailure.Request, response: InjectFailure.Response
    ) -> InjectFailure.Response:
        verdict = self._inject(request)
        response.accepted = verdict.accepted
        response.has_bitten = verdict.has_bitten
        response.detail = verdict.detail
        what = f'{request.failure} on {request.robot}: {verdict.detail}'
        if verdict.has_bitten:
            self._log.info(what)
        elif request.robot or request.failure:  # clients test the connection with empty requests
            self._log.warning(f'has not bitten: {what}')
        return response

    def _inject(self, request: InjectFailure.Request) -> Verdict:
        try:
            parameters = read_parameters(request.parameters)
        except ValueError as error:
            return refusal(f'parameters is {request.parameters!r}, but {error}')
        wanted = Failure(
            robot=request.robot,
            failure=request.failure,
            severity=request.severity,
            direction=request.direction,
            duration_s=request.duration_s,
            joints=tuple(request.joints),
            **parameters,
        )
        if wanted.robot not in self._robots:
            return refusal(f'no robot {wanted.robot!r}; there are {", ".join(self._robots)}')
        found = (
            site_offences(wanted, self._site) if wanted.failure == DEAD_SPOT else offences(wanted)
        )
        wrong = '; '.join(f'{field} {why}' for field, why in found)
        if wrong:
            return refusal(wrong)
        if wanted.failure == MEND:
            self._mended[wanted.robot].set()
            self._mended[wanted.robot] = threading.Event()
            mended = self._radio.mend(wanted.robot) + self._computers.mend(wanted.robot)
            if wanted.robot in self._throttles:
                mended += self._throttles[wanted.robot].mend()
            return with_mended(self._physics(wanted), 'around it', mended)
        return self._break_when_possible(wanted) if wanted.patience_s else self._break(wanted)

    def _break_when_possible(self, wanted: Failure) -> Verdict:
        """Put a failure off while it cannot begin, for example because its robot has fallen."""
        until_s, mended = self._now_s + wanted.patience_s, self._mended[wanted.robot]
        verdict = self._break(wanted)

        def is_settled(pause_s: float) -> bool:
            nonlocal verdict
            if not verdict.is_temporary or mended.wait(pause_s) or self._now_s >= until_s:
                return True
            verdict = self._break(replace(wanted, patience_s=max(until_s - self._now_s, 0.0)))
            return False

        await_effect(is_settled, lambda: self._now_s, wanted.patience_s, MISSED_S)
        return verdict

    def _break(self, wanted: Failure) -> Verdict:
        if wanted.failure == STARVATION and wanted.robot in self._throttles:
            return self._starve(wanted)
        if wanted.failure not in WITHOUT_PHYSICS:
            return self._physics(wanted)
        status = self._statuses.get(wanted.robot)
        if status is None:
            return refusal(NotYetError(f'{wanted.robot} has published no status yet'))
        if wanted.failure in OF_RADIO:
            return self._radio.impair(wanted, MISSED_S)
        if wanted.failure in OF_COMPUTERS:
            return self._computers.impair(wanted, MISSED_S)
        if wanted.failure == 'process_pause':
            until_s = self._now_s + wanted.duration_s
            return self._pauses.pause(status.host, status.process_id, until_s)
        return kill_process(status.host, status.process_id)

    def _starve(self, wanted: Failure) -> Verdict:
        throttle = self._throttles[wanted.robot]
        if not self._has_policy[wanted.robot]:
            return throttle.begin(wanted, self._now_s)
        began_s, policy = self._now_s, self._physics(wanted)
        if not policy.accepted:
            return policy
        models = throttle.begin(wanted, began_s)
        has_bitten, detail = (
            policy.has_bitten and models.has_bitten,
            f'{policy.detail}; {models.detail}',
        )
        return Verdict(True, has_bitten, detail, {**policy.evidence, **models.evidence})


def with_mended(verdict: Verdict, where: str, mended: Sequence[str]) -> Verdict:
    """What is said of a mended body, with the failures that have ended elsewhere."""
    if not verdict.accepted or not mended:
        return verdict
    return Verdict(True, True, f'{verdict.detail}; {where}: {", ".join(mended)}')
