# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state of a client that has just heard some reports."""

from muster.client.team_state import TeamState
from muster.core.coordinator.base.views import Controls


def known(team=None, robots=(), controls=Controls(), tasks=(), is_led=True):
    now = 0.0
    state = TeamState(lambda: now, dict(robots))
    if team is not None:
        state.hear_team(team, 0.0)
        state.hear_tasks({one.id: one for one in tasks}, team.term)
    state.hear_controls(controls, (team.term if team else 0, 0))
    now += 0.0 if is_led else 60.0
    for view in dict(robots).values():
        state.hear_robot(view)
    return state
