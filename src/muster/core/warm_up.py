# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes all kernels ready: those of traffic planning, and those of allocation."""

from __future__ import annotations

from muster.core.allocation import search
from muster.core.floor.kernels import warm as floor


def warm() -> bool:
    """Compile the kernels or load them, and use them from now on; False without numba."""
    floor.warm()
    return search.warm()
