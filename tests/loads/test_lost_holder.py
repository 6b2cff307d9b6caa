# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose pose has jumped keeps its load until it knows where that would lie."""

import pytest
from tests.virtual_plant import write_plant

from muster.core.types import TaskState
from muster.testing import VirtualTeam


@pytest.mark.parametrize('sees', [True, False])
def test_a_load_that_was_carried_off_with_its_robot_is_delivered(tmp_path, sees):
    handling = {'sight_m': 2, 'recognises_loads': sees}
    with VirtualTeam(write_plant(tmp_path), loads={'gear': 'conveyor'}, handling=handling) as team:
        order = team.client.submit('carry_parcel', ['conveyor', 'slot_1'], retries=0)
        team.run_until(lambda: team.locate_load('gear').carrier and team.pose('r1').x > 1)
        team.move('r1', 'n2')
        team.run(20)
        assert team.locate_load('gear').carrier == 'r1'
        team.client.locate('r1', 'n2')
        assert order.wait(120).state is TaskState.DONE
        assert team.locate_load('gear').place == 'slot_1'
