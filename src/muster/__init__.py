# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""muster: coordination for teams of humanoid robots, with no server and no single point of
failure.

Imports point one way: cli > dashboard > ros > skills | sites > runtime | simulation >
invariants | open_rmf > core. Nothing here imports `muster_sim`.
"""

from muster import _moved

__version__ = '0.2.0'

_moved.install()
