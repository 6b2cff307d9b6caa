# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the parts that a mission has put into a container there until the mission has ended.

Another order for such a part waits. If a part leaves all the same, the mission does not go on with
the container, because it would deliver an incomplete kit (invariant I17).
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import container_of, newest_of
from muster.core.ledger.loads.table import Location
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, PICK, LoadEvent, delivery_of, named_load
from muster.core.types import Step
from muster.core.waits import Wait, WaitKind

_BY_OPERATOR = (LoadEvent.FOUND, LoadEvent.REMOVED)


def wait_for_kit(state: LedgerState, task: Task, names: Iterable[str]) -> Wait | None:
    """Return the wait for a mission that has packed one of the loads which a task is to take.

    No task waits for one that may be waiting for it: of two that have packed parts, the older goes
    ahead, and so does a task that sets out with others.
    """
    if not state.all_have(Feature.KEPT_FACTS) or task.order or task.group:
        return None
    for row in filter(None, map(state.loads.rows.get, names)):
        owner = state.tasks.get(row.task_id) if row.location == Location.LOAD else None
        if owner is None or owner.id == task.id or owner.state.is_final:
            continue
        goes_ahead = task_number(task.id) < task_number(owner.id) and _packed(task)
        if row.name in _packed(owner) and not goes_ahead:
            return Wait(WaitKind.LOAD, owner.id, row.name)
    return None


def kit_flaw(state: LedgerState, task: Task, index: int) -> str:
    """Return why a mission cannot go on with a step, or be done with it: a part has missed its
    container, or has left one that is still needed."""
    if not state.all_have(Feature.KEPT_FACTS) or task.order:
        return ''
    steps, table = task.spec.steps, state.loads
    for name, drop in _packed(task).items():
        box, row = container_of(task, steps[drop]), table.rows.get(name)
        if row is None or index < drop:
            continue
        is_as_left = (row.task_id, row.report.event) == (task.id, LoadEvent.DELIVERED)
        is_loose = row.location in (Location.PLACE, Location.STATION) and box != name
        if is_as_left and is_loose and row.report.is_assumed and row.holder == row.report.place:
            return f'{box} was moved away, so {name} lies at {row.holder}; submit the mission anew'
        if not drop < index <= _last_use(steps, drop, box):
            continue
        is_moved = row.task_id != task.id or row.report.event in _BY_OPERATOR
        is_received = (outer := table.outermost(box)) and outer.location == Location.HANDED_OVER
        if is_moved and not is_received and all(x.name != box for x in table.containers_of(row)):
            by = row.task_id if row.task_id != task.id else 'an operator'
            return f'{by} has taken {name} out of {box}; submit the mission anew'
    return ''


def _packed(task: Task) -> dict[str, int]:
    """Return the loads that a mission has put into containers and left there, with their drops."""
    steps = task.spec.steps
    newest = newest_of(task) if any(one.into for one in steps) else {}
    drops = {
        one.name: delivery_of(steps, one.step)
        for one in (task.loads if newest else None) or ()
        if one.event == LoadEvent.DELIVERED
        and (newest[one.name] is one or newest[one.name].event in _BY_OPERATOR)
    }
    return {name: drop for name, drop in drops.items() if drop is not None and steps[drop].into}


def _last_use(steps: Sequence[Step], drop: int, box: str) -> int:
    """Return the last step that needs the container which a drop has filled. A mission that only
    fills it has delivered each part with its drop."""
    last, stops = drop, steps[drop].stops[-1:]
    for index, step in enumerate(steps[drop + 1 :], drop + 1):
        name = named_load(step.parameters)
        is_there = step.stops[:1] == stops
        if step.kind in (PICK, CARRY) and (name == box or (is_there and not name)):
            delivery = delivery_of(steps, index)
            last = len(steps) if delivery is None else delivery
            stops = steps[last].stops[-1:] if delivery is not None else stops
        elif step.command and any(step.station in (one.place, one.group) for one in stops):
            last = max(last, index)
    return last
