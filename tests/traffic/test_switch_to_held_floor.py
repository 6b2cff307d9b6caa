# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot stands, and says why, for as long as a member has release 0.2."""

from dataclasses import replace

import pytest

from muster.core.coordinator.base.outbox import Outbox
from muster.core.ledger.features import SUPPORTED

from .floors import Site, shelves


@pytest.mark.parametrize('squads', [1, 2])
def test_robots_stand_until_the_last_member_holds_floor(tmp_path, monkeypatch, squads):
    alerts = []
    monkeypatch.setattr(Outbox, 'warn', lambda self, alert: alerts.append(alert))

    def raised():
        return [one.is_active for one in alerts if one.code == 'floor_unprotected']

    starts = [(1, 4.2), (3.5, 1.8), (14.5, 1.8)]
    team = Site(tmp_path, shelves(), starts, squads=squads, has_old_member=True)
    team.submit('a0', robot='r1')
    team.until(lambda: raised() == [True] * 3, 30)
    assert any('r0' in one.text and '0.3.0' in one.text for one in alerts)
    assert team.pose('r1').x == 3.5
    new = team.run.robots['r1']
    assert new.coordinator.robot_view(new.now()).wait.kind == 'upgrade'

    old = team.run.robots['r0']
    old.crash()
    old.config = replace(old.config, features=SUPPORTED)
    old.boot()
    team.until_all_done(60)
    assert raised().count(False) == 2
