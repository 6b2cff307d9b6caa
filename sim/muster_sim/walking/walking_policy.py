# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The trained policy that makes humanoids walk by velocity command, evaluated for the whole team
at once.

A gait file says what it observes and what its actions mean. The included networks belong to the
package `holosoma-inference`.
"""

from __future__ import annotations

from typing import Protocol

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.walking.observer import Observer
from muster_sim.walking.policy_file import PolicyFile, included_gait, open_network

Array = NDArray[np.float64]


class Network(Protocol):
    """What answers for all robots of a model at once."""

    def answer(self, observation: NDArray[np.float32]) -> Array:
        """(robots, joints) of observations (robots, features)."""
        ...


class WalkingPolicy:
    """Turns velocity commands into joint targets for `robots` robots of one model.

    With a `gait` of the user's, the caller must set `network`.
    """

    network: Network

    def __init__(self, model: RobotModel, robots: int, gait: GaitFile | None = None) -> None:
        joints = PolicyFile.of(model, gait)
        self.gait = gait or included_gait(model)
        self._posture = np.array(joints.posture)
        driven = self.gait.driven
        self._driven = np.array([joints.joint_names.index(one.name) for one in driven])
        self._observed = np.array([joints.joint_names.index(j.name) for j in self.gait.observed])
        scales = (one.action_scale for one in driven)
        self._scales = np.array([self.gait.action_scale if s is None else s for s in scales])
        self._observer = Observer(self.gait, robots)
        self.shape = self._observer.size, len(driven)
        """Of what the network is asked and what it answers, for one robot."""
        if gait is None:
            self.network = _FullNetwork(model, robots, self.shape)
        self._observation = np.zeros((robots, self._observer.size), np.float32)
        self._action = np.zeros((robots, len(driven)))
        self._ticks = 0

    def restart(self, robot: int) -> None:
        """Forget what a robot was doing, as after a fall."""
        self._action[robot] = 0.0
        self._observer.restart(robot)
        self._ticks = 0

    def step(
        self,
        commands: Array,
        rotation_rate: Array,
        gravity: Array,
        angles: Array,
        speeds: Array,
        velocity: Array | None = None,
    ) -> Array:
        """Joint targets for the next tick.

        Parameters
        ----------
        commands : (n, 3) wanted vx, vy [m/s] and turning rate [rad/s], in the body frames.
        rotation_rate : (n, 3) [rad/s] in the body frames.
        gravity : (n, 3) direction of gravity in the body frames.
        angles, speeds : (n, joints) [rad], [rad/s].
        velocity : (n, 3) [m/s] in the body frames; the included policies do not observe it.

        Returns
        -------
        targets : (n, joints) [rad].
        """
        if self._ticks % self.gait.ticks == 0:
            observed = angles.take(self._observed, axis=1)
            self._observation = self._observer.observe(
                {
                    'base_lin_vel': np.zeros_like(commands) if velocity is None else velocity,
                    'base_ang_vel': rotation_rate,
                    'projected_gravity': gravity,
                    'velocity_commands': commands,
                    'joint_pos': observed,
                    'joint_pos_rel': observed - self._posture[self._observed],
                    'joint_vel': speeds.take(self._observed, axis=1),
                    'last_action': self._action,
                }
            )
        self._ticks += 1
        self._action = self._clipped(self.network.answer(self._observation))
        return self._posture + self.offsets(self._action)

    def offsets(self, actions: Array) -> Array:
        """(n, joints) [rad] from the posture, for actions (n, driven joints)."""
        offsets = np.zeros((len(actions), len(self._posture)))
        offsets[:, self._driven] = self._scales * self._clipped(actions)
        return offsets

    def _clipped(self, actions: Array) -> Array:
        most = self.gait.action_clip
        return actions if most is None else actions.clip(-most, most)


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
