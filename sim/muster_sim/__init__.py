# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated world for muster: humanoids that walk under a learned policy in PyBullet, and
their failures.

May import `muster`. Inside: gazebo > ros > process > world > bodies, walking, scene and the
other parts.
"""

import muster.models.serving  # noqa: F401 (old import paths, and settings of ONNX Runtime)
