# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The metrics for Prometheus, as the dashboard's server declares them."""

from __future__ import annotations

from muster.core.coordinator.base.views import Controls, TeamView
from muster.dashboard.metrics import collector
from reference.tables import reference_table


def describe_metrics() -> str:
    """Every family of metrics that a team with a leader has, by name."""
    metrics = collector.TeamMetrics()
    team = TeamView(**dict.fromkeys(TeamView.__struct_fields__, 0) | {'team': '', 'robots': ()})
    metrics._snapshot = collector._Snapshot(
        team, Controls(), True, 0.0, (), (), {}, {}, {}, {}, {}
    )
    rows = sorted(
        (
            f'`{family.name}{"_total" * (family.type == "counter")}`',
            family.type,
            # Only a histogram does not keep the names of its labels.
            ', '.join(f'`{label}`' for label in getattr(family, '_labelnames', ['kind'])),
            family.documentation,
        )
        for family in metrics._registry.collect()
    )
    return reference_table(('metric', 'type', 'labels', 'meaning'), rows)
