# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The humanoids that can be simulated, as data, one module each.

Robot descriptions and walking policies belong to the packages `holosoma` and `holosoma-inference`;
they are found in the installed packages and read, never imported. Smaller networks beside this
file were made from them by `sim/training`. Another model
is another module here, a line in `MODELS`, and its name in the team file's schema.

May import the simulator's parts; not the world, `process` or `ros`.
"""

from __future__ import annotations

from collections.abc import Mapping

from muster_sim.bodies.robot_model import RobotModel
from muster_sim.models.booster_t1 import BOOSTER_T1
from muster_sim.models.unitree_g1 import UNITREE_G1

MODELS: Mapping[str, RobotModel] = {'unitree_g1': UNITREE_G1, 'booster_t1': BOOSTER_T1}
"""By the name that team files use."""
