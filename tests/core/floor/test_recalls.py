# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A recall of floor outlasts the leader that has made it."""

import pytest

from .desk import Desk


@pytest.mark.parametrize('has_fallen', [False, True])
def test_a_new_leader_recalls_floor_on_which_a_robot_has_fallen(has_fallen):
    desk = Desk()
    desk.report('other', 5.5)
    grant = desk.ask(0, 4)
    desk.report('other', 5.5, is_fallen=has_fallen, radius_cm=150 if has_fallen else 0)
    desk.decide()
    assert desk.answer().is_recalled == has_fallen
    desk.elect()
    desk.report('me', *grant.strip.line, room_m=grant.strip.room_m, number=grant.number)
    desk.decide()
    assert desk.answer().is_recalled == has_fallen
