# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Base classes of muster's nodes: their publishers and subscriptions have no event handlers.

By default rclpy gives each of them handlers that log a peer's incompatible QoS or type. Its
`EventsExecutor` raises, or crashes, when such an event is pending while the endpoint is destroyed,
so any misconfigured peer could end the process. A handler also keeps a destroyed endpoint, and the
type of its topic, alive. `muster doctor --robot` reports incompatible drivers instead.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import rclpy.node
from rcl_interfaces.msg import SetParametersResult
from rclpy.lifecycle import LifecycleNode, TransitionCallbackReturn
from rclpy.parameter import Parameter

from muster.ros import uplink


class BaseNode(rclpy.node.Node):
    """A node without rclpy's default event handlers. Explicit `event_callbacks` still work."""

    # The callback classes moved after Humble, but `rclpy.node` imports them in every release.

    def create_publisher(self, *args: Any, **options: Any) -> Any:
        none = rclpy.node.PublisherEventCallbacks(use_default_callbacks=False)
        options['event_callbacks'] = options.get('event_callbacks') or none
        publisher: Any = super().create_publisher(*args, **options)
        if uplink.can_be_cut(self, publisher.topic):
            publisher.publish = uplink.outgoing(self, publisher)
        return publisher

    def create_subscription(self, *args: Any, **options: Any) -> Any:
        none = rclpy.node.SubscriptionEventCallbacks(use_default_callbacks=False)
        options['event_callbacks'] = options.get('event_callbacks') or none
        subscription: Any = super().create_subscription(*args, **options)
        if '/team/' in subscription.topic and uplink.can_be_cut(self, subscription.topic):
            subscription.callback = uplink.incoming(self, subscription.callback)
        return subscription

    def set_parameters_atomically(self, parameter_list: list[Any]) -> SetParametersResult:
        """The parameter services call this. It takes 30 for 30.0, and refuses to change the clock,
        which the node has chosen at its start."""
        changes = []
        for one in parameter_list:
            present = self.get_parameter_or(one.name).value
            if one.name == 'use_sim_time' and one.value is not present:
                reason = 'use_sim_time is read at the start: restart the process with it'
                return SetParametersResult(successful=False, reason=reason)
            is_whole = isinstance(present, float) and one.type_ is Parameter.Type.INTEGER
            changes.append(Parameter(one.name, value=float(one.value)) if is_whole else one)
        return super().set_parameters_atomically(changes)


class BaseLifecycleNode(LifecycleNode, BaseNode):
    """The same as a lifecycle node. An invalid transition fails, where the rclpy of Humble and
    Jazzy would raise out of the executor. rclpy has no public way to its state or services."""

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self._change_state = self._service_change_state.callback
        self._service_change_state.callback = self._change_state_if_valid

    @property
    def state(self) -> str:
        """Such as `inactive` or `active`."""
        return str(self._state_machine.current_state[1])

    def trigger_shutdown(self) -> TransitionCallbackReturn:
        """A lifecycle manager may have shut the node down already."""
        if self.state == 'finalized':
            return TransitionCallbackReturn.SUCCESS
        return super().trigger_shutdown()

    def release(self) -> None:
        """Call this last, after `destroy_node`. rclpy's state machine keeps the node alive, and
        DDS removes its shared memory only with the last node."""
        self._state_machine.destroy_when_not_in_use()

    def _change_state_if_valid(self, request: Any, response: Any) -> Any:
        wanted = request.transition.label or request.transition.id
        valid = [one[:2] for one in self._state_machine.available_transitions]
        if any(wanted in one for one in valid):
            return self._change_state(request, response)
        labels = ', '.join(label for _, label in valid) or 'none'
        self.get_logger().warning(
            f'transition {wanted!r} is refused: the node is {self.state}; valid: {labels}'
        )
        response.success = False
        return response


def is_named(endpoint: Any) -> bool:
    """Tell whether the node of a discovered endpoint is known. Between Humble and later
    distributions it never is, though their topics and services work."""
    return endpoint.node_name not in ('_NODE_NAME_UNKNOWN_', '_CREATED_BY_BARE_DDS_APP_')


def shares_node(endpoint: Any, others: Iterable[Any]) -> bool:
    """Tell whether an endpoint belongs to the node of one of the others. Where a name is unknown,
    the DDS participant decides: a process has one, named by the first 12 bytes of each id."""
    return any(
        (one.node_namespace, one.node_name) == (endpoint.node_namespace, endpoint.node_name)
        if is_named(one) and is_named(endpoint)
        else bytes(one.endpoint_gid[:12]) == bytes(endpoint.endpoint_gid[:12])
        for one in others
    )


def also_publishes(node: rclpy.node.Node, endpoint: Any, *topics: str) -> bool:
    """Tell whether the node of an endpoint publishes one of these topics."""
    return any(shares_node(endpoint, node.get_publishers_info_by_topic(one)) for one in topics)
