# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated world for muster: humanoids that walk under a learned policy in PyBullet, their
skills and failures."""

import muster  # noqa: F401 (it keeps the import paths of earlier releases working)
