# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks what only a `hand_over` order can have wrong. `intake` checks its three missions."""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.planning.meeting_spots import spot_beside
from muster.core.coordinator.requests.job_checks import MOST_LABELS
from muster.core.ledger.hand_over.parts import MOST_REACH_M, SKILLS, STOPS, Options, options_of
from muster.core.ledger.ledger import Ledger
from muster.core.patches import NO_FIELDS, differences
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.types import HAND_OVER, UNREADABLE, TaskSpec, separation

_FIELDS = frozenset(
    'kind stops parameters capabilities quantities priority earliest_start_s deadline_s '  # noqa: SIM905
    'deadline_is_soft late_cost predecessors retries requester labels is_critical'.split()
)
"""Those that mean something to a hand-over."""
_OWN_LABELS = 2
APART_M = 1.0
"""[m] that a meeting place must be from the other one, and from the source and the goal."""


def is_order(spec: TaskSpec, config: CoordinatorConfig) -> bool:
    """Whether a task is a hand-over. A team may have a skill of its own with that name."""
    return spec.kind == HAND_OVER and HAND_OVER not in config.skills


def order_flaws(order: TaskSpec, config: CoordinatorConfig) -> Iterator[str]:
    """Why an order cannot become three missions. Only the first reason is reliable."""
    vehicles = [name for name, one in config.vehicles.items() if one.is_commanded]
    if not vehicles:
        yield f'kind: {HAND_OVER} needs a vehicle that the team commands; add one to the team file'
    for kind in SKILLS:
        if kind not in config.skills:
            yield f'kind: {HAND_OVER} needs the skill {kind!r}; add it to the team file'
    if len(order.stops) != 4:
        yield f'stops: {HAND_OVER} takes 4, not {len(order.stops)}: {STOPS}'
    for name in sorted(differences(NO_FIELDS, order) - _FIELDS):
        yield f'{name}: means nothing to {HAND_OVER}; leave it out'
    if VEHICLE in order.capabilities:
        yield f'capabilities: they are asked of the two humanoids; leave out {VEHICLE}'
    if len(order.labels) > MOST_LABELS - _OWN_LABELS:
        yield f'labels: {HAND_OVER} takes at most {MOST_LABELS - _OWN_LABELS}; leave some out'
    try:
        vehicle = options_of(order).vehicle
    except UNREADABLE as error:
        yield f'parameters: {error}; {HAND_OVER} knows {", ".join(Options.__struct_fields__)}'
        return
    if vehicle and vehicle not in vehicles:
        yield f'parameters.vehicle: {vehicle[:64]!r}, but the team commands {", ".join(vehicles)}'


def meeting_flaws(order: TaskSpec, config: CoordinatorConfig, ledger: Ledger) -> Iterator[str]:
    """Why an order's meeting places do not fit. The site must have all its stops."""
    poses = [pose for pose in map(config.roadmap.pose_of, order.stops) if pose is not None]
    for index in (1, 2):
        stop = order.stops[index]
        if not stop.place:
            yield f'stops[{index}]: vehicles stop only at places; name one instead of coordinates'
        if spot_beside(config, ledger, stop, stop) is None:
            yield (
                f'stops[{index}]: beside {stop.place} there is no room to stand clear of the '
                f'lanes and reach a vehicle ({MOST_REACH_M:g} m at most); choose another place'
            )
    for index in (1, 2, 3):
        if separation(poses[index - 1], poses[index]) < APART_M:
            yield (
                f'stops[{index}]: it is less than {APART_M:g} m from stops[{index - 1}]; '
                f'{HAND_OVER} takes four different stops: {STOPS}'
            )
