# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The last robot of release 0.2 is upgraded while the others reserve aisles."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from muster.core.ledger.features import SUPPORTED, Feature

from .floors import Site, shelves


def test_robots_that_have_reserved_aisles_go_on_with_held_floor(tmp_path: Path) -> None:
    starts = [(1, 4.2), (3.5, 1.8), (14.5, 1.8)]
    team = Site(tmp_path, shelves(), starts, has_neighbours=False, has_old_member=True)
    team.submit('dock_e0', 'dock_w0', robot='r1')
    team.submit('w1', 'dock_e1', robot='r2')
    team.until(lambda: team.pose('r1').x > 6, 60)
    assert team.run.ledger.reservations

    old = team.run.robots['r0']
    old.crash()
    old.config = replace(old.config, features=SUPPORTED)
    old.boot()
    team.until(lambda: team.run.ledger.all_have(Feature.FLOOR), 10)
    team.until_all_done(180)
    assert not team.run.ledger.reservations
