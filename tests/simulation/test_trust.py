# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose keys were revoked goes on talking, and the team goes on without it."""

from __future__ import annotations

import pytest

from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import BadWeather, Revocation

STOLEN = 'robot_2'


@pytest.mark.parametrize(('seed', 'leads'), [(0, True), (3, False)])
def test_a_stolen_robot_is_not_heard_and_its_work_goes_to_others(seed: int, leads: bool) -> None:
    theft = Revocation(12.0, 12.0, STOLEN)
    result = TeamRun(seed, robots=3, seconds=40.0, faults=(theft,)).run()
    assert not result.violation
    said = [line.split(maxsplit=2) for line in result.trace]
    during = [(robot, what) for at, robot, what in said if 12.0 < float(at) < 24.0]
    told = [robot for robot, what in during if what.startswith(f'envelope_refused {STOLEN} ')]
    assert told and len(told) == len(set(told)) and STOLEN not in told, 'each tells it once'
    assert result.bites['envelopes refused: revoked'] > 20 * len(told)
    released = [what for _, what in during if what.startswith('task_released ')]
    assert any(f'{STOLEN} is lost: not heard for' in what for what in released)
    assert any(what.startswith('leader_elected') for _, what in during) == leads
    back = [what for at, _, what in said if float(at) > 24.0]
    assert f'robot_joined {STOLEN}' in back, 'it was given the new keys'


def test_what_the_network_doubles_is_heard_once() -> None:
    faults = (Revocation(1.0, 0.1, STOLEN), BadWeather(5.0, 5.0, 0.0, 0.3, 0.0))
    result = TeamRun(seed=2, robots=3, seconds=20.0, faults=faults).run()
    assert not result.violation
    assert result.bites['envelopes refused: replayed'] == result.bites['messages doubled']
