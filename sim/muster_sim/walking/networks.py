# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs a robot model's walking networks in the simulator, for all robots of that model."""

from __future__ import annotations

from typing import Protocol

import numpy as np
import onnxruntime as ort
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.models.serving.network import open_network
from muster_sim.bodies.robot_model import Asset

Array = NDArray[np.float64]


class Network(Protocol):
    """What answers for all robots of a model at once."""

    def answer(self, observation: NDArray[np.float32]) -> Array:
        """(robots, joints) of observations (robots, features)."""
        ...


class RowNetwork:
    """Calls a network for each robot. Inputs after the first are its state, which the outputs
    after the first feed, and which is kept for each robot."""

    def __init__(self, policy: Asset) -> None:
        network, shapes = open_network(policy.locate())
        # A function is shared by checkpoints. The session behind it cannot be copied.
        self._call = lambda *inputs: network(inputs)
        self._zeros = [np.zeros([size or 1 for size in one], np.float32) for one in shapes[1:]]
        self._states: dict[int, list[NDArray[np.float32]]] = {}

    def restart(self, row: int) -> None:
        """Clear a robot's state."""
        self._states.pop(row, None)

    def answer_one(self, row: int, observation: NDArray[np.float32]) -> Array:
        """(joints,) for a robot's row of the observations."""
        actions, *rest = self._call(
            observation[row : row + 1], *self._states.get(row, self._zeros)
        )
        if np.isfinite(actions).all():  # or one broken reading would stay in the state
            self._states[row] = rest[: len(self._zeros)]
        return np.asarray(actions, float).ravel()

    def answer(self, observation: NDArray[np.float32]) -> Array:
        return np.array([self.answer_one(row, observation) for row in range(len(observation))])


class BatchNetwork:
    """The network for a fixed number of robots. It has no memory: a copy of it is itself."""

    def __init__(self, policy: Asset, robots: int, widths: tuple[int, int]) -> None:
        network = _with_batch(policy.locate().read_bytes(), robots, widths)
        # More threads would spin between calls, and take a core from the physics.
        options = ort.SessionOptions()
        options.intra_op_num_threads = options.inter_op_num_threads = 1
        self._session = ort.InferenceSession(network, options, providers=['CPUExecutionProvider'])
        self._input = self._session.get_inputs()[0].name

    def __deepcopy__(self, memo: object) -> BatchNetwork:
        return self

    def answer(self, observation: NDArray[np.float32]) -> Array:
        (action,) = self._session.run(None, {self._input: observation})
        return np.asarray(action, float).reshape(len(observation), -1)


def _with_batch(network: bytes, batch: int, widths: tuple[int, int]) -> bytes:
    """The same network declared for a batch of robots.

    The file fixes the batch at 1 in the shapes of its input and output alone; every layer takes
    any. The two numbers are rewritten in place (protobuf field 1 of the first dimension), which
    keeps the length of the message. At four robots this is three times faster than four calls,
    with the same bits as a result.
    """
    for width in widths:
        declared, wanted = (
            bytes((0x0A, 2, 8, n % 256, 0x0A, 2, 8, width % 256)) for n in (1, batch)
        )
        if network.count(declared) != 1 or max(batch, width) >= 128:
            raise ConfigurationError(
                f'the walking policy cannot be run for {batch} robots at once: there are '
                'more than 127, or its file does not allow it; remove `batch` from the robot model'
            )
        network = network.replace(declared, wanted)
    return network
