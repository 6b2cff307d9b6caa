# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ways to choose among robots that could answer: the one for which a number is smallest."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from muster.models.selection.sharing.colleague import Colleague

Measure = Callable[[Colleague, float], float]
"""Of a robot at a moment [s]. Among equals, the one that was not asked for longest is chosen."""

BALANCES: Mapping[str, Measure] = {
    'round_robin': lambda one, now: 0.0,
    'least_loaded': lambda one, now: one.open,
    'weighted': lambda one, now: one.given_s,
    'predicted': lambda one, now: one.expected_s(now),
}
"""By name: in turn; by open questions; as much work for each, so a fast one answers more; by when
its answer would come."""
