# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Timing for simulated teams in which nothing fails.

Heartbeats, leases and routine checks exist to notice failures, and take much of a run's processor
time. Awards, bids and grants of floor do not wait for them.
"""

from __future__ import annotations

from muster.core.types import ConfigurationError
from muster.runtime.files.scenario_file import Stage
from muster.runtime.files.team_file import Team
from muster.simulation.coverage import marks_of

PERIOD_S = 2.0
"""[s] between heartbeats."""
POLL_SCALE = 10.0
"""See `CoordinatorConfig.poll_scale`."""


def require_no_faults(stage: Stage, option: str) -> None:
    """Refuse a scenario or a site in which a robot fails or loses its radio.

    `option` is how the user has asked for slow heartbeats.
    """
    for field in ('faults', 'shift', 'moves', 'switched_off'):
        if getattr(stage.scenario, field):
            raise fault_error(f'{stage.scenario_file} has `{field}`', option)
    if marks := marks_of(stage.world):
        raise fault_error(f'robots lose their radio in {marks[0].name}', option)


def fault_error(cause: str, option: str) -> ConfigurationError:
    """The error for a fault that a team with slow heartbeats would notice too late."""
    return ConfigurationError(
        f'{cause}, but slow heartbeats are only for runs without faults: the team would react '
        f'far later than a real one. Leave out {option}'
    )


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
