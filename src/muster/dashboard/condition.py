# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an operator has to know first of a robot: the same on the page and in the terminal."""

from __future__ import annotations

from collections.abc import Iterable

from muster.core.coordinator.base.views import RobotSummary, RobotView


def condition(summary: RobotSummary | None, view: RobotView | None) -> tuple[str, str]:
    """What an operator has to know first of a robot, and why, by the reports that are current.

    One of `lost` (its leader does not hear it, or nobody does), `unfit` (takes no work), `holding`
    (may do no exclusive work), `limited` (not at its best) and `well`.
    """
    if summary is None and view is None:
        return 'lost', 'it is not heard'
    if summary is not None and not summary.is_alive:
        return 'lost', 'its leader does not hear it'
    if any(one is not None and one.is_witness for one in (summary, view)):
        return 'well', 'witness'
    if view is None:
        if summary is None or summary.is_fit:
            return 'well', ''
        return 'unfit', summary.unfit_reason
    if not view.is_fit:
        return 'unfit', view.unfit_reason
    if not view.lease_remaining_s:
        return 'holding', 'no leader with a majority answers it: it may do no exclusive work'
    worries = '; '.join(_limits(view))
    return ('limited', worries) if worries else ('well', '')


def _limits(view: RobotView) -> Iterable[str]:
    if view.speed_factor < 1.0:
        yield f'walks at {view.speed_factor:.0%} of its speed'
    if view.lost_capabilities:
        yield f'cannot use {", ".join(view.lost_capabilities)}'
    for name, amount in view.limits.items():
        yield f'{name} is {amount:g}'
