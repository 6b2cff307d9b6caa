# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A link between two robots fails, and one of them leads."""

from __future__ import annotations

import pytest

from muster.core.raft.timing import WIFI
from muster.core.types import RobotId
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import DeafLink

CUT_S, LASTS_S = 35.0, 25.0


@pytest.mark.parametrize('is_one_way', [False, True])
def test_a_robot_that_only_its_leader_does_not_hear_keeps_its_authority(is_one_way: bool) -> None:
    run = TeamRun(3, 5, CUT_S + LASTS_S, (), timing=WIFI, has_zones=False)
    parted: list[RobotId] = []

    def cut() -> None:
        coordinators = {name: robot.coordinator for name, robot in run.robots.items()}
        leads = {
            name: one is not None and one.watch is not None for name, one in coordinators.items()
        }
        parted.extend(sorted(leads, key=lambda name: not leads[name])[:2])
        leader, other = parted
        links = [(other, leader)] if is_one_way else [(leader, other), (other, leader)]
        faults = [DeafLink(CUT_S, LASTS_S, *link) for link in links]
        run.shared.network.deaf_links.extend(faults)

    run.agenda.at(CUT_S, cut)
    result = run.run()
    leader, other = parted
    assert not result.violation
    assert result.bites['messages cut on a deaf link'] > 5
    later = [line for line in result.trace if float(line.split()[0]) > CUT_S]
    assert any(f'{leader} leader_hands_over' in line for line in later)
    assert not any(f'{other} lease_lapsed' in line for line in later)
