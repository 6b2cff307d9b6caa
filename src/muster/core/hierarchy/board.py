# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a leader publishes of its group."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.views import (
    Board,
    Controls,
    TeamView,
)
from muster.core.coordinator.radio.own_crossing import motion_bounds
from muster.core.coordinator.status.loads import shown_loads
from muster.core.coordinator.status.occurrences import schedule_statuses
from muster.core.coordinator.status.stations import station_statuses
from muster.core.stops.table import NO_STOPS
from muster.core.types import (
    GroupId,
    RobotId,
)


def draw_board(
    group: GroupId,
    view: TeamView,
    replica: Replica,
    config: CoordinatorConfig,
    fallen: tuple[RobotId, ...] | None,
) -> Board:
    """Draw what a group's ledger shows. The team's leader adds its alerts and its services."""
    tasks, floor = tuple(replica.ledger.tasks.values()), replica.ledger.floor
    return Board(
        group=group,
        view=view,
        tasks=tasks,
        log_index=replica.applied_index,
        schedules=schedule_statuses(replica.ledger, config),
        jobs=replica.ledger.jobs,
        loads=() if group else shown_loads(replica.ledger),
        controls=Controls(
            stations=station_statuses(replica.ledger, config),
            is_evacuating=replica.ledger.duty.is_evacuating,
            paused=replica.ledger.duty.paused,
            is_shut_down=replica.ledger.duty.is_shut_down,
            is_absence_planned=replica.ledger.duty.shutdown is not None,
            help=replica.ledger.duty.inbox,
            closed_lanes=tuple(sorted(replica.ledger.closed_lanes)),
            closure_ends=replica.ledger.closure_ends,
            acknowledgements=replica.ledger.acknowledgements,
            deliveries=replica.ledger.deliveries,
            sites=replica.ledger.duty.sites,
            alerts=(),
            stops=tuple((replica.ledger.duty.stops or NO_STOPS).open.values()),
            fallen=fallen,
            on_floor=tuple(sorted(k for k, x in floor.items() if not x.is_cleared)) or None,
            in_order=tuple(
                name for name, one in replica.ledger.duty.robot_orders.items() if one.is_in_order
            ),
            sequences=replica.ledger.sequences,
            without_radio=motion_bounds(replica.ledger),
        ),
    )
