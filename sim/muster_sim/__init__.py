# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated world for muster: humanoids that walk under a learned policy in PyBullet or
Gazebo, and their failures.

Physics runs in its own process, because PyBullet holds the interpreter lock while stepping. Joint
springs are computed once per 20 ms tick, and damping in each of its three steps. With two steps,
the G1 becomes unstable. The first 27 dynamic robots get their own collision group, which saves
time.

May import `muster`. Inside: gazebo > ros > process > world > bodies, walking, scene and the
other parts.
"""

import muster.models.serving  # noqa: F401 (settings of ONNX Runtime)
