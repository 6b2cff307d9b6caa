# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster submit`: ask the team for a task."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.stops import StopType
from muster.cli.arguments.task_options import (
    given_fields,
    synchronised,
    task_options,
)
from muster.cli.client.submission import submission_options, submit_task

if TYPE_CHECKING:
    from muster.core.types import Stop, TaskSpec


@click.command(context_settings={'ignore_unknown_options': True})
@click.argument('kind')
@click.argument('stops', type=StopType(), nargs=-1, required=True, metavar='STOP...')
@task_options
@synchronised
@submission_options
def submit(stops: tuple[Stop, ...], **options: Any) -> None:
    """Submit a task to the team.

    KIND is a skill (go_to, inspect, carry_parcel, ...). Each STOP is the name of a place, or x,y
    or x,y,yaw in metres and radians.

    The request is repeated with the same id until the leader answers. The leader answers once a
    majority of the robots has stored the request.

    \b
    Examples:
      muster submit inspect shelf_a_north
      muster submit go_to 1.5,-3.2 --priority 200 --deadline 60
      muster submit carry_parcel pick_north station_1 --parameters '{"parcel": "parcel_1"}' --wait
      muster submit inspect shelf_a_north --duration 20 --spread 5 --soft-deadline 90 --late-cost 3
      muster submit go_to station_1 --not-before 600 --deadline 660
      muster submit inspect shelf_a_north --not-exclusive
      muster submit inspect shelf_a_north --robot g1_2 --label order=4711
      muster submit go_to middle_mid --needs payload_kg=8 --after task_0001 --critical
      muster submit go_to pick_north --role lifter:arms,payload_kg=5 --role guide:camera
    """
    submit_task(lambda now: _spec(stops, options, now), options)


def _spec(stops: tuple[Stop, ...], options: dict[str, Any], now: float) -> TaskSpec:
    from muster.core.types import TaskSpec

    return TaskSpec(
        kind=options['kind'], stops=stops, requester='muster submit', **given_fields(options, now)
    )
