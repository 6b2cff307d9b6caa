# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Coordinators whose steps outlast the election timeout, as they do with a large ledger."""

from __future__ import annotations

import pytest
from wire import RobotProcesses, Wire

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
ALL = ('r1', 'r2', 'r3')
COMPUTES = """
import pathlib, time
from muster.ros.coordinator.bulletin import Bulletin

order, publish = pathlib.Path({order!r}), Bulletin.publish

def compute_and_publish(*arguments):
    if order.exists():
        until = time.monotonic() + float(order.read_text())
        while time.monotonic() < until:
            pass
        order.unlink()
    publish(*arguments)

Bulletin.publish = compute_and_publish
"""
"""The coordinator's thread computes for as many seconds as a file says, and then deletes it."""


def test_a_busy_leader_stays_and_one_that_hangs_is_replaced(
    robots: RobotProcesses, wire: Wire
) -> None:
    orders = {robot: robots.data / f'{robot}.busy' for robot in ALL}

    def keep_busy(robot: str, seconds: float) -> None:
        draft = orders[robot].with_suffix('.new')
        draft.write_text(str(seconds))
        draft.rename(orders[robot])

    def leaders() -> set[tuple[str, int]]:
        return {(one.leader, one.term) for one in wire.status.values()}

    timing = 'wifi, election_min_s: 0.55, election_max_s: 0.65'
    robots.team_file.write_text(robots.team_file.read_text().replace('wifi', timing))
    for robot in ALL:
        robots.start(robot, prelude=COMPUTES.format(order=str(orders[robot])))
    wire.until(
        lambda: sum(one.lease_remaining_s > 0 for one in wire.status.values()) == len(ALL),
        'a team at work',
    )
    wire.until(lambda: len(leaders()) == 1, 'one leader')
    ((leader, term),) = leaders()

    for busy in ((leader,), {*ALL} - {leader}, ALL):
        for robot in busy:
            keep_busy(robot, 0.75)
        wire.until(lambda: not any(one.exists() for one in orders.values()), 'the computations')
        assert wire.stays(lambda: leaders() == {(leader, term)}, 1.5)

    keep_busy(leader, 600.0)
    wire.until(lambda: any(name not in ('', leader) for name, _ in leaders()), 'another leader')
    assert orders[leader].exists()
