# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Opens the engine that a setup names."""

from __future__ import annotations

from muster.runtime.simulators import GAZEBO, OWN_SCENE, require
from muster_sim.physics.bullet import Bullet
from muster_sim.physics.engine import Engine
from muster_sim.simulation_setup import Setup


def open_engine(setup: Setup, step_s: float) -> Engine:
    """An empty scene with steps of this length [s]. Raises ConfigurationError if the simulator is
    not installed, or cannot do what the setup asks."""
    if setup.scene is not None:
        require(setup.simulator, OWN_SCENE)
    if setup.simulator == GAZEBO:
        from muster_sim.physics.gazebo.engine import Gazebo  # It would delay PyBullet's start.

        return Gazebo(step_s, setup.with_window, setup.scene, setup.allows_network)
    return Bullet(step_s, setup.world if setup.with_window else None)
