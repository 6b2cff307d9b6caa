# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets a scenario or a test move loads as people do, and see where they truly are."""

from __future__ import annotations

from collections.abc import Callable

import msgspec
from rcl_interfaces.msg import Parameter, ParameterType, SetParametersResult
from rcl_interfaces.srv import SetParameters
from rclpy.callback_groups import CallbackGroup
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.types import ConfigurationError, Pose2D
from muster.invariants.deliveries import LoadFrame
from muster.ros.base import names, qos
from muster.runtime.files.scenario_file import spot_of
from muster_sim.requests import PutLoad
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import Verdict

PERIOD_S = 0.2


class LoadPort:
    """Serves `/sim/set_loads`, and publishes `/sim/loads` while somebody listens."""

    def __init__(
        self, node: Node, setup: Setup, group: CallbackGroup, ask: Callable[[PutLoad], Verdict]
    ) -> None:
        self._setup, self._ask, self._due_s = setup, ask, 0.0
        self._truth = node.create_publisher(String, names.SIM_LOADS, qos.REQUESTS)
        node.create_service(SetParameters, names.SIM_SET_LOADS, self._set, callback_group=group)

    def tick(self, state: Snapshot) -> None:
        """Publish the truth if it is due."""
        if state.time_s >= self._due_s and self._truth.get_subscription_count():
            self._due_s = state.time_s + PERIOD_S
            frame = LoadFrame(state.time_s, state.loads)
            qos.try_publish(self._truth, String(data=msgspec.json.encode(frame).decode()))

    def _set(
        self, request: SetParameters.Request, response: SetParameters.Response
    ) -> SetParameters.Response:
        response.results = [self._put(one) for one in request.parameters]
        return response

    def _put(self, load: Parameter) -> SetParametersResult:
        try:
            verdict = self._ask(PutLoad(load.name, self._spot(load)))
        except ConfigurationError as error:
            return SetParametersResult(successful=False, reason=f'{load.name}: {error}')
        return SetParametersResult(successful=verdict.accepted, reason=verdict.detail)

    def _spot(self, load: Parameter) -> Pose2D | None:
        value, site = load.value, self._setup.site or self._setup.world
        if value.string_value:
            return spot_of(value.string_value, site)
        if len(value.double_array_value) in (2, 3):
            return spot_of(tuple(value.double_array_value), site)
        if value.type != ParameterType.PARAMETER_NOT_SET or value.double_array_value:
            raise ConfigurationError('give a place, or x and y, or no value to remove the load')
        return None
