# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compiles the kernels of traffic planning before they are needed."""

from __future__ import annotations

import numpy as np

from muster.core.floor.kernels import intervals, order, shapes, solids
from muster.core.floor.kernels.arrays import (
    NO_BODIES,
    NO_LEGS,
    PLAN,
    Network,
    new_scratch,
    new_table,
)
from muster.core.kernel import can_compile, running


def warm() -> None:
    """Call each kernel once, with the types that the controller uses. This compiles it, or loads
    it from numba's cache."""
    table, way = new_table()._replace(plans=np.zeros(1, PLAN)), NO_BODIES.clears
    table.plans['first'] = table.steps['next'] = -1
    none, zeros, floats = np.zeros(0, np.int32), np.zeros(2, np.int32), np.zeros(1)
    network = Network(NO_LEGS[0, :1], zeros, none, none, floats)
    with running(compiled=can_compile()):
        order.link(table, none)
        order.unlink(table, none)
        order.retime(table, 0.0, floats, zeros)
        order.ahead(table, 0, False)
        order.delays(table, 0, -1, floats)
        order.first_met(table, way, 0)
        order.mark_stranded(table)
        shapes.meetings(table, way, NO_LEGS, none, False, 0.0, 0, none, none)
        shapes.first_line_near(NO_LEGS, zeros, floats, 0, none)
        intervals.descend(network, floats, floats, 0, np.zeros(0, np.intp))
        costs = floats, (floats, floats, floats), floats, floats
        intervals.search(network, table, new_scratch(1, 0), NO_BODIES, *costs)
        points, rectangles = np.zeros((1, 2)), np.zeros((6, 1))
        solids.clearances(points, rectangles, np.zeros(4), floats)
        solids.mark_hidden(points, points, rectangles, np.zeros(1, np.bool_))
