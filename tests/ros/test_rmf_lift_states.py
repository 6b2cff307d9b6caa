# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a `LiftState` is read, without Open-RMF's messages installed."""

from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from builtin_interfaces.msg import Time

from muster.execution.building_status import BuildingStatus
from muster.ros.skills.rmf_building import RmfBuilding


class LiftState(SimpleNamespace):
    DOOR_CLOSED, DOOR_MOVING, DOOR_OPEN = range(3)
    MOTION_STOPPED, MOTION_UP, MOTION_DOWN, MOTION_UNKNOWN = range(4)
    MODE_UNKNOWN, MODE_HUMAN, MODE_AGV, MODE_FIRE, MODE_OFFLINE, MODE_EMERGENCY = range(6)


@pytest.mark.parametrize(('motion', 'level'), list(enumerate(('L2', '', '', 'L2'))))
def test_a_lift_with_open_doors_counts_unless_it_says_that_it_moves(motion, level):
    node, status = MagicMock(get_namespace=lambda: '/r1'), BuildingStatus()
    status.expire(0.0)
    building = RmfBuilding(node, MagicMock(guard=lambda x: x), status, MagicMock(), MagicMock())
    hear = {one.args[1]: one.args[2] for one in node.create_subscription.call_args_list}
    hear['/lift_states'](
        LiftState(
            lift_name='lift',
            lift_time=Time(),
            current_floor='L2',
            door_state=LiftState.DOOR_OPEN,
            motion_state=motion,
            current_mode=LiftState.MODE_AGV,
            session_id=building._session,
        )
    )
    assert (status.lift_open_at['lift'], status.doubt('lift', True)) == (level, '')
