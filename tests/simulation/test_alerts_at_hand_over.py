# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operators hear of a robot that is down, although the leader changes."""

import pytest
from msgspec.structs import replace
from tests.simulation.small_shifts import in_the_rooms

from muster.selftest.shifts.run import ShiftRun
from muster.selftest.shifts.shift import Event, Happening


@pytest.mark.parametrize('unfit_s', [28.0, 54.0], ids=['before the alert', 'after it'])
def test_a_silent_robot_is_named_in_time_when_a_witness_hands_over(unfit_s):
    unfit = {'robot': 'r2', 'failure': 'sensor_dropout', 'duration_s': unfit_s}
    shift = in_the_rooms(
        Event(1.0, Happening.FAILURE, unfit),
        Event(3.0, Happening.FAILURE, {'robot': 'r1', 'failure': 'process_kill'}),
        seconds=60.0,
    )
    team = shift.team | {'witnesses': [{'name': 'w', 'squad': 'a'}]}
    run = ShiftRun(replace(shift, team=team))
    run.team.seconds = 62.0
    result = run.run()
    hand_overs = (line for line in result.trace if 'w leader_hands_over r2' in line)
    assert any(float(line.split()[0]) > unfit_s for line in hand_overs)
    assert not run.referee.found
