# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An urgent task gets into a squad although all squads are full."""

from __future__ import annotations

from functools import partial

import pytest

from muster.core.types import Stop, Submit, TaskSpec
from muster.selftest.teams.run import TeamRun


@pytest.mark.slow
def test_an_urgent_task_displaces_work_from_a_full_squad() -> None:
    team = TeamRun(1, 6, 12.0, (), squads=2, has_operators=False, has_zones=False)
    stops = (Stop(place='place_22'),)
    chore = TaskSpec(kind='inspect', stops=stops, priority=10, duration_s=2.0)
    for number in range(70):
        team.agenda.at(4.0, partial(team.operators.ask, Submit(f'chore{number}', chore)))
    urgent = TaskSpec(kind='inspect', stops=stops, priority=255)
    team.agenda.at(6.0, partial(team.operators.ask, Submit('urgent', urgent)))
    result = team.run()
    assert result.violation == ''
    assert result.tasks == {'DONE': 71}
    assert any('displaced by a more urgent task' in line for line in result.trace)
