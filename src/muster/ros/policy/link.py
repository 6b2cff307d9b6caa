# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A `PolicyLink` on ROS 2: it asks the robot's inference node, by the service `infer_tensors`."""

from __future__ import annotations

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from muster_msgs.srv import InferTensors

from muster.execution.policy_link import Range, Reply, Tensors
from muster.models.selection.signature import input_flaw_in
from muster.ros.inference.tensors import from_named, to_named
from muster.ros.policy.sensors import PolicySensors
from muster.runtime.files.policy_entry import PolicyEntry


@dataclass(frozen=True)
class ServiceRequest:
    """A call of the service."""

    future: Any

    def reply(self) -> Reply | None:
        """None until it has come."""
        response = self.future.result() if self.future.done() else None
        if response is None:
            return None
        if response.is_safe or response.is_old:
            reason = response.reason or 'it has no new output'
            return Reply(reason=reason, is_input_refused=bool(input_flaw_in(reason)))
        return Reply({one.name: from_named(one) for one in response.outputs})


class RosPolicyLink:
    """See `PolicyLink`.

    Parameters
    ----------
    client : of `infer_tensors`.
    why_unheard : why no controller gets the policy's steps.
    """

    def __init__(
        self,
        entry: PolicyEntry,
        bounds: Range,
        client: Any,
        sensors: PolicySensors,
        why_unheard: Callable[[], str],
    ) -> None:
        self.entry, self.bounds = entry, bounds
        self.read, self.image = sensors.read, sensors.image
        self._client, self._sensors, self._why_unheard = client, sensors, why_unheard
        self._caller = ''
        self._future: Any = None

    def why_not_ready(self) -> str:
        if not self._client.service_is_ready():
            return (
                f'no inference node runs; name the file of the ladder {self.entry.ladder} in '
                'ladders of the team file, or start muster_inference'
            )
        return self._why_unheard()

    def ask(self, inputs: Tensors, is_first: bool) -> ServiceRequest:
        self._abandon()
        if is_first:
            self._caller = secrets.token_hex(4)
        request = InferTensors.Request(
            ladder=f'{self.entry.ladder}#{self._caller}',
            inputs=[to_named(name, values) for name, values in inputs.items()],
        )
        self._future = self._client.call_async(request)
        return ServiceRequest(self._future)

    def release(self) -> None:
        """The attempt has ended."""
        self._abandon()
        self._sensors.close()

    def _abandon(self) -> None:
        if self._future is not None and not self._future.done():
            self._client.remove_pending_request(self._future)
        self._future = None
