# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rules about changes of a task that the ledger, the leader and the clients share."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

import msgspec
from msgspec.structs import replace

from muster.core.missions import RULES, as_asked, asked_stops, from_step
from muster.core.task_fields import FIELDS, STEP_LISTS
from muster.core.types import UNREADABLE, Patch, RequestId, Schedule, Step, TaskId, TaskSpec

CHANGEABLE = frozenset(FIELDS)
DESCRIPTIVE = frozenset(name for name, one in FIELDS.items() if one.amending == 'describes')
"""Fields on which no plan depends."""
UNOBTRUSIVE = DESCRIPTIVE | {x.name for x in FIELDS.values() if x.amending == 'keeps_running'}
"""Fields that change without stopping a robot that has begun the task."""
STALE = 'revision: '
"""Begins the refusal of a change whose `if_match` does not hold."""
NO_FIELDS = TaskSpec(kind='')
_SINCE_0_5 = TaskSpec.__struct_fields__[TaskSpec.__struct_fields__.index('once') :]
_ENCODER = msgspec.json.Encoder(order='deterministic')


def patch_of(
    request_id: RequestId,
    task_id: TaskId,
    values: Mapping[str, Any],
    *,
    keeps_labels: bool = False,
    if_match: Sequence[str] = (),
    times: str = '',
) -> Patch:
    """The request that gives these fields of `TaskSpec` these values."""
    spec, fields = replace(NO_FIELDS, **values), tuple(sorted(values))
    return Patch(request_id, task_id, spec, fields, keeps_labels, tuple(if_match), times)


def patched(old: TaskSpec, new: TaskSpec, fields: Sequence[str], keeps_labels: bool) -> TaskSpec:
    """`old` with the named fields of `new`."""
    values = {name: getattr(new, name) for name in fields if name in CHANGEABLE}
    if keeps_labels:
        values['labels'] = old.labels | new.labels
    return replace(old, **values)


def differences(old: TaskSpec, new: TaskSpec) -> set[str]:
    """The names of the fields that differ, without those that the ledger derives."""
    old, new = as_submitted(old), as_submitted(new)
    return {name for name in CHANGEABLE if getattr(old, name) != getattr(new, name)}


def revision_of(spec: TaskSpec) -> str:
    """A digest of what is asked for. It is the same in the ledger and in every client, and does
    not change as the work goes on."""
    fields = _canonical(as_submitted(spec))
    for name in STEP_LISTS:
        fields[name] = [_canonical(step) for step in fields[name]]
    return hashlib.blake2b(_ENCODER.encode(fields), digest_size=8).hexdigest()


def revision_of_schedule(schedule: Schedule) -> str:
    """A digest of a schedule's times and task."""
    fields = msgspec.to_builtins(replace(schedule, spec=NO_FIELDS))
    data = _ENCODER.encode((fields, revision_of(schedule.spec)))
    return hashlib.blake2b(data, digest_size=8).hexdigest()


def reason_if_stale(task_id: TaskId, spec: TaskSpec, if_match: Sequence[str]) -> str:
    """Why a conditional change is refused; empty if its condition holds."""
    if not if_match or (revision := revision_of(spec)) in if_match:
        return ''
    return (
        f'{STALE}{task_id} was changed, and now has the revision {revision}; read it again, and '
        'ask under a new request id'
    )


def as_submitted(spec: TaskSpec) -> TaskSpec:
    """A task without what the ledger has added to it."""
    steps, stops = tuple(map(as_asked, spec.steps)), asked_stops(spec.stops)
    return from_step(replace(spec, steps=steps, stops=stops), 0)


def _canonical(work: TaskSpec | Step) -> dict[str, Any]:
    fields = msgspec.structs.asdict(work)
    # Revisions are in stored logs, so a field that release 0.4 lacks counts only if it is set.
    if isinstance(work, Step):
        unset = [name for name in (*RULES, 'status', 'is_handed_over') if not fields[name]]
    else:
        unset = [name for name in _SINCE_0_5 if fields[name] == getattr(NO_FIELDS, name)]
    for name in unset:
        del fields[name]
    if 'task' in fields:
        fields['task'] = revision_of(fields['task'])
    fields['stops'] = [stop.place or stop.pose for stop in work.stops]
    try:
        fields['parameters'] = msgspec.json.decode(work.parameters or '{}')
    except UNREADABLE:
        fields['parameters'] = work.parameters
    return fields
