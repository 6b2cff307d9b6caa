# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A stop names the robot that cannot hear it, and what to do about that."""

import pytest

from muster.client import OutcomeUnknownError

from .sites import Site, in_band, marked


@pytest.mark.parametrize('has_leader', [True, False])
def test_a_stop_names_the_bound_and_a_pause_holds_the_robot_on_its_return(tmp_path, has_leader):
    with Site(tmp_path, marked(speed=0.4), in_band) as site:
        site.client.submit('go_to', ['east'], robot='r1')
        site.run_until(lambda: site.pose('r1').x > 7.5, 60)
        if not has_leader:
            site.cut.add('r2')
            site.run_until(lambda: not site.leader, 5)
        with pytest.raises(OutcomeUnknownError, match=r'store.*0\.4 m/s.*pause --robot r1'):
            site.client.estop('r1')
        if has_leader:
            site.client.pause_robot('r1')
            site.run(20)
            assert 11 < site.pose('r1').x < 12
