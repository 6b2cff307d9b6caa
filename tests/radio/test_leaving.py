# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nobody walks into a robot that has left, with or without radio."""

import pytest
from tests.radio.sites import Site

from muster.core.types import TaskState, separation


def dismiss(site, gap_s):
    """r1 leaves the team where it stands, and r2 is then sent to that spot."""
    site.finish(site.client.submit('go_to', ['near'], robot='r1'))
    site.cut |= {'r1'} if gap_s else set()
    site.run_until(lambda: site.leader not in site.cut | {''})
    site.client.leave('r1')
    site.gap(gap_s, 'r1')
    site.run_until(lambda: site.count('robot_left'))
    return site.client.submit('go_to', ['near'], robot='r2')


@pytest.mark.parametrize(('squads', 'gap_s'), [('aaa', 0), ('aaa', 20), ('aaab', 20)])
def test_a_robot_that_has_left_keeps_its_floor_until_it_is_cleared(tmp_path, squads, gap_s):
    with Site(tmp_path, squads=squads) as site:
        order = dismiss(site, gap_s)
        site.switch_off('r3')
        site.run(3.0)
        site.switch_on('r3')
        site.run_until(lambda: any(one.remedies for one in site.alerts('floor_blocked')))
        (alert,) = site.alerts('floor_blocked')
        assert [(x.operation, x.arguments) for x in alert.remedies] == [
            ('clear_floor', {'robot': 'r1'})
        ]
        site.run(15.0)
        assert separation(site.pose('r1'), site.pose('r2')) > 0.6
        assert site.task(order).state is not TaskState.DONE
        site.switch_off('r1')
        site.move('r1', (17, 5))
        site.client.clear_floor('r1')
        site.finish(order)
        assert not site.alerts('floor_blocked')
