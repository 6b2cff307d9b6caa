# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One ROS node for a program that is not a robot: opened, spun for as long as something is
awaited, closed.

The context is its own, not rclpy's global one.

Ctrl-C stays with the program, but waits until the executor has returned: rclpy turns it into a
RuntimeError while it unpacks a message, and logs it as fatal, with a traceback, in a callback.
"""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable, Mapping
from types import TracebackType

import rclpy
from rclpy.context import Context
from rclpy.node import Node
from rclpy.parameter import Parameter
from rclpy.signals import SignalHandlerOptions

from muster.client.ros.executor import ClientExecutor
from muster.core.types import ConfigurationError
from muster.ros.base.nodes import BaseNode
from muster.runtime.processes.dds_profile import client_environment, stays_local
from muster.runtime.processes.dds_reach import hiding_profile
from muster.runtime.processes.dds_sockets import SocketRenewal
from muster.runtime.processes.stop_signals import ctrl_c_deferred

SLICE_S = 0.05
"""[s] within which a condition is looked at again, and a signal is noticed."""


class RosSession:
    """A context manager that holds a node.

    Parameters
    ----------
    name : of the node; made unique by the process number.
    environment : variables that choose the domain, and the namespace of the team there; set for as
        long as the session lasts, so that processes started meanwhile inherit them.
    use_sim_time : whether the node's clock follows /clock.
    is_urgent : whether discovery is tuned for speed.
    arguments : for ROS; None: those of this process.
    """

    def __init__(
        self,
        name: str,
        environment: Mapping[str, str],
        *,
        use_sim_time: bool = False,
        is_urgent: bool = False,
        arguments: list[str] | None = None,
    ) -> None:
        self._name = f'{name}_{os.getpid()}'
        self._environment = environment
        self._use_sim_time = use_sim_time
        self._is_urgent = is_urgent
        self._arguments = arguments
        self._context = Context()

    def __enter__(self) -> RosSession:
        whole = {**os.environ, **self._environment}
        namespace = operators_namespace(whole)
        self._shell = whole
        variables = {**self._environment, **client_environment(whole, is_urgent=self._is_urgent)}
        self._before = {name: os.environ.get(name) for name in variables}
        os.environ.update(variables)
        self._renewal = SocketRenewal(is_local=stays_local(os.environ))
        rclpy.init(
            args=self._arguments,
            context=self._context,
            signal_handler_options=SignalHandlerOptions.NO,
        )
        self.node: Node = BaseNode(
            self._name,
            context=self._context,
            namespace=namespace,
            enable_rosout=False,
            start_parameter_services=False,
            parameter_overrides=[Parameter('use_sim_time', value=self._use_sim_time)],
        )
        self._renewal.start()
        self._executor = ClientExecutor(self._context)
        self._executor.add_node(self.node)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._renewal.stop()
        self._executor.remove_node(self.node)
        self._executor.shutdown()
        self.node.destroy_node()
        rclpy.shutdown(context=self._context)
        self.restore_environment()

    def restore_environment(self) -> None:
        """Undo the changes to the environment; the node has read them."""
        before, self._before = self._before, {}
        for variable, value in before.items():
            if value is None:
                os.environ.pop(variable, None)
            else:
                os.environ[variable] = value

    def reach_hint(self) -> str:
        """A line to append when robots are not found, if a DDS profile may be the cause."""
        problem = hiding_profile(self._shell)
        return problem and f'\nOn this computer, {problem}'

    def now(self) -> float:
        """[s] node clock; 0 while simulated time has not been heard."""
        return float(self.node.get_clock().now().nanoseconds) * 1e-9

    def wake(self) -> None:
        """Have `spin_until` look at its condition now. Any thread."""
        self._executor.create_task(lambda: None)

    def spin(self, seconds: float) -> None:
        """Let callbacks run for a while."""
        self.spin_until(lambda: False, seconds)

    def spin_until(self, condition: Callable[[], bool], timeout: float) -> bool:
        """Let callbacks run until the condition holds; False when it does not within `timeout`
        seconds."""
        deadline = time.monotonic() + timeout
        with ctrl_c_deferred() as ctrl_c:
            while not condition():
                left = deadline - time.monotonic()
                if left <= 0:
                    return False
                self._executor.serve(min(SLICE_S, left))
                ctrl_c.check()
        return True


def operators_namespace(environment: Mapping[str, str]) -> str:
    """Where a node belongs that talks to the team: beside the namespaces of the robots.

    Raises
    ------
    ConfigurationError
        if the variable holds no namespace.
    """
    given = environment.get('MUSTER_NAMESPACE', '').strip('/')
    if not given:
        return '/'
    if not re.fullmatch(r'[A-Za-z][A-Za-z0-9_]*(/[A-Za-z][A-Za-z0-9_]*)*', given):
        raise ConfigurationError(
            f'MUSTER_NAMESPACE is {given!r}, but must be a ROS namespace, such as site_a'
        )
    return f'/{given}/operators'
