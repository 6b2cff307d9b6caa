# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Timing for simulated teams in which nothing fails.

Heartbeats, leases and routine checks exist to notice failures, and take much of a run's processor
time. Awards, bids and grants of floor do not wait for them.
"""

from __future__ import annotations

from muster.runtime.files.team_file import Team

PERIOD_S = 2.0
"""[s] between heartbeats."""
POLL_SCALE = 10.0
"""See `CoordinatorConfig.poll_scale`."""


def with_slow_heartbeats(team: Team) -> Team:
    """The team with rare heartbeats, and with time-outs and leases to match."""
    liveness = {'report_s': PERIOD_S, 'detection_s': 3 * PERIOD_S, 'lease_s': 5 * PERIOD_S}
    consensus = {
        'heartbeat_s': PERIOD_S,
        'election_min_s': 3 * PERIOD_S,
        'election_max_s': 4 * PERIOD_S,
    }
    return team.model_copy(
        update={
            'coordination': team.coordination.model_copy(update=liveness | consensus),
            'between_squads': team.between_squads.model_copy(update=liveness),
        }
    )
