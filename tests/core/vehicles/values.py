# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Orders, states and lanes for direct tests of the code that commands vehicles."""

from tests.core.floor.desk import graph_of
from tests.plane import pose

from muster.core.services.vehicles.types.messages import Action, OrderNode, VehicleState
from muster.core.services.vehicles.types.records import Release, VehicleRecord
from muster.extensions.vehicles.rules.lanes import VehicleLanes

OLDER, PREVIOUS, ORDER = 'muster-a-1', 'muster-a-2', 'muster-a-3'
PICK = Action('act', 'pick')


def order(released=3, first=0, **fields):
    """From `a` to `d` on the street. The nodes have the sequence numbers 0, 2, 4 and 6."""
    nodes = tuple(OrderNode(x, 2 * n, pose(4 * n), n < released) for n, x in enumerate('abcd'))
    return Release(**{'id': ORDER, 'previous_id': PREVIOUS, 'nodes': nodes[first:]} | fields)


def state(at=0j, reached=0, **fields):
    usual = {
        'order_id': ORDER,
        'pose': pose(at),
        'last_sequence': reached,
        'nodes_left': 3 - reached // 2,
    }
    return VehicleState(**usual | fields)


def record(release=None, **fields):
    return VehicleRecord(
        **{'epoch': 10, 'orders': 3, 'radius_m': 0.5, 'speed': 1.0, 'order': release} | fields
    )


def lanes_of(world, barred=(), bends=()):
    return VehicleLanes(world.roadmap(), graph_of(world), barred, bends)
