# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The trained policy that makes humanoids walk by velocity command, evaluated for the whole team
at once.

It observes a robot's rotation, gravity, joints, its own last action and the phase of the gait, 50
times a second, and answers with a target angle for each joint. The network belongs to the package
`holosoma-inference`.
"""

from __future__ import annotations

from typing import Protocol

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster_sim.bodies.robot_model import TICK_S, RobotModel
from muster_sim.walking.policy_file import PolicyFile, open_network

Array = NDArray[np.float64]

ACTION_SCALE = 0.25
"""[rad] of joint angle per unit of the network's output."""
GAIT_HZ = 1.0
"""Full cycles (one step with each foot) a second."""
STILL = 0.02
"""Commands smaller than this in every component mean: stand."""
STANDING_PHASES = (np.pi, np.pi)
STARTING_PHASES = (0.0, np.pi)


class Network(Protocol):
    """What answers for all robots of a model at once."""

    def answer(self, observation: NDArray[np.float32]) -> Array:
        """(robots, joints) of observations (robots, features)."""
        ...


class WalkingPolicy:
    """Turns velocity commands into joint targets for `robots` robots of one model."""

    def __init__(self, model: RobotModel, robots: int) -> None:
        self._posture = np.array(PolicyFile.of(model).posture)
        joints = len(self._posture)
        features = 3 * joints + 13
        self.shape = features, joints
        """Of what the network is asked and what it answers, for one robot."""
        self.network: Network = _FullNetwork(model, robots, self.shape)
        self._observation = np.zeros((robots, features), np.float32)
        self._model = model
        self._action = np.zeros((robots, joints))
        self._phases = np.tile(STANDING_PHASES, (robots, 1))
        self._walks = np.zeros(robots, bool)

    def restart(self, robot: int) -> None:
        """Forget what a robot was doing, as after a fall."""
        self._action[robot] = 0.0
        self._phases[robot] = STANDING_PHASES
        self._walks[robot] = False

    def step(
        self, commands: Array, rotation_rate: Array, gravity: Array, angles: Array, speeds: Array
    ) -> Array:
        """Joint targets for the next period.

        Parameters
        ----------
        commands : (n, 3) wanted vx, vy [m/s] and turning rate [rad/s], in the body frames.
        rotation_rate : (n, 3) [rad/s] in the body frames.
        gravity : (n, 3) direction of gravity in the body frames.
        angles, speeds : (n, joints) [rad], [rad/s].

        Returns
        -------
        targets : (n, joints) [rad].
        """
        model = self._model
        self._advance_gait(np.abs(commands).max(axis=1) > STILL)
        parts = (
            self._action,
            rotation_rate * model.angular_velocity_scale,
            commands[:, 2:],
            commands[:, :2],
            np.cos(self._phases),
            angles - self._posture,
            speeds * model.joint_velocity_scale,
            gravity,
            np.sin(self._phases),
        )
        np.concatenate(parts, axis=1, out=self._observation, casting='same_kind')
        self._action = self.network.answer(self._observation)
        return self._posture + ACTION_SCALE * self._action

    def _advance_gait(self, walks: NDArray[np.bool_]) -> None:
        self._phases += 2.0 * np.pi * GAIT_HZ * TICK_S
        self._phases = np.where(self._phases > np.pi, self._phases - 2.0 * np.pi, self._phases)
        self._phases[walks & ~self._walks] = STARTING_PHASES
        self._phases[~walks] = STANDING_PHASES
        self._walks = walks


class _FullNetwork:
    """The network for a fixed number of robots. It has no memory: a copy of it is itself."""

    def __init__(self, model: RobotModel, robots: int, widths: tuple[int, int]) -> None:
        network = _with_batch(model.policy.locate().read_bytes(), robots, widths)
        self._session = open_network(network)
        self._input = self._session.get_inputs()[0].name

    def __deepcopy__(self, memo: object) -> _FullNetwork:
        return self

    def answer(self, observation: NDArray[np.float32]) -> Array:
        """(robots, joints) in units of the network."""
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
        declared, wanted = (bytes((0x0A, 2, 8, n, 0x0A, 2, 8, width)) for n in (1, batch))
        if network.count(declared) != 1 or not 0 < batch < 128:
            raise ConfigurationError(
                f'the walking policy cannot be run for {batch} robots at once: there are '
                'more than 127, or it is not the one that requirements/robots.txt installs'
            )
        network = network.replace(declared, wanted)
    return network
